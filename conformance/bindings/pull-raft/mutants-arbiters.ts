import { type arbiters as code, reconfig as original } from '../../../src/pull-raft/index.ts';
import { anySubject, type Bound, type Catalogue, type Mutant, type Story } from '../../mutation/catalogue.ts';
import { pullRaftArbitersBinding } from './arbiters.ts';

/** Mistakes with arbiters, as changes to src/pull-raft. */

/** A model in which it goes wrong. */
function story(name: string): Story {
  return { spec: 'spec/pull-raft/MCPullLogArbiters.tla', config: `spec/pull-raft/bugs/PullLogArbiters_${name}_bug.cfg` };
}

const ARBITERS = 'src/pull-raft/arbiters.ts';

const mutants: readonly Mutant[] = [
  {
    id: 'A1',
    title: 'a member that may stand as soon as it has a vote',
    why: "The primary alone has committed something, and the arbiter elects the new member without it. MongoDB's manual gives it a vote first, and a priority later.",
    breaks: 'LeaderCompleteness',
    file: ARBITERS,
    in: 'ChangeMembers',
    guard: 'config.members.includes(j)',
    model: 'joins',
    story: story('StandsAtOnce'),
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
    story: story('ConfigNotHeld'),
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
    story: story('TermNotHeld'),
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

/** The code of arbiters. */
export const arbitersBound: Bound = {
  protocol: 'pull-raft/arbiters',
  spec: pullRaftArbitersBinding().spec,
  models: pullRaftArbitersBinding().models,
  async subject(load) {
    const { arbiters } = await load<{ readonly arbiters: typeof code }>();
    return anySubject({
      mutant: pullRaftArbitersBinding(arbiters),
      original: pullRaftArbitersBinding(),
      limits: { states: 30_000, walks: 0, steps: 0 },
      properties: () => ({ states: original.invariants, steps: {} }),
    });
  },
};

/** The mutants A1 to A4, of which A4 is the control. */
export const pullRaftArbitersMutants: Catalogue = { ...arbitersBound, entry: 'src/pull-raft/index.ts', mutants, beside: 'pull-raft' };
