/**
 * Lockstep's own bindings, for a dynamic import. Importing the folder's index that way would also
 * load the mutants and the trace formats.
 */
export { bindings } from '../../bindings/index.ts';
