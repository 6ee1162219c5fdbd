/** RaftExtended.tla, which adds follower reads, snapshots in chunks and retained entries. */
import { match } from 'ts-pattern';
import { none } from '../../../src/core/index.ts';
import * as code from '../../../src/raft/index.ts';
import type { RequiredStep } from '../../index.ts';
import {
  type Abstraction,
  asNumber,
  asNumbers,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../index.ts';
import { prefixed, type ServerAction, type StepOf } from '../common/actions.ts';
import { UNMATCHED_EVENTS } from '../common/by-server.ts';
import { once, perProcess, requiredIn } from '../common/systems.ts';
import { raftConfig, values } from './binding.ts';
import {
  extendedDeepModels,
  extendedModels,
  extendedRuns,
  extendedStepModels,
} from './extended-models.ts';
import { ACTIONS } from './generated.ts';
import { type Variable as LeaseVariable, leaseVariables, raftLeaseConfig } from './leases.ts';
import type { RunningModule } from './step.ts';
import { raftExtendedStepWide, raftExtendedWide } from './wide.ts';

type Variable = LeaseVariable | keyof code.Extended;

type Due = RequiredStep<code.ObservedRaft>;

const ADDED = [
  'FollowerRead',
  'RequestReadIndex',
  'HandleReadIndexRequest',
  'SendReadIndexes',
  'HandleReadIndexResponse',
  'AnswerFollowerReads',
  'AppendRetained',
  'SendSnapshotChunk',
  'HandleSnapshotChunkRequest',
  'HandleSnapshotChunkResponse',
] satisfies readonly code.ExtendedInput['type'][];
const names = prefixed('X', [...ADDED, ...Object.keys(ACTIONS), 'LeaseRead'], ADDED);

/**
 * Builds the code's configuration from the constants of a model. An option that is off is left out,
 * as it is by default.
 */
export function raftExtendedConfig(constant: (name: string) => Plain): code.RaftModelConfig {
  return {
    ...(constant('Leases') === true ? raftLeaseConfig(constant) : raftConfig(constant)),
    followerReads: constant('FollowerReads') === true || undefined,
    chunkSize: asNumber(constant('ChunkSize')) || undefined,
    maxRetained: asNumber(constant('MaxRetained')) || undefined,
  };
}

/** Computes each variable of the specification from a state of the code. */
function extendedVariables(
  t: Tla,
  config: code.RaftModelConfig,
): Readonly<Record<Variable, Abstraction<code.ObservedRaft>>> {
  const v = values(t);
  const field = <K extends keyof code.Extended>(key: K, value: (x: code.Extended[K]) => TlaValue) =>
    perProcess(t, config.servers, (p: code.RaftState) => value(code.extendedOf(p)[key]));
  const incoming = t.cached((x: code.Extended['incoming']) =>
    t.record({ index: t.int(x.index), data: v.machine(x.data) }),
  );
  const offsets = t.cached((x: code.Extended['offsets']) =>
    t.fn(config.servers, (j) => t.int(x[j] ?? 0)),
  );
  const retained = t.cached((x: code.Extended['retained']) =>
    t.record({ prevTerm: t.int(x.prevTerm), entries: v.log(x.entries) }),
  );
  return {
    ...leaseVariables(t, config),
    asking: field('asking', v.names),
    waiting: field('waiting', v.reads),
    incoming: field('incoming', incoming),
    offsets: field('offsets', offsets),
    retained: field('retained', retained),
  };
}

/** What a server must do for an event, in addition to the duties in step.ts. */
function moreRequired(
  specStep: StepOf<ServerAction>,
  a: code.RaftStepAction,
  after: code.RaftState,
  before: code.RaftState,
): readonly Due[] {
  // A repeated message does not change the network, so the duty to repeat it is tested in an empty
  // network.
  const again = (action: ServerAction): readonly Due[] =>
    requiredIn<never>(none(), once(specStep(action)));
  return match<code.RaftStepAction, readonly Due[]>(a)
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

export const raftExtended: RunningModule = {
  spec: 'spec/raft/MCRaftExtended.tla',
  config: raftExtendedConfig,
  variables: extendedVariables,
  names,
  clocks: {
    action: 'XElapse',
    // Time does not pass without leases.
    rates: (constant) => (constant('Leases') === true ? asNumbers(constant('Rates')) : []),
  },
  actions: {
    part: 'extended',
    assembly: 'raftExtended',
    observer: code.raftExtendedObserver,
    accept: names.accept,
    models: extendedModels,
    deep: { runs: names.runs(extendedRuns), models: extendedDeepModels },
    wide: raftExtendedWide,
  },
  steps: {
    part: 'extended-step',
    assembly: 'raftExtendedStep',
    observer: 'raftExtendedStepObserver',
    atOnce: ['SendReadIndexes', 'AnswerFollowerReads'],
    replication: ['AppendRetained', 'SendSnapshotChunk'],
    owed: moreRequired,
    // Time need not pass.
    accept: { unmatched: UNMATCHED_EVENTS, skippable: ['Elapse'] },
    models: extendedStepModels,
    wide: raftExtendedStepWide,
  },
};
