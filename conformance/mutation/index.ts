/** Plants bugs in code and in specifications. These exports also run in a browser. */

export { filesOf, mutate, StaleMutant } from './edit.ts';
export {
  type Bound,
  type BugReport,
  type BugScenario,
  boundByModels,
  type Equivalent,
  type FaultList,
  type KnownMutants,
  type Mutant,
  type Properties,
  propertiesOf,
  type Subject,
} from './fault-list.ts';
export { KINDS, type Kind, type SpecMutant } from './spec/mutants.ts';
export {
  DEADLOCK,
  EVALUATION_ERROR,
  type Path,
  type PropertyWork,
  type SpecReport,
  workOf,
} from './spec/report.ts';
export {
  type MutantReport,
  MutationSetupError,
  scoreOf,
} from './verdict.ts';
