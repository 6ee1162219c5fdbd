import {
  type Assembly,
  andThen,
  type Course as CourseOf,
  changeMembers,
  compare,
  inTurn,
  type MemberChange,
  none,
  notCaughtUp,
  type Observer,
  observerOfEvents,
  type Protocol,
  type System,
  type Taken as TakenBy,
  take as takeIfEnabled,
  unlessIdle,
} from '../core/index.ts';
import { ConfigOf, Id, NewerConfig, Overlap } from './configurations.ts';
import { initHistory, remember } from './history.ts';
import * as initialSync from './initial-sync.ts';
import { HasCommittedInTerm, Reported } from './log.ts';
import { ConfigIsHeld, type Input, isConfigMessage, LogIsHeld, type Message, protocol } from './members.ts';
import { moveOf } from './next.ts';
import { acted, deliveries, type RunningMember } from './step.ts';
import type {
  ConfigRequest,
  ConfigResponse,
  Members,
  PullRaftConfig,
  PullRaftDurable,
  PullRaftHistory,
  PullRaftModelConfig,
} from './types.ts';

/**
 * What a running member does at once where members change: src/pull-raft/initial-sync.ts and step.ts, and the actions of PullRaftReconfig.tla. What that specification leaves open is
 * decided here:
 *
 * - Until a change is asked for, nobody has a configuration but the first one, or sends one. From then on each primary brings its own into its term at once, and tells the others.
 * - Whoever is told of an older configuration answers with its own. So also those hear of a change that are no members any more.
 * - The primary remembers what it was asked for, and takes as many steps as that needs, each when it may. If it is deposed before the last one, somebody has to ask again.
 *   One that leaves itself hands over at the end.
 */

/** What an operator asks the primary for. */
export type Change = MemberChange;

export type Event = Exclude<initialSync.Event, { readonly type: 'Receive' }> | { readonly type: 'Receive'; readonly m: Message } | Change;
export type StepAction = ({ readonly i: string } & Event) | { readonly type: 'Restart'; readonly i: string };
export type Taken = TakenBy<RunningMember, Message, Input>;
type Course = CourseOf<RunningMember, Message, Input>;

export const runningProtocol: Protocol<PullRaftConfig, RunningMember, Input, Message, PullRaftDurable> = {
  ...initialSync.runningProtocol,
  step: (c, i, s, input) => acted(s, protocol.step(c, i, s, input)),
};

function take(c: PullRaftConfig, i: string, input: Input): Course {
  return takeIfEnabled((state, taken: Input) => runningProtocol.step(c, i, state, taken), input);
}

/** Why no change may begin now. */
export function whyNotNow(c: PullRaftConfig, i: string, s: RunningMember): string | undefined {
  if (s.wanted !== undefined) return 'the previous change is not complete yet';
  if (!HasCommittedInTerm(s)) return 'it has committed nothing in its term yet';
  // A configuration of an older term is brought into this one first.
  const isAsked = s.config?.term === s.currentTerm && !ConfigIsHeld(s);
  if (isAsked) return 'a majority has not confirmed yet who the members are';
  return LogIsHeld(c, i, s) ? undefined : 'a majority of the voters has not reported yet what is committed';
}

/** A learner may lack what so many answers bring: while clients write it always lacks something, above all where the primary commits alone. */
const ANSWERS = 64;

/** Returns the members after a change, or the reason why the primary refuses it. */
function changed(c: PullRaftConfig, i: string, s: RunningMember, change: Change): Members | string {
  const { voters, learners } = ConfigOf(c, s);
  const members = whyNotNow(c, i, s) ?? changeMembers({ voters, learners }, change, c.servers);
  if (typeof members === 'string') return members;
  const { index } = s.commitPoint;
  const caughtUp = [...voters, ...Reported(c, i, s, index - ANSWERS * (c.maxEntries ?? 0))];
  const behind = members.voters.find((j) => !caughtUp.includes(j));
  return behind === undefined ? members : notCaughtUp(behind, { has: s.lastPosition[behind]?.index ?? 0, needs: index });
}

