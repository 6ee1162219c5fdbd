import type { Withdraw } from '../server/gateway.ts';
import type { Result } from '../server/server.ts';
import type { Outcome } from './machine.ts';

/** Sends a member's commands to the leader. Only one batch is in flight at a time, so commands are applied in the order of the calls. */

/** A command that waits for its answer. */
export interface Queued {
  readonly data: unknown;
  readonly length: number;
  readonly done: (result: Result<Outcome>) => void;
}

/** The limits of one batch, in commands and in characters. */
const MAX_COMMANDS = 1000;
const MAX_LENGTH = 2 ** 20;

/** Returns `undefined` if it cannot send yet. Call `resume` when that may have changed. */
type Send = (commands: readonly unknown[], done: (result: Result<readonly Outcome[]>) => void) => Withdraw | undefined;

/** Decides when the next batch is sent. */
export interface Scheduler {
  /** Runs `f` after pending I/O, which may bring more commands. */
  soon(f: () => void): void;
  /** Runs `f` after the callers that were just answered, and before the server's next turn. */
  afterCallers(f: () => void): void;
}

interface Flight {
  readonly commands: ReadonlySet<Queued>;
  /** `undefined` once the batch has been sent. */
  withdraw: Withdraw | undefined;
}

export class CommandQueue {
  private readonly send: Send;
  private readonly scheduler: Scheduler;
  /** All unanswered commands, in call order. */
  private readonly waiting: Set<Queued> = new Set();
  private flight: Flight | undefined;
  private isScheduled = false;

  constructor(send: Send, scheduler: Scheduler) {
    [this.send, this.scheduler] = [send, scheduler];
  }

  get isEmpty(): boolean {
    return this.waiting.size === 0;
  }

  add(command: Queued): void {
    this.waiting.add(command);
    this.schedule();
  }

  resume(): void {
    if (!this.isEmpty) this.schedule();
  }

  /** Removes a command, which then gets no answer. Returns whether it may still be applied. */
  remove(command: Queued): boolean {
    const { flight } = this;
    this.waiting.delete(command);
    if (flight?.commands.has(command) !== true) return false;
    if (flight.withdraw?.() !== true) {
      flight.withdraw = undefined;
      return true;
    }
    // The rest of the batch is sent without this command.
    this.flight = undefined;
    this.schedule();
    return false;
  }

  private schedule(when: keyof Scheduler = 'soon'): void {
    if (this.isScheduled || this.flight !== undefined) return;
    this.isScheduled = true;
    this.scheduler[when](() => {
      this.isScheduled = false;
      if (this.waiting.size > 0) this.sendBatch();
    });
  }

  private sendBatch(): void {
    const commands: Queued[] = [];
    let length = 0;
    for (const command of this.waiting) {
      if (commands.length >= MAX_COMMANDS || length >= MAX_LENGTH) break;
      commands.push(command);
      length += command.length;
    }
    const flight: Flight = { commands: new Set(commands), withdraw: undefined };
    this.flight = flight;
    const batch = commands.map(({ data }) => data);
    flight.withdraw = this.send(batch, (result) => {
      if (this.flight !== flight) return;
      this.flight = undefined;
      // A batch with long results ends early. Its other commands go on waiting.
      const results = result.type === 'done' ? result.response.map((response) => ({ ...result, response })) : commands.map(() => result);
      for (const [n, answer] of results.entries()) {
        const command = commands[n];
        if (command !== undefined && this.waiting.delete(command)) command.done(answer);
      }
      // With a later schedule, the leader's own next commands would just miss the entry that it appends for the other members.
      this.schedule('afterCallers');
    });
    if (flight.withdraw === undefined) this.flight = undefined;
  }
}
