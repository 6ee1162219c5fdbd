/** A behaviour as a space-time diagram: who took each step, and which message led from one step to another. */
import type { ActionLabel, Heap } from '../checker/index.ts';
import { K_FN, K_MODEL, K_SET, K_STR } from '../checker/internal.ts';
import { receiverOf, stateDifferences } from './diff.ts';
import { differenceLines } from './text.ts';

export interface SpaceTimeStep {
  readonly label: string;
  /** The position of the process that took it, among the lanes; undefined where it is not known. */
  readonly lane: number | undefined;
  /** What it changed, a line for each difference. */
  readonly changes: readonly string[];
}

/** A message, from the step that sent it to the one that took it from the network. Steps count from 0. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** The processes that take part, and what they do; plain data. */
export interface SpaceTime {
  readonly lanes: readonly string[];
  readonly steps: readonly SpaceTimeStep[];
  readonly messages: readonly Arrow[];
}

/** A state, with the action that led to it. */
export interface Moment {
  readonly label: string;
  readonly action: ActionLabel | undefined;
  readonly values: readonly number[];
}

/** A behaviour from its initial state on. A step is of the first of its parameters that a variable of the specification is indexed by. */
export function spaceTime(heap: Heap, variables: readonly string[], behaviour: readonly Moment[]): SpaceTime {
  const [first, ...moments] = behaviour;
  if (first === undefined) return { lanes: [], steps: [], messages: [] };
  const processes = indices(heap, first.values);
  const actors = moments.map(({ action }) => action?.parameters.find((p) => processes.has(p.value))?.value);
  const messages = arrows(heap, behaviour, actors, processes);
  const lanes = [...new Set(actors.filter((a) => a !== undefined))].sort((a, b) => [...processes].indexOf(a) - [...processes].indexOf(b));
  const steps = moments.map(({ label, values }, i): SpaceTimeStep => {
    const actor = actors[i];
    const before = behaviour[i]?.values ?? [];
    return {
      label,
      lane: actor === undefined ? undefined : lanes.indexOf(actor),
      changes: differenceLines({ heap, variables }, stateDifferences(heap, variables, before, values), actor),
    };
  });
  return { lanes: lanes.map((id) => heap.toText(id)), steps, messages };
}

/** The names by which variables that are functions are indexed: `p` in `state[p]`. */
function indices(heap: Heap, values: readonly number[]): ReadonlySet<number> {
  const found = new Set<number>();
  for (const value of values) {
    if (heap.kind(value) !== K_FN) continue;
    const domain = heap.domain(value);
    for (let i = 0; i < heap.size(domain); i++) {
      const key = heap.elem(domain, i);
      if (heap.kind(key) === K_MODEL || heap.kind(key) === K_STR) found.add(key);
    }
  }
  return found;
}

/** What is in flight in a state: the records in sets, and those in the domains of functions (bags), that name a process as their receiver. */
function inFlight(heap: Heap, values: readonly number[], processes: ReadonlySet<number>): ReadonlyMap<number, number> {
  const found = new Map<number, number>();
  for (const value of values) {
    const kind = heap.kind(value);
    const set = kind === K_SET ? value : kind === K_FN ? heap.domain(value) : undefined;
    if (set === undefined || heap.kind(set) !== K_SET) continue;
    for (let i = 0; i < heap.size(set); i++) {
      const message = heap.elem(set, i);
      const receiver = receiverOf(heap, message);
      if (receiver !== undefined && processes.has(receiver)) found.set(message, receiver);
    }
  }
  return found;
}

/** A message that was sent on the way: by which step, and to whom. */
interface Sent {
  readonly from: number;
  readonly receiver: number;
}

/**
 * The messages that were sent on the way and received on the way. A message is received by the step of its receiver that takes it from the
 * network; where the network keeps what was received, by the step that names its sender and its type, if there is but one such message.
 */
function arrows(
  heap: Heap,
  behaviour: readonly Moment[],
  actors: readonly (number | undefined)[],
  processes: ReadonlySet<number>,
): readonly Arrow[] {
  const found: Arrow[] = [];
  const sent = new Map<number, Sent>();
  let before = inFlight(heap, behaviour[0]?.values ?? [], processes);
  actors.forEach((actor, step) => {
    const now = inFlight(heap, behaviour[step + 1]?.values ?? [], processes);
    const mine = [...sent].filter(([, { receiver }]) => receiver === actor);
    const taken = mine.filter(([message]) => !now.has(message));
    const { name = '', parameters = [] } = behaviour[step + 1]?.action ?? {};
    const named = mine.filter(
      ([message, { from }]) => name.includes(nameOf(heap, message)) && parameters.some((p) => p.value === actors[from]),
    );
    for (const [message, { from }] of taken.length > 0 ? taken : named.length === 1 ? named : [])
      found.push({ from, to: step, text: nameOf(heap, message) });
    for (const message of before.keys()) if (!now.has(message)) sent.delete(message);
    for (const [message, receiver] of now) if (!before.has(message) && actor !== undefined) sent.set(message, { from: step, receiver });
    before = now;
  });
  return found;
}

/** The type of a message, where it has one; otherwise all of it. */
function nameOf(heap: Heap, message: number): string {
  const at = heap.shapeFields(heap.domain(message)).findIndex((field) => /^m?type$/.test(heap.strVal(field)));
  const type = at < 0 ? undefined : heap.fnValue(message, at);
  return type !== undefined && heap.kind(type) === K_STR ? heap.strVal(type) : heap.toText(message);
}
