/**
 * MultiPaxos as it runs: spec/multi-paxos/MultiPaxos.tla and src/multi-paxos/step.ts. Each event is several actions of the specification,
 * one after another; which ones, the code says itself.
 */
import { at, type Model, mapOf } from '../../../src/core/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import {
  delivery,
  isBetweenReplicas,
  type MultiPaxosAction,
  type MultiPaxosEvent,
  type MultiPaxosMessage,
  type MultiPaxosState,
  type MultiPaxosStepAction,
  multiPaxosStep,
  type ObservedMultiPaxos,
  type snapshots,
} from '../../../src/multi-paxos/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, BoundModel, OwedStep, Refinement, SpecStep } from '../../lockstep/binding.ts';
import type { Tla } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { once, strangersOf } from '../common/systems.ts';
import {
  multiPaxosConfig,
  multiPaxosDefinitions,
  multiPaxosSpecStep,
  multiPaxosVariables,
  type SnapshotVariable,
  snapshotsConfig,
  snapshotsSpecStep,
  snapshotsVariables,
} from './binding.ts';
import type { Variable } from './generated.ts';

/** Whoever begins to lead, or commits, sends a heartbeat; so these models allow for more of them. */
const models: readonly BoundModel[] = [
  { name: 'pair', config: 'models/MCMultiPaxos_step.cfg', size: 'default' },
  { name: 'slots', config: 'models/MCMultiPaxos_step_slots.cfg', size: 'large' },
];

type Table = Refinement<ObservedMultiPaxos, MultiPaxosStepAction, Variable>;
type Owed = OwedStep<ObservedMultiPaxos>;

function steps(t: Tla, config: ReturnType<typeof multiPaxosConfig>, own: typeof code): Table['actions'] {
  const planned = (a: { readonly i: string } & MultiPaxosEvent, from: ObservedMultiPaxos): readonly SpecStep[] =>
    own.plan(config, a.i, at(from.processes, a.i), a).map((input) => multiPaxosSpecStep(t, { ...input, i: a.i }));
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    Restart: (a) => [multiPaxosSpecStep(t, a)],
  };
}

/**
 * What a replica owes at an event. The specification says what it may do, and never that it has to. A running one does what the event asks for, and
 * then all that nothing else would make it do: a leader that knows more than it has told the others tells them.
 */
function debts(t: Tla, config: ReturnType<typeof multiPaxosConfig>): NonNullable<Table['owed']> {
  const specStep = (a: MultiPaxosAction): SpecStep => multiPaxosSpecStep(t, a);
  const settled = mapOf(config.replicas, (i) =>
    (['BecomeLeader', 'Commit', 'Heartbeat', 'AnswerReads'] as const).map((type) => specStep({ type, i })),
  );
  const asked = (a: MultiPaxosStepAction, to: ObservedMultiPaxos): readonly Owed[] => {
    const { i } = a;
    switch (a.type) {
      case 'Receive':
        // Of all messages only this one has come.
        return isBetweenReplicas(config, a.m) ? [{ ...once(specStep({ ...delivery(a.m), i })), in: { ...to, network: [a.m] } }] : [];
      case 'ElectionTimeout':
        return [once(specStep({ type: 'Phase1a', i }))];
      case 'HeartbeatTimeout':
        return [specStep({ type: 'StartReadRound', i }), specStep({ type: 'Resend', i })];
      case 'ClientRequest':
        return [once(specStep({ type: 'Propose', i, v: a.v }))];
      default:
        return [once(specStep(a))];
    }
  };
  return (a, to) => [...asked(a, to), ...at(settled, a.i)];
}

/** A request so far after the end of the log that the gap would take all memory. */
function farAhead(to: string, { maxBal, votes }: MultiPaxosState): MultiPaxosMessage {
  return { type: '2a', to, bal: maxBal + 1, slot: votes.length + 1_000_001, val: { type: 'noop' } };
}

