import type { Reply } from '../../../src/client/index.ts';
import { asGiven } from '../../../src/core/assert.ts';
import { read } from '../../../src/core/index.ts';
import type { Result, Server, SessionRequest } from '../../../src/node/server/contract/server.ts';
import type { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { Store } from '../../../src/node/store/kv/data/store.ts';
import { formats } from '../../../src/node/store/kv/formats.ts';
import { keyStore } from '../../../src/node/store/kv/key-store.ts';
import type { KeyOp, KvResponse, StoreOp } from '../../../src/node/store/kv/operations.ts';
import type { Random } from '../../../src/replica/random.ts';
import { judgeHistory, violationText } from '../linearizability/index.ts';
import { keyValueModel } from '../linearizability/key-value.ts';
import { isEqual } from './checks/disk.ts';
import { Violation } from './checks/findings.ts';
import type { Call, Subject } from './checks/replay.ts';
import {
  anyOf,
  type Cluster,
  countRead,
  deposedIn,
  groupAt,
  leadersOf,
  type Node,
  type Workload,
} from './cluster.ts';

/**
 * Simulated clients of the key-value store. Each client runs one operation at a time, and all
 * operations are recorded in one history.
 */

/** The limit of the linearizability search, per key. */
const MAX_CONFIGURATIONS = 50_000;
const RETRY_MS = 10;

type Op = KeyOp | Extract<StoreOp, { readonly type: 'put' }>;

/**
 * The key that expires beside this one, in the same group. Only the `Replay` judges it, because the
 * history's model has no time.
 */
const expiring = (key: string): string => `${key}-expires`;

/** Version 1 of the store knows only the first log format, which has no expiry. */
export function storeSubject(keys: readonly string[]): Subject<Store, StoreOp, KvResponse> {
  const decode = (x: unknown, version: number): StoreOp | undefined => {
    const op = keyStore.decode(x);
    return op && formats.of(op) <= version
      ? withExtras(op, read.peek(x, 'ticket'), read.peek(x, 'padding'))
      : undefined;
  };
  const all = [...keys, ...keys.map(expiring)];
  return {
    lastVersion: formats.latest,
    app: (latest) => ({
      ...keyStore,
      decode: (x) => decode(x, latest),
      formats: { ...formats, latest },
    }),
    contents: (value, time) =>
      Object.fromEntries(
        all.map((key) => [key, keyStore.machine.query(value, { type: 'get', key }, time)]),
      ),
    tickets: (op) => [Number(read.peek(op, 'ticket'))],
    results: (response) => [response],
  };
}

function withExtras<O>(op: O, ticket: unknown, padding: unknown): O {
  return { ...op, ticket, padding };
}

/** A recorded operation. `answer` is set when the answer arrives. */
interface Asked {
  readonly client: string;
  readonly op: Op;
  readonly asked: number;
  readonly call: Call;
  /** The operation with its ticket and its padding. */
  readonly sent: Op;
  answer?: { readonly at: number; readonly response: KvResponse };
  /** Set if the server has confirmed that the operation was not executed. */
  isVoid?: true;
}

/** The state of a client's own session. */
interface Session {
  /** The client name that was registered. Each new session uses a new name. */
  readonly client: string;
  readonly id: number;
  readonly serial: number;
}

interface Client {
  readonly name: string;
  readonly group: number;
  /**
   * If true, the client has its own session and retries until it gets an answer. Otherwise the
   * server retries for it until a timeout.
   */
  readonly ownsSession: boolean;
  /** If true, the client leaves after one operation. */
  readonly isProbe?: boolean;
  /** Called when an operation has ended. */
  readonly done?: (isAnswered: boolean) => void;
  session: Session | undefined;
  sessions: number;
  server: string;
  /** The operation in progress. Answers to any other operation are ignored. */
  waiting: Asked | undefined;
  /** Counts the client's requests, so that replies to earlier ones can be ignored. */
  asked: number;
}

export class Clients implements Workload {
  answered = 0;
  unanswered = 0;
  private readonly record: Asked[] = [];
  private readonly clients: Client[];
  private readonly cluster: Cluster;
  private readonly machines: Machines<Node>;
  private readonly random: Random;
  /** The keys of each group. */
  private readonly keys: readonly (readonly string[])[];
  private moment = 0;
  private values = 0;
  private isOver = false;

  constructor(cluster: Cluster, keys: readonly (readonly string[])[]) {
    [this.cluster, this.machines, this.keys] = [cluster, cluster.machines, keys];
    this.random = cluster.random('clients');
    const length = cluster.mix.nodes + keys.length;
    this.clients = Array.from({ length }, (_, n) =>
      this.client(`c${n + 1}`, n % keys.length, n % 3 === 0),
    );
    for (const client of this.clients) this.scheduleNext(client);
  }

  judge(): boolean {
    const keys = this.keys.flat();
    const history = this.record.flatMap(({ op, ...o }) =>
      o.isVoid || op.type === 'put' || !keys.includes(op.key) ? [] : { ...o, op },
    );
    const { violations, incomplete } = judgeHistory(keyValueModel, history, {
      limit: MAX_CONFIGURATIONS,
    });
    const [first] = violations;
    if (first !== undefined) throw new Violation('safety', 'Linearizable', violationText(first));
    return incomplete.length === 0;
  }

  probe(
    server: string,
    group: number,
    kind: 'read' | 'write',
    key: string = this.anyOp(group).key,
  ): void {
    if (this.isOver || this.machines.process(server) === undefined) return;
    const client = {
      ...this.client(`p${this.clients.length + 1}`, group, false),
      server,
      isProbe: true,
    };
    this.clients.push(client);
    this.begin(
      client,
      kind === 'read'
        ? { type: 'get', key }
        : { type: 'set', key, value: String(++this.values * 1000) },
    );
  }

  writeLarge(server: string, padding: string, done: (isAnswered: boolean) => void): void {
    const name = `p${this.clients.length + 1}`;
    const client: Client = { ...this.client(name, 0, false), server, isProbe: true, done };
    this.clients.push(client);
    const { key } = this.anyOp(0);
    this.begin(client, { type: 'set', key, value: String(++this.values * 1000) }, padding);
  }

  /** The number of clients that are waiting for an answer. */
  get waiting(): number {
    return this.clients.filter((c) => c.waiting !== undefined).length;
  }

  /** Stops the clients from starting new operations. */
  end(): void {
    this.isOver = true;
  }

  /** Reads every key once at the end, so that a lost write shows up in the history. */
  readAll(): void {
    this.isOver = true;
    this.keys.forEach((keys, group) => {
      for (const key of keys) {
        const client = this.client(`last${this.clients.length + 1}`, group, true);
        this.clients.push(client);
        this.begin(client, { type: 'get', key });
      }
    });
  }

  /** Tells the clients that are waiting for a stopped server that no answer will come. */
  ended(server: string): void {
    for (const client of this.clients)
      if (client.waiting !== undefined && client.server === server)
        this.onNoAnswer(client, client.waiting);
  }

  private client(name: string, group: number, ownsSession: boolean): Client {
    return {
      name,
      group,
      ownsSession,
      session: undefined,
      sessions: 0,
      server: this.anyServer(),
      waiting: undefined,
      asked: 0,
    };
  }

  private anyServer(): string {
    return anyOf(this.machines.names, this.random) ?? '';
  }

  private scheduleNext(client: Client): void {
    if (client.isProbe === true) return;
    this.machines.after(this.random.between(0, this.cluster.mix.pause), () => {
      if (!this.isOver) this.begin(client, this.anyOp(client.group));
    });
  }

  private begin(client: Client, op: Op, padding?: string): void {
    const call = this.cluster.replayOf(client.group).begin(client.name);
    const sent = withExtras(
      op,
      call.ticket,
      op.type === 'get' ? '' : (padding ?? this.paddingFor(client, call)),
    );
    const asked: Asked = { client: client.name, op, asked: ++this.moment, call, sent };
    client.waiting = asked;
    this.record.push(asked);
    this.ask(client, asked);
  }

  /**
   * A client with its own session sends no large command, because its own retries would count as
   * needless copies.
   */
  private paddingFor({ ownsSession }: Client, { ticket }: Call): string {
    const { padding, mix } = this.cluster;
    return padding === undefined || ownsSession
      ? ' '.repeat(ticket % 5 === 0 ? mix.padding : 0)
      : padding();
  }

  /**
   * Picks a random operation. Every written value is unique, so a read identifies the write that it
   * saw.
   */
  private anyOp(group: number): Op {
    const { random } = this;
    const keys = this.keys[group] ?? [];
    const key = anyOf(keys, random) ?? '';
    this.values += 1;
    const value = String(this.values * 1000);
    const kind = random.below(10);
    if (this.cluster.mix.hasExpiry && random.chance(0.4)) {
      const due = { after: 1 + random.below(this.cluster.mix.pause) };
      return kind < 6
        ? { type: 'get', key: expiring(keys[0] ?? '') }
        : { type: 'put', key: expiring(keys[0] ?? ''), value, due };
    }
    if (kind < 4) return { type: 'get', key };
    if (kind < 6)
      return {
        type: 'set',
        key,
        value,
        ...(random.chance(0.2) ? { when: 'absent' as const } : {}),
      };
    if (kind < 8) return { type: 'increment', key, by: 1 };
    const expected = random.chance(0.1) ? null : String(random.below(this.values) * 1000);
    return kind === 8 ? { type: 'compareAndSet', key, expected, value } : { type: 'delete', key };
  }

  /**
   * Sends the operation to the client's server. If that server is down, tries a random one a little
   * later.
   */
  private ask(client: Client, asked: Asked): void {
    if (this.machines.process(client.server) === undefined) {
      this.machines.after(RETRY_MS, () => {
        client.server = this.anyServer();
        if (client.waiting === asked) this.ask(client, asked);
      });
      return;
    }
    client.asked += 1;
    const { asked: turn, session } = client;
    const isInTime = (): boolean => client.asked === turn && client.waiting === asked;
    this.machines.tell(client.server, (node) => {
      const server = asGiven<Server<Op, KvResponse>>(node.server);
      if (asked.op.type === 'get') countRead(this.cluster, client.group, client.server);
      if (!client.ownsSession || asked.op.type === 'get')
        server.submit(asked.sent, (result) => isInTime() && this.onResult(client, asked, result));
      else
        server.request(
          client.group,
          requestOf(client, asked),
          (result) => isInTime() && this.onReply(client, asked, session, result),
        );
    });
  }

  /** Handles the result of an operation whose session the server manages. */
  private onResult(client: Client, asked: Asked, result: Result<KvResponse>): void {
    if (result.type === 'done') this.answer(client, asked, result.response);
    else if (client.ownsSession) this.onNoAnswer(client, asked);
    else this.giveUp(client, asked, result.type === 'timeout');
  }

  /**
   * Handles a reply for a client with its own session. After a failure, the client retries with the
   * same serial number.
   */
  private onReply(
    client: Client,
    asked: Asked,
    session: Session | undefined,
    result: Result<Reply<KvResponse>>,
  ): void {
    if (result.type !== 'done') return this.onNoAnswer(client, asked);
    const { response: reply } = result;
    switch (reply.type) {
      case 'RegisterReply':
        client.session = { client: reply.client, id: reply.session, serial: 1 };
        return this.ask(client, asked);
      case 'Answer':
        if (session !== undefined) client.session = { ...session, serial: session.serial + 1 };
        return this.answer(client, asked, reply.response);
      case 'SessionExpired':
        client.session = undefined;
        client.sessions += 1;
        return this.giveUp(client, asked, false);
    }
  }

  /**
   * Gives up or retries. A retry prefers a server that knows the newest leader, because the others
   * may have been removed without knowing it.
   */
  private onNoAnswer(client: Client, asked: Asked): void {
    if (!client.ownsSession) return this.giveUp(client, asked, false);
    const { machines, random } = this;
    const [newest] = leadersOf(machines, client.group);
    const leaderAt = (name: string): string | undefined =>
      groupAt(this.cluster, name, client.group)?.loop.status().leader;
    const withLeader = machines.names.filter((name) => leaderAt(name) === newest?.name);
    client.server = anyOf(withLeader, random) ?? this.anyServer();
    // Without a pause, a command that is refused during an upgrade would be repeated thousands of
    // times.
    const turn = ++client.asked;
    machines.after(RETRY_MS, () => void (client.asked === turn && this.ask(client, asked)));
  }

  private answer(client: Client, asked: Asked, response: KvResponse): void {
    asked.answer = { at: ++this.moment, response };
    client.waiting = undefined;
    this.answered += 1;
    const { op, call } = asked;
    if (op.type === 'get') call.read((contents) => isEqual(read.peek(contents, op.key), response));
    else {
      call.wrote((result) => isEqual(result, response));
      for (const name of deposedIn(this.cluster, client.group))
        this.probe(name, client.group, 'read', op.key);
    }
    client.done?.(true);
    this.scheduleNext(client);
  }

  /** @param isVoid true if the operation was not executed and never will be */
  private giveUp(client: Client, asked: Asked, isVoid: boolean): void {
    if (isVoid) {
      asked.isVoid = true;
      asked.call.refused();
    }
    client.waiting = undefined;
    client.server = this.anyServer();
    this.unanswered += 1;
    client.done?.(false);
    this.scheduleNext(client);
  }
}

/**
 * Builds the next request: a registration if the client has no session, and otherwise the command
 * with its serial number.
 */
function requestOf({ name, sessions, session }: Client, { sent: op }: Asked): SessionRequest<Op> {
  if (session === undefined) return { client: `${name}.${sessions}` };
  const { client, id, serial } = session;
  return { client, command: { session: id, serial, lowest: serial, op } };
}
