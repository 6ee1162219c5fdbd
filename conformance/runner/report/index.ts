/** Reports that show what differs, where to look in the source, and how to reproduce it. */
export { codePlace, type SourceReader } from './code-place.ts';
export { type Difference, differences, messageText, stateDifferences } from './diff.ts';
export { type Arrow, type Moment, type SpaceTime, type SpaceTimeStep, spaceTime } from './space-time.ts';
export {
  differenceText,
  divergenceText,
  divergenceTrace,
  PLAIN,
  pathTrace,
  type ReportModel,
  type ReportPlaces,
  type ReportStyle,
} from './text.ts';
