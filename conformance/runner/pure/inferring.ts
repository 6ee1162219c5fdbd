/** What the check and the reports need from the sides of a pure binding. */
import type { CodeSuccessor } from '../compare/paired-states.ts';
import type { Sides } from '../compare/sides.ts';
import type { Experience } from './experience.ts';
import type { Explainer, Explanation } from './explainer.ts';
import type { Meaning, Meanings } from './meanings.ts';
import type { Offers } from './offers.ts';
import type { Patterns } from './patterns.ts';
import type { Input, System } from './system.ts';
import type { Unmapped } from './unmapped.ts';

export interface Inferring extends Sides<unknown, Input> {
  readonly explainer: Explainer;
  readonly meanings: Meanings;
  readonly patterns: Patterns;
  readonly unmapped: Unmapped;
  /** Undefined if every state has the same events. */
  readonly offers: Offers | undefined;
  readonly system: System;
  readonly experience: Experience;
  /** False if the events of the last state have taken all its steps by themselves. */
  readonly isStepLeft: boolean;
}

/** A step of the code. */
export interface Taken extends CodeSuccessor<unknown, Input> {
  readonly meaning: Meaning;
  /** Undefined if the specification cannot take it. */
  readonly explanation: Explanation | undefined;
}
