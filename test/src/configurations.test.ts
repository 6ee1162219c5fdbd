/** What the protocols require of a configuration. */
import { expect, test } from 'vitest';
import * as multiPaxos from '../../src/multi-paxos/published.ts';
import * as pullRaft from '../../src/pull-raft/published.ts';
import * as raft from '../../src/raft/published.ts';

test('a configuration that lists a voter twice is refused, because its vote would count twice', () => {
  const servers = ['a', 'b'];
  const twice = ['a', 'a', 'b'];
  const message = 'the configuration lists a twice';
  expect(() => raft.protocol.init({ servers, initVoters: twice }, 'a')).toThrow(message);
  expect(() => pullRaft.protocol.init({ servers, voters: twice }, 'a')).toThrow(message);
  expect(() => multiPaxos.protocol.init({ replicas: twice }, 'a')).toThrow(message);
});

test('replicas of MultiPaxos that list the voters in different orders use different ballots', () => {
  const ballotOf = (i: string, voters: readonly string[]): number => {
    const c = { replicas: voters, voters };
    const timeout = { type: 'ElectionTimeout' } as const;
    return multiPaxos.step(c, i, multiPaxos.protocol.init(c, i), timeout).state.maxBal;
  };
  expect([ballotOf('a', ['a', 'b']), ballotOf('b', ['b', 'a'])]).toEqual([1, 2]);
});
