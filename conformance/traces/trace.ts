/**
 * The types that all trace readers share, and the checks that turn a list of parsed states into a
 * trace.
 */

import type { Heap, Id, Source } from '../checker/index.ts';
import { getOrCompute } from '../support/index.ts';
import type { ItfValue, PlainTrace } from './itf/plain.ts';
import { lineAt, refuse } from './itf/scanner.ts';
import type { ItfState, ItfTrace, KnownTexts } from './itf/trace.ts';

/** The parts of a model that are needed to decode a trace's values. */
export interface TraceModel {
  readonly heap: Heap;
  /** The names that are model values. */
  readonly modelValues: ReadonlySet<string>;
  /** The variables of the specification. */
  readonly variables: ReadonlySet<string>;
  /** The cache of decoded values for this model. */
  readonly texts: KnownTexts;
}

/**
 * Interprets the values of a trace in a lossy format, where the same text can mean several values.
 * Such a trace contains the notation's own ids instead of heap ids.
 */
export interface Notation {
  /** Returns true if the heap value could have been written as the trace's value `told`. */
  matches(told: number, value: Id): boolean;
  /**
   * Converts a value of the trace to a heap value, using the similar value `like` to resolve
   * ambiguities.
   */
  valueLike(told: number, like: Id): Id;
  toText(told: number): string;
}

/** A decoded trace. Its values are ids in the model's heap, unless it has a `notation`. */
export interface RecordedTrace extends ItfTrace {
  readonly notation?: Notation;
  /** For a trace from a file: the line on which each state begins, counted from 1. */
  readonly lines?: readonly number[];
}

/** A parsed trace whose values are not decoded yet, because their meaning depends on the model. */
export interface OpenTrace {
  /** The names to which each state gives a value. */
  readonly vars: readonly string[];
  /**
   * The names in `vars` that may be a tool's own variables or constants. Decoding drops them unless
   * the specification declares them.
   */
  readonly extras: readonly string[];
  /** The line of the file on which each state begins, counted from 1. */
  readonly lines: readonly number[];
  /** The trace is in ITF, which numbers its states from 0. */
  readonly isItf?: true;
  /**
   * Reads the trace as JavaScript values. It is absent for TLC's JSON, which writes sets and
   * sequences alike.
   * @throws TlaError `usage` for an invalid value
   */
  readonly plain?: () => PlainTrace;
  /** @throws TlaError `usage`, with path, line and column, for an invalid value */
  decode(model: TraceModel): RecordedTrace;
}

/** The start of the description of a deadlock's counterexample. */
export const DEADLOCK = 'Deadlock reached';

/** The action that led to a state, with its parameters in order. */
export interface WrittenAction<N> {
  readonly name: string;
  readonly parameters: readonly N[];
}

/** A parsed state. Its values are syntax nodes of the trace's format. */
export interface WrittenState<N> {
  readonly at: number;
  /** The 0-based position in the behaviour. */
  readonly index: number;
  readonly action: WrittenAction<N> | undefined;
  readonly values: ReadonlyMap<string, N>;
}

/** The step that closes a lasso, from the last state back to the state at index `to`. */
export interface WrittenLoop<N> {
  readonly at: number;
  readonly to: number;
  readonly action: WrittenAction<N> | undefined;
}

/** How the values of a format are read. */
export interface Decoding<N> {
  /** Creates the decoder for one model. */
  forModel(
    source: Source,
    model: TraceModel,
  ): { readonly value: (node: N) => Id; readonly notation?: Notation };
  /** Absent if the values are ambiguous without a model. */
  readonly plain?: (source: Source, node: N) => ItfValue;
}

/**
 * Builds a trace from parsed states. A lasso gets one more state, which repeats the first state of
 * the loop.
 * @throws TlaError `usage` if a state is missing, or its variables differ from the first state's
 */
