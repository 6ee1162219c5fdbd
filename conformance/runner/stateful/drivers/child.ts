/**
 * Runs a system in a child process, which speaks JSON lines on stdin and stdout.
 * docs/other-languages.md describes the protocol.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { isTooDeep, MAX_DEPTH, TlaError, TOO_DEEP } from '../../../checker/index.ts';
import { attempt, getOrCompute, oneLine, truncate } from '../../../support/index.ts';
import { awaited, type Coroutine } from '../../compare/coroutine.ts';
import { requireActions, requireFields } from '../../compare/to-json.ts';
import type { Unchecked } from '../../notes/notes.ts';
import {
  type Action,
  type Driver,
  type Failure,
  type Fields,
  isFailure,
  isFields,
  isList,
  type Json,
  type Observation,
  type Reply,
  type Request,
  type Sent,
  type SequenceDriver,
  type Setting,
  type Tried,
  VERSION,
} from '../contract/contract.ts';
import { ChildSequences } from './child-sequences.ts';

/**
 * The time limit for the first reply, in seconds. It is long, because the command may have to
 * download and compile.
 */
const START_SECONDS = 600;
/**
 * A report shows this many characters from each end of the child's output. The cause of a crash may
 * be at either end.
 */
const OUTPUT_LENGTH = 1500;
/** Longer lines are refused, so that a child without newlines cannot exhaust the memory. */
const MAX_LINE = 1 << 28;

/** If some replies are missing, `failure` says why. */
interface Replies {
  readonly lines: readonly string[];
  readonly failure?: Failure;
}

interface KeepRequest {
  readonly node: string;
  readonly create?: Fields;
  readonly step?: object;
}

export class ChildDriver implements Driver {
  readonly sequenceDriver: SequenceDriver = new ChildSequences(this);
  pending: string | undefined;
  unawaited: readonly Unchecked[] = [];
  private readonly command: readonly string[];
  private readonly setting: Setting;
  private child: Child | undefined;
  private isClosed = false;
  /** True if the adapter has announced that it can keep a system between requests. */
  private keeps = false;
  /** True if it can also keep the nodes of a network. */
  private keepsNodes = false;
  private packed: Json | undefined;
  /**
   * The JSON of each action. Paths repeat the same actions, and encoding them took a quarter of the
   * time.
   */
  private readonly texts: WeakMap<Action, string> = new WeakMap();

  constructor(command: readonly string[], setting: Setting) {
    this.command = command;
    this.setting = setting;
  }

  private get name(): string {
    return oneLine(this.command.join(' '));
  }

  *run(requests: readonly Request[]): Coroutine<readonly Reply[]> {
    return yield* awaited(this.answer(requests));
  }

  *advance(
    node: string | undefined,
    step: Action | undefined,
  ): Coroutine<Observation | Failure | undefined> {
    if (this.child === undefined) yield* awaited(this.start());
    if (!(node === undefined ? this.keeps : this.keepsNodes)) return undefined;
    const request = step === undefined ? { create: this.setting.constants } : { step };
    const { lines, failure } = yield* this.exchange([keepText({ node: node ?? '', ...request })]);
    return failure ?? this.keptOf(lines[0] ?? '');
  }

  /**
   * Creates a node of the Raft kit that the child keeps, or takes one step on it. A long run then
   * needs no replays.
   */
  *keep(request: KeepRequest): Coroutine<Observation | Failure> {
    const [result] = yield* this.keepAll([request]);
    if (result === undefined) throw new Error('internal: a request has no result');
    return result;
  }

  /** Like `keep`, in one round trip. If the child ends, the last result says why. */
  *keepAll(requests: readonly KeepRequest[]): Coroutine<readonly (Observation | Failure)[]> {
    const encoded = requests.map((request) => unwrapIntegers(keepText(request)));
    const { lines, failure } = yield* this.exchange(encoded);
    const results = lines.map((line) => this.keptOf(wrapIntegers(line)));
    return failure === undefined ? results : [...results, failure];
  }

  /** The version of the Raft kit's packed protocol, if the adapter has announced one. */
  *packedVersion(): Coroutine<Json | undefined> {
    if (this.child === undefined) yield* awaited(this.start());
    return this.packed;
  }

