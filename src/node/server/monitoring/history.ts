import { read } from '../../../core/index.ts';
import type { View } from '../../../replica/contract/runnable.ts';
import type { GroupMessage } from '../world/messages.ts';
import type { World } from '../world/world.ts';
import type { ServerEvent } from './events.ts';

/**
 * Records the changes of one group that could be over before the monitor's next look: of its
 * leader, its members and its loaded snapshot.
 */

export const CAUSES = [
  'handover',
  'timeout',
  'lost-quorum',
  'new-ballot',
  'election',
  'removed',
  'start',
  'unknown',
] as const;

/**
 * Who leads a group, since when, and why. If there is no leader, the cause is the one that ended
 * the last leadership.
 */
export interface Leadership {
  readonly leader: string | undefined;
  readonly term: number;
  /**
   * In milliseconds since 1970. Unless the leader has told it, it is the time at which this server
   * learned of the change.
   */
  readonly since: number;
  readonly cause: (typeof CAUSES)[number];
  readonly reason: string;
}

type Why = Pick<Leadership, 'cause' | 'reason'>;

/** The message with which a leader asks its successor to run for election, in each protocol. */
const TRANSFER_MESSAGES: ReadonlySet<unknown> = new Set([
  'TimeoutNowRequest',
  'StepUpRequest',
  'HandOver',
]);

/** A recent message that explains the next change of leader. */
interface Clue extends Why {
  readonly until: number;
  /** The term of the old leader. */
  readonly term: number;
  readonly successor?: string;
}

/** The oldest changes are dropped if nobody collects them. */
const MAX_KEPT = 100;

const sameNames = (a: readonly string[] = [], b: readonly string[] = []): boolean =>
  a === b || (a.length === b.length && a.every((name, n) => name === b[n]));

/**
 * Pull-based Raft lists outgoing voters during every change, even if they are the same as the new
 * ones.
 */
const outgoingIn = ({ voters, outgoing }: View): readonly string[] | undefined =>
  sameNames(voters, outgoing) ? undefined : outgoing;

function memberChanges(before: View, after: View): string {
  const roleIn = ({ voters, learners }: View, name: string): string =>
    voters.includes(name) ? 'is a voter' : learners.includes(name) ? 'is a learner' : 'is removed';
  const names = [
    ...new Set([before, after].flatMap(({ voters, learners }) => [...voters, ...learners])),
  ];
  const changes = names
    .filter((name) => roleIn(before, name) !== roleIn(after, name))
    .map((name) => `${name} ${roleIn(after, name)}`);
  if (outgoingIn(after) !== undefined) changes.push('the old voters must still agree');
  else if (outgoingIn(before) !== undefined) changes.push('the old voters are no longer needed');
  return changes.join(', ');
}

export class History {
  leadership: Leadership;
  /** The changes of leader that the monitor has not logged yet. */
  readonly leaders: Leadership[] = [];
  /** The other changes that it has not logged yet. */
  readonly events: ServerEvent[] = [];
  /** How many leaders this server has seen. */
  leaderChanges = 0;
  private readonly self: string;
  private readonly election: number;
  private readonly world: Pick<World, 'now' | 'time'>;
  private view: View;
  private lastLeader: string | undefined;
  private clue: Clue | undefined;
  private loadingSince: number | undefined;

  constructor(self: string, election: number, world: Pick<World, 'now' | 'time'>, view: View) {
    [this.self, this.election, this.world, this.view] = [self, election, world, view];
    this.leadership = {
      leader: undefined,
      term: view.term,
      since: Math.floor(world.time()),
      cause: 'start',
      reason: `${self} has just started`,
    };
  }

  /** Looks for a clue in a message that this server sends or receives. */
  message(from: string, to: string, message: GroupMessage): void {
    if (message.kind === 'protocol' && TRANSFER_MESSAGES.has(read.peek(message.m, 'type'))) {
      // The message may be a duplicate that arrives after the election has begun.
      const term =
        read.index(read.peek(message.m, 'term') ?? read.peek(message.m, 'bal')) ?? this.view.term;
      this.clue = {
        cause: 'handover',
        reason: `${from} transferred leadership to ${to}`,
        successor: to,
        term,
        until: this.world.now() + this.election,
      };
    } else if (message.kind === 'deaf') {
      const reason = `${from} stepped down because it heard no quorum, or because its links were too slow`;
      this.clue = {
        cause: 'lost-quorum',
        reason,
        term: this.view.term,
        until: this.world.now() + 2 * this.election,
      };
    }
  }

