/** The exports of this folder that need Node. */
export { type Changed, changedLines, commitOf, FETCH_ALL } from './changes.ts';
export { mutantWorker } from './code/child.ts';
export { armOf, memberName } from './code/forms.ts';
export { functionOf, type GeneratedMutant } from './code/generate.ts';
export { mutantPool } from './code/run.ts';
export {
  faultListsOf,
  type MutationResult,
  protocolTargets,
  type Request,
  runGenerated,
  runSeeded,
  usualModels,
  type Watcher,
} from './code/select.ts';
export { codeInputs, escapeIn } from './code/self-contained.ts';
export {
  type Compiler,
  importsOf,
  loadCompiler,
  transpile,
} from './code/sources.ts';
export { type Asked, generateAll, survey } from './code/survey.ts';
export type { ModelSetup } from './spec/original.ts';
export { mutateSpecification, type SpecRequest, type SpecResult } from './spec/run.ts';
