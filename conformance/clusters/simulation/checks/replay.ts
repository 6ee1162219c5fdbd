import type { Codec } from '../../../../src/node/library/machine.ts';
import type { EmbeddedApplication } from '../../../../src/node/server/contract/application.ts';
import { decodeBatch } from '../../../../src/node/server/state/batch.ts';
import type { Counted } from '../../../../src/node/server/state/snapshot-format.ts';
import { Replicated } from '../../../../src/node/server/state/state-machine.ts';
import { anyDifference } from '../../../../src/node/server/values/json.ts';
import { ensure, type Findings } from './findings.ts';
import type { ReadRounds } from './reads.ts';
import { valueDifference } from './user-values.ts';

/**
 * Applies a group's committed entries to one more state machine, which never crashes and never
 * loads a snapshot. The servers' states and the clients' answers must agree with that machine.
 */

/**
 * How the checks read an application. Each command carries a ticket, which is a number that
 * identifies its call.
 */
export interface Subject<V, O, R> {
  readonly lastVersion: number;
  app(version: number): EmbeddedApplication<V, O, R>;
  /** The version that a state has migrated to, if states migrate. */
  versionOf?(value: V): number | undefined;
  /** The state as JSON data. @param time the latest time in the log */
  contents(value: V, time: number): unknown;
  /** The user's codec, if the contents are its output. */
  readonly codec?: Codec<unknown> | undefined;
  tickets(op: O): readonly number[];
  /** The results of the operation's executed commands, in the order of their tickets. */
  results(response: R): readonly unknown[];
}

/** A client's call. Exactly one method must be called if the client learns the outcome. */
export interface Call {
  readonly ticket: number;
  /** @param matches whether the client's answer is this result of the replay */
  wrote(matches: (result: unknown) => boolean): void;
  /** @param matches whether these contents explain the client's answer */
  read(matches: (contents: unknown) => boolean): void;
  /** The client was told that the command will never be executed. */
  refused(): void;
}

interface ReplayParts<V, O, R> {
  readonly subject: Subject<V, O, R>;
  /** Returns the first state of a restored cluster. */
  readonly restored: (() => V) | undefined;
  readonly sessionTimeout: number;
  readonly rounds: ReadRounds;
  readonly findings: Findings;
  readonly now: () => number;
}

export function startingWith<V, O, R>(
  app: EmbeddedApplication<V, O, R>,
  init: V = app.machine.init,
): EmbeddedApplication<V, O, R> {
  return { ...app, machine: { ...app.machine, init } };
}

export class Replay<V, O, R> {
  private readonly p: ReplayParts<V, O, R>;
  private readonly app: EmbeddedApplication<V, O, R>;
  private readonly machine: Replicated<V, O, R>;
  /** The state after each index, as JSON, because an application may change its state in place. */
  private readonly states: string[] = [];
  private readonly values: (string | undefined)[] = [];
  private readonly logged: Set<number> = new Set();
  private readonly results: Map<number, unknown> = new Map();
  private readonly refused: Set<number> = new Set();
  /** For each ticket, the caller whose commands must be executed in order, if there is one. */
  private readonly callers: (object | undefined)[] = [];
  private readonly latest: Map<object, number> = new Map();
  /**
   * The checks of answers wait for the end of the event, because the commits of that event are not
   * known earlier.
   */
  private readonly answers: (() => void)[] = [];
  private time = 0;

  constructor(p: ReplayParts<V, O, R>) {
    this.p = p;
    this.app = this.newApp();
    const { machine, executeInSteps: _, ...app } = this.app;
    const execute: typeof machine.execute = (value, op, time = 0) => {
      ensure(
        time >= this.time,
        'MonotonicTime',
        () => `the time of the commands goes back from ${this.time} to ${time}`,
      );
      this.time = time;
      const next = machine.execute(value, op, time);
      const tickets = p.subject.tickets(op);
      for (const [n, result] of p.subject.results(next.response).entries())
        this.executed(tickets[n] ?? -1, result);
      return next;
    };
    this.machine = new Replicated({ ...app, machine: { ...machine, execute } }, p.sessionTimeout);
  }

  /** Applies the next committed entry. @throws Violation */
  commit(value: string | undefined): void {
    if (this.states.length === 0) this.states.push(this.stateText(this.machine.current()));
    const entries = decodeBatch(value ?? '[]', this.app.decode) ?? [];
    for (const ticket of entries.flatMap((entry) =>
      entry.type === 'command' ? this.p.subject.tickets(entry.op) : [],
    )) {
      if (this.logged.has(ticket)) this.p.findings.count('command-logged-twice');
      this.logged.add(ticket);
    }
    this.values.push(value);
    this.machine.apply(value);
    this.states.push(this.stateText(this.machine.current()));
  }

