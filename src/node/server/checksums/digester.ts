import type { Steps } from '../world/steps.ts';

export interface Hash {
  readonly digest: number;
  /**
   * The hash that the state would have after it is saved and loaded, if that is different but
   * equally right.
   */
  readonly reloaded?: number;
}

export interface Hashes extends Hash {
  /**
   * A second hash of a value that has a codec, which also covers the order of its arrays. It
   * decides whenever both sides have one. Releases up to 0.5.0 know only the first hash.
   */
  readonly exact?: Hash;
  /**
   * A third hash, which depends neither on the codec nor on the caches inside the values of known
   * libraries. It decides if either side needs it or is suspect. Release 0.6.0 ignores it.
   */
  readonly lenient?: Hash & {
    readonly isNeeded: boolean;
    /** Whether the codec has a function `contents`, which changes this hash. */
    readonly hasContents: boolean;
  };
  /** Whether the codec fails for this state, so that another server may run a corrected one. */
  readonly isSuspect?: boolean;
  /**
   * A quick checksum omits the costly `reloaded`. So it can show that two servers agree, but only
   * full checksums show that they differ.
   */
  readonly isQuick?: boolean;
}

/** The hashes of a state, and the number of values that were visited for them. */
export interface Digest extends Hashes {
  readonly cost: number;
}

/**
 * An application's part in the comparison of servers. Equal values must give equal checksums on
 * every server, also after a snapshot.
 */
export interface Digester<V, R> {
  /** If false, the server takes no checksums, and deletes those on its disk. */
  readonly isOn: boolean;
  /** @param value the state after the operation */
  outcome(response: R, value: V): Steps<Hashes>;
  /**
   * Gives `undefined` if the state cannot be read.
   * @param isFull forbids a quick checksum
   * @param lost is called if a snapshot would lose a part of the state
   */
  state(value: V, isFull: boolean, lost?: (error: Error) => void): Steps<Digest | undefined>;
  /**
   * Whether a snapshot of this run may load as a different state. It must be known by the time that
   * snapshot is saved.
   */
  isChangedByLoading?(): boolean;
  /** Whether later commands leave this value unchanged. */
  isImmutable(value: V): boolean;
  /** Reports that another server differs. */
  warn(reason: string): void;
}

/**
 * A member did not apply the committed commands as the other members did, or as it did before a
 * restart. It stops, and keeps its data.
 */
export class DivergenceError extends Error {
  constructor(difference: string) {
    super(
      `this server computed ${difference}: apply or a codec has changed, or depends on more than its arguments. ` +
        'Its data is kept. Start it with the earlier code, and put the change into a new version. ' +
        'If you have only corrected a codec, start it once with digests: false (see "Checksums" in docs/library.md)',
    );
    this.name = 'DivergenceError';
  }
}
