import {
  type Assembly,
  andThen,
  type Course as CourseOf,
  changeMembers,
  compare,
  inTurn,
  type MemberChange,
  moveOf,
  none,
  notCaughtUp,
  type Observer,
  type Outcome,
  observerOfActions,
  observerOfEvents,
  type Protocol,
  read,
  received,
  type System,
  type Taken as TakenBy,
  take as takeIfEnabled,
  unlessRefused,
  within,
} from '../core/index.ts';
import { positive } from './decode.ts';
import { initHistory } from './history.ts';
import { Electorates, IsSettled, Newest, Owner, PlaceOf, StepDown } from './log.ts';
import { sender } from './next.ts';
import { Behind, LastAgain, ProposeAgain, Proposed, whyNotNow } from './proposals.ts';
import * as snapshots from './snapshots.ts';
import type {
  Ballot,
  Members,
  MultiPaxosConfig,
  MultiPaxosDurable,
  MultiPaxosHistory,
  MultiPaxosModelConfig,
  MultiPaxosState,
} from './types.ts';

/**
 * MultiPaxos whose members change: what spec/multi-paxos/MultiPaxosMembers.tla adds to MultiPaxosSnapshots.tla, with its names. Most of its actions are those of
 * actions.ts and snapshots.ts, which ask who votes. This module stands apart as snapshots.ts does.
 */

/** `HandOverMsg`: a leader asks another replica to begin a ballot. */
export interface HandOverMessage {
  readonly type: 'HandOver';
  readonly to: string;
  readonly from: string;
  readonly bal: Ballot;
}

export type Message = snapshots.Message | HandOverMessage;
export type MembersInput = { readonly type: 'GoOnProposing' | 'Retire' } | { readonly type: 'HandOver'; readonly j: string };
export type Input = snapshots.Input | MembersInput;
export type Action = snapshots.Action | ({ readonly i: string } & MembersInput);

type Acted = Outcome<MultiPaxosState, Message>;

