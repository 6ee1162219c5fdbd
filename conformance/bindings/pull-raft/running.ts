/**
 * The rules that every running server follows, in all three bindings of src/pull-raft/step.ts. The
 * specification only says which steps are allowed, so without these rules, code that did nothing
 * would pass.
 */

import { match, P } from 'ts-pattern';
import {
  at,
  compare,
  kept,
  mapOf,
  mapValues,
  none,
  type Observed,
  type System,
} from '../../../src/core/index.ts';
import { isWithinBounds } from '../../../src/pull-raft/bounds.ts';
import { sourcesOf } from '../../../src/pull-raft/constants.ts';
import {
  ConfigIsHeld,
  ConfigOf,
  inputs,
  isBetweenMembers,
  isChange,
  LastIndex,
  LastPosition,
  LastTerm,
  Newer,
  type PullRaftAction,
  type PullRaftEvent,
  type PullRaftHistory,
  type PullRaftInput,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type PullRaftStepAction,
  type RunningMember,
  type Taken,
} from '../../../src/pull-raft/index.ts';
import type { RequiredStep } from '../../index.ts';
import type { StepOf } from '../common/actions.ts';
import { propertiesByServer, requiredByServer } from '../common/by-server.ts';
import { once, requiredIn } from '../common/systems.ts';
import type { Code } from './binding.ts';

/** A system of running servers, with its history variables. */
export type Running = Observed<System<RunningMember, PullRaftMessage>, PullRaftHistory>;
export type MemberEvent = { readonly i: string } & PullRaftEvent;

type Due = RequiredStep<Running>;

/** The action in which server i takes this input. */
export function actionOf(i: string, input: PullRaftInput): PullRaftAction {
  return 'm' in input ? { ...input, i, j: input.m.from } : { ...input, i };
}

/** The members that a primary sends heartbeats to. */
function heartbeatReceivers(c: PullRaftModelConfig, { config }: RunningMember): readonly string[] {
  return config === undefined ? (c.members ?? c.servers) : [...config.voters, ...config.learners];
}

/** True if the message shows that its sender is the primary of the server's term. */
function isOfPrimary(m: PullRaftMessage, { currentTerm }: RunningMember): boolean {
  return (
    m.term === currentTerm &&
    (m.type === 'HeartbeatRequest' || (m.type === 'PullEntriesResponse' && m.primary))
  );
}

/**
 * True if m is a query that waits for new entries after event a. A secondary keeps a query beyond
 * its log only until its next timeout.
 */
function waits(
  c: PullRaftModelConfig,
  a: PullRaftStepAction,
  m: PullRaftMessage,
  s: RunningMember,
): boolean {
  if (m.type !== 'PullEntriesRequest') return false;
  if (m.exclusive) return m.index === LastIndex(s);
  return (
    sourcesOf(c) !== undefined &&
    a.type !== 'HeartbeatTimeout' &&
    s.state !== 'Primary' &&
    m.index > LastIndex(s)
  );
}

function isPreferred(c: PullRaftModelConfig, j: string | undefined): boolean {
  return sourcesOf(c)?.preferred.some((name) => name === j) === true;
}

/** One event at one server, with the server's state before it and the code's result. */
export interface Handled extends Taken {
  readonly a: MemberEvent;
  readonly before: RunningMember;
}

/** A rule about the handling of one event. */
export type Rule = (c: PullRaftModelConfig, handled: Handled) => boolean;

/** True if the server took an action of this type. */
export function took({ taken }: Handled, type: PullRaftInput['type']): boolean {
  return taken.some((input) => input.type === type);
}

/**
 * True if the primary's heartbeat shows that the server's log has diverged. A continued query would
 * then wait for ever.
 */
function learnsOfFork({ a, state }: Handled): boolean {
  if (a.type !== 'Receive' || a.m.type !== 'HeartbeatRequest' || !isOfPrimary(a.m, state))
    return false;
  return a.m.position.term > LastTerm(state) && a.m.position.index <= LastIndex(state);
}

/** True if the server has switched to the sender of a response. */
function switches(handled: Handled): boolean {
  const { a, before } = handled;
  return (
    a.type === 'Receive' &&
    a.m.type === 'PullEntriesResponse' &&
    a.m.from !== before.syncSource &&
    took(handled, 'ChooseSyncSource')
  );
}

