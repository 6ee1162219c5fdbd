/** Compares code, traces and logs with a specification. These exports also run in a browser. */

export { actionText, callText } from './compare/action-text.ts';
export {
  type AnyBinding,
  anyBinding,
  type Binding,
  type BoundModel,
  type DefaultWalks,
  erased,
  isDeclared,
  isDefault,
  isNotWritten,
  isPure,
  notWritten,
  type OpenBinding,
  titleOf,
} from './compare/binding.ts';
export { BindingError, suggestion } from './compare/binding-problem.ts';
export { calledDefinitions } from './compare/called.ts';
export { exportsOf, type TlaValue, tlaValue, typedAs } from './compare/cast.ts';
export { CodeHash, mix } from './compare/code-hash.ts';
export { evaluate, type SpecState, StateCollector } from './compare/collector.ts';
export { type Coroutine, finished } from './compare/coroutine.ts';
export { divergenceOf } from './compare/divergence.ts';
export type { OnPair } from './compare/exhaustive.ts';
export type { Divergence, PathStep } from './compare/findings.ts';
export { requireParts } from './compare/fit.ts';
export { initialPairs, NOTHING } from './compare/initial.ts';
export { STUTTER } from './compare/labels.ts';
export { isNilName } from './compare/matcher.ts';
export { ifAny, type MergeRules, merge, ofWorst, RESULT_RULES, union } from './compare/merge.ts';
export type { Mismatch } from './compare/mismatch.ts';
export type { PairCheck } from './compare/pair.ts';
export { CodeSuccessor, Pair, type PairPath } from './compare/paired-states.ts';
export {
  type Entry,
  invalidBy,
  type Keyed,
  pairA,
  pairB,
  Reached,
  type Sameness,
  stepHash,
} from './compare/reached.ts';
export {
  type Abstraction,
  type HelperCall,
  type InvalidInput,
  type OfPart,
  ofPart,
  type Refinement,
  type RequiredStep,
  type SpecStep,
} from './compare/refinement.ts';
export type { LockstepProgress, LockstepResult, PlainResult, Stop } from './compare/result.ts';
export {
  INTERRUPTION,
  statedCaveats,
  stopped,
  stoppedResult,
  withCaveats,
} from './compare/result.ts';
export type { Rigour } from './compare/rigour.ts';
export { DEFAULT_SEED, type SearchOptions } from './compare/search.ts';
export type { Relation, Sides } from './compare/sides.ts';
export {
  asName,
  asNames,
  asNumber,
  asNumbers,
  constantReader,
  createTla,
  explicit,
  type Plain,
  type Tla,
} from './compare/tla.ts';
export { requireFields, toJson } from './compare/to-json.ts';
export {
  type Draw,
  generatedCount,
  LONG_WALKS,
  type LongWalks,
  type Wide,
  type WideModel,
  type WideSummary,
} from './compare/wide.ts';
export { fieldName, Witnesses } from './compare/witnesses.ts';
export { codeOf, search, sidesOf } from './kinds.ts';
export {
  type Caveat,
  caveatNotes,
  gapsIn,
  hasLimit,
  isGap,
  isLimit,
  type Limit,
  type Limited,
  limits,
  limitTexts,
  united,
  whyUnproved,
  withAcceptance,
} from './notes/caveats.ts';
export {
  type Acceptance,
  type Accepted,
  type AcceptedNames,
  acceptingLines,
  checkedAcceptances,
  GAP_KINDS,
  type GapKind,
  listedAcceptances,
} from './notes/gaps.ts';
export type { Unchecked } from './notes/notes.ts';
export {
  bound,
  commandFact,
  type Fact,
  fact,
  finding,
  type Gap,
  gap,
  isClosed,
  type Note,
  unfinished,
} from './notes/notes.ts';
export {
  type StaleAcceptance,
  staleNotes,
  staleText,
  unneeded,
  type WrittenAcceptance,
} from './notes/stale.ts';
export {
  checkGaps,
  evidenceOf,
  inAlgorithm,
  openVacuity,
  vacuityGaps,
  vacuityLine,
  vacuityOf,
} from './project/check-gaps.ts';
export {
  auditFact,
  CHANCE_OR_CLOCK,
  checkVerdict,
  covers,
  hasLimits,
  limitsFact,
  staleInConfig,
  unevaluated,
  verdictWord,
} from './project/claim.ts';
export { moduleOfConfig, type Surroundings } from './project/config-module.ts';
export {
  coverersOf,
  type Evidence,
  type ModelGap,
  settled,
  unfinishedFact,
} from './project/evidence.ts';
export {
  commentsOf,
  expectationText,
  expectText,
  HOLDS,
  isDirective,
  type Mark,
} from './project/expectation.ts';
export { type Limits, limitsText } from './project/limits.ts';
export { COMMAND_LINE, hasOverrides, type Overrides } from './project/overrides.ts';
export { propertyTitle, uncheckedProperties } from './project/properties.ts';
export { hasName, nearestDefinition, refuseUnknownNames } from './project/stale-comments.ts';
export {
  allowsDeadlock,
  boundsFact,
  boundsText,
  namedSubject,
  type Subject,
  settingsOf,
  subjectOf,
} from './project/subject.ts';
export { ANY_PROPERTY, pastViolationGaps } from './project/unchecked.ts';
export { actionEvidence, isTaken } from './project/untaken.ts';
export { pureBinding, role } from './pure/binding.ts';
export type { ClusterState } from './pure/cluster.ts';
export { each } from './pure/each.ts';
export { historyOf } from './pure/network.ts';
export { constantsIn, type Guard, guardText } from './replay/guards.ts';
export type {
  ReplayFailure,
  TraceResult,
} from './replay/index.ts';
export { failureText, stepsBefore } from './replay/text.ts';
export { codePlace, sourceProblem } from './report/code-place.ts';
export { definitionsIn } from './report/definitions.ts';
export {
  type Difference,
  differences,
  messageText,
  receiverOf,
  stateDifferences,
} from './report/diff.ts';
export {
  type Changes,
  changesOf,
  type DivergenceDocument,
  disputedCall,
  divergenceDocument,
  type StateValues,
} from './report/documents.ts';
export {
  definitionEnd,
  definitionExcerpt,
  excerptAround,
  excerptLines,
  lineExcerpt,
  type SourceExcerpt,
} from './report/excerpt.ts';
export { resultDocument } from './report/result-document.ts';
export {
  disputeDiagram,
  divergenceDiagram,
  type Moment,
  pathDiagram,
  type SpaceTime,
  type StepResult,
  spaceTime,
} from './report/space-time.ts';
export { isKeyedByProcess } from './report/state-text.ts';
export {
  closestOutcomes,
  differenceLines,
  differenceText,
  divergenceText,
  divergenceTrace,
  LAST_STEPS,
  type ReportModel,
  type ReportStyle,
  reportModel,
} from './report/text.ts';
export {
  type Claim,
  combinedVerdict,
  errorVerdict,
  gapDocument,
  judge,
  type Outcome,
  stoppedVerdict,
  type Verdict,
  type VerdictFields,
  verdictFields,
  verdictLine,
  verdictText,
  withFacts,
} from './report/verdict.ts';
export { pathsFile } from './stateful/check/export.ts';
export {
  type Action,
  CHOICES,
  type Driver,
  type Failure,
  type Fields,
  isFailure,
  isFields,
  isList,
  type Json,
  type ResultWatcher,
  type Setting,
} from './stateful/contract/contract.ts';
export {
  type Edge,
  edgesFrom,
  merged,
  type NodeState,
  Unfinished,
} from './stateful/model/graph.ts';
export { StatefulModel } from './stateful/model/model.ts';
export { isOverEmptySet, possibleLabels } from './stateful/model/names.ts';
export { StatefulSides, statefulModelOf } from './stateful/model/sides.ts';
export { isTimeout } from './stateful/pending-work/timeout.ts';
export { WIDEST_VALUE } from './validate/first-difference.ts';
export { commonHeader, type Event, ProcessLog } from './validate/log.ts';
export type {
  ConfiguredChecks,
  StreamSummary,
  Unexplained,
  ValidationResult,
} from './validate/result.ts';
export { Specification, type SpecificationFiles } from './validate/specification.ts';
export { type ExplainedEvent, Validator } from './validate/validator.ts';
export type { Run } from './wide/long-walk.ts';
export { MEASURES } from './wide/reach.ts';
