/**
 * Our specifications with Apalache types, each with a model that exercises every part of those
 * types.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Source } from '../../../../conformance/checker/published.ts';

export const SPEC: string = fileURLToPath(new URL('../../../../spec/', import.meta.url));

export interface TypedSpec {
  readonly folder: 'consensus' | 'paxos' | 'pull-raft' | 'raft';
  /** Whether the module supports Apalache's row-typed records. */
  readonly rows: boolean;
  /** The next-state relation for Apalache. */
  readonly next: string;
  readonly model: { readonly spec: Source; readonly config: Source };
}

function model(folder: string, module: string, config: string): TypedSpec['model'] {
  const source = (name: string): Source => ({
    path: join(SPEC, folder, name),
    text: readFileSync(join(SPEC, folder, name), 'utf8'),
  });
  return { spec: source(`${module}.tla`), config: source(`${config}.cfg`) };
}

/**
 * ReplicatedLog's Next names no action, so this model uses ChooseSome and bounds the log's length.
 */
const SHORT_LOG: TypedSpec['model'] = {
  spec: {
    path: join(SPEC, 'consensus', 'Short.tla'),
    text: '---- MODULE Short ----\nEXTENDS APReplicatedLog\nShort == Len(chosen) < 3\n====\n',
  },
  config: {
    path: 'Short.cfg',
    text: 'INIT Init NEXT ChooseSome CONSTANT Value = {v1, v2} CONSTRAINT Short',
  },
};

/**
 * Exercises all of Raft in few states. A single server commits a command, adds a learner, sends it
 * a snapshot, promotes it through a joint configuration, answers a read and transfers leadership.
 * The second server may start a pre-vote at any time. A third server is a learner that receives
 * only a snapshot with the joint configuration, and may restart.
 */
const WHOLE_RAFT: TypedSpec['model'] = {
  spec: {
    path: join(SPEC, 'raft', 'Whole.tla'),
    text: `---- MODULE Whole ----
EXTENDS Raft
CONSTANTS s1, s2, s3
InTurn == <<{s1}, {s2}>>
Both == {{s1, s2}}
Once(type) == Cardinality({m \\in msgs : m.type = type}) <= 1
Tight ==
    /\\ Once("AppendEntriesRequest") /\\ Once("RequestPreVoteRequest")
    /\\ \\A m \\in msgs : m.type = "AppendEntriesRequest" => m.entries # <<>>
    /\\ \\A i \\in Server : s3 \\in Config(i).learners
    /\\ currentTerm[s3] = 0 /\\ \\A i \\in Server : s2 \\in Voters(i) => IsJoint(Config(i))
    /\\ \\A m \\in msgs : m.to = s3 => m.type = "InstallSnapshotRequest" /\\ IsJoint(m.data.config)
    /\\ \\A i \\in Server : Base(i) > 0 => snapshot[i].machine # <<>> /\\ snapshot[i].config # Configuration({s1}, {s3})
====
`,
  },
  config: {
    path: 'Whole.cfg',
    text: `SPECIFICATION Spec CONSTRAINT Tight CONSTANTS s1 = s1 s2 = s2 s3 = s3 Nil = Nil Server = {s1, s2, s3} Value = {v1} Read = {r1}
InitVoters = {s1} InitLearners = {s3} PreVote = TRUE NoOp = TRUE Electable <- InTurn Crashable = {s3} Applying = {s1} Compacting = {s1}
Transferable = {s2} Removable = {s3} MaxEntries = 9 MaxIndex = 2 MaxConfigs = 2 NewVoters <- Both`,
  },
};

const ROUNDS = model('pull-raft', 'MCPullRaft', 'models/MCPullRaft_rounds');

/** An action over an empty set has no instance, so its parameters would have no type. */
const WHOLE_PULL_RAFT: TypedSpec['model'] = {
  ...ROUNDS,
  config: {
    ...ROUNDS.config,
    text: ROUNDS.config.text.replace(/(Crashable|Successor) = \{\}/g, '$1 = {s3}'),
  },
};

/** Keyed by the name of the Apalache module. */
export const TYPED_SPECS: Readonly<Record<string, TypedSpec>> = {
  APConsensus: {
    folder: 'consensus',
    rows: true,
    next: 'Next',
    model: model('consensus', 'MCConsensus', 'MCConsensus'),
  },
  APVoting: {
    folder: 'consensus',
    rows: true,
    next: 'Next',
    model: model('consensus', 'MCVoting', 'models/MCVoting_small'),
  },
  APReplicatedLog: { folder: 'consensus', rows: true, next: 'ChooseSome', model: SHORT_LOG },
  APPaxos: {
    folder: 'paxos',
    rows: false,
    next: 'Next',
    model: model('paxos', 'MCPaxos', 'models/MCPaxos_small'),
  },
  APPullLog: {
    folder: 'pull-raft',
    rows: false,
    next: 'Next',
    model: model('pull-raft', 'MCPullLog', 'MCPullLog'),
  },
  APPullRaft: {
    folder: 'pull-raft',
    rows: false,
    next: 'Next',
    model: WHOLE_PULL_RAFT,
  },
  APRaft: { folder: 'raft', rows: false, next: 'Next', model: WHOLE_RAFT },
  APRaftCore: {
    folder: 'raft',
    rows: true,
    next: 'Next',
    model: model('raft', 'MCRaftCore', 'MCRaftCore'),
  },
};
