/**
 * Parsers that TLC's formats share: for states and actions as TLA+ text, and for the record or
 * sequence that contains a whole trace.
 */

import type { Source } from '../checker/index.ts';
import { refuse } from './itf/scanner.ts';
import { plainOfText } from './plain-text.ts';
import {
  type Decoding,
  type OpenTrace,
  openStates,
  type WrittenAction,
  type WrittenLoop,
  type WrittenState,
} from './trace.ts';
import { decodeTla, NAME, type TlaNode, textOfNode, type ValueReader } from './value.ts';

/** Decodes values that are written as TLA+ text. */
export const tlaText: Decoding<TlaNode> = {
  forModel: (source, { heap, modelValues }) => ({
    value: (node) => decodeTla({ heap, modelValues, source }, node),
  }),
  plain: plainOfText,
};

/** Matches an action's name, including any instance prefix, as in `Inner!Send`. */
const ACTION = new RegExp(`${NAME.source}(?:!${NAME.source})*`, 'uy');

/**
 * Parses a state such as `/\ x = 1 /\ y = 2`, or `x = 1` if there is one variable.
 * @throws TlaError `usage` on a syntax error
 */
export function printedState(reader: ValueReader): ReadonlyMap<string, TlaNode> {
  const values = new Map<string, TlaNode>();
  reader.take('/\\');
  do {
    const name = reader.match(NAME) ?? reader.expected('a variable');
    if (values.has(name))
      reader.fail(`the variable ${name} occurs twice in this state`, reader.at - name.length);
    reader.need('=');
    values.set(name, reader.value());
  } while (reader.take('/\\'));
  return values;
}

/**
 * Parses an action such as `<Phase1a(p1,1) line 111, col 5 to line 114, col 15 of module M>`. TLC
 * 1.7.4 omits the parameters. Returns undefined for an unnamed action, which TLC calls `Action`.
 * @throws TlaError `usage` if a parameter is not a value
 */
export function printedAction(reader: ValueReader): WrittenAction<TlaNode> | undefined {
  if (!reader.take('<')) return undefined;
  const name = reader.match(ACTION);
  if (name === undefined || name === 'Action') return undefined;
  const parameters = reader.take('(') ? reader.list(')') : [];
  // Other text can appear in the brackets too, such as `<Initial predicate>`.
  return reader.match(/>|line \d/y) === undefined ? undefined : { name, parameters };
}

/** A node with its offset in the text. */
type Placed = { readonly at: number };

/** Accessors for the nodes of one format, so that the same code can read JSON and TLA+ text. */
export interface NodeParts<N> {
  readonly items: (node: N) => readonly N[] | undefined;
  readonly fields: (node: N) => ReadonlyMap<string, N> | undefined;
  readonly integer: (node: N) => number | undefined;
  readonly string: (node: N) => string | undefined;
  readonly decoding: Decoding<N>;
  /** Returns equal strings for equal values. */
  readonly text: (node: N) => string;
}

export const TLA_PARTS: NodeParts<TlaNode> = {
  items: (node) => (node.k === 'set' || node.k === 'tuple' ? node.items : undefined),
  fields: (node) => (node.k === 'record' ? node.fields : undefined),
  integer: (node) => (node.k === 'int' && Number(node.text) > 0 ? Number(node.text) : undefined),
  string: (node) => (node.k === 'str' ? node.value : undefined),
  text: textOfNode,
  decoding: tlaText,
};

/**
 * Opens a trace that is a sequence of records, one per state.
 * @throws TlaError `usage` for any other value
 */
export function openSequence<N extends Placed>(
  source: Source,
  parts: NodeParts<N>,
  root: N,
  loop?: WrittenLoop<N>,
): OpenTrace {
  const states = (
    parts.items(root) ?? refuse(source, root, 'the trace must be a sequence of states')
  ).map((node, index): WrittenState<N> => {
    const values =
      parts.fields(node) ??
      refuse(source, node, `state ${index + 1} must be a record of its variables`);
    return { at: node.at, index, action: undefined, values };
  });
  return openStates(source, states, loop, parts.decoding);
}

