/**
 * Binds spec/multi-paxos/MultiPaxosSnapshots.tla to src/multi-paxos, for single actions and for
 * running replicas.
 */
import { at, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosAction,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import {
  type Abstraction,
  asNames,
  type Binding,
  type OwedStep,
  ofPart,
  type Plain,
  type Tla,
} from '../../runner/index.ts';
import { grouped, type Named } from '../common/actions.ts';
import { owedByServer, rememberingObserver } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { networkOf, once, owedIn, strangersOf } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import {
  encoders,
  excluding,
  fileOf,
  type Module,
  multiPaxosConfig,
  multiPaxosSpecStep,
  multiPaxosVariables,
  perReplica,
} from './binding.ts';
import type { Variable } from './generated.ts';
import { coreEvents, LOCAL_EVENTS, MEMBERSHIP_EVENTS, plannedSteps } from './step.ts';

export type SnapshotVariable = Variable | 'snapshot' | 'copies';

/** Builds the configuration of the code from the constants of MultiPaxosSnapshots.tla. */
export function snapshotsConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const config = multiPaxosConfig(constant);
  return { ...config, bounds: { ...config.bounds, compacting: asNames(constant('Compacting')) } };
}

/** Computes each variable of MultiPaxosSnapshots.tla from a state of the code. */
export function snapshotsVariables(
  t: Tla,
  c: MultiPaxosModelConfig,
): Readonly<Record<SnapshotVariable, Abstraction<ObservedMultiPaxos>>> {
  const { message } = encoders(t);
  const machine = t.cached((x: readonly string[]) => t.seq(x.map(t.model)));
  return {
    ...multiPaxosVariables(t, c),
    snapshot: perReplica(t, c, (p) =>
      t.record({ slot: t.int(code.Base(p)), machine: machine(p.snapshot?.machine ?? none()) }),
    ),
    copies: ofPart(networkOf, (network) =>
      t.set(network.filter((m) => m.type === 'Snapshot').map(message)),
    ),
  };
}

/**
 * The names in MultiPaxosSnapshots.tla. All actions that snapshots do not affect are called
 * `Otherwise`.
 */
const NAMES = {
  Phase1b: 'Phase1bSinceBase',
  TakeSnapshot: 'TakeSnapshot',
  SendSnapshot: 'SendSnapshot',
  InstallSnapshot: 'InstallSnapshot',
} as const;

type Name = (typeof NAMES)[keyof typeof NAMES] | 'Otherwise';
const names = grouped<Name>(NAMES, 'Otherwise');

const snapshotsModels = modelsOf('MCMultiPaxosSnapshots', [
  { name: 'small', size: 'small' },
  { name: 'crash' },
  { name: 'asks' },
  { name: 'misses' },
  { name: 'reads' },
  { name: 'slots' },
  { name: 'walks', walks: { count: 1, depth: 80, rare: ['TakeSnapshot'] } },
]);

/** The binding of MultiPaxos with snapshots. */
export function snapshotsBinding(
  own: Module = code,
): Binding<ObservedMultiPaxos, Named<MultiPaxosAction, Name>, SnapshotVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'snapshots',
    accept: names.accept,
    spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
    models: snapshotsModels,
    code: (constant) => {
      const config = snapshotsConfig(constant);
      return names.model(
        observedModel(own.multiPaxosSnapshots, config, code.multiPaxosObserver(config)),
      );
    },
    refinement: (t, constant) => {
      const config = snapshotsConfig(constant);
      return {
        variables: snapshotsVariables(t, config),
        actions: names.table(names.stepOf(multiPaxosSpecStep(t, config))),
      };
    },
    source: (type) => {
      const name = type === 'Phase1bSinceBase' ? 'Phase1b' : type;
      return { file: fileOf(name), name };
    },
  };
}

/** An event that MultiPaxosSnapshots.tla covers. */
type SnapshotsEvent = Exclude<
  MultiPaxosStepAction,
  { readonly type: (typeof MEMBERSHIP_EVENTS)[number] }
>;

/** The binding of running replicas with snapshots. */
export function snapshotsStepBinding(
  own: Module = code,
): Binding<ObservedMultiPaxos, SnapshotsEvent, SnapshotVariable> {
  const assembly = excluding(own.multiPaxosSnapshotsStep, MEMBERSHIP_EVENTS);
  return {
    protocol: 'multi-paxos',
    part: 'snapshots/step',
    // The specification joins the steps of most events in `Otherwise`. step.ts says what they owe.
    accept: { unmatched: ['Receive', ...LOCAL_EVENTS], skippable: LOCAL_EVENTS },
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
    models: modelsOf('MCMultiPaxosSnapshots', [
      { name: 'crash' },
      { name: 'again', config: 'models/MCMultiPaxosSnapshots_step.cfg' },
    ]),
    code: (constant) => {
      const config = snapshotsConfig(constant);
      return observedModel(
        assembly,
        config,
        rememberingObserver(own.multiPaxosStepObserver(config)),
      );
    },
    refinement: (t, constant) => {
      const config = snapshotsConfig(constant);
      const specStep = names.stepOf(multiPaxosSpecStep(t, config));
      const planned = plannedSteps(config, own, specStep);
      return {
        variables: snapshotsVariables(t, config),
        actions: { ...coreEvents(planned, specStep), TakeSnapshot: planned },
        // A replica must answer a request with a promise or a snapshot, and must install a snapshot
        // that is ahead of its log.
        owed: owedByServer((a): readonly OwedStep<ObservedMultiPaxos>[] => {
          if (a.type === 'TakeSnapshot') return [once(specStep({ type: a.type, i: a.i }))];
          if (a.type !== 'Receive') return [];
          const steps = code.delivered(config, a.m).map((input) => specStep({ ...input, i: a.i }));
          const due = steps.filter(({ name }) => name !== 'Otherwise');
          return owedIn([a.m], ...due.map(once));
        }),
        strangers: strangersOf(
          config.replicas,
          (to, from, { commit }): MultiPaxosMessage => ({
            type: 'Snapshot',
            to,
            from,
            slot: commit + 1,
            machine: [],
          }),
        ),
        properties: {
          /**
           * A replica starts a new ballot after installing a snapshot if and only if it was
           * collecting promises.
           */
          AsksAgain: (a, to, from) => {
            if (a.type !== 'Receive' || a.m.type !== 'Snapshot') return true;
            const before = at(from.processes, a.i);
            const after = at(to.processes, a.i);
            const mayAsk = code.actions.Phase1a(config, a.i, before) !== undefined;
            return (
              after.maxBal > before.maxBal ===
              (before.phase === 'prepare' && a.m.slot > before.commit && mayAsk)
            );
          },
        },
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}
