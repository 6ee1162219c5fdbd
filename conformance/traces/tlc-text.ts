/** The parts that TLC's formats share: a state and an action as TLA+ text, and the record or sequence that holds a whole trace. */
import { jsonError } from '../itf/json.ts';
import {
  type Decoding,
  type OpenTrace,
  openStates,
  type TraceText,
  type WrittenAction,
  type WrittenLoop,
  type WrittenState,
} from './trace.ts';
import { decodeTla, NAME, type TlaNode, textOfNode, type ValueReader } from './value.ts';

/** Values that are TLA+ text. */
export const tlaText: Decoding<TlaNode> = (source, { heap, modelValues }) => ({
  value: (node) => decodeTla({ heap, modelValues, source }, node),
});

// What TLC prints in the same words wherever it shows a behaviour: a state, and the action that led to it.

/** The name of an action; one of an instance has the instance's before it. */
const ACTION = new RegExp(`${NAME.source}(?:!${NAME.source})*`, 'uy');

/** `/\ x = 1 /\ y = 2`; with a single variable `x = 1`. @throws TlaError `usage`, with its place, for anything else */
export function printedState(reader: ValueReader): ReadonlyMap<string, TlaNode> {
  const values = new Map<string, TlaNode>();
  reader.take('/\\');
  do {
    const name = reader.match(NAME) ?? reader.expected('a variable');
    if (values.has(name)) reader.fail(`the variable ${name} occurs twice in this state`, reader.at - name.length);
    reader.need('=');
    values.set(name, reader.value());
  } while (reader.take('/\\'));
  return values;
}

/**
 * `<Phase1a(p1,1) line 111, col 5 to line 114, col 15 of module M>`; TLC 1.7.4 tells no parameters. Undefined where it names no action:
 * what has no name it calls Action. @throws TlaError `usage`, with its place, for a parameter that is no value
 */
export function printedAction(reader: ValueReader): WrittenAction<TlaNode> | undefined {
  if (!reader.take('<')) return undefined;
  const name = reader.match(ACTION);
  if (name === undefined || name === 'Action') return undefined;
  const parameters = reader.take('(') ? reader.list(')') : [];
  // Other words stand here, too, such as `<Initial predicate>`.
  return reader.match(/>|line \d/y) === undefined ? undefined : { name, parameters };
}

// TLC's `-dumpTrace`: a record with the states, `<<1, [x |-> 0]>>, ...`, and the steps between them, `<<state, action, state>>`. As JSON
// and as TLA+ text it is the same, but that in JSON sets are arrays. A lasso is a step whose target is not after its source; where it is the
// source itself, TLC means that nothing happens any more, and names an action that was not taken.

/** The parts of a node, in a format. */
export interface NodeParts<N> {
  readonly at: (node: N) => number;
  readonly items: (node: N) => readonly N[] | undefined;
  readonly fields: (node: N) => ReadonlyMap<string, N> | undefined;
  readonly integer: (node: N) => number | undefined;
  readonly string: (node: N) => string | undefined;
  readonly decoding: Decoding<N>;
  /** The same text for the same value. */
  readonly text: (node: N) => string;
}

export const TLA_PARTS: NodeParts<TlaNode> = {
  at: (node) => node.at,
  items: (node) => (node.k === 'set' || node.k === 'tuple' ? node.items : undefined),
  fields: (node) => (node.k === 'record' ? node.fields : undefined),
  integer: (node) => (node.k === 'int' && Number(node.text) > 0 ? Number(node.text) : undefined),
  string: (node) => (node.k === 'str' ? node.value : undefined),
  text: textOfNode,
  decoding: tlaText,
};

/** The trace of a sequence of states, each of which is a record. @throws TlaError `usage` for any other value */
export function openSequence<N>(source: TraceText, parts: NodeParts<N>, root: N, loop?: WrittenLoop<N>): OpenTrace {
  const refuse = (node: N, message: string): never => {
    throw jsonError(source.path, source.text, parts.at(node), message);
  };
  const states = (parts.items(root) ?? refuse(root, 'the trace must be a sequence of states')).map((node, index): WrittenState<N> => {
    const values = parts.fields(node) ?? refuse(node, `state ${index + 1} must be a record of its variables`);
    return { at: parts.at(node), index, action: undefined, values };
  });
  return openStates(source, states, loop, parts.decoding);
}

