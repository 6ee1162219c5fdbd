/** Messages and durable states of the log protocols survive their encoders at any size. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { propertiesOf } from '../../src/core/assert.ts';
import * as multiPaxos from '../../src/multi-paxos/index.ts';
import * as pullRaft from '../../src/pull-raft/index.ts';
import * as raft from '../../src/raft/index.ts';
import { PROTOCOLS, withProtocol } from '../../src/replica/protocols/index.ts';
import { EncodedCluster, type Event, type Message, type Subject } from './round-trip.ts';

/** A list is an array up to 64 items, and is stored in chunks of 32 beyond that. */
const LENGTHS = [63, 64, 65, 96, 97, 2049];

/**
 * Four servers in any order, including names that are properties of every object, and names that
 * objects sort as numbers.
 */
const anyServers = fc.shuffledSubarray(
  ['__proto__', 'constructor', 'toJSON', 'length', '10', '9', 'n "1"', 'ü'],
  {
    minLength: 4,
    maxLength: 4,
  },
);
const anyValue = fc.oneof(fc.constantFrom('', 'null', '\ud800', '\n\0'), fc.string());

const FAULTS = ['crash', 'cut off', 'heal', 'ElectionTimeout', 'TakeSnapshot'] as const;
const REQUESTS = [
  'write',
  'ClientRead',
  'AddLearner',
  'AddServer',
  'RemoveServer',
  'ChangeVoters',
  'TransferLeadership',
] as const;

/** What happens, and the number of the server that it concerns. */
type Operation = readonly [kind: (typeof FAULTS | typeof REQUESTS)[number], server: number];
const anyOperation: fc.Arbitrary<Operation> = fc.tuple(
  fc.constantFrom(...FAULTS, ...REQUESTS),
  fc.nat(3),
);

/**
 * Server 2 begins far behind. This sequence makes every protocol send each of its message types.
 */
const TOUR: readonly Operation[] = [
  ['ElectionTimeout', 2],
  ['ElectionTimeout', 0],
  ['ElectionTimeout', 0],
  ['cut off', 1],
  ['write', 0],
  ['ClientRead', 0],
  ['TakeSnapshot', 0],
  ['TakeSnapshot', 2],
  ['heal', 0],
  ['AddLearner', 3],
  ['write', 0],
  ['ChangeVoters', 1],
  ['write', 0],
  ['TransferLeadership', 3],
  ['TransferLeadership', 2],
  ['crash', 0],
];

interface Scenario {
  readonly servers: readonly string[];
  readonly value: string;
  readonly length: number;
  readonly operations: readonly Operation[];
}

function request(kind: (typeof REQUESTS)[number], j: string, { servers, value }: Scenario): Event {
  if (kind === 'write') return { type: 'ClientRequest', v: value };
  if (kind === 'ClientRead') return { type: kind, r: value };
  return kind === 'ChangeVoters'
    ? { type: kind, voters: servers.filter((name) => name !== j) }
    : { type: kind, j };
}

/**
 * Builds a log of the given length on two of three voters, then performs the operations and checks
 * every server that changes.
 */
function play<C, S, M extends Message, D>(
  subject: Subject<C, S, M, D>,
  scenario: Scenario,
  seen: (value: M | D) => void,
): void {
  const { servers, value, length, operations } = scenario;
  const [first = '', , behind = ''] = servers;
  const cluster = new EncodedCluster(subject, servers, servers.slice(0, 3), seen);
  const checked = new Map<string, S>();
  const check = (): void => {
    for (const [i, state] of cluster.states) {
      const before = checked.get(i);
      // Checking a long log takes time, so a long log is checked only when it has changed.
      if (
        before === undefined ||
        subject.log(before) !== subject.log(state) ||
        subject.log(state).length < 100
      )
        cluster.restarted(i);
      checked.set(i, state);
    }
  };
  cluster.cutOff.add(behind);
  cluster.on(first, { type: 'ElectionTimeout' });
  for (let n = subject.log(cluster.state(first)).length; n < length; n++)
    cluster.on(first, { type: 'ClientRequest', v: value }, false);
  expect(subject.log(cluster.state(first)).length).toBe(length);
  check();
  cluster.cutOff.clear();
  for (const [kind, n] of operations) {
    const j = servers[n] ?? first;
    const leader = (): string => servers.find((i) => subject.leads(cluster.state(i))) ?? j;
    if (kind === 'crash') cluster.states.set(j, cluster.restarted(j));
    else if (kind === 'cut off') cluster.cutOff.add(j);
    else if (kind === 'heal') cluster.cutOff.clear();
    else if (kind === 'ElectionTimeout' || kind === 'TakeSnapshot') cluster.on(j, { type: kind });
    else cluster.on(leader(), request(kind, j, scenario));
    cluster.on(leader(), { type: 'HeartbeatTimeout' });
    check();
  }
}

