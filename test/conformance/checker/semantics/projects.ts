/**
 * Small projects in which modules, overrides and temporal formulas meet. Where TLC of April 2026
 * gives a verdict, it is the same, unless a comment says otherwise.
 */

export interface Row {
  readonly title: string;
  /** The text of the root module, after a counter `x` that goes from 0 to 2 under `Spec`. */
  readonly text: string;
  readonly config: string;
  readonly modules?: Readonly<Record<string, string>>;
  /** What the root module extends, besides Naturals. */
  readonly extends?: string;
  readonly answer: 'ok' | 'safety' | 'liveness' | 'parse' | 'config' | 'unsupported';
  readonly warning?: string;
}

export function filesOf(row: Row): Readonly<Record<string, string>> {
  const module = (name: string, text: string): string =>
    `---- MODULE ${name} ----\n${text}\n====\n`;
  const counter =
    "Init == x = 0\nNext == x < 2 /\\ x' = x + 1\nSpec == Init /\\ [][Next]_x\nFairSpec == Spec /\\ WF_x(Next)";
  const declared = row.extends === 'Gauge' ? '' : 'VARIABLE x\n';
  const root = `EXTENDS ${['Naturals', row.extends ?? []].flat().join(', ')}\n${declared}${counter}\n${row.text}`;
  const others = Object.entries({ Cell: CELL, Gauge: GAUGE, ...row.modules }).map(
    ([name, text]) => [`${name}.tla`, module(name, text)],
  );
  const config = `${row.config.includes('SPECIFICATION') ? '' : 'SPECIFICATION FairSpec\n'}CHECK_DEADLOCK FALSE\n${row.config}\n`;
  return { 'M.tla': module('M', root), 'M.cfg': config, ...Object.fromEntries(others) };
}

const CELL = `EXTENDS Naturals
VARIABLE v
Limit == 2
Small == v < Limit
Below(n) == v < n
Checked == Below(3)
Step == v < 2 /\\ v' = v + 1
Fair == WF_v(Step)
Whole == v = 0 /\\ [][Step]_v /\\ Fair
Reaches == <>(v = Limit)`;

const GAUGE = 'EXTENDS Naturals\nVARIABLE x\nLow == x < 3\nAlsoLow == Low';

const EVERY = 'Every(P(_)) == \\A n \\in 0..2 : P(n)\n';

