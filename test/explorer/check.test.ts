/** What the page says of a specification that somebody types is what `lockstep check` says. */
import { describe, expect, it } from 'vitest';
import type { Checked } from '../../conformance/explorer/api/types.ts';
import { check, errorText } from '../../conformance/explorer/session/check.ts';

const checked = (module: string, config: string): Checked =>
  check(
    {
      kind: 'spec',
      module: 'T.tla',
      config: 'T.cfg',
      files: [
        { path: 'T.tla', text: `---- MODULE T ----\nEXTENDS Naturals\nVARIABLE x\n${module}\n====\n` },
        { path: 'T.cfg', text: config },
      ],
    },
    () => {},
  );
const COUNTER =
  "Init == x = 0\nNext == x' = (x + 1) % 3\nSpec == Init /\\ [][Next]_x /\\ WF_x(Next)\nSmall == x < 3\nTwo == x < 2\nBack == []<>(x = 0)";

describe('a specification that is typed', () => {
  it.each([
    ['SPECIFICATION Spec\nINVARIANT Small\nPROPERTY Back', 'ok', 'Proved in all 3 reachable states, to depth 3: Small, Back.'],
    ['INIT Init\nNEXT Next', 'ok', 'Explored in all 3 reachable states, to depth 3. The configuration names no property.'],
    ['INIT Init\nNEXT Next\nINVARIANT Two', 'safety', 'Two does not hold after 2 steps, on a shortest path.'],
    ['INIT Init\nNEXT Next\nPROPERTY Back', 'liveness', 'Back does not hold in an infinite behaviour: 1 step, and then a cycle.'],
  ])('is judged: %s', (config, verdict, said) => {
    const found = checked(COUNTER, config);
    expect([found.verdict, found.said]).toEqual([verdict, said]);
    expect(found.trace === undefined).toBe(verdict === 'ok');
  });

  it('says where an expression has no value, and where the text is wrong', () => {
    const found = checked('Init == x = 0\nNext == x\' = x + "a"', 'INIT Init\nNEXT Next');
    expect(found.verdict).toBe('error');
    expect(found.said).toMatch(/^Not proved: an expression has no value in an initial state\.\nT\.tla:5:18: /);
    const wrong = (): Checked => checked('Init == x = y', 'INIT Init\nNEXT Init');
    expect(wrong).toThrow();
    try {
      wrong();
    } catch (error) {
      expect(errorText(error)).toMatch(/^T\.tla:4:13: .*\n4 \| Init == x = y\n {16}\^$/);
    }
  });
});
