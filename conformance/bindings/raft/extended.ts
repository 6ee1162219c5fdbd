/**
 * The binding between spec/raft/RaftExtended.tla and src/raft: follower reads, snapshots in chunks
 * and retained entries.
 */
import type { Model } from '../../../src/core/index.ts';
import * as code from '../../../src/raft/index.ts';
import {
  type Abstraction,
  asNumber,
  asNumbers,
  type Binding,
  type Plain,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import {
  type Named,
  prefixed,
  type ServerAction,
  type StepOf,
  specStepOf,
} from '../common/actions.ts';
import { withDeepModels } from '../common/deep.ts';
import { perProcess } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import { raftConfig, sourceOf, values } from './binding.ts';
import { type Elapse, elapsed, withClocks } from './clocks.ts';
import { extendedDeepModels, extendedModels, extendedRuns } from './extended-models.ts';
import { ACTIONS } from './generated.ts';
import { type Variable as LeaseVariable, leaseVariables, raftLeaseConfig } from './leases.ts';

export type Variable = LeaseVariable | keyof code.Extended;

type Action = Named<code.RaftExtendedAction | Elapse>;

/** The new actions, each with its file in src/raft. */
const FILES: Readonly<Record<string, string>> = {
  FollowerRead: 'follower-reads',
  RequestReadIndex: 'follower-reads',
  HandleReadIndexRequest: 'follower-reads',
  SendReadIndexes: 'follower-reads',
  HandleReadIndexResponse: 'follower-reads',
  AnswerFollowerReads: 'follower-reads',
  AppendRetained: 'retained',
  SendSnapshotChunk: 'chunks',
  HandleSnapshotChunkRequest: 'chunks',
  HandleSnapshotChunkResponse: 'chunks',
} satisfies Readonly<Record<code.ExtendedInput['type'], string>>;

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

/** How far a clock may advance in one step. Time does not pass without leases. */
export function ratesOf(constant: (name: string) => Plain): readonly number[] {
  return constant('Leases') === true ? asNumbers(constant('Rates')) : [];
}

const ADDED = Object.keys(FILES);
const names = prefixed('X', [...ADDED, ...Object.keys(ACTIONS), 'LeaseRead', 'Elapse'], ADDED);

/** Maps an action of one server to its step in the specification. */
export function extendedStepOf(t: Tla): StepOf<ServerAction> {
  return names.stepOf(specStepOf(t));
}

/** The step in which time passes. */
export function elapseStep(t: Tla, servers: readonly string[], a: Elapse): SpecStep {
  return { name: 'XElapse', parameters: [elapsed(t, servers, a)] };
}

/** Computes each variable of the specification from a state of the code. */
export function extendedVariables(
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

/** Binds RaftExtended.tla to src/raft. `own` is the code to check, which may be a mutant. */
export function raftExtendedBinding(
  own: typeof code = code,
): Binding<code.ObservedRaft, Action, Variable> {
  const binding: Binding<code.ObservedRaft, Action, Variable> = {
    protocol: 'raft',
    part: 'extended',
    accept: names.accept,
    spec: 'spec/raft/MCRaftExtended.tla',
    models: extendedModels,
    code: (constant): Model<code.ObservedRaft, Action> => {
      const config = raftExtendedConfig(constant);
      const servers = observedModel(own.raftExtended, config, code.raftExtendedObserver(config));
      const timed = withClocks(
        servers,
        config.servers,
        ratesOf(constant),
        (i, p, d) => own.protocol.step(config, i, p, { type: 'Elapse', d })?.state,
      );
      return names.model(timed);
    },
    refinement: (t, constant) => {
      const config = raftExtendedConfig(constant);
      const specStep = extendedStepOf(t);
      const actions = names.table((a: Action['action']) =>
        a.type === 'Elapse' ? elapseStep(t, config.servers, a) : specStep(a),
      );
      return { variables: extendedVariables(t, config), actions };
    },
    source: (type) => {
      const name = type.replace(/^X/, '');
      const file = name === 'LeaseRead' || name === 'Elapse' ? 'leases' : FILES[name];
      return file === undefined ? sourceOf(name) : { file: `src/raft/${file}.ts`, name };
    },
  };
  return withDeepModels(binding, names.runs(extendedRuns), extendedDeepModels);
}
