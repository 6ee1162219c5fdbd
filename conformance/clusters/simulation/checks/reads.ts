import type { ReadAt, Role } from '../../../../src/replica/contract/runnable.ts';
import { type Electorate, isQuorum } from './evidence.ts';
import type { Findings } from './findings.ts';

/**
 * Checks that a leader answers a read only after a round trip to a quorum that began after the
 * read, or under a lease while promises keep every quorum from voting. The simulator measures round
 * trips with its own marks on the messages, so it does not rely on the protocol's round numbers.
 * The same holds for a read index that a leader gives to a follower, and the follower may answer
 * only after that.
 */

/**
 * When a message was sent, by the sender's clock. `echo` is the latest such time that the sender
 * has seen in a message from the receiver.
 */
export type Mark = readonly [sent: number, echo: number, lease: number];

/** A server at one step. `now` is its own clock, and `time` is the simulator's. */
export interface Reader {
  readonly self: string;
  readonly term: number;
  readonly role: Role;
  readonly now: number;
  readonly time: number;
  /** The number of entries that any server has committed. */
  readonly committed: number;
}

const NEVER = Number.NEGATIVE_INFINITY;

function raise(times: Map<string, number>, key: string, time: number): void {
  if (time > (times.get(key) ?? NEVER)) times.set(key, time);
}

export class ReadRounds {
  /** The simulated time at which the latest confirmed read began. */
  confirmed: number = NEVER;
  private readonly findings: Findings;
  private readonly heard: Map<string, number> = new Map();
  /** When the latest round trip began, keyed by its two servers and the term of the reply. */
  private readonly trips: Map<string, number> = new Map();
  private readonly begun: Map<string, Reader> = new Map();
  /** The followers' reads that a leader has confirmed since they began. */
  private readonly indexed: Set<string> = new Set();
  /**
   * Until when a follower's promise protects a lease, by the leader's clock. The keys are those of
   * `trips`.
   */
  private readonly promises: Map<string, number> = new Map();

  constructor(findings: Findings) {
    this.findings = findings;
  }

  /**
   * @param lease the longest lease that the sender's promises protect with the simulated clocks, or
   *   0 if it makes none
   */
  mark(self: string, to: string, now: number, lease: number): Mark {
    return [now, this.heard.get(`${self} ${to}`) ?? -1, lease];
  }

  received(self: string, from: string, term: number | undefined, [sent, echo, lease]: Mark): void {
    raise(this.heard, `${self} ${from}`, sent);
    raise(this.trips, `${self} ${from} ${term}`, echo);
    raise(this.promises, `${self} ${from} ${term}`, echo + lease);
  }

  begin(read: string, reader: Reader): void {
    this.begun.set(`${reader.self} ${read}`, reader);
    if (reader.role !== 'leader') this.indexed.delete(read);
  }

  /** @param electorates a quorum of any of them is enough, because a step may change the voters */
  answer(
    { read, index, to }: ReadAt & { readonly to?: string },
    reader: Reader,
    electorates: readonly Electorate[],
  ): void {
    const { self, term } = reader;
    const begun = this.begun.get(`${self} ${read}`);
    this.begun.delete(`${self} ${read}`);
    if (begun === undefined) {
      for (const electorate of electorates) this.checkLease(reader, electorate);
    } else if (begun.role !== 'leader') {
      this.findings.expect(
        this.indexed.delete(read),
        'ReadIsConfirmed',
        () => `${self} answers a read without a read index from a leader`,
      );
    } else {
      const contact = Math.max(
        ...electorates.map((electorate) => this.contact(reader, electorate)),
      );
      const describe = (): string =>
        `${self} answers a read in term ${term}, but has not reached a quorum since the read began`;
      this.findings.expect(contact >= begun.now, 'ReadIsConfirmed', describe);
    }
    const { committed, time } = begun ?? reader;
    this.findings.expect(
      index >= committed,
      'ReadIsFresh',
      () => `${self} reads at index ${index}, but ${committed} was committed before`,
    );
    if (to === undefined) this.confirmed = Math.max(this.confirmed, time);
    else this.indexed.add(read);
  }

  checkLease({ self, term, now }: Reader, electorate: Electorate): void {
    const mayVote = (j: string): boolean =>
      j !== self && now >= (this.promises.get(`${self} ${j} ${term}`) ?? NEVER);
    this.findings.expect(
      !isQuorum(electorate, mayVote),
      'LeaseIsValid',
      () => `${self} has a lease in term ${term}, but a quorum is free to vote`,
    );
  }

  /** The latest time since which the leader has completed round trips to a quorum. */
  private contact({ self, term, now }: Reader, electorate: Electorate): number {
    const tripTo = (j: string): number =>
      j === self ? now : (this.trips.get(`${self} ${j} ${term}`) ?? -1);
    return Math.min(
      ...electorate.map(
        (voters) =>
          voters.map(tripTo).sort((a, b) => b - a)[Math.floor(voters.length / 2)] ?? NEVER,
      ),
    );
  }
}
