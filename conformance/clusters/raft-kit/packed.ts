/**
 * The packed protocol, which only the Go library speaks (raft_wire.go). Each request and reply is a
 * line of fields, separated by tabs. A request is the node, the input's type, its timing and its
 * arguments. A reply is a `Head` in JSON, five fields of the status, and the receiver, number and
 * text of each sent message. The child keeps the messages, so only a report parses their text.
 */
import { TlaError } from '../../checker/index.ts';
import {
  type Coroutine,
  type Failure,
  type Fields,
  isList,
  type Json,
  typedAs,
} from '../../runner/index.ts';
import { adapterError, type ChildDriver, wrapIntegers } from '../../runner/index-node.ts';
import { ofCode } from './go-failures.ts';
import { answerOf, type Input, type Output, type Status, statusOf } from './nodes.ts';

/** Projects keep their copy of the library, so a new version must be added beside this one. */
const VERSION = 1;

/** Fields that are zero or empty are left out, and only the reply to `Create` has `supports`. */
interface Head extends Partial<Pick<Status, 'supports' | 'answers' | 'misapplied' | 'trace'>> {
  readonly error?: string;
  readonly bindingError?: string;
  /**
   * Left out if nothing has changed. Its `log` and `applied` follow the kept items of the last
   * state.
   */
  readonly state?: Record<string, Json>;
  readonly keptLog?: number;
  readonly keptApplied?: number;
}

interface Packet {
  readonly number: string;
  readonly text: string;
}

const NO_STATE: Fields = {};
const EMPTY_HEAD: Head = {};

/** Reads the fields of a reply in order, which is faster than `split`. */
class FieldReader {
  private readonly line: string;
  private start = 0;

  constructor(line: string) {
    this.line = line;
  }

  get hasMore(): boolean {
    return this.start < this.line.length;
  }

  next(): string {
    const { line, start } = this;
    const tab = line.indexOf('\t', start);
    const end = tab < 0 ? line.length : tab;
    this.start = end + 1;
    return line.slice(start, end);
  }

  nextNumber(): number {
    return Number(this.next());
  }
}

/** It is sent in the last fields of a request. */
export interface Mode {
  isTracing: boolean;
  isLate: boolean;
}

export class PackedProtocol {
  private readonly mode: Mode;
  private readonly driver: ChildDriver;
  private readonly stallsHandlers: boolean;
  private readonly states: Map<string, Fields> = new Map();
  private supports: Status['supports'] = [];
  /** The answered requests of this cluster. */
  private history: string[] = [];

  /** @throws TlaError */
  constructor(driver: ChildDriver, version: Json, stallsHandlers: boolean, mode: Mode) {
    if (version !== VERSION)
      throw new TlaError(
        'config',
        "The adapter's library is newer than this Lockstep. Update Lockstep",
      );
    this.driver = driver;
    this.mode = mode;
    this.stallsHandlers = stallsHandlers;
  }

  *create(name: string, names: readonly string[]): Coroutine<Output | Failure> {
    const mode = `${this.mode.isTracing ? '\ttrace' : ''}${this.lateField}`;
    const request = `${name}\tCreate\t${this.stallsHandlers ? 1 : 0}\t${names.join()}${mode}`;
    if (name === names[0]) this.history = [];
    this.history.push(request);
    const { lines, failure } = yield* this.driver.exchange([request]);
    return failure === undefined ? this.decode(name, lines[0] ?? '') : ofCode(failure);
  }

  *stepAll(
    steps: readonly { readonly name: string; readonly input: Input }[],
  ): Coroutine<readonly (Output | Failure)[]> {
    const requests = steps.map(({ name, input }) => requestOf(name, input) + this.lateField);
    const first = yield* this.driver.exchange(requests);
    const { lines, failure } =
      first.failure !== undefined && steps.length > 1
        ? yield* this.isolate(requests, first.failure)
        : first;
    this.history.push(...requests);
    const results: (Output | Failure)[] = [];
    for (const line of lines) {
      const result = this.decode(steps[results.length]?.name ?? '', line);
      results.push(result);
      if ('error' in result) return results;
    }
    return failure === undefined ? results : [...results, ofCode(failure)];
  }

  private get lateField(): string {
    return this.mode.isLate ? '\tlate' : '';
  }

  content(message: unknown): unknown {
    return JSON.parse(wrapIntegers(typedAs<Packet>(message).text));
  }

  /**
   * A child that exits or hangs loses its replies to the whole batch. So a new child repeats the
   * run, and takes that batch step by step.
   */
  private *isolate(
    requests: readonly string[],
    first: Failure,
  ): ReturnType<ChildDriver['exchange']> {
    const lines: string[] = [];
    for (const request of [...this.history, ...requests]) {
      const { lines: replies, failure } = yield* this.driver.exchange([request]);
      if (failure !== undefined) return { lines: lines.slice(this.history.length), failure: first };
      lines.push(...replies);
    }
    // A failure that does not recur must not be lost.
    return { lines: [], failure: first };
  }

  /** @throws TlaError */
  private decode(name: string, line: string): Output | Failure {
    const fields = new FieldReader(line);
    const text = fields.next();
    const head: Head = text === '{"lockstep":1}' ? EMPTY_HEAD : JSON.parse(text);
    if (head.bindingError !== undefined) throw adapterError(head.bindingError);
    if (head.error !== undefined) return ofCode({ error: head.error });
    if (head.supports !== undefined) this.supports = statusOf({ supports: head.supports }).supports;
    const status: Status = {
      supports: this.supports,
      answers: head.answers?.map(({ id, value }) => answerOf(id, value)) ?? [],
      misapplied: head.misapplied,
      trace: head.trace,
      pauses: fields.nextNumber(),
      paused: fields.nextNumber(),
      stalls: fields.nextNumber(),
      next: fields.nextNumber() || undefined,
      due: fields.next() === 'true',
    };
    const sent: { readonly to: string; readonly message: Packet }[] = [];
    while (fields.hasMore)
      sent.push({ to: fields.next(), message: { number: fields.next(), text: fields.next() } });
    const state = this.update(name, head);
    return { variables: status.paused > 0 ? NO_STATE : state, status, sent };
  }

  private update(name: string, { state, keptLog = 0, keptApplied = 0 }: Head): Fields {
    const old = this.states.get(name) ?? NO_STATE;
    if (state === undefined) return old;
    state.log = joined(old.log, keptLog, state.log);
    if (state.applied !== undefined)
      state.applied = joined(old.applied, keptApplied, state.applied);
    this.states.set(name, state);
    return state;
  }
}

/** Go encodes an empty tail as null. An unchanged list stays the same object. */
function joined(old: Json | undefined, kept: number, tail: Json | undefined): readonly Json[] {
  const before = isList(old) ? old : [];
  const prefix = kept === before.length ? before : before.slice(0, kept);
  return isList(tail) && tail.length > 0 ? prefix.concat(tail) : prefix;
}

function requestOf(name: string, input: Input): string {
  const { type, after = -1, pause = 0, stall = 0, overlaps } = input;
  return `${name}\t${type}\t${after}\t${pause}\t${stall}\t${overlaps ? 1 : 0}\t${argumentsOf(input)}`;
}

function argumentsOf(input: Input): string {
  switch (input.type) {
    case 'Deliver':
      return typedAs<Packet>(input.message).number;
    case 'Submit':
      return input.command;
    case 'Query':
      return input.id;
    case 'Transfer':
      return input.to;
    case 'Reconfigure':
      return `${input.change}\t${input.member}\t${input.members.join()}`;
    default:
      return '';
  }
}
