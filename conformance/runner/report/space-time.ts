/**
 * Converts a behaviour to a space-time diagram, which shows the process that took each step and the
 * messages between steps.
 */
import {
  type ActionLabel,
  elementsOf,
  type Heap,
  K_FN,
  K_MODEL,
  K_SET,
  K_STR,
} from '../../checker/index.ts';
import { recordEntries } from '../../traces/index.ts';
import type { Divergence, PathStep } from '../compare/findings.ts';
import { receiverOf, stateDifferences } from './diff.ts';
import { closestOutcomes, differenceLines, type ReportModel } from './text.ts';

export interface SpaceTimeStep {
  readonly label: string;
  /** The index in `lanes` of the process that took the step, if known. */
  readonly lane: number | undefined;
  /** The step's changes, one per line. */
  readonly changes: readonly string[];
  /** Replaces `changes` if two sides or versions differ in this step. */
  readonly results?: readonly { readonly of: string; readonly lines: readonly string[] }[];
}

/** A message, drawn from the step that sent it to the step that received it. Steps count from 0. */
export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** A space-time diagram as plain data, with one lane per process. */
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

/** The last step of a path, in which two sides or versions differ. */
export interface DisputedStep extends Omit<Moment, 'values'> {
  readonly results: readonly StepResult[];
}

export interface StepResult {
  /** For example, `specification` or `code before`. */
  readonly of: string;
  /** The next state, or a phrase that says why there is none. */
  readonly next: readonly number[] | string;
}

/**
 * Builds the diagram of a behaviour that starts at its initial state. A step belongs to the process
 * named by its first parameter that is also an index of some variable.
 */
export function spaceTime(
  heap: Heap,
  variables: readonly string[],
  behaviour: readonly Moment[],
): SpaceTime {
  const [first, ...moments] = behaviour;
  if (first === undefined) return { lanes: [], steps: [], messages: [] };
  const processes = processNames(heap, first.values);
  const actors = moments.map(
    ({ action }) => action?.parameters.find((p) => processes.has(p.value))?.value,
  );
  const messages = arrows(heap, behaviour, actors, processes);
  const lanes = [...new Set(actors.filter((a) => a !== undefined))].sort(
    (a, b) => [...processes].indexOf(a) - [...processes].indexOf(b),
  );
  const steps = moments.map(({ label, values }, i): SpaceTimeStep => {
    const actor = actors[i];
    const before = behaviour[i]?.values ?? [];
    return {
      label,
      lane: actor === undefined ? undefined : lanes.indexOf(actor),
      changes: differenceLines(
        { heap, variables },
        stateDifferences(heap, variables, before, values),
      ),
    };
  });
  return { lanes: lanes.map((id) => heap.toText(id)), steps, messages };
}

/** The diagram of a path, followed by a step with a labelled result for each side. */
export function disputeDiagram(
  model: ReportModel,
  path: readonly Moment[],
  { results, ...step }: DisputedStep,
): SpaceTime {
  const { heap, variables } = model;
  const before = path.at(-1)?.values;
  if (before === undefined) return spaceTime(heap, variables, []);

  const states = results.flatMap(({ next }) => (typeof next === 'string' ? [] : [next]));
  const whole = spaceTime(heap, variables, [...path, { ...step, values: states[0] ?? before }]);
  const changes = results.map(({ next }) => {
    if (typeof next === 'string') return [next];
    const lines = differenceLines(model, stateDifferences(heap, variables, before, next));
    return lines.length === 0 ? ['nothing changes'] : lines;
  });
  // The lines that differ come first, because the page shows only the first few.
  const isShared = (line: string): number => Number(changes.every((own) => own.includes(line)));
  const labelled = results.map(({ of }, i) => ({
    of,
    lines: (changes[i] ?? []).toSorted((a, b) => isShared(a) - isShared(b)),
  }));

  const last = whole.steps.length - 1;
  const isRefused = states.length < results.length;
  return {
    lanes: whole.lanes,
    steps: whole.steps.map((one, i) =>
      i === last ? { ...one, changes: [], results: labelled } : one,
    ),
    messages: whole.messages.filter(({ to }) => to !== last || !isRefused),
  };
}

