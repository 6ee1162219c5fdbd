/** The checker's exports for the other folders. Users get only `published.ts`. */

export { type Audit, auditOf } from './audit/audit.ts';
export { type AuditMode, type AuditSummary, mergeAudits } from './audit/opinion.ts';
export {
  type Account,
  Accounts,
  isVague,
  type Objection,
  type StepName,
  type Taken,
} from './causes/accounts.ts';
export { type Change, overlap, type Part } from './causes/changes.ts';
export { type BlockedAction, blockedActions } from './causes/deadlock.ts';
export {
  type ExplainedGuard,
  GuardCounter,
  refusingGuards,
  withValues,
} from './causes/false-guards.ts';
export { CapacityError, exceeded, STATE_NUMBERS } from './common/capacity.ts';
export {
  type Advice,
  adviceOf,
  allOf,
  type ErrorClass,
  evaluationError,
  exitCodeOf,
  formatLoc,
  isStackOverflow,
  type Loc,
  orUndefined,
  type Source,
  shownError,
  TlaError,
  usageError,
  withAdvice,
  withHint,
  withOthers,
  withPlace,
} from './common/errors.ts';
export { getOrCompute } from './common/memo.ts';
export { isTooDeep, MAX_DEPTH, MAX_SHOWN, shortValue, TOO_DEEP } from './common/sizes.ts';
// The text of expressions.
export { codeOf, writtenText } from './common/source-text.ts';
export { nearest } from './common/spelling.ts';
export {
  type ActionCoverage,
  type Counted,
  type GuardCoverage,
  neverDecides,
} from './compile/actions/guards.ts';
export { decisiveVariables } from './compile/actions/possible.ts';
export { type ActionInstance, labelsOfInstance, placeOfAction } from './compile/actions/split.ts';
// The compiler.
export {
  Analysis,
  hasAssertions,
  hasEffects,
  usesChance,
  usesChanceOrClock,
  usesRegisters,
} from './compile/analysis/analysis.ts';
export type { Budget } from './compile/generator/gen.ts';
export { toJavaBytes } from './compile/natives/java-values.ts';
export { json } from './compile/natives/json.ts';
export {
  elementsOf,
  functionOf,
  pushed,
  recordOf,
  sequenceOf,
  setOf,
} from './compile/natives/support.ts';
export { drawConstants } from './compile/program/evaluate.ts';
export {
  compileProgram,
  loadValues,
  type Predicate,
  type Program,
  type Sink,
} from './compile/program/program.ts';
export {
  coversDomains,
  type Layout,
  LayoutMismatch,
  movedLayout,
  plainLayout,
  widened,
} from './compile/runtime/layout.ts';
export { OUTSIDE_DOMAIN, refuseOutsideDomain } from './compile/runtime/outside-domain.ts';
export { type Condition, compileCondition } from './condition.ts';
// The parts of a search and of a random walk.
export { BehaviourGraph, type GraphPiece } from './explore/behaviour-graph.ts';
export {
  ENDED,
  type Explored,
  reachedNextLevel,
  Search,
  type SearchOptions,
} from './explore/bfs.ts';
export { budgetOf } from './explore/budget.ts';
export {
  type CheckOptions,
  checkInParts,
  checkModel,
  counterexampleOf,
  joinsStates,
  postconditionsAfter,
  withoutSearch,
} from './explore/check.ts';
export { follow } from './explore/counterexample.ts';
export type { Entry } from './explore/entries.ts';
export {
  Expander,
  type Known,
  limitReached,
  resultOf,
  type Stop,
  type Tally,
  type Waiting,
} from './explore/expand.ts';
export { type Reason, reasonsOf } from './explore/explain.ts';
export { type FalsePart, falsePartOf, wholePartOf } from './explore/false-part.ts';
export { GraphAssembly } from './explore/graph-assembly.ts';
export { initialLayout } from './explore/initial-layout.ts';
export { branchesOf, isViolatedByCycles } from './explore/liveness.ts';
export { type InParts, whole } from './explore/parts.ts';
export { behaviourOf, LostPath, type Reached, traceOf } from './explore/paths.ts';
export {
  type ActionLabel,
  type CheckResult,
  type Coverage,
  type CoverageDemand,
  type CoverageSummary,
  countedFor,
  deadAlternatives,
  demandOf,
  emptyResult,
  meetsDemand,
  mergeCoverage,
  type Progress,
  summarizeCoverage,
  type Trace,
  type UntestedFormula,
  type VacuityWarning,
  type Verdict,
  wantsCoverage,
} from './explore/result.ts';
export { learnLayout } from './explore/sampling.ts';
export {
  type Crew,
  type Duty,
  every,
  type SimulateOptions,
  type SimulateResult,
  simulateModel,
  walkAlone,
} from './explore/simulate.ts';
// Single steps.
export {
  aliased,
  constantValue,
  evaluated,
  initialStatesOf,
  initUpTo,
  KeptProgram,
  Steps,
  successorsOf,
  withProgram,
} from './explore/stepper.ts';
export { Canonical, permutationsOf, symmetricLayout } from './explore/symmetry.ts';
export { symmetryAuditOf } from './explore/symmetry-audit.ts';
export { joiningView } from './explore/temporal-search.ts';
export { testedParts, vacuityWarnings } from './explore/vacuity.ts';
export { Frontier, Visited } from './explore/visited.ts';
export {
  type End,
  isLast,
  type Run,
  Transcript,
  temporalViolation,
  Walker,
  type WalkOptions,
} from './explore/walker.ts';
export { loadModel } from './load-model.ts';
export { STANDARD_SOURCES } from './modules/index.ts';
// PlusCal.
export { hasAlgorithm, isOutdated, translationIn, withoutTranslation } from './pluscal/outdated.ts';
export { algorithmPlaces } from './pluscal/places.ts';
export {
  configurationOf,
  type Translation,
  translatePlusCal,
  translationState,
} from './pluscal/translate.ts';
export { type AlgorithmWarning, algorithmWarnings, warningText } from './pluscal/warnings.ts';
export { refuseMistakes, refuseOutdated } from './refusals.ts';
// Parsed and resolved specifications and configurations.
export { equationsOf } from './semantics/equations.ts';
export {
  type Arg,
  bodyOf,
  type Callee,
  type ConstSym,
  calledBy,
  definition,
  type Expr,
  type ExprOf,
  forEachChild,
  type Named,
  type OpSym,
  type ResolvedModule,
} from './semantics/ir.ts';
export { levelOf, levelOfOperator } from './semantics/levels.ts';
export {
  actionProperties,
  buildModel,
  hasBehaviour,
  type Model,
  onlyDefinitions,
  withoutProperties,
} from './semantics/model.ts';
export { LIBRARY_ADVICE, loadModule, type ModuleReader } from './semantics/modules.ts';
export { anyDefinition, type DefinitionOf, type Edit, Rewriter } from './semantics/rewrite.ts';
export type { RunOptions } from './semantics/run.ts';
export type { CfgName, CfgValue, Config } from './syntax/ast.ts';
export { cfgTokens, configInModuleFile, parseConfig } from './syntax/config.ts';
export {
  ACCEPT_COMMENT,
  acceptComments,
  acceptedNames,
  commentLines,
} from './syntax/config-comments.ts';
export { endOfModule, parseModules } from './syntax/parser.ts';
// TLC's conventions, for `lockstep tlc`.
export { failureIn, isInitialSet } from './tlc/failure.ts';
export { InstanceActions, UNNAMED_ACTION } from './tlc/instance-actions.ts';
export { misleadingFields } from './tlc/lint.ts';
export { spanOf, tlcLocation } from './tlc/places.ts';
export { withTlcNames } from './tlc/property-names.ts';
export { RuleViolation, withoutNext, withTlcRules } from './tlc/rules.ts';
export { variableWriter } from './tlc/state-values.ts';
export { inTlcOrder } from './tlc/variable-order.ts';
// Which parts of the properties a search has tested.
export { type SavedWitnesses, Watch } from './vacuity/watch.ts';
// Values, and their transfer between threads.
export { MAX_SEED, Random } from './values/chance.ts';
export { areLengthsConsistent, areValuesConsistent } from './values/consistency.ts';
export {
  Heap,
  type Id,
  K_BOOL,
  K_FN,
  K_INT,
  K_LONG,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  NONE,
  type Permutation,
} from './values/heap.ts';
export { isPlainName, selectorText } from './values/paths.ts';
export { typeOfModelValue } from './values/scalars.ts';
export {
  type Gate,
  imageOf,
  locked,
  reserve,
  restoreValues,
  type SharedValues,
  type ValuesImage,
} from './values/shared.ts';
export { spread } from './values/storage.ts';
export type { Thresholds } from './values/thresholds.ts';
export { type PackedValues, unpackValues, ValuePacker } from './values/transfer.ts';
