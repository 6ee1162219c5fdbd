/** The lockstep check, which compares a specification with code through a binding. */
export {
  type Abstraction,
  type AnyBinding,
  anyBinding,
  type Binding,
  type BoundModel,
  type HelperCall,
  notWritten,
  type OfPart,
  type OwedStep,
  ofPart,
  type Plain,
  type Refinement,
  type Relation,
  type SpecStep,
  titleOf,
} from './binding.ts';
export { type LockstepOptions, lockstep } from './exhaustive.ts';
export type { ClaimedSequence, Divergence, LockstepProgress, LockstepResult, PathStep, Sequence } from './result.ts';
export type { Tla, TlaValue } from './tla.ts';
export { asMap, asName, asNames, asNumber, asNumbers, asSets } from './tla.ts';
export { type WalkOptions, walks } from './walk.ts';
