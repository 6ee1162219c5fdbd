/**
 * The binding between spec/raft/RaftExtended.tla and running servers (src/raft/step.ts), with or
 * without leases.
 */

import { match } from 'ts-pattern';
import { type Model, mapValues, none } from '../../../src/core/index.ts';
import * as code from '../../../src/raft/index.ts';
import type { Binding, OwedStep, Refinement, Tla } from '../../runner/index.ts';
import type { ServerAction, StepOf } from '../common/actions.ts';
import { rememberingObserver, UNMATCHED_EVENTS } from '../common/by-server.ts';
import { once, owedIn } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import { type Elapse, withClocks } from './clocks.ts';
import {
  elapseStep,
  extendedStepOf,
  extendedVariables,
  raftExtendedConfig,
  ratesOf,
  type Variable,
} from './extended.ts';
import { extendedStepModels } from './extended-models.ts';
import { type Dialect, eventRules } from './step.ts';

type Action = code.RaftExtendedStepAction | Elapse;
type Table = Refinement<code.ObservedRaft, Action, Variable>;
type Owed = OwedStep<code.ObservedRaft>;

/** What a server must do for an event, in addition to the duties in step.ts. */
function moreOwed(
  specStep: StepOf<ServerAction>,
  a: Action,
  after: code.RaftState,
  before: code.RaftState,
): readonly Owed[] {
  // A repeated message does not change the network, so the duty to repeat it is tested in an empty
  // network.
  const again = (action: ServerAction): readonly Owed[] =>
    owedIn<never>(none(), once(specStep(action)));
  return match<Action, readonly Owed[]>(a)
    .with({ type: 'ClientRead' }, ({ i, r }) =>
      // No client uses a name twice, so that event never occurs for a read that the server still
      // asks about.
      code.extendedOf(before).asking.includes(r)
        ? []
        : ['FollowerRead', 'RequestReadIndex'].map((type) => once(specStep({ type, i, r }))),
    )
    .with({ type: 'HeartbeatTimeout' }, ({ i }) =>
      code.extendedOf(after).asking.flatMap((r) => again({ type: 'RequestReadIndex', i, r })),
    )
    .with({ type: 'Receive', m: { type: 'SnapshotChunkResponse' } }, ({ i, m: { from: j } }) =>
      code.extendedOf(after).offsets[j] === code.extendedOf(before).offsets[j]
        ? []
        : again({ type: 'SendSnapshotChunk', i, j }),
    )
    .otherwise(() => []);
}

function isTimed(a: Action): a is Exclude<Action, code.RaftStepAction> {
  return a.type === 'Elapse' || a.type === 'LeaseRead';
}

function table(t: Tla, config: code.RaftModelConfig, own: typeof code): Table {
  const specStep = extendedStepOf(t);
  const dialect: Dialect = {
    specStep,
    atOnce: ['SendReadIndexes', 'AnswerFollowerReads'],
    replication: ['AppendRetained', 'SendSnapshotChunk'],
    moreOwed: (a, after, before) => moreOwed(specStep, a, after, before),
  };
  const { actions, owed, properties = {}, strangers } = eventRules(dialect, config, own);
  return {
    variables: extendedVariables(t, config),
    actions: {
      ...actions,
      LeaseRead: (a) => [specStep(a)],
      Elapse: (a) => [elapseStep(t, config.servers, a)],
    },
    owed(a, to, from) {
      if (a.type === 'LeaseRead') return [once(specStep(a))];
      return isTimed(a) ? [] : (owed?.(a, to, from) ?? []);
    },
    properties: mapValues(properties, (holds) => (a, to, from) => isTimed(a) || holds(a, to, from)),
    strangers,
  };
}

/** Binds RaftExtended.tla to running servers. `own` is the code to check, which may be a mutant. */
export function raftExtendedStepBinding(
  own: typeof code = code,
): Binding<code.ObservedRaft, Action, Variable> {
  return {
    protocol: 'raft',
    part: 'extended-step',
    // Time need not pass.
    accept: { unmatched: UNMATCHED_EVENTS, skippable: ['Elapse'] },
    relation: 'refines',
    spec: 'spec/raft/MCRaftExtended.tla',
    models: extendedStepModels,
    code: (constant): Model<code.ObservedRaft, Action> => {
      const config = raftExtendedConfig(constant);
      const servers = observedModel(
        own.raftExtendedStep,
        config,
        rememberingObserver(own.raftExtendedStepObserver(config)),
      );
      return withClocks(
        servers,
        config.servers,
        ratesOf(constant),
        (i, p, d) => own.step(config, i, p, { type: 'Elapse', d }).state,
      );
    },
    refinement: (t, constant) => table(t, raftExtendedConfig(constant), own),
    source: () => ({ file: 'src/raft/step.ts', name: 'step' }),
  };
}
