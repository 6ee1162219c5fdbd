/** Prints states and the actions between them in TLC's format. */

import {
  type ActionInstance,
  aliased,
  InstanceActions,
  inTlcOrder,
  levelOf,
  type Model,
  placeOfAction,
  Steps,
  type Trace,
  tlcLocation,
  UNNAMED_ACTION,
  variableWriter,
} from '../../checker/index.ts';
import type { ReadModel } from '../../engines/index.ts';
import { CODE } from './codes.ts';
import { layout } from './layout.ts';
import type { Messages } from './messages.ts';
import type { TlcCommand } from './options.ts';

export class Behaviours {
  readonly model: Model;
  /** The names of the variables in TLC's order. */
  readonly names: readonly string[];
  /** The indices of the variables in TLC's order. */
  readonly order: readonly number[];
  /** The first trace that was printed. */
  first: Trace | undefined;
  private readonly messages: Messages;
  private readonly command: TlcCommand;
  // These three are created on first use, because most runs print no trace.
  private steps: Steps | undefined;
  private instances: InstanceActions | undefined;
  private write: ReturnType<typeof variableWriter> | undefined;

  constructor({ model, sources }: ReadModel, messages: Messages, command: TlcCommand) {
    const declared = model.module.variables.map(({ name }) => name);
    this.model = model;
    this.names = inTlcOrder(declared, sources.spec, (name, from) =>
      sources.modules.get(`${from}\n${name}`),
    );
    this.order = this.names.map((name) => declared.indexOf(name));
    this.messages = messages;
    this.command = command;
  }

  /** The variables of a state with their values, in TLC's order. */
  fields(values: readonly number[]): readonly { readonly name: string; readonly value: number }[] {
    return this.order.map((v, i) => ({ name: this.names[i] ?? '', value: values[v] ?? 0 }));
  }

  /** Prints all states of a trace, and how it loops. */
  tell(trace: Trace): void {
    const { messages, command } = this;
    this.first ??= trace;
    const shown = aliased(this.model, trace);
    // After a breadth-first search, TLC prints the last state in full, and every state of an
    // infinite behaviour.
    const isBreadthFirst = command.simulation === undefined && command.levels === undefined;
    const isWhole = (i: number): boolean =>
      isBreadthFirst && (trace.loop !== undefined || i === shown.states.length - 1);
    for (const [i, { values }] of shown.states.entries()) {
      const previous = command.differences && !isWhole(i) ? shown.states[i - 1]?.values : undefined;
      messages.state(
        i + 1,
        `${this.heading(trace, i)}\n${this.text(values, shown.variables, previous)}`,
      );
    }
    if (trace.loop === undefined) return;
    if (trace.back === undefined)
      messages.state(trace.states.length + 1, 'Stuttering', CODE.stuttering);
    else messages.back(trace.loop + 1, this.step(this.actionBack(trace)));
  }

  /**
   * Formats a state with one variable on each line.
   * @param fields the names of the values if they come from the ALIAS
   * @param previous values that are equal to these are left out
   */
  text(
    values: readonly number[],
    fields?: readonly string[],
    previous?: readonly number[],
  ): string {
    const { heap, alias, module } = this.model;
    const isAlias = alias !== undefined && fields !== undefined;
    // `aliased` uses this value for a field that only other states have.
    const absent = heap.model('_');
    const lines = [...(isAlias ? fields.keys() : this.order)].flatMap((v) => {
      const value = values[v];
      if (value === undefined || previous?.[v] === value || (isAlias && value === absent))
        return [];
      if (isAlias) return [`${fields[v]} = ${layout(heap.toText(value))}`];
      this.write ??= variableWriter(this.model);
      return [`${module.variables[v]?.name} = ${layout(this.write(v, value))}`];
    });
    return lines.map((line) => (values.length === 1 ? `${line}\n` : `/\\ ${line}\n`)).join('');
  }

  /**
   * The heading of the state at index `i` of a trace. A simulation names the initial predicate, and
   * `-dfid` prints no headings.
   */
  heading(trace: Trace, i: number): string {
    const isSimulation = this.command.simulation !== undefined;
    if (!isSimulation && this.command.levels !== undefined) return '';
    return i === 0 && isSimulation ? this.initial() : this.step(this.actionAt(trace, i));
  }

  /** An action with its location in angle brackets. */
  step(action: ActionInstance | undefined): string {
    if (action === undefined) return '<Initial predicate>';
    this.instances ??= new InstanceActions(this.model);
    const { name, loc } = this.instances.labelOf(action) ?? {
      name: this.signature(action),
      loc: placeOfAction(action),
    };
    return `<${name} ${tlcLocation(loc)}>`;
  }

  /** The name of an action with its arguments, as in `Arrive(red)`. */
  signature(action: ActionInstance): string {
    const { heap, next } = this.model;
    const isUnnamed = next !== undefined && next.x.k !== 'call' && action.name === next.name;
    const parameters = shownParameters(action);
    const args =
      parameters.length === 0
        ? ''
        : `(${parameters.map(({ value }) => heap.toText(value)).join(',')})`;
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

  private actionBetween(
    from: State | undefined,
    to: State | undefined,
    name: string | undefined,
  ): ActionInstance | undefined {
    if (from === undefined || to === undefined) return undefined;
    this.steps ??= new Steps(this.model);
    return this.steps.action(from.values, to.values, name);
  }

  private initial(): string {
    const { x: whole } = this.model.init ?? {};
    // TLC names the last conjunct that is not constant.
    const x =
      whole?.k === 'prim' && whole.op === '/\\'
        ? (whole.args.findLast((one) => levelOf(one) > 0) ?? whole)
        : whole;
    if (x === undefined) return '<Initial predicate>';
    const op = x.k === 'call' && x.op.k === 'op' && x.op.body !== undefined ? x.op : undefined;
    return `<${op?.name ?? 'Initial predicate'} ${tlcLocation((op?.body ?? x).loc)}>`;
  }
}

/** The parameters that TLC prints for an action. */
export function shownParameters({
  parameters,
  opaqueCall,
}: ActionInstance): ActionInstance['parameters'] {
  return opaqueCall === undefined ? parameters : [];
}

type State = Trace['states'][number];
