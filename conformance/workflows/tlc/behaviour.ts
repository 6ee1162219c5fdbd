/** Prints states and the actions between them in TLC's format. */
import {
  type ActionInstance,
  aliased,
  InstanceActions,
  levelOf,
  type Model,
  placeOf,
  placeOfAction,
  Steps,
  type Trace,
  UNNAMED_ACTION,
  variableWriter,
} from '../../checker/index.ts';
import { layout } from './layout.ts';
import type { Messages } from './messages.ts';

/** The kind of search, which decides the headings of states. A simulation names the initial predicate, and `-dfid` prints no headings. */
export type Mode = 'search' | 'simulation' | 'deepening';

export class Behaviours {
  readonly model: Model;
  readonly mode: Mode;
  /** The names of the variables in TLC's order. */
  readonly names: readonly string[];
  /** The indices of the variables in TLC's order. */
  readonly order: readonly number[];
  /** The first trace that was printed. */
  first: Trace | undefined;
  private readonly messages: Messages;
  /** Whether a state shows only the variables that changed. */
  private readonly differences: boolean;
  // These three are created on first use, because most runs print no trace.
  private steps: Steps | undefined;
  private instances: InstanceActions | undefined;
  private write: ReturnType<typeof variableWriter> | undefined;

  constructor(model: Model, messages: Messages, differences: boolean, names: readonly string[], mode: Mode = 'search') {
    this.model = model;
    this.mode = mode;
    this.names = names;
    this.order = names.map((name) => model.module.variables.findIndex((variable) => variable.name === name));
    this.messages = messages;
    this.differences = differences;
  }

  /** Prints all states of a trace, and how it loops. */
  tell(trace: Trace): void {
    const { messages } = this;
    this.first ??= trace;
    const shown = aliased(this.model, trace);
    // After a breadth-first search, TLC prints the last state in full, and every state of an infinite behaviour.
    const isWhole = (i: number): boolean => this.mode === 'search' && (trace.loop !== undefined || i === shown.states.length - 1);
    for (const [i, { values }] of shown.states.entries()) {
      const previous = this.differences && !isWhole(i) ? shown.states[i - 1]?.values : undefined;
      messages.state(i + 1, `${this.heading(trace, i)}\n${this.text(values, shown.variables, previous)}`);
    }
    if (trace.loop === undefined) return;
    if (trace.back === undefined) messages.stuttering(trace.states.length + 1);
    else messages.back(trace.loop + 1, this.step(this.actionBack(trace)));
  }

  /**
   * Formats a state with one variable on each line.
   * @param fields the names of the values if they come from the ALIAS @param previous values that are equal to these are left out
   */
  text(values: readonly number[], fields?: readonly string[], previous?: readonly number[]): string {
    const { heap, alias, module } = this.model;
    const isAlias = alias !== undefined && fields !== undefined;
    // `aliased` uses this value for a field that only other states have.
    const absent = heap.model('_');
    const lines = [...(isAlias ? fields.keys() : this.order)].flatMap((v) => {
      const value = values[v];
      if (value === undefined || previous?.[v] === value || (isAlias && value === absent)) return [];
      if (isAlias) return [`${fields[v]} = ${layout(heap.toText(value))}`];
      this.write ??= variableWriter(this.model);
      return [`${module.variables[v]?.name} = ${layout(this.write(v, value))}`];
    });
    return lines.map((line) => (values.length === 1 ? `${line}\n` : `/\\ ${line}\n`)).join('');
  }

  /** The heading of the state at index `i` of a trace. */
  heading(trace: Trace, i: number): string {
    if (this.mode === 'deepening') return '';
    return i === 0 && this.mode === 'simulation' ? this.initial() : this.step(this.actionAt(trace, i));
  }

  /** An action with its location in angle brackets. */
  step(action: ActionInstance | undefined): string {
    if (action === undefined) return '<Initial predicate>';
    this.instances ??= new InstanceActions(this.model);
    const { name, loc } = this.instances.labelOf(action) ?? { name: this.signature(action), loc: placeOfAction(action) };
    return `<${name} ${placeOf(loc)}>`;
  }

  /** The name of an action with its arguments, as in `Arrive(red)`. */
  signature(action: ActionInstance): string {
    const { heap, next } = this.model;
    const isUnnamed = next !== undefined && next.x.k !== 'call' && action.name === next.name;
    const parameters = shownParameters(action);
    const args = parameters.length === 0 ? '' : `(${parameters.map(({ value }) => heap.toText(value)).join(',')})`;
    return `${isUnnamed ? UNNAMED_ACTION : action.name}${args}`;
  }

  /** The action that leads to the state at index `i`. */
  actionAt({ states }: Trace, i: number): ActionInstance | undefined {
    return this.actionBetween(states[i - 1], states[i], states[i]?.action?.name);
  }

  /** The action that closes the trace's loop. */
  actionBack({ states, loop, back }: Trace): ActionInstance | undefined {
    return back && this.actionBetween(states.at(-1), states[loop ?? -1], back.name);
  }

  private actionBetween(from: State | undefined, to: State | undefined, name: string | undefined): ActionInstance | undefined {
    if (from === undefined || to === undefined) return undefined;
    this.steps ??= new Steps(this.model);
    return this.steps.action(from.values, to.values, name);
  }

  private initial(): string {
    const { x: whole } = this.model.init ?? {};
    // TLC names the last conjunct that is not constant.
    const x = whole?.k === 'prim' && whole.op === '/\\' ? (whole.args.findLast((one) => levelOf(one) > 0) ?? whole) : whole;
    if (x === undefined) return '<Initial predicate>';
    const op = x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined ? x.op : undefined;
    return `<${op?.name ?? 'Initial predicate'} ${placeOf((op?.body ?? x).loc)}>`;
  }
}

/** The parameters that TLC prints for an action. */
export function shownParameters({ parameters, opaqueCall }: ActionInstance): ActionInstance['parameters'] {
  return opaqueCall === undefined ? parameters : [];
}

type State = Trace['states'][number];
