import type { Steps } from '../world/steps.ts';

/** A hash, and the number of values that were visited for it. */
export interface Digest {
  readonly digest: number;
  /**
   * The hash that the state would have after it is saved and loaded, if that is different but
   * equally right.
   */
  readonly reloaded?: number;
  /**
   * A quick digest omits the costly `reloaded`. So it can show that two servers agree, but only
   * full digests show that they differ.
   */
  readonly isQuick?: boolean;
  readonly cost: number;
}

/**
 * An application's part in the comparison of servers. Equal values must give equal digests on every
 * server, also after a snapshot.
 */
export interface Digester<V, R> {
  /** If false, the server takes no digests, and deletes those on its disk. */
  readonly isOn: boolean;
  /** @param value the state after the operation */
  outcome(response: R, value: V): Steps<number>;
  /** Gives `undefined` if the state cannot be read. @param isFull forbids a quick digest */
  state(value: V, isFull: boolean): Steps<Digest | undefined>;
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
      `this member computed ${difference}: apply or a codec has changed, or depends on more than its arguments. ` +
        'Its data is kept. Start it with the earlier code, and put the change into a new version (see "Digests" in docs/library.md)',
    );
    this.name = 'DivergenceError';
  }
}
