/** Collects the mutants that no model catches. */
import { clientKnown } from './client/known.ts';
import type { KnownMutants } from './common/known.ts';
import { multiPaxosKnown } from './multi-paxos/known.ts';
import { paxosKnown } from './paxos/known.ts';
import { pullRaftKnown } from './pull-raft/known.ts';
import { raftKnown } from './raft/known.ts';
import { storageKnown } from './storage/known.ts';

/** The known mutants of each fault list. */
export const known: Readonly<Record<string, KnownMutants>> = {
  ...paxosKnown,
  ...multiPaxosKnown,
  ...raftKnown,
  ...storageKnown,
  ...clientKnown,
  ...pullRaftKnown,
};
