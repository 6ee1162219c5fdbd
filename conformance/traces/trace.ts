/** Traces of any tool, before and after it is known which model they are of. */

import type { Heap } from '../checker/index.ts';
import type { Id } from '../checker/internal.ts';
import { jsonError, lineAt } from '../itf/json.ts';
import type { ItfState, ItfTrace, KnownTexts } from '../itf/trace.ts';

/** What the values of a trace are read with. */
export interface TraceModel {
  readonly heap: Heap;
  /** The names that are model values. */
  readonly modelValues: ReadonlySet<string>;
  /** The variables of the specification. */
  readonly variables: ReadonlySet<string>;
  /** What was read before, for this model. */
  readonly texts: KnownTexts;
}

/**
 * How a trace writes values, where more than one value may have been written so. What stands in the trace for a value is then a number
 * of the notation's own.
 */
export interface Notation {
  /** Could this value of the heap have been written so? */
  matches(told: number, value: Id): boolean;
  /** What was written as a value, of the form of another one as far as that goes. */
  valueLike(told: number, like: Id): Id;
  toText(told: number): string;
}

/** A trace that was read: its values are those of the model's heap, unless it has a notation. */
export interface RecordedTrace extends ItfTrace {
  readonly notation?: Notation;
  /** For a trace from a file: the line on which each state begins, counted from 1. */
  readonly lines?: readonly number[];
}

/** A trace that was parsed; what its values are depends on the model. */
export interface OpenTrace {
  /** The names to which each state gives a value. */
  readonly vars: readonly string[];
  /** The names in `vars` that the specification need not have: a tool's own variables, and constants. Decoding drops those it lacks. */
  readonly extras: readonly string[];
  /** The line of the file on which each state begins, counted from 1. */
  readonly lines: readonly number[];
  /** The trace is in ITF, which numbers its states from 0. */
  readonly isItf?: true;
  /** @throws TlaError `usage`, with path, line and column, for what is no value */
  decode(model: TraceModel): RecordedTrace;
}

/** Where a trace comes from, for messages. */
export interface TraceText {
  readonly path: string;
  readonly text: string;
}

// States as they were written, made into a trace: which belong together, and whether any is missing.

/** The action that led to a state; parameters in order. */
export interface WrittenAction<N> {
  readonly name: string;
  readonly parameters: readonly N[];
}

/** A state as it was written, its values as nodes of the format. */
export interface WrittenState<N> {
  readonly at: number;
  /** The position in the behaviour, from 0. */
  readonly index: number;
  readonly action: WrittenAction<N> | undefined;
  readonly values: ReadonlyMap<string, N>;
}

/** Where a lasso goes on after its last state. */
export interface WrittenLoop<N> {
  readonly at: number;
  readonly to: number;
  readonly action: WrittenAction<N> | undefined;
}

/** How the values of a format are read for a model. */
export type Decoding<N> = (
  source: TraceText,
  model: TraceModel,
) => { readonly value: (node: N) => Id; readonly notation?: RecordedTrace['notation'] };

/**
 * The trace of these states. The step that closes a lasso is one more step, to the values of the state where the loop begins.
 * @throws TlaError `usage` where a state is missing, or has not the variables of the first one
 */
export function openStates<N>(
  source: TraceText,
  written: readonly WrittenState<N>[],
  loop: WrittenLoop<N> | undefined,
  decoding: Decoding<N>,
  extras: readonly string[] = [],
): OpenTrace {
  const [first] = written;
  if (first === undefined) throw jsonError(source.path, source.text, 0, 'the trace has no state');
  const vars = [...first.values.keys()];
  written.forEach((state, i) => {
    if (state.index !== i)
      throw jsonError(source.path, source.text, state.at, `this is state ${state.index + 1}, where state ${i + 1} is expected`);
    sameVariables(source, state, vars);
  });
  const states = loop === undefined ? written : [...written, closing(source, written, loop)];
  const lines = states.map(({ at }) => lineAt(source, at));
  const decode = (model: TraceModel): RecordedTrace => {
    const { value, notation } = decoding(source, model);
    const kept = vars.filter((name) => model.variables.has(name) || !extras.includes(name));
    // With `-difftrace`, states share the nodes of unchanged variables.
    const known = new Map<N, Id>();
    const once = (node: N): Id => {
      const id = known.get(node) ?? value(node);
      known.set(node, id);
      return id;
    };
    const decoded = states.map(
      ({ index, action, values }): ItfState => ({
        index,
        action: action === undefined ? undefined : { name: action.name, parameters: action.parameters.map(value) },
        values: kept.flatMap((name) => values.get(name) ?? []).map(once),
      }),
    );
    return { vars: kept, lines, states: decoded, loop: undefined, description: undefined, ...(notation === undefined ? {} : { notation }) };
  };
  return { vars, extras, lines, decode };
}

/** Splits the states of files that were joined into their behaviours. */
export function splitAtFirstStates<N>(states: readonly WrittenState<N>[]): readonly (readonly WrittenState<N>[])[] {
  const starts = [0, ...states.flatMap(({ index }, i) => (index === 0 && i > 0 ? [i] : []))];
  return starts.map((start, i) => states.slice(start, starts[i + 1]));
}

function sameVariables<N>(source: TraceText, state: WrittenState<N>, vars: readonly string[]): void {
  const here = [...state.values.keys()];
  const missing = vars.find((name) => !state.values.has(name));
  if (missing !== undefined)
    throw jsonError(source.path, source.text, state.at, `state ${state.index + 1} lacks ${missing}; the file may be truncated`);
  const unknown = here.find((name) => !vars.includes(name));
  if (unknown !== undefined)
    throw jsonError(source.path, source.text, state.at, `state ${state.index + 1} has the variable ${unknown}, which the first one lacks`);
}

function closing<N>(source: TraceText, states: readonly WrittenState<N>[], loop: WrittenLoop<N>): WrittenState<N> {
  const target = states[loop.to];
  if (target === undefined)
    throw jsonError(source.path, source.text, loop.at, `the trace goes back to state ${loop.to + 1}, which it does not have`);
  return { at: loop.at, index: states.length, action: loop.action, values: target.values };
}
