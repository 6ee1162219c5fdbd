/** The message codes of TLC's `-tool` mode, and the exit codes that follow from them. */
import { RuleViolation, type TlaError } from '../../checker/index.ts';
import { CODE as READ_CODE } from '../../engines/index.ts';

/** The codes that Lockstep writes but does not read in TLC's output. */
const WRITTEN_CODE = {
  wrongCommandLine: 1102,
  initialState: 2102,
  assumptionFailed: 2105,
  invariantFailed: 2111,
  actionPropertyFailed: 2113,
  noNextState: 2115,
  assertFailed: 2132,
  unknownSubscript: 2139,
  subscript: 2140,
  notAStatePredicate: 2146,
  simulation: 2188,
  checkingTemporal: 2192,
  checkpointStart: 2195,
  checkpointEnd: 2196,
  recovering: 2197,
  recovered: 2198,
  coverageEnd: 2202,
  statsDeepening: 2204,
  startLevel: 2205,
  initialDeepening: 2208,
  branches: 2212,
  temporalFormula: 2213,
  noValue: 2222,
  replacedAlready: 2223,
  wrongReplacement: 2224,
  wrongArguments: 2225,
  notInSpecification: 2226,
  bothSpecAndInit: 2227,
  takesArguments: 2228,
  notDefined: 2229,
  hasValue: 2230,
  noInit: 2231,
  noNext: 2232,
  isConstant: 2233,
  isNoSpecification: 2236,
  isFalse: 2237,
  noSuchConjunct: 2239,
  twoNextStates: 2240,
  noSuchModule: 2245,
  constantInvariant: 2149,
  stateProperty: 2255,
  noSpecification: 2257,
  tautologous: 2258,
  noFairness: 2259,
  tautology: 2253,
  checkedTemporal: 2267,
  degrees: 2268,
  computed: 2269,
  deepening: 2271,
  actionLevel: 2272,
  boxLevel: 2273,
  angleLevel: 2274,
  symmetryInLiveness: 2279,
  notConstant: 2281,
  unknownField: 2144,
  postconditionFailed: 2405,
  explained: 2501,
  notExplained: 2502,
  coverageInit: 2773,
  coverageProperty: 2774,
  mode: 2187,
  computing: 2189,
  parsingFailed: 3002,
  duplicateByExtends: 4800,
  duplicate: 4801,
  misleadingField: 4802,
  bothChanged: 4803,
  algorithmChanged: 4804,
  translationChanged: 4805,
} as const;

export const CODE: typeof READ_CODE & typeof WRITTEN_CODE = { ...READ_CODE, ...WRITTEN_CODE };

const EXITS: readonly (readonly [exit: number, codes: readonly number[]])[] = [
  [
    10,
    [
      CODE.assumptionFalse,
      CODE.assumptionFailed,
      CODE.postconditionFalse,
      CODE.postconditionFailed,
    ],
  ],
  [11, [CODE.deadlock]],
  [12, [CODE.invariantInitial, CODE.invariant]],
  [13, [CODE.actionProperty, CODE.actionPropertyFailed, CODE.temporal, CODE.propertyInitial]],
  [14, [CODE.assertFailed]],
  [75, [CODE.nestedExpression, CODE.notSpecifiedNext, CODE.noNextState]],
  [76, [CODE.invariantFailed, CODE.notAStatePredicate]],
  [77, [CODE.tautology]],
  [150, [CODE.parsingFailed]],
  // Errors in the configuration.
  [
    151,
    [
      CODE.noValue,
      CODE.replacedAlready,
      CODE.wrongReplacement,
      CODE.wrongArguments,
      CODE.notInSpecification,
      CODE.noSuchModule,
    ],
  ],
  [
    151,
    [
      CODE.bothSpecAndInit,
      CODE.takesArguments,
      CODE.notDefined,
      CODE.hasValue,
      CODE.noInit,
      CODE.noNext,
      CODE.isConstant,
    ],
  ],
  [
    151,
    [
      CODE.isNoSpecification,
      CODE.isFalse,
      CODE.noSuchConjunct,
      CODE.twoNextStates,
      CODE.notConstant,
    ],
  ],
  [151, [CODE.actionLevel, CODE.boxLevel, CODE.angleLevel]],
];

