/** Runs Lockstep's checker, TLC and Apalache. These exports also run in a browser. */
export { withAlgorithmPlaces } from './embedded/algorithm-errors.ts';
export { answerOf, itfTraceOf } from './embedded/answer.ts';
export {
  type Answer,
  type ByName,
  type Capabilities,
  ENGINE_NAMES,
  ENGINE_TITLES,
  type Engine,
  EngineFailure,
  type EngineName,
  type ModelSources,
  type Question,
  type ReadModel,
  type StateGraph,
} from './engine.ts';
export { CLASS, CODE } from './tlc/transcript.ts';
