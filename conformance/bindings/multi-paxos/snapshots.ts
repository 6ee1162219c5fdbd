/** MultiPaxosSnapshots.tla, and its models. */

import { at, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import {
  type Abstraction,
  asNames,
  ofPart,
  type Plain,
  type RequiredStep,
  type Tla,
} from '../../index.ts';
import { grouped } from '../common/actions.ts';
import { requiredByServer } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { invalidInputsOf, networkOf, once, requiredIn } from '../common/systems.ts';
import {
  encoders,
  multiPaxosConfig,
  multiPaxosVariables,
  perReplica,
  type ToSpecStep,
} from './binding.ts';
import type { Variable } from './generated.ts';
import { LOCAL_EVENTS, type RunningModule, type StepRules } from './step.ts';
import { snapshotsStepWide, snapshotsWide } from './wide.ts';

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
};

const names = grouped(NAMES, 'Otherwise');

const models = modelsOf('MCMultiPaxosSnapshots', [
  { name: 'small', size: 'small' },
  { name: 'crash' },
  { name: 'asks' },
  { name: 'misses' },
  { name: 'reads' },
  { name: 'slots' },
  { name: 'walks', walks: { count: 1, depth: 80, rare: ['TakeSnapshot'] } },
]);

function stepRules(config: MultiPaxosModelConfig, specStep: ToSpecStep): StepRules {
  return {
    // A server must answer a request with a promise or a snapshot, and must install a snapshot
    // that is ahead of its log.
    owed: requiredByServer((a): readonly RequiredStep<ObservedMultiPaxos>[] => {
      if (a.type === 'TakeSnapshot') return [once(specStep({ type: a.type, i: a.i }))];
      if (a.type !== 'Receive') return [];
      const steps = code.delivered(config, a.m).map((input) => specStep({ ...input, i: a.i }));
      const due = steps.filter(({ name }) => name !== 'Otherwise');
      return requiredIn([a.m], ...due.map(once));
    }),
    strangers: invalidInputsOf(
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
       * A server starts a new ballot after installing a snapshot if and only if it was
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
}

export const multiPaxosSnapshots: RunningModule = {
  spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
  config: snapshotsConfig,
  variables: snapshotsVariables,
  names,
  actions: {
    part: 'snapshots',
    assembly: 'multiPaxosSnapshots',
    accept: names.accept,
    models,
    wide: snapshotsWide,
  },
  steps: {
    part: 'snapshots/step',
    assembly: 'multiPaxosSnapshotsStep',
    rules: stepRules,
    // The specification joins the steps of most events in `Otherwise`. core.ts says which steps
    // they require.
    accept: { unmatched: ['Receive', ...LOCAL_EVENTS], skippable: LOCAL_EVENTS },
    models: modelsOf('MCMultiPaxosSnapshots', [
      { name: 'crash' },
      { name: 'again', config: 'models/MCMultiPaxosSnapshots_step.cfg' },
    ]),
    wide: snapshotsStepWide,
  },
};