/**
 * Opens a counterexample from TLC's `-dumpTrace`. It is a record with the states
 * (`<<1, [x |-> 0]>>`) and the steps between them (`<<state, action, state>>`). A step back to an
 * earlier state closes a lasso. A step from the last state to itself means stuttering, and the
 * action that TLC names for it is ignored.
 * @throws TlaError `usage` if the value has another form
 */
export function openCounterexample<N extends Placed>(
  source: Source,
  parts: NodeParts<N>,
  root: N,
): OpenTrace {
  const found = items(field(root, 'state'), 'the states').map((node) => numbered(node));
  const listed = found.sort((a, b) => a.index - b.index);
  const actions = new Map<number, WrittenAction<N>>();
  let loop: WrittenLoop<N> | undefined;
  for (const edge of items(field(root, 'action'), 'the steps')) {
    const [from, how, to] = items(edge, 'a step');
    if (from === undefined || how === undefined || to === undefined)
      return refuse(source, edge, 'a step has a state, an action and a state');
    const a = checkedIndex(from, listed);
    const b = checkedIndex(to, listed);
    if (b === a + 1) actions.set(b, action(how));
    else if (b <= a && a === listed.length - 1)
      loop = { at: edge.at, to: b, action: a === b ? undefined : action(how) };
    else refuse(source, edge, `a step from state ${a + 1} to state ${b + 1}`);
  }
  const states = listed.map(
    ({ node, index, values }): WrittenState<N> => ({
      at: node.at,
      index,
      action: actions.get(index),
      values,
    }),
  );
  return openStates(source, states, loop, parts.decoding);

  function items(node: N, what: string): readonly N[] {
    return parts.items(node) ?? refuse(source, node, `${what} must be a list`);
  }

  function field(node: N, name: string): N {
    return (
      parts.fields(node)?.get(name) ??
      refuse(source, node, `a counterexample of TLC is a record with the field ${name}`)
    );
  }

  /** Reads a numbered state, such as `<<1, [x |-> 0]>>`. */
  function numbered(node: N): {
    readonly node: N;
    readonly index: number;
    readonly values: ReadonlyMap<string, N>;
  } {
    const [number, state] = items(node, 'a state with its number');
    const index = number === undefined ? undefined : parts.integer(number);
    const values = state === undefined ? undefined : parts.fields(state);
    if (index === undefined || values === undefined)
      return refuse(source, node, 'a state has a number and variables');
    return { node, index: index - 1, values };
  }

  /**
   * Returns the index of a state that a step refers to, after checking that it equals the state in
   * the list.
   */
  function checkedIndex(
    node: N,
    states: readonly { readonly node: N; readonly index: number }[],
  ): number {
    const { index } = numbered(node);
    const before = states[index];
    if (before === undefined || parts.text(before.node) !== parts.text(node))
      refuse(source, node, `this state ${index + 1} is not the one in the list of states`);
    return index;
  }

  /**
   * Reads an action, such as `[name |-> "Phase1a", context |-> [p |-> p1], parameters |->
   * <<"p">>]`.
   */
  function action(node: N): WrittenAction<N> {
    const fields = parts.fields(node);
    const name = fields?.get('name');
    const text = name === undefined ? undefined : parts.string(name);
    if (fields === undefined || text === undefined)
      return refuse(source, node, 'an action has a name');
    const names = fields.get('parameters');
    const context = fields.get('context');
    const values = context === undefined ? undefined : parts.fields(context);
    if (names === undefined || values === undefined) return { name: text, parameters: [] };
    const parameters = items(names, 'the parameters').map(
      (parameter) =>
        values.get(parts.string(parameter) ?? '') ??
        refuse(source, parameter, 'a parameter without a value'),
    );
    return { name: text, parameters };
  }
}
