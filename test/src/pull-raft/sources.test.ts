/** The choice of a sync source, which no model checks because the specification allows any source. */
import { expect, it } from 'vitest';
import {
  type PullEntriesResponse,
  type PullRaftConfig,
  type PullRaftMessage,
  type RunningMember,
  runningProtocol,
  step,
} from '../../../src/pull-raft/index.ts';

const servers = ['a', 'b', 'c', 'd', 'e'];
const options = { positionTerm: true, sourceTermChecked: false, chaining: true, dryRun: true, cursor: true };
const preferring = (names: string): PullRaftConfig => ({
  servers,
  voters: servers,
  ...options,
  sources: { preferred: [...names], interval: 2 },
});
const config = preferring('bd');
const at = (index: number, term = 2) => ({ term, index });
const review = { term: 2, beats: 1, contact: 3, own: at(2), announced: at(2), due: at(2) };
/** Member c has caught up with primary a, and its next timeout is a review. */
const member: RunningMember = {
  ...runningProtocol.init(config, 'c'),
  currentTerm: 2,
  log: [{ term: 2 }, { term: 2 }],
  primary: 'a',
  syncSource: 'a',
  cursor: 0,
  review,
};
const reviewing = (changes: Partial<typeof review>) => ({ review: { ...review, ...changes } });
const cutOff = reviewing({ contact: 0 });
const receive = (s: Partial<RunningMember>, m: PullRaftMessage) => step(config, 'c', { ...member, ...s }, { type: 'Receive', m });

it.each<[string, string, Partial<RunningMember>, PullRaftConfig]>([
  ['prefers b and d', 'ba', {}, config],
  ['prefers b and d, and has its turn', 'bda', reviewing({ beats: 3 }), config],
  ['has no review due', 'a', reviewing({ beats: 0 }), config],
  ['lists itself before b', 'a', {}, preferring('cb')],
  ['lists the primary before b', 'e', { syncSource: 'e' }, preferring('ab')],
  ['lists its source before b', 'd', { syncSource: 'd' }, preferring('db')],
  ['prefers a server that is no member', 'a', {}, { ...config, members: ['a', 'c'] }],
  ['is far behind', 'a', reviewing({ announced: at(9) }), config],
  ['has a recent report of b', 'a', { lastPosition: { b: at(2) } }, config],
  ['has an old report of b', 'ba', { lastPosition: { b: at(1) } }, config],
  ['has only just heard of the primary', 'ba', reviewing({ announced: at(0, 0) }), config],
  ['hears no primary and gets no entries', 'bdea', cutOff, config],
  ['hears no primary but gets entries', 'a', reviewing({ contact: 0, own: at(1) }), config],
  ['hears no primary after its removal', 'a', cutOff, { ...config, members: ['a', 'b'] }],
])(
  'on a heartbeat timeout, a secondary chooses which peers get a pull request (case: it %s; peers: %s) (the paper, sync source)',
  (_, queried, s, c) => {
    const { send } = step(c, 'c', { ...member, ...s }, { type: 'HeartbeatTimeout' });
    expect(send.map(({ to }) => to).join('')).toBe(queried);
  },
);

const head = { to: 'c', term: 2, position: at(2), commitPoint: at(2) };
const idle: PullEntriesResponse = {
  type: 'PullEntriesResponse',
  ...head,
  from: 'b',
  index: 2,
  exclusive: false,
  entries: [{ term: 2 }],
  rollbackId: 0,
  primary: false,
};
const pulling = { ...idle, syncSource: 'a' };
const rolledBack = { ...pulling, exclusive: true, rollbackId: 1 };

it.each<[string, string | undefined, PullEntriesResponse, Partial<RunningMember>]>([
  ['a preferred member that keeps up', 'b', pulling, {}],
  ['a preferred member that is behind', 'a', { ...pulling, position: at(1) }, {}],
  ['a preferred member with an older log', 'a', { ...pulling, position: at(2, 1) }, {}],
  ['a preferred member without a source', 'a', idle, {}],
  ['a preferred member that pulls from the receiver', 'a', { ...idle, syncSource: 'c' }, {}],
  ['a former source', 'a', { ...pulling, exclusive: true }, {}],
  ['a member that is not preferred', 'a', { ...pulling, from: 'e' }, {}],
  ['a member that is ahead, while the primary is silent', 'e', { ...idle, from: 'e', position: at(3) }, cutOff],
  ['a member that is level, while the primary is silent', 'a', pulling, cutOff],
  ['a member that answers late, while the primary is silent', 'a', { ...pulling, index: 1, position: at(3) }, cutOff],
  ['a source that has rolled back and is ahead', 'b', { ...rolledBack, position: at(3) }, { syncSource: 'b' }],
  ['a source that has rolled back and is level', undefined, rolledBack, { syncSource: 'b' }],
])(
  'after a pull response from %s, a secondary switches or keeps the peer that it pulls from (result: %s) (the paper, sync source)',
  (_, source, m, s) => {
    expect(receive(s, m).state.syncSource).toBe(source);
  },
);

it.each<[string, string, Partial<RunningMember>]>([
  ['a working preferred source', 'd', { syncSource: 'd' }],
  ['a source that it does not prefer', 'a', { syncSource: 'e' }],
  ['a stale source', 'a', { syncSource: 'd', ...reviewing({ due: at(3) }) }],
  ['a source from before this primary', 'a', { syncSource: 'd', primary: undefined }],
  ['a cycle through a later name', 'a', { syncSource: 'd', lastPosition: { d: at(2) } }],
  ['a cycle through an earlier name', 'b', { syncSource: 'b', lastPosition: { b: at(2) } }],
])('after a heartbeat from the primary, a secondary with %s pulls from member "%s" (the paper, sync source)', (_, source, s) => {
  expect(receive(s, { type: 'HeartbeatRequest', ...head, from: 'a', round: 0 }).state.syncSource).toBe(source);
});

it('a secondary delays its answer to a first pull request for entries that it does not have yet (the paper, chaining)', () => {
  const query = { type: 'PullEntriesRequest', to: 'c', from: 'e', term: 0, index: 3, exclusive: false } as const;
  const answer = expect.objectContaining({ type: 'PullEntriesResponse', to: 'e' });
  const { state, send } = receive({}, query);
  expect(send).toEqual([]);
  expect(step(config, 'c', state, { type: 'HeartbeatTimeout' }).send).toContainEqual(answer);
  expect(receive({ state: 'Primary' }, query).send).toEqual([answer]);
  expect(receive({}, { ...query, exclusive: true }).send).toEqual([answer]);
});
