/**
 * Stands in for the engine's modules when `review` loads Lockstep's own bindings from a commit. Unlike users' bindings, these also import internal
 * modules, so every such module is exported here in full.
 */
export { TlaError } from '../checker/common/errors.ts';
export * from '../index.ts';
export * from '../lockstep/binding.ts';
export * from '../lockstep/tla.ts';
export * from '../mutation/catalogue.ts';
