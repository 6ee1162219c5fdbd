/** The specifications of the features give a prefix to each action that they take over from PullRaft.tla. This file maps the names. */
import { mapOf, mapValues } from '../../../src/core/index.ts';
import type { PullRaftAction } from '../../../src/pull-raft/index.ts';
import type { SpecStep, Tla, TlaValue } from '../../runner/index.ts';
import type { ActionPattern, Run } from '../common/deep.ts';
import { specStepOf } from '../common/systems.ts';
import { ACTIONS } from './generated.ts';

/** An action of the code, under its name in the specification. */
export interface Named {
  readonly type: string;
  readonly action: PullRaftAction;
}

/** Maps an action of the code to its step in one of the specifications. */
export type StepOf = (action: PullRaftAction) => SpecStep;

/** Maps an action to the step with the same name and parameters. */
export function coreStepOf(t: Tla): StepOf {
  const specStep = specStepOf(t);
  const set = (x: readonly string[]): TlaValue => t.set(x.map(t.model));
  return (action) => {
    const step = (parameter: TlaValue): SpecStep => ({ name: action.type, parameters: [t.model(action.i), parameter] });
    if (action.type === 'LoseQuorum') return step(set(action.heard));
    if (action.type === 'Reconfigure') return step(t.record({ voters: set(action.wanted.voters), learners: set(action.wanted.learners) }));
    return specStep(action);
  };
}

/** The names of the actions in one specification. */
interface Names {
  readonly named: (action: PullRaftAction) => Named;
  readonly stepOf: (t: Tla) => StepOf;
  /** Renames the actions of scripted runs. */
  readonly runs: (runs: Readonly<Record<string, Run>>) => Readonly<Record<string, Run>>;
  /** The binding's table of actions. */
  readonly table: (t: Tla) => Readonly<Record<string, (a: Named) => readonly SpecStep[]>>;
}

/**
 * @param inherited the actions that get the prefix
 * @param added the actions that the specification adds, which keep their names
 */
function namesOf(prefix: string, inherited: readonly string[], added: readonly string[]): Names {
  const nameOf = (type: string): string => (added.includes(type) ? type : prefix + type);
  const pattern = (action: ActionPattern): ActionPattern => ({ type: nameOf(action.type), action });
  const stepOf = (t: Tla): StepOf => {
    const step = coreStepOf(t);
    return (action) => ({ ...step(action), name: nameOf(action.type) });
  };
  return {
    named: (action) => ({ type: nameOf(action.type), action }),
    stepOf,
    runs: (runs) => mapValues(runs, (run) => run.map((step) => ('type' in step ? pattern(step) : step.map(pattern)))),
    table: (t) => {
      const step = stepOf(t);
      return mapOf([...inherited, ...added].map(nameOf), () => (a: Named) => [step(a.action)]);
    },
  };
}

const CORE = Object.keys(ACTIONS);
const SNAPSHOTS = ['TakeSnapshot', 'InitialSync'];
const MEMBERS = ['BringConfig', 'Reconfigure', 'SendConfig', 'HandleConfigRequest', 'HandleConfigResponse'];

/** The names in PullRaftInitialSync.tla. */
export const syncNames: Names = namesOf('Sync', CORE, SNAPSHOTS);

/** The names in PullRaftReconfig.tla. */
export const membersNames: Names = namesOf('Config', [...CORE, ...SNAPSHOTS], MEMBERS);
