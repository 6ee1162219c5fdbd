/** Which mutants a specification has. */
import { describe, expect, it } from 'vitest';
import { translatePlusCal } from '../../../../conformance/checker/index.ts';
import { type Modules, mutantsOf, setupOf, tla } from './support.ts';

const listed = (modules: Modules, config = 'INIT Init\nNEXT Next') =>
  mutantsOf(setupOf(modules, config)).map(({ kind, title }) => `${kind}: ${title}`);

describe('the mutants of a specification', () => {
  it('mutation testing mutates guards, conditions inside guards, comparisons, assignments, Init and fairness', () => {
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
      'init: Init lets n start with a later value',
      'init: Init without n # 1',
      'init: Init lets r start with a later value',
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

  it("a conjunct that assigns x' through an operator parameter is not mistaken for a guard to delete", () => {
    const body = String.raw`VARIABLE x
Put(old, new) == old # 2 /\ new = old + 1
Both(g, A) == g /\ A
Init == x = 0
Next == Put(x, x') \/ Both(x = 2, x' = 0)`;
    expect(listed(tla('M', body))).toEqual([
      'guard: Put without old # 2',
      'guard: Both without g',
      'init: Init lets x start with a later value',
      'assignment: Next leaves x unchanged',
    ]);
  });

  it('mutation testing generates each mutant once, even if its module is instantiated twice', () => {
    const modules = {
      ...tla(
        'M',
        'VARIABLES a, b\nA == INSTANCE C WITH c <- a\nB == INSTANCE C WITH c <- b\nInit == A!Zero /\\ B!Zero\nNext == (A!Up /\\ UNCHANGED b) \\/ (B!Up /\\ UNCHANGED a)',
      ),
      ...tla('C', "VARIABLE c\nZero == c = 0\nUp == c # 2 /\\ c' = c + 1"),
    };
    expect(listed(modules)).toEqual([
      'init: Zero lets c start with a later value',
      'guard: Up without c # 2',
      'assignment: Up leaves c unchanged',
    ]);
  });

  it('mutation testing does not treat `a = b` in an operator as a deletable guard if some caller passes a primed variable for `a`', () => {
    const body = String.raw`VARIABLES x, y
Eq(a, b) == a = b /\ b # 3
Pick == x' \in 0..1 /\ y # 4
RECURSIVE Up(_), Down(_)
Up(n) == IF n # 0 THEN y = 2 /\ Down(n - 1) ELSE UNCHANGED <<x, y>>
Down(n) == x = 3 /\ Up(n)
Init == x = 0 /\ y = 0
Next == (Eq(x, 1) /\ Eq(y', 2) /\ x' = x /\ Pick) \/ (Pick /\ y' = y) \/ Up(1)`;
    expect(listed(tla('M', body)).filter((one) => one.startsWith('guard'))).toEqual([
      'guard: Eq without b # 3',
      'guard: Pick without y # 4',
      'guard: Up without y = 2',
      'guard: Down without x = 3',
      'guard: Next without Eq(x, 1)',
    ]);
  });

  it('mutation testing mutates guards that test primed variables', () => {
    const body = String.raw`VARIABLE x
Even == x' % 2 = 0
Init == x = 0
Next == x' \in 0..9 /\ Even /\ (x = 0 => x' # 2) /\ \A k \in 4..5 : x' # k`;
    expect(listed(tla('M', body)).filter((one) => one.startsWith('guard'))).toEqual([
      'guard: Next without Even',
      "guard: Next without x = 0 => x' # 2",
      String.raw`guard: Next without \A k \in 4..5 : x' # k`,
    ]);
  });

  it('mutants are also generated inside the helper definitions that the initial predicate and the fairness conditions use', () => {
    const body = String.raw`VARIABLES x, y, z
Bit == x \in 0..1
Zero(v) == v = 0 /\ v # 1
Apart == x # y /\ x # z
Start == ((Bit /\ y = 0) \/ (Bit /\ y = 1 /\ x = 0)) /\ Zero(z) /\ Apart
Next == UNCHANGED <<x, y, z>>
Fairness == WF_x(Next)
Whole == Start /\ [][Next]_x /\ Fairness /\ SF_y(Next)`;
    expect(listed(tla('M', body), 'SPECIFICATION Whole')).toEqual([
      'init: Bit lets x start with a later value',
      'init: Apart without x # y',
      'init: Apart without x # z',
      'init: Start lets y start with a later value',
      'init: Start lets y start with a later value',
      'init: Start without x = 0',
      'init: Start lets z start with a later value',
      'init: Start without Apart',
      'fairness: Fairness without WF_x(Next)',
      'fairness: Whole without SF_y(Next)',
    ]);
  });

  it("a mutant in an instantiated module is described with that module's own file, line and variable names", () => {
    const modules = {
      ...tla('M', 'VARIABLES n, b\nI == INSTANCE C WITH on <- b\nInit == I!Init\nNext == I!Up'),
      ...tla(
        'C',
        'VARIABLES n, on\nInit == n = 0 /\\ on \\in BOOLEAN /\\ on\nUp == /\\ (* if *) on\n      /\\ n < 2\n      /\\ UNCHANGED <<n, on>>',
      ),
    };
    const mutants = mutantsOf(setupOf(modules, 'INIT Init\nNEXT Next'));
    expect(
      mutants.slice(2).map(({ file, line, column, title }) => `${file}:${line}:${column} ${title}`),
    ).toEqual([
      'C.tla:4:36 Init without on',
      'C.tla:5:19 Up without on',
      'C.tla:6:10 Up without n < 2',
      'C.tla:6:10 Up with n <= 2 for n < 2',
    ]);
  });

  it.each([
    ['x % 4 >= 1', '(x % 4) + 1 >= 1'],
    ['x <= 2 + IF x = 0 THEN 1 ELSE 0', 'x <= (2 + IF x = 0 THEN 1 ELSE 0) + 1'],
    ['x ≤ (* a (* b *) c *) Len(<<x % 2>>) - 1', 'x <= Len(<<x % 2>>) - 1 + 1'],
    [String.raw`x < Len("\\* (* *)")`, String.raw`x <= Len("\\* (* *)")`],
  ])(
    'the off-by-one mutant of the comparison `%s` is printed as correctly parenthesised TLA+ without comments',
    (before, after) => {
      const [, title] = listed(
        tla('M', `VARIABLE x\nInit == x = 0\nNext == IF ${before} THEN x' = x ELSE FALSE`),
      );
      expect(title?.split(' for ')[0]).toBe(`comparison: Next with ${after}`);
    },
  );

  it('mutant ids are stable when other parts of the specification change', () => {
    const body = "VARIABLE x\nInit == x = 0\nNext == x < 3 /\\ x # 7 /\\ x' = x + 1";
    const ids = (text: string) =>
      mutantsOf(setupOf(tla('M', text), 'INIT Init\nNEXT Next')).map(({ id }) => id);
    const before = ids(body);
    const after = ids(`\n\n${body.replace('# 7', '# 8')}`);
    expect(new Set(before).size).toBe(5);
    expect(after.filter((id) => before.includes(id))).toHaveLength(4);
  });

  it('PlusCal mutants point into the algorithm, and never change pc', () => {
    const algorithm = `(* --algorithm Count {
variables n = 0;
{ a: while (n < 3) {
       await n # 7;
       n := n + 1 } } } *)`;
    const { text } = translatePlusCal({ path: 'M.tla', text: tla('M', algorithm).M ?? '' }, []);
    expect(
      mutantsOf(setupOf({ M: text }, 'SPECIFICATION Spec')).map(
        ({ line, title }) => `${line} ${title}`,
      ),
    ).toEqual([
      '4 Init lets n start with a later value',
      '5 a with n <= 3 for n < 3',
      '6 a without n # 7',
      '7 a leaves n unchanged',
    ]);
  });
});