/** A binding of MultiPaxos's events; `assembly` is the code to check, and `own` the module that it is of, which says what it does: a mutant replaces both. */
export function multiPaxosStepBinding(
  assembly: typeof multiPaxosStep = multiPaxosStep,
  own: typeof code = code,
): Binding<ObservedMultiPaxos, MultiPaxosStepAction, Variable> {
  return {
    protocol: 'multi-paxos',
    part: 'step',
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxos.tla',
    models,
    code: (constant): Model<ObservedMultiPaxos, MultiPaxosStepAction> => {
      const config = multiPaxosConfig(constant);
      return observed(rememberingModel(assembly, config), own.multiPaxosStepObserver(config));
    },
    refinement: (t, constant): Table => {
      const config = multiPaxosConfig(constant);
      return {
        variables: multiPaxosVariables(t, config),
        actions: steps(t, config, own),
        owed: debts(t, config),
        strangers: strangersOf(
          config.replicas,
          (to, from, { maxBal }): MultiPaxosMessage => ({ type: '1b', to, from, bal: maxBal, first: 1, votes: [] }),
          farAhead,
        ),
        helpers: multiPaxosDefinitions(t, config, own),
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}

type ObservedSnapshots = snapshots.ObservedSnapshots;

/** The events of replicas with snapshots: spec/multi-paxos/MultiPaxosSnapshots.tla and src/multi-paxos/snapshots.ts. */
export function snapshotsStepBinding(own: typeof code = code): Binding<ObservedSnapshots, snapshots.StepAction, SnapshotVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'snapshots/step',
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosSnapshots.tla',
    models: [
      { name: 'crash', config: 'models/MCMultiPaxosSnapshots_crash.cfg', size: 'default' },
      { name: 'again', config: 'models/MCMultiPaxosSnapshots_step.cfg', size: 'default' },
    ],
    code: (constant): Model<ObservedSnapshots, snapshots.StepAction> => {
      const config = snapshotsConfig(constant);
      return observed(rememberingModel(own.snapshots.multiPaxosStep, config), own.snapshots.multiPaxosStepObserver(config));
    },
    refinement: (t, constant) => {
      const config = snapshotsConfig(constant);
      const specStep = (a: snapshots.Action): SpecStep => snapshotsSpecStep(t, config, a);
      const planned = (a: { readonly i: string } & snapshots.Event, from: ObservedSnapshots): readonly SpecStep[] =>
        own.snapshots.plan(config, a.i, at(from.processes, a.i), a).map((input) => specStep({ ...input, i: a.i }));
      return {
        variables: snapshotsVariables(t, config),
        actions: {
          Receive: planned,
          ElectionTimeout: planned,
          HeartbeatTimeout: planned,
          ClientRequest: planned,
          ClientRead: planned,
          TakeSnapshot: planned,
          Restart: (a) => [specStep(a)],
        },
        // Whoever is asked promises, or sends its snapshot; and whoever gets one that is of use installs it.
        owed: (a, to) => {
          if (a.type === 'TakeSnapshot') return [once(specStep({ type: a.type, i: a.i }))];
          if (a.type !== 'Receive') return [];
          const steps = code.snapshots.delivered(config, a.m).map((input) => specStep({ ...input, i: a.i }));
          const due = steps.filter(({ name }) => name !== 'Otherwise');
          return due.map((step) => ({ ...once(step), in: { ...to, network: [a.m] } }));
        },
        strangers: strangersOf(
          config.replicas,
          (to, from, { commit }): snapshots.Message => ({ type: 'Snapshot', to, from, slot: commit + 1, machine: [] }),
        ),
        properties: {
          /** A snapshot is a reason to ask for promises again for whoever was collecting some, and for nobody else. */
          AsksAgain: (a, to, from) => {
            if (a.type !== 'Receive' || a.m.type !== 'Snapshot') return true;
            const [before, after] = [at(from.processes, a.i), at(to.processes, a.i)];
            const mayAsk = code.actions.Phase1a(config, a.i, before) !== undefined;
            return after.maxBal > before.maxBal === (before.phase === 'prepare' && a.m.slot > before.commit && mayAsk);
          },
        },
      };
    },
    source: () => ({ file: 'src/multi-paxos/snapshots.ts', name: 'step' }),
  };
}
