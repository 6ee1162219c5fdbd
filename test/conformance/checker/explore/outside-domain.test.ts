import { describe, expect, it } from 'vitest';
import { checkModel } from '../../../../conformance/checker/index.ts';
import { loaded } from '../../engines/embedded/support.ts';

const CFG = 'INIT Init\nNEXT Next\n';
const SPEC = `EXTENDS Naturals, Sequences
VARIABLES r, f, q
Init == r = [a |-> 1, b |-> 2] /\\ f = [i \\in 1..3 |-> [k |-> 0]] /\\ q = <<1>>
Field == r' = [r EXCEPT !.a = 3 - @, !.c = 0]
Flip(i) == LET flipped == [f EXCEPT ![i].k = 1 - @] IN f' = flipped
Beyond == q' = [q EXCEPT ![Len(q) + 1] = 2]
Next == Field /\\ (\\E i \\in 1..4 : Flip(i)) /\\ Beyond`;

describe.each(['learned', 'plain'] as const)(
  'an EXCEPT outside the domain (%s layout)',
  (layout) => {
    it.each([
      ['Field', '"c"', 'Flip, Beyond'],
      ['Flip', '4', 'Field, Beyond'],
      ['Beyond', '2', 'Field, Flip, Next'],
    ])('is an error in %s, whatever else is accepted', (name, key, others) => {
      const { model } = loaded(SPEC, `${CFG}\\* accept outside: ${others}`);
      const { verdict, error } = checkModel(model, { layout, audit: 'all' });

      expect(verdict).toBe('error');
      expect(error?.message).toBe(`EXCEPT changes nothing here, as ${key} is not in the domain`);
      expect(error?.render().endsWith(`\\* accept outside: ${name}`)).toBe(true);
    });

    it('changes nothing where the configuration accepts it', () => {
      const accepted = '\\* accept outside: Field, Flip\n(* accept outside: Beyond *)';
      const { model } = loaded(SPEC, CFG + accepted);
      expect(checkModel(model, { layout })).toMatchObject({ verdict: 'ok', distinct: 16 });
    });

    it('gets one warning for each place in a run that follows TLC', () => {
      const { model } = loaded(SPEC, CFG);
      model.run.followsTlc = true;

      expect(checkModel(model, { layout })).toMatchObject({ verdict: 'ok', distinct: 16 });
      expect([...model.run.warnings.values()].sort()).toEqual([
        'M.tla:5:38: EXCEPT changes nothing here, as "c" is not in the domain',
        'M.tla:6:37: EXCEPT changes nothing here, as 4 is not in the domain',
        'M.tla:7:26: EXCEPT changes nothing here, as 2 is not in the domain',
      ]);
    });
  },
);

describe('an EXCEPT outside the domain', () => {
  const HEAD = `EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nWrong == [<<0>> EXCEPT ![2] = 1][1]\n`;
  const NEXT = "Next == x' = (x + 1) % 3\n";

  it.each([
    ['a constant definition', "Next == x' = Wrong", ''],
    ['an assumption', `${NEXT}ASSUME Wrong = 0`, ''],
    ['an invariant', `${NEXT}P == x + Wrong < 3`, 'INVARIANT P'],
    ['a constraint', `${NEXT}P == x + Wrong < 3`, 'CONSTRAINT P'],
    ['an action property', `${NEXT}P == [][x' + Wrong < 3]_x`, 'PROPERTY P'],
    ['a temporal property', `${NEXT}P == []<>(x + Wrong < 3)`, 'PROPERTY P'],
  ])('is an error in %s', (_, body, lines) => {
    const { error } = checkModel(loaded(HEAD + body, CFG + lines).model);
    expect(error?.render()).toContain('\\* accept outside: Wrong');
  });

  it('is no error behind a guard that is false', () => {
    const body = `${HEAD}Next == (x < 9 /\\ x' = 1) \\/ (x > 9 /\\ x' = Wrong)`;
    const result = checkModel(loaded(body, CFG).model, { coverage: 'decisive' });
    expect(result).toMatchObject({ verdict: 'ok', distinct: 2 });
  });
});