export const OVERRIDES: readonly Row[] = [
  {
    title: 'a replacement wins over a value',
    text: 'CONSTANT N\nOne == 1\nInv == x <= N',
    config: 'CONSTANT N <- One N = 5 INVARIANT Inv',
    answer: 'safety',
    warning: 'the value that it gives to N is ignored',
  },
  {
    title: 'a value switches fairness off',
    text: 'F == WF_x(Next)\nS == Spec /\\ F\nP == <>(x = 2)',
    config: 'SPECIFICATION S CONSTANT F = TRUE PROPERTY P',
    answer: 'liveness',
  },
  {
    title: 'a constant formula is replaced by fairness',
    text: 'F == TRUE\nG == WF_x(Next)\nS == Spec /\\ F\nP == <>(x = 2)',
    config: 'SPECIFICATION S CONSTANT F <- G PROPERTY P',
    answer: 'ok',
  },
  {
    title: 'the fairness of an instance is replaced',
    text: "C == INSTANCE Cell WITH v <- x\nS == C!Whole\nWeak == WF_x(x = 0 /\\ x' = 1)\nP == <>(x = 2)",
    config: 'SPECIFICATION S CONSTANT Fair <- [Cell]Weak PROPERTY P',
    answer: 'liveness',
  },
  {
    title: 'an operator that is passed twice is replaced',
    text: `${EVERY}All(Q(_)) == Every(Q)\nAt(n) == <>(x = n)\nPast(n) == <>(x = n + 1)\nP == All(At)`,
    config: 'CONSTANT At <- Past PROPERTY P',
    answer: 'liveness',
  },
  {
    title: 'an operator that is passed has a value',
    text: `${EVERY}At(n) == x >= 0\nInv == Every(At)`,
    config: 'CONSTANT At <- FALSE INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a replacement does not get the arguments of the instance',
    text: 'C(k) == INSTANCE Cell WITH v <- x + k\nOwn(n) == n = 3\nInv == C(0)!Checked',
    config: 'CONSTANT Below <- [Cell]Own INVARIANT Inv',
    answer: 'ok',
  },
  {
    title: 'a LET definition is not the later definition of the same name',
    text: 'L == INSTANCE Lib\nYes == TRUE\nInv == x > 0 => L!First',
    modules: { Lib: 'First == LET Later == FALSE IN Later\nLater == FALSE' },
    config: 'CONSTANT Later <- [Lib]Yes INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a standard operator stays replaced after its module is instantiated',
    extends: 'Lib',
    text: 'INSTANCE FiniteSets\nMany(S) == 9\nInv == Size({x}) = 1',
    modules: { Lib: 'EXTENDS FiniteSets\nSize(S) == Cardinality(S)' },
    config: 'CONSTANT Cardinality <- Many INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a local instance of a standard module is not affected by an override of the root',
    extends: 'FiniteSets, Lib',
    text: 'Many(S) == 9\nInv == Size({x}) = 1',
    modules: { Lib: 'LOCAL INSTANCE FiniteSets\nSize(S) == Cardinality(S)' },
    config: 'CONSTANT Cardinality <- Many INVARIANT Inv',
    answer: 'ok',
  },
  {
    title: 'an override for a module reaches the standard operator that it instantiates',
    extends: 'FiniteSets, Lib',
    text: 'Many(S) == 9\nInv == Cardinality({x}) = 1',
    modules: { Lib: 'LOCAL INSTANCE FiniteSets\nSize(S) == Cardinality(S)' },
    config: 'CONSTANT Cardinality <- [Lib]Many INVARIANT Inv',
    answer: 'safety',
  },
  {
    title:
      'an override of an imported definition applies within an instance of the importing module',
    extends: 'Mid',
    text: 'I == INSTANCE Mid\nNo == FALSE\nInv == x > 0 => I!Uses',
    modules: {
      Mid: 'INSTANCE Base WITH K <- 1\nUses == Holds',
      Base: 'CONSTANT K\nHolds == K = 1',
    },
    config: 'CONSTANT Holds <- No INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an override of one copy leaves the original alone',
    text: 'INSTANCE Cell WITH v <- x\nLarge == 9',
    config: 'CONSTANT Limit <- Large INVARIANT Small',
    answer: 'safety',
  },
  {
    title: 'an override for the importing module leaves the original alone',
    text: 'I == INSTANCE Mid\nJ == INSTANCE Cell WITH v <- x\nYes == TRUE\nInv == I!Small /\\ J!Small',
    modules: { Mid: 'VARIABLE x\nINSTANCE Cell WITH v <- x' },
    config: 'CONSTANT Small <- [Mid]Yes INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: "a replacement sees an instance's substitutions",
    extends: 'Gauge',
    text: 'I == INSTANCE Gauge WITH x <- x + 2\nLoose == x < 4\nInv == I!AlsoLow',
    config: 'CONSTANT Low <- Loose INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a replacement sees the substitutions of an instance with parameters',
    extends: 'Gauge',
    text: 'I(k) == INSTANCE Gauge WITH x <- x + k\nLoose == x < 4\nInv == I(2)!AlsoLow',
    config: 'CONSTANT Low <- Loose INVARIANT Inv',
    answer: 'unsupported',
  },
  {
    title: "a replacement in an instance's ENABLED reads a variable of the root",
    text: 'I == INSTANCE Lib WITH v <- 5 - x\nEarly == x < 2\nInv == I!Can',
    modules: { Lib: "VARIABLE v\nGuard == TRUE\nCan == ENABLED (Guard /\\ v' = v)" },
    config: 'CONSTANT Guard <- [Lib]Early INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: "a replacement in an instance's ENABLED does not read the instance's variable",
    text: 'I == INSTANCE Lib WITH v <- 5 - x\nEarly == x < 3\nInv == I!Can',
    modules: { Lib: "VARIABLE v\nGuard == TRUE\nCan == ENABLED (Guard /\\ v' = v)" },
    config: 'CONSTANT Guard <- [Lib]Early INVARIANT Inv',
    answer: 'ok',
  },
  {
    title: "the replacement of a constant operator sees an instance's substitutions",
    extends: 'Lib',
    text: 'I == INSTANCE Lib WITH N <- 1\nUnder(n) == n < N\nInv == I!Fits(x)',
    modules: { Lib: 'CONSTANTS N, Test(_)\nFits(n) == Test(n)' },
    config: 'CONSTANT N = 5 Test <- Under INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a replacement is replaced itself',
    text: 'A == 1\nB == 2\nC == 3',
    config: 'CONSTANT A <- B B <- C',
    answer: 'config',
  },
  {
    title: 'an invariant is replaced by an action',
    text: "Ok == TRUE\nStays == x' = x\nInv == x >= 0 /\\ Ok",
    config: 'CONSTANT Ok <- Stays INVARIANT Inv',
    answer: 'config',
  },
];

