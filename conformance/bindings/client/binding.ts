/** Maps the state and the actions of src/client to spec/client/ClientSessions.tla. */

import {
  actions,
  type Client,
  type ClientAction,
  type ClientModelConfig,
  type Cluster,
  client,
  clientObserver,
  type Entry,
  list,
  type Machine,
  type Message,
  NO_SESSION,
  type ObservedClients,
  type Op,
  type Session,
} from '../../../src/client/index.ts';
import { at, type Model } from '../../../src/core/index.ts';
import {
  type Abstraction,
  asName,
  asNames,
  asNumber,
  asNumbers,
  type Binding,
  ofPart,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../index.ts';
import { sameActions } from '../common/actions.ts';
import { asMap } from '../common/constants.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { observedModel } from '../common/system/model.ts';
import { historyOf, networkOf, processesOf } from '../common/systems.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import { deepModels, runs } from './deep.ts';
import { ACTIONS, type Variable } from './generated.ts';
import { clientOf, clusterOf } from './processes.ts';
import { productionProperties } from './production.ts';

/** Builds the code's configuration from the constants of the specification. */
export function clientConfig(constant: (name: string) => Plain): ClientModelConfig {
  const serials = (name: string): Readonly<Record<string, readonly number[]>> =>
    Object.fromEntries([...asMap(constant(name))].map(([c, numbers]) => [c, asNumbers(numbers)]));
  return {
    clients: asNames(constant('Client')),
    servers: asNames(constant('Server')),
    first: asName(constant('First')),
    window: asNumber(constant('Window')),
    time: asNumbers(constant('Time')),
    timeout: asNumber(constant('Timeout')),
    retries: constant('Retries') === true,
    filters: constant('Filters') === true,
    refuses: constant('Refuses') === true,
    forgetful: asNames(constant('Forgetful')),
    machine: list,
    bounds: {
      writes: serials('Writes'),
      reads: serials('Reads'),
      maxLog: asNumber(constant('MaxLog')),
      electable: asNames(constant('Electable')),
      crashable: asNames(constant('Crashable')),
    },
  };
}

function variables(
  t: Tla,
  { clients, servers }: ClientModelConfig,
): Readonly<Record<Variable, Abstraction<ObservedClients>>> {
  const op = t.cached((x: Op) => t.record(scalarFields(t, x)));
  const withOp = (x: Entry<Op> | Message): TlaValue =>
    t.record({ ...scalarFields(t, x), ...('op' in x && { op: op(x.op) }) });
  const message = t.cached(withOp);
  const entry = t.cached(withOp);
  const log = t.cached((x: readonly Entry<Op>[]) => t.seq(x.map(entry)));
  const session = t.cached((x: Session<number>) =>
    t.record({ ...scalarFields(t, x), responses: recordSet(t, x.responses) }),
  );
  const none = session({ id: NO_SESSION, lowest: 0, responses: [], active: 0 });
  const machine = t.cached((x: Machine<readonly Op[], number>) => {
    const sessions = t.fn(clients, (c) =>
      Object.hasOwn(x.sessions, c) ? session(at(x.sessions, c)) : none,
    );
    return t.record({ time: t.int(x.time), sessions, value: t.seq(x.value.map(op)) });
  });
  const cluster = (read: (s: Cluster) => TlaValue): Abstraction<ObservedClients> =>
    ofPart(clusterOf, read);
  /** Maps one field of every client to a variable, which is a function over the clients. */
  const field = (read: (s: Client) => TlaValue): Abstraction<ObservedClients> =>
    ofPart(processesOf, (all) => t.fn(clients, (c) => read(clientOf(all, c))));
  return {
    log: cluster((s) => log(s.log)),
    leader: cluster((s) => t.model(s.leader)),
    suffix: cluster((s) => log(s.suffix)),
    applied: cluster((s) => t.fn(servers, (x) => t.int(at(s.applied, x)))),
    machine: cluster((s) => t.fn(servers, (x) => machine(at(s.machine, x)))),
    session: field((s) => t.int(s.session)),
    next: field((s) => t.int(s.next)),
    outstanding: field((s) => t.set(s.outstanding.map((o) => t.int(o.serial)))),
    msgs: ofPart(networkOf, (network) => t.set(network.map(message))),
    asked: ofPart(historyOf, (h) => recordSet(t, h.asked)),
    answers: ofPart(historyOf, (h) => recordSet(t, h.answers)),
  };
}

/** The models in spec/client. */
const models = modelsOf('MCClientSessions', [
  { name: 'small', size: 'small' },
  { name: 'atmostonce' },
  { name: 'atleastonce' },
  { name: 'pipelined' },
  { name: 'refuses_small' },
  { name: 'both' },
  { name: 'renewal' },
  { name: 'sessions' },
  { name: 'together' },
  { name: 'interleaved' },
  { name: 'discarded' },
  { name: 'returning' },
  { name: 'lagging' },
  { name: 'walks', walks: { count: 3, depth: 300 } },
  { name: 'filters', size: 'large' },
  { name: 'refuses', size: 'large' },
  { name: 'expiry', size: 'large' },
  { name: 'reads', size: 'large' },
  { name: 'clients', size: 'large' },
  { name: 'both_large', size: 'large' },
  { name: 'deep', size: 'large' },
]);

/** Binds the client protocol. The mutation runner passes a mutant as `assembly` and `code`. */
export function clientBinding(
  assembly: typeof client = client,
  code: typeof actions = actions,
): Binding<ObservedClients, ClientAction, Variable> {
  const binding: Binding<ObservedClients, ClientAction, Variable> = {
    protocol: 'client',
    spec: 'spec/client/MCClientSessions.tla',
    models,
    code: (constant): Model<ObservedClients, ClientAction> =>
      observedModel(assembly, clientConfig(constant), clientObserver),
    refinement: (t, constant) => ({
      variables: variables(t, clientConfig(constant)),
      actions: sameActions(t, ACTIONS),
      properties: productionProperties(code, clientConfig(constant)),
    }),
    source: (name) =>
      name === 'Lose'
        ? { file: 'src/system/network.ts', name: 'lose' }
        : { file: 'src/client/actions.ts', name },
  };
  return withDeepModels(binding, runs, deepModels);
}
