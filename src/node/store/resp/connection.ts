import type { Socket } from 'node:net';
import type { Result } from '../../server/contract/server.ts';
import { STOPPING } from '../../server/requests/gateway.ts';
import {
  type KeyResponse,
  type KvResponse,
  keysOf,
  lengthOf,
  type StoreKeyOp,
  type StoreOp,
  type StoreTransaction,
  type TransactionResponse,
} from '../kv/operations.ts';
import { forbidden } from './access.ts';
import { planOf } from './client-commands.ts';
import { type Client, type Host, misread, type Plan, refuse, type Watched } from './plan.ts';
import * as reply from './replies.ts';
import { type Limits, type Request, RequestReader } from './requests.ts';
import { expectedOf, Transaction } from './transaction.ts';
import { isNothing } from './waits.ts';

/** A Redis client's connection, which turns its commands into operations on the cluster. */

const REFUSAL = refuse(STOPPING, 'CLUSTERDOWN');
const REFUSED = REFUSAL.answer([], 2);

/** A planned command, and its answer once it is known. */
class Command {
  answer: string | undefined;
  private readonly plan: Plan;
  readonly version: reply.Version;
  private readonly responses: KeyResponse[] = [];
  private missing: number;

  constructor(plan: Plan, version: reply.Version) {
    [this.plan, this.version, this.missing] = [plan, version, plan.ops.length];
    if (this.missing === 0 && plan.run === undefined) this.answer = plan.answer([], version);
  }

  /** @param places the indices of the plan's operations that the response covers */
  respond(places: readonly number[], response: KeyResponse | TransactionResponse): void {
    const all = response.type === 'transaction' ? response.responses : places.map(() => response);
    for (const [n, place] of places.entries()) {
      const one = all[n];
      if (one !== undefined) this.responses[place] = one;
    }
    this.missing -= places.length;
    if (this.missing === 0) this.answer ??= this.plan.answer(this.responses, this.version);
  }

  /** Sets the answer directly, without the plan. */
  settle(answer: string): void {
    this.answer ??= answer;
  }

  /**
   * Answers a command whose remaining operations will not be sent. One that spans groups may have
   * run in part.
   */
  abandon(): void {
    this.answer ??=
      this.missing === this.plan.ops.length
        ? REFUSED
        : reply.error('UNKNOWN', 'it was executed in part: this server is stopping');
  }
}

/** The operations of a command that go to one group. */
interface Part {
  readonly command: Command;
  readonly group: number;
  readonly op: StoreKeyOp | StoreTransaction;
  /** The indices of these operations in the command's plan. */
  readonly places: readonly number[];
  /** The length of its keys and values. */
  readonly size: number;
  /** The watched keys. Their marks may still be awaited from an earlier WATCH. */
  readonly watched?: Watched;
}

/** A command that needs several round trips. See `Plan.run`. */
interface Task {
  readonly command: Command;
  run(gone: AbortSignal): Promise<string>;
}

/** Splits a command into one part per group. */
function splitByGroup(
  command: Command,
  plan: Plan,
  { server, waits }: Shared,
): readonly (Part | Task)[] {
  const { run, ops, watched, blocking } = plan;
  const groupOf = (key: string): number => server.groupOf(key);
  if (run !== undefined) return [{ command, run }];
  const [first] = ops;
  if (first === undefined) return [];
  if (blocking !== undefined) {
    const wait = async (gone: AbortSignal): Promise<string> => {
      const result = await waits.perform(first, blocking, gone);
      if (result.type !== 'done') return reply.failureOf(result);
      if (isNothing(result.response) && gone.reason === STOPPING) return REFUSED;
      if (isNothing(result.response)) return reply.noArray(command.version);
      return 'responses' in result.response ? '' : plan.answer([result.response], command.version);
    };
    return [{ command, run: wait }];
  }
  if (watched !== undefined) {
    const size = ops.reduce((sum, op) => sum + lengthOf(op), 0);
    return [
      {
        command,
        group: groupOf(first.key),
        op: { type: 'transaction', ops },
        places: ops.map((_, n) => n),
        size,
        watched,
      },
    ];
  }
  if (ops.length === 1)
    return [{ command, group: groupOf(first.key), op: first, places: [0], size: lengthOf(first) }];
  const places = new Map<number, number[]>();
  for (const [n, { key }] of ops.entries()) {
    const group = groupOf(key);
    const known = places.get(group);
    if (known === undefined) places.set(group, [n]);
    else known.push(n);
  }
  return [...places].map(([group, own]) => {
    const chosen = own.flatMap((n) => ops[n] ?? []);
    const size = chosen.reduce((sum, op) => sum + lengthOf(op), 0);
    const [alone] = chosen;
    const op: Part['op'] =
      alone !== undefined && chosen.length === 1 ? alone : { type: 'transaction', ops: chosen };
    return { command, group, op, places: own, size };
  });
}

