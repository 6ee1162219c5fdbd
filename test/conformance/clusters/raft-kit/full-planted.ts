/** Binds full-raft.ts with every hook, and plants bugs that only the hooks and pauses can show. */
import { readFileSync } from 'node:fs';
import {
  type RaftAdapter,
  type RaftOptions,
  type RaftRule,
  raftBinding,
} from '../../../../conformance/clusters/raft-kit/index.ts';
import type { Message, Raft } from './full-raft.ts';
import { type Edits, edited } from './planted.ts';

const source = readFileSync(new URL('full-raft.ts', import.meta.url), 'utf8');

export type FullOptions = RaftOptions & Partial<RaftAdapter<Raft, Message>>;

export function fullAdapter(edits: Edits = {}) {
  const Node = edited<typeof Raft>(edits, source);
  return {
    create: (world) => new Node(world),
    restart: (_, world) => new Node(world),
    deliver: (node, message, from) => node.turn(() => node.receive(from, message)),
    submit: (node, command) => node.submit(command),
    acknowledges: true,
    query: (node) => node.query(),
    transfer: (node, to) => node.turn(() => node.transfer(to)),
    compact: (node) => node.turn(() => node.compact()),
    reconfigure: (node, { member }) => node.turn(() => node.reconfigure(member)),
    read: ({ term, role, log, commitIndex, applied, snapshot, membersAt }) => ({
      ...{ term, role, commitIndex, applied, snapshotIndex: snapshot.index, members: membersAt() },
      log: log.map((entry) => ({ term: entry.term, command: entry.command ?? entry.members })),
    }),
  } satisfies RaftAdapter<Raft, Message>;
}

export const fullBinding = (edits: Edits, options: FullOptions = {}) =>
  raftBinding<Raft, Message>({ ...fullAdapter(edits), ...options });

const sendsEarly = (type: string): Edits => ({
  'this.effects.push(() => this.world.send': `if (body.type === '${type}') this.world.send(to, message); else this.effects.push(() => this.world.send`,
});

/** Each bug, with a rule that it breaks. */
export const FULL_BUGS: readonly (readonly [bug: string, rule: RaftRule, edits: Edits])[] = [
  ['votes before its write', 'ElectionSafety', sendsEarly('Vote')],
  ['acknowledges entries before its write', 'LeaderCompleteness', sendsEarly('Ack')],
  ['never syncs', 'TermNeverDecreases', { 'await this.world.disk.sync();': '' }],
  [
    'checks its vote before an await, and sets it afterwards',
    'ElectionSafety',
    {
      'this.queue.then(': 'Promise.resolve().then(',
      'this.vote = from;': 'await 0; this.vote = from;',
    },
  ],
  [
    'skips the entry at index 2',
    'AppliesInOrder',
    { 'command !== undefined': 'command !== undefined && this.commitIndex !== 2' },
  ],
  [
    'acknowledges a command that was overwritten',
    'AcknowledgedIsKept',
    { 'this.applied.includes(command)': 'true' },
  ],
  [
    'acknowledges a command at once',
    'AcknowledgesOnlyCommitted',
    { 'this.append({ command });': 'this.append({ command }); resolve();' },
  ],
  ['reads without asking a majority', 'ReadsAreLinearizable', { 'isConfirmed() && ': '' }],
  [
    'reads before it commits in its term',
    'ReadsAreLinearizable',
    { ' || !this.hasCommitted()': '' },
  ],
  [
    'confirms a read with an old reply',
    'ReadsAreLinearizable',
    { 'Math.max(peer.round, round)': 'this.round' },
  ],
  [
    'remembers a handover of an earlier term',
    'HandoverEnds',
    { 'handover: undefined }': 'handover: this.handover && { beats: 0 } }' },
  ],
  [
    'installs an old snapshot',
    'SnapshotKeepsApplied',
    { 'snapshot.index > this.commitIndex': 'snapshot.index >= this.snapshot.index' },
  ],
  [
    'puts uncommitted members in a snapshot',
    'MembersFollowLog',
    { 'this.membersAt(index)': 'this.membersAt()' },
  ],
  [
    'starts a second change of members too early',
    'OneChangeAtATime',
    { 'now === this.membersAt(this.commitIndex)': 'true' },
  ],
  [
    'changes members before it commits in its term',
    'CommitsBeforeChange',
    { 'this.hasCommitted() &&': '' },
  ],
];
