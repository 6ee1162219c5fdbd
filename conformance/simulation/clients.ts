import type { Reply } from '../../src/client/index.ts';
import type { Result, Server, SessionRequest } from '../../src/node/server/server.ts';
import type { Machines } from '../../src/node/server/simulation/machines.ts';
import type { KeyOp, KvOp, KvResponse } from '../../src/node/store/kv/operations.ts';
import type { Random } from '../../src/replica/random.ts';
import type { Operation } from '../linearizability/index.ts';

/** Simulated clients and operators. Each client runs one operation at a time, and all operations are recorded in one history. */

export type KvServer = Server<KvOp, KvResponse>;

/** A recorded operation. `answer` is set when the answer arrives. */
interface Asked {
  readonly client: string;
  readonly op: KeyOp;
  readonly asked: number;
  answer?: { readonly at: number; readonly response: KvResponse };
  /** Set if the server has confirmed that the operation was not executed. */
  isVoid?: true;
}

/** The workload of the clients. */
interface Work {
  readonly count: number;
  /** The number of additional read-only clients. Each starts at a different server. */
  readonly readers?: number;
  /** The keys of each group. */
  readonly keys: readonly (readonly string[])[];
  /** The maximum pause between two operations of a client, in milliseconds. */
  readonly pause: number;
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
  /** If true, the client has its own session and retries until it gets an answer. Otherwise the server retries for it until a timeout. */
  readonly ownsSession: boolean;
  readonly isReader?: boolean;
  session: Session | undefined;
  sessions: number;
  server: string;
  /** The operation in progress. Answers to any other operation are ignored. */
  waiting: Asked | undefined;
  /** Counts the client's requests, so that replies to earlier ones can be ignored. */
  asked: number;
}

export class Clients {
  answered = 0;
  unanswered = 0;
  private readonly record: Asked[] = [];
  private readonly clients: Client[];
  private readonly machines: Machines<KvServer>;
  private readonly random: Random;
  private readonly work: Work;
  private moment = 0;
  private values = 0;
  private isOver = false;

  constructor(machines: Machines<KvServer>, work: Work, random: Random) {
    [this.machines, this.work, this.random] = [machines, work, random];
    this.clients = Array.from({ length: work.count }, (_, n) => this.client(`c${n + 1}`, n % work.keys.length, n % 3 === 0));
    const { names } = machines;
    for (let n = 0; n < (work.readers ?? 0); n++) {
      const server = names[n % names.length] ?? '';
      this.clients.push({ ...this.client(`r${n + 1}`, n % work.keys.length, false), server, isReader: true });
    }
    for (const client of this.clients) this.scheduleNext(client);
  }

