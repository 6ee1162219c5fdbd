/** Joins src/two-phase-commit.ts and spec/TwoPhaseCommit.tla. */
import { each, pureBinding, role } from 'lockstep-consensus/conformance';
import * as code from './src/two-phase-commit.ts';
import { SPEC } from './types.ts';

export const twoPhaseCommit = pureBinding(SPEC, {
  protocol: 'two-phase-commit',
  spec: 'spec/TwoPhaseCommit.tla',
  // Lockstep carries the messages. `steps` says what each other event means.
  roles: ({ Participant, Coordinator }) => ({
    participants: role(Participant, {
      init: code.newParticipant,
      step: code.participant,
      events: [{ type: 'refuse' }],
      steps: { refuse: (_, p) => [{ type: 'VoteNo', p }] },
    }),
    coordinator: role(Coordinator, {
      init: (id) => code.newCoordinator(id, Participant),
      step: code.coordinator,
      events: [{ type: 'begin' }, { type: 'timeout' }],
      restart: code.restart,
      steps: {
        begin: [{ type: 'Prepare' }],
        timeout: [{ type: 'Abort' }],
        no: [{ type: 'Abort' }],
      },
    }),
  }),
  read: ({ participants, coordinator: { decision, ready } }, msgs) => ({
    state: each(participants, ({ vote }) => vote),
    decision,
    ready,
    msgs,
  }),
});
