import { answer, readRequest } from '../../../client/index.ts';
import { read } from '../../../core/index.ts';
import type { Result } from '../contract/server.ts';
import type { ReplyEnvelope, RequestEnvelope } from '../world/envelope.ts';
import type { World } from '../world/world.ts';
import type { Group } from './group.ts';

/**
 * Takes a consistent cut: the states of all groups at one moment, including every write
 * acknowledged before the request.
 *
 * The server surveys each group's leader for its applied index, and repeats this until two rounds
 * agree. The groups then had exactly these states when the second round began. Leaders pause
 * appends briefly, so that the rounds agree soon. A single group needs only one round
 * (spec/store/ConsistentCuts.tla).
 *
 * No state is transferred. The server applies every entry itself, and keeps its own recent states
 * until it knows which ones it needs.
 */

/** The operation type of a survey request. */
const SURVEY = 'lockstep:survey';

/** Milliseconds until an unanswered survey is repeated, possibly to a new leader. */
const RETRY = 200;
/**
 * Leaders pause appends for this many times the duration of a round, which should cover the next
 * round.
 */
const HOLD_ROUNDS = 3;
const SHORTEST_HOLD = 50;
const LONGEST_HOLD = 2000;
/**
 * Milliseconds allowed for the surveys to agree, and then for this server to catch up with the
 * surveyed indices.
 */
const TIMEOUTS = { survey: 10_000, apply: 60_000 } as const;

export interface CutParts<V> {
  readonly self: string;
  /** A unique client name for the surveys. */
  readonly client: string;
  readonly groups: readonly Pick<
    Group<V, never, never>,
    'status' | 'watch' | 'survey' | 'surveyHere' | 'hold'
  >[];
  readonly world: Pick<World, 'now' | 'after'>;
  readonly send: (to: string, envelope: RequestEnvelope | ReplyEnvelope) => void;
}

/** Receives the applied index of a group's leader. */
type Told = (applied: number) => void;

/** Sends this server's surveys, and answers the surveys of other servers. */
class Surveys<V> {
  private readonly p: CutParts<V>;
  private readonly asked: Map<number, Told> = new Map();
  private serial = 0;

  constructor(p: CutParts<V>) {
    this.p = p;
  }

  /** Surveys the group's leader, if one is known. Returns a function that cancels the survey. */
  ask(group: number, hold: number | undefined, told: Told): () => void {
    const { self, client, groups, send } = this.p;
    const leader = groups[group]?.status().leader;
    if (leader === self) this.survey(group, hold, told);
    if (leader === undefined || leader === self) return () => {};
    this.serial += 1;
    const { serial } = this;
    this.asked.set(serial, told);
    send(leader, {
      kind: 'request',
      group,
      request: readRequest(client, serial, { type: SURVEY, ...(hold !== undefined && { hold }) }),
    });
    return () => void this.asked.delete(serial);
  }

  /** Handles the request if it is a survey, and returns whether it was. */
  request(from: string, { group, request }: RequestEnvelope): boolean {
    if (request.type !== 'ReadRequest' || read.peek(request.op, 'type') !== SURVEY) return false;
    const { client, serial, op } = request;
    const tell: Told = (applied) =>
      this.p.send(from, { kind: 'reply', group, reply: answer(client, serial, applied) });
    this.survey(group, read.index(read.peek(op, 'hold')), tell);
    return true;
  }

  /** Handles the reply if it answers a survey, and returns whether it did. */
  reply({ reply }: ReplyEnvelope): boolean {
    if (reply.client !== this.p.client) return false;
    const applied = reply.type === 'Answer' ? read.index(reply.response) : undefined;
    if (reply.type === 'Answer' && applied !== undefined) this.asked.get(reply.serial)?.(applied);
    return true;
  }

  private survey(n: number, hold: number | undefined, told: Told): void {
    const group = this.p.groups[n];
    if (hold !== undefined) group?.hold(Math.min(hold, LONGEST_HOLD));
    group?.survey(told);
  }
}

const NO_MOMENT = 'no server led each group in time';
const TOO_FAR_BEHIND = 'this server is too far behind the others: ask another one';

type Done<V> = (result: Result<readonly V[]>) => void;

/**
 * One round of surveys. `places` holds each leader's applied index, once that leader has answered.
 */
interface Round {
  readonly begun: number;
  readonly places: (number | undefined)[];
}

/** A cut in progress. */
class Cut<V> {
  private readonly p: CutParts<V>;
  private readonly surveys: Surveys<V>;
  private readonly done: Done<V>;
  private deadline: number;
  private hold: number;
  private round: Round = { begun: 0, places: [] };
  private before: Round | undefined;
  /** Cleanup functions to call when the cut ends. */
  private endings: (() => void)[] = [];
  private cancelTick = (): void => {};
  /**
   * Each group's local states by applied index. They are kept until the wanted indices are known.
   */
  private history: readonly Map<number, V>[] = [];
  private wanted: readonly number[] | undefined;
  private readonly missing: Set<number> = new Set();
  private readonly values: V[] = [];

  constructor(p: CutParts<V>, surveys: Surveys<V>, done: Done<V>) {
    [this.p, this.surveys, this.done] = [p, surveys, done];
    this.deadline = p.world.now() + TIMEOUTS.survey;
    this.hold = p.groups.length === 1 ? 0 : SHORTEST_HOLD;
    this.begin();
    this.tick();
  }

