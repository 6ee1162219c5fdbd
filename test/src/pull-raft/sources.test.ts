/**
 * The choice of a sync source, which no model checks because the specification allows any source.
 */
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
const options = {
  positionTerm: true,
  sourceTermChecked: false,
  chaining: true,
  dryRun: true,
  cursor: true,
};
const preferring = (names: string): PullRaftConfig => ({
  servers,
  voters: servers,
  ...options,
  sources: { preferred: [...names], interval: 2 },
});
const config = preferring('bd');
const at = (index: number, term = 2) => ({ term, index });
const review = { term: 2, beats: 1, contact: 3, own: at(2), announced: at(2), due: at(2) };
/** Server c has caught up with primary a, and its next timeout is a review. */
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
const receive = (s: Partial<RunningMember>, m: PullRaftMessage) =>
  step(config, 'c', { ...member, ...s }, { type: 'Receive', m });

it.each<[string, string, Partial<RunningMember>, PullRaftConfig]>([
  ['it prefers b and d', 'ba', {}, config],
  ['it is its turn to probe d', 'bda', reviewing({ beats: 3 }), config],
  ['b no longer pulls from it', 'ba', { lastPosition: { b: at(1) } }, config],
  ['the primary is new to it', 'ba', reviewing({ announced: at(0, 0) }), config],
  ['it hears no primary and gets no entries', 'bdea', cutOff, config],
])(
  'a secondary that could have a better peer to pull from periodically probes other peers (case: %s) (the paper, sync source)',
  (_, queried, s, c) => {
    const { send } = step(c, 'c', { ...member, ...s }, { type: 'HeartbeatTimeout' });
    expect(send.map(({ to }) => to).join('')).toBe(queried);
  },
);

it.each<[string, string, Partial<RunningMember>, PullRaftConfig]>([
  ['no probe is due', 'a', reviewing({ beats: 0 }), config],
  ['it lists itself before b', 'a', {}, preferring('cb')],
  ['it lists the primary before b', 'e', { syncSource: 'e' }, preferring('ab')],
  ['it lists its current peer before b', 'd', { syncSource: 'd' }, preferring('db')],
  ['its preferred peers are not members', 'a', {}, { ...config, members: ['a', 'c'] }],
  ['it is far behind', 'a', reviewing({ announced: at(9) }), config],
  ['b pulls from it', 'a', { lastPosition: { b: at(2) } }, config],
  ['it hears no primary but gets entries', 'a', reviewing({ contact: 0, own: at(1) }), config],
  ['it hears no primary after its removal', 'a', cutOff, { ...config, members: ['a', 'b'] }],
])(
  'a secondary with no reason to switch peers sends pull requests only to its current peer (case: %s) (the paper, sync source)',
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
  [
    'a member that is ahead, while the primary is silent',
    'e',
    { ...idle, from: 'e', position: at(3) },
    cutOff,
  ],
  [
    'a source that has rolled back and is ahead',
    'b',
    { ...rolledBack, position: at(3) },
    { syncSource: 'b' },
  ],
])(
  'a secondary pulls from a peer whose response shows that it is ahead, or preferred and up to date (case: %s) (the paper, sync source)',
  (_, source, m, s) => {
    expect(receive(s, m).state.syncSource).toBe(source);
  },
);

it.each<[string, string, PullEntriesResponse]>([
  ['is level and has no source', 'b', idle],
  ['is level and has a source', 'a', pulling],
  ['is behind and has no source', 'a', { ...idle, position: at(1) }],
])(
  'after a change of members, a secondary without a primary may switch to a retired one (case: a peer that %s) (the paper, sync source)',
  (_, source, m) => {
    const changed = { voters: config.servers, learners: [], version: 2, term: 2 };
    expect(receive({ ...cutOff, config: changed }, m).state.syncSource).toBe(source);
  },
);

it.each<[string, string | undefined, PullEntriesResponse, Partial<RunningMember>]>([
  ['a preferred member that is behind', 'a', { ...pulling, position: at(1) }, {}],
  ['a preferred member with an older log', 'a', { ...pulling, position: at(2, 1) }, {}],
  ['a preferred member without a source', 'a', idle, {}],
  ['a preferred member that pulls from the receiver', 'a', { ...idle, syncSource: 'c' }, {}],
  ['a former source', 'a', { ...pulling, exclusive: true }, {}],
  ['a member that is not preferred', 'a', { ...pulling, from: 'e' }, {}],
  ['a member that is level, while the primary is silent', 'a', pulling, cutOff],
  [
    'a member that answers late, while the primary is silent',
    'a',
    { ...pulling, index: 1, position: at(3) },
    cutOff,
  ],
])(
  'a secondary keeps pulling from the primary if a response from another peer shows no advantage (case: %s) (the paper, sync source)',
  (_, source, m, s) => {
    expect(receive(s, m).state.syncSource).toBe(source);
  },
);

