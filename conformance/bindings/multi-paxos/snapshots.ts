/** Binds spec/multi-paxos/MultiPaxosSnapshots.tla to src/multi-paxos, for single actions and for running replicas. */
import { at, type Model, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosAction,
  MultiPaxosHistory,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { observed } from '../../../src/system/index.ts';
import {
  type Abstraction,
  asNames,
  type Binding,
  type BoundModel,
  type OwedStep,
  ofPart,
  type Plain,
  type SpecStep,
  type Tla,
} from '../../runner/index.ts';
import { owedByServer } from '../common/by-server.ts';
import { networkOf, once, owedIn, renamed, strangersOf } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { rememberingObserver } from '../system/remember.ts';
import {
  encoders,
  excluding,
  fileOf,
  type Module,
  multiPaxosConfig,
  multiPaxosSpecStep,
  multiPaxosVariables,
  perReplica,
  type ToSpecStep,
} from './binding.ts';
import type { Variable } from './generated.ts';
import { coreEvents, MEMBERSHIP_EVENTS, plannedSteps } from './step.ts';

export type SnapshotVariable = Variable | 'snapshot' | 'copies';

/** Builds the configuration of the code from the constants of MultiPaxosSnapshots.tla. */
export function snapshotsConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const config = multiPaxosConfig(constant);
  return { ...config, bounds: { ...config.bounds, compacting: asNames(constant('Compacting')) } };
}

/** Computes each variable of MultiPaxosSnapshots.tla from a state of the code. */
export function snapshotsVariables(t: Tla, c: MultiPaxosModelConfig): Readonly<Record<SnapshotVariable, Abstraction<ObservedMultiPaxos>>> {
  const { message } = encoders(t);
  const machine = t.cached((x: readonly string[]) => t.seq(x.map(t.model)));
  return {
    ...multiPaxosVariables(t, c),
    snapshot: perReplica(t, c, (p) => t.record({ slot: t.int(code.Base(p)), machine: machine(p.snapshot?.machine ?? none()) })),
    copies: ofPart(networkOf, (network) => t.set(network.filter((m) => m.type === 'Snapshot').map(message))),
  };
}

/** An action of the code, with its name in MultiPaxosSnapshots.tla. All actions that snapshots do not affect are called `Otherwise`. */
interface Named {
  readonly type: 'Phase1bSinceBase' | 'TakeSnapshot' | 'SendSnapshot' | 'InstallSnapshot' | 'Otherwise';
  readonly action: MultiPaxosAction;
}

function nameOf({ type }: MultiPaxosAction): Named['type'] {
  if (type === 'Phase1b') return 'Phase1bSinceBase';
  return type === 'TakeSnapshot' || type === 'SendSnapshot' || type === 'InstallSnapshot' ? type : 'Otherwise';
}

function snapshotsSpecStep(t: Tla, c: MultiPaxosModelConfig): ToSpecStep {
  const specStep = multiPaxosSpecStep(t, c);
  return (a) => {
    const name = nameOf(a);
    return { name, parameters: name === 'Otherwise' ? [] : specStep(a).parameters };
  };
}

const snapshotsModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCMultiPaxosSnapshots_small.cfg', size: 'small' },
  { name: 'crash', config: 'models/MCMultiPaxosSnapshots_crash.cfg', size: 'default' },
  { name: 'asks', config: 'models/MCMultiPaxosSnapshots_asks.cfg', size: 'default' },
  { name: 'misses', config: 'models/MCMultiPaxosSnapshots_misses.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCMultiPaxosSnapshots_reads.cfg', size: 'default' },
  { name: 'slots', config: 'models/MCMultiPaxosSnapshots_slots.cfg', size: 'default' },
  {
    name: 'walks',
    config: 'models/MCMultiPaxosSnapshots_walks.cfg',
    size: 'walks',
    walks: { count: 1, depth: 150, rare: ['TakeSnapshot'] },
  },
];

