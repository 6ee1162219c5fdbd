/**
 * Stands in for the engine's modules when `review` loads Lockstep's own bindings from a commit. Unlike users' bindings, these also import internal
 * modules, so every such module is exported here in full.
 */
export { TlaError } from '../../checker/common/errors.ts';
export * from '../../index.ts';
export * from '../../mutation/catalogue.ts';
export * from '../../runner/compare/binding.ts';
export * from '../../runner/compare/tla.ts';
