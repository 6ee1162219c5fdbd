import type { Socket } from 'node:net';
import type { Result, Server } from '../../server/server.ts';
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

/** A connection of a client, the commands of it that are being done, and what is asked of the cluster for them. */

/** A command that has been planned, and its answer as soon as there is one. */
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

  /** @param places which of the operations of the plan the response is to */
  respond(places: readonly number[], response: KeyResponse | TransactionResponse): void {
    const all = response.type === 'transaction' ? response.responses : places.map(() => response);
    for (const [n, place] of places.entries()) {
      const one = all[n];
      if (one !== undefined) this.responses[place] = one;
    }
    this.missing -= places.length;
    if (this.missing === 0) this.answer ??= this.plan.answer(this.responses, this.version);
  }

  /** It has this answer, whatever its plan would make of responses. */
  settle(answer: string): void {
    this.answer ??= answer;
  }

  /** A transaction was not done, as the keys that it watches have changed. */
  lapse(): void {
    this.answer ??= reply.noArray(this.version);
  }
}

/** What is asked of one group for a command. */
interface Part {
  readonly command: Command;
  readonly group: number;
  readonly op: StoreKeyOp | StoreTransaction;
  /** Which of the operations of the command's plan these are. */
  readonly places: readonly number[];
  /** The length of its keys and values. */
  readonly size: number;
  /** The marks that are expected, for which something may have been asked before that has no answer yet. */
  readonly watched?: Watched;
}

/** What is done for a command by somebody who asks for more than one thing: see `Plan`. */
interface Errand {
  readonly command: Command;
  run(gone: AbortSignal): Promise<string>;
}

/** The parts of a command: one for each group that has some of its keys. */
function partsOf(command: Command, plan: Plan, { server, waits }: Shared): readonly (Part | Errand)[] {
  const { run, ops, watched, patience } = plan;
  const groupOf = (key: string): number => server.groupOf(key);
  if (run !== undefined) return [{ command, run }];
  const [first] = ops;
  if (first === undefined) return [];
  if (patience !== undefined) {
    const wait = async (gone: AbortSignal): Promise<string> => {
      const result = await waits.perform(first, patience, gone);
      if (result.type !== 'done') return reply.failureOf(result);
      if (isNothing(result.response)) return reply.noArray(command.version);
      return 'responses' in result.response ? '' : plan.answer([result.response], command.version);
    };
    return [{ command, run: wait }];
  }
  if (watched !== undefined) {
    const size = ops.reduce((sum, op) => sum + lengthOf(op), 0);
    return [{ command, group: groupOf(first.key), op: { type: 'transaction', ops }, places: ops.map((_, n) => n), size, watched }];
  }
  if (ops.length === 1) return [{ command, group: groupOf(first.key), op: first, places: [0], size: lengthOf(first) }];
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
    const op: Part['op'] = alone !== undefined && chosen.length === 1 ? alone : { type: 'transaction', ops: chosen };
    return { command, group, op, places: own, size };
  });
}

/** One round: so many operations, and so many bytes, unless there is only one. */
const MAX_PARTS = 1000;
const MAX_SIZE = 1_048_576;

/** The parts at the head of the queue that can be one operation: those of one group, and none whose condition depends on an answer that is missing. */
function nextRound(queue: readonly (Part | Errand)[]): readonly Part[] {
  const round: Part[] = [];
  let size = 0;
  for (const part of queue) {
    if ('run' in part || part.group !== (round[0] ?? part).group || round.length === MAX_PARTS) break;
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

/** Gives the commands their responses. Returns how many parts of the round are done; those after them have to be asked for again. */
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
    if (part?.watched !== undefined && one.type === 'done') part.command.lapse();
    else part?.command.respond(part.places, one);
  }
  return all.length;
}

/** A word may be longer than a value: what is refused has an answer, and the connection goes on. */
const LIMITS: Limits = { words: 65_536, request: 8_388_608 };
/** So many commands may wait before no more are read. */
const MAX_WAITING = 10_000;
/** So many bytes of answers may wait to be read by the client before nothing more is done for it. */
const MAX_UNREAD = 8_388_608;

/** Milliseconds in which a client may finish sending after an error that ends its connection. */
const LINGER = 5000;

/** What all connections share. */
export interface Shared extends Host {
  readonly server: Server<StoreOp, KvResponse>;
  /** Bytes of incomplete requests. */
  held: number;
  readonly maxHeld: number;
  commands: number;
}

/**
 * A client's connection. Its commands are done in their order: what has come in while others were on their way is asked for as one operation,
 * when those are done. So a later command never happens before an earlier one, and a read sees the writes before it.
 */
export class Connection {
  private readonly socket: Socket;
  private readonly shared: Shared;
  private readonly client: Client;
  private readonly reader: RequestReader = new RequestReader(LIMITS);
  /** Commands that the client has no answer to, in their order, and what is to be asked for them. */
  private commands: Command[] = [];
  private parts: (Part | Errand)[] = [];
  private isAsking = false;
  private hasEnded = false;
  /** The server ends the connection with an error. */
  private isRefused = false;
  private readonly gone: AbortController = new AbortController();
  private readonly transaction: Transaction;

  constructor(socket: Socket, client: Client, shared: Shared) {
    [this.socket, this.client, this.shared] = [socket, client, shared];
    this.transaction = new Transaction(client, shared, (key) => shared.server.groupOf(key));
    socket.setEncoding('latin1');
    socket.on('data', (chunk: string) => this.receive(chunk));
    socket.on('drain', () => this.advance());
    socket.on('end', () => {
      this.hasEnded = true;
      // Who has closed the connection, and who has only said all it wants to say, look the same. Neither waits for what may come some day.
      this.gone.abort();
      this.advance();
    });
    // 'close' follows.
    socket.on('error', () => {});
    socket.on('close', () => this.forget());
  }

  private forget(): void {
    this.gone.abort();
    this.shared.held -= this.reader.held;
    [this.commands, this.parts] = [[], []];
  }

  private receive(chunk: string): void {
    if (this.hasEnded || this.client.isLeaving) return;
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
    else if (this.shared.held > this.shared.maxHeld)
      this.leave(`too many incomplete requests wait on this server: at most ${this.shared.maxHeld} bytes`);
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
    // Who leaves does not wait for the end of a transaction.
    this.add(client.isLeaving ? plan : transaction.keep(plan));
  }

  /** A command that moves something from one key to another needs both in one group. */
  private inOneGroup(plan: Plan): Plan {
    const { server } = this.shared;
    const isAcross = plan.ops.some((op) => 'words' in op && new Set(keysOf(op).map((key) => server.groupOf(key))).size > 1);
    return isAcross ? refuse('the keys are not all in one group', 'CROSSSLOT') : plan;
  }

  private add(plan: Plan): void {
    const command = new Command(plan, this.client.version);
    this.commands.push(command);
    this.parts.push(...partsOf(command, plan, this.shared));
  }

  /** Sends the answers that are there, asks for the next round, and reads on, or waits with that. */
  private advance(): void {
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

  private wait({ command, run }: Errand): void {
    this.isAsking = true;
    void run(this.gone.signal).then((answer) => {
      command.settle(answer);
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
    this.socket.write(answers, 'latin1');
  }
}

/** A web page can make a browser send this to a port of this machine, with commands in the lines that follow. */
function isOfBrowser([word = '']: Request): boolean {
  return /^(post|host:)$/i.test(word);
}
