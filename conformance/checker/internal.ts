/**
 * The engine for the rest of this repository. Programs of users have `index.ts`; what only our own checks and tools need is here, and nobody outside
 * imports any other file of the engine. `errors.ts` alone is also a door: it has no imports, so what must start at once takes it from there.
 */

// The program that a model becomes.
export { Analysis, hasEffects } from './compile/analysis.ts';
export { drawConstants } from './compile/evaluate.ts';
export type { Counted } from './compile/guards.ts';
export { toJavaBytes } from './compile/java-values.ts';
export { ATOM, coversDomains, type Layout, LayoutMismatch, layoutOf, learnShape, movedLayout, plainLayout } from './compile/layout.ts';
export { json } from './compile/natives-json.ts';
export { recordOf, setOf } from './compile/natives-support.ts';
export { decisiveVariables } from './compile/possible.ts';
export { compileProgram, type Predicate, type Program, type Sink } from './compile/program.ts';
export { type ActionInstance, placeOfAction } from './compile/split.ts';
// The parts of a search and of a random walk.
export { type Explored, reachedNextLevel, Search, type SearchOptions } from './explore/bfs.ts';
export { checkInParts, counterexampleOf, emptyResult, joinsStates, judged, postconditionsAfter, withoutSearch } from './explore/check.ts';
export { Expander, type ExpandOptions, type Known, limitReached, type Stop, type Tally, type Waiting } from './explore/expand.ts';
export { type Reason, reasonsOf } from './explore/explain.ts';
export { branchesOf, isViolatedByCycles } from './explore/liveness.ts';
export { type InParts, whole } from './explore/parts.ts';
export { type Reached, traceOf } from './explore/paths.ts';
export { type CoverageDemand, countedFor, demandOf, meetsDemand, wantsCoverage } from './explore/result.ts';
export { type Crew, type Duty, every, walkAlone } from './explore/simulate.ts';
// A program, step by step.
export {
  aliased,
  constantValue,
  evaluated,
  initialStatesOf,
  initUpTo,
  KeptProgram,
  loadValues,
  Steps,
  successorsOf,
  ValueIn,
  withProgram,
} from './explore/stepper.ts';
export { permutationsOf, symmetricLayout } from './explore/symmetry.ts';
export { Frontier, Visited } from './explore/visited.ts';
export { type End, isLast, type Run, Transcript, Walker, type WalkOptions } from './explore/walker.ts';
// The modules that the engine has itself.
export { NATIVE_MODULES, STANDARD_SOURCES } from './modules/index.ts';
// PlusCal.
export { configurationOf, type Translation, translatePlusCal, translationState } from './pluscal/translate.ts';
export { type AlgorithmWarning, algorithmWarnings, warningText } from './pluscal/warnings.ts';
// A specification and its configuration, as they were read.
export {
  bodyOf,
  type Callee,
  forEachChild,
  levelOf,
  levelOfOperator,
  type Named,
  type OpSym,
  type ParamSym,
  type ResolvedModule,
  type X,
  type XOf,
} from './semantics/ir.ts';
export { buildModel, hasBehaviour, impliedBy, withoutProperties } from './semantics/model.ts';
export type { RunOptions } from './semantics/run.ts';
export type { CfgName, CfgValue, Config } from './syntax/ast.ts';
export { cfgTokens, configInModuleFile, parseConfig } from './syntax/config.ts';
export { operatorOfSymbol } from './syntax/operators.ts';
export { parseModule, parseModules } from './syntax/parser.ts';
export { nextModule, type Token, tokensOf } from './syntax/tokens.ts';
// What `lockstep tlc` needs in order to answer like TLC.
export { type Failure, failureIn } from './tlc/failure.ts';
export { InstanceActions, UNNAMED_ACTION } from './tlc/instance-actions.ts';
export { misleadingFields } from './tlc/lint.ts';
export { placeOf, spanOf } from './tlc/places.ts';
export { withTlcNames } from './tlc/property-names.ts';
export { RuleViolation, withoutNext, withTlcRules } from './tlc/rules.ts';
export { variableWriter } from './tlc/state-values.ts';
export { inTlcOrder } from './tlc/variable-order.ts';
export { Random } from './values/chance.ts';
export { type Id, K_BOOL, K_FN, K_INT, K_LONG, K_MODEL, K_REC, K_SEQ, K_SET, K_STR, type Permutation, TRUE } from './values/heap.ts';
export { isPlainName, selectorText } from './values/paths.ts';
// Values, and how threads share them or send them to one another.
export type { Gate } from './values/shared.ts';
export { imageOf, locked, reserve, restoreValues, type SharedValues, type ValuesImage } from './values/shared.ts';
export { spread } from './values/storage.ts';
export type { Thresholds } from './values/thresholds.ts';
export { type PackedValues, unpackValues, ValuePacker } from './values/transfer.ts';
