/** The commands and test helpers that combine the other folders. */

export { type ExpectedEnd, expectedEnd } from './check/expected.ts';
export {
  type FolderPlan,
  planFolder,
  planModels,
  runFolder,
} from './check/folder.ts';
export { checkFolderJob, errorRow, type FolderJob, type Row } from './check/folder-job.ts';
export { judgedRows, withDecidableGaps } from './check/judged-rows.ts';
export { simulationWords } from './check/limited.ts';
export { withInnerNames } from './check/names.ts';
export { type Parsed, parseEach } from './check/parse.ts';
export {
  type CheckFlags,
  type CheckTask,
  pickFlags,
  seededCommand,
  TLC_PORT,
} from './check/question.ts';
export { type SiblingSearch, searchSiblings, withSiblings } from './check/siblings.ts';
export { checkTask, taskInputs } from './check/task.ts';
export { vacuityProblem } from './check/vacuity.ts';
export { conformReport } from './conform/findings.ts';
export {
  cacheEntries,
  compareAll,
  longestFirst,
  type Observer,
  replayAll,
  replayJobCount,
} from './conform/jobs.ts';
export {
  isBindingPath,
  isOwnModel,
  isProtocol,
  projectFor,
  protocolList,
} from './conform/load.ts';
export {
  briefOf,
  byModel,
  type ConformReport,
  type ConformVerdict,
  detailsOf,
  isWide,
  type Job,
  type ModelReport,
  overallVerdict,
  type Replaying,
  type Task,
  type TraceReport,
  withoutClosedGaps,
  withoutReport,
} from './conform/model-report.ts';
export { isExample, sameBug } from './conform/same-bug.ts';
export { staleIn } from './conform/stale.ts';
export { untakenIn } from './conform/untaken.ts';
export { conformVerdict } from './conform/verdict.ts';
export { propertyNames } from './conform/verdict-limits.ts';
export { boundsOf, MAX_LISTED_MODELS, modelVerdict, wordOf } from './conform/verdict-models.ts';
export { untakenByTraces } from './conform/verdict-replay.ts';
export type { Difference, Field, Outcome } from './crosscheck/compare.ts';
export {
  type Absent,
  modelsNamed,
  openEngines,
  repeatArguments,
  SIZES,
  type Size,
} from './crosscheck/models.ts';
export {
  type CrosscheckVerdict,
  crosscheck,
  overall,
  type Report,
  type Subject,
} from './crosscheck/run.ts';
export { saveConfig } from './first-run/config-edits.ts';
export { type ExistingTools, existingTools, type Mention } from './first-run/existing-tools.ts';
export { parseTargets } from './first-run/parse-targets.ts';
export {
  type Obstacle,
  PROPOSAL_KINDS,
  type Proposal,
  type TrialContext,
} from './first-run/proposals.ts';
export {
  isUndecided,
  type Trial,
  type TrialHost,
  tryModels,
  withProposals,
} from './first-run/trials.ts';
export { projectFrom } from './init/from-spec.ts';
export { LANGUAGES, type Language, libraryFor } from './init/language.ts';
export {
  APPLICATION,
  EXAMPLES,
  type Example,
  filesOf,
  type ProjectFile,
  refuseYarnArchive,
  writeProject,
} from './init/project.ts';
export { raftProject } from './init/raft.ts';
export { repositoryRoot } from './init/survey.ts';
export {
  addParseRows,
  PATH as WORKFLOW_PATH,
  removeIdleCheck,
  workflowFor,
} from './init/workflow.ts';
export { buildLab } from './lab/build.ts';
export type { Lab } from './lab/copy.ts';
export { sourcesIn } from './lab/go-source.ts';
export { findLayout } from './lab/layout.ts';
export { commonScope, labReport, nextScope, type Scope, type Stage } from './lab/parts.ts';
export { progressOf, serviceFor } from './lab/service.ts';
export { firstModels, MANY_MODELS } from './long-runs.ts';
export { chooseModels, notSelected } from './names/choose.ts';
export { chooseForReplay } from './names/choose-replay.ts';
export { findBindingOf, onlyBinding, requireBindingOf } from './names/find-binding.ts';
export { withChosenModels } from './names/mutants.ts';
export { filesToRun } from './names/project-bindings.ts';
export { namedInReplay } from './names/replayed.ts';
export {
  findCode,
  findModels,
  type NamedModel,
  type NamedModels,
  namesSpecification,
  noteChoice,
} from './names/resolve.ts';
export type { CheckChange } from './review/checks.ts';
export type { ModelChange, ModelReview, Violated } from './review/job.ts';
export type { Counterpart, Side } from './review/places.ts';
export type { ReviewWatcher } from './review/request.ts';
export {
  type ActionChange,
  changesOf,
  defaultEntryIn,
  type Review,
  runReview,
} from './review/run.ts';
export type { StepOutcome } from './review/shown-example.ts';
export {
  brokenIn,
  formerProperties,
  isChanged,
  isRefuted,
  isSearchedFully,
  isUnfinished,
  obstacleOf,
  reviewGaps,
  unreachedIn,
  unusedData,
  weakenedName,
} from './review/verdict.ts';
export { askApalache } from './tla-to-ts/apalache.ts';
export { generateTypes } from './tla-to-ts/emit.ts';
export { runAsTlc } from './tlc/run.ts';
