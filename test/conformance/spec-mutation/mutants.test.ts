/** Which mutants a specification has. */
import { describe, expect, it } from 'vitest';
import { translatePlusCal } from '../../../conformance/checker/internal.ts';
import { type Modules, mutantsOf, setupOf, tla } from './support.ts';

const listed = (modules: Modules, config = 'INIT Init\nNEXT Next') =>
  mutantsOf(setupOf(modules, config)).map(({ kind, title }) => `${kind}: ${title}`);

describe('the mutants of a specification', () => {
  it('cover guards, conditions inside guards, comparisons, assignments, Init and fairness', () => {
    const body = String.raw`VARIABLES n, r
Low == n < 3
Ready == Low /\ n # 7
Init == n \in 0..2 /\ n # 1 /\ r = [a |-> 0, b |-> 0]
Add == /\ Ready
       /\ \E k \in 1..2 : k >= n /\ r.a # k
       /\ ~(r.b > 1)
       /\ Assert(n <= 5, "large")
       /\ n' = n + 1
       /\ n' # 9
       /\ r' = [r EXCEPT !.a = n, !.b = 1]
Rest == n' = n /\ UNCHANGED r
Next == Add \/ Rest
Spec == Init /\ [][Next]_<<n, r>> /\ WF_n(Add) /\ \A k \in 1..2 : SF_n(Rest) /\ []<>(n # k)`;
    expect(listed(tla('M', body), 'SPECIFICATION Spec')).toEqual([
      'comparison: Low with n <= 3 for n < 3',
      'guard: Ready without Low',
      'guard: Ready without n # 7',
      String.raw`init: Init without n \in 0..2`,
      'init: Init without n # 1',
      'init: Init without r = [a |-> 0, b |-> 0]',
      'guard: Add without Ready',
      String.raw`guard: Add without \E k \in 1..2 : k >= n /\ r.a # k`,
      'condition: Add without k >= n',
      'comparison: Add with k + 1 >= n for k >= n',
      'condition: Add without r.a # k',
      'guard: Add without ~(r.b > 1)',
      'comparison: Add with r.b > 1 + 1 for r.b > 1',
      'assignment: Add leaves n unchanged',
      "guard: Add without n' # 9",
      'assignment: Add leaves r unchanged',
      'assignment: Add without the update !.a = n',
      'assignment: Add without the update !.b = 1',
      'fairness: Spec without WF_n(Add)',
      'fairness: Spec without SF_n(Rest)',
      'fairness: Spec without []<>(n # k)',
    ]);
  });

  it('never delete a conjunct that assigns a variable through a parameter', () => {
    const body = String.raw`VARIABLE x
Put(old, new) == old # 2 /\ new = old + 1
Both(g, A) == g /\ A
Init == x = 0
Next == Put(x, x') \/ Both(x = 2, x' = 0)`;
    expect(listed(tla('M', body))).toEqual([
      'guard: Put without old # 2',
      'guard: Both without g',
      'init: Init without x = 0',
      'assignment: Next leaves x unchanged',
    ]);
  });

  it('list an expression once, although its module is instantiated twice', () => {
    const modules = {
      ...tla(
        'M',
        'VARIABLES a, b\nA == INSTANCE C WITH c <- a\nB == INSTANCE C WITH c <- b\nInit == A!Zero /\\ B!Zero\nNext == (A!Up /\\ UNCHANGED b) \\/ (B!Up /\\ UNCHANGED a)',
      ),
      ...tla('C', "VARIABLE c\nZero == c = 0\nUp == c # 2 /\\ c' = c + 1"),
    };
    expect(listed(modules)).toEqual(['init: Zero without c = 0', 'guard: Up without c # 2', 'assignment: Up leaves c unchanged']);
  });

  it('keep their ids when other lines change', () => {
    const body = "VARIABLE x\nInit == x = 0\nNext == x < 3 /\\ x # 7 /\\ x' = x + 1";
    const ids = (text: string) => mutantsOf(setupOf(tla('M', text), 'INIT Init\nNEXT Next')).map(({ id }) => id);
    const [before, after] = [ids(body), ids(`\n\n${body.replace('# 7', '# 8')}`)];
    expect(new Set(before).size).toBe(5);
    expect(after.filter((id) => before.includes(id))).toHaveLength(4);
  });

  it('lie in the algorithm of a PlusCal module, and leave pc alone', () => {
    const algorithm = `(* --algorithm Count {
variables n = 0;
{ a: while (n < 3) {
       await n # 7;
       n := n + 1 } } } *)`;
    const { text } = translatePlusCal({ path: 'M.tla', text: tla('M', algorithm).M ?? '' }, []);
    expect(mutantsOf(setupOf({ M: text }, 'SPECIFICATION Spec')).map(({ line, title }) => `${line} ${title}`)).toEqual([
      '4 Init without n = 0',
      '5 a with n <= 3 for n < 3',
      '6 a without n # 7',
      '7 a leaves n unchanged',
    ]);
  });
});
