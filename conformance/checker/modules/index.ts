/**
 * The standard and community modules. Some are fully native (Naturals, Sequences, TLC, ...), and
 * only their signatures are listed here. The others are our own TLA+ texts, stored as strings so
 * that they work in a browser. As in TLC, a user's module overrides a text of the same name.
 */
import { COLLECTIONS } from './collections.ts';
import { MATHEMATICS, PROOFS } from './mathematics.ts';
import { HTML, TOOLS } from './tools.ts';

/**
 * One native operator: its arity and, where it takes operators, the arity of each parameter (0: a
 * value).
 */
export interface NativeOperator {
  readonly name: string;
  readonly params: readonly number[];
}

/** One native module. */
export interface NativeModule {
  readonly extends: readonly string[];
  readonly operators: readonly NativeOperator[];
}

const values = (...names: string[]): readonly NativeOperator[] =>
  names.map((n) => ({ name: n, params: [] }));
const unary = (...names: string[]): readonly NativeOperator[] =>
  names.map((n) => ({ name: n, params: [0] }));
const binary = (...names: string[]): readonly NativeOperator[] =>
  names.map((n) => ({ name: n, params: [0, 0] }));
const ternary = (...names: string[]): readonly NativeOperator[] =>
  names.map((n) => ({ name: n, params: [0, 0, 0] }));

const NATURALS = [
  ...values('Nat'),
  ...binary('+', '-', '*', '^', '<', '>', '<=', '>=', '..', '%', '\\div'),
];

/** The native operators of each module, by the module's name. */
export const NATIVE_MODULES: ReadonlyMap<string, NativeModule> = new Map<string, NativeModule>([
  ['Naturals', { extends: [], operators: NATURALS }],
  ['Integers', { extends: ['Naturals'], operators: [...values('Int'), ...unary('-.')] }],
  ['Reals', { extends: ['Integers'], operators: [...values('Real', 'Infinity'), ...binary('/')] }],
  [
    'Sequences',
    {
      extends: [],
      operators: [
        ...unary('Seq', 'Len', 'Head', 'Tail'),
        ...binary('\\o', 'Append'),
        ...ternary('SubSeq'),
        { name: 'SelectSeq', params: [0, 1] },
      ],
    },
  ],
  ['FiniteSets', { extends: [], operators: unary('IsFiniteSet', 'Cardinality') }],
  [
    'TLC',
    {
      extends: [],
      operators: [
        ...values('Any', 'JavaTime'),
        ...unary('PrintT', 'Permutations', 'TLCEval', 'ToString', 'RandomElement', 'TLCGet'),
        ...binary('Print', 'Assert', ':>', '@@', 'TLCSet'),
        { name: 'SortSeq', params: [0, 2] },
      ],
    },
  ],
  ['TLAPS', { extends: [], operators: [] }],
]);

/** The text of each built-in module, by its name. */
export const STANDARD_SOURCES: ReadonlyMap<string, string> = new Map(
  [...COLLECTIONS, ...MATHEMATICS, ...TOOLS, HTML, ...PROOFS].map((text) => [
    /MODULE (\w+)/.exec(text)?.[1] ?? '',
    text,
  ]),
);

const STANDARD_TEXTS: ReadonlySet<string> = new Set(STANDARD_SOURCES.values());

export function isStandardText(text: string): boolean {
  return STANDARD_TEXTS.has(text);
}

/**
 * The operators that are implemented in compile/natives/, for speed or because TLC's result differs
 * from the definition.
 */
const COMPUTED: Readonly<Record<string, readonly string[]>> = {
  Bags: [
    'IsABag',
    'BagIn',
    'CopiesIn',
    '(+)',
    '(-)',
    '\\sqsubseteq',
    'BagUnion',
    'BagOfAll',
    'BagCardinality',
  ],
  BagsExt: ['FoldBag'],
  Bitwise: ['&', '|', '^^', 'Not', 'shiftR'],
  Combinatorics: ['choose'],
  CSV: ['CSVRead', 'CSVRecords', 'CSVWrite', 'CSVWriteRecord'],
  FiniteSetsExt: ['ChooseUnique', 'FoldSet', 'Quantify', 'kSubset', 'Max', 'Min'],
  Folds: ['Folded'],
  Functions: ['IsInjective', 'AntiFunction', 'FoldFunction', 'FoldFunctionOnSet'],
  GraphViz: ['DotDiGraph'],
  IOUtils: [
    'atoi',
    'IOEnv',
    'IOSerialize',
    'IODeserialize',
    'Serialize',
    'Deserialize',
    'IOExec',
    'IOEnvExec',
    'IOExecTemplate',
    'IOEnvExecTemplate',
  ],
  Json: [
    'ToJson',
    'ToJsonArray',
    'ToJsonObject',
    'JsonSerialize',
    'JsonDeserialize',
    'ndJsonSerialize',
    'ndJsonDeserialize',
  ],
  Randomization: ['RandomSubset', 'RandomSetOfSubsets'],
  SequencesExt: [
    'SetToSeq',
    'SetToSeqs',
    'FoldLeft',
    'FoldRight',
    'FoldLeftDomain',
    'FoldRightDomain',
  ],
  SVG: ['SVGElemToString', 'NodeOfRingNetwork', 'PointOnLine'],
  Statistics: ['ChiSquare'],
  TLCExt: [
    'AssertError',
    'CounterExample',
    'PickSuccessor',
    'TLCCache',
    'TLCDefer',
    'TLCEvalDefinition',
    'TLCFP',
    'TLCGetAndSet',
    'TLCGetOrDefault',
    'TLCModelValue',
    'Trace',
  ],
  VectorClocks: ['CausalOrder'],
  _Possible: ['_Track', '_Counts', '_CheckName'],
};

/**
 * Operators that are refused by name when they are used: there is no implementation, and the
 * definition is only a stand-in.
 */
const REFUSED: Readonly<Record<string, readonly string[]>> = {
  RealTime: ['RTBound', 'RTnow'],
  SVG: ['NodesOfDirectedMultiGraph'],
};

/**
 * The definitions whose TLA+ text is not evaluated, because the engine computes or refuses them.
 */
export const NATIVE_DEFINITIONS: ReadonlyMap<string, ReadonlySet<string>> = new Map(
  [...new Set([...Object.keys(COMPUTED), ...Object.keys(REFUSED)])].map((m) => [
    m,
    new Set([...(COMPUTED[m] ?? []), ...(REFUSED[m] ?? [])]),
  ]),
);

/**
 * For each module, the modules that only its newest version re-exports. Specifications written for
 * older versions may define the same names themselves, such as Max beside SequencesExt.
 */
export const LENT: ReadonlyMap<string, readonly string[]> = new Map([
  ['FiniteSetsExt', ['Integers', 'FiniteSets']],
  ['Functions', ['Integers', 'Folds']],
  ['Graphs', ['Naturals', 'Sequences', 'FiniteSets', 'SequencesExt', 'Relation']],
  ['Relation', ['Naturals', 'FiniteSets']],
  [
    'SequencesExt',
    ['Sequences', 'Naturals', 'FiniteSets', 'FiniteSetsExt', 'Folds', 'Functions', 'Bags', 'TLC'],
  ],
]);
