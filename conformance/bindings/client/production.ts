/**
 * Checks the two ways in which a running server uses src/client differently from a model: it has no
 * bounds, and its state machine reads the operation and the time. The specification cannot see
 * either, so the binding checks them as properties of each step.
 */
import type {
  actions,
  ClientAction,
  ClientModelConfig,
  ObservedClients,
  Op,
  StateMachine,
} from '../../../src/client/index.ts';
import { at, compare } from '../../../src/core/index.ts';
import { clientOf, clusterOf } from './processes.ts';

type Code = typeof actions;
type Property = (a: ClientAction, to: ObservedClients, from: ObservedClients) => boolean;

/** Runs an action that has a bound, and returns its outcome. Other actions return `undefined`. */
function outcomeOf(
  code: Code,
  c: Omit<ClientModelConfig, 'bounds'>,
  s: ObservedClients,
  a: ClientAction,
): unknown {
  switch (a.type) {
    case 'Register':
      return code.Register(c, a.c, clientOf(s.processes, a.c));
    case 'SendCommand':
    case 'SendRead':
      return code[a.type](c, a.c, clientOf(s.processes, a.c), { client: a.c, number: 0 });
    case 'AppendEntry':
      return code.AppendEntry(c, clusterOf(s), a.m, a.t);
    case 'Elect':
      return code.Elect(c, clusterOf(s), a.s, a.k);
    case 'RestartServer':
      return code.RestartServer(c, clusterOf(s), a.s);
    default:
      return undefined;
  }
}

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
  const { bounds: _, ...unbounded } = config;
  return {
    'a step is the same without bounds': (a, to, from) =>
      to === from ||
      compare(outcomeOf(code, unbounded, from, a), outcomeOf(code, config, from, a)) === 0,
    'the state machine gets the operation and the time of the log': getsOperationAndTime(
      code,
      config,
    ),
  };
}