  /**
   * Sends lines, and returns the reply to each. After a failure, the next call starts a new child.
   */
  *exchange(requests: readonly string[]): Coroutine<Replies> {
    const child = this.child ?? (yield* awaited(this.start()));
    yield child.send(requests, this.setting.timeout);
    const replies = child.collect();
    if (replies.failure !== undefined) this.stop();
    return replies;
  }

  private keptOf(line: string): Observation | Failure {
    const { kept } = this.reply(line);
    if (isFields(kept) && typeof kept.bindingError === 'string')
      throw adapterError(kept.bindingError);
    if (kept !== undefined) return observationOf(kept);
    throw new TlaError(
      'config',
      `The adapter \`${this.name}\` does not answer with "kept". Update its library with \`lockstep init --language\``,
    );
  }

  close(): void {
    this.isClosed = true;
    this.stop();
  }

  private stop(): void {
    this.child?.kill();
    this.child = undefined;
  }

  private async answer(requests: readonly Request[]): Promise<readonly Reply[]> {
    const { replies, failure } = await this.ask(requests);
    const culprit = requests[replies.length];
    return failure === undefined || culprit === undefined || this.isClosed
      ? replies
      : [...replies, await this.isolate(culprit, failure)];
  }

  /** Finds the action at which the child fails, by sending one action at a time. */
  private async isolate(request: Request, first: Failure): Promise<Reply> {
    if (request.next.length === 0) return { state: first, next: [] };
    let state = (await this.answer([{ ...request, next: [] }]))[0]?.state ?? first;
    const next: Tried[] = [];
    for (const action of isFailure(state) ? [] : request.next) {
      const { replies, failure } = await this.ask([{ ...request, next: [action] }]);
      if (failure !== undefined) return { state, next: [...next, { action, seen: failure }] };
      state = replies[0]?.state ?? state;
      next.push(...(replies[0]?.next ?? []));
    }
    // Actions that are slow only together are fine. A crash that does not recur must not be lost.
    return first.isLate || isFailure(state) ? { state, next } : { state: first, next: [] };
  }

  private async ask(
    requests: readonly Request[],
  ): Promise<{ readonly replies: readonly Reply[]; readonly failure: Failure | undefined }> {
    const child = this.child ?? (await this.start());
    const { lines, failure } = await child.exchange(
      requests.map((request) => this.encode(request)),
      this.setting.timeout + (requests[0]?.extraSeconds ?? 0),
    );
    if (failure !== undefined) this.stop();
    return {
      replies: requests
        .slice(0, lines.length)
        .map((request, i) => replyOf(this.reply(lines[i] ?? ''), request)),
      failure,
    };
  }

  private reply(line: string): Fields {
    const reply = this.parse(line);
    if (!reply.pending) return reply;

    // A reply covers many actions, so the gap has the adapter's name for the work.
    const name = oneLine(truncate(String(reply.pending), 200));
    this.pending ??= `the code leaves ${name} running after an action`;
    if (this.unawaited.every((one) => one.name !== name)) {
      const text = `${name}, which the code leaves running after an action`;
      this.unawaited = [...this.unawaited, { of: 'unawaited', name, text }];
    }
    return reply;
  }

  /** @throws TlaError if the command does not start or does not speak the protocol */
  private async start(): Promise<Child> {
    if (this.isClosed) throw new Error('internal: the adapter has been closed');
    const { constants, root } = this.setting;
    const child = new Child(this.command, root);
    this.child = child;
    const { lines, failure } = await child.exchange(
      [JSON.stringify({ lockstep: VERSION, constants })],
      START_SECONDS,
    );
    const { lockstep, error, keeps, keepsNodes, packed }: Fields =
      failure === undefined ? this.parse(lines[0] ?? '') : { error: failure.error };
    this.keeps = keeps === true;
    this.keepsNodes = keepsNodes === true;
    this.packed = packed;
    if (lockstep === VERSION && (error ?? null) === null) return child;
    const why =
      error ??
      `it speaks version ${JSON.stringify(lockstep)} of the protocol, and this Lockstep speaks version ${VERSION}`;
    throw new TlaError('config', `The adapter \`${this.name}\` does not start: ${String(why)}`);
  }