export function openStates<N>(
  source: Source,
  written: readonly WrittenState<N>[],
  loop: WrittenLoop<N> | undefined,
  decoding: Decoding<N>,
  extras: readonly string[] = [],
): OpenTrace {
  const [first] = written;
  if (first === undefined) refuse(source, { at: 0 }, 'the trace has no state');
  const vars = [...first.values.keys()];
  written.forEach((state, i) => {
    if (state.index !== i)
      refuse(source, state, `this is state ${state.index + 1}, where state ${i + 1} is expected`);
    checkVariables(source, state, vars);
  });
  const states = loop === undefined ? written : [...written, loopState(source, written, loop)];
  const lines = states.map(({ at }) => lineAt(source, at));
  const decode = (model: TraceModel): RecordedTrace => {
    const { value, notation } = decoding.forModel(source, model);
    const kept = vars.filter((name) => model.variables.has(name) || !extras.includes(name));
    // With `-difftrace`, states share the nodes of unchanged variables.
    const known = new Map<N, Id>();
    const once = (node: N): Id => getOrCompute(known, node, () => value(node));
    const decoded = states.map(
      ({ index, action, values }): ItfState => ({
        index,
        action:
          action === undefined
            ? undefined
            : { name: action.name, parameters: action.parameters.map(value) },
        values: kept.flatMap((name) => values.get(name) ?? []).map(once),
      }),
    );
    return {
      vars: kept,
      lines,
      states: decoded,
      loop: undefined,
      description: undefined,
      ...(notation === undefined ? {} : { notation }),
    };
  };
  const { plain } = decoding;
  if (plain === undefined) return { vars, extras, lines, decode };
  return { vars, extras, lines, decode, plain: () => plainOf(states, (x) => plain(source, x)) };
}

/** What a counterexample says about itself, besides its states. */
export interface Ending {
  /** The violation, as in `Invariant Safe is violated`. */
  readonly description?: string | undefined;
  /** True if the behaviour stays in its last state for ever. */
  readonly stutters?: boolean | undefined;
}

export function withEnding(open: OpenTrace, { description, stutters }: Ending): OpenTrace {
  const loop = stutters === true ? open.lines.length - 1 : undefined;
  return { ...open, decode: (model) => ({ ...open.decode(model), description, loop }) };
}

function plainOf<N>(
  states: readonly WrittenState<N>[],
  convert: (node: N) => ItfValue,
): PlainTrace {
  return {
    constants: {},
    states: states.map(({ action, values }) => ({
      variables: Object.fromEntries([...values].map(([name, node]) => [name, convert(node)])),
      action: action?.name,
      picks: action?.parameters.length ? { parameters: action.parameters.map(convert) } : {},
    })),
    loop: undefined,
  };
}

/** Splits the states of concatenated files into separate behaviours. */
export function splitAtFirstStates<N>(
  states: readonly WrittenState<N>[],
): readonly (readonly WrittenState<N>[])[] {
  const starts = [0, ...states.flatMap(({ index }, i) => (index === 0 && i > 0 ? [i] : []))];
  return starts.map((start, i) => states.slice(start, starts[i + 1]));
}

function checkVariables<N>(source: Source, state: WrittenState<N>, vars: readonly string[]): void {
  const here = [...state.values.keys()];
  const missing = vars.find((name) => !state.values.has(name));
  if (missing !== undefined)
    refuse(source, state, `state ${state.index + 1} lacks ${missing}; the file may be truncated`);
  const unknown = here.find((name) => !vars.includes(name));
  if (unknown !== undefined)
    refuse(
      source,
      state,
      `state ${state.index + 1} has the variable ${unknown}, which the first one lacks`,
    );
}

function loopState<N>(
  source: Source,
  states: readonly WrittenState<N>[],
  loop: WrittenLoop<N>,
): WrittenState<N> {
  const target = states[loop.to];
  if (target === undefined)
    refuse(source, loop, `the trace goes back to state ${loop.to + 1}, which it does not have`);
  return { at: loop.at, index: states.length, action: loop.action, values: target.values };
}