  /** Call it after each turn. */
  see(view: View, isLoading: boolean): void {
    if (isLoading !== (this.loadingSince !== undefined)) this.seeLoading(view.first - 1);
    const before = this.view;
    this.view = view;
    const { role, term, voters, learners } = view;
    const outgoing = outgoingIn(view);
    const leader = view.leader === this.self && role !== 'leader' ? undefined : view.leader;
    if (
      leader !== this.leadership.leader ||
      (leader !== undefined && term !== this.leadership.term)
    ) {
      const why = leader === undefined ? this.whyNone(view) : this.whyLeader(leader, term);
      if (leader !== undefined) this.leaderChanges += 1;
      this.lastLeader = leader ?? this.lastLeader;
      this.leadership = { leader, term, since: Math.floor(this.world.time()), ...why };
      if (this.leaders.push(this.leadership) > MAX_KEPT) this.leaders.shift();
    }
    if (
      !sameNames(voters, before.voters) ||
      !sameNames(learners, before.learners) ||
      !sameNames(outgoing, outgoingIn(before))
    )
      this.add({
        level: 'info',
        event: 'members',
        voters,
        learners,
        outgoing,
        reason: memberChanges(before, view),
      });
  }

  /** Adopts a leader's own account of its election, which other servers cannot observe. */
  learn(told: Leadership): void {
    const isSame = ({ leader, term, cause }: Leadership): boolean =>
      cause === 'unknown' && leader === told.leader && term === told.term;
    if (isSame(this.leadership)) this.leadership = told;
    const n = this.leaders.findIndex(isSame);
    if (n >= 0) this.leaders[n] = told;
  }

  private seeLoading(index: number): void {
    const since = this.loadingSince;
    const now = this.world.now();
    this.loadingSince = since === undefined ? now : undefined;
    if (since === undefined)
      return this.add({
        level: 'info',
        event: 'snapshot-loading',
        index,
        reason: 'the state in memory is older than the snapshot',
      });
    const seconds = Math.round(now - since) / 1000;
    this.add({
      level: 'info',
      event: 'snapshot-loaded',
      index,
      seconds,
      reason: 'the server applies entries again',
    });
  }

  private add(event: ServerEvent): void {
    if (this.events.push({ ...event, time: new Date(this.world.time()).toISOString() }) > MAX_KEPT)
      this.events.shift();
  }

  private recentClue(): Clue | undefined {
    return this.clue !== undefined && this.world.now() < this.clue.until ? this.clue : undefined;
  }

  private whyLeader(leader: string, term: number): Why {
    const { self, lastLeader } = this;
    const clue = this.recentClue();
    if (clue !== undefined && term > clue.term) {
      this.clue = undefined;
      if ((clue.successor ?? self) === leader) return { cause: clue.cause, reason: clue.reason };
    }
    if (leader !== self)
      return {
        cause: 'unknown',
        reason: `${leader} appears to lead, but has not told this server why`,
      };
    if (lastLeader === undefined)
      return { cause: 'timeout', reason: `${self} found no leader after its start` };
    if (lastLeader !== self)
      return {
        cause: 'timeout',
        reason: `${self} heard nothing from ${lastLeader} for an election timeout`,
      };
    if (this.leadership.cause === 'lost-quorum' && this.leadership.leader === undefined)
      return {
        cause: 'timeout',
        reason: `${self} had lost its quorum, and no other server took over`,
      };
    return { cause: 'new-ballot', reason: `${self} was the last leader, and was elected again` };
  }

  private whyNone({ term, voters }: View): Why {
    const { self, leadership } = this;
    const clue = this.recentClue();
    if (clue !== undefined) return { cause: clue.cause, reason: clue.reason };
    if (leadership.leader === self && !voters.includes(self))
      return { cause: 'removed', reason: `${self} is no longer a voter` };
    if (term > leadership.term)
      return { cause: 'election', reason: `an election for term ${term} has begun` };
    if (leadership.leader === self) return { cause: 'unknown', reason: `${self} has stepped down` };
    return {
      cause: 'timeout',
      reason: `${self} heard nothing from ${leadership.leader} for an election timeout`,
    };
  }
}
