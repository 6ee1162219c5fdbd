import { answer, readRequest } from '../../../client/index.ts';
import { read } from '../../../core/index.ts';
import type { View } from '../../../replica/contract/runnable.ts';
import { electors } from '../../../replica/elections.ts';
import type { ClusterChange, Loop } from '../../../replica/loop.ts';
import { isMember } from '../../../replica/outsiders.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { Settings } from '../contract/server.ts';
import type { ReplyEnvelope, RequestEnvelope } from '../world/envelope.ts';
import { oneOf, withFields } from '../world/fields.ts';
import type { Cancel, World } from '../world/world.ts';
import type { ChangeQueue } from './change-queue.ts';
import { type SeenGoal, SeenGoals } from './seen-goals.ts';

/**
 * Changes of the members and of the leader, asked for at any server. That server repeats its goal
 * until a leader reports that it is reached. Each time the leader takes the next step towards the
 * goal, so a new leader goes on where the last one stopped. A removal ends the pending additions of
 * that name, which would otherwise undo it.
 */

/** The desired role of a server: voter, learner, removed or leader. */
export interface Goal {
  readonly be: (typeof ROLES)[number];
  readonly name: string;
  /** Where a new member listens. */
  readonly address?: string | undefined;
  /** See `ClusterChange`. */
  readonly force?: boolean;
  /**
   * A leader has reported `Progress.isLearner`. If the server is no member now, it was removed,
   * which a leader that has restarted since could not know otherwise.
   */
  readonly wasLearner?: boolean;
}

const ROLES = ['voter', 'learner', 'removed', 'leader'] as const;
const readGoal = withFields(
  { be: oneOf(ROLES), name: read.name },
  { address: read.name, force: read.flag, wasLearner: read.flag },
);

/** The leader's report on a goal. `reason` says why it is not reached. */
export interface Progress {
  readonly state: (typeof STATES)[number];
  readonly reason: string;
  /** Set once the server is a learner in a committed configuration. */
  readonly isLearner?: boolean;
}

const STATES = ['reached', 'waiting', 'impossible'] as const;

/** The operation type of a goal request. */
const GOAL = 'lockstep:goal';

/** The leader pauses commands for a learner that lags by at most this many entries. */
const MAX_LAG = 128;

interface MembershipParts {
  readonly settings: Settings;
  readonly group: {
    readonly loop: Pick<Loop<unknown>, 'view' | 'change' | 'timers'>;
    readonly replica: Replica;
    readonly changes: ChangeQueue;
    survey(tell: () => void): void;
    hold(milliseconds: number): void;
  };
  readonly world: Pick<World, 'after' | 'introduce'>;
  readonly send: (to: string, envelope: RequestEnvelope | ReplyEnvelope) => void;
  readonly wake: () => void;
}

const REACHED: Progress = { state: 'reached', reason: '' };
const waiting = (reason: string): Progress => ({ state: 'waiting', reason });
const impossible = (reason: string): Progress => ({ state: 'impossible', reason });

/** Returns the next change towards a goal, or a report if the goal is reached or impossible. */
function nextStep({ be, name: j, force = false }: Goal, view: View): ClusterChange | Progress {
  const votes = view.voters.includes(j);
  if (be === 'leader') {
    if (view.leader === j) return REACHED;
    return votes
      ? { type: 'TransferLeadership', j }
      : impossible(`${j} is not a member with a vote`);
  }
  if (be === 'removed') {
    if (votes && view.voters.length === 1) return impossible(`${j} is the only member with a vote`);
    return isMember(view, j) ? { type: 'RemoveServer', j, force } : REACHED;
  }
  if (votes) return be === 'voter' ? REACHED : impossible(`${j} has a vote already`);
  if (!view.learners.includes(j)) return { type: 'AddLearner', j };
  return be === 'voter' ? { type: 'AddServer', j, force } : REACHED;
}

/** Returns a report if the goal is an unfinished addition that a removal has superseded. */
function superseded(goal: Goal, seen: SeenGoal, view: View): Progress | undefined {
  const { be, name, wasLearner } = goal;
  const isRemoved = seen.isSuperseded || (wasLearner === true && !isMember(view, name));
  return (be === 'voter' || be === 'learner') && isRemoved && 'type' in nextStep(goal, view)
    ? impossible(`the removal of ${name} has superseded its addition`)
    : undefined;
}

export class Membership {
  private readonly p: MembershipParts;
  private readonly client: string;
  private readonly asked: Map<number, (progress: Progress) => void> = new Map();
  private readonly seen: SeenGoals = new SeenGoals();
  private serial = 0;
  /** The number of changes that this server has made for goals. */
  private changes = 0;

  constructor(p: MembershipParts) {
    this.p = p;
    this.client = `${p.settings.gateway.client}.goals`;
  }