/** The limits of one round, in operations and in bytes. A single operation may exceed them. */
const MAX_PARTS = 1000;
const MAX_SIZE = 1_048_576;

/**
 * Takes the leading parts that can be sent as one operation. They must share a group, and a
 * conditional part must come first, because it needs earlier answers.
 */
function nextRound(queue: readonly (Part | Task)[]): readonly Part[] {
  const round: Part[] = [];
  let size = 0;
  for (const part of queue) {
    if ('run' in part || part.group !== (round[0] ?? part).group || round.length === MAX_PARTS)
      break;
    size += part.size;
    if (round.length > 0 && (size > MAX_SIZE || part.watched !== undefined)) break;
    round.push(part);
  }
  return round;
}

function asked({ op, watched }: Part): Part['op'] {
  if (watched === undefined || !('ops' in op)) return op;
  return { type: 'conditional', expected: expectedOf(watched), ops: op.ops };
}

function operationOf(round: readonly Part[]): StoreOp | undefined {
  const [first] = round;
  return round.length === 1 ? first && asked(first) : { type: 'pipeline', ops: round.map(asked) };
}

/**
 * Passes the responses to the commands. Returns the number of completed parts. The remaining parts
 * must be sent again.
 */
function distribute(round: readonly Part[], result: Result<KvResponse>): number {
  if (result.type !== 'done') {
    const answer = reply.failureOf(result);
    for (const { command } of round) command.settle(answer);
    return round.length;
  }
  const { response } = result;
  const all = response.type === 'pipeline' ? response.responses : [response];
  for (const [n, one] of all.entries()) {
    const part = round[n];
    // `done` means that a watched key has changed, which aborts the transaction.
    if (part?.watched !== undefined && one.type === 'done')
      part.command.settle(reply.noArray(part.command.version));
    else part?.command.respond(part.places, one);
  }
  return all.length;
}

/** The limit is above the maximum value, so that an oversized value gets its own error. */
const LIMITS: Limits = { words: 65_536, request: 8_388_608 };
/** Reading pauses while more than this many commands are unanswered. */
const MAX_WAITING = 10_000;
/** Execution pauses while the client has more than this many bytes of answers to read. */
const MAX_UNREAD = 8_388_608;

/** Milliseconds in which a client may finish sending after an error that ends its connection. */
const LINGER = 5000;

/** The state that all connections share. */
export interface Shared extends Host {
  /** Bytes of incomplete requests. */
  held: number;
  readonly maxHeld: number;
  commands: number;
  /** How many clients were disconnected because of `maxHeld`. */
  heldRefusals: number;
  /** Set during a planned stop, which refuses new commands on keys. */
  isStopping: boolean;
  /** When a client last sent something or, during a stop, got an answer. */
  activeAt: number;
}

/**
 * A client's connection. Its commands are executed in order, one round at a time. The commands that
 * arrive during a round are sent together as the next operation, so a read sees all earlier writes.
 */
export class Connection {
  private readonly socket: Socket;
  private readonly shared: Shared;
  private readonly client: Client;
  private readonly reader: RequestReader = new RequestReader(LIMITS);
  /** The unanswered commands in order. `parts` holds their unfinished operations. */
  private commands: Command[] = [];
  private parts: (Part | Task)[] = [];
  private isAsking = false;
  private hasEnded = false;
  /** Set if the server is closing the connection because of an error. */
  private isRefused = false;
  private isAbandoned = false;
  private readonly gone: AbortController = new AbortController();
  private readonly transaction: Transaction;

  constructor(socket: Socket, client: Client, shared: Shared) {
    [this.socket, this.client, this.shared] = [socket, client, shared];
    this.transaction = new Transaction(client, shared);
    socket.setEncoding('latin1');
    socket.on('data', (chunk: string) => this.receive(chunk));
    socket.on('drain', () => this.advance());
    socket.on('end', () => {
      this.hasEnded = true;
      // A closed connection looks the same as a half-closed one, so blocking commands are aborted
      // in both cases.
      this.gone.abort();
      this.advance();
    });
    // 'close' follows.
    socket.on('error', () => {});
    socket.on('close', () => this.forget());
  }

  /** Whether all accepted commands are answered. */
  get isIdle(): boolean {
    return this.parts.length === 0;
  }

  /** Refuses a blocked command, because the server is stopping. */
  unblock(): void {
    this.gone.abort(STOPPING);
  }

  /**
   * Refuses the accepted commands that have not begun, because the server cannot wait for them any
   * longer.
   */
  abandon(): void {
    this.isAbandoned = true;
    this.advance();
  }

