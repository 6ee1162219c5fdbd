/**
 * Relates what `read` returns to the specification's variables, for a whole system or for nodes and
 * a network.
 */
import { constantValue, type Model, NONE, setOf, TlaError } from '../../../checker/index.ts';
import { suggestion } from '../../compare/binding-problem.ts';
import { requireOmitted } from '../../compare/omitted.ts';
import type { Fields, Observation } from '../contract/contract.ts';
import { type Returns, resultVariable } from '../contract/returns.ts';
import type { Values } from '../values/values.ts';
import type { Message, NodeState } from './graph.ts';
import type { State } from './steps.ts';

/** Describes a system as nodes that exchange messages. */
export interface Network {
  /** The name of the constant that is the set of nodes. */
  readonly nodes: string;
  /** The name of the variable that is the set of all messages sent so far. */
  readonly variable: string;
}

interface Declarations {
  readonly network: Network | undefined;
  readonly returns?: Returns | undefined;
  readonly omit?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
}

export class Variables {
  /** The names of the specification's variables. */
  readonly names: readonly string[];
  /** The names of the nodes. A system without a network is a single node without a name. */
  readonly nodes: readonly (string | undefined)[];
  /** The names of the variables that `read` returns, in its own order. */
  read: readonly string[] = [];
  /** The positions of these variables in a state. */
  private positions: readonly number[] = [];
  /** False if some state had no key. */
  hasKeys = true;
  private readonly values: Values;
  private readonly omit: readonly string[];
  private readonly isCommand: boolean;
  private readonly nodeValues: readonly number[];
  /** The position of the network's variable, or -1. */
  private readonly network: number;

  /**
   * The position of the variable that is compared with each overlapping call's result, and not with
   * `read`. Otherwise -1.
   */
  readonly result: number;

  /** @throws TlaError if the network does not fit the specification */
  constructor(
    model: Model,
    values: Values,
    { network, returns, omit = [], command }: Declarations,
  ) {
    const result = returns && resultVariable(returns);
    this.omit = omit;
    this.isCommand = command !== undefined;
    this.values = values;
    this.names = model.module.variables.map(({ name }) => name);
    this.network =
      network === undefined ? -1 : this.positionOf(network.variable, '`network.variable` is');
    this.result = result === undefined ? -1 : this.positionOf(result, '`returns` names');
    for (const name of omit) this.positionOf(name, '`omit` lists');
    const nodes = network && constantValue(model, network.nodes);
    if (nodes !== undefined && !model.heap.isSet(nodes))
      throw new TlaError('config', `The nodes, ${network?.nodes}, must be a set`);
    this.nodeValues = nodes === undefined ? [] : values.elements(nodes);
    this.nodes =
      nodes === undefined
        ? [undefined]
        : this.nodeValues.map((node) => String(values.toJson(node)));
  }

  get hasNetwork(): boolean {
    return this.network >= 0;
  }

  /** The variables that are compared with the code and the others, in the specification's order. */
  summary(): { readonly compared: readonly string[]; readonly notCompared: readonly string[] } {
    const compared = this.names.filter(
      (name, i) => i === this.network || i === this.result || this.read.includes(name),
    );
    return { compared, notCompared: this.names.filter((name) => !compared.includes(name)) };
  }

  private positionOf(name: string, where: string): number {
    const position = this.names.indexOf(name);
    if (position >= 0) return position;
    throw new TlaError(
      'config',
      `${where} ${name}, which is not a variable of the specification${suggestion(name, this.names)}`,
    );
  }

  /** @throws TlaError */
  validate({ variables, key, isBusy }: Observation): void {
    const names = Object.keys(variables);
    if (isBusy === true && names.length === 0) return;
    if (this.read.length === 0) {
      if (names.length === 0 && this.result < 0)
        throw new TlaError(
          'config',
          `\`read\` must return at least one of the variables ${this.names.join(', ')}`,
        );
      this.positions = names.map((name) => this.positionOf(name, '`read` returns'));
      if (this.positions.includes(this.network))
        throw new TlaError(
          'config',
          `\`read\` must not return ${this.names[this.network]}: it consists of the messages that the nodes send`,
        );
      this.read = names;
      const { compared, notCompared } = this.summary();
      requireOmitted(this.omit, notCompared, compared, this.isCommand);
    }
    if (
      names.length !== this.read.length ||
      !this.read.every((name) => Object.hasOwn(variables, name))
    )
      throw new TlaError(
        'config',
        `\`read\` must always return the same variables: first ${this.read.join(', ')}, later ${names.join(', ')}`,
      );
    this.hasKeys &&= key !== undefined;
    if (key === undefined && this.hasNetwork)
      throw new TlaError(
        'config',
        'A binding with a `network` needs a `key`, because each step of a node runs only once per key',
      );
  }

