/**
 * The behaviours from which a replay makes its own traces. They are those of the specification,
 * unless pure code takes several steps at once or declines some. The code then leads the way, so
 * that correct code can follow every trace.
 */
import type { Tagged } from '../../../src/core/index.ts';
import {
  type ActionLabel,
  initialStatesOf,
  type Program,
  type Random,
  successorsOf,
} from '../../checker/index.ts';
import { getOrCompute, groupBy } from '../../support/index.ts';
import { writeItfTrace } from '../../traces/index.ts';
import { wayWithin } from '../check/inner-steps.ts';
import type { OpenBinding } from '../compare/binding.ts';
import { satisfiesConstraints } from '../compare/collector.ts';
import { initialPairs } from '../compare/initial.ts';
import type { Pair } from '../compare/paired-states.ts';
import { pairKey } from '../compare/reached.ts';
import { sidesOf } from '../kinds.ts';

/** The last state of a behaviour. */
export interface Reached {
  readonly values: readonly number[];
  readonly action: ActionLabel | undefined;
  readonly before: Reached | undefined;
  readonly depth: number;
  /** The names of all actions in the behaviour. */
  readonly names: ReadonlySet<string>;
  /** The code's state, if the code leads. */
  readonly pair?: Pair<unknown>;
}

export interface Behaviours {
  readonly program: Program;
  /** The name and parameters of each action instance, as the binding knows them. */
  readonly labels: readonly ActionLabel[];
  initial(): readonly Reached[];
  /** It is empty if code and specification differ here, which the replay will then report. */
  next(from: Reached): readonly Reached[];
  /** Whether a behaviour may go on from here. */
  isWithin(state: Reached): boolean;
}

export function keyOf({ pair, values }: Reached): string {
  return pair === undefined ? values.join() : pairKey(pair);
}

function start(values: readonly number[]): Reached {
  return { values, action: undefined, before: undefined, depth: 0, names: new Set() };
}

function after(before: Reached, action: ActionLabel, values: readonly number[]): Reached {
  const isKnown = before.names.has(action.name);
  const names = isKnown ? before.names : new Set([...before.names, action.name]);
  return { values, action, before, depth: before.depth + 1, names };
}

export function ofSpecification(program: Program, labels: readonly ActionLabel[]): Behaviours {
  return {
    program,
    labels,
    initial: () => initialStatesOf(program).map(start),
    next: (from) =>
      successorsOf(program, from.values).map(({ instance, label, values }) =>
        after(from, labels[instance] ?? label, values),
      ),
    isWithin: ({ values }) => satisfiesConstraints(program, values),
  };
}

type Inner = ReturnType<typeof wayWithin>[number];

const CACHED_STATES = 1 << 12;

/** @returns undefined if the initial states differ, which any trace shows */
export function ofCode(
  program: Program,
  binding: OpenBinding<unknown, Tagged>,
): Behaviours | undefined {
  const sides = sidesOf(program, binding);
  const check = sides.pairCheck();
  const initial = initialPairs(sides);
  if (!('pairs' in initial)) return undefined;

  // Walks in a small model meet the same states again and again.
  const known = new Map<string, readonly (readonly [Pair<unknown>, readonly Inner[]])[]>();
  const within = new WeakMap<readonly number[], boolean>();
  const stepsFrom = (pair: Pair<unknown>) =>
    getOrCompute(known, pairKey(pair), () =>
      check.compare(pair) ? check.successors.map((to) => [to, wayWithin(sides, pair, to)]) : [],
    );
  return {
    program,
    labels: sides.named,
    initial: () => initial.pairs.map((pair) => ({ ...start(pair.values), pair })),
    next(from) {
      const { pair } = from;
      if (pair === undefined) return [];
      if (known.size >= CACHED_STATES) known.clear();
      return stepsFrom(pair).map(([to, way]) => {
        const end = way.reduce((before, { action, values }) => after(before, action, values), from);
        return { ...end, pair: to };
      });
    },
    isWithin: ({ values }) =>
      getOrCompute(within, values, () => satisfiesConstraints(program, values)),
  };
}

/** A walk takes at most this many silent steps for each step of the specification. */
const TRIES_PER_STEP = 10;

/** A random walk. Every action gets the same share, however many parameters it has. */
export function walk(behaviours: Behaviours, depth: number, random: Random): Reached | undefined {
  let at = random.pick(behaviours.initial());
  for (let tries = 0; at !== undefined && at.depth < depth; tries++) {
    const from = at;
    const kindOf = (to: Reached): string | undefined =>
      to.depth === from.depth ? undefined : to.action?.name;
    const steps = behaviours.next(from).filter((to) => behaviours.isWithin(to));
    const next = random.pick(random.pick([...groupBy(steps, kindOf).values()]) ?? []);
    if (next === undefined || tries >= TRIES_PER_STEP * depth) break;
    at = next;
  }
  return at;
}

export function itfOf({ model }: Program, last: Reached, description: string): string {
  const path: Reached[] = [];
  for (let at: Reached | undefined = last; at !== undefined; at = at.before) path.push(at);
  const states = path.reverse().map(({ values, action }, index) => ({
    index,
    values,
    action: action && { name: action.name, parameters: action.parameters.map((p) => p.value) },
  }));
  const vars = model.module.variables.map(({ name }) => name);
  return writeItfTrace({ vars, states, loop: undefined, description }, model.heap);
}
