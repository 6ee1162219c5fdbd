/**
 * A machine computes the steps, either of the specification alone or of the specification and the
 * code side by side.
 */
import {
  constantValue,
  elementsOf,
  GuardCounter,
  type Heap,
  K_FN,
  K_LONG,
  K_REC,
  K_SEQ,
  K_SET,
  loadValues,
  type Model,
  type Program,
  type Sink,
  setOf,
  withPlace,
} from '../../checker/index.ts';
import type { Guard, Place, Step, Value } from '../api/types.ts';
import { NOTHING } from '../scenes/table.ts';

/** A state of the specification. A machine that runs code extends it with the code's state. */
export interface State {
  /** The variables, as ids of the model's heap. */
  readonly values: readonly number[];
  readonly fpA: number;
  readonly fpB: number;
}

/** The fingerprint in hexadecimal, as a link has it. */
export function fingerprintOf({ fpA, fpB }: State): string {
  return [fpA, fpB].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}

/** A step that can be taken, or that one side takes and the other does not. */
export interface Transition<T extends State> {
  readonly name: string;
  /** Ids of the model's heap; none where the step has no counterpart in the specification. */
  readonly parameters: readonly number[];
  readonly side: Step['side'];
  readonly difference: string | undefined;
  /** The next state. It is undefined if the code does not take this step. */
  readonly to: T | undefined;
  /** The specification's next state, if only the specification takes this step. */
  readonly wanted?: readonly number[];
}

export interface Machine<T extends State> {
  readonly program: Program;
  /** A string that identifies a state, including the code's state if there is one. */
  key(state: T): string;
  initial(): readonly T[];
  /** All steps from a state, in the order of Next, and always in the same order. */
  transitions(from: T): readonly Transition<T>[];
  /** The location of an action's code, if it has any. */
  place(action: string): Place | undefined;
  /** The guards of the code of an action, with these parameters. */
  guards(from: T, action: string, parameters: readonly string[]): readonly Guard[];
}

/** Makes a state the program's current one. */
export function loadState(program: Program, { values, fpA, fpB }: State): void {
  program.assign(values);
  program.advance(fpA, fpB);
}

/**
 * Whether a step satisfies the constraints of the model. For an initial state, `from` is undefined.
 */
export function isWithin(program: Program, from: State | undefined, to: State): boolean {
  const { constraints } = program;
  const actionConstraints = from === undefined ? [] : program.actionConstraints;
  if (constraints.length + actionConstraints.length === 0) return true;
  if (from !== undefined && actionConstraints.length > 0) loadState(program, from);
  program.assign(to.values);
  return constraints.every((p) => p.holds()) && actionConstraints.every((p) => p.holds());
}

/**
 * Collects the states that the program generates during `run`, each with the index of its action
 * instance.
 */
function generated(
  program: Program,
  run: () => void,
): readonly { readonly instance: number; readonly state: State }[] {
  const found: { readonly instance: number; readonly state: State }[] = [];
  let offered = { fpA: 0, fpB: 0 };
  const sink: Sink = {
    action: -1,
    steps: false,
    offer(fpA, fpB) {
      offered = { fpA, fpB };
      return true;
    },
    take: () =>
      found.push({ instance: sink.action, state: { values: program.readT(), ...offered } }),
  };
  program.setSink(sink);
  withPlace(run, program.position);
  return found;
}

/**
 * Sorts by fingerprint, because the order in which sets are enumerated may depend on earlier
 * states.
 */
function byFingerprint(a: State, b: State): number {
  return a.fpA - b.fpA || a.fpB - b.fpB;
}

/** A specification without code. */
export class SpecMachine implements Machine<State> {
  readonly program: Program;

  constructor(program: Program) {
    this.program = program;
  }

  key({ fpA, fpB }: State): string {
    return `${fpA},${fpB}`;
  }

  initial(): readonly State[] {
    const found = generated(this.program, () => this.program.init());
    return distinct(found.map(({ state }) => state)).sort(byFingerprint);
  }

  transitions(from: State): readonly Transition<State>[] {
    loadState(this.program, from);
    const found = generated(this.program, () => this.program.next());
    return this.program.instances.flatMap(({ name, parameters }, instance) => {
      const label = {
        name,
        parameters: parameters.map((p) => p.value),
        side: 'both',
        difference: undefined,
      } as const;
      return distinct(found.filter((f) => f.instance === instance).map(({ state }) => state))
        .sort(byFingerprint)
        .map((to) => ({ ...label, to }));
    });
  }

  place(): undefined {
    return undefined;
  }

  guards(): readonly Guard[] {
    return [];
  }
}

function distinct(states: readonly State[]): State[] {
  return [...new Map(states.map((s) => [`${s.fpA},${s.fpB}`, s])).values()];
}

/** Evaluates the guards of a specification for the page. */
export class SpecGuards {
  private readonly counter: GuardCounter;

  constructor(model: Model) {
    this.counter = new GuardCounter(model);
  }

