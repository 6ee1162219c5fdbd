/**
 * Runs a specification and its code side by side. A walk follows the code, and derives the
 * specification's variables from the code's state, so the user can watch a mutant break an
 * invariant. Steps on which the two diverge are marked.
 */

import type { Tagged } from '../../../src/core/index.ts';
import type { Program } from '../../checker/index.ts';
import {
  type CodeSuccessor,
  callText,
  initialPairs,
  type Mismatch,
  type OpenBinding,
  type Pair,
  type PairCheck,
  pairA,
  pairB,
  type Sides,
  STUTTER,
  sidesOf,
  stateDifferences,
} from '../../runner/index.ts';
import { messageOf } from '../../support/index.ts';
import { functionPlace } from '../api/host.ts';
import type { Guard, Place } from '../api/types.ts';
import type { Variant } from '../code/variant.ts';
import { type Machine, resultOf, type Transition } from './machine.ts';

/** A step with its label in the specification. */
type Labelled<S> = Transition<Pair<S>> & { readonly label: number };

/** The code being explored, and an instrumented variant that reports its guards. */
export interface Code<S, A extends Tagged> {
  readonly binding: OpenBinding<S, A>;
  readonly telling: OpenBinding<S, A>;
  readonly variant: Variant;
}

export class CodeMachine<S, A extends Tagged> implements Machine<Pair<S>> {
  readonly program: Program;
  private readonly code: Code<S, A>;
  private readonly sides: Sides<S, A>;
  private readonly check: PairCheck<S, A>;

  constructor(program: Program, code: Code<S, A>) {
    this.program = program;
    this.code = code;
    this.sides = sidesOf(program, code.binding);
    this.check = this.sides.pairCheck();
  }

  /**
   * Whether the code is bound to all actions of the specification. A module may add its own, such
   * as a schedule.
   */
  isBound(): boolean {
    return this.program.instances.every(({ name }) =>
      this.sides.traits.listsActions
        ? this.sides.actionTypes.includes(name)
        : this.place(name) !== undefined,
    );
  }

  key(pair: Pair<S>): string {
    return `${pairA(pair)},${pairB(pair)}`;
  }

  initial(): readonly Pair<S>[] {
    const initial = initialPairs(this.sides);
    if ('divergence' in initial)
      throw new Error(`The initial states differ: ${initial.divergence.message}`);
    return [...initial.pairs].sort(byBothSides);
  }

  transitions(from: Pair<S>): readonly Transition<Pair<S>>[] {
    const { check } = this;
    check.compare(from);
    const found = [
      ...check.successors.map((c) => this.ofCode(from, c)),
      ...check.mismatches.flatMap((m) => this.withoutCode(from, m)),
      ...(this.sides.traits.omitsIdleSteps ? this.idleTransitions(from) : []),
    ];
    return found.sort((a, b) => order(a) - order(b) || compareTargets(a.to, b.to));
  }

  /** A step that changes nothing is no successor of a pure binding, but a user may take it. */
  private idleTransitions(from: Pair<S>): readonly Labelled<S>[] {
    return this.sides.graph
      .stepsFrom(from)
      .filter(({ to }) => to.fpA === from.fpA && to.fpB === from.fpB)
      .map(({ label }) => ({
        label,
        ...this.called(label),
        side: 'both',
        difference: undefined,
        to: from,
      }));
  }

  /** Returns the location of an action's function. */
  place(action: string): Place | undefined {
    const source = this.sourceOf(action);
    return source && functionPlace(source.file, this.code.variant.source(source.file), source.name);
  }