/** The rules for every event except a restart. */
const RULES: Readonly<Record<string, Rule>> = {
  /**
   * A server learns the primary from a heartbeat. It forgets the primary when its term changes, or,
   * without a vote, at a timeout.
   */
  KnowsThePrimary: (_, { a, before, state }) => {
    if (a.type === 'Receive' && a.m.type === 'HeartbeatRequest' && isOfPrimary(a.m, state))
      return state.primary === a.m.from;
    const isLost = a.type === 'ElectionTimeout' && state.config?.voters.includes(a.i) === false;
    return (
      state.primary ===
      (state.currentTerm === before.currentTerm && !isLost ? before.primary : undefined)
    );
  },
  /**
   * A server keeps exactly the queries of up-to-date members waiting, and only the latest query of
   * each.
   */
  OthersWaitForMore: (c, { a, before, state }) => {
    const asked = a.type === 'Receive' && waits(c, a, a.m, state) ? [a.m] : [];
    const others = before.waiting.filter((m) => asked.every(({ from }) => from !== m.from));
    const waiting = [...others.filter((m) => waits(c, a, m, state)), ...asked];
    return (
      state.waiting.length === waiting.length &&
      waiting.every((m) => state.waiting.some((known) => compare(known, m) === 0))
    );
  },
  /**
   * A server answers a query only if the query has just arrived or has been waiting, and does not
   * wait any longer.
   */
  AnswersWhatWasAsked: (c, { a, before, state, taken }) => {
    const asked = [...before.waiting, ...(a.type === 'Receive' ? [a.m] : [])].filter(
      (m) => !waits(c, a, m, state),
    );
    return taken.every(
      (input) =>
        input.type !== 'HandlePullEntriesRequest' || asked.some((m) => compare(m, input.m) === 0),
    );
  },
  /**
   * A server chooses the primary. With `sources`, it also chooses a server that has answered and is
   * ahead or preferred. After a change of members, one that is level and has no source counts too.
   */
  ChoosesUsefulSources: (c, { a, before, state, taken }) => {
    const chosen = taken.flatMap((input) => (input.type === 'ChooseSyncSource' ? [input.j] : []));
    if (chosen.length === 0) return true;
    // A review only queries the candidates.
    if (a.type === 'HeartbeatTimeout')
      return (
        sourcesOf(c) !== undefined && [undefined, state.syncSource].includes(before.syncSource)
      );
    if (a.type !== 'Receive' || chosen.some((j) => j !== a.m.from)) return false;
    if (isOfPrimary(a.m, state)) return true;
    if (sourcesOf(c) === undefined || a.m.type !== 'PullEntriesResponse') return false;
    const isLevel = !Newer(LastPosition(before), a.m.position);
    if (isLevel && before.config !== undefined && a.m.syncSource === undefined) return true;
    return Newer(a.m.position, LastPosition(before)) || isPreferred(c, a.m.from);
  },
  /**
   * A server starts a query exactly when it has to compare logs, or when its previous query may
   * have been lost.
   */
  StartsQueries: (_, handled) => {
    const { a, before, state } = handled;
    const repeats = a.type === 'HeartbeatTimeout' && before.cursor === -1;
    const hasNewSource =
      took(handled, 'ChooseSyncSource') && !took(handled, 'HandlePullEntriesResponse');
    const isDue = repeats || hasNewSource || took(handled, 'InitialSync') || learnsOfFork(handled);
    return took(handled, 'PullEntries') === (isDue && state.syncSource !== undefined);
  },
  /** A server continues its query exactly when the query was answered or may have been lost. */
  ContinuesQueries: (_, handled) => {
    const isDue =
      handled.a.type === 'HeartbeatTimeout' || took(handled, 'HandlePullEntriesResponse');
    return took(handled, 'GetMore') === (isDue && handled.state.cursor !== -1);
  },
  /**
   * A server reports to its sync source exactly when its log has grown, a report has told it
   * something new, or it has switched.
   */
  ReportsNews: (_, handled) => {
    const { before, state } = handled;
    const isTold =
      took(handled, 'HandleUpdatePositionRequest') &&
      compare(state.lastPosition, before.lastPosition) !== 0;
    const isDue =
      isTold ||
      LastIndex(state) > LastIndex(before) ||
      (switches(handled) && !took(handled, 'Rollback'));
    return took(handled, 'UpdatePosition') === (isDue && state.syncSource !== undefined);
  },
  /**
   * A primary sends heartbeats to exactly its members: when it is elected, when its timer expires,
   * and at each step of a change.
   */
  SendsHeartbeats: (c, handled) => {
    const { a, before, state, send } = handled;
    const isChanging =
      took(handled, 'BringConfig') ||
      took(handled, 'Reconfigure') ||
      (isChange(a) && state !== before);
    const isDue =
      isChanging ||
      took(handled, 'BecomePrimary') ||
      (a.type === 'HeartbeatTimeout' && before.state === 'Primary');
    const due = (s: RunningMember): readonly string[] =>
      isDue ? heartbeatReceivers(c, s).filter((j) => j !== a.i) : [];
    const told = send.flatMap((m) => (m.type === 'HeartbeatRequest' ? [m.to] : []));
    return (
      due(state).every((j) => told.includes(j)) &&
      told.every((j) => due(state).includes(j) || due(before).includes(j))
    );
  },
  /**
   * Queries, reports and heartbeats describe the server's log and round of reads as they are after
   * the event.
   */
  SendsNothingOutdated: (_, { a, state, send }) =>
    send.every((message) =>
      match(message)
        .with(
          { type: 'PullEntriesRequest' },
          (m) =>
            m.index === LastIndex(state) &&
            (m.to === state.syncSource || a.type === 'HeartbeatTimeout'),
        )
        .with(
          { type: 'UpdatePositionRequest' },
          (m) => compare(m.positions[a.i], LastPosition(state)) === 0,
        )
        .with({ type: 'HeartbeatRequest' }, (m) => compare(m.position, LastPosition(state)) === 0)
        .otherwise(() => true),
    ) &&
    (state.state !== 'Primary' ||
      send.every((m) => m.type !== 'HeartbeatRequest' || m.round === state.reading.round)),
  /**
   * A round of reads starts with the next heartbeats. It starts at once if the primary is the only
   * voter.
   */
  StartsReadRounds: (c, handled) => {
    const { a, before } = handled;
    const isAlone = compare(ConfigOf(c, before).voters, [a.i]) === 0;
    const isDue =
      a.type === 'HeartbeatTimeout'
        ? before.reading.queue.length > 0
        : isAlone && took(handled, 'ClientRead');
    return took(handled, 'StartReadRound') === (isDue && before.reading.batch.length === 0);
  },
  /**
   * A primary transfers leadership only when it is asked to, or when a majority has confirmed a
   * configuration in which it has no vote.
   */
  HandsOverForAReason: (_, { a, state, taken }) => {
    const isRemoved = state.config?.voters.includes(a.i) === false && ConfigIsHeld(state);
    return taken.every(
      (input) =>
        input.type !== 'StepDown' ||
        isRemoved ||
        (a.type === 'TransferLeadership' && input.j === a.j),
    );
  },
  /**
   * A primary checks its majority only when that timer expires, and counts exactly the members that
   * it has heard.
   */
  CountsWhomItHeard: (_, { a, taken }) =>
    taken.every(
      (input) =>
        input.type !== 'LoseQuorum' ||
        (a.type === 'QuorumTimeout' && compare(input.heard, a.heard) === 0),
    ),
};

