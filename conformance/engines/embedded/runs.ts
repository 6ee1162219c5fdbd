/** Shares random walks among threads, and serializes the results of threads. */
import {
  type ActionLabel,
  type Counted,
  type End,
  type Heap,
  isLast,
  type Layout,
  LayoutMismatch,
  movedLayout,
  type PackedValues,
  type Run,
  type RunOptions,
  type Thresholds,
  TlaError,
  type Trace,
  unpackValues,
  ValuePacker,
  type Walker,
  type WalkOptions,
} from '../../checker/index.ts';
import { type PackedError, packError, unpackError } from '../../support/index-node.ts';
import type { ModelSources } from '../engine.ts';

/** The data that a simulation thread starts with. */
export interface WalkStart {
  readonly index: number;
  readonly sources: ModelSources;
  readonly thresholds: Thresholds;
  readonly layout: PackedLayout;
  readonly run: RunOptions;
  readonly options: WalkOptions;
  readonly coverage: Counted;
  /** Shared words, indexed by `NEXT`, `LAST` and `ANSWERS`. */
  readonly control: Int32Array;
  /** The number of states that each thread has generated, in shared memory. */
  readonly tallies: Float64Array;
}

/** A layout in a form that can be sent to another thread. */
export interface PackedLayout {
  readonly layout: Layout;
  readonly values: PackedValues;
}

export function packLayout(heap: Heap, layout: Layout): PackedLayout {
  const packer = new ValuePacker(heap);
  return { layout: movedLayout(layout, (id) => packer.add(id)), values: packer.packed() };
}

/** @param heap the heap that receives the values */
export function unpackLayout(heap: Heap, { layout, values }: PackedLayout): Layout {
  return movedLayout(layout, unpackValues(heap, values));
}

/**
 * Starts a round of behaviours, and carries the fingerprints found since the thread's last round.
 */
export interface RoundMessage {
  readonly first: number;
  readonly fpA: Int32Array;
  readonly fpB: Int32Array;
}

/** A message from a simulation thread. */
export type WalkMessage =
  | { readonly k: 'ready' }
  | {
      readonly k: 'runs';
      readonly runs: PackedRuns;
      readonly warnings: ReadonlyMap<string, string>;
    }
  | { readonly k: 'failed'; readonly error: PackedError };

/**
 * Control words. `NEXT` is the round's next free behaviour, and `LAST` is the first behaviour that
 * ended the simulation, or the round's size. `ANSWERS` counts the threads' messages.
 */
const NEXT = 0;
const LAST = 1;
export const ANSWERS = 2;
/** Bytes of the control buffer. */
export const CONTROL_BYTES = 12;

/** Resets the control words for a round. No thread may be working. */
export function openRound(control: Int32Array, count: number): void {
  Atomics.store(control, NEXT, 0);
  Atomics.store(control, LAST, count);
}

/**
 * Runs behaviours of a round until none is left. A behaviour after the one that ended the
 * simulation is abandoned.
 * @param look called at every step
 */
export function workOff(
  walker: Walker,
  control: Int32Array,
  first: number,
  look: () => void,
): Run[] {
  const done: Run[] = [];
  for (;;) {
    const place = Atomics.add(control, NEXT, 1);
    if (place >= Atomics.load(control, LAST)) return done;
    const goesOn = (): boolean => {
      look();
      return place <= Atomics.load(control, LAST);
    };
    const run = walker.walk(first + place, true, goesOn);
    if (run === undefined) return done;
    done.push(run);
    if (isLast(run)) lower(control, place);
  }
}

function lower(control: Int32Array, place: number): void {
  for (let last = Atomics.load(control, LAST); place < last; ) {
    const seen = Atomics.compareExchange(control, LAST, last, place);
    if (seen === last) return;
    last = seen;
  }
}

/** The results of behaviours, as plain data. */
export interface PackedRuns {
  readonly runs: readonly PackedRun[];
  readonly values: PackedValues;
}

interface PackedRun extends Omit<Run, 'end' | 'thrown'> {
  readonly end: Packed<End> | undefined;
  readonly thrown: PackedThrown | undefined;
}

export function packRuns(heap: Heap, runs: readonly Run[]): PackedRuns {
  const packer = new ValuePacker(heap);
  const packed = runs
    .map((run) => movedRun(run, (id) => packer.add(id)))
    .map(({ end, thrown, ...run }) => ({
      ...run,
      end: end && packStop(end),
      thrown: thrown === undefined ? undefined : packThrown(thrown),
    }));
  return { runs: packed, values: packer.packed() };
}

/** @param heap the heap that receives the values */
export function unpackRuns(heap: Heap, { runs, values }: PackedRuns): readonly Run[] {
  const find = unpackValues(heap, values);
  return runs.map(({ end, thrown, ...run }) =>
    movedRun({ ...run, end: end && unpackStop(end), thrown: thrown && unpackThrown(thrown) }, find),
  );
}

function movedRun({ states, end, ...run }: Run, image: (id: number) => number): Run {
  return {
    ...run,
    states: states.map((state) => state.map(image)),
    end: end && { ...end, trace: end.trace && movedTrace(end.trace, image) },
  };
}

/** Translates a trace to another heap. @param image maps a value's id to its id in that heap */
function movedTrace(trace: Trace, image: (id: number) => number): Trace {
  const label = (action: ActionLabel | undefined): ActionLabel | undefined =>
    action && {
      ...action,
      parameters: action.parameters.map((p) => ({ ...p, value: image(p.value) })),
    };
  const states = trace.states.map(({ values, action }) => ({
    values: values.map(image),
    action: label(action),
  }));
  return { ...trace, states, ...('back' in trace ? { back: label(trace.back) } : {}) };
}

/** The reason why a search or a behaviour ended, with its error as plain data. */
export interface Packed<T> {
  readonly stop: Omit<T, 'error'>;
  readonly error: PackedError | undefined;
}

export function packStop<T extends End>({ error, ...stop }: T): Packed<T> {
  return { stop, error: error && packError(error) };
}

export function unpackStop<T extends End>({
  stop,
  error,
}: Packed<T>): Omit<T, 'error'> & Pick<End, 'error'> {
  const unpacked = error && unpackError(error);
  return { ...stop, ...(unpacked instanceof TlaError && { error: unpacked }) };
}

export type PackedThrown = PackedError | { readonly k: 'mismatch'; readonly variable: number };

export function packThrown(thrown: unknown): PackedThrown {
  return thrown instanceof LayoutMismatch
    ? { k: 'mismatch', variable: thrown.variable }
    : packError(thrown);
}

export function unpackThrown(packed: PackedThrown): Error {
  return packed.k === 'mismatch' ? new LayoutMismatch(packed.variable) : unpackError(packed);
}
