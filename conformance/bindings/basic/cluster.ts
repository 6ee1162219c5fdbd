/**
 * What the two basic bindings share: a cluster of servers, and its state as the variables of the
 * specification.
 */
import type { Message as PullMessage, State as Server } from '../../../src/basic/pull-raft.ts';
import type { Message as RaftMessage } from '../../../src/basic/raft.ts';
import {
  type Assembly,
  at,
  type Model,
  mapValues,
  moveOf,
  type Outcome,
  type Protocol,
  type System,
  type Tagged,
} from '../../../src/core/index.ts';
import {
  asNames,
  asNumber,
  type BoundModel,
  ofPart,
  type Plain,
  type Refinement,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { rememberingModel } from '../system/model.ts';

type Message = RaftMessage | PullMessage;

/** An input for server i, or its restart. */
export type Action<I> =
  | ({ readonly i: string } & I)
  | { readonly type: 'Restart'; readonly i: string };

export interface Code<S, M, I> {
  Init(id: string, servers: readonly string[]): S;
  Restart(disk: S): S;
  Next(s: S, input: I): Outcome<S, M>;
}

/** The code as a `Protocol`, whose configuration is the list of servers. */
export function protocolOf<S, M, I extends Tagged>(
  code: Code<S, M, I>,
): Protocol<readonly string[], S, I, M, S> {
  return {
    init: (servers, i) => code.Init(i, servers),
    step: (_, __, s, input) => code.Next(s, input),
    // Restart itself picks the fields that survive.
    durable: (s) => s,
    restart: (_, __, s) => code.Restart(s),
  };
}

/** All that a server could try. The guards of the code decide what is enabled. */
export interface Inputs<M, I> {
  /** The inputs that need no message. */
  own(
    servers: readonly string[],
    values: readonly string[],
    indexes: readonly number[],
  ): readonly I[];
  /** The inputs that read this message. */
  of(m: M): readonly I[];
}

/**
 * Builds the system that a model describes. As in the specification, the network is the set of all
 * messages ever sent.
 */
export function cluster<S extends Server, M extends Message, I extends Tagged & { readonly m?: M }>(
  code: Code<S, M, I>,
  inputs: Inputs<M, I>,
  constant: (name: string) => Plain,
): Model<System<S, M>, Action<I>> {
  const servers = asNames(constant('Server'));
  const values = asNames(constant('Value'));
  const maxIndex = asNumber(constant('MaxIndex'));
  const assembly: Assembly<readonly string[], S, I, M, S, Action<I>> = {
    protocol: protocolOf(code),
    network: 'set',
    processes: () => servers,
    actions: () => {
      const own = inputs.own(servers, values, [...Array(maxIndex + 1).keys()]);
      return servers.flatMap((i): readonly Action<I>[] => [
        { type: 'Restart', i },
        ...own.map((input) => ({ ...input, i })),
      ]);
    },
    deliveries: (_, m) => inputs.of(m).map((input) => ({ ...input, i: m.to })),
    move: moveOf,
  };
  const model = rememberingModel(assembly, servers);
  const beyond = new Map<string, readonly Action<I>[]>();
  /** The actions of server i that name the index n and no lower one. */
  const reaching = (i: string, n: number): readonly Action<I>[] => {
    const known = beyond.get(`${i} ${n}`);
    if (known !== undefined) return known;
    const found = inputs
      .own(servers, values, [n])
      .flatMap((input) => ('n' in input ? [{ ...input, i }] : []));
    beyond.set(`${i} ${n}`, found);
    return found;
  };
  return {
    init: () => model.init(),
    actions: (s) => {
      const all = [...model.actions(s)];
      // In a wide model or the explorer, a log can outgrow the bounds.
      for (const i of servers)
        for (let n = maxIndex + 1; n <= at(s.processes, i).log.length; n++)
          all.push(...reaching(i, n));
      return all;
    },
    next: (s, action) => model.next(s, action),
  };
}

/**
 * Names the step of the specification for an action. Its parameters are the server, and then the
 * other server or the command.
 */
export function stepOf(
  t: Tla,
  { type, i, j, m, v }: Tagged & Readonly<{ i: string; j?: string; m?: Message; v?: string }>,
): readonly SpecStep[] {
  const second = j ?? m?.from ?? v;
  return [{ name: type, parameters: (second === undefined ? [i] : [i, second]).map(t.model) }];
}

/**
 * Computes each variable that the specifications share. `ofPart` skips the work if that part of the
 * system has not changed.
 */
export function variables(
  t: Tla,
  servers: readonly string[],
): Refinement<System<Server, Message>, Tagged, string>['variables'] {
  const processes = (s: System<Server, Message>) => s.processes;
  const each = (f: (s: Server) => TlaValue) =>
    ofPart(processes, (all) => t.fn(servers, (i) => f(at(all, i))));
  const entries = t.cached((log: Server['log']) =>
    t.seq(log.map((e) => t.record({ term: t.int(e.term), value: t.model(e.value) }))),
  );
  const field = (x: number | boolean | Server['log']) =>
    typeof x === 'number' ? t.int(x) : typeof x === 'boolean' ? t.bool(x) : entries(x);
  const message = t.cached(({ type, from, to, term, body }: Message) =>
    t.record({
      type: t.str(type),
      from: t.model(from),
      to: t.model(to),
      term: t.int(term),
      body: t.record(mapValues(body, field)),
    }),
  );
  return {
    currentTerm: each((s) => t.int(s.currentTerm)),
    votedFor: each((s) => t.model(s.votedFor ?? 'Nil')),
    log: each((s) => entries(s.log)),
    state: each((s) => t.str(s.state)),
    votesGranted: each((s) => t.set(s.votesGranted.map(t.model))),
    commitIndex: each((s) => t.int(s.commitIndex)),
    lastApplied: each((s) => t.int(s.lastApplied)),
    matchIndex: each((s) => t.fn(servers, (j) => t.int(at(s.matchIndex, j)))),
    msgs: ofPart(
      (s: System<Server, Message>) => s.network,
      (network) => t.set(network.map(message)),
    ),
  };
}

/**
 * Lists the configurations spec/basic/models/MODULE_NAME.cfg. The named ones are searched
 * completely, and two larger ones at random.
 */
export function models(module: string, names: readonly string[]): readonly BoundModel[] {
  const walks = { count: 2, depth: 120, rare: ['Restart', 'Timeout'] };
  return [
    ...names.map(
      (name): BoundModel => ({ name, config: `models/${module}_${name}.cfg`, size: 'default' }),
    ),
    ...['walks', 'walks_even'].map(
      (name): BoundModel => ({
        name,
        config: `models/${module}_${name}.cfg`,
        size: 'walks',
        walks,
      }),
    ),
  ];
}