  /** The operations that took effect or may have. */
  get history(): readonly Operation<KeyOp, KvResponse>[] {
    return this.record.filter((o) => o.isVoid === undefined);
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
    this.work.keys.forEach((keys, group) => {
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
      if (client.waiting !== undefined && client.server === server) this.onNoAnswer(client, client.waiting);
  }

  private client(name: string, group: number, ownsSession: boolean): Client {
    return { name, group, ownsSession, session: undefined, sessions: 0, server: this.anyServer(), waiting: undefined, asked: 0 };
  }

  private anyServer(): string {
    const { names } = this.machines;
    return names[this.random.below(names.length)] ?? '';
  }

  private scheduleNext(client: Client): void {
    this.machines.after(this.random.between(0, this.work.pause), () => {
      if (this.isOver) return;
      const op = this.anyOp(client.group);
      this.begin(client, client.isReader === true ? { type: 'get', key: op.key } : op);
    });
  }

  private begin(client: Client, op: KeyOp): void {
    const asked: Asked = { client: client.name, op, asked: ++this.moment };
    client.waiting = asked;
    this.record.push(asked);
    this.ask(client, asked);
  }

  /** Picks a random operation. Every written value is unique, so a read identifies the write that it saw. */
  private anyOp(group: number): KeyOp {
    const { random } = this;
    const keys = this.work.keys[group] ?? [];
    const key = keys[random.below(keys.length)] ?? '';
    this.values += 1;
    const value = String(this.values * 1000);
    const kind = random.below(10);
    if (kind < 4) return { type: 'get', key };
    if (kind < 6) return { type: 'set', key, value, ...(random.chance(0.2) ? { when: 'absent' as const } : {}) };
    if (kind < 8) return { type: 'increment', key, by: 1 };
    const expected = random.chance(0.1) ? null : String(random.below(this.values) * 1000);
    return kind === 8 ? { type: 'compareAndSet', key, expected, value } : { type: 'delete', key };
  }

  /** Sends the operation to the client's server. If that server is down, tries a random one a little later. */
  private ask(client: Client, asked: Asked): void {
    if (this.machines.process(client.server) === undefined) {
      this.machines.after(10, () => {
        client.server = this.anyServer();
        if (client.waiting === asked) this.ask(client, asked);
      });
      return;
    }
    client.asked += 1;
    const { asked: turn, session } = client;
    const isInTime = (): boolean => client.asked === turn && client.waiting === asked;
    this.machines.tell(client.server, (server) => {
      if (!client.ownsSession || asked.op.type === 'get')
        server.submit(asked.op, (result) => isInTime() && this.onResult(client, asked, result));
      else server.request(client.group, requestOf(client, asked), (result) => isInTime() && this.onReply(client, asked, session, result));
    });
  }

  /** Handles the result of an operation whose session the server manages. */
  private onResult(client: Client, asked: Asked, result: Result<KvResponse>): void {
    if (result.type === 'done') this.answer(client, asked, result.response);
    else if (client.ownsSession) this.onNoAnswer(client, asked);
    else this.giveUp(client, asked, result.type === 'timeout');
  }

  /** Handles a reply for a client with its own session. After a failure, the client retries with the same serial number. */
  private onReply(client: Client, asked: Asked, session: Session | undefined, result: Result<Reply<KvResponse>>): void {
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

  /** Gives up or retries. A retry prefers a server that knows a leader, because the others may have been removed without knowing it. */
  private onNoAnswer(client: Client, asked: Asked): void {
    if (!client.ownsSession) return this.giveUp(client, asked, false);
    const { machines, random } = this;
    const withLeader = machines.names.filter((name) => machines.process(name)?.status().groups[client.group]?.leader !== undefined);
    client.server = withLeader[random.below(withLeader.length)] ?? this.anyServer();
    this.ask(client, asked);
  }

  private answer(client: Client, asked: Asked, response: KvResponse): void {
    asked.answer = { at: ++this.moment, response };
    client.waiting = undefined;
    this.answered += 1;
    this.scheduleNext(client);
  }

  /** @param isVoid true if the operation was not executed and never will be */
  private giveUp(client: Client, asked: Asked, isVoid: boolean): void {
    if (isVoid) asked.isVoid = true;
    client.waiting = undefined;
    client.server = this.anyServer();
    this.unanswered += 1;
    this.scheduleNext(client);
  }
}

/** Builds the next request: a registration if the client has no session, and otherwise the command with its serial number. */
function requestOf({ name, sessions, session }: Client, { op }: Asked): SessionRequest<KvOp> {
  if (session === undefined) return { client: `${name}.${sessions}` };
  const { client, id, serial } = session;
  return { client, command: { session: id, serial, lowest: serial, op } };
}

const CHANGES = ['AddLearner', 'AddServer', 'RemoveServer', 'TransferLeadership', 'ChangeVoters'] as const;

/** Simulated operators, who change the members and transfer the leadership at random times. A protocol refuses changes that it lacks. */
export class Operators {
  private readonly machines: Machines<KvServer>;
  private readonly pause: number;
  private readonly groups: number;
  private readonly random: Random;
  private readonly say: (text: string) => void;
  private isOver = false;

  /** @param pause the maximum time between two changes, in milliseconds; 0 disables changes */
  constructor(machines: Machines<KvServer>, pause: number, groups: number, random: Random, say: (text: string) => void) {
    [this.machines, this.pause, this.groups, this.random, this.say] = [machines, pause, groups, random, say];
    if (pause > 0) this.next();
  }

  end(): void {
    this.isOver = true;
  }

  private next(): void {
    const { machines, random } = this;
    machines.after(random.between(0, this.pause), () => {
      if (this.isOver) return;
      const { names } = machines;
      const j = names[random.below(names.length)] ?? '';
      const type = random.pick(CHANGES);
      const change = type === 'ChangeVoters' ? { type, voters: names.filter(() => random.below(3) > 0) } : { type, j };
      const group = random.below(this.groups);
      // Only the leader accepts a change, so every server is asked.
      for (const name of names) {
        machines.tell(name, (server) =>
          server.change(group, change, (refusal) => {
            if (refusal === undefined) this.say(`${name} takes the change ${type} ${'voters' in change ? change.voters.join(', ') : j}`);
          }),
        );
      }
      this.next();
    });
  }
}
