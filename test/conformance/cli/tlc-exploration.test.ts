/**
 * The trace exploration specification that `lockstep tlc` writes for a counterexample. TLC
 * reproduces the same trace from it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

const GATE = `---- MODULE Gate ----
EXTENDS Naturals, Sequences
CONSTANTS P, Most
VARIABLES x, log
vars == <<x, log>>
Init == x = 0 /\\ log = <<>>
Up(p) == x < Most /\\ x' = x + 1 /\\ log' = Append(log, [by |-> p, said |-> "\\"====\\n\\\\* "])
Again == x = Most /\\ x' = 1 /\\ log' = SubSeq(log, 1, 1)
Next == Again \\/ \\E p \\in P : Up(p)
Spec == Init /\\ [][Next]_vars /\\ WF_vars(Next)
Low == x < 2
Stays == <>[](x = 2)
Far == <>(x = 9)
====
`;

const folder = new Folder();
beforeAll(() => folder.write({ 'Gate.tla': GATE }));
afterAll(() => folder.remove());

/** The state lines and the loop line of a trace, sorted. */
const behaviour = (out: string): readonly string[] =>
  (out.match(/^(?:\/\\ .*|State \d+: Stuttering|Back to state \d+)/gm) ?? []).sort();

async function violate(
  config: string,
  ...options: readonly string[]
): Promise<{ readonly path: string; readonly out: string }> {
  folder.write({ 'Gate.cfg': `CONSTANTS P = {p1, p2}\nMost = 2\n${config}` });
  const { out } = await folder.run(['tlc', ...options, 'Gate.tla']);
  return { out, path: /^Trace exploration spec path: (.*)$/m.exec(out)?.[1] ?? '' };
}

describe('trace exploration specifications', () => {
  it.each([
    ['an invariant', 'SPECIFICATION Spec INVARIANT Low', 12],
    ['a cycle', 'SPECIFICATION Spec PROPERTY Stays', 13],
    ['stuttering', 'INIT Init NEXT Next PROPERTY Far', 13],
  ])(
    'the TLA+ module that lockstep tlc generates from a counterexample reproduces it when checked (case: %s)',
    async (_, config, exit) => {
      const { path, out } = await violate(config);
      expect(path).toMatch(/^\.\/Gate_TTrace_\d+\.tla$/);
      const again = await folder.run(['tlc', path]);
      expect([again.code, behaviour(again.out)]).toEqual([exit, behaviour(out)]);
      expect(again.out).not.toContain('Trace exploration');
      expect(behaviour(out).length).toBeGreaterThan(2);
    },
  );

  it('`lockstep tlc -teSpecOutDir PATH` writes the TLA+ module that reproduces the counterexample to PATH', async () => {
    const config = 'SPECIFICATION Spec INVARIANT Low';
    expect((await violate(config, '-teSpecOutDir', 'seen/Mine.tla')).path).toBe('seen/Mine.tla');
    expect(
      (await violate(config, '-teSpecOutDir', 'seen/Other.tla', '-noGenerateSpecTEBin')).path,
    ).toBe('seen/Other.tla');
    expect(readdirSync(join(folder.path, 'seen')).sort()).toEqual([
      'Mine.bin',
      'Mine.tla',
      'Other.tla',
    ]);
    expect(readFileSync(join(folder.path, 'seen/Mine.tla'), 'utf8')).toMatch(
      /^---- MODULE Mine ----$/m,
    );
  });

  it('`lockstep tlc -noGenerateSpecTE` does not save the counterexample as a TLA+ module', async () => {
    expect((await violate('SPECIFICATION Spec')).path).toBe('');
    expect((await violate('SPECIFICATION Spec INVARIANT Low', '-noGenerateSpecTE')).path).toBe('');
    expect((await violate('SPECIFICATION Spec INVARIANT Low', '-tool')).out).not.toContain(
      'Trace exploration',
    );
    expect(
      (await violate('SPECIFICATION Spec INVARIANT Low', '-tool', '-generateSpecTE')).out,
    ).toContain('Trace exploration');
  });

  it('`lockstep tlc` still exits with the code for a violation if it cannot save the counterexample as a TLA+ module', async () => {
    folder.write({ taken: '' });
    folder.write({ 'Gate.cfg': 'CONSTANTS P = {p1}\nMost = 2\nSPECIFICATION Spec INVARIANT Low' });
    const { code, out } = await folder.run(['tlc', '-teSpecOutDir', 'taken', 'Gate.tla']);
    expect([code, out]).toEqual([
      12,
      expect.stringContaining('The specification of the trace cannot be written: '),
    ]);
  });
});

const COUNTED = `---- MODULE Counted ----
EXTENDS Naturals, TLC
VARIABLE x
Init == x = 1
Next == x' = x + 1
Fails == x' = x + 1 /\\ Assert(x < 2, "no")
Never == x < 1
Low == x < 3
Post == PrintT(<<"post", TLCGet("stats").generated>>)
====
`;

describe('lockstep tlc -dumpTrace', () => {
  const written = '"CounterExample written: seen.json"';
  it.each([
    ['for several steps', 'NEXT Next INVARIANT Low', [written, '<<"post", 3>>']],
    ['for a single state', 'NEXT Next INVARIANT Never', [written, '<<"post", 1>>']],
    ['except after an evaluation error, as in TLC', 'NEXT Fails', ['<<"post", 2>>']],
  ])(
    'the file of -dumpTrace is written before the POSTCONDITION is evaluated (%s)',
    async (_, config, expected) => {
      folder.write({
        'Counted.tla': COUNTED,
        'Counted.cfg': `INIT Init POSTCONDITION Post ${config}`,
      });
      const { out } = await folder.run([
        'tlc',
        '-noTE',
        '-dumpTrace',
        'json',
        'seen.json',
        'Counted.tla',
      ]);
      expect(out.match(/^"Counter.*|^<<"post".*/gm)).toEqual(expected);
    },
  );
});
