import type { Records } from '../../../replica/records.ts';
import { runSlice, type Steps } from '../world/steps.ts';
import type { Change, World } from '../world/world.ts';
import { type Digester, DivergenceError } from './digester.ts';
import { agree, isSuspect, KINDS, type Kind, type Sample, sampleOf, Track } from './track.ts';

/**
 * Takes a server's checksums, stores them, and compares them when a restart executes the same
 * commands again (docs/design/server.md).
 *
 * Every outcome gets a checksum. Checksums of the state are rationed, because their cost grows with
 * the state.
 */

/**
 * The allowances for checksums of the state, in values visited: for each entry, for each
 * millisecond, and the most that time can save up.
 */
const ALLOWANCE = { entry: 200, millisecond: 50, saved: 1_000_000 } as const;
/**
 * Commands wait for this many steps of a checksum. The other steps run in the background, if the
 * state is immutable.
 */
const FIRST_STEPS = 20;
/**
 * The checksums of this many positions before the snapshot's base are kept, for servers that are
 * behind.
 */
const HISTORY = 1024;
/** The first checksum that can settle a doubt is due within this many positions. */
export const RECHECK = 8;

export function describe(kind: Kind, position: number): string {
  return kind === 'outcome'
    ? `another outcome for a command in batch ${position}`
    : `another state by the end of batch ${position}`;
}

/**
 * Rounds the interval up to a power of two, so that servers share some positions even if their
 * intervals differ.
 */
function isRound(position: number, interval: number): boolean {
  return position % 2 ** Math.ceil(Math.log2(interval)) === 0;
}

export class Journal<V, R> {
  readonly tracks: Readonly<Record<Kind, Track>>;
  /** The positions at which other servers took their latest checksums of the state. */
  wanted: readonly number[] = [];
  /** Whether another server needs full checksums. */
  isFull = false;
  /** The latest `Witness.doubt`. */
  doubt: number | undefined;
  isOn = true;
  /** Is called if a checksum finds that a snapshot would lose a part of the state. */
  onLoss: (error: Error) => void = () => {};
  /** The latest position whose state could not be hashed. */
  skipped = 0;
  private isCodecSuspect = false;
  private readonly digester: Digester<V, R>;
  private readonly world: Pick<World, 'now'>;
  private background: Steps | undefined;
  /** The position and the cost of this run's latest checksum of the state. */
  private taken = 0;
  private cost = 0;
  private saved: { readonly amount: number; readonly at: number };

  constructor(digester: Digester<V, R>, records: Records, world: Pick<World, 'now'>) {
    [this.digester, this.world] = [digester, world];
    this.tracks = { outcome: new Track('outcome', records), state: new Track('state', records) };
    this.saved = { amount: ALLOWANCE.saved, at: world.now() };
    if (!digester.isOn) this.discard();
  }

  get hasWork(): boolean {
    return this.background !== undefined;
  }

  /** Whether an earlier run has left checksums after this position. */
  isReplaying(position: number): boolean {
    return KINDS.some((kind) => position < this.tracks[kind].last);
  }

  /**
   * Call it after each entry.
   * @param executed absent if the entry executed no operation
   * @throws DivergenceError
   */
  *applied(position: number, value: V, executed: { readonly response: R } | undefined): Steps {
    if (!this.isOn) return;
    if (executed !== undefined)
      this.record(
        'outcome',
        sampleOf(position, yield* this.digester.outcome(executed.response, value)),
      );
    if (this.isDue(position)) yield* this.takeState(position, value);
  }

  /**
   * Returns the work for a checksum of a resting state, if it needs one.
   * @param isUrgent whether to ignore the allowance
   */
  rested(position: number, value: V, isUrgent: boolean): Steps | undefined {
    const isNeeded = this.isOn && position > this.taken && !this.isReplaying(position);
    return isNeeded && (isUrgent || (!this.hasWork && this.credit() >= 0))
      ? this.takeState(position, value)
      : undefined;
  }

  /** Continues a checksum in the background. */
  work(): void {
    if (this.background !== undefined && runSlice(this.background, this.world))
      this.background = undefined;
  }

  /** Deletes all checksums, and takes no more. */
  discard(): void {
    this.isOn = false;
    for (const kind of KINDS) this.tracks[kind].dropBefore(Number.POSITIVE_INFINITY);
  }

  /**
   * Call it when saving the state begins or ceases to fail. The checksums that depend on the faulty
   * codec are deleted, because they could stop the corrected codec at its start.
   */
  suspectCodec(isFaulty: boolean): void {
    this.isCodecSuspect = isFaulty;
    if (isFaulty && this.tracks.state.drop((sample) => !isSuspect(sample))) this.taken = 0;
  }

  /**
   * A restart must reproduce each stored quick checksum. So call this before a write stores a
   * snapshot that may load as a different state.
   */
  dropQuick(): void {
    if (this.tracks.state.dropQuick()) this.taken = 0;
  }

  /** Returns the changes since the last call. @param base see `Snapshots.base` */
  changes(base: number): readonly Change[] {
    if (this.digester.isChangedByLoading?.() === true) this.dropQuick();
    for (const kind of KINDS) this.tracks[kind].dropBefore(base - HISTORY);
    return [...this.tracks.outcome.changes(), ...this.tracks.state.changes()];
  }

  private isDue(position: number): boolean {
    const { state } = this.tracks;
    if (position === state.last) return true;
    if (position < state.last && state.at(position) === undefined) return false;
    // The intervals double, because the other server may notice the doubt later.
    if (this.doubt !== undefined && isRound(position, Math.max(RECHECK, position - this.doubt)))
      return true;
    return (
      this.isRegular(position) ||
      (!this.hasWork && this.credit() >= (this.wanted.includes(position) ? 0 : this.cost))
    );
  }

  private isRegular(position: number): boolean {
    return isRound(position, Math.max(1, this.cost / ALLOWANCE.entry));
  }

  private credit(): number {
    return Math.min(
      ALLOWANCE.saved,
      this.saved.amount + (this.world.now() - this.saved.at) * ALLOWANCE.millisecond,
    );
  }

  private *takeState(position: number, value: V): Steps {
    if (this.background !== undefined) yield* this.background;
    this.taken = position;
    const work = this.checksumState(position, value);
    // A replay waits for the comparison, so that it serves no read from a wrong state.
    const mayGoOn = this.digester.isImmutable(value) && position > this.tracks.state.last;
    for (let n = 1; work.next().done !== true; n++) {
      if (mayGoOn && n >= FIRST_STEPS) {
        this.background = work;
        return;
      }
      yield;
    }
  }

  private *checksumState(position: number, value: V): Steps {
    const stored = this.tracks.state.at(position);
    const take = (isFull: boolean): ReturnType<Digester<V, R>['state']> =>
      this.digester.state(value, isFull, this.onLoss);
    let found = yield* take(this.isFull || this.isCodecSuspect);
    if (found?.isQuick === true && stored && !agree(stored, sampleOf(position, found)))
      found = yield* take(true);
    const cost = found?.cost ?? this.cost;
    if (!this.isRegular(position))
      this.saved = { amount: this.credit() - cost, at: this.world.now() };
    this.cost = cost;
    if (found === undefined) this.skipped = position;
    else this.record('state', sampleOf(position, found));
  }

  private record(kind: Kind, sample: Sample): void {
    const [position] = sample;
    const track = this.tracks[kind];
    if (!this.isOn) return;
    if (position > track.last) track.append(sample);
    else if (!agree(track.at(position) ?? sample, sample))
      throw new DivergenceError(`${describe(kind, position)} than before its restart`);
  }
}
