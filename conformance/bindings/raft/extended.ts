/** The binding between spec/raft/RaftExtended.tla and src/raft: follower reads, snapshots in chunks and retained entries. */
import { type Model, mapOf, mapValues } from '../../../src/core/index.ts';
import * as code from '../../../src/raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import {
  type Abstraction,
  asNumber,
  asNumbers,
  type Binding,
  ofPart,
  type Plain,
  type Refinement,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { type ActionPattern, withDeepModels } from '../common/deep.ts';
import { perProcess, processesOf, renamed } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { raftConfig, raftStepOf, type StepOf, sourceOf, values } from './binding.ts';
import { type Elapse, elapsed, withClocks } from './clocks.ts';
import { extendedDeepModels, extendedModels, extendedRuns } from './extended-models.ts';
import { ACTIONS } from './generated.ts';
import { type Variable as LeaseVariable, leaseVariables, raftLeaseConfig } from './leases.ts';

export type Variable = LeaseVariable | keyof code.Extended;

/** An action of the code, under its name in the specification. */
interface Action {
  readonly type: string;
  readonly action: code.RaftExtendedAction | Elapse;
}

type Table = Refinement<code.ObservedRaft, Action, Variable>;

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

/** Builds the code's configuration from the constants of a model. An option that is off is left out, as it is by default. */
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

/** The specification puts an X before the name of each action that it inherits. */
function nameOf(type: string): string {
  return Object.hasOwn(FILES, type) ? type : `X${type}`;
}

/** Maps an action of one server to its step in the specification. */
export function extendedStepOf(t: Tla): StepOf {
  const specStep = raftStepOf(t);
  return (a) => ({ ...specStep(a), name: nameOf(a.type) });
}

/** The step in which time passes. */
export function elapseStep(t: Tla, servers: readonly string[]): (a: Elapse) => readonly SpecStep[] {
  return (a) => [{ name: 'XElapse', parameters: [elapsed(t, servers, a)] }];
}

/** Computes each variable of the specification from a state of the code. */
export function extendedVariables(t: Tla, config: code.RaftModelConfig): Table['variables'] {
  const v = values(t, config);
  const field = <K extends keyof code.Extended>(key: K, value: (x: code.Extended[K]) => TlaValue): Abstraction<code.ObservedRaft> =>
    ofPart(
      processesOf,
      perProcess(t, config.servers, (p: code.RaftState) => value(code.extendedOf(p)[key])),
    );
  return {
    ...leaseVariables(t, config),
    asking: field('asking', v.names),
    waiting: field('waiting', v.reads),
    incoming: field(
      'incoming',
      t.cached(({ index, data }) => t.record({ index: t.int(index), data: v.machine(data) })),
    ),
    offsets: field(
      'offsets',
      t.cached((x) => t.fn(config.servers, (j) => t.int(x[j] ?? 0))),
    ),
    retained: field(
      'retained',
      t.cached(({ prevTerm, entries }) => t.record({ prevTerm: t.int(prevTerm), entries: v.log(entries) })),
    ),
  };
}

function steps(t: Tla, { servers }: code.RaftModelConfig): Table['actions'] {
  const specStep = extendedStepOf(t);
  const elapse = elapseStep(t, servers);
  const step = ({ action }: Action): readonly SpecStep[] => (action.type === 'Elapse' ? elapse(action) : [specStep(action)]);
  return mapOf([...Object.keys(FILES), ...Object.keys(ACTIONS), 'LeaseRead', 'Elapse'].map(nameOf), () => step);
}

/** Makes a pattern of a run match the renamed action. */
function renamedPattern(action: ActionPattern): ActionPattern {
  return { type: nameOf(action.type), action };
}

/** Binds RaftExtended.tla to src/raft. `own` is the code to check, which may be a mutant. */
export function raftExtendedBinding(own: typeof code = code): Binding<code.ObservedRaft, Action, Variable> {
  const binding: Binding<code.ObservedRaft, Action, Variable> = {
    protocol: 'raft',
    part: 'extended',
    spec: 'spec/raft/MCRaftExtended.tla',
    models: extendedModels,
    code: (constant): Model<code.ObservedRaft, Action> => {
      const config = raftExtendedConfig(constant);
      const servers = observed(rememberingModel(own.raftExtended, config), code.raftExtendedObserver(config));
      const timed = withClocks(
        servers,
        config.servers,
        ratesOf(constant),
        (i, p, d) => own.protocol.step(config, i, p, { type: 'Elapse', d })?.state,
      );
      return renamed(timed, (action): Action => ({ type: nameOf(action.type), action }));
    },
    refinement: (t, constant): Table => {
      const config = raftExtendedConfig(constant);
      return { variables: extendedVariables(t, config), actions: steps(t, config) };
    },
    source: (type) => {
      const name = type.replace(/^X/, '');
      const file = name === 'LeaseRead' || name === 'Elapse' ? 'leases' : FILES[name];
      return file === undefined ? sourceOf(name) : { file: `src/raft/${file}.ts`, name };
    },
  };
  const runs = mapValues(extendedRuns, (run) => run.map((step) => ('type' in step ? renamedPattern(step) : step.map(renamedPattern))));
  return withDeepModels(binding, runs, extendedDeepModels);
}