/** The properties of a binding of running servers: the common rules, and `more`. */
export function runningProperties(
  config: PullRaftModelConfig,
  own: Code,
  more: Readonly<Record<string, Rule>> = {},
): Readonly<Record<string, (a: PullRaftStepAction, to: Running, from: Running) => boolean>> {
  const handle = (
    a: PullRaftStepAction,
    _: RunningMember,
    before: RunningMember,
  ): Handled | undefined =>
    a.type === 'Restart' || !isWithinBounds(config, a.i, before, a)
      ? undefined
      : { a, before, ...own.step(config, a.i, before, a) };
  const rules = mapValues(
    { ...RULES, ...more },
    (holds) => (handled: Handled) => holds(config, handled),
  );
  return {
    ...propertiesByServer(handle, rules),
    /** A restart erases the bookkeeping that the specification lacks. */
    RestartsAfresh: (a, to) => {
      const { primary, waiting, wanted, review } = at(to.processes, a.i);
      return (
        a.type !== 'Restart' ||
        (primary === undefined &&
          waiting.length === 0 &&
          wanted === undefined &&
          review === undefined)
      );
    },
  };
}

/**
 * A server must take these actions as soon as they are enabled, because no later event would
 * trigger them.
 */
const AT_ONCE = ['BecomeCandidate', 'BecomePrimary', 'WriteFirstEntry', 'AnswerReads'] as const;

