/**
 * A server's state machine reads the operation and the time, and a model's does not. The
 * specification cannot see that, so the binding checks it as a property of each step.
 */
import type {
  actions,
  ClientAction,
  ClientModelConfig,
  ObservedClients,
  Op,
  StateMachine,
} from '../../../src/client/index.ts';
import { at } from '../../../src/core/index.ts';
import { clusterOf } from './processes.ts';

type Code = typeof actions;
type Property = (a: ClientAction, to: ObservedClients, from: ObservedClients) => boolean;

/** The list machine with a response that depends on the operation and the time. */
const echo: StateMachine<readonly Op[], Op, number> = {
  init: [],
  execute: (value, op, time) => ({ value: [...value, op], response: echoOf(op, time) }),
  query: (_, op, time) => echoOf(op, time),
};

function echoOf(op: Op, time = Number.NaN): number {
  return 100 * time + op.number;
}

function getsOperationAndTime(code: Code, config: ClientModelConfig): Property {
  const c = { ...config, machine: echo };
  return (a, to, from) => {
    if (to === from || (a.type !== 'Apply' && a.type !== 'AnswerRead')) return true;
    const { time, value } = at(clusterOf(to).machine, a.s);
    const executed = value.at(at(clusterOf(from).machine, a.s).value.length);
    const op = a.type === 'Apply' ? executed : a.m.op;
    if (op === undefined) return true;
    const outcome =
      a.type === 'Apply'
        ? code.Apply(c, clusterOf(from), a.s)
        : code.AnswerRead(c, clusterOf(from), a.m, a.s);
    return (
      outcome?.send.every((m) => m.type === 'Answer' && m.response === echoOf(op, time)) === true
    );
  };
}

/** The properties, for `Refinement.properties`. */
export function productionProperties(
  code: Code,
  config: ClientModelConfig,
): Readonly<Record<string, Property>> {
  return {
    'the state machine gets the operation and the time of the log': getsOperationAndTime(
      code,
      config,
    ),
  };
}