  /** A node's part of the variables that `read` returns. @throws TlaError */
  partOf(state: State, node: number): readonly number[] {
    const { heap } = this.values;
    const key = this.nodeValues[node];
    return this.positions.map((position) => {
      const whole = state[position] ?? -1;
      if (key === undefined) return whole;
      const part = heap.isFn(whole) ? heap.applyOr(whole, key) : NONE;
      if (part !== NONE) return part;
      throw new TlaError(
        'config',
        `\`read\` returns ${this.names[position]} for one node, but that variable has no entry for ${this.nodes[node]}`,
      );
    });
  }

  /** True if the JSON stands for these values. */
  fit(variables: Fields, part: readonly number[], known?: readonly number[]): boolean {
    return part.every(
      (value, i) => value === known?.[i] || this.values.fits(variables[this.read[i] ?? ''], value),
    );
  }

  /**
   * True if `state` is what `from` becomes when one node is in the state `local` and has sent these
   * messages.
   */
  describes(state: State, from: State, local: NodeState, sent: readonly Message[]): boolean {
    const part = this.partOf(state, local.node);
    if (!this.fit(local.seen.variables, part, local.values)) return false;
    if (!this.hasNetwork) return true;
    const messages = state[this.network] ?? -1;
    return (
      this.positions.every(
        (position, i) =>
          state[position] === this.withEntry(from[position] ?? -1, local.node, part[i] ?? -1),
      ) &&
      sent.every((message) => this.learn(message, messages)) &&
      messages === this.withMessages(from[this.network] ?? -1, sent)
    );
  }

  /** Looks for a message in the specification's set, and remembers its value. */
  private learn(message: Message, messages: number): boolean {
    if (message.message === undefined) return true;
    message.value ??= this.values
      .elements(messages)
      .find((x) => this.values.fits(message.message, x));
    return message.value !== undefined;
  }

  /**
   * Like `describes`, but builds the state, for a report. It takes the variables that are not
   * compared from `like`.
   */
  converted(like: State, from: State, local: NodeState, sent: readonly Message[]): State {
    const { values } = this;
    const state = [...like];
    const part = this.partOf(like, local.node);
    this.positions.forEach((position, i) => {
      const value = values.toValue(local.seen.variables[this.read[i] ?? ''], part[i]);
      state[position] = this.withEntry(from[position] ?? -1, local.node, value);
    });
    if (!this.hasNetwork) return state;
    const before = from[this.network] ?? -1;
    const expected = like[this.network] ?? -1;
    const [example] = values.elements(values.heap.diff(expected, before));
    const found = sent.map((m) =>
      this.learn(m, expected) ? m : { ...m, value: values.toValue(m.message, example) },
    );
    return state.with(this.network, this.withMessages(before, found));
  }

  /** The state with only these messages in the network. */
  withOnly(state: State, messages: readonly Message[]): State {
    return this.hasNetwork
      ? state.with(this.network, this.withMessages(setOf(this.values.heap, []), messages))
      : state;
  }

  /** The state with the messages of another state too. */
  withMessagesOf(state: State, other: State): State {
    const { heap } = this.values;
    const all = heap.union(state[this.network] ?? -1, other[this.network] ?? -1);
    return state.with(this.network, all);
  }

  private withMessages(set: number, messages: readonly Message[]): number {
    return messages.reduce(
      (all, { value }) => (value === undefined ? all : this.values.heap.add(all, value)),
      set,
    );
  }

  private withEntry(whole: number, node: number, value: number): number {
    const key = this.nodeValues[node];
    return key === undefined ? value : this.values.heap.except(whole, key, value);
  }
}
