/** What the check and the reports need from the sides of a pure binding. */
import type { CodeSuccessor } from '../compare/paired-states.ts';
import type { Sides } from '../compare/sides.ts';
import type { Experience } from './experience.ts';
import type { Explainer, Explanation } from './explainer.ts';
import type { Input, System } from './system.ts';

export interface Inferring extends Sides<unknown, Input> {
  readonly explainer: Explainer;
  readonly system: System;
  readonly experience: Experience;
  /** False if the events of the last state have taken all its steps by themselves. */
  readonly isStepLeft: boolean;
}

/** A step of the code. */
export interface Taken extends CodeSuccessor<unknown, Input> {
  /** Undefined if the specification cannot take it. */
  readonly explanation: Explanation | undefined;
}
