/** The exports of this folder that need Node. */

export { BUILD_RECORD, BUILT, sha256 } from './build-record.ts';
export { type CacheEntry, ResultCache } from './cache.ts';
export {
  lockstepCommand,
  lockstepCommandIn,
  shellLine,
  withPlainCommands,
} from './command-line.ts';
export {
  blameDisk,
  checkFilePath,
  checkFolder,
  checkOutput,
  checkOutputWithFolders,
  checkWritable,
  isFile,
  isFolder,
  isRegularFile,
  isSpecialFile,
  makeFolder,
  pathIn,
  reason,
  writeWhole,
  writeWithFolders,
} from './files.ts';
export { git } from './git.ts';
export { buildInputs, type Inputs, inputsOf, loadedHash } from './inputs.ts';
export { MemoryWatchdog, usableMemory } from './memory.ts';
export {
  checkReplaceable,
  checkSeries,
  type FileSeries,
  inTheWay,
  isOwnFile,
  outputNames,
} from './own-files.ts';
export { folderOfProtocol, packageOf } from './package.ts';
export type { JobContext } from './pool/messages.ts';
export {
  answerOf,
  type Ending,
  POLL_MS,
  Pool,
  type PoolOptions,
  PoolWorker,
  runInPool,
} from './pool/pool.ts';
export {
  isPipe,
  keepPipe,
  orUsageError,
  readBytes,
  readData,
  readDataFile,
  readLines,
  readPieces,
  readText,
  readTextFile,
} from './read.ts';
export { nodeGlobal } from './realm/global.ts';
export { type Read, seenIn, withList } from './seen.ts';
export {
  dropShare,
  foundIn,
  inOrder,
  randomShare,
  readShares,
  SHARDS,
  type Shard,
  type Shares,
  shareOf,
  writeShare,
} from './shards.ts';
export { framesIn, frameText, messageWithLine, userFrames, userLine } from './stack.ts';
export {
  ALONE,
  CONFORM_LIMITS,
  dismissHelper,
  HELPER_DEATHS,
  type Helper,
  hearHelper,
  Interrupted,
  moduleAddress,
  nodeArgs,
  outOfMemory,
  outOfMemoryText,
  type PackedError,
  packError,
  stackOverflow,
  startHelper,
  startThread,
  threadOutOfMemory,
  unpackError,
  withAbortSignal,
} from './threads.ts';
export {
  CHECK_FLAGS,
  CONFORM_FLAGS,
  FEW_CORES_FLAGS,
  OPTIMIZE_LATER,
  OPTIMIZE_LATER_STILL,
} from './v8-flags.ts';