  /** The guards of an action with these parameters, in the order of the text. */
  of(state: State, name: string, parameters: readonly string[]): readonly Guard[] {
    const { heap } = this.counter.model;
    const counted = this.counter.count(
      state.values,
      (instance) =>
        instance.name === name &&
        instance.parameters.length === parameters.length &&
        instance.parameters.every((p, n) => heap.toText(p.value) === parameters[n]),
    );
    const action = counted.find((a) => a.name === name);
    return (action?.guards ?? []).map((g) => ({
      side: 'spec',
      place: placeAt(g.at),
      text: g.text,
      result: resultOf(g.true, g.false),
    }));
  }
}

/**
 * The value of a constant that a picture reads. Not every variant of a protocol has every constant.
 */
export function constantOf(model: Model, name: string): Value {
  return model.module.lookup(name) === undefined
    ? NOTHING
    : treeOf(model.heap, constantValue(model, name));
}

/** Summarizes how often a guard held and failed. */
export function resultOf(held: number, failed: number): Guard['result'] {
  if (failed === 0) return held === 0 ? 'not reached' : 'holds';
  return held === 0 ? 'fails' : 'both';
}

/** Parses `file:line:col`. */
export function placeAt(at: string): Guard['place'] {
  const [, path = at, line = '1'] = /^(.*):(\d+):\d+$/.exec(at) ?? [];
  return { path, line: Number(line), endLine: Number(line) };
}

/**
 * For each transition, the message that it handles, as a value in the heap. It is undefined if the
 * transition needs no message, or several.
 */
export function handledMessages(
  program: Program,
  from: State,
  network: number,
  transitions: readonly Transition<State>[],
): readonly (number | undefined)[] {
  const { heap } = program.model;
  const messages = from.values[network];
  const found: (number | undefined)[] = transitions.map(() => undefined);
  if (messages === undefined || !heap.isSet(messages)) return found;
  const instances = transitions.map((transition) =>
    transition.to === undefined ? [] : instancesOf(program, transition),
  );
  const isEnabled = (i: number): boolean => {
    const to = transitions[i]?.to;
    return (
      to !== undefined &&
      (instances[i] ?? []).some((instance) => leadsTo(program, instance, from, to, network))
    );
  };
  /**
   * Loads the state with only this message in the network. A step handles a message if it is
   * enabled then, but not with an empty network.
   */
  const alone = (message: number | undefined): void => {
    const set = setOf(heap, message === undefined ? [] : [message]);
    const values = from.values.map((value, v) => (v === network ? set : value));
    loadValues(program, values);
  };
  alone(undefined);
  const open = new Set(transitions.keys());
  for (const i of [...open]) if (isEnabled(i)) open.delete(i);
  for (let n = 0; n < heap.size(messages) && open.size > 0; n++) {
    const message = heap.elem(messages, n);
    alone(message);
    for (const i of [...open]) {
      if (!isEnabled(i)) continue;
      found[i] = message;
      open.delete(i);
    }
  }
  return found;
}

function instancesOf(program: Program, { name, parameters }: Transition<State>): readonly number[] {
  return program.instances.flatMap((instance, i) =>
    instance.name === name &&
    instance.parameters.length === parameters.length &&
    instance.parameters.every((p, n) => p.value === parameters[n])
      ? [i]
      : [],
  );
}

/**
 * Whether the instance leads from the current state to `to`. It must send exactly the messages that
 * are new in `to`, which distinguishes it from the same step with another message.
 */
function leadsTo(
  program: Program,
  instance: number,
  from: State,
  to: State,
  network: number,
): boolean {
  const { heap } = program.model;
  const messagesOf = ({ values }: State): readonly number[] =>
    elementsOf(heap, values[network] ?? -1);
  const has = ({ values }: State, message: number): boolean =>
    heap.has(values[network] ?? -1, message);
  const isSent = (sent: State): boolean =>
    messagesOf(sent).every((m) => has(to, m)) &&
    messagesOf(to).every((m) => has(from, m) || has(sent, m));
  const found = generated(program, () => program.step(instance));
  return found.some(
    ({ state }) =>
      state.values.every((value, v) => v === network || value === to.values[v]) && isSent(state),
  );
}

/** Converts a value to a tree. A lazy set becomes one atom with the text that TLC would print. */
export function treeOf(heap: Heap, id: number): Value {
  switch (heap.kind(id)) {
    case K_SET:
      return {
        kind: 'set',
        items: Array.from({ length: heap.size(id) }, (_, i) => treeOf(heap, heap.elem(id, i))),
      };
    case K_SEQ:
    case K_LONG:
      return {
        kind: 'sequence',
        items: Array.from({ length: heap.len(id) }, (_, i) => treeOf(heap, heap.at(id, i + 1))),
      };
    case K_REC:
      return {
        kind: 'record',
        fields: heap
          .shapeFields(heap.domain(id))
          .map((name, i) => [heap.strVal(name), treeOf(heap, heap.fnValue(id, i))] as const),
      };
    case K_FN:
      return {
        kind: 'function',
        entries: heap
          .shapeFields(heap.domain(id))
          .map((key, i) => [treeOf(heap, key), treeOf(heap, heap.fnValue(id, i))] as const),
      };
    default:
      return { kind: 'atom', text: heap.toText(id) };
  }
}
