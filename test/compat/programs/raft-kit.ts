/** Binds a Raft node that leads without an election. */
import assert from 'node:assert/strict';
import { raftBinding } from 'lockstep-consensus/raft-kit';
import { expectLockstep } from 'lockstep-consensus/vitest';

const binding = raftBinding({
  create: () => ({ term: 0, role: 'follower', log: [], commitIndex: 0 }),
  tick: (node) => Object.assign(node, { term: node.term + 1, role: 'leader' }),
  deliver: () => {},
  submit: () => {},
  read: (node) => node,
});

await assert.rejects(expectLockstep(binding, { schedule: 'nodes 3; timer n1; timer n2' }), /ElectionSafety/);
