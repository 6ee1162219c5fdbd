/** A fault that only a server's circumstances reveal is found, and its circumstance is named. */
import { describe, expect, test } from 'vitest';
import { asServer } from '../../../../../conformance/bindings/common/server/as-server.ts';
import type { Server } from '../../../../../conformance/bindings/common/server/server.ts';
import { raftServer } from '../../../../../conformance/bindings/raft/server.ts';
import { append, items, kept, type List } from '../../../../../src/core/index.ts';
import * as raft from '../../../../../src/raft/index.ts';

const servers = ['b', '10', '9'];
const config: raft.RaftModelConfig = {
  servers,
  initVoters: ['b'],
  initLearners: [],
  preVote: true,
  noOp: true,
  values: ['x'],
  reads: [],
  bounds: {
    electable: [['b']],
    crashable: servers,
    applying: servers,
    compacting: servers,
    transferable: servers,
    removable: servers,
    maxIndex: 100,
    maxConfigs: 9,
  },
};

const start = raft.protocol.init(config, 'b');
const leader = raft.step(config, 'b', start, { type: 'ElectionTimeout' }).state;
const withEntries = (count: number): raft.RaftState => {
  let log: List<raft.Entry> = leader.log;
  for (let n = 0; n < count; n++) log = append(log, { term: 1, type: 'value', value: `${n}` });
  return { ...leader, log };
};
const REQUEST = { type: 'ClientRequest', v: 'x' } as const;
const HEARTBEAT: raft.AppendEntriesRequest = {
  type: 'AppendEntriesRequest',
  to: '9',
  term: 1,
  leaderId: 'b',
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: leader.log.slice(),
  leaderCommit: 0,
  round: 0,
};

type Raft = typeof raft.protocol;
type RaftServer = Server<raft.RaftModelConfig, raft.RaftState, raft.RaftMessage, raft.RaftDurable>;
const checked = (bug: Partial<Raft> = {}, server: Partial<RaftServer> = {}) =>
  asServer<
    raft.RaftModelConfig,
    raft.RaftState,
    raft.RaftInput,
    raft.RaftMessage,
    raft.RaftDurable
  >({ ...raft.protocol, ...bug }, { ...raftServer, ...server });
const { step } = raft.protocol;

describe('correct code', () => {
  test.each([0, 63, 64, 200])("gives the model's result with %i entries", (count) => {
    const s = withEntries(count);
    const c = { ...config, bounds: { ...config.bounds, maxIndex: 1000 } };
    expect(checked().step(c, 'b', s, REQUEST)).toEqual(step(c, 'b', s, REQUEST));
  });
});

describe('without bounds', () => {
  const isServer = (c: raft.RaftConfig) => !('bounds' in c);

  test('a guard is skipped', () => {
    const bug: Raft['step'] = (c, i, s, input) =>
      step(c, i, isServer(c) ? { ...s, state: 'Leader' } : s, input);
    expect(() => checked({ step: bug }).step(config, 'b', start, REQUEST)).toThrow(
      "with a server's configuration, which has no bounds, the step is taken instead of refused",
    );
  });

  test('a step is refused', () => {
    const bug: Raft['step'] = (c, i, s, input) => (isServer(c) ? undefined : step(c, i, s, input));
    expect(() => checked({ step: bug }).step(config, 'b', leader, REQUEST)).toThrow(
      'which has no bounds, the step is refused',
    );
  });

  test('a restart forgets the vote', () => {
    const restart: Raft['restart'] = (c, i, d) =>
      raft.protocol.restart(c, i, isServer(c) ? { ...d, votedFor: undefined } : d);
    const disk = raft.protocol.durable(leader);
    expect(() => checked({ restart }).restart(config, 'b', disk)).toThrow('state.votedFor');
  });
});

test('entries are compared by identity', () => {
  const follower = { ...start, currentTerm: 1, log: HEARTBEAT.entries };
  const bug: Raft['step'] = (c, i, s, input) =>
    input.type === 'HandleAppendEntriesRequest' && input.m.entries[0] !== s.log.at(0)
      ? undefined
      : step(c, i, s, input);
  const input = { type: 'HandleAppendEntriesRequest', m: HEARTBEAT } as const;
  expect(() => checked({ step: bug }).step(config, '9', follower, input)).toThrow(
    'such as a decoded message, the step is refused',
  );
});

