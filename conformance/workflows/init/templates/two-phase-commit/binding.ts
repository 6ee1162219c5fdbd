/** Joins the code and spec/TwoPhaseCommit.tla. */
import { anyBinding, asName, asNames } from 'lockstep-consensus/conformance';
import { type Action, actions, next, type System, start } from './src/system.ts';

/** The variables of the specification. */
type Variable = 'state' | 'decision' | 'ready' | 'msgs';

export const twoPhaseCommit = anyBinding<System, Action, Variable>({
  protocol: 'two-phase-commit',
  spec: 'spec/TwoPhaseCommit.tla',
  models: [
    { name: 'small', config: 'TwoPhaseCommit_small.cfg', size: 'small' },
    { name: 'default', config: 'TwoPhaseCommit.cfg', size: 'default' },
  ],
  code: (constant) => {
    const participants = asNames(constant('Participant'));
    return {
      init: () => [start(participants)],
      actions: () => actions(participants),
      next: (s, a) => next(participants, s, a),
    };
  },
  refinement: (t, constant) => {
    const participants = asNames(constant('Participant'));
    const coordinator = asName(constant('Coordinator'));
    const step = (a: Action) => [{ name: a.type, parameters: 'p' in a ? [t.model(a.p)] : [] }];
    return {
      variables: {
        state: (s) => t.fn(participants, (p) => t.str(s.votes[p] ?? 'working')),
        decision: (s) => t.str(s.coordinator.decision),
        ready: (s) => t.set(s.coordinator.ready.map(t.model)),
        msgs: (s) =>
          t.set(
            s.network.map((m) =>
              t.record({ type: t.str(m.type), from: t.model(m.from ?? coordinator) }),
            ),
          ),
      },
      actions: {
        Prepare: step,
        VoteYes: step,
        VoteNo: step,
        CountYes: step,
        Commit: step,
        Abort: step,
        LearnCommit: step,
        LearnAbort: step,
        Restart: step,
      },
    };
  },
  source: (name) => ({ file: 'src/two-phase-commit.ts', name }),
});