  private forget(): void {
    this.gone.abort();
    this.shared.held -= this.reader.held;
    [this.commands, this.parts] = [[], []];
  }

  private receive(chunk: string): void {
    if (this.hasEnded || this.client.isLeaving) return;
    this.shared.activeAt = performance.now();
    const before = this.reader.held;
    const requests = this.reader.push(chunk);
    this.shared.held += this.reader.held - before;
    for (const request of requests) {
      if ('refusal' in request) this.add(this.transaction.keep(misread(request.refusal)));
      else if (isOfBrowser(request)) return void this.socket.destroy();
      else this.take(request);
      if (this.client.isLeaving) break;
    }
    const { error } = this.reader;
    if (error !== undefined && !this.client.isLeaving) this.leave(error);
    else if (this.shared.held > this.shared.maxHeld) {
      this.shared.heldRefusals += 1;
      this.leave(
        `too many incomplete requests wait on this server: at most ${this.shared.maxHeld} bytes`,
      );
    }
    this.advance();
  }

  private leave(message: string): void {
    [this.client.isLeaving, this.isRefused] = [true, true];
    this.add(refuse(message));
  }

  private take(request: Request): void {
    this.shared.commands += 1;
    const { client, shared, transaction } = this;
    const refusal = shared.access && forbidden(request, client);
    if (refusal !== undefined) return this.add(transaction.keep(refusal));
    const bracket = transaction.bracket(request);
    if (bracket !== undefined) return this.add(bracket);
    const plan = this.inOneGroup(planOf(request, client, shared));
    // QUIT is not queued in a transaction.
    this.add(client.isLeaving ? plan : transaction.keep(plan));
  }

  /** Refuses a command on structures whose keys are in different groups. */
  private inOneGroup(plan: Plan): Plan {
    const { server } = this.shared;
    const isAcross = plan.ops.some(
      (op) => 'words' in op && new Set(keysOf(op).map((key) => server.groupOf(key))).size > 1,
    );
    return isAcross ? refuse('the keys are not all in one group', 'CROSSSLOT') : plan;
  }

  private add(wanted: Plan): void {
    const plan =
      this.shared.isStopping && (wanted.ops.length > 0 || wanted.run !== undefined)
        ? REFUSAL
        : wanted;
    const command = new Command(plan, this.client.version);
    this.commands.push(command);
    this.parts.push(...splitByGroup(command, plan, this.shared));
  }

  /** Sends the ready answers, starts the next round, and pauses or resumes reading. */
  private advance(): void {
    if (this.isAbandoned && !this.isAsking)
      for (const { command } of this.parts.splice(0)) command.abandon();
    this.flush();
    const isBehind = this.socket.writableLength > MAX_UNREAD;
    if (!this.isAsking && !isBehind && this.parts.length > 0) this.ask();
    if (isBehind || this.commands.length > MAX_WAITING) this.socket.pause();
    else if (this.socket.isPaused()) this.socket.resume();
    if (this.commands.length === 0 && (this.hasEnded || this.client.isLeaving)) this.close();
  }

  private close(): void {
    const { socket } = this;
    if (this.hasEnded || !this.isRefused) return socket.destroySoon();
    if (socket.writableEnded) return;
    // The client may still be sending, and would get a broken pipe instead of the error.
    socket.end();
    setTimeout(() => socket.destroy(), LINGER).unref();
  }

  private ask(): void {
    const [first] = this.parts;
    if (first !== undefined && 'run' in first) return this.wait(first);
    const round = nextRound(this.parts);
    const op = operationOf(round);
    if (op === undefined) return;
    this.isAsking = true;
    this.shared.server.submit(op, (result) => {
      this.isAsking = false;
      this.parts.splice(0, distribute(round, result));
      this.advance();
    });
  }

  private wait({ command, run }: Task): void {
    this.isAsking = true;
    void run(this.gone.signal).then((answer) => {
      command.settle(answer);
      // The commands behind a refused one must not run, because they may depend on it.
      this.isAbandoned ||= answer === REFUSED;
      this.isAsking = false;
      this.parts.shift();
      this.advance();
    });
  }

  private flush(): void {
    let answers = '';
    let n = 0;
    for (; n < this.commands.length; n++) {
      const answer = this.commands[n]?.answer;
      if (answer === undefined) break;
      answers += answer;
    }
    if (n === 0) return;
    this.commands.splice(0, n);
    if (this.shared.isStopping) this.shared.activeAt = performance.now();
    this.socket.write(answers, 'latin1');
  }
}

/**
 * Detects an HTTP request, with which a web page could make a browser send commands to this port.
 */
function isOfBrowser([word = '']: Request): boolean {
  return /^(post|host:)$/i.test(word);
}