  /** Compares a server's state and sessions with the replay. @throws Violation */
  compare(server: string, index: number, state: Counted<V, R>): void {
    ensure(
      index <= this.machine.applied(),
      'AppliedIsCommitted',
      () => `${server} has applied entry ${index}, which is not committed`,
    );
    const path = this.difference(this.states[index] ?? '', this.stateText(state));
    ensure(
      path === undefined,
      'MachinesAgree',
      () =>
        `after entry ${index}, ${server} differs from a replay of the log at ${path}: apply depends on more than its arguments, or a snapshot loses data`,
    );
  }

  /** Whether the first committed entries, followed by these others, give this state. */
  leadsTo(committed: number, others: readonly (string | undefined)[], value: V): boolean {
    const machine = new Replicated(this.newApp(), this.p.sessionTimeout);
    for (const entry of [...this.values.slice(0, committed), ...others]) machine.apply(entry);
    const textOf = (one: V): string =>
      JSON.stringify({ state: this.p.subject.contents(one, machine.time()) });
    return this.difference(textOf(machine.value()), textOf(value)) === undefined;
  }

  /** @param caller its commands must be executed in the order of their calls */
  begin(client: string, caller?: object): Call {
    const { rounds, findings, now } = this.p;
    const ticket = this.callers.push(caller) - 1;
    const committed = this.machine.applied();
    const began = now();
    return {
      ticket,
      wrote: (matches) =>
        this.answers.push(() => {
          ensure(
            this.results.has(ticket),
            'AnswerIsCommitted',
            () => `${client} got an answer to a command that is not committed`,
          );
          const result = this.results.get(ticket);
          ensure(
            matches(result),
            'AnswerIsCommitted',
            () =>
              `${client} got another result than a replay of the log, which gives ${JSON.stringify(result)}`,
          );
        }),
      read: (matches) =>
        this.answers.push(() => {
          const states =
            this.states.length === 0
              ? [this.stateText(this.machine.current())]
              : this.states.slice(committed);
          const isFresh = states.some((text) => matches(JSON.parse(text).state));
          findings.expect(
            isFresh,
            'ReadIsFresh',
            () =>
              `${client} began a read after entry ${committed} was committed, but saw no state from then on`,
          );
          findings.expect(
            rounds.confirmed >= began,
            'ReadIsConfirmed',
            () => `${client} got an answer to a read that no leader has confirmed since it began`,
          );
        }),
      refused: () => {
        this.refused.add(ticket);
        this.answers.push(() => this.checkRefusal(ticket));
      },
    };
  }

  /** Checks the answers that clients have received since the last call. @throws Violation */
  checkAnswers(): void {
    if (this.answers.length > 0) for (const check of this.answers.splice(0)) check();
  }

  private newApp(): EmbeddedApplication<V, O, R> {
    const { subject, restored } = this.p;
    return startingWith(subject.app(subject.lastVersion), restored?.());
  }

  private executed(ticket: number, result: unknown): void {
    ensure(
      !this.results.has(ticket),
      'ExecutedOnce',
      () => `entry ${this.states.length} executes a command for the second time`,
    );
    this.results.set(ticket, result);
    this.checkRefusal(ticket);
    const caller = this.callers[ticket];
    if (caller === undefined) return;
    const isInOrder = ticket > (this.latest.get(caller) ?? -1);
    ensure(
      isInOrder,
      'ExecutedInOrder',
      () => `entry ${this.states.length} executes a command after a later one of the same server`,
    );
    this.latest.set(caller, ticket);
  }

  private checkRefusal(ticket: number): void {
    const isBoth = this.refused.has(ticket) && this.results.has(ticket);
    ensure(
      !isBoth,
      'RefusedIsNotExecuted',
      () => 'a command is executed, although its client was told that it has no effect',
    );
  }

  /** Returns the path of a difference between two JSON objects whose field `state` is contents. */
  private difference(expected: string, found: string): string | undefined {
    if (expected === found) return undefined;
    const { state: ours, ...ourRest } = JSON.parse(expected);
    const { state: theirs, ...theirRest } = JSON.parse(found);
    return (
      valueDifference(ours, theirs, this.p.subject.codec, 'state') ??
      anyDifference(ourRest, theirRest, '')?.slice(1)
    );
  }

  private stateText({ count, machine: { time, sessions, value } }: Counted<V, R>): string {
    return JSON.stringify({ state: this.p.subject.contents(value, time), count, time, sessions });
  }
}