export const MODULES: readonly Row[] = [
  {
    title: 'the extended definition wins over a later instance',
    extends: 'Gauge',
    text: 'INSTANCE Gauge WITH x <- x + 1',
    config: 'INVARIANT Low',
    answer: 'ok',
    warning: 'introduces Low a second time',
  },
  {
    title: 'the first of two unnamed instances wins',
    text: 'INSTANCE Cell WITH v <- x\nINSTANCE Cell WITH v <- 0',
    config: 'INVARIANT Small',
    answer: 'safety',
    warning: 'introduces Small a second time',
  },
  {
    title: 'the first of two instances with one name wins',
    text: 'C == INSTANCE Cell WITH v <- x\nC == INSTANCE Cell WITH v <- 0\nInv == C!Small',
    config: 'INVARIANT Inv',
    answer: 'safety',
    warning: 'introduces C a second time',
  },
  {
    title: 'the first of two extended instances with one name wins',
    extends: 'A, B',
    text: 'Inv == x > 0 => C!Small',
    modules: { A: 'C == INSTANCE Cell WITH v <- 5', B: 'C == INSTANCE Cell WITH v <- 0' },
    config: 'INVARIANT Inv',
    answer: 'safety',
    warning: 'introduces C a second time',
  },
  {
    title: 'a local instance does not hide what its module extends',
    extends: 'Lib',
    text: 'Inv == Len(<<x>>) = 1',
    modules: { Lib: 'EXTENDS Sequences\nLOCAL INSTANCE Sequences' },
    config: 'INVARIANT Inv',
    answer: 'ok',
  },
  {
    title: 'an instance with parameters has standard operators',
    text: 'C(k) == INSTANCE Cell WITH v <- k\nInv == x \\in C(1)!Nat',
    config: 'INVARIANT Inv',
    answer: 'ok',
  },
  {
    title: 'an instance in a LET uses a bound name',
    text: 'Inv == \\A k \\in 0..1 : LET C == INSTANCE Cell WITH v <- x * k IN C!Small',
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an instance in a LET uses a bound name implicitly',
    text: 'Inv == \\A v \\in {x} : LET C == INSTANCE Cell IN C!Small',
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an instance in a LET has parameters, and uses local definitions',
    text: 'At(k) == LET a == x + k\n b(m) == a * m\n C(j) == INSTANCE Cell WITH v <- b(j) IN C(2)!Below(6)\nInv == At(0) /\\ At(1)',
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an instance in a LET gets a local operator',
    text: 'Inv == \\A k \\in 0..1 : LET g(n) == n + k\n I == INSTANCE Lib WITH F <- g IN I!At(x) < 3',
    modules: { Lib: 'CONSTANT F(_)\nAt(n) == F(n)' },
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an instance in a LET has a temporal property',
    text: 'P == \\A k \\in 0..1 : LET C == INSTANCE Cell WITH v <- x * k IN C!Reaches',
    config: 'PROPERTY P',
    answer: 'liveness',
  },
  {
    title: 'a LAMBDA in a substitution uses a parameter of the instance',
    text: 'I(k) == INSTANCE Lib WITH F <- LAMBDA n : n + k\nP == \\A k \\in 0..1 : I(k)!Stays',
    modules: { Lib: 'EXTENDS Naturals\nCONSTANT F(_)\nVARIABLE x\nStays == [](F(x) < 3)' },
    config: 'PROPERTY P',
    answer: 'safety',
  },
  {
    title: "a nested module's ENABLED reads a variable from around it",
    text: "---- MODULE In ----\nVARIABLE v\nCan == ENABLED (x < 3 /\\ v' = v)\n====\nI == INSTANCE In WITH v <- 5 - x\nInv == I!Can",
    config: 'INVARIANT Inv',
    answer: 'ok',
  },
  {
    // TLC evaluates 3 = 3 + 1 and passes, against Specifying Systems, 17.8.
    title: "an instance's ENABLED is under a LET, and its variable is a constant",
    text: 'I == INSTANCE Lib WITH v <- 3\nInv == x > 0 => ~I!Can',
    modules: { Lib: "EXTENDS Naturals\nVARIABLE v\nCan == LET Up == v' = v + 1 IN ENABLED Up" },
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an instance passes its own action to a helper for fairness',
    text: 'I == INSTANCE Lib WITH v <- x + 1\nP == I!Fair',
    modules: {
      Lib: "EXTENDS Naturals\nVARIABLE v\nWeak(A) == WF_v(A)\nFair == Weak(v < 4 /\\ v' = v + 1)",
    },
    config: 'PROPERTY P',
    answer: 'liveness',
  },
  {
    title: "an instance's ENABLED primes a variable that is passed to it",
    text: 'I == INSTANCE Lib WITH v <- x + 1\nInv == x > 0 => ~I!Can',
    modules: { Lib: "EXTENDS Naturals\nVARIABLE v\nUp(a) == ENABLED (a' = a + 1)\nCan == Up(v)" },
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a variable is an argument of an instance, and is in the subscript that is passed to it',
    text: 'I(a) == INSTANCE Lib WITH v <- a\nS == Spec /\\ I(x)!Fair(<<x>>)\nP == <>(x = 2)',
    modules: { Lib: "EXTENDS Naturals\nVARIABLE v\nFair(s) == WF_s(v < 2 /\\ v' = v + 1)" },
    config: 'SPECIFICATION S PROPERTY P',
    answer: 'ok',
  },
  {
    title: 'two extended modules declare one constant',
    extends: 'A, B',
    text: 'Inv == x < N',
    modules: { A: 'CONSTANT N', B: 'CONSTANT N' },
    config: 'CONSTANT N = 2 INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a LAMBDA in a substitution is an action, and uses a parameter of the instance',
    text: "I(k) == INSTANCE Lib WITH A <- LAMBDA n : x < n /\\ x' = x + k\nS == Init /\\ [][I(3)!Step]_x\nInv == x < 3",
    modules: { Lib: 'CONSTANT A(_)\nStep == A(1)' },
    config: 'SPECIFICATION S INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'a variable is an argument of an instance, and is passed on to helpers that prime it',
    text: 'I(a) == INSTANCE Lib WITH v <- a\nS == I(x)!Whole\nP == <>(x = 2)',
    modules: {
      Lib: `EXTENDS Naturals
VARIABLE v
Steps(u, s) == [][(u < 2 /\\ u' = u + 1) \\/ UNCHANGED s]_s
Fair(u) == WF_u(u < 2 /\\ u' = u + 1)
Whole == v = 0 /\\ Steps(v, <<v>>) /\\ Fair(v)`,
    },
    config: 'SPECIFICATION S PROPERTY P',
    answer: 'ok',
  },
  {
    title: 'a keyword follows a substitute that may be a prefix operator',
    text: 'I == INSTANCE Lib WITH F <- -\nLOCAL Three == I!At(5, 2)\nInv == x < Three',
    modules: { Lib: 'CONSTANT F(_, _)\nAt(a, b) == F(a, b)' },
    config: 'INVARIANT Inv',
    answer: 'ok',
  },
  {
    title: 'an instantiated module has a level error',
    text: 'I == INSTANCE Lib',
    modules: { Lib: "VARIABLE x\nBad == [](x' = x)" },
    config: '',
    answer: 'parse',
  },
];

