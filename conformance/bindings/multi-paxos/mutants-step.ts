/** Bugs in how a running server reacts to events. */
import type { FaultList, Mutant } from '../../mutation/index.ts';
import { membersStep } from './mutants-members.ts';

const STEP = 'src/multi-paxos/step.ts';

const mutants: readonly Mutant[] = [
  {
    id: 'W14',
    title: 'a learner starts a ballot at any request of a lower ballot',
    why: 'The request may just be late. Each such election makes more messages late, so the elections never end.',
    breaks: '',
    file: STEP,
    in: 'noteRejection',
    find: '(run) => ({ ...run, state: update(run.state, { hasRejected: true }) })',
    replace: 'startBallotIf(c, i, () => true)',
    model: 'joins',
  },
  {
    id: 'W15',
    title: 'a learner never reveals its ballot',
    why: 'If no voter knows that ballot, the learner rejects every leader and never catches up.',
    breaks: '',
    file: STEP,
    in: 'mayRunForElection',
    find: "s.phase === 'prepare' || s.hasRejected === true",
    replace: "s.phase === 'prepare'",
    model: 'joins',
  },
  {
    id: 'W16',
    title: 'only a new leader fills the slots after a change',
    why: 'A change that does not end the ballot never takes effect in an idle cluster, which then refuses snapshots and further changes.',
    breaks: '',
    file: STEP,
    in: 'advanceMembership',
    find: 'state.best.length > 0 || !IsSettled(c, state)',
    replace: 'state.best.length > 0',
    model: 'fills',
  },
  {
    id: 'W17',
    title: 'the order of the conditions',
    why: 'A control: either condition lets a replica run for election.',
    breaks: '',
    file: STEP,
    in: 'mayRunForElection',
    find: "s.phase === 'prepare' || s.hasRejected === true",
    replace: "s.hasRejected === true || s.phase === 'prepare'",
    model: 'votes',
    control: true,
  },
];

/** The mutants of running servers. W17 is the control. */
export const multiPaxosStepMutants: FaultList = {
  ...membersStep,
  entry: 'src/multi-paxos/index.ts',
  mutants,
  beside: 'multi-paxos',
};