/**
 * The steps that a server must take for an event: what the event asks for, and then every enabled
 * action in `AT_ONCE`.
 */
export function requiredSteps(
  config: PullRaftModelConfig,
  specStep: StepOf<PullRaftAction>,
): (a: PullRaftStepAction, to: Running, from: Running) => readonly Due[] {
  const settled = mapOf(config.servers, (i) => AT_ONCE.map((type) => specStep({ type, i })));
  /** The actions that can handle a message. Those for a response exclude each other. */
  const answers = kept((m: PullRaftMessage): readonly Due[] => {
    const steps = isBetweenMembers(config, m)
      ? inputs(m).map((input) => specStep(actionOf(m.to, input)))
      : [];
    // Only this message has been delivered, so the others are hidden.
    const isChoice = m.type === 'PullEntriesResponse';
    return requiredIn(
      [m],
      ...steps.map((step) => (isChoice ? { ...step, unless: steps } : once(step))),
    );
  });
  const received = (
    a: Extract<MemberEvent, { readonly type: 'Receive' }>,
    after: RunningMember,
    before: RunningMember,
  ): readonly Due[] => {
    const { i, m } = a;
    if (!isWithinBounds(config, i, before, a)) return [];
    // A server that has left the primary, for example to roll back, must choose it again.
    const hasLeft = before.syncSource === m.from && after.syncSource === undefined;
    const follows =
      m.type === 'PullEntriesResponse' ? hasLeft : !isPreferred(config, after.syncSource);
    // No other server leads in a primary's own term, but a generated message may claim so.
    const hasLed = before.state === 'Primary' && before.currentTerm === m.term;
    return [
      specStep({ type: 'UpdateTerm', i, t: m.term }),
      ...(waits(config, a, m, after) ? [] : answers(m)),
      ...(follows && !hasLed && isOfPrimary(m, after)
        ? [specStep({ type: 'ChooseSyncSource', i, j: m.from })]
        : []),
    ];
  };
  const asked = (
    action: PullRaftStepAction,
    after: RunningMember,
    before: RunningMember,
  ): readonly Due[] =>
    match(action)
      .with({ type: 'Receive' }, (a) => received(a, after, before))
      .with({ type: 'ElectionTimeout' }, ({ i }) => [once(specStep({ type: 'Timeout', i }))])
      .with({ type: 'TransferLeadership' }, ({ i, j }) => [
        once(specStep({ type: 'StepDown', i, j })),
      ])
      .with({ type: 'QuorumTimeout' }, ({ i, heard }) => [
        specStep({ type: 'LoseQuorum', i, heard }),
      ])
      .with({ type: 'ClientRequest' }, { type: 'ClientRead' }, { type: 'Restart' }, (a) => [
        once(specStep(a)),
      ])
      .with({ type: 'TakeSnapshot' }, (a) =>
        before.wanted === undefined ? [once(specStep(a))] : [],
      )
      // The properties say what these events require.
      .with(
        {
          type: P.union(
            'HeartbeatTimeout',
            'AddLearner',
            'AddServer',
            'RemoveServer',
            'ChangeVoters',
          ),
        },
        () => none<Due>(),
      )
      .exhaustive();
  return requiredByServer((a: PullRaftStepAction, after: RunningMember, before): readonly Due[] => {
    const { i } = a;
    const { wanted, config: known } = after;
    const hasWantedVoters = wanted === undefined || compare(wanted.voters, known?.voters) === 0;
    const mayCommit = hasWantedVoters && (known?.term !== after.currentTerm || ConfigIsHeld(after));
    // A primary that has removed itself transfers leadership as soon as it can.
    const isDone = wanted !== undefined && hasWantedVoters && ConfigIsHeld(after);
    return [
      ...asked(a, after, before),
      ...at(settled, i),
      ...(mayCommit ? [specStep({ type: 'AdvanceCommitPoint', i })] : []),
      ...(isDone && !wanted.voters.includes(i)
        ? wanted.voters.map((j) => specStep({ type: 'StepDown', i, j }))
        : []),
      ...before.waiting.filter((m) => !waits(config, a, m, after)).flatMap(answers),
    ];
  });
}
