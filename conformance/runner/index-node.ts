/** The exports of this folder that need Node. */

export { type Budget, checkBinding, type Observers } from './check/model-check.ts';
export { limitOf, OUT_OF_MEMORY } from './check/stops.ts';
export { ACCEPT, type FieldRule, FUNCTION, fieldProblems, oneOf } from './compare/options.ts';
export { builtGaps } from './loader/built-code.ts';
export { type Compiler, loadCompiler } from './loader/compiler.ts';
export { Emitter } from './loader/emit.ts';
export { DEFAULT_OPTIONS } from './loader/emit-options.ts';
export { COMPILED_COMMONJS, declaredFormat, isTypeScript } from './loader/file-kinds.ts';
export {
  bindingsAmong,
  bindingsBelow,
  type FoundBinding,
  type FoundBindings,
  repositoryFiles,
} from './loader/find-bindings.ts';
export { importBindings } from './loader/import-bindings.ts';
export { importFile } from './loader/import-file.ts';
export { importsIn, type Resolve, Resolver } from './loader/resolve.ts';
export { nearestTsconfig } from './loader/tsconfig.ts';
export { refuseUnexported } from './loader/unexported.ts';
export { acceptanceOf } from './project/acceptance.ts';
export { acceptingLineOf, callersOf, withPlaces } from './project/binding-errors.ts';
export {
  type ConfigModel,
  type Counts,
  configModel,
  type Expected,
  expectedResult,
} from './project/config-model.ts';
export { fingerprintOf } from './project/fingerprint.ts';
export {
  BINDING_FILES,
  bindingFileIn,
  isInLockstep,
  isUserProject,
  packageRoot,
  typedPath,
} from './project/folder.ts';
export { modelOf, modelsBelow, modulesBelow, NOT_SEARCHED } from './project/folder-models.ts';
export { loadInputs, modelInputs, readsData } from './project/inputs.ts';
export {
  entriesOf,
  isTrue,
  itemsOf,
  manifestLibraries,
  manifestOf,
  numberOf,
  recordedFor,
  recordedStates,
  stringAt,
  textsOf,
} from './project/manifest.ts';
export {
  type Distance,
  extensionDistance,
  modelOfConfig,
  realPath,
} from './project/module-models.ts';
export { loadSharedModel, loadSharedModule } from './project/modules.ts';
export {
  type Caller,
  fileKindOf,
  isBindingFile,
  isPlainModule,
  isSpecFile,
  type ModelOptions,
  modelWords,
} from './project/names.ts';
export { refuseOtherMeaning } from './project/other-module.ts';
export {
  isChanged,
  type TranslatedFile,
  translateFile,
  writeTranslations,
} from './project/pluscal.ts';
export {
  bindingsIn,
  builtInProject,
  expectedStates,
  hasName,
  leftOutModels,
  type ModelChoice,
  modelsOf,
  namesIn,
  type Project,
  pathsOf,
  projectOf,
  type Selected,
  selectModels,
  shownPath,
  sourceReader,
  unambiguous,
  withChoice,
} from './project/project.ts';
export { hostedExplorer } from './project/settings.ts';
export {
  configurationFile,
  configWithin,
  findConfig,
  findModel,
  findModule,
  findSpec,
  loadSpec,
  NO_PROPERTIES,
  refusePipe,
  type SpecFiles,
  type SpecOptions,
  shownPlace,
  withShownPlace,
} from './project/spec-files.ts';
export {
  briefText,
  countsOf,
  refuseImpossible,
  uncheckedAfter,
  unmetPrediction,
  verdictOf,
  wrongCounts,
  wrongVerdict,
} from './project/unexpected.ts';
export {
  fullName,
  isCalled,
  nearModule,
  type Unlisted,
  unlistedModels,
} from './project/unlisted.ts';
export { guardAt, returnTaken } from './replay/code-guard.ts';
export {
  type Generating,
  generateTraces,
  ownerOfTrace,
  RUNS,
  STEPS,
  type TraceOrigin,
} from './replay/generate.ts';
export { ReplayModel } from './replay/model.ts';
export type { PlainReplayed } from './replay/plain.ts';
export { isPlantedBug, type Replayed, Session } from './replay/session.ts';
export { type Colors, colorsFor } from './report/colors.ts';
export {
  coverageLine,
  coverageTable,
  type ProtocolCoverage,
  protocolCoverage,
  protocolTable,
} from './report/coverage.ts';
export {
  cachedFact,
  coverageFinding,
  type Exhibits,
  type Finding,
  gapFindings,
  joined,
  NO_EXHIBITS,
  type Place,
  type Problem,
  parsePlace,
  placeAt,
  problemFinding,
  problemsOf,
  type Remarks,
  type Report,
  type RuleExhibit,
  type Run,
  seeText,
  staleFindings,
  staleProblem,
  type TraceStep,
} from './report/finding.ts';
export {
  COMMENT_MARK,
  comment,
  factsMarkdown,
  github,
  githubSummary,
  markdownList,
  seeMarkdown,
} from './report/github.ts';
export { junit } from './report/junit.ts';
export { page, summary } from './report/page.ts';
export { sarif } from './report/sarif.ts';
export {
  COMMAND,
  isChild,
  isStateful,
  TIMEOUT,
} from './stateful/binding/binding.ts';
export type { Command } from './stateful/binding/options.ts';
export type { StatefulResult } from './stateful/check/check.ts';
export { adapterError, ChildDriver, wrapIntegers } from './stateful/drivers/child.ts';
export { Tracker, Work } from './stateful/pending-work/deferred.ts';
export { isHandle } from './stateful/scheduler/handles.ts';
export { Clock, Timer } from './stateful/time/clock.ts';
export {
  type GroupReport,
  type LogsRequest,
  type LogsResult,
  validateLogs,
} from './validate/files.ts';
export type { Acceptances } from './validate/gaps.ts';
export type { OrdinaryOptions } from './validate/ordinary.ts';
export { MAX_CANDIDATES } from './validate/pass.ts';
export {
  loadWide,
  selectWithWide,
  unbounded,
  wideConfig,
  wideModelsOf,
} from './wide/models.ts';
export { testWide } from './wide/test.ts';