  /** Runs an action's code with these parameters, and reports the values of its guards. */
  guards(from: Pair<S>, action: string, parameters: readonly string[]): readonly Guard[] {
    const { telling, variant } = this.code;
    const source = this.sourceOf(action);
    if (source === undefined) return [];
    // A new model is needed, because a used one caches its actions' results and would not run them
    // again.
    const sides = sidesOf(this.program, telling);
    const text = callText(action, parameters);
    const actions = [...sides.code.actions(from.state)].filter(
      (a) => sides.labelFor(a, from.state).text === text,
    );
    const runs = actions.map((a) => variant.watch(() => sides.code.next(from.state, a)));
    return variant
      .guards(source.file, source.name)
      .map(({ id, line, endLine, text: condition }): Guard => {
        const [held = 0, failed = 0] = [true, false].map(
          (value) => runs.filter((run) => run.get(id) === value).length,
        );
        return {
          side: 'code',
          place: { path: source.file, line, endLine },
          text: condition,
          result: resultOf(held, failed),
        };
      });
  }

  /** Actions of the network or the disk have no function in the protocol. */
  private sourceOf(action: string): { readonly file: string; readonly name: string } | undefined {
    const isOfCode = !this.sides.traits.listsActions || this.sides.actionTypes.includes(action);
    const source = isOfCode ? this.code.binding.source(action) : undefined;
    return source !== undefined && this.code.variant.has(source.file) ? source : undefined;
  }

  private ofCode(from: Pair<S>, c: CodeSuccessor<S, A>): Labelled<S> {
    const { matched } = c;
    const stays = c.label === STUTTER && c.fpA === from.fpA && c.fpB === from.fpB;
    // A step that could not be inferred is shown as the one that its event names.
    const label =
      !this.sides.traits.listsActions && !matched
        ? this.sides.labelFor(c.action, from.state).label
        : c.label;
    const side = matched || stays ? 'both' : 'code';
    return { label, ...this.called(label, c.action), side, difference: undefined, to: c };
  }

  /**
   * The name and the parameters of a step; the code's name for it where the specification has none.
   */
  private called(label: number, action?: A): Pick<Transition<Pair<S>>, 'name' | 'parameters'> {
    const { name = action?.type ?? '', parameters = [] } = this.sides.action(label) ?? {};
    return { name, parameters: parameters.map((p) => p.value) };
  }

  /**
   * Returns a step that the code does not match, or in which the code throws or breaks a rule of
   * its binding.
   */
  private withoutCode(from: Pair<S>, m: Mismatch<S, A>): readonly Labelled<S>[] {
    if (m.kind === 'code-failed' || m.kind === 'broken') {
      const { label } = this.sides.labelFor(m.action, from.state);
      const why = m.kind === 'broken' ? m.text : messageOf(m.error);
      const difference = `The code fails: ${why}`;
      return [{ label, ...this.called(label, m.action), side: 'code', difference, to: undefined }];
    }
    if (m.kind !== 'spec-only') return [];
    const label = this.sides.labelOfInstance[m.instance] ?? STUTTER;
    const other = this.check.successors.find((c) => c.label === label && !c.matched);
    const difference = other === undefined ? undefined : this.difference(m.values, other.values);
    return [
      { label, ...this.called(label), side: 'spec', difference, to: undefined, wanted: m.values },
    ];
  }

  /** Describes how the code's state differs from the specification's. */
  private difference(spec: readonly number[], code: readonly number[]): string {
    const { heap } = this.program.model;
    const text = (id: number | undefined): string =>
      id === undefined ? 'nothing' : heap.toText(id);
    return stateDifferences(heap, this.sides.variables, spec, code)
      .map((d) => `${d.path}: the specification has ${text(d.left)}, the code ${text(d.right)}`)
      .join('\n');
  }
}

/**
 * Sorts steps in the order of Next, with the code's step first. Steps that only the code has come
 * last.
 */
function order({ label, side }: Labelled<unknown>): number {
  return label < 0 ? Number.MAX_SAFE_INTEGER : 2 * label + (side === 'spec' ? 1 : 0);
}

function compareTargets(a: Pair<unknown> | undefined, b: Pair<unknown> | undefined): number {
  return a === undefined || b === undefined ? 0 : byBothSides(a, b);
}

/** By fingerprint, which depends on nothing but the state. */
function byBothSides(a: Pair<unknown>, b: Pair<unknown>): number {
  return pairA(a) - pairA(b) || pairB(a) - pairB(b);
}
