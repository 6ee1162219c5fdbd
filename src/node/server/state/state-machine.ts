import {
  type Applied,
  ApplyEntry,
  type Entry,
  InitMachine,
  type LoggedRequest,
  type Machine,
  type Reply,
  type SessionConfig,
  TableReplies,
} from '../../../client/index.ts';
import { asGiven } from '../../../core/assert.ts';
import { assert } from '../../../core/index.ts';
import type { Condense, MachineAt } from '../../../replica/contract/runnable.ts';
import { DivergenceError } from '../checksums/digester.ts';
import type { Journal } from '../checksums/journal.ts';
import {
  type Application,
  ApplyError,
  type EmbeddedApplication,
  UnreadableError,
} from '../contract/application.ts';
import { runAll, type Steps } from '../world/steps.ts';
import { decodeBatch } from './batch.ts';
import { BaseReader, type Counted, type Restorer, readTexts, textsOf } from './snapshot-format.ts';

function configOf<V, O, R>(app: Application<V, O, R>, timeout: number): SessionConfig<V, O, R> {
  return { machine: app.machine, timeout, filters: true };
}

function originText(index: number | undefined): string {
  return index === undefined ? 'a snapshot' : `committed entry ${index}`;
}

/**
 * @param index the value's log index, or `undefined` for a value in a snapshot
 * @throws UnreadableError
 */
function entriesOf<V, O, R>(
  app: Application<V, O, R>,
  value: string,
  index?: number,
): readonly Entry<O>[] {
  const entries = decodeBatch(value, app.decode);
  if (entries !== undefined) return entries;
  throw new UnreadableError(`${originText(index)} has a command that this version cannot decode`);
}

/** Makes a command's session exist. The client's serial numbers still filter duplicates. */
function withSessionOf<V, O, R>(machine: Machine<V, R>, entry: Entry<O>): Machine<V, R> {
  if (entry.type === 'register') return machine;
  const known = machine.sessions[entry.client] ?? { lowest: entry.lowest, responses: [] };
  const session = { ...known, id: entry.session, active: Math.max(machine.time, entry.time) };
  return { ...machine, sessions: { ...machine.sessions, [entry.client]: session } };
}

/**
 * One group's state machine on one server. It applies committed entries to the application, and
 * executes each client command once (spec/client/ClientSessions.tla).
 */
export class Replicated<V, O, R> {
  private readonly app: EmbeddedApplication<V, O, R>;
  private readonly config: SessionConfig<V, O, R>;
  /** The state machine after the entry at index `last`. */
  private live: Counted<V, R>;
  private last = 0;
  private readonly journal: Journal<V, R> | undefined;
  private acceptsUnknown = false;

  /** @param timeout milliseconds after which a session without a command expires */
  constructor(app: Application<V, O, R>, timeout: number, journal?: Journal<V, R>) {
    [this.app, this.journal] = [app, journal];
    this.config = configOf(app, timeout);
    this.live = this.initial();
  }

  /** The state machine before the first command. */
  initial(): Counted<V, R> {
    return { machine: { ...InitMachine(this.config), time: this.app.initialTime ?? 0 }, count: 0 };
  }

  /** The index of the last applied log entry. */
  applied(): number {
    return this.last;
  }

  /** The application's current state. */
  value(): V {
    return this.live.machine.value;
  }

  /** The number of client entries applied so far. */
  commands(): number {
    return this.live.count;
  }

  sessions(): number {
    return Object.keys(this.live.machine.sessions).length;
  }

  /** The latest time in the log. */
  time(): number {
    return this.live.machine.time;
  }

  /**
   * Applies the next log entry, and returns the replies that a leader sends. `value` is `undefined`
   * for the protocol's own entries.
   * @throws UnreadableError, ApplyError
   */
  apply(value: string | undefined): readonly Reply<R>[] {
    return runAll(this.applyInSteps(value));
  }

  /**
   * Like `apply`. Until the last step, the state must be neither saved nor replaced, because the
   * application may change it in place.
   */
  *applyInSteps(value: string | undefined): Steps<readonly Reply<R>[]> {
    const entries = value === undefined ? [] : entriesOf(this.app, value, this.last + 1);
    const replies: Reply<R>[] = [];
    this.live = yield* this.execute(this.live, entries, replies, this.last + 1);
    this.last += 1;
    return replies;
  }

  /**
   * For a log with gaps, which may lack registrations and shifts the ids of sessions: from now on,
   * a command is executed whatever its session.
   */
  acceptUnknownSessions(): void {
    this.acceptsUnknown = true;
  }

  /** See `Application.isEarly`. */
  isEarly(op: O, clock: number): boolean {
    const { value, time: known } = this.live.machine;
    return this.app.isEarly?.(value, op, known, Math.max(known, clock)) === true;
  }

