/**
 * When and how often `lockstep tlc` evaluates Print and PrintT. Up to the first error, the expected
 * output is TLC's.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

const STEPS = `EXTENDS Naturals, TLC
VARIABLE x
Init == x = 1 /\\ PrintT("init")
Next == PrintT(x) /\\ x' = x + 1 /\\ Assert(x < 4, "too far")
Last == PrintT(x) /\\ x < 3 /\\ x' = x + 1
Below3 == x < 3
Fails == x # 3 \\/ Assert(FALSE, "not here")
Steps == [][x' < 3]_x
`;

/** Each row has a label, a configuration and the expected output in the notation of `lines`. */
const PRINTED: readonly (readonly [string, string, string])[] = [
  ['an error in a step', 'NEXT Next', 'init,|,1,2,3,4,!,!,S1,S2,S3,S4,!'],
  ['a deadlock', 'NEXT Last', 'init,|,1,2,3,!,!,S1,S2,S3'],
  ['an invariant', 'NEXT Next INVARIANT Below3', 'init,|,1,2,!,!,S1,S2,S3'],
  ['an invariant without a value', 'NEXT Next INVARIANT Fails', 'init,|,1,2,!,!,S1,S2,S3'],
  ['a property of steps', 'NEXT Next PROPERTY Steps', 'init,|,1,2,!,!,S1,S2,S3'],
];

const CONSTANTS = `EXTENDS Naturals, TLC
CONSTANT C
VARIABLE x
Two == PrintT("two")
One == Print("one", 1)
Sub == One + 1
Op(a) == Print("op", a)
Many == {IF PrintT(n) THEN n ELSE 0 : n \\in 1..2}
ForC == Print("forC", 3)
Fails == PrintT("before") /\\ 1 = "a"
ASSUME PrintT("assume") /\\ Two /\\ C = 3
Init == x = One
Next == x' = (x + Op(1)) % 2 /\\ Two /\\ C = 3
`;

const FAIR = `EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Next == PrintT(x) /\\ x < 2 /\\ x' = x + 1
End == x = 2 /\\ UNCHANGED x
Plain == Init /\\ [][Next \\/ End]_x
Weak == Plain /\\ WF_x(Next)
Strong == Plain /\\ SF_x(Next)
Often == []<>(x = 2)
`;

const MANY = `EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
A(p) == x = 0 /\\ PrintT(p) /\\ x' = p
End == x > 0 /\\ UNCHANGED x
Next == (\\E p \\in 1..3 : A(p)) \\/ End
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Live == <>(x > 0)
`;

const folder = new Folder();
beforeAll(() => {
  const module = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}====\n`;
  folder.write({
    'Steps.tla': module('Steps', STEPS),
    'Constants.tla': module('Constants', CONSTANTS),
    'Constants.cfg': 'INIT Init NEXT Next CONSTANT C <- ForC',
    'Fair.tla': module('Fair', FAIR),
    'Many.tla': module('Many', MANY),
    'Many.cfg': 'SPECIFICATION Spec PROPERTY Live',
  });
});
afterAll(() => folder.remove());

/**
 * Abbreviates the output to the printed values, `!` for an error, S1 for trace state 1, and `|` for
 * the end of the initial states.
 */
function lines(out: string): readonly string[] {
  const line = /^(?:"(\w+)"|(\d+)$|(Error:)|State (\d+):|(Finished computing))/gm;
  return [...out.matchAll(line)].map(([, text, n, error, state, start]) => {
    if (error !== undefined) return '!';
    return start === undefined ? (text ?? n ?? `S${state}`) : '|';
  });
}

describe('Print and PrintT in lockstep tlc', () => {
  it.each(PRINTED)(
    'PrintT prints the same lines as in TLC, and does not print again while the error trace is built (case: %s)',
    async (_, config, expected) => {
      folder.write({ 'Steps.cfg': `INIT Init ${config}` });
      const { out } = await folder.run(['tlc', 'Steps.tla']);
      expect(lines(out)).toEqual(expected.split(','));
    },
  );

  it('a PrintT in a constant definition prints only once, but prints on every use if the .cfg substitutes the definition for a CONSTANT', async () => {
    const { out } = await folder.run(['tlc', 'Constants.tla']);
    expect(lines(out).join()).toBe('forC,two,one,1,2,before,assume,forC,|,op,forC,op,forC');
  });

  it.each(['Weak', 'Strong'])(
    'PrintT in an action under %s fairness prints as many times as in TLC',
    async (name) => {
      folder.write({ 'Fair.cfg': `SPECIFICATION ${name} PROPERTY Often` });
      const { out } = await folder.run(['tlc', 'Fair.tla']);
      expect(lines(out).join()).toBe('|,0,0,0,0,1,1,1,1,2,2');
    },
  );

  it('when checking fairness, `lockstep tlc` stops evaluating ENABLED A at the first successor state of A', async () => {
    const { out } = await folder.run(['tlc', 'Many.tla']);
    // TLC evaluates the steps in a different order.
    expect([...lines(out)].sort().join('')).toBe('1111111122233|');
  });
});
