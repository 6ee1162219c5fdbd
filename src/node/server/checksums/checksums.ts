import type { Steps } from '../world/steps.ts';
import type { Change } from '../world/world.ts';
import type { Disputes } from './disputes.ts';
import { type Journal, RECHECK } from './journal.ts';

interface Machine<V> {
  commands(): number;
  value(): V;
}

/** Fits the work on checksums into the turns of a group. */
export class Checksums<V, R> {
  readonly journal: Journal<V, R>;
  readonly disputes: Disputes<V, R>;
  private readonly machine: Machine<V>;
  /** The position at the last tick, and whether it was the same at the tick before. */
  private ticked = 0;
  private isResting = false;
  private isWriteDue = false;
  /**
   * The position of the latest checksum of the state that is being written, and of the latest one
   * on the disk.
   */
  private writing = 0;
  private durable = 0;
  /** The position when a planned stop began. */
  private final: number | undefined;
  private failure: Error | undefined;

  constructor(journal: Journal<V, R>, disputes: Disputes<V, R>, machine: Machine<V>) {
    [this.journal, this.disputes, this.machine] = [journal, disputes, machine];
  }

  /** Whether the state may be wrong. A snapshot of it must not replace the log then. */
  get isInDoubt(): boolean {
    const { disputes, journal, machine } = this;
    return disputes.isOpen || journal.isReplaying(machine.commands());
  }

  /**
   * Whether an idle log must grow, because each position has only one checksum, and a doubt needs
   * another.
   */
  get needsEntry(): boolean {
    const { doubt } = this.journal;
    return (
      doubt !== undefined && this.machine.commands() < RECHECK * (Math.floor(doubt / RECHECK) + 1)
    );
  }

  /** Asks for a last checksum before a planned stop. Returns true once it is on the disk. */
  finish(): boolean {
    this.final ??= this.machine.commands();
    return (
      !this.journal.isOn ||
      this.journal.isReplaying(this.machine.commands()) ||
      Math.max(this.durable, this.journal.skipped) >= this.final
    );
  }

  tick(beat: boolean): void {
    const position = this.machine.commands();
    this.isResting = position === this.ticked;
    this.ticked = position;
    this.isWriteDue = true;
    if (beat) this.disputes.beat();
  }

  /** Returns the work to do before the next entry, if there is any. */
  whenIdle(): Steps | undefined {
    const { journal, machine, final = 0 } = this;
    const isUrgent = journal.tracks.state.last < final && !journal.hasWork;
    const isResting = this.isResting && this.ticked === machine.commands();
    return isUrgent || isResting
      ? journal.rested(machine.commands(), machine.value(), isUrgent)
      : undefined;
  }

  /**
   * Returns the records to write. They wait for another write or a tick, because a write of their
   * own would delay the next command.
   */
  changes(hasData: boolean, base: number): readonly Change[] {
    this.failure = this.disputes.defeat;
    if (!hasData && !this.isWriteDue && this.failure === undefined && this.final === undefined)
      return [];
    this.isWriteDue = false;
    this.writing = this.journal.tracks.state.last;
    return this.journal.changes(base);
  }

  /** Call it when the turn's write is durable. @throws DivergenceError */
  advance(): void {
    if (this.failure !== undefined) throw this.failure;
    this.durable = this.writing;
    this.journal.work();
    this.disputes.judge();
  }
}