  /** Sends the goal with each heartbeat until cancelled, and passes every answer to `tell`. */
  pursue(goal: Goal, tell: (progress: Progress) => void): Cancel {
    const { settings, group, world, send } = this.p;
    const serial = ++this.serial;
    const seen = this.see(this.client, serial, goal);
    let wasLearner = false;
    let cancelTimer: Cancel;
    const ask = (): void => {
      const { view } = group.loop;
      // The leader may get this server's goals in another order. The view may lag, so `wasLearner`
      // is left to the leader.
      const refusal = superseded(goal, seen, view);
      if (refusal !== undefined) return tell(refusal);
      const latest = { ...goal, wasLearner };
      const request = readRequest(this.client, serial, { type: GOAL, ...latest });
      // A server that is being removed no longer hears who leads, so it asks all who might.
      for (const to of new Set([...electors(view), view.leader ?? settings.self])) {
        if (to === settings.self)
          this.consider(latest, seen, (progress) => this.asked.get(serial)?.(progress));
        else send(to, { kind: 'request', group: 0, request });
      }
      cancelTimer = world.after(settings.heartbeat, ask);
    };
    this.asked.set(serial, (progress) => {
      wasLearner ||= progress.isLearner === true;
      tell(progress);
    });
    ask();
    return () => {
      this.asked.delete(serial);
      cancelTimer();
    };
  }

  /** Handles the request if it is a goal, and returns whether it was. */
  request(from: string, { request }: RequestEnvelope): boolean {
    const { settings, send } = this.p;
    if (
      settings.acceptsUnlisted !== true ||
      request.type !== 'ReadRequest' ||
      read.peek(request.op, 'type') !== GOAL
    )
      return false;
    const { client, serial, op } = request;
    const goal = readGoal(op);
    if (goal !== undefined)
      this.consider(goal, this.see(client, serial, goal), (progress) =>
        send(from, { kind: 'reply', group: 0, reply: answer(client, serial, progress) }),
      );
    return true;
  }

  /** Handles the reply if it is about a goal, and returns whether it was. */
  reply({ reply }: ReplyEnvelope): boolean {
    if (reply.client !== this.client || reply.type !== 'Answer') return false;
    const state = STATES.find((known) => known === read.peek(reply.response, 'state'));
    if (state !== undefined)
      this.asked.get(reply.serial)?.({
        state,
        reason: read.text(read.peek(reply.response, 'reason')) ?? '',
        isLearner: read.peek(reply.response, 'isLearner') === true,
      });
    return true;
  }

  private see(client: string, serial: number, { be, name }: Goal): SeenGoal {
    return this.seen.see(`${client} ${serial}`, name, be === 'removed');
  }

  /** Only a leader answers, once it is sure that it still leads. */
  private consider(goal: Goal, seen: SeenGoal, tell: (progress: Progress) => void): void {
    const { group } = this.p;
    if (group.loop.view.role !== 'leader') return;
    const { changes } = this;
    group.survey(() => {
      // Another goal's step in this turn is not on disk yet, even if the only voter has already
      // committed it.
      if (changes !== this.changes) this.consider(goal, seen, tell);
      else if (group.loop.view.role === 'leader') tell(this.answerTo(goal, seen));
    });
  }

  /**
   * Raft promotes only a learner that has all committed entries. A learner that is slower than the
   * voters gets there only if commands pause.
   */
  private isNearlyUpToDate(name: string): boolean {
    const { loop, replica } = this.p.group;
    const { match = 0 } = replica.followers()?.find(({ server }) => server === name) ?? {};
    return match > 0 && loop.view.commit - match <= MAX_LAG && loop.timers.hears(name);
  }

  private answerTo(goal: Goal, seen: SeenGoal): Progress {
    const { loop, replica } = this.p.group;
    if (seen.isReached) return REACHED;
    const progress = superseded(goal, seen, loop.view) ?? this.step(goal);
    seen.isReached = goal.be === 'removed' && progress === REACHED;
    const isLearner =
      loop.view.learners.includes(goal.name) && replica.whyUnsettled() === undefined;
    return isLearner ? { ...progress, isLearner } : progress;
  }

  private step(goal: Goal): Progress {
    const { group, world } = this.p;
    const { name, address } = goal;
    const next = nextStep(goal, group.loop.view);
    const progress = 'type' in next ? this.attempt(next, name) : next;
    // A wrong address can be corrected as long as the member has no vote.
    if (address !== undefined && group.loop.view.learners.includes(name))
      world.introduce?.(name, address);
    const unsettled =
      progress === REACHED && goal.be !== 'leader' ? group.replica.whyUnsettled() : undefined;
    return unsettled === undefined ? progress : waiting(unsettled);
  }

  private attempt(change: ClusterChange, name: string): Progress {
    const { settings, group, wake } = this.p;
    // A transfer blocks commands, so the leader does not start one to an unreachable server.
    if (change.type === 'TransferLeadership' && !group.loop.timers.hears(name))
      return waiting(`the leader does not hear ${name}`);
    const objection = group.changes.objection(change);
    // An addition keeps waiting, because it has already made a learner, and the new member may
    // still start.
    if (objection !== undefined)
      return (objection.isFinal && change.type === 'RemoveServer' ? impossible : waiting)(
        objection.reason,
      );
    const outcome = group.loop.change(change);
    if (outcome.accepted) {
      this.changes += 1;
      // An addition may have begun while this removal was waiting.
      if (change.type === 'RemoveServer') this.seen.supersede(name);
      wake();
    } else if (
      change.type === 'TransferLeadership' ||
      (change.type === 'AddServer' && this.isNearlyUpToDate(name))
    ) {
      // A successor needs the whole log too, which it never has under steady writes.
      group.hold(2 * settings.heartbeat);
    }
    return waiting(outcome.accepted ? 'the change is not committed yet' : outcome.reason);
  }
}