/** The binding of MultiPaxos with snapshots. */
export function snapshotsBinding(own: Module = code): Binding<ObservedMultiPaxos, Named, SnapshotVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'snapshots',
    spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
    models: snapshotsModels,
    code: (constant): Model<ObservedMultiPaxos, Named> => {
      const config = snapshotsConfig(constant);
      const system = observed(rememberingModel(own.multiPaxosSnapshots, config), code.multiPaxosObserver(config));
      return renamed(system, (action): Named => ({ type: nameOf(action), action }));
    },
    refinement: (t, constant) => {
      const config = snapshotsConfig(constant);
      const specStep = snapshotsSpecStep(t, config);
      const step = ({ action }: Named): readonly SpecStep[] => [specStep(action)];
      return {
        variables: snapshotsVariables(t, config),
        actions: { Phase1bSinceBase: step, TakeSnapshot: step, SendSnapshot: step, InstallSnapshot: step, Otherwise: step },
      };
    },
    source: (type) => {
      const name = type === 'Phase1bSinceBase' ? 'Phase1b' : type;
      return { file: fileOf(name), name };
    },
  };
}

/** An event that MultiPaxosSnapshots.tla covers. */
type SnapshotsEvent = Exclude<MultiPaxosStepAction, { readonly type: (typeof MEMBERSHIP_EVENTS)[number] }>;

/** The binding of running replicas with snapshots. */
export function snapshotsStepBinding(own: Module = code): Binding<ObservedMultiPaxos, SnapshotsEvent, SnapshotVariable> {
  const assembly = excluding(own.multiPaxosSnapshotsStep, MEMBERSHIP_EVENTS);
  return {
    protocol: 'multi-paxos',
    part: 'snapshots/step',
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
    models: [
      { name: 'crash', config: 'models/MCMultiPaxosSnapshots_crash.cfg', size: 'default' },
      { name: 'again', config: 'models/MCMultiPaxosSnapshots_step.cfg', size: 'default' },
    ],
    code: (constant) => {
      const config = snapshotsConfig(constant);
      return observed<MultiPaxosState, MultiPaxosMessage, SnapshotsEvent, MultiPaxosHistory>(
        rememberingModel(assembly, config),
        rememberingObserver(own.multiPaxosStepObserver(config)),
      );
    },
    refinement: (t, constant) => {
      const config = snapshotsConfig(constant);
      const specStep = snapshotsSpecStep(t, config);
      const planned = plannedSteps(config, own, specStep);
      return {
        variables: snapshotsVariables(t, config),
        actions: { ...coreEvents(planned, specStep), TakeSnapshot: planned },
        // A replica must answer a request with a promise or a snapshot, and must install a snapshot that is ahead of its log.
        owed: owedByServer((a): readonly OwedStep<ObservedMultiPaxos>[] => {
          if (a.type === 'TakeSnapshot') return [once(specStep({ type: a.type, i: a.i }))];
          if (a.type !== 'Receive') return [];
          const steps = code.delivered(config, a.m).map((input) => specStep({ ...input, i: a.i }));
          const due = steps.filter(({ name }) => name !== 'Otherwise');
          return owedIn([a.m], ...due.map(once));
        }),
        strangers: strangersOf(
          config.replicas,
          (to, from, { commit }): MultiPaxosMessage => ({ type: 'Snapshot', to, from, slot: commit + 1, machine: [] }),
        ),
        properties: {
          /** A replica starts a new ballot after installing a snapshot if and only if it was collecting promises. */
          AsksAgain: (a, to, from) => {
            if (a.type !== 'Receive' || a.m.type !== 'Snapshot') return true;
            const [before, after] = [at(from.processes, a.i), at(to.processes, a.i)];
            const mayAsk = code.actions.Phase1a(config, a.i, before) !== undefined;
            return after.maxBal > before.maxBal === (before.phase === 'prepare' && a.m.slot > before.commit && mayAsk);
          },
        },
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}