test('a long log must be in chunks', () => {
  const bug: Raft['step'] = (c, i, s, input) =>
    step(c, i, Array.isArray(s.log) ? { ...s, log: s.log.slice(0, 64) } : s, input);
  expect(() => checked({ step: bug }).step(config, 'b', withEntries(70), REQUEST)).toThrow(
    'with durable variables that were read from the disk, the step gives another result.state.log',
  );
});

test('every server must have an entry in matchIndex', () => {
  const bug: Raft['step'] = (c, i, s, input) =>
    s.matchIndex['9'] === undefined ? undefined : step(c, i, s, input);
  expect(() => checked({ step: bug }).step(config, 'b', leader, REQUEST)).toThrow(
    'without entries for the servers of which nothing is known, the step is refused',
  );
});

test("the application's snapshot is ignored", () => {
  const input = { type: 'TakeSnapshot' } as const;
  expect(checked().step(config, 'b', leader, input)).toBeDefined();
  const bug: Raft['step'] = (c, i, s) => step(c, i, s, input);
  expect(() => checked({ step: bug }).step(config, 'b', leader, input)).toThrow(
    /as a server gives it.*another result.state.*machine/,
  );
});

describe('a set in the input', () => {
  const c = { ...config, initVoters: servers, checkQuorum: true };
  const chief = { ...raft.protocol.init(c, 'b'), state: 'Leader', leaderId: 'b' } as const;
  const loseQuorum = (bug: (heard: readonly string[]) => readonly string[], heard: string[]) => {
    const faulty: Raft['step'] = (own, i, s, input) =>
      step(own, i, s, input.type === 'LoseQuorum' ? { ...input, heard: bug(input.heard) } : input);
    return () => checked({ step: faulty }).step(c, 'b', chief, { type: 'LoseQuorum', heard });
  };

  test('may be listed in any way', () => {
    expect(loseQuorum((heard) => heard, ['b'])()?.state.state).toBe('Follower');
  });

  test('is counted by its length', () => {
    const counting = (heard: readonly string[]) => (heard.length >= 2 ? servers : heard);
    expect(loseQuorum(counting, ['b'])).toThrow('with each element twice, the step is refused');
  });

  test('is taken to be in order', () => {
    const first = (heard: readonly string[]) => heard.slice(0, 1);
    expect(loseQuorum(first, ['9', 'b'])).toThrow('in reverse order');
  });

  test('is taken to keep its neighbours', () => {
    const hasGap = (heard: readonly string[]) => (`${heard}`.includes('x,z,y') ? servers : []);
    expect(loseQuorum(hasGap, ['x', 'y', 'z'])).toThrow('in a mixed order');
  });

  test('loses only the repeats that are neighbours', () => {
    const counting = (heard: readonly string[]) =>
      heard.filter((j, k) => j !== heard[k - 1]).length > 2 ? servers : [];
    expect(loseQuorum(counting, ['9', 'b'])).toThrow('and then once more, the step is refused');
  });
});