/**
 * Names the features of a value: its type, its fields at any depth, and the fields that hold more
 * than 64 items.
 */
function features(value: unknown, found: Set<string>): void {
  if (typeof value !== 'object' || value === null) return;
  for (const [key, part] of Object.entries(Array.isArray(value) ? value.slice(-3) : value)) {
    found.add(key === 'type' ? String(part) : key);
    if (Array.isArray(part) && part.length > 64) found.add(`long ${key}`);
    features(part, found);
  }
}

/**
 * @param expected the features that the tour must reach, so that the test cannot pass by doing
 *   nothing
 */
function testRoundTrips<C, S, M extends Message, D>(
  subject: Subject<C, S, M, D>,
  expected: readonly string[],
): void {
  it.each(LENGTHS)(
    'in a run with random faults, messages and durable state are unchanged by encoding and decoding (log length: %i)',
    (length) => {
      const operations = fc.array(anyOperation, {
        minLength: 1,
        maxLength: length > 100 ? 2 : 12,
        size: 'max',
      });
      const scenarios = fc.record({
        servers: anyServers,
        value: anyValue,
        length: fc.constant(length),
        operations,
      });
      fc.assert(
        fc.property(scenarios, (scenario) => play(subject, scenario, () => undefined)),
        { numRuns: length > 100 ? 1 : 3 },
      );
    },
  );

  it('every message type is unchanged by encoding and decoding, even with empty commands and server names such as "__proto__"', () => {
    const found = new Set<string>();
    play(
      subject,
      { servers: ['z', '__proto__', '10', '9'], value: '', length: 70, operations: TOUR },
      (x) => features(x, found),
    );
    expect(expected.filter((feature) => !found.has(feature))).toEqual([]);
  });

  it("extracting a server's durable state twice returns the same log array, not a new copy, if the log has not changed", () => {
    const cluster = new EncodedCluster(subject, ['a'], ['a'], () => undefined);
    cluster.on('a', { type: 'ElectionTimeout' });
    for (let n = 0; n < 70; n++) cluster.on('a', { type: 'ClientRequest', v: `${n}` });
    const state = cluster.state('a');
    const log = subject.log(subject.protocol.durable(state));
    expect(log.length).toBeGreaterThanOrEqual(70);
    expect(subject.log(subject.protocol.durable({ ...state }))).toBe(log);
    expect(subject.log(JSON.parse(JSON.stringify(state)))).toEqual(log);
  });
}

const RAFT = [
  'RequestVoteRequest',
  'RequestVoteResponse',
  'AppendEntriesResponse',
  'InstallSnapshotRequest',
  'InstallSnapshotResponse',
];
const LONG = ['long log', 'long entries', 'long machine'];

