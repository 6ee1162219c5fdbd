/** The specifications of the features give a prefix to each action that they take over from PullRaft.tla. This file maps the names. */
import { mapOf } from '../../../src/core/index.ts';
import type { PullRaftAction } from '../../../src/pull-raft/index.ts';
import type { SpecStep } from '../../lockstep/binding.ts';
import type { Tla, TlaValue } from '../../lockstep/tla.ts';
import { specStepOf } from '../common/systems.ts';
import { ACTIONS } from './generated.ts';

/** An action of the code, under its name in the specification. */
export interface Named {
  readonly type: string;
  readonly action: PullRaftAction;
}

/** Maps an action of the code to its step in one of the specifications. */
export type StepOf = (action: PullRaftAction) => SpecStep;

/** The names of the actions in one specification. */
interface Names {
  readonly named: (action: PullRaftAction) => Named;
  readonly stepOf: (t: Tla) => StepOf;
  /** The binding's table of actions. */
  readonly table: (t: Tla) => Readonly<Record<string, (a: Named) => readonly SpecStep[]>>;
}

/**
 * @param inherited the actions that get the prefix
 * @param added the actions that the specification adds, which keep their names
 */
function namesOf(prefix: string, inherited: readonly string[], added: readonly string[]): Names {
  const nameOf = (type: string): string => (added.includes(type) ? type : prefix + type);
  const stepOf = (t: Tla): StepOf => {
    const specStep = specStepOf(t);
    const set = (x: readonly string[]): TlaValue => t.set(x.map(t.model));
    return (action) => {
      if (action.type !== 'Reconfigure') return { name: nameOf(action.type), parameters: specStep(action).parameters };
      const { voters, learners } = action.wanted;
      return { name: action.type, parameters: [t.model(action.i), t.record({ voters: set(voters), learners: set(learners) })] };
    };
  };
  return {
    named: (action) => ({ type: nameOf(action.type), action }),
    stepOf,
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