/** Says why the primary refuses a change. Returns `undefined` if it accepts the change. */
export function whyRefused(c: PullRaftConfig, i: string, s: RunningMember, change: Change): string | undefined {
  const members = changed(c, i, s, change);
  return typeof members === 'string' ? members : undefined;
}

/**
 * The next step to the members that are wanted: all at once, if every majority before and after it has a member in common. Otherwise one comes, and then one goes, until
 * that is so.
 */
export function nextMembers({ voters, learners }: Members, wanted: Members): Members {
  if (Overlap(voters, wanted.voters)) return wanted;
  const firstOf = (these: readonly string[], others: readonly string[]): readonly string[] =>
    these.filter((j) => !others.includes(j)).slice(0, 1);
  const isFull = voters.length > wanted.voters.length;
  const next = isFull
    ? voters.filter((j) => !firstOf(voters, wanted.voters).includes(j))
    : [...voters, ...firstOf(wanted.voters, voters)].toSorted();
  const rest = [...learners, ...wanted.learners, ...wanted.voters].filter((j) => !next.includes(j));
  return { voters: next, learners: [...new Set(rest)].toSorted() };
}

/** The primary tells these which configuration it has, and the members that it leads. */
function tell(c: PullRaftConfig, i: string, names: readonly string[]): Course {
  return (run) => {
    const configs = names.map((j) => take(c, i, { type: 'SendConfig', j }));
    const beats = allOf(ConfigOf(c, run.state)).map((j) => take(c, i, { type: 'Heartbeat', j }));
    return inTurn(...configs, ...beats)(run);
  };
}

function allOf({ voters, learners }: Members): readonly string[] {
  return [...voters, ...learners];
}

/** The member without what its primary was asked for. */
function released({ wanted: _, ...state }: RunningMember): RunningMember {
  return state;
}

/** The next thing that a primary does to have the members that it was asked for, and to be followed by them. */
function pursue(c: PullRaftConfig, i: string): Course {
  return (run) => {
    const { state } = run;
    const { wanted } = state;
    if (wanted === undefined && state.config === undefined) return run;
    if (state.state !== 'Primary') return wanted === undefined ? run : { ...run, state: released(state) };
    const config = ConfigOf(c, state);
    const brought = andThen(take(c, i, { type: 'BringConfig' }), tell(c, i, allOf(config)))(run);
    if (brought !== run || wanted === undefined) return brought;
    const { voters, learners } = config;
    if (compare([voters, learners], [wanted.voters, wanted.learners]) === 0) {
      if (!ConfigIsHeld(state)) return run;
      // A primary that leaves hands over to one that has its whole log.
      return voters.includes(i)
        ? { ...run, state: released(state) }
        : inTurn(...voters.map((j) => take(c, i, { type: 'StepDown', j })))(run);
    }
    const next = nextMembers(config, wanted);
    const told = [...new Set([...allOf(config), ...allOf(next)])];
    return andThen(take(c, i, { type: 'Reconfigure', wanted: next }), tell(c, i, told))(run);
  };
}

/** All of that, as far as it can be done at once. */
function pursueAll(c: PullRaftConfig, i: string): Course {
  const once = pursue(c, i);
  return (run) => {
    let [before, after] = [run, once(run)];
    while (after !== before) [before, after] = [after, once(after)];
    return after;
  };
}

/** A configuration comes, or an answer to one. A primary that still has the first one hears that others know of a change: it brings its own into its term, and so undoes that. */
function receive(c: PullRaftConfig, i: string, m: ConfigRequest | ConfigResponse): Course {
  if (m.to !== i || !c.servers.includes(m.from)) return (run) => run;
  const term = take(c, i, { type: 'UpdateTerm', t: m.term });
  if (m.type === 'ConfigResponse') return inTurn(term, take(c, i, { type: 'HandleConfigResponse', m }));
  const undo = andThen(take(c, i, { type: 'BringConfig' }), tell(c, i, c.voters));
  return inTurn(term, take(c, i, { type: 'HandleConfigRequest', m }), (run) => (run.state.config === undefined ? undo(run) : run));
}