  private encode({ node, path, next }: Request): string {
    const text = (action: Action): string =>
      getOrCompute(this.texts, action, () => JSON.stringify(action));
    return `{${node === undefined ? '' : `"node":${JSON.stringify(node)},`}"path":[${path.map(text).join()}],"next":[${next.map(text).join()}]}`;
  }

  private parse(line: string): Fields {
    const reply = attempt((): Fields => JSON.parse(line));
    if (reply !== undefined && !(line.length > 2 * MAX_DEPTH && isTooDeep(reply))) return reply;
    throw new TlaError(
      'config',
      `The adapter \`${this.name}\` wrote a reply that is ${reply === undefined ? 'not JSON' : TOO_DEEP}: ${oneLine(truncate(line, 200))}`,
    );
  }
}

/** The empty lists let an older library answer, so that it can be named as the cause. */
function keepText(request: KeepRequest): string {
  return JSON.stringify({ ...request, path: [], next: [] });
}

/** For a failure of an adapter itself, such as a message that its library could not carry. */
export function adapterError(cause: string): TlaError {
  return new TlaError(
    'config',
    `The Raft kit's adapter has failed, so the Raft was not judged: ${cause}`,
  );
}

/**
 * `JSON.parse` would round a 64-bit integer in a message, so its digits are kept in a string until
 * the message is delivered.
 */
