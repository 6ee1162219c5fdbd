import type { Reply } from '../../src/client/index.ts';
import type { Result, Server, SessionRequest } from '../../src/node/server/server.ts';
import type { Machines } from '../../src/node/server/simulation/machines.ts';
import type { KeyOp, KvOp, KvResponse } from '../../src/node/store/kv/operations.ts';
import type { Random } from '../../src/replica/random.ts';
import type { Operation } from '../linearizability/index.ts';

/** Clients of the simulated servers. Each does one operation after another, and all of them together keep a record of what they saw. */

export type KvServer = Server<KvOp, KvResponse>;

/** An operation that was asked for; it has no answer until there is one. */
interface Asked {
  readonly client: string;
  readonly op: KeyOp;
  readonly asked: number;
  answer?: { readonly at: number; readonly response: KvResponse };
  /** It did not happen: the server has said so. */
  isVoid?: true;
}

/** How busy the clients are, and with what. */
interface Work {
  readonly count: number;
  /** So many more only read, each at a server of its own. */
  readonly readers?: number;
  /** The keys of each group. */
  readonly keys: readonly (readonly string[])[];
  /** Milliseconds between two operations of a client, at most. */
  readonly pause: number;
}

/** The session of a client that keeps one. */
interface Session {
  /** Sessions are for one name each. */
  readonly client: string;
  readonly id: number;
  readonly serial: number;
}

interface Client {
  readonly name: string;
  readonly group: number;
  /** It keeps a session of its own, and asks again until it knows; otherwise a server does that for it, as long as it has patience. */
  readonly insists: boolean;
  readonly isReader?: boolean;
  session: Session | undefined;
  sessions: number;
  server: string;
  /** What it waits for; an answer to anything else comes too late. */
  waiting: Asked | undefined;
  /** Counts what it has asked servers for. */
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
    for (const client of this.clients) this.later(client);
  }

  /** What the clients saw. */
  get history(): readonly Operation<KeyOp, KvResponse>[] {
    return this.record.filter((o) => o.isVoid === undefined);
  }

  /** How many wait for an answer. */
  get waiting(): number {
    return this.clients.filter((c) => c.waiting !== undefined).length;
  }

  /** No client begins anything more. */
  end(): void {
    this.isOver = true;
  }

  /** Reads every key once, after all else: what was answered has to be there. */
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

  /** A server has ended: whoever waits for it will hear nothing. */
  ended(server: string): void {
    for (const client of this.clients) if (client.waiting !== undefined && client.server === server) this.silence(client, client.waiting);
  }

  private client(name: string, group: number, insists: boolean): Client {
    return { name, group, insists, session: undefined, sessions: 0, server: this.anyServer(), waiting: undefined, asked: 0 };
  }

  private anyServer(): string {
    const { names } = this.machines;
    return names[this.random.below(names.length)] ?? '';
  }

  private later(client: Client): void {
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

  /** What is written is always another value, so that whoever reads it knows who wrote it. */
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

  /** Asks the client's server, or, while there is none, another one a little later. */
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
      if (!client.insists || asked.op.type === 'get') server.submit(asked.op, (result) => isInTime() && this.heard(client, asked, result));
      else server.request(client.group, requestOf(client, asked), (result) => isInTime() && this.replied(client, asked, session, result));
    });
  }

  /** The server keeps the session: it says what is known of the operation. */
  private heard(client: Client, asked: Asked, result: Result<KvResponse>): void {
    if (result.type === 'done') this.answer(client, asked, result.response);
    else if (client.insists) this.silence(client, asked);
    else this.giveUp(client, asked, result.type === 'timeout');
  }

  /** An answer to a client with a session: without one it asks again, under the same number, until it has one. */
  private replied(client: Client, asked: Asked, session: Session | undefined, result: Result<Reply<KvResponse>>): void {
    if (result.type !== 'done') return this.silence(client, asked);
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

  /** Who asks again asks a server that knows of a leader, if there is one: others may have left the group, and not know that. */
  private silence(client: Client, asked: Asked): void {
    if (!client.insists) return this.giveUp(client, asked, false);
    const { machines, random } = this;
    const able = machines.names.filter((name) => machines.process(name)?.status().groups[client.group]?.leader !== undefined);
    client.server = able[random.below(able.length)] ?? this.anyServer();
    this.ask(client, asked);
  }

  private answer(client: Client, asked: Asked, response: KvResponse): void {
    asked.answer = { at: ++this.moment, response };
    client.waiting = undefined;
    this.answered += 1;
    this.later(client);
  }

  /** @param isVoid is it known that the operation was not executed, and will not be? */
  private giveUp(client: Client, asked: Asked, isVoid: boolean): void {
    if (isVoid) asked.isVoid = true;
    client.waiting = undefined;
    client.server = this.anyServer();
    this.unanswered += 1;
    this.later(client);
  }
}

/** Registers where the client has no session, or asks for the operation under the session's next number. */
function requestOf({ name, sessions, session }: Client, { op }: Asked): SessionRequest<KvOp> {
  if (session === undefined) return { client: `${name}.${sessions}` };
  const { client, id, serial } = session;
  return { client, command: { session: id, serial, lowest: serial, op } };
}

const CHANGES = ['AddLearner', 'AddServer', 'RemoveServer', 'TransferLeadership', 'ChangeVoters'] as const;

/** Whoever looks after the cluster: changes its members, and hands over the leadership, at the worst moments. What a protocol does not have it refuses. */
export class Operators {
  private readonly machines: Machines<KvServer>;
  private readonly pause: number;
  private readonly groups: number;
  private readonly random: Random;
  private readonly say: (text: string) => void;
  private isOver = false;

  /** @param pause milliseconds between two changes, at most; 0: there are none */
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
      // Whoever does not lead refuses; so all are asked.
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