/** What is said of configurations when another event has had its effect. */
function inform(c: PullRaftConfig, i: string, event: Event): Course {
  return (run) => {
    const { config, state, currentTerm, heldBy = none() } = run.state;
    if (config === undefined) return run;
    if (event.type === 'HeartbeatTimeout' && state === 'Primary') {
      const others = allOf(config).filter((j) => !heldBy.includes(j));
      return inTurn(...others.map((j) => take(c, i, { type: 'SendConfig', j })))(run);
    }
    // Who has no vote does not stand. It follows nobody any more that it does not hear.
    if (event.type === 'ElectionTimeout' && !config.voters.includes(i)) return { ...run, state: { ...run.state, primary: undefined } };
    if (event.type !== 'Receive' || !c.servers.includes(event.m.from)) return run;
    const { m } = event;
    const isBehind = m.type === 'RequestVoteRequest' && NewerConfig(config, Id(m.config));
    // The primary of this term has not brought its configuration into it, or this member has not heard of that.
    const isAhead = m.type === 'HeartbeatRequest' && m.term === currentTerm && config.term < currentTerm;
    return isBehind || isAhead ? take(c, i, { type: 'SendConfig', j: m.from })(run) : run;
  };
}

/** Does an operator ask for it? */
export function isChange(event: Event): event is Change {
  return event.type === 'AddLearner' || event.type === 'AddServer' || event.type === 'RemoveServer' || event.type === 'ChangeVoters';
}

/** What an event leads to by itself. */
function course(c: PullRaftConfig, i: string, event: Event): Course {
  return (run) => {
    const { state } = run;
    if (isChange(event)) {
      const wanted = changed(c, i, state, event);
      return typeof wanted === 'string' ? run : { ...run, state: { ...state, wanted } };
    }
    if (event.type !== 'Receive') return initialSync.step(c, i, state, event);
    const { m } = event;
    return isConfigMessage(m) ? receive(c, i, m)(run) : initialSync.step(c, i, state, { type: 'Receive', m });
  };
}

/** What a member does when something happens to it. A change that does not begin at once is refused, and forgotten. */
export function step(c: PullRaftConfig, i: string, state: RunningMember, event: Event): Taken {
  const run: Taken = { state, send: none(), taken: none() };
  const after = inTurn(course(c, i, event), inform(c, i, event), pursueAll(c, i))(run);
  return isChange(event) && after.taken.length === 0 ? run : after;
}

export function plan(c: PullRaftConfig, i: string, state: RunningMember, event: Event): readonly Input[] {
  return step(c, i, state, event).taken;
}

/** Every change that a model asks for. */
function changes(c: PullRaftModelConfig): readonly StepAction[] {
  const one = (['AddLearner', 'AddServer', 'RemoveServer'] as const).flatMap((type) =>
    c.servers.flatMap((i) => c.servers.map((j) => ({ type, i, j }))),
  );
  const all = c.servers.flatMap((i) => (c.bounds.wanted ?? none()).map(({ voters }) => ({ type: 'ChangeVoters', i, voters }) as const));
  return [...one, ...all];
}

export const pullRaftStep: Assembly<PullRaftModelConfig, RunningMember, Event, Message, PullRaftDurable, StepAction> = {
  protocol: { ...runningProtocol, step: (c, i, s, event) => unlessIdle(s, step(c, i, s, event)) },
  network: 'set',
  processes: (c) => c.servers,
  actions: (c) => [...initialSync.pullRaftStep.actions(c), ...changes(c)],
  deliveries,
  move: (_, action) => moveOf(action),
};

export function pullRaftStepObserver(c: PullRaftModelConfig): Observer<System<RunningMember, Message>, StepAction, PullRaftHistory> {
  return observerOfEvents<RunningMember, Message, Input, Event, PullRaftHistory>(
    () => initHistory(c),
    remember,
    (i, state, event: Event) => plan(c, i, state, event),
    (i, state, input) => runningProtocol.step(c, i, state, input),
  );
}
