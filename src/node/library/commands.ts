import type { Result } from '../server/contract/server.ts';
import type { Withdraw } from '../server/requests/gateway.ts';
import type { Outcome } from './machine.ts';
import type { Encoding, Sender } from './sender.ts';

/**
 * Sends a server's commands to the leader. Only one batch is in flight at a time, so commands are
 * applied in the order of the calls.
 */

/** A command that waits for its answer. */
export interface Queued {
  readonly encodingFor: (version: number) => Encoding;
  /** @param version the version whose codec has encoded the result */
  readonly done: (result: Result<Outcome>, version: number) => void;
}

/** The limits of one batch, in commands and in characters. */
const MAX_COMMANDS = 1000;
const MAX_LENGTH = 2 ** 20;

/** Decides when the next batch is sent. */
export interface Scheduler {
  /** Runs `f` after pending I/O, which may bring more commands. */
  soon(f: () => void): void;
  /** Runs `f` after the callers that were just answered, and before the server's next turn. */
  afterCallers(f: () => void): void;
}

interface Flight {
  readonly commands: ReadonlyMap<Queued, unknown>;
  /** `undefined` once the batch has been sent. */
  withdraw: Withdraw | undefined;
}

export class CommandQueue<S, C> {
  private readonly sender: Sender<S, C>;
  private readonly scheduler: Scheduler;
  /** All unanswered commands, in call order. */
  private readonly waiting: Set<Queued> = new Set();
  private flight: Flight | undefined;
  private isScheduled = false;

  constructor(sender: Sender<S, C>, scheduler: Scheduler) {
    [this.sender, this.scheduler] = [sender, scheduler];
  }

  get isEmpty(): boolean {
    return this.waiting.size === 0;
  }

  add(command: Queued): void {
    this.waiting.add(command);
    this.schedule();
  }

  /** Call it when the sender may have learned the cluster's version. */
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
      const version = this.isEmpty ? undefined : this.sender.open();
      if (version !== undefined) this.sendBatch(version);
    });
  }

  /**
   * Returns the next batch's commands with their data, and refuses the commands that this version
   * cannot encode.
   */
  private nextBatch(version: number): ReadonlyMap<Queued, unknown> {
    const batch = new Map<Queued, unknown>();
    let length = 0;
    for (const command of this.waiting) {
      if (batch.size >= MAX_COMMANDS || length >= MAX_LENGTH) break;
      const encoding = command.encodingFor(version);
      if (encoding.fault === undefined) {
        batch.set(command, encoding.data);
        length += encoding.length;
      } else {
        this.waiting.delete(command);
        command.done({ type: 'done', response: { invalid: encoding.fault } }, version);
      }
    }
    return batch;
  }

  private sendBatch(version: number): void {
    const batch = this.nextBatch(version);
    if (batch.size === 0) return;
    const commands = [...batch.keys()];
    const flight: Flight = { commands: batch, withdraw: undefined };
    this.flight = flight;
    flight.withdraw = this.sender.send(version, [...batch.values()], (result) => {
      if (this.flight !== flight) return;
      this.flight = undefined;
      // A batch ends early if its results are long, or a migration has overtaken it. Its other
      // commands go on waiting.
      const results =
        result.type === 'done'
          ? result.response.map((response) => ({ ...result, response }))
          : commands.map(() => result);
      for (const [n, answer] of results.entries()) {
        const command = commands[n];
        if (command !== undefined && this.waiting.delete(command)) command.done(answer, version);
      }
      // With a later schedule, the leader's own next commands would just miss the entry that it
      // appends for the other servers.
      this.schedule('afterCallers');
    });
  }
}
