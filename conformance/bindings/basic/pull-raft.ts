/**
 * Binds spec/basic/BasicPullRaft.tla to its code. It uses only what the package exports, so you can
 * copy it for your own code.
 */
import type { Input, Message, State } from '../../../src/basic/pull-raft.ts';
import * as original from '../../../src/basic/pull-raft.ts';
import { match, type System } from '../../../src/core/index.ts';
import { asNames, type Binding } from '../../runner/index.ts';
import {
  type Action,
  type Code,
  cluster,
  type Inputs,
  models,
  stepOf,
  variables,
} from './cluster.ts';

export const inputs: Inputs<Message, Input> = {
  own: (servers, values, indexes) => [
    ...(['Apply', 'Timeout', 'BecomeLeader'] as const).map((type) => ({ type })),
    ...values.map((v): Input => ({ type: 'ClientRequest', v })),
    ...indexes.map((n): Input => ({ type: 'AdvanceCommitIndex', n })),
    ...servers.flatMap((j) =>
      (['PullEntries', 'UpdatePosition'] as const).map((type) => ({ type, j })),
    ),
  ],
  of: (m) => [{ type: 'UpdateTerm', m }, ...handlers(m)],
};

function handlers(message: Message): readonly Input[] {
  return match<Message, readonly Input[]>(message)
    .with({ type: 'RequestVote' }, (m) => [{ type: 'HandleRequestVote', m }])
    .with({ type: 'RequestVoteResponse' }, (m) => [{ type: 'HandleRequestVoteResponse', m }])
    .with({ type: 'PullEntries' }, (m) => [{ type: 'HandlePullEntries', m }])
    .with({ type: 'PullEntriesResponse' }, (m) =>
      (['AcceptEntries', 'Rollback'] as const).map((type) => ({ type, m })),
    )
    .with({ type: 'UpdatePosition' }, (m) => [{ type: 'HandleUpdatePosition', m }])
    .exhaustive();
}

/** @param code the mutation runner passes a mutant */
export function basicPullRaftBinding(
  code: Code<State, Message, Input> = original,
): Binding<System<State, Message>, Action<Input>> {
  return {
    protocol: 'basic-pull-raft',
    spec: 'spec/basic/MCBasicPullRaft.tla',
    models: models('MCBasicPullRaft', [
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
    ]),
    code: (constant) => cluster(code, inputs, constant),
    refinement: (t, constant) => {
      const servers = asNames(constant('Server'));
      const step = (action: Action<Input>) => stepOf(t, action);
      return {
        variables: variables(t, servers),
        actions: {
          Restart: step,
          UpdateTerm: step,
          Apply: step,
          Timeout: step,
          HandleRequestVote: step,
          HandleRequestVoteResponse: step,
          BecomeLeader: step,
          ClientRequest: step,
          PullEntries: step,
          HandlePullEntries: step,
          AcceptEntries: step,
          Rollback: step,
          UpdatePosition: step,
          HandleUpdatePosition: step,
          AdvanceCommitIndex: step,
        },
      };
    },
    source: (name) => ({ file: 'src/basic/pull-raft.ts', name }),
  };
}
