/** Bugs in membership changes, as changes to src/pull-raft. */

import { type Bound, boundByModels, type FaultList, type Mutant } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { type Code, pullRaftBinding } from './binding.ts';
import { pullRaftMembers } from './members.ts';
import { pullRaftStepBinding } from './step.ts';

const MEMBERS = 'src/pull-raft/members.ts';

const story = bugStories('pull-raft', 'PullRaftReconfig', 'MCPullRaftReconfig');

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
    title: 'a candidate adopts a configuration and continues its election',
    why: 'Its own vote may be a majority of the new voters. Then two members lead in one term.',
    breaks: 'ElectionSafety',
    file: MEMBERS,
    in: 'HandleConfigRequest',
    find: "{ ...withConfig(s, m.config, none()), state: 'Secondary', votesGranted: none() }",
    replace: 'withConfig(s, m.config, none())',
    model: 'handover',
    story: story('StillStands'),
  },
  {
    id: 'D10',
    title: 'the first voters confirm reads',
    why: 'A primary that was once the only voter answers a read without asking anybody, although the new voters have elected another primary.',
    breaks: 'ReadsAreLinearizable',
    file: 'src/pull-raft/protocol.ts',
    in: 'step',
    find: 'reads.AnswerReads(c, i, s)',
    replace: 'reads.AnswerReads(constants, i, s)',
    model: 'learner',
  },
  {
    id: 'D11',
    title: 'no no-op when a member joins',
    why: 'A member that has returned with an empty disk gets a vote on the strength of its old position, and can be elected without the committed entries.',
    breaks: 'LeaderCompleteness',
    file: MEMBERS,
    in: 'Reconfigure',
    find: 'ReturningMembers(c) && hasNewMember',
    replace: 'false',
    model: 'returning',
  },
  {
    id: 'D12',
    title: 'any position of the term is enough for a vote',
    why: 'The position may be one that the member reported before it lost its disk.',
    breaks: 'LeaderCompleteness',
    file: MEMBERS,
    in: 'MayGetVote',
    find: 'LastNoOp(s)',
    replace: '0',
    model: 'returning',
  },
  {
    id: 'D8',
    title: 'the order of the conditions',
    why: 'A control: the configuration must be held, and the log, in either order.',
    breaks: '',
    file: MEMBERS,
    in: 'Reconfigure',
    find: 'if (!ConfigIsHeld(s)) return undefined; if (!LogIsHeld(c, i, s)) return undefined;',
    replace:
      'if (!LogIsHeld(c, i, s)) return undefined;\n  if (!ConfigIsHeld(s)) return undefined;',
    model: 'small',
    control: true,
  },
];

const members = boundByModels('pull-raft/members', (own?: Code) =>
  pullRaftBinding(pullRaftMembers, own),
);

export const membersBounds: readonly Bound[] = [
  members,
  boundByModels('pull-raft/members-step', (own?: Code) =>
    pullRaftStepBinding(pullRaftMembers, own),
  ),
];

/** The mutants D1 to D12. D8 is the control. */
export const pullRaftMembersMutants: FaultList = {
  ...members,
  entry: 'src/pull-raft/index.ts',
  mutants,
  beside: 'pull-raft',
};
