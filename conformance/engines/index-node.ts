/** The exports of this folder that need Node. */
export { amended, asApalacheReads } from './apalache/config.ts';
export { refusalError } from './apalache/refusal.ts';
export { inferTypes } from './apalache/route.ts';
export { configsIn, specFolderOf } from './config-files.ts';
export {
  checkInParallel,
  type ParallelOptions,
  whyAlone,
  whyInMemory,
  whyInOrder,
} from './embedded/check.ts';
export { hasCheckpoint } from './embedded/checkpoint.ts';
export { allowEffects } from './embedded/effects.ts';
export { embeddedEngine, stoppedAnswer } from './embedded/engine.ts';
export {
  type ModelLoader,
  makeModel,
  makeTlcModel,
  modelAgain,
  moduleReader,
  remembering,
  translationFaults,
  untranslatedHint,
  vettedModel,
} from './embedded/load.ts';
export { simulateInParallel } from './embedded/simulate.ts';
export { generateBehaviours } from './launch/behaviours.ts';
export { openApalache, openEngine } from './launch/open.ts';
export { orShipped, shippedModules } from './shipped.ts';
export { ownModel } from './tlc/answer.ts';
export { readState } from './tlc/trace.ts';
export { examine, examineTool, type Finding, type Installed, installTool } from './tools/doctor.ts';
export { InstallError } from './tools/download.ts';
export {
  enginesFolder,
  locateJava,
  ownTlc,
  type PinnedTool,
  pinnedTools,
  TOOL_NAMES,
  type ToolName,
} from './tools/locate.ts';
export {
  findTraces,
  isUnread,
  type LeftOut,
  readTraceFile,
  readTraces,
  type TraceInFile,
} from './trace-files.ts';