  end(result: Result<readonly V[]>): void {
    this.cancelTick();
    for (const end of this.endings.splice(0)) end();
    this.done(result);
  }

  private begin(): void {
    const { groups } = this.p;
    for (const end of this.endings.splice(0)) end();
    this.wanted = undefined;
    this.before = undefined;
    this.round = this.newRound();
    this.missing.clear();
    this.history = groups.map(() => new Map());
    this.endings = groups.map((group, n) =>
      group.watch((applied, value) => this.see(n, applied, value)),
    );
  }

  /** Repeats the unanswered surveys, whose groups may have new leaders by now. */
  private tick(): void {
    const { world } = this.p;
    if (world.now() >= this.deadline)
      return this.end({
        type: 'timeout',
        message: this.wanted === undefined ? NO_MOMENT : TOO_FAR_BEHIND,
      });
    if (this.wanted === undefined) this.ask();
    this.cancelTick = world.after(RETRY, () => this.tick());
  }

  private ask(): void {
    const { round, hold } = this;
    for (const [n, place] of round.places.entries())
      if (place === undefined)
        this.endings.push(this.surveys.ask(n, hold, (applied) => this.told(round, n, applied)));
  }

  private told(round: Round, group: number, applied: number): void {
    if (round !== this.round || this.wanted !== undefined) return;
    round.places[group] ??= applied;
    const { places, begun } = round;
    if (!read.all(places)) return;
    if (places.length === 1 || places.every((place, n) => place === this.before?.places[n]))
      return this.want(places);
    const now = this.p.world.now();
    this.hold = Math.max(SHORTEST_HOLD, HOLD_ROUNDS * (now - begun));
    [this.before, this.round] = [round, this.newRound()];
    this.ask();
  }

  private newRound(): Round {
    return { begun: this.p.world.now(), places: this.p.groups.map(() => undefined) };
  }

  /** Records the agreed indices, and lets the leaders append again. */
  private want(places: readonly number[]): void {
    this.wanted = places;
    this.deadline = this.p.world.now() + TIMEOUTS.apply;
    for (const n of places.keys()) {
      this.missing.add(n);
      if (this.hold > 0) this.surveys.ask(n, 0, () => {})();
    }
    for (const [n, states] of this.history.entries()) {
      const known = [...states];
      states.clear();
      for (const [applied, value] of known) this.see(n, applied, value);
    }
  }

  private see(group: number, applied: number, value: V): void {
    const place = this.wanted?.[group];
    if (place === undefined) this.history[group]?.set(applied, value);
    else if (applied >= place && this.missing.delete(group)) {
      // A snapshot made this server skip the wanted state, so the cut starts over.
      if (applied > place) {
        this.begin();
        return this.ask();
      }
      this.values[group] = value;
      if (this.missing.size === 0) this.end({ type: 'done', response: this.values });
    }
  }
}

/**
 * A linearizable read of one group's whole state. Without follower reads, the leader reads its
 * applied index, and this server waits for it.
 */
class Look<V> {
  private readonly done: (result: Result<V>) => void;
  private readonly endings: (() => void)[] = [];
  /** The index that this server must apply before it answers. */
  private wanted: number | undefined;
  private latest: { readonly applied: number; readonly value: V } | undefined;
  private hasEnded = false;

  constructor(
    { world, groups }: CutParts<V>,
    surveys: Surveys<V>,
    group: number,
    done: (result: Result<V>) => void,
  ) {
    this.done = done;
    const deadline = world.now() + TIMEOUTS.survey;
    const own = groups[group];
    const told: Told = (applied) => this.want(applied);
    const ask = (): void => {
      if (world.now() >= deadline)
        return this.end({
          type: 'timeout',
          message: this.wanted === undefined ? NO_MOMENT : TOO_FAR_BEHIND,
        });
      if (this.wanted === undefined)
        this.endings.push(own?.surveyHere(told) ?? surveys.ask(group, undefined, told));
      this.endings.push(world.after(RETRY, ask));
    };
    if (own !== undefined)
      this.endings.push(own.watch((applied, value) => this.see(applied, value)));
    ask();
  }

  end(result: Result<V>): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    for (const end of this.endings.splice(0)) end();
    this.done(result);
  }

  private want(applied: number): void {
    this.wanted ??= applied;
    if (this.latest !== undefined) this.see(this.latest.applied, this.latest.value);
  }

  private see(applied: number, value: V): void {
    this.latest = { applied, value };
    if (this.wanted !== undefined && applied >= this.wanted)
      this.end({ type: 'done', response: value });
  }
}

/** Manages this server's cuts, and answers surveys for the cuts of other servers. */
export class Cuts<V> {
  readonly surveys: Surveys<V>;
  private readonly p: CutParts<V>;
  private readonly open: Set<{ end(result: Result<never>): void }> = new Set();

  constructor(p: CutParts<V>) {
    this.p = p;
    this.surveys = new Surveys(p);
  }

  get isIdle(): boolean {
    return this.open.size === 0;
  }

  take(done: Done<V>): void {
    const cut = new Cut<V>(this.p, this.surveys, (result) => {
      this.open.delete(cut);
      done(result);
    });
    this.open.add(cut);
  }

  look(group: number, done: (result: Result<V>) => void): void {
    const look = new Look<V>(this.p, this.surveys, group, (result) => {
      this.open.delete(look);
      done(result);
    });
    this.open.add(look);
  }

  stop(message: string): void {
    for (const cut of this.open) cut.end({ type: 'stopped', message });
  }
}
