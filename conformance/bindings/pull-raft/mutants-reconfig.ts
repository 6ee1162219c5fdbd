/**
 * Bugs in the two models without messages, as changes to src/pull-raft/reconfig.ts and arbiters.ts.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { reconfig } from '../../../src/pull-raft/index.ts';
import type { Binding } from '../../index.ts';
import { type Bound, boundByModels, type FaultList, type Mutant } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { pullRaftArbitersBinding } from './arbiters.ts';
import type { Code } from './binding.ts';
import { pullRaftReconfigBinding } from './reconfig.ts';

const reconfigStory = bugStories('pull-raft', 'PullLogReconfig', 'MCPullLogReconfig');
const arbitersStory = bugStories('pull-raft', 'PullLogArbiters', 'MCPullLogArbiters');

const RECONFIG = 'src/pull-raft/reconfig.ts';

const ofChanges: readonly Mutant[] = [
  {
    id: 'C1',
    title: 'configurations without a term',
    why: 'Two primaries make two configurations with the same version. Neither is newer, and their majorities need not intersect.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'BecomePrimary',
    find: 'config: { ...config, term: t }',
    replace: 'config',
    also: [
      {
        file: RECONFIG,
        in: 'Reconfigure',
        find: 'version: config.version + 1, term',
        replace: 'version: config.version + 1, term: 0',
      },
    ],
    model: 'three',
    story: reconfigStory('WithoutTerm'),
  },
  {
    id: 'C2',
    title: 'a change before what was committed is committed in the configuration',
    why: 'An entry is on a majority of the members before two more join, but not after. The new members elect one that lacks it.',
    breaks: 'LeaderCompleteness',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: '!LogIsHeld(s, i)',
    model: 'alone',
    story: reconfigStory('LogNotHeld'),
  },
  {
    id: 'C3',
    title: 'a change before a majority has the last configuration',
    why: 'Two changes in a row remove so many members that the old and the new ones each elect a primary.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: '!ConfigIsHeld(s, i)',
    model: 'three',
    story: reconfigStory('ConfigNotHeld'),
  },
  {
    id: 'C4',
    title: 'a change before a majority is in the term of the primary',
    why: 'A deposed primary that does not know it changes the members until it is alone, and elects itself.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: '!TermIsHeld(s, i)',
    model: 'three',
    story: reconfigStory('TermNotHeld'),
  },
  {
    id: 'C5',
    title: 'any members after any others',
    why: 'A majority before the change and a majority after it share no member.',
    breaks: 'ElectionSafety',
    file: RECONFIG,
    in: 'Reconfigure',
    guard: 'Overlap(config.members, members)',
    model: 'three',
    story: reconfigStory('Overlap'),
  },
  {
    id: 'C6',
    title: 'the order of the two quorum conditions',
    why: 'A control: both must hold, in either order.',
    breaks: '',
    file: RECONFIG,
    in: 'Reconfigure',
    find: 'if (!ConfigIsHeld(s, i)) return undefined; if (!TermIsHeld(s, i)) return undefined;',
    replace:
      'if (!TermIsHeld(s, i)) return undefined;\n  if (!ConfigIsHeld(s, i)) return undefined;',
    model: 'alone',
    control: true,
  },
];

const ARBITERS = 'src/pull-raft/arbiters.ts';

const ofArbiters: readonly Mutant[] = [
  {
    id: 'A1',
    title: 'a new voter may run for election immediately',
    why: "The primary alone has committed something, and the arbiter elects the new member without it. MongoDB's manual gives it a vote first, and a priority later.",
    breaks: 'LeaderCompleteness',
    file: ARBITERS,
    in: 'ChangeMembers',
    guard: 'config.members.includes(j)',
    model: 'joins',
    story: arbitersStory('StandsAtOnce'),
  },
  {
    id: 'A2',
    title: 'a primary that commits alone before the arbiter knows that the others have left',
    why: 'The arbiter elects the member that was removed, which lacks the entry.',
    breaks: 'LeaderCompleteness',
    file: ARBITERS,
    in: 'MayFewCommit',
    find: 'ConfigIsHeld(s, i) && TermIsHeld(s, i)',
    replace: 'TermIsHeld(s, i)',
    model: 'leaves',
    story: arbitersStory('ConfigNotHeld'),
  },
  {
    id: 'A3',
    title: 'a primary that commits alone though the arbiter has elected another one',
    why: 'The arbiter has the last configuration, but it has heard of it too late.',
    breaks: 'LeaderCompleteness',
    file: ARBITERS,
    in: 'MayFewCommit',
    find: 'ConfigIsHeld(s, i) && TermIsHeld(s, i)',
    replace: 'ConfigIsHeld(s, i)',
    model: 'leaves',
    story: arbitersStory('TermNotHeld'),
  },
  {
    id: 'A4',
    title: 'the order of the two quorum conditions',
    why: 'A control: both must hold, in either order.',
    breaks: '',
    file: ARBITERS,
    in: 'MayFewCommit',
    find: 'ConfigIsHeld(s, i) && TermIsHeld(s, i)',
    replace: 'TermIsHeld(s, i) && ConfigIsHeld(s, i)',
    model: 'joins',
    control: true,
  },
];

/**
 * Binds one of the two models. The search for a violated invariant visits at most `states` states.
 */
function bound<A extends Tagged>(
  protocol: string,
  states: number,
  bind: (own?: Code) => Binding<reconfig.ReplicaSet, A>,
): Bound {
  const limits = { states, walks: 0, steps: 0 };
  return boundByModels(protocol, bind, {
    limits,
    properties: () => ({ states: reconfig.invariants, steps: {} }),
  });
}

const changes = bound('pull-raft/reconfig', 20_000, (own) =>
  pullRaftReconfigBinding(own?.reconfig),
);
const arbiters = bound('pull-raft/arbiters', 30_000, (own) =>
  pullRaftArbitersBinding(own?.arbiters),
);

export const reconfigBounds: readonly Bound[] = [changes, arbiters];

/** The mutants C1 to C6. C6 is the control. */
export const pullRaftReconfigMutants: FaultList = {
  ...changes,
  entry: 'src/pull-raft/index.ts',
  mutants: ofChanges,
  beside: 'pull-raft',
};

/** The mutants A1 to A4. A4 is the control. */
export const pullRaftArbitersMutants: FaultList = {
  ...arbiters,
  entry: 'src/pull-raft/index.ts',
  mutants: ofArbiters,
  beside: 'pull-raft',
};