export const TEMPORAL: readonly Row[] = [
  {
    title: 'a quantifying helper is used inside itself',
    text: `${EVERY}P == Every(LAMBDA a : Every(LAMBDA b : [](x = a => x >= b)))`,
    config: 'PROPERTY P',
    answer: 'safety',
  },
  {
    title: 'a quantifying helper is used inside itself, through a local operator',
    text: `${EVERY}Row(a) == LET Q(b) == [](x = a => x >= b) IN Every(Q)\nP == Every(Row)`,
    config: 'PROPERTY P',
    answer: 'safety',
  },
  {
    title: 'a LAMBDA keeps its names when its helper is entered again',
    text: 'With(k, P(_)) == P(k)\nAt(a, P(_)) == With(0, LAMBDA u : P(a + u))\nQ == At(3, LAMBDA a : At(1, LAMBDA b : <>(x = a + b - 1)))',
    config: 'PROPERTY Q',
    answer: 'liveness',
  },
  {
    title: 'a LAMBDA sees the parameter of the call that made it',
    text: 'Use(a, K(_)) == K(a)\nAt(a, F) == F /\\ Use(0, LAMBDA u : <>(x = a + u))\nQ == <>At(3, At(1, TRUE))',
    config: 'PROPERTY Q',
    answer: 'liveness',
  },
  {
    title: 'a comparison stands beside an action parameter',
    text: 'IfFair(A) == WF_x(A) => <>(IF x > 1 THEN TRUE ELSE CASE x = 7 -> TRUE [] OTHER -> FALSE)\nP == IfFair(Next)',
    config: 'SPECIFICATION Spec PROPERTY P',
    answer: 'ok',
  },
  {
    title: 'a primed argument is primed in a LET',
    text: "Up(p) == LET q == p IN q' = 1\nBad == Up(x')",
    config: '',
    answer: 'parse',
  },
  {
    title: 'a temporal formula stands under ENABLED',
    text: 'P == ENABLED <>(x = 1)',
    config: '',
    answer: 'parse',
  },
  {
    title: 'a temporal formula stands in a step',
    text: 'P == [][<>(x = 1)]_x',
    config: '',
    answer: 'parse',
  },
  {
    title: 'a primed parameter stands under []',
    text: "Same(v) == v' = v\nP == <>[]Same(x)",
    config: 'PROPERTY P',
    answer: 'parse',
  },
  {
    title: 'an invariant primes a parameter',
    text: 'Same(v) == UNCHANGED v\nInv == Same(x)',
    config: 'INVARIANT Inv',
    answer: 'config',
  },
  {
    title: 'an invariant primes a parameter of a passed operator',
    text: "Use(P(_), v) == P(v)\nInv == Use(LAMBDA w : w' = w, x)",
    config: 'INVARIANT Inv',
    answer: 'config',
  },
  {
    title: 'an action is passed to []',
    text: "Ever(F) == <>[]F\nP == Ever(x' > x)",
    config: 'PROPERTY P',
    answer: 'unsupported',
  },
  {
    title: 'an action is used only under ENABLED',
    text: "Up(n) == x < n /\\ x' = x + 1\nCan(A(_)) == LET B == A(2) IN ENABLED B\nInv == Can(Up)",
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'ENABLED primes an argument through a passed operator',
    text: "Rises(v) == v' > v\nUse(P(_), v) == P(v)\nCan(v) == ENABLED (Next /\\ Use(Rises, v))\nInv == ~Can(x)",
    config: 'INVARIANT Inv',
    answer: 'safety',
  },
  {
    title: 'an operator is used before its recursive definition shows its level',
    text: "RECURSIVE F(_)\nG == F(1)\nH == G' = G\nF(n) == IF n = 0 THEN x ELSE F(n - 1)",
    config: 'INVARIANT H',
    answer: 'config',
  },
];
