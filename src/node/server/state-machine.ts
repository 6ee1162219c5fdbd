import {
  ApplyEntry,
  type Entry,
  InitMachine,
  type LoggedRequest,
  type Reply,
  type SessionConfig,
  TableReplies,
} from '../../client/index.ts';
import type { Condense, MachineAt } from '../../replica/contract/runnable.ts';
import { type Application, ApplyError, UnreadableError } from './application.ts';
import { decodeBatch } from './batch.ts';
import type { Settings } from './server.ts';
import { type Counted, readTexts, SnapshotTexts, textsOf } from './snapshot-format.ts';

/** After how much that was applied a snapshot is due. */
type SnapshotSizes = Pick<Settings, 'snapshotSize' | 'leastSnapshotSize'>;

/**
 * The state machine of one group on one server: what the committed entries of its log make of the application, each client's command
 * executed once (spec/client/ClientSessions.tla).
 */
export interface Replicated<O, R, V = unknown> {
  /** The index of the last entry of the log that was applied. */
  applied(): number;
  /** What the application is after that entry. */
  value(): V;
  /** How many entries of clients that were. */
  commands(): number;
  sessions(): number;
  /**
   * Applies the next entry of the log; `undefined`: it is not a client's. Returns what to tell the clients, if this server leads.
   * @throws UnreadableError, ApplyError
   */
  apply(value: string | undefined): readonly Reply<R>[];
  /** Takes what a snapshot has in place of what was applied. @throws Error if it is none of this application */
  install(at: MachineAt): void;
  /** Is it time for a snapshot? */
  isLong(when: SnapshotSizes): boolean;
  /**
   * Writes a piece of the machine as it was at the first call, for the next snapshot; `undefined` if nothing more has to be written before it
   * is taken.
   */
  prepare(): string | undefined;
  /** Has `prepare` more to write? */
  isPreparing(): boolean;
  /** The texts that stand for this machine in the next snapshot. They are few, or a snapshot would be as long as the log. */
  shorter(): readonly string[];
  /** The latest time in the log. */
  time(): number;
  /** Does the log have to know this time before the answer to a query holds? */
  isEarly(op: O, time: number): boolean;
  /** @param time what the clock shows */
  query(op: O, time?: number): R;
  /** What is known of a request that was executed before (ClientSessions!TableReplies). */
  tableReply(request: LoggedRequest<O>): Reply<R> | undefined;
}

function configOf<V, O, R>(app: Application<V, O, R>, timeout: number): SessionConfig<V, O, R> {
  return { machine: app.machine, timeout, filters: true };
}

function placeOf(index: number | undefined): string {
  return index === undefined ? 'a snapshot' : `committed entry ${index}`;
}

/** @param index of the value in the log; `undefined` in a snapshot @throws UnreadableError */
function entriesOf<V, O, R>(app: Application<V, O, R>, value: string, index?: number): readonly Entry<O>[] {
  const entries = decodeBatch(value, app.decode);
  if (entries !== undefined) return entries;
  throw new UnreadableError(`${placeOf(index)} has a command that this version cannot decode`);
}

/** @param replies gets what the clients are told @param index as in `entriesOf` @throws ApplyError */
function execute<V, O, R>(
  config: SessionConfig<V, O, R>,
  { machine, count }: Counted<V, R>,
  entries: readonly Entry<O>[],
  replies: Reply<R>[],
  index?: number,
): Counted<V, R> {
  try {
    for (const entry of entries) {
      count += 1;
      const next = ApplyEntry(config, machine, entry, count);
      machine = next.machine;
      if (next.reply !== undefined) replies.push(next.reply);
    }
  } catch (error) {
    throw new ApplyError(placeOf(index), error);
  }
  return { machine, count };
}

/** The machine of a snapshot. @throws Error if it is none of this application */
function machineOf<V, O, R>(app: Application<V, O, R>, config: SessionConfig<V, O, R>, texts: readonly string[]): Counted<V, R> {
  const { start = { machine: InitMachine(config), count: 0 }, batches } = readTexts(app, texts);
  return batches.reduce((at, value) => execute(config, at, entriesOf(app, value), []), start);
}

class StateMachine<V, O, R> implements Replicated<O, R, V> {
  private readonly app: Application<V, O, R>;
  private readonly config: SessionConfig<V, O, R>;
  /** The machine after everything up to `last`. */
  private live: Counted<V, R>;
  private last = 0;
  private readonly texts: SnapshotTexts<V, O, R>;

  constructor(app: Application<V, O, R>, timeout: number) {
    this.app = app;
    this.config = configOf(app, timeout);
    this.live = { machine: InitMachine(this.config), count: 0 };
    this.texts = new SnapshotTexts(app);
  }

  applied(): number {
    return this.last;
  }

  value(): V {
    return this.live.machine.value;
  }

  commands(): number {
    return this.live.count;
  }

  sessions(): number {
    return Object.keys(this.live.machine.sessions).length;
  }

  time(): number {
    return this.live.machine.time;
  }

  apply(value: string | undefined): readonly Reply<R>[] {
    const entries = value === undefined ? [] : entriesOf(this.app, value, this.last + 1);
    const replies: Reply<R>[] = [];
    this.live = execute(this.config, this.live, entries, replies, this.last + 1);
    this.last += 1;
    if (value !== undefined) this.texts.add(value, entries.length > 0);
    return replies;
  }

  isEarly(op: O, clock: number): boolean {
    const { value, time: known } = this.live.machine;
    return this.app.isEarly?.(value, op, known, Math.max(known, clock)) === true;
  }

  query(op: O, clock = 0): R {
    const { value, time: known } = this.live.machine;
    return this.app.machine.query(value, op, Math.max(known, clock));
  }

  tableReply(request: LoggedRequest<O>): Reply<R> | undefined {
    return TableReplies(this.live.machine, request);
  }

  install({ index, machine }: MachineAt): void {
    // A snapshot of this machine itself need not be read.
    if (index !== this.last) this.live = machineOf(this.app, this.config, machine);
    this.last = index;
    this.texts.begin(machine);
  }

  isLong({ snapshotSize, leastSnapshotSize = snapshotSize }: SnapshotSizes): boolean {
    return this.texts.isLong(snapshotSize, leastSnapshotSize);
  }

  prepare(): string | undefined {
    return this.texts.prepare(this.live);
  }

  isPreparing(): boolean {
    return this.texts.isPreparing();
  }

  shorter(): readonly string[] {
    return this.texts.next(this.live);
  }
}

/**
 * The state machine that has applied nothing.
 * @param timeout milliseconds after which a session without a command expires
 */
export function replicated<V, O, R>(app: Application<V, O, R>, timeout: number): Replicated<O, R, V> {
  return new StateMachine(app, timeout);
}

/** Machines of an application as few texts. It executes all that they hold, so it is slow: a running server knows its own machine. */
export function condenser<V, O, R>(app: Application<V, O, R>, timeout: number): Condense {
  return (machine) => textsOf(app, machineOf(app, configOf(app, timeout), machine));
}
