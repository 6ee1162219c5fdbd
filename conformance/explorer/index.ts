/** Links to the explorer, and serves its page. */
export { formatCycle } from './api/cycle.ts';
export {
  actionOf,
  detailOf,
  differenceQuery,
  forCommand,
  parseDifference,
  type StepDifference,
} from './api/difference.ts';
export { definitionPlace } from './api/host.ts';
export type { Served } from './api/served.ts';
export type { LogsSubject, SpecSubject, UserFunction } from './api/types.ts';
export { functionAt, functionsOf } from './open/code.ts';
export { withCommitted } from './open/committed.ts';
export {
  type At,
  atOf,
  endOf,
  linkInFiles,
  linkInProtocol,
  linkText,
  linkToTrace,
  machineFor,
  onlyWay,
  type StateLink,
  SUBJECT_FILE,
  subjectOf,
  wordsFor,
} from './open/links.ts';
export { type Made, openBrowser, pageFolder, serve } from './open/serve.ts';
export { checkSite, writeSite } from './open/site.ts';
export { stepDifference } from './open/step-difference.ts';
export {
  checkSubject,
  LOG,
  logsIn,
  logsSubject,
  protocolLink,
  protocolNames,
  storyLink,
  storyNames,
  subjectTitle,
} from './open/subjects.ts';
export type { Machine, State } from './session/machine.ts';
export { waysThrough } from './session/search.ts';