export function wrapIntegers(json: string): string {
  if (!/[\s:,[-]\d{16}/.test(json)) return json;
  const stringsAndNumbers = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
  return json.replace(stringsAndNumbers, (token) =>
    /^-?\d{16,}$/.test(token) ? `{"#integer":"${token}"}` : token,
  );
}

function unwrapIntegers(json: string): string {
  return json.replace(/\{"#integer":"(-?\d{16,})"\}/g, '$1');
}

/** One run of the command. */
class Child {
  private readonly process: ChildProcessWithoutNullStreams;
  private lines: string[] = [];
  private expected = 0;
  private limit: { readonly seconds: number; readonly timer: NodeJS.Timeout } | undefined;
  private rest = '';
  private head = '';
  private tail = '';
  /** Why no more replies will come. */
  private ending: Failure | undefined;
  private wake: () => void = () => {};

  constructor([program = '', ...args]: readonly string[], cwd: string) {
    // The Raft adapter for Go rebuilds itself with the command's flags.
    const env = { ...process.env, LOCKSTEP_ADAPTER_COMMAND: JSON.stringify([program, ...args]) };
    // Its own process group lets `kill` reach the program that `go run` or `cargo run` starts.
    this.process = spawn(program, args, { cwd, env, detached: process.platform !== 'win32' });
    this.process.stdout.setEncoding('utf8').on('data', (text: string) => this.receive(text));
    this.process.stderr.setEncoding('utf8').on('data', (text: string) => this.log(text));
    // A broken pipe is reported as the exit that caused it.
    this.process.stdin.on('error', () => {});
    this.process.on('error', (error: NodeJS.ErrnoException) =>
      this.end(error.code === 'ENOENT' ? `${program} was not found` : error.message),
    );
    this.process.on('close', (code, signal) =>
      this.end(
        `the adapter ${code === null ? `was killed by ${signal}` : `exited with code ${code}`}`,
      ),
    );
  }

  /**
   * Sends all requests at once, and collects the replies.
   * @param seconds the time limit for each reply
   */
  async exchange(requests: readonly string[], seconds: number): Promise<Replies> {
    await this.send(requests, seconds);
    return this.collect();
  }

  /** Resolves when `collect` can be called. */
  send(requests: readonly string[], seconds: number): Promise<void> {
    this.head = '';
    this.tail = '';
    this.expected = requests.length;
    this.process.stdin.write(`${requests.join('\n')}\n`);
    this.limitTo(seconds);
    return new Promise<void>((resolve) => {
      this.wake = resolve;
      if (this.lines.length >= this.expected || this.ending !== undefined) resolve();
    });
  }

  collect(): Replies {
    const { lines, expected } = this;
    this.lines = [];
    this.expected = 0;
    if (lines.length > expected)
      throw new TlaError('config', 'The adapter wrote more than one reply to a request');
    if (lines.length === expected) return { lines };
    // The cut may have split a surrogate pair.
    const output = `${this.head}${this.tail.length < OUTPUT_LENGTH ? '' : '\n...\n'}${this.tail}`
      .replace(/\p{Surrogate}/gu, '')
      .trim();
    const error = `${this.ending?.error}${output === '' ? '' : `\n${output}`}`;
    return { lines, failure: { ...this.ending, error } };
  }

  kill(): void {
    clearTimeout(this.limit?.timer);
    const { pid, exitCode, signalCode } = this.process;
    if (pid !== undefined && exitCode === null && signalCode === null)
      process.kill(process.platform === 'win32' ? pid : -pid, 'SIGKILL');
    for (const stream of [this.process.stdin, this.process.stdout, this.process.stderr])
      stream.destroy();
  }

  /** Reuses the timer, because the Raft kit makes many thousands of round trips in a second. */
  private limitTo(seconds: number): void {
    if (this.limit?.seconds === seconds) {
      this.limit.timer.refresh();
      return;
    }
    clearTimeout(this.limit?.timer);
    const expire = (): void => {
      if (this.lines.length < this.expected)
        this.end(`the adapter did not answer within ${seconds} s`, { isLate: true });
    };
    this.limit = { seconds, timer: setTimeout(expire, seconds * 1000).unref() };
  }

  private receive(text: string): void {
    const before = this.lines.length;
    const parts = text.split('\n');
    parts[0] = this.rest + parts[0];
    this.rest = parts.pop() ?? '';
    for (const line of parts) {
      if (line === '') continue;
      if (/^\{\s*"lockstep"/.test(line)) this.lines.push(line);
      else this.log(`${line}\n`);
    }
    if (this.rest.length > MAX_LINE)
      this.end(`the adapter wrote a line of more than ${MAX_LINE} characters`);
    else if (this.lines.length >= this.expected) this.wake();
    else if (this.lines.length > before) this.limit?.timer.refresh();
  }

  private log(text: string): void {
    const room = OUTPUT_LENGTH - this.head.length;
    this.head += text.slice(0, room);
    this.tail = (this.tail + text.slice(room)).slice(-OUTPUT_LENGTH);
  }

  private end(error: string, more?: Pick<Failure, 'isLate'>): void {
    this.ending ??= { error, ...more };
    this.wake();
  }
}

/** @throws TlaError if the reply breaks the protocol */
function replyOf({ state, next, error }: Fields, request: Request): Reply {
  if (typeof error === 'string')
    throw new TlaError('config', `The adapter rejects a request: ${error}`);
  const seen = observationOf(state);
  const results = isList(next) ? next : [];
  if (isFailure(seen)) return { state: seen, next: [] };
  if (results.length !== request.next.length)
    throw new TlaError(
      'config',
      `The adapter answered ${results.length} of the ${request.next.length} actions in "next"`,
    );
  return {
    state: seen,
    next: request.next.map((action, i) => ({ action, seen: observationOf(results[i]) })),
  };
}

function observationOf(json: Json | undefined): Observation | Failure {
  const { error, variables, key, actions, steps, owed, sent } = isFields(json) ? json : NOTHING;
  if (typeof error === 'string') return { error };
  const list = (given: Json | undefined, name: string): Observation['actions'] =>
    given === undefined || given === null
      ? undefined
      : requireActions(given, `"${name}" in the adapter's reply`);
  return {
    variables: requireFields(variables, `"variables" in the adapter's reply`),
    key:
      key === undefined || key === null
        ? undefined
        : typeof key === 'string'
          ? key
          : JSON.stringify(key),
    actions: list(actions, 'actions'),
    steps: list(steps, 'steps'),
    owed: list(owed, 'owed'),
    sent:
      sent === undefined || sent === null ? undefined : (isList(sent) ? sent : [null]).map(sentOf),
  };
}

const NOTHING: Fields = {};

function sentOf(json: Json): Sent {
  const { to, message, payload } = isFields(json) ? json : NOTHING;
  if (typeof to === 'string' || typeof to === 'number') return { to: String(to), message, payload };
  throw new TlaError(
    'config',
    `"sent" in the adapter's reply must be a list of objects with a receiver "to"`,
  );
}
