/**
 * Binds spec/basic/BasicRaft.tla to its code. It uses only what the package exports, so you can
 * copy it for your own code.
 */
import type { Input, Message, State } from '../../../src/basic/raft.ts';
import * as original from '../../../src/basic/raft.ts';
import { at, match, type System } from '../../../src/core/index.ts';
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
    ...servers.flatMap((j) => indexes.map((n): Input => ({ type: 'AppendEntries', j, n }))),
  ],
  of: (m) => [{ type: 'UpdateTerm', m }, ...handlers(m)],
};

function handlers(message: Message): readonly Input[] {
  return match<Message, readonly Input[]>(message)
    .with({ type: 'RequestVote' }, (m) => [{ type: 'HandleRequestVote', m }])
    .with({ type: 'RequestVoteResponse' }, (m) => [{ type: 'HandleRequestVoteResponse', m }])
    .with({ type: 'AppendEntries' }, (m) =>
      (['ReturnToFollower', 'RejectAppendEntries', 'AcceptAppendEntries'] as const).map((type) => ({
        type,
        m,
      })),
    )
    .with({ type: 'AppendEntriesResponse' }, (m) => [{ type: 'HandleAppendEntriesResponse', m }])
    .exhaustive();
}

/** @param code the mutation runner passes a mutant */
export function basicRaftBinding(
  code: Code<State, Message, Input> = original,
): Binding<System<State, Message>, Action<Input>> {
  return {
    protocol: 'basic-raft',
    spec: 'spec/basic/MCBasicRaft.tla',
    models: models('MCBasicRaft', [
      'small',
      'alone',
      'votes',
      'old_vote',
      'logs',
      'terms',
      'again',
      'conflict',
      'stale',
    ]).map((model) => (model.name === 'again' ? { ...model, name: 'two-terms' } : model)),
    // The code also takes an `n` beyond its log, and then sends the whole log.
    accept: { unmatched: ['AppendEntries'] },
    code: (constant) => cluster(code, inputs, constant),
    refinement: (t, constant) => {
      const servers = asNames(constant('Server'));
      const step = (action: Action<Input>) => stepOf(t, action);
      return {
        variables: {
          ...variables(t, servers),
          nextIndex: (s) =>
            t.fn(servers, (i) => t.fn(servers, (j) => t.int(at(at(s.processes, i).nextIndex, j)))),
        },
        actions: {
          Restart: step,
          UpdateTerm: step,
          Apply: step,
          Timeout: step,
          HandleRequestVote: step,
          HandleRequestVoteResponse: step,
          BecomeLeader: step,
          ClientRequest: step,
          AppendEntries: step,
          ReturnToFollower: step,
          RejectAppendEntries: step,
          AcceptAppendEntries: step,
          HandleAppendEntriesResponse: step,
          AdvanceCommitIndex: step,
        },
      };
    },
    source: (name) => ({ file: 'src/basic/raft.ts', name }),
  };
}