/** The trace of a counterexample. @throws TlaError `usage` where it has not the form of one */
export function openCounterexample<N>(source: TraceText, parts: NodeParts<N>, root: N): OpenTrace {
  const reader = new CounterexampleReader(source, parts);
  return reader.open(root);
}

class CounterexampleReader<N> {
  private readonly source: TraceText;
  private readonly parts: NodeParts<N>;

  constructor(source: TraceText, parts: NodeParts<N>) {
    this.source = source;
    this.parts = parts;
  }

  open(root: N): OpenTrace {
    const { parts, source } = this;
    const found = this.items(this.field(root, 'state'), 'the states').map((node) => this.numbered(node));
    const numbered = found.sort((a, b) => a.index - b.index);
    const actions = new Map<number, WrittenAction<N>>();
    let loop: WrittenLoop<N> | undefined;
    for (const edge of this.items(this.field(root, 'action'), 'the steps')) {
      const [from, how, to] = this.items(edge, 'a step');
      if (from === undefined || how === undefined || to === undefined)
        return this.refuse(edge, 'a step has a state, an action and a state');
      const [a, b] = [this.known(from, numbered), this.known(to, numbered)];
      if (b === a + 1) actions.set(b, this.action(how));
      else if (b <= a && a === numbered.length - 1) loop = { at: parts.at(edge), to: b, action: a === b ? undefined : this.action(how) };
      else this.refuse(edge, `a step from state ${a + 1} to state ${b + 1}`);
    }
    const states = numbered.map(
      ({ node, index, values }): WrittenState<N> => ({ at: parts.at(node), index, action: actions.get(index), values }),
    );
    return openStates(source, states, loop, parts.decoding);
  }

  private refuse(node: N, message: string): never {
    throw jsonError(this.source.path, this.source.text, this.parts.at(node), message);
  }

  private items(node: N, what: string): readonly N[] {
    return this.parts.items(node) ?? this.refuse(node, `${what} must be a list`);
  }

  private field(node: N, name: string): N {
    return this.parts.fields(node)?.get(name) ?? this.refuse(node, `a counterexample of TLC is a record with the field ${name}`);
  }

  /** `<<1, [x |-> 0]>>`. */
  private numbered(node: N): { readonly node: N; readonly index: number; readonly values: ReadonlyMap<string, N> } {
    const [number, state] = this.items(node, 'a state with its number');
    const index = number === undefined ? undefined : this.parts.integer(number);
    const values = state === undefined ? undefined : this.parts.fields(state);
    if (index === undefined || values === undefined) return this.refuse(node, 'a state has a number and variables');
    return { node, index: index - 1, values };
  }

  /** The index of a state that was told before; told again, it must be the same. */
  private known(node: N, states: readonly { readonly node: N; readonly index: number }[]): number {
    const { index } = this.numbered(node);
    const before = states[index];
    if (before === undefined || this.parts.text(before.node) !== this.parts.text(node))
      this.refuse(node, `this state ${index + 1} is not the one in the list of states`);
    return index;
  }

  /** `[name |-> "Phase1a", context |-> [p |-> p1], parameters |-> <<"p">>]`. */
  private action(node: N): WrittenAction<N> {
    const fields = this.parts.fields(node);
    const name = fields?.get('name');
    const text = name === undefined ? undefined : this.parts.string(name);
    if (fields === undefined || text === undefined) return this.refuse(node, 'an action has a name');
    const [names, context] = [fields.get('parameters'), fields.get('context')];
    const values = context === undefined ? undefined : this.parts.fields(context);
    if (names === undefined || values === undefined) return { name: text, parameters: [] };
    const parameters = this.items(names, 'the parameters').map(
      (parameter) => values.get(this.parts.string(parameter) ?? '') ?? this.refuse(parameter, 'a parameter without a value'),
    );
    return { name: text, parameters };
  }
}
