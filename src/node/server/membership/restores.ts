import { read } from '../../../core/index.ts';
import type { DataDirectory } from '../disk/data-directory.ts';
import { isRestored } from '../disk/identity.ts';
import type { Restore } from '../tcp/handshake.ts';

/**
 * Two restores with the same cluster name are meant to be one cluster, so they must not both
 * acknowledge writes. The later restore stops if it meets the earlier one, because its state lacks
 * the writes of that cluster. Leftover servers without a leader stop nobody.
 */

interface RestoreParts {
  readonly store: Pick<DataDirectory, 'identity' | 'isRestoring'>;
  readonly hasLeader: () => boolean;
  /** Stops this server and the others of its cluster. */
  readonly stopCluster: (reason: string) => void;
}

export class Restores {
  private readonly p: RestoreParts;

  constructor(p: RestoreParts) {
    this.p = p;
  }

  /** Returns `undefined` unless this server knows that its cluster began with a restore. */
  own(): Restore | undefined {
    const { identity, isRestoring } = this.p.store;
    // A restored cluster has one initial member.
    const founder = identity.agreed.members ?? '';
    const folder =
      founder === identity.name ? identity.store : read.name(read.peek(identity.peers, founder));
    return folder !== undefined && isRestored(folder)
      ? { folder, isServing: !isRestoring && this.p.hasLeader() }
      : undefined;
  }

  /** Handles an authenticated server that has the same cluster name. */
  meet(name: string, theirs: Restore): void {
    const own = this.own();
    if (own === undefined || !theirs.isServing) return;
    const { identity, isRestoring } = this.p.store;
    // Ids sort by their creation time, which a wrong clock can falsify.
    if (isRestoring || theirs.folder < own.folder)
      this.p.stopCluster(
        `an earlier restore of the cluster ${identity.agreed.cluster} still acknowledges writes at ${name}, so this restore is a second cluster. To keep the earlier cluster, give up this one. Otherwise stop ${name} and the other servers of the earlier cluster, which loses their writes`,
      );
  }
}