/** The exit code of a run that ends with the given message. */
export function exitOf(code: number): number {
  return EXITS.find(([, codes]) => codes.includes(code))?.[0] ?? 255;
}

/** Maps the engine's error messages to codes. The first pattern that matches wins. */
type Patterns = readonly (readonly [RegExp, number])[];

const lookUp = (patterns: Patterns, { message }: TlaError): number | undefined =>
  patterns.find(([pattern]) => pattern.test(message))?.[1];

/** In TLC, only the operators of the standard modules raise errors with a code of their own. */
const EVALUATION: Patterns = [
  [/^Assertion failed/, CODE.assertFailed],
  [/^TLCGet\(.*\) has no value/, 2145],
  [/^Cannot compare the infinite sets/, 2155],
  [/^Cannot test whether .* is in (Nat|Int|STRING|Real|ANY|Seq\(.*\))$/s, 2158],
  [/^(RandomElement needs a finite set|FoldBag needs positive counts)/, 2176],
  [/^Overflow: /, 2178],
  [/^Division by zero/, 2179],
  [/^0\^0 /, 2180],
  [/^Cardinality cannot count /, 2181],
  [/^(Append|\\o) needs /, 2182],
  [/^SubSeq: the index /, 2183],
  [/^(Head|Tail) needs a sequence that is not empty/, 2184],
  [/^[<>]=? needs integers/, 2266],
  [/^\S+ needs a .* as its \w+ argument/, 2169],
  [/^\S+ needs a .* as its argument/, 2283],
];

export function evaluationCode(error: TlaError): number {
  return lookUp(EVALUATION, error) ?? CODE.general;
}

const MODEL: Patterns = [
  [/which is replaced itself$/, CODE.replacedAlready],
  [/^The configuration gives no value to the constant/, CODE.noValue],
  [/^The configuration replaces \S+ by \S+, which module/, CODE.wrongReplacement],
  [/^\S+ has \w+ arguments?, but \S+, which is to replace it/, CODE.wrongArguments],
  [
    /^The configuration (gives a value to \S+, which is no constant|replaces \S+ of module)/,
    CODE.notInSpecification,
  ],
  [/^The configuration replaces the constant \S+ by \S+, which is not constant/, CODE.notConstant],
  [/^The configuration names module/, CODE.noSuchModule],
  [/^The configuration has both SPECIFICATION/, CODE.bothSpecAndInit],
  [/^The .+ is (not defined in module|a variable, not a definition)/, CODE.notDefined],
  [/^The .+ takes arguments/, CODE.takesArguments],
  [
    /^The (configuration has NEXT without INIT|specification \S+ has no initial predicate)/,
    CODE.noInit,
  ],
  [/^The invariant \S+ is about more than one state/, CODE.notAStatePredicate],
  [/^The (constraint|view) \S+ is about more than one state/, CODE.nestedExpression],
  [/^The symmetry \S+ is not a set of permutations/, CODE.general],
  [/more than one next-state relation/, CODE.twoNextStates],
  [
    /^(\[\] of a state predicate|This temporal formula cannot be checked|A temporal formula can be quantified)/,
    CODE.temporalFormula,
  ],
  [/^The specification \S+ has a conjunct/, CODE.noSuchConjunct],
];

/**
 * The code for a configuration that does not fit its specification, or undefined if TLC has none
 * for this error.
 */
export function modelCode(error: TlaError): number | undefined {
  return error instanceof RuleViolation ? CODE[error.rule] : lookUp(MODEL, error);
}

export const CONFIG_NOT_FOUND = 5001;

const CONFIG_SYNTAX: Patterns = [
  [/^(a name after \S+ is expected|TRUE or FALSE .* the end of the file$)/, 5003],
  [/^\S+ is given twice/, 5004],
  [/^the name of a definition/, 5005],
  [/^(?!, or \)).* is expected/, 5006],
];

export function configSyntaxCode(error: TlaError): number {
  return lookUp(CONFIG_SYNTAX, error) ?? 5002;
}
