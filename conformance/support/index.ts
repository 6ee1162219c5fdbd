/** General helpers. These exports also run in a browser. */

export { getOrCompute } from '../checker/index.ts';
export { attempt, groupBy, once, pairUp, uniqueBy } from './collections.ts';
export { EXIT } from './exit-codes.ts';
export { anySeed, DEPTH } from './random.ts';
export { isAnyError, isAnyMap, isAnyPromise, isAnySet, isPrototypeFor } from './realm/built-ins.ts';
export { stopwatch } from './stopwatch.ts';
export { decodeText, GZIP, hasInvalidBytes, LineDecoder, NOT_UTF8 } from './text/decode.ts';
export {
  annotationProperty,
  annotationText,
  htmlLine,
  htmlText,
  markdownBlock,
  markdownCode,
  markdownLink,
  markdownText,
  oneLine,
  shellWords,
  terminalText,
  xmlAttribute,
  xmlText,
} from './text/escape.ts';
export {
  alignColumns,
  bytes,
  counted,
  duration,
  grouped,
  joinBlocks,
  listOf,
  roundSeconds,
  sumOf,
  truncate,
} from './text/format.ts';
export { fingerprint } from './text/hash.ts';
export { errorCode, INTERRUPTED, messageOf } from './text/message.ts';
export { member, propertyName, quoted } from './text/typescript.ts';
export { isLoopback } from './text/url.ts';
export { filled, wrapWords } from './text/wrap.ts';
