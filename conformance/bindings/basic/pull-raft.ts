/** Binds spec/basic/BasicPullRaft.tla to its code. It uses only what the package exports. */
import type { Input, Message, State } from '../../../src/basic/pull-raft.ts';
import * as original from '../../../src/basic/pull-raft.ts';
import { type AnyBinding, each, pureBinding, role } from '../../index.ts';

interface Constants {
  readonly Server: readonly string[];
  readonly Value: readonly string[];
}

interface Code extends Pick<typeof original, 'Init' | 'Next'> {
  Restart(s: State): State;
}

/** All that a server could try by itself. The guards of the code decide what happens. */
export function ownInputs(
  servers: readonly string[],
  values: readonly string[],
  indexes: readonly number[],
): readonly Input[] {
  return [
    ...(['Apply', 'Timeout', 'BecomeLeader'] as const).map((type) => ({ type })),
    ...values.map((v): Input => ({ type: 'ClientRequest', v })),
    ...indexes.map((n): Input => ({ type: 'AdvanceCommitIndex', n })),
    ...servers.flatMap((j) =>
      (['PullEntries', 'UpdatePosition'] as const).map((type) => ({ type, j })),
    ),
  ];
}

/** The ways in which a server may read a message. */
export function inputsFor(m: Message): readonly Input[] {
  return [{ type: 'UpdateTerm', m }, ...handlersOf(m)];
}

function handlersOf(m: Message): readonly Input[] {
  switch (m.type) {
    case 'RequestVote':
      return [{ type: 'HandleRequestVote', m }];
    case 'RequestVoteResponse':
      return [{ type: 'HandleRequestVoteResponse', m }];
    case 'PullEntries':
      return [{ type: 'HandlePullEntries', m }];
    case 'PullEntriesResponse':
      return [
        { type: 'AcceptEntries', m },
        { type: 'Rollback', m },
      ];
    case 'UpdatePosition':
      return [{ type: 'HandleUpdatePosition', m }];
  }
}

const SEARCHED = [
  'small',
  'alone',
  'votes',
  'old_vote',
  'logs',
  'reports',
  'behind',
  'chain',
  'conflict',
  'stale',
];
/** Two larger models are tested with random walks. */
const WALKS = { count: 2, depth: 120, rare: ['Restart', 'Timeout'] };
const model = (name: string) => ({ name, config: `models/MCBasicPullRaft_${name}.cfg` });

/** @param code a test may pass a mutant */
export function basicPullRaftBinding(code: Code = original): AnyBinding {
  return pureBinding({
    protocol: 'basic-pull-raft',
    spec: 'spec/basic/MCBasicPullRaft.tla',
    models: [
      ...SEARCHED.map(model),
      ...['walks', 'walks_even'].map((name) => ({ ...model(name), walks: WALKS })),
    ],
    relation: 'identical',
    roles: ({ Server, Value }: Constants) => ({
      servers: role(Server, {
        init: (i) => code.Init(i, Server),
        step: (s: State, input: Input) => {
          const result = code.Next(s, input);
          return result && { state: result.state, messages: result.send };
        },
        // The index after the log shows whether the code stops at its end.
        events: (s) => ownInputs(Server, Value, [...Array(s.log.length + 2).keys()]),
        receive: inputsFor,
        restart: code.Restart,
        // Each input must take the action of its name, and no other.
        steps: (input, i) => [{ ...input, i, ...('m' in input && { j: input.m.from }) }],
      }),
    }),
    read: ({ servers }, msgs) => ({
      currentTerm: each(servers, (s) => s.currentTerm),
      votedFor: each(servers, (s) => s.votedFor),
      log: each(servers, (s) => s.log),
      state: each(servers, (s) => s.state),
      votesGranted: each(servers, (s) => s.votesGranted),
      commitIndex: each(servers, (s) => s.commitIndex),
      lastApplied: each(servers, (s) => s.lastApplied),
      matchIndex: each(servers, (s) => s.matchIndex),
      msgs,
    }),
    source: 'src/basic/pull-raft.ts',
  });
}