  /** Whether a read would get another response once enough time has passed. */
  dependsOnTime(op: O): boolean {
    const last = this.query(op, Number.MAX_SAFE_INTEGER);
    return JSON.stringify(this.query(op)) !== JSON.stringify(last);
  }

  /** @param time the current time of the log's clock */
  query(op: O, clock = 0): R {
    const { value, time: known } = this.live.machine;
    return this.app.machine.query(value, op, Math.max(known, clock));
  }

  /** Returns the stored reply if the request was executed before (ClientSessions!TableReplies). */
  tableReply(request: LoggedRequest<O>): Reply<R> | undefined {
    return TableReplies(this.live.machine, request);
  }

  /**
   * The state with its sessions. Later commands do not change it, unless the application changes
   * its state in place.
   */
  current(): Counted<V, R> {
    return this.live;
  }

  /** Replaces the state with a whole snapshot. @throws Error if the application cannot load it */
  install({ index, machine }: MachineAt): void {
    const { start = { machine: InitMachine(this.config), count: 0 }, batches } = readTexts(
      this.app,
      machine,
    );
    this.live = batches.reduce(
      (at, value) => runAll(this.execute(at, entriesOf(this.app, value), [])),
      start,
    );
    this.last = index;
  }

  /**
   * Starts to load a snapshot in chunks.
   * @param fromLive whether to start from the current state instead of a base
   */
  restorer(fromLive: boolean): Restorer {
    const { app } = this;
    const execute = this.execute.bind(this);
    let at = fromLive ? this.live : undefined;
    let reader: BaseReader<V, O, R> | undefined;
    const restored = (): Counted<V, R> => {
      at ??= reader?.finish();
      assert(at !== undefined, 'a snapshot has no base');
      return at;
    };
    return {
      addBase: (line) => {
        if (reader === undefined) reader = new BaseReader(app, line);
        else reader.add(line);
      },
      *addCommands(value, from) {
        const known = restored().count;
        const entries = entriesOf(app, value);
        assert(from <= known, 'the commands of a snapshot have a gap');
        for (const entry of entries.slice(known - from)) {
          at = yield* execute(restored(), [entry], []);
          yield;
        }
        return from + entries.length;
      },
      finish: (index) => {
        this.live = restored();
        this.last = index;
      },
    };
  }

  /**
   * @param replies collects the replies to clients
   * @param index as in `entriesOf`
   * @throws ApplyError
   */
  private *execute(
    { machine, count }: Counted<V, R>,
    entries: readonly Entry<O>[],
    replies: Reply<R>[],
    index?: number,
  ): Steps<Counted<V, R>> {
    const hasSteps = this.app.executeInSteps !== undefined;
    try {
      for (const entry of entries) {
        count += 1;
        if (this.acceptsUnknown) machine = withSessionOf(machine, entry);
        const next = hasSteps
          ? yield* this.applyEntry(machine, entry, count)
          : ApplyEntry(this.config, machine, entry, count);
        machine = next.machine;
        if (next.reply !== undefined) replies.push(next.reply);
      }
    } catch (error) {
      throw error instanceof DivergenceError || error instanceof UnreadableError
        ? error
        : new ApplyError(originText(index), error);
    }
    return { machine, count };
  }

  /**
   * `ApplyEntry` cannot pause. So a dry run shows whether it executes the operation, and a second
   * run gets the finished result.
   */
  private *applyEntry(
    machine: Machine<V, R>,
    entry: Entry<O>,
    position: number,
  ): Steps<Applied<V, R>> {
    const { app, config } = this;
    const applyWith = (execute: typeof app.machine.execute): Applied<V, R> =>
      ApplyEntry({ ...config, machine: { ...app.machine, execute } }, machine, entry, position);
    let work: Steps<ReturnType<typeof app.machine.execute>> | undefined;
    const dry = applyWith((value, op, time = 0) => {
      work = app.executeInSteps?.(value, op, time);
      return { value, response: asGiven(undefined) };
    });
    const executed = work && (yield* work);
    if (this.journal !== undefined)
      yield* this.journal.applied(position, (executed ?? machine).value, executed);
    return executed === undefined ? dry : applyWith(() => executed);
  }
}

/**
 * Returns a function that compacts a snapshot by replaying all of it. This is slow, so a running
 * server uses its live state instead.
 */
export function condenser<V, O, R>(app: Application<V, O, R>, timeout: number): Condense {
  return (machine) => {
    const replay = new Replicated(app, timeout);
    replay.install({ index: 0, machine });
    return textsOf(app, replay.current());
  };
}
