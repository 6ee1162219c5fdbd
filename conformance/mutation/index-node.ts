/** The exports of this folder that need Node. */
export { type Changed, changedLines, commitOf, FETCH_ALL } from './changes-node.ts';
export { mutantWorker } from './code/child-node.ts';
export { armOf, memberName } from './code/forms.ts';
export { functionOf, type GeneratedMutant } from './code/generate.ts';
export { mutantPool } from './code/run-node.ts';
export {
  faultListsOf,
  type MutationResult,
  protocolTargets,
  type Request,
  runGenerated,
  runSeeded,
  usualModels,
  type Watcher,
} from './code/select-node.ts';
export { codeInputs, escapeIn } from './code/self-contained-node.ts';
export {
  type Compiler,
  importsOf,
  loadCompiler,
  transpile,
} from './code/sources-node.ts';
export { type Asked, generateAll, survey } from './code/survey-node.ts';
export type { ModelSetup } from './spec/original.ts';
export { mutateSpecification, type SpecRequest, type SpecResult } from './spec/run-node.ts';
