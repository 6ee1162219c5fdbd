/**
 * Compares a replica loop with spec/raft/LeaseRestart.tla. The test plays n2, as a leader and as a
 * candidate.
 */
import { expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { asGiven } from '../../../../../src/core/assert.ts';
import type { Settings } from '../../../../../src/node/server/contract/server.ts';
import { configFor } from '../../../../../src/node/server/create-server.ts';
import { Loop } from '../../../../../src/replica/loop.ts';
import { storedPromise } from '../../../../../src/replica/promises.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import type { Key } from '../../../../../src/replica/records.ts';
import { openReplica } from '../../../../../src/replica/replica.ts';
import { handlersFor } from '../../../../handlers.ts';
import { protocolFields } from '../../../replica/bodies.ts';

const NAMES = ['n1', 'n2'];
const LONGEST = 3;
const MESSAGES = {
  HearLeader: {
    type: 'AppendEntriesRequest',
    leaderId: 'n2',
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [],
    leaderCommit: 0,
    round: 0,
  },
  HearCandidate: { type: 'RequestVoteRequest', candidateId: 'n2', lastLogIndex: 0, lastLogTerm: 0 },
};

type Action =
  | { readonly type: 'Elapse' | keyof typeof MESSAGES }
  | { readonly type: 'Restart'; readonly n: number };

class Voter {
  private readonly disk: Map<string, readonly [Key, string]> = new Map();
  /** The time since the start. */
  private now = 0;
  private heardAt = 0;
  private length = 0;
  private voted = false;
  private loop: Loop<never> = this.open();

  act(action: Action): void {
    if (action.type === 'Restart') {
      [this.length, this.now, this.heardAt] = [action.n, 0, 0];
      this.loop = this.open();
    } else if (action.type === 'Elapse') this.now += 1;
    else
      this.loop.receive('n2', {
        kind: 'protocol',
        m: { ...MESSAGES[action.type], to: 'n1', term: this.loop.view.term + 1 },
      });
    if (action.type === 'HearLeader') this.heardAt = this.now;
    const { write, sendAfterWrite } = this.loop.ready();
    for (const { key, value = '' } of write) this.disk.set(JSON.stringify(key), [key, value]);
    this.loop.advance();
    this.voted = sendAfterWrite.some(({ body }) => protocolFields(body).voteGranted === true);
  }

  variables(): object {
    return {
      length: this.length,
      stored: storedPromise(0, [...this.disk.values()]).length,
      voted: this.voted,
    };
  }

  key(): readonly unknown[] {
    return [
      this.variables(),
      Math.min(LONGEST, this.now),
      Math.min(LONGEST, this.now - this.heardAt),
    ];
  }

  private open(): Loop<never> {
    const own = this.length === 0 ? { election: 1 } : { election: this.length, leaseReads: true };
    const settings: Settings = asGiven({
      self: 'n1',
      members: NAMES,
      servers: NAMES,
      heartbeat: 1,
      ...own,
    });
    const config = configFor(raft, settings);
    const records = [...this.disk.values()];
    const replica = openReplica({
      ...settings,
      runnable: raft,
      group: 0,
      acceptsUnlisted: false,
      config,
      records,
      tracer: undefined,
    });
    return new Loop(replica, settings, { now: () => this.now, random: () => 0 });
  }
}

it('a replica that restarts with other settings votes exactly when LeaseRestart.tla does', async () => {
  const restarts = Array.from({ length: LONGEST + 1 }, (_, n): Action => ({ type: 'Restart', n }));
  const binding = liveBinding<Voter, Action>({
    spec: 'spec/raft/LeaseRestart.tla',
    omit: ['promise', 'wait', 'owed'],
    models: [{ name: 'settings', config: 'LeaseRestart.cfg' }],
    create: () => new Voter(),
    actions: () => [
      ...restarts,
      { type: 'Elapse' },
      { type: 'HearLeader' },
      { type: 'HearCandidate' },
    ],
    handlers: handlersFor<Voter, Action>(
      ['Restart', 'Elapse', 'HearLeader', 'HearCandidate'],
      (voter, action) => voter.act(action),
    ),
    key: (voter) => voter.key(),
    read: (voter) => voter.variables(),
  });
  expect(await expectLockstep(binding)).toMatchObject({ proved: true });
});
