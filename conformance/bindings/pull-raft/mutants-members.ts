import type { Bound, Catalogue, Mutant, Story } from '../../mutation/catalogue.ts';
import { boundByModels } from '../../mutation/catalogue.ts';
import { pullRaftMembersBinding } from './members.ts';
import { pullRaftMembersStepBinding } from './members-step.ts';

type Code = typeof import('../../../src/pull-raft/index.ts');

/** Bugs of members that change while they run, as changes to src/pull-raft. */

const MEMBERS = 'src/pull-raft/members.ts';

/** A model in which the specification, with the same mistake put in, violates the property. */
function story(name: string): Story {
  return { spec: 'spec/pull-raft/MCPullRaftReconfig.tla', config: `spec/pull-raft/bugs/PullRaftReconfig_${name}_bug.cfg` };
}

const mutants: readonly Mutant[] = [
  {
    id: 'D1',
    title: 'a change before what was committed is committed in the configuration',
    why: 'An entry is on a majority of the members before two more join, but not after. The new members elect one that lacks it.',
    breaks: 'LeaderCompleteness',
    file: MEMBERS,
    in: 'Reconfigure',
    guard: '!LogIsHeld(c, i, s)',
    model: 'small',
    story: story('LogNotHeld'),
  },
  {
    id: 'D2',
    title: 'an answer about any configuration counts',
    why: 'Two changes in a row remove so many members that the old and the new ones each elect a primary.',
    breaks: 'ElectionSafety',
    file: MEMBERS,
    in: 'HandleConfigResponse',
    guard: 'compare(m.config, Id(s.config))',
    model: 'small',
    story: story('ConfigNotHeld'),
  },
  {
    id: 'D3',
    title: 'an answer of a newer term counts',
    why: 'A deposed primary that does not know it changes the members until it is alone, and elects itself.',
    breaks: 'ElectionSafety',
    file: MEMBERS,
    in: 'HandleConfigResponse',
    guard: 'm.term !== s.currentTerm',
    model: 'leaves',
    story: story('TermNotHeld'),
  },
  {
    id: 'D4',
    title: 'votes for a member whose configuration is older',
    why: 'Those who left elect a primary of their own.',
    breaks: 'ElectionSafety',
    file: 'src/pull-raft/actions.ts',
    in: 'HandleRequestVoteRequest',
    find: 'isFree && !NewerConfig(Id(s.config), Id(m.config))',
    replace: 'isFree',
    model: 'leaves',
    story: story('NotCompared'),
  },
  {
    id: 'D5',
    title: 'any members after any others',
    why: 'A majority before the change and a majority after it share no member.',
    breaks: 'ElectionSafety',
    file: MEMBERS,
    in: 'Reconfigure',
    guard: '!Overlap(config.voters, voters)',
    model: 'small',
    story: story('Overlap'),
  },
  {
    id: 'D6',
    title: 'a configuration that is not on the disk',
    why: 'A member that restarts votes as if nothing had changed.',
    breaks: 'MonotonicConfig',
    file: 'src/pull-raft/protocol.ts',
    in: 'sharedDurable',
    find: 'config === undefined ? cut : { ...cut, config }',
    replace: 'cut',
    model: 'small',
    story: story('MonotonicConfig'),
  },
  {
    id: 'D7',
    title: 'what was confirmed in an older term counts',
    why: 'A primary that leads again changes the members, though others have changed them meanwhile.',
    breaks: 'ElectionSafety',
    file: MEMBERS,
    in: 'ConfigIsHeld',
    find: 'config?.term === currentTerm',
    replace: 'config !== undefined && currentTerm > 0',
    model: 'again',
  },
  {
    id: 'D9',
    title: 'a candidate takes over a configuration, and still stands',
    why: 'Its own vote may be a majority of the new voters. Then two members lead in one term.',
    breaks: 'ElectionSafety',
    file: MEMBERS,
    in: 'HandleConfigRequest',
    find: "{ ...having(s, m.config, none()), state: 'Secondary', votesGranted: none() }",
    replace: 'having(s, m.config, none())',
    model: 'handover',
    story: story('StillStands'),
  },
  {
    id: 'D8',
    title: 'the order of the conditions',
    why: 'A control: the configuration must be held, and the log, in either order.',
    breaks: '',
    file: MEMBERS,
    in: 'Reconfigure',
    find: 'if (!ConfigIsHeld(s)) return undefined; if (!LogIsHeld(c, i, s)) return undefined;',
    replace: 'if (!LogIsHeld(c, i, s)) return undefined;\n  if (!ConfigIsHeld(s)) return undefined;',
    model: 'small',
    control: true,
  },
];

/** The code of members that change; the models say what goes wrong. */
export const membersBound: Bound = boundByModels('pull-raft/members', (own?: Code) => pullRaftMembersBinding(own?.members));

/** The same as it runs. */
export const membersStepBound: Bound = boundByModels('pull-raft/members-step', (own?: Code) =>
  pullRaftMembersStepBinding(own?.membersStep),
);

/** The mutants D1 to D9 of members that change while they run, of which D8 is the control. */
export const pullRaftMembersMutants: Catalogue = { ...membersBound, entry: 'src/pull-raft/index.ts', mutants, beside: 'pull-raft' };
