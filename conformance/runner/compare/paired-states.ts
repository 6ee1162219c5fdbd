/** The states that a comparison visits. */

import type { PartCombiner, PartValue } from './abstraction.ts';
import type { TlaValue } from './cast.ts';
import type { CodeKey } from './code-hash.ts';
import type { SpecState } from './collector.ts';
import type { Label } from './labels.ts';

/**
 * A state of the code together with the corresponding state of the specification, and the
 * fingerprints of both.
 */
export class Pair<S> implements SpecState, CodeKey {
  readonly state: S;
  readonly parts: readonly PartValue[];
  readonly fpA: number;
  readonly fpB: number;
  readonly keyA: number;
  readonly keyB: number;
  readonly orderA: number;
  readonly orderB: number;
  private readonly of: PartCombiner;

  constructor(
    of: PartCombiner,
    state: S,
    parts: readonly PartValue[],
    { keyA, keyB, orderA, orderB }: CodeKey,
  ) {
    this.of = of;
    this.state = state;
    this.parts = parts;
    this.fpA = of.fpA(parts);
    this.fpB = of.fpB(parts);
    this.keyA = keyA;
    this.keyB = keyB;
    this.orderA = orderA;
    this.orderB = orderB;
  }

  get values(): readonly TlaValue[] {
    return this.of.values(this.parts);
  }
}

/** A pair together with the code's action that reached it. */
export class CodeSuccessor<S, A> extends Pair<S> {
  readonly action: A;
  /** The steps that the binding maps the action to. */
  readonly claim: Label;
  /** A label of the spec, STUTTER, or COMPOSITE. */
  readonly label: number;
  /** The position among the successors of the same pair. */
  readonly index: number;
  /** Set once the specification has taken the same step to the same state. */
  matched = false;

  constructor(
    of: PartCombiner,
    action: A,
    claim: Label,
    state: S,
    parts: readonly PartValue[],
    key: CodeKey,
    index: number,
  ) {
    super(of, state, parts, key);
    this.action = action;
    this.claim = claim;
    this.label = claim.label;
    this.index = index;
  }
}

/** A path from an initial pair. Every later pair includes the action that reached it. */
export type PairPath<S, A> = readonly (Pair<S> | CodeSuccessor<S, A>)[];