function momentsOf(path: readonly PathStep[]): readonly Moment[] {
  return path.map(({ label = 'an internal step of the code', action, values }) => ({
    label,
    action,
    values,
  }));
}

export function pathDiagram(
  { heap, variables }: ReportModel,
  path: readonly PathStep[],
): SpaceTime {
  return spaceTime(heap, variables, momentsOf(path));
}

/** @returns undefined if no path to the divergence is known */
export function divergenceDiagram(
  model: ReportModel,
  divergence: Divergence,
): SpaceTime | undefined {
  const { path, step, mayBeUnreachable } = divergence;
  if (mayBeUnreachable) return undefined;
  if (step === undefined) return pathDiagram(model, path);
  return disputeDiagram(model, momentsOf(path), { ...step, results: resultsOf(model, divergence) });
}

function resultsOf(model: ReportModel, divergence: Divergence): readonly StepResult[] {
  const { kind, omitted, rule } = divergence;
  if (omitted !== undefined)
    return [
      { of: 'specification', next: `also requires ${omitted.step}` },
      { of: 'code', next: omitted.reached },
    ];

  const [spec, code] = closestOutcomes(model, divergence);
  const side = (name: string, { length }: Divergence['spec']): string =>
    length > 1 ? `${name} (one of ${length} results)` : name;
  const refusal = kind === 'code-failed' ? 'fails in this step' : 'does not take this step';
  const inCode = { of: side('code', divergence.code), next: code ?? refusal };
  // The specification may have no part in a broken rule of the binding, or in an exception.
  if (rule !== undefined || (kind === 'code-failed' && spec === undefined))
    return code === undefined && kind !== 'code-failed' ? [] : [inCode];
  return [
    { of: side('specification', divergence.spec), next: spec ?? 'does not allow this step' },
    inCode,
  ];
}

/**
 * Guesses the process names from the domains of variables that are functions, such as `p` in
 * `state[p]`.
 */
function processNames(heap: Heap, values: readonly number[]): ReadonlySet<number> {
  const keys = values
    .filter((value) => heap.kind(value) === K_FN)
    .flatMap((f) => elementsOf(heap, heap.domain(f)));
  return new Set(keys.filter((key) => heap.kind(key) === K_MODEL || heap.kind(key) === K_STR));
}

/**
 * Maps each message in flight to its receiver. A message is a record in a set or a bag that names a
 * process as its receiver.
 */
function inFlight(
  heap: Heap,
  values: readonly number[],
  processes: ReadonlySet<number>,
): ReadonlyMap<number, number> {
  const found = new Map<number, number>();
  for (const value of values) {
    const set = heap.kind(value) === K_FN ? heap.domain(value) : value;
    if (heap.kind(set) !== K_SET) continue;
    for (const message of elementsOf(heap, set)) {
      const receiver = receiverOf(heap, message);
      if (receiver !== undefined && processes.has(receiver)) found.set(message, receiver);
    }
  }
  return found;
}

/** The step that sent a message, and the message's receiver. */
interface Sent {
  readonly from: number;
  readonly receiver: number;
}

/**
 * Finds the messages that were both sent and received in the behaviour. A step of the receiver
 * receives a message if it removes the message from the network. Some networks keep delivered
 * messages; there, a step receives the only message whose type appears in the action's name and
 * whose sender is one of its parameters.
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
      ([message, { from }]) =>
        name.includes(nameOf(heap, message)) && parameters.some((p) => p.value === actors[from]),
    );
    const received = taken.length === 0 && named.length === 1 ? named : taken;
    for (const [message, { from }] of received)
      found.push({ from, to: step, text: nameOf(heap, message) });
    for (const message of before.keys()) if (!now.has(message)) sent.delete(message);
    for (const [message, receiver] of now)
      if (!before.has(message) && actor !== undefined) sent.set(message, { from: step, receiver });
    before = now;
  });
  return found;
}

/** Returns the type of a message, or the whole message as text if it has no type field. */
function nameOf(heap: Heap, message: number): string {
  const type = recordEntries(heap, message).find(([name]) => /^m?type$/.test(name))?.[1];
  return type !== undefined && heap.kind(type) === K_STR ? heap.strVal(type) : heap.toText(message);
}