it('a secondary stops pulling from a peer that has rolled back its log and has no newer entries (the paper, sync source)', () => {
  expect(receive({ syncSource: 'b' }, rolledBack).state.syncSource).toBeUndefined();
});

it.each<[string, string, Partial<RunningMember>]>([
  ['the peer delivers entries', 'd', { syncSource: 'd' }],
  [
    'it is up to the peer to break their cycle',
    'b',
    { syncSource: 'b', lastPosition: { b: at(2) } },
  ],
])(
  'a secondary keeps pulling from its preferred peer after a heartbeat from the primary (case: %s) (the paper, sync source)',
  (_, source, s) => {
    expect(
      receive(s, { type: 'HeartbeatRequest', ...head, from: 'a', round: 0 }).state.syncSource,
    ).toBe(source);
  },
);

it.each<[string, string, Partial<RunningMember>]>([
  ['the peer is not preferred', 'a', { syncSource: 'e' }],
  ['the peer lags', 'a', { syncSource: 'd', ...reviewing({ due: at(3) }) }],
  [
    'the peer was chosen before this primary was known',
    'a',
    { syncSource: 'd', primary: undefined },
  ],
  ['the two form a cycle', 'a', { syncSource: 'd', lastPosition: { d: at(2) } }],
])(
  'a secondary that pulls from an unsuitable peer switches to the primary on its next heartbeat (case: %s) (the paper, sync source)',
  (_, source, s) => {
    expect(
      receive(s, { type: 'HeartbeatRequest', ...head, from: 'a', round: 0 }).state.syncSource,
    ).toBe(source);
  },
);

it('if a peer starts pulling at an index that a secondary lacks, the secondary delays its reply until a heartbeat timeout (the paper, chaining)', () => {
  const query = {
    type: 'PullEntriesRequest',
    to: 'c',
    from: 'e',
    term: 0,
    index: 3,
    exclusive: false,
  } as const;
  const answer = expect.objectContaining({ type: 'PullEntriesResponse', to: 'e' });
  const { state, send } = receive({}, query);
  expect(send).toEqual([]);
  expect(step(config, 'c', state, { type: 'HeartbeatTimeout' }).send).toContainEqual(answer);
  expect(receive({ state: 'Primary' }, query).send).toEqual([answer]);
  expect(receive({}, { ...query, exclusive: true }).send).toEqual([answer]);
});

it('a secondary that switches peers and installs a snapshot reports once, also after a restart (the paper, sync source)', () => {
  const snapshot = { position: at(2), machine: [] };
  const m: PullEntriesResponse = {
    type: 'PullEntriesResponse',
    to: 'c',
    from: 'b',
    term: 2,
    index: 0,
    exclusive: false,
    entries: [],
    position: at(2),
    commitPoint: at(2),
    rollbackId: 0,
    primary: false,
    snapshot,
  };
  const reports = (log: RunningMember['log']) =>
    receive({ ...cutOff, log }, m).send.filter(({ type }) => type === 'UpdatePositionRequest');
  // The empty log of a new member is a shared object, and one from a disk is not.
  expect(reports(runningProtocol.init(config, 'c').log)).toHaveLength(1);
  expect(reports([])).toHaveLength(1);
});

it('a secondary that switches peers and gets new entries reports once (the paper, sync source)', () => {
  const { state, send } = receive(cutOff, {
    type: 'PullEntriesResponse',
    to: 'c',
    from: 'b',
    term: 2,
    index: 2,
    exclusive: false,
    entries: [{ term: 2 }, { term: 2 }],
    position: at(3),
    commitPoint: at(2),
    rollbackId: 0,
    primary: false,
  });
  expect(state).toMatchObject({ syncSource: 'b', log: { length: 3 } });
  expect(send.filter(({ type }) => type === 'UpdatePositionRequest')).toHaveLength(1);
});

it('a report without news is not forwarded, even if the secondary has just met a server (the paper, positions)', () => {
  const forwarded = (index: number) =>
    receive(
      { lastPosition: { d: at(1) } },
      { type: 'UpdatePositionRequest', to: 'c', from: 'd', term: 2, positions: { d: at(index) } },
    ).send;
  expect(forwarded(1)).toEqual([]);
  expect(forwarded(2)).toMatchObject([{ to: 'a', positions: { d: at(2) } }]);
});

it('a secondary measures its lag against the primary, and not against its own source (the paper, sync source)', () => {
  const stalled = { ...member, syncSource: 'b', lastPosition: { a: at(9), b: at(2) } };
  const { state } = step(config, 'c', stalled, { type: 'HeartbeatTimeout' });
  expect(state.review?.announced).toEqual(at(9));
});