/** MultiPaxosMembers!GoOnProposing. More was reported than the leader could propose again at once, and some of that is decided now: it goes on. */
export function GoOnProposing(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Acted {
  if (s.phase !== 'lead') return undefined;
  if (s.best.length === 0) return undefined;
  const last = LastAgain(c, s);
  if (Proposed(s) >= last) return undefined;
  return ProposeAgain(c, i, s, last);
}

/** MultiPaxosMembers!HandOver. The leader asks another replica to begin a ballot, which any may do at any time: one that votes, and misses nothing. */
export function HandOver(c: MultiPaxosConfig, i: string, s: MultiPaxosState, j: string): Acted {
  if (s.phase !== 'lead') return undefined;
  if (!within(c.bounds?.successors, j)) return undefined;
  if (!Newest(c, s).voters.includes(j)) return undefined;
  if (s.reading.current?.includes(j) !== true) return undefined;
  return { state: s, send: [{ type: 'HandOver', to: j, from: i, bal: s.maxBal }] };
}

/** MultiPaxosMembers!Retire. A leader without a vote leads until that is in force, and not longer. */
export function Retire(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Acted {
  if (s.phase !== 'lead') return undefined;
  if (Newest(c, s).voters.includes(i)) return undefined;
  if (!IsSettled(c, s)) return undefined;
  return { state: { ...s, ...StepDown }, send: none() };
}

export const protocol: Protocol<MultiPaxosConfig, MultiPaxosState, Input, Message, MultiPaxosDurable> = {
  ...snapshots.protocol,
  step: (c, i, s, input) => {
    switch (input.type) {
      case 'GoOnProposing':
        return GoOnProposing(c, i, s);
      case 'HandOver':
        return HandOver(c, i, s, input.j);
      case 'Retire':
        return Retire(c, i, s);
      default:
        return snapshots.protocol.step(c, i, s, input);
    }
  },
};

const handOverMessage = read.object<HandOverMessage>({
  type: read.is('HandOver'),
  to: read.name,
  from: read.name,
  bal: positive,
});

/** Like `snapshots.decode`, but also accepts `HandOver` messages. */
export function decode(x: unknown): Message | undefined {
  return read.peek(x, 'type') === 'HandOver' ? handOverMessage(x) : snapshots.decode(x);
}

/** The inputs that a message is: none where it asks for what a replica may do anyway. */
export function delivered(c: MultiPaxosConfig, m: Message): readonly snapshots.Input[] {
  return m.type === 'HandOver' ? none() : snapshots.delivered(c, m);
}

/** A command of a model, which may say who votes. */
function command(c: MultiPaxosModelConfig, v: string): { readonly v: string; readonly members?: Members } {
  const voters = c.bounds.changes?.[v];
  return voters === undefined ? { v } : { v, members: { voters, learners: none() } };
}

/** The command that says who takes part. Its text is that of a model, if there is one for these voters, and otherwise empty. */
function commandFor({ bounds }: MultiPaxosConfig, members: Members): { readonly v: string; readonly members: Members } {
  const known = Object.entries(bounds?.changes ?? {}).find(([, voters]) => compare(voters, members.voters) === 0);
  return { v: known?.[0] ?? '', members };
}

/** MultiPaxosMembers!MembersNext. */
export const multiPaxos: Assembly<MultiPaxosModelConfig, MultiPaxosState, Input, Message, MultiPaxosDurable, Action> = {
  protocol,
  network: 'set',
  processes: (c) => c.replicas,
  actions: (c) => [
    ...snapshots.multiPaxos.actions(c).map((a): Action => (a.type === 'Propose' ? { ...a, ...command(c, a.v) } : a)),
    ...c.replicas.flatMap((i) => (['GoOnProposing', 'Retire'] as const).map((type) => ({ type, i }))),
    ...c.replicas.flatMap((i) => c.replicas.map((j) => ({ type: 'HandOver', i, j }) as const)),
  ],
  deliveries: (c, m) => (m.to === undefined ? none() : delivered(c, m).map((input): Action => ({ ...input, i: m.to }))),
  move: moveOf,
};

function remember(
  h: MultiPaxosHistory,
  i: string,
  input: Input,
  before: MultiPaxosState,
  after: MultiPaxosState,
): MultiPaxosHistory | undefined {
  switch (input.type) {
    case 'HandOver':
    case 'Retire':
      return h;
    case 'GoOnProposing':
      return snapshots.remember(h, i, { type: 'BecomeLeader' }, before, after);
    default:
      return snapshots.remember(h, i, input, before, after);
  }
}

export function multiPaxosObserver(c: MultiPaxosModelConfig): Observer<System<MultiPaxosState, Message>, Action, MultiPaxosHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

// Running replicas.

/** What an operator asks a leader for. */
export type Change = MemberChange | { readonly type: 'TransferLeadership'; readonly j: string };

/** What happens to a running replica. */
export type Event = Exclude<snapshots.Event, { readonly type: 'Receive' }> | { readonly type: 'Receive'; readonly m: Message } | Change;
export type StepAction = ({ readonly i: string } & Event) | Extract<snapshots.StepAction, { readonly type: 'Restart' }>;
export type Taken = TakenBy<MultiPaxosState, Message, Input>;
type Course = CourseOf<MultiPaxosState, Message, Input>;

/** The members that a leader proposes where an operator asks for a change; or why it refuses that, as a sentence. */
export function changed(c: MultiPaxosConfig, i: string, s: MultiPaxosState, change: Change): Members | string {
  // Published callers may pass a transfer, which is treated as a promotion.
  const asked: MemberChange = change.type === 'TransferLeadership' ? { type: 'AddServer', j: change.j } : change;
  const members = whyNotNow(c, s) ?? changeMembers(Newest(c, s), asked, c.replicas);
  if (typeof members === 'string') return members;
  if (change.type === 'AddLearner') {
    const double = c.replicas.find((name) => name !== change.j && PlaceOf(c, name) === PlaceOf(c, change.j));
    if (double !== undefined) return `${change.j} would have the same ballots as ${double}: give it another name`;
  }
  if (members.voters.length < (c.acceptSize ?? 1)) return `${c.acceptSize} members have to accept a command`;
  const behind = Behind(c, i, s, members);
  return behind === undefined ? members : notCaughtUp(behind);
}

function take(c: MultiPaxosConfig, i: string, input: Input): Course {
  return takeIfEnabled((state, taken: Input) => protocol.step(c, i, state, taken), input);
}

/** What an event leads to where members never change. */
function plainly(c: MultiPaxosConfig, i: string, event: snapshots.Event): Course {
  return (run) => {
    const more = snapshots.step(c, i, run.state, event);
    if (more.taken.length === 0) return run;
    return { state: more.state, send: [...run.send, ...more.send], taken: [...run.taken, ...more.taken] };
  };
}

/** Does a replica vote somewhere, as far as another one knows? */
function votes(c: MultiPaxosConfig, s: MultiPaxosState, i: string): boolean {
  return Electorates(c, s).some((voters) => voters.includes(i));
}

/**
 * May a replica want to lead? Whoever only learns may not, nor who has never been a member, unless it has begun already. Whoever was removed may be the only one who
 * knows the others.
 */
export function MayStand(c: MultiPaxosConfig, i: string, s: MultiPaxosState): boolean {
  const { learners } = Newest(c, s);
  return votes(c, s, i) || s.phase === 'prepare' || (s.commit > 0 && !learners.includes(i));
}

/** A ballot begins, if the replica may want to lead. */
function stand(c: MultiPaxosConfig, i: string): Course {
  return (run) => (MayStand(c, i, run.state) ? plainly(c, i, { type: 'ElectionTimeout' })(run) : run);
}

/**
 * Whose request to promise is not even looked at? Somebody who was removed, and does not know it: others know all that it knows, and that it is no member. But a leader
 * that has lost its vote goes on until another one takes over.
 */
export function IsFromOutside(c: MultiPaxosConfig, s: MultiPaxosState, m: Message): boolean {
  if (m.type !== '1a' || m.first > s.commit + 1) return false;
  const { voters, learners } = Newest(c, s);
  const from = sender(c, m) ?? '';
  return ![...Electorates(c, s).flat(), ...voters, ...learners, Owner(c, s.maxBal)].includes(from);
}

/** More of what was reported is proposed again, and may be decided at once. */
function goOn(c: MultiPaxosConfig, i: string): Course {
  return andThen(take(c, i, { type: 'GoOnProposing' }), andThen(take(c, i, { type: 'Commit' }), take(c, i, { type: 'Heartbeat' })));
}

/** A leader that has no vote any more asks somebody to lead who votes, and misses nothing; and ends. */
function retire(c: MultiPaxosConfig, i: string): Course {
  return (run) => {
    if (Retire(c, i, run.state) === undefined) return run;
    const j = Newest(c, run.state).voters.find((name) => run.state.reading.current?.includes(name));
    return j === undefined ? run : inTurn(take(c, i, { type: 'HandOver', j }), take(c, i, { type: 'Retire' }))(run);
  };
}

/** What follows from any change, beside what follows where members never change. */
function settle(c: MultiPaxosConfig, i: string): Course {
  return (run) => {
    const { phase, best } = run.state;
    let after = run;
    if (phase === 'lead') after = best.length > 0 ? goOn(c, i)(run) : retire(c, i)(run);
    // A leader that has committed a change of the voters leads no more. It begins its next ballot at once.
    else if (run.taken.at(-1)?.type === 'Commit') after = plainly(c, i, { type: 'ElectionTimeout' })(run);
    return after === run ? run : settle(c, i)(after);
  };
}

/**
 * Whoever has no vote may have promised a ballot of which nobody else knows, to one that was removed. Then it cannot follow its leader, nor promise anything to one that
 * wants to lead. It begins a higher ballot, so that the other one hears of it.
 */
function complain(c: MultiPaxosConfig, i: string, m: Message): Course {
  return (run) => {
    const { state } = run;
    const cannotFollow = (m.type === 'Heartbeat' || m.type === '1a') && m.bal < state.maxBal;
    return cannotFollow && state.phase === 'idle' && !votes(c, state, i) ? plainly(c, i, { type: 'ElectionTimeout' })(run) : run;
  };
}

/** A leader that was outbid by somebody without a vote begins its next ballot at once. */
function outbid(c: MultiPaxosConfig, i: string, m: Message): Course {
  return (run) => (m.type === '1a' && !votes(c, run.state, sender(c, m) ?? '') ? plainly(c, i, { type: 'ElectionTimeout' })(run) : run);
}

function receive(c: MultiPaxosConfig, i: string, m: Message): Course {
  if (m.to !== i) return (run) => run;
  if (m.type === 'HandOver') {
    // An old one, of a leader that was outbid since, asks for nothing any more.
    return (run) => (Owner(c, m.bal) === m.from && m.bal === run.state.maxBal ? stand(c, i)(run) : run);
  }
  const handled = plainly(c, i, { type: 'Receive', m });
  return (run) => {
    if (IsFromOutside(c, run.state, m)) return run;
    const leads = run.state.phase === 'lead';
    return inTurn(complain(c, i, m), leads ? andThen(handled, outbid(c, i, m)) : handled)(run);
  };
}

function course(c: MultiPaxosConfig, i: string, state: MultiPaxosState, event: Event): Course {
  switch (event.type) {
    case 'Receive':
      return receive(c, i, event.m);
    case 'ElectionTimeout':
      return stand(c, i);
    case 'TransferLeadership':
      return take(c, i, { type: 'HandOver', j: event.j });
    case 'AddLearner':
    case 'AddServer':
    case 'RemoveServer':
    case 'ChangeVoters': {
      const members = changed(c, i, state, event);
      return typeof members === 'string' ? (run) => run : plainly(c, i, { type: 'ClientRequest', ...commandFor(c, members) });
    }
    default:
      return plainly(c, i, event);
  }
}

/** What a replica does when something happens to it. */
export function step(c: MultiPaxosConfig, i: string, state: MultiPaxosState, event: Event): Taken {
  return andThen(course(c, i, state, event), settle(c, i))({ state, send: none(), taken: none() });
}

export function plan(c: MultiPaxosConfig, i: string, state: MultiPaxosState, event: Event): readonly Input[] {
  return step(c, i, state, event).taken;
}

export const multiPaxosStep: Assembly<MultiPaxosModelConfig, MultiPaxosState, Event, Message, MultiPaxosDurable, StepAction> = {
  protocol: {
    ...protocol,
    step: (c, i, s, event) => unlessRefused(step(c, i, s, event)),
  },
  network: 'set',
  processes: (c) => c.replicas,
  actions: (c) => [
    // Who takes part is said by operators, and not by clients.
    ...snapshots.multiPaxosStep.actions({ ...c, values: c.values.filter((v) => c.bounds.changes?.[v] === undefined) }),
    ...c.replicas.flatMap((i) =>
      c.replicas.flatMap((j) =>
        (['TransferLeadership', 'AddLearner', 'AddServer', 'RemoveServer'] as const).map((type) => ({ type, i, j })),
      ),
    ),
    ...c.replicas.flatMap((i) => Object.values(c.bounds.changes ?? {}).map((voters) => ({ type: 'ChangeVoters', i, voters }) as const)),
  ],
  deliveries: received,
  move: moveOf,
};

export function multiPaxosStepObserver(
  c: MultiPaxosModelConfig,
): Observer<System<MultiPaxosState, Message>, StepAction, MultiPaxosHistory> {
  return observerOfEvents(
    () => initHistory(c),
    remember,
    (i, state, event: Event) => plan(c, i, state, event),
    (i, state, input) => protocol.step(c, i, state, input),
  );
}