describe('a cache in durable', () => {
  const follower = { ...start, currentTerm: 2, log: HEARTBEAT.entries };
  const overwrite = {
    type: 'HandleAppendEntriesRequest',
    m: { ...HEARTBEAT, term: 2, entries: [{ term: 2, type: 'noop' }] },
  } as const;

  /** Has one copy for all long logs with the same complete chunks. */
  function caching(
    refresh: (copy: raft.Entry[], log: List<raft.Entry>) => raft.Entry[],
  ): Raft['durable'] {
    const cell = kept((_: object): { copy: raft.Entry[] } => ({ copy: [] }));
    return (s) => {
      if (!('full' in s.log)) return raft.protocol.durable(s);
      const known = cell(s.log.full);
      known.copy = refresh(known.copy, s.log);
      return { ...raft.protocol.durable(s), log: known.copy };
    };
  }
  const byLength = () =>
    caching((copy, log) => (copy.length === log.length ? copy : [...items(log)]));

  test('misses an overwritten entry, which a short log is enough to show', () => {
    expect(checked().step(config, '9', follower, overwrite)?.state.log).toEqual(
      overwrite.m.entries,
    );
    expect(() => checked({ durable: byLength() }).step(config, '9', follower, overwrite)).toThrow(
      'with 70 more items at the start of log, a result of durable differs from its state in log[70].term',
    );
  });

  test('misses an entry that several steps between two writes have replaced', () => {
    const truncating: Raft['step'] = (c, i, s, input) =>
      input.type === 'Apply' ? { state: { ...s, log: [] }, send: [] } : step(c, i, s, input);
    const protocol = checked({ step: truncating, durable: byLength() });
    const empty = protocol.step(config, '9', follower, { type: 'Apply' })?.state ?? follower;
    expect(() => protocol.step(config, '9', empty, overwrite)).toThrow('log[70].term');
  });

  test('changes an earlier result, which the driver still holds', () => {
    const durable = caching((copy, log) => Object.assign(copy, items(log), { length: log.length }));
    expect(() => checked({ durable }).step(config, 'b', leader, REQUEST)).toThrow('log.length');
  });

  test('fails again when the runner repeats the step, although the cache has changed', () => {
    let isStale = true;
    const durable: Raft['durable'] = (s) =>
      raft.protocol.durable(isStale ? { ...s, log: follower.log } : s);
    const protocol = checked({ durable });
    expect(() => protocol.step(config, '9', follower, overwrite)).toThrow('log[0].term');
    isStale = false;
    expect(() => protocol.step({ ...config }, '9', follower, overwrite)).toThrow('log[0].term');
  });
});

describe('the output of a step', () => {
  const changing =
    (change: (result: NonNullable<raft.RaftOutcome>) => raft.RaftOutcome): Raft['step'] =>
    (...given) => {
      const result = step(...given);
      return result && change(result);
    };

  test('has a configuration that is not sorted', () => {
    const entry = { term: 1, type: 'config', config: { voters: servers, learners: [] } } as const;
    const bug = changing(({ state, send }) => ({
      state: { ...state, log: append(state.log, entry) },
      send,
    }));
    expect(() => checked({ step: bug }).step(config, 'b', leader, REQUEST)).toThrow(
      'a server cannot decode its durable state',
    );
  });

  test('has a message that cannot be cloned', () => {
    const { log: entries } = withEntries(70);
    const bug = changing(({ state }) => ({ state, send: [{ ...HEARTBEAT, entries } as never] }));
    expect(() => checked({ step: bug }).step(config, 'b', leader, REQUEST)).toThrow(
      'a server cannot decode a message',
    );
  });

  test('is changed by the decoder', () => {
    const decode = (x: unknown) => ({ ...(x as raft.AppendEntriesRequest), entries: [] });
    const bug = changing(({ state }) => ({ state, send: [HEARTBEAT] }));
    expect(() => checked({ step: bug }, { decode }).step(config, 'b', leader, REQUEST)).toThrow(
      'encoding and decoding a message changes .entries.length',
    );
  });

  test('is changed by JSON, after a message with the same text that was not', () => {
    const send = [null, Number.NaN].map((round) => ({ ...HEARTBEAT, round }) as never);
    const bug = changing(({ state }) => ({ state, send }));
    const decode = (x: unknown) => x as raft.RaftMessage;
    expect(() => checked({ step: bug }, { decode }).step(config, 'b', leader, REQUEST)).toThrow(
      'encoding and decoding a message changes .round',
    );
  });

  test('is missing from the result of durable, which is out of date', () => {
    const durable = (s: raft.RaftState) => ({
      ...raft.protocol.durable(s),
      log: items(s.log).slice(0, 65),
    });
    expect(() => checked({ durable }).step(config, 'b', withEntries(64), REQUEST)).toThrow(
      'after the step, a result of durable differs from its state in log.length',
    );
  });
});