describe.each([
  ['Raft', {}, ['RequestPreVoteRequest', 'RequestPreVoteResponse']],
  [
    'Raft with leases',
    { preVote: false, leases: { electionTimeout: 10, leaseTime: 5 } },
    ['promise', 'permitted'],
  ],
])('%s', (_, options, more) => {
  testRoundTrips<raft.RaftConfig, raft.RaftState, raft.RaftMessage, raft.RaftDurable>(
    {
      config: (servers, initVoters) => ({
        servers,
        initVoters,
        initLearners: [],
        preVote: true,
        noOp: true,
        maxEntries: 1000,
        ...options,
      }),
      protocol: raft.protocol,
      step: raft.step,
      decode: raft.decode,
      decodeDurable: raft.decodeDurable,
      log: (s) => s.log,
      leads: (s) => s.state === 'Leader',
    },
    [...RAFT, ...LONG, ...more, 'TimeoutNowRequest', 'ReadResponse', 'outgoing'],
  );
});

describe('pull-based Raft', () => {
  const pairs = ['RequestVote', 'PullEntries', 'Heartbeat', 'Config'].flatMap((name) => [
    `${name}Request`,
    `${name}Response`,
  ]);
  const options = {
    positionTerm: true,
    sourceTermChecked: false,
    chaining: true,
    dryRun: true,
    cursor: true,
    maxEntries: 1000,
  };
  testRoundTrips<
    pullRaft.PullRaftConfig,
    pullRaft.RunningMember,
    pullRaft.PullRaftMessage,
    pullRaft.PullRaftDurable
  >(
    {
      config: (servers, voters) => ({ servers, voters, members: voters, ...options }),
      protocol: pullRaft.runningProtocol,
      step: pullRaft.step,
      decode: pullRaft.decode,
      decodeDurable: pullRaft.decodeDurable,
      log: (s) => s.log,
      leads: (s) => s.state === 'Primary',
    },
    [...pairs, ...LONG, 'UpdatePositionRequest', 'StepUpRequest', 'ReadResponse', 'snapshot'],
  );
});

describe('MultiPaxos', () => {
  testRoundTrips<
    multiPaxos.MultiPaxosConfig,
    multiPaxos.MultiPaxosState,
    multiPaxos.MultiPaxosMessage,
    multiPaxos.MultiPaxosDurable
  >(
    {
      config: (replicas, voters) => ({ replicas, voters, order: replicas, alpha: 2 }),
      protocol: multiPaxos.protocol,
      step: multiPaxos.step,
      decode: multiPaxos.decode,
      decodeDurable: multiPaxos.decodeDurable,
      log: (s) => s.votes,
      leads: (s) => s.phase === 'lead',
    },
    [
      '1a',
      '1b',
      '2a',
      '2b',
      'Heartbeat',
      'HeartbeatReply',
      'ReadResponse',
      'Snapshot',
      'HandOver',
      'members',
      'long votes',
      'long machine',
    ],
  );
});

/** Every function named `durable` that can be reached from an export. */
function durables(exported: unknown): readonly unknown[] {
  if (typeof exported !== 'object' || exported === null) return [];
  return Object.entries(exported).flatMap(([key, value]) =>
    key === 'durable' ? [value] : durables(value),
  );
}

it.each([
  ['Raft', raft],
  ['pull-based Raft', pullRaft],
  ['MultiPaxos', multiPaxos],
])(
  'all exported variants of a protocol share one function that selects the state to store on disk (protocol: %s)',
  (_, exported) => {
    expect(durables(exported).length).toBeGreaterThan(3);
    expect(new Set(durables(exported))).toEqual(new Set([exported.protocol.durable]));
  },
);

it.each(PROTOCOLS)(
  'a %s server finds the entries to write to disk without copying its whole log',
  (name) => {
    withProtocol(name, (runnable) => {
      const c = runnable.config(['a'], (machine) => machine, ['a']);
      let { state } = runnable.step(c, 'a', runnable.init(c, 'a'), { type: 'ElectionTimeout' });
      for (let n = 0; n < 70; n++)
        ({ state } = runnable.step(c, 'a', state, { type: 'ClientRequest', v: 'x' }));
      const { log } = runnable.stored(runnable.durable(state));
      expect(log.length).toBeGreaterThanOrEqual(70);
      expect(Object.values(propertiesOf(state))).toContain(log);
    });
  },
);
