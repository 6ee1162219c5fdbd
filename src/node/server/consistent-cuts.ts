import { answer, readRequest } from '../../client/index.ts';
import { read } from '../../core/index.ts';
import type { Group } from './group.ts';
import type { Result } from './server.ts';
import type { ReplyEnvelope, RequestEnvelope } from './world/envelope.ts';
import type { World } from './world/world.ts';

/**
 * The states of all groups as they were at one moment, with all that was acknowledged before they were asked for. A server asks the leader of
 * each group how far its log is applied, and when all have answered it asks them once more. Where nothing has changed, the groups had just
 * these states when the second round began. So that this happens soon, leaders append nothing for some milliseconds. One group needs one
 * round. Every server has every state sooner or later, and a state never changes: this one keeps those that may be wanted.
 */

/** The type of a survey, which stands where requests have an operation of the application. A server of an older version drops it. */
const SURVEY = 'lockstep:survey';

/** Milliseconds after which a leader that has not answered is asked again, or another one. */
const RETRY = 200;
/** Leaders append nothing for so many times as long as a round takes: until the end of the next one. */
const HOLD_ROUNDS = 3;
const [SHORTEST_HOLD, LONGEST_HOLD] = [50, 2000];
/** Milliseconds in which a moment has to be found, and in which this server has to apply what the groups had then. */
const PATIENCE = { survey: 10_000, apply: 60_000 } as const;

export interface CutParts<V> {
  readonly self: string;
  /** A name that no client has. */
  readonly client: string;
  readonly groups: readonly Pick<Group<V, never, never>, 'status' | 'watch' | 'survey' | 'hold'>[];
  readonly world: Pick<World, 'now' | 'after'>;
  readonly send: (to: string, envelope: RequestEnvelope | ReplyEnvelope) => void;
}

/** Is told how far a group's log is applied at its leader. */
type Told = (applied: number) => void;

/** The surveys that a server asks others for, and is asked for. */
class Surveys<V> {
  private readonly p: CutParts<V>;
  private readonly asked: Map<number, Told> = new Map();
  private serial = 0;

  constructor(p: CutParts<V>) {
    this.p = p;
  }

  /** Asks whoever leads the group, if that is known. @returns what ends the question */
  ask(group: number, hold: number | undefined, told: Told): () => void {
    const { self, client, groups, send } = this.p;
    const leader = groups[group]?.status().leader;
    if (leader === self) this.survey(group, hold, told);
    if (leader === undefined || leader === self) return () => {};
    this.serial += 1;
    const { serial } = this;
    this.asked.set(serial, told);
    send(leader, { kind: 'request', group, request: readRequest(client, serial, { type: SURVEY, ...(hold !== undefined && { hold }) }) });
    return () => void this.asked.delete(serial);
  }

  /** @returns whether the request is for a survey, and not the application's */
  request(from: string, { group, request }: RequestEnvelope): boolean {
    if (request.type !== 'ReadRequest' || read.peek(request.op, 'type') !== SURVEY) return false;
    const { client, serial, op } = request;
    const tell: Told = (applied) => this.p.send(from, { kind: 'reply', group, reply: answer(client, serial, applied) });
    this.survey(group, read.index(read.peek(op, 'hold')), tell);
    return true;
  }

  /** @returns whether the reply is to a question of these */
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

/** How far the log of each group is applied at its leader, as far as that is known. */
interface Round {
  readonly begun: number;
  readonly places: (number | undefined)[];
}

/** One cut, from its beginning to its end. */
class Cut<V> {
  private readonly p: CutParts<V>;
  private readonly surveys: Surveys<V>;
  private readonly done: Done<V>;
  private deadline: number;
  private hold: number;
  private round: Round = { begun: 0, places: [] };
  private before: Round | undefined;
  /** What ends when this does. */
  private endings: (() => void)[] = [];
  private cancelTick = (): void => {};
  /** The states of each group here, by the index of the last entry in them, until it is known which of them are wanted. */
  private history: readonly Map<number, V>[] = [];
  private wanted: readonly number[] | undefined;
  private readonly missing: Set<number> = new Set();
  private readonly values: V[] = [];

  constructor(p: CutParts<V>, surveys: Surveys<V>, done: Done<V>) {
    [this.p, this.surveys, this.done] = [p, surveys, done];
    this.deadline = p.world.now() + PATIENCE.survey;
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
    [this.wanted, this.before, this.round] = [undefined, undefined, this.newRound()];
    this.missing.clear();
    this.history = groups.map(() => new Map());
    this.endings = groups.map((group, n) => group.watch((applied, value) => this.see(n, applied, value)));
  }

  /** Asks those leaders that have not answered, and all others that may lead now. */
  private tick(): void {
    const { world } = this.p;
    if (world.now() >= this.deadline) return this.end({ type: 'timeout', message: this.wanted === undefined ? NO_MOMENT : TOO_FAR_BEHIND });
    if (this.wanted === undefined) this.ask();
    this.cancelTick = world.after(RETRY, () => this.tick());
  }

  private ask(): void {
    const { round, hold } = this;
    for (const [n, place] of round.places.entries())
      if (place === undefined) this.endings.push(this.surveys.ask(n, hold, (applied) => this.told(round, n, applied)));
  }

  private told(round: Round, group: number, applied: number): void {
    if (round !== this.round || this.wanted !== undefined) return;
    round.places[group] ??= applied;
    const { places, begun } = round;
    if (!read.all(places)) return;
    if (places.length === 1 || places.every((place, n) => place === this.before?.places[n])) return this.want(places);
    const now = this.p.world.now();
    this.hold = Math.max(SHORTEST_HOLD, HOLD_ROUNDS * (now - begun));
    [this.before, this.round] = [round, this.newRound()];
    this.ask();
  }

  private newRound(): Round {
    return { begun: this.p.world.now(), places: this.p.groups.map(() => undefined) };
  }

  /** The moment is found; leaders go on. */
  private want(places: readonly number[]): void {
    this.wanted = places;
    this.deadline = this.p.world.now() + PATIENCE.apply;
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
      // It was far behind, and a snapshot has taken it beyond that state.
      if (applied > place) {
        this.begin();
        return this.ask();
      }
      this.values[group] = value;
      if (this.missing.size === 0) this.end({ type: 'done', response: this.values });
    }
  }
}

/** One look at the state of one group here, with all that was acknowledged before it. */
class Look<V> {
  private readonly done: (result: Result<V>) => void;
  private readonly endings: (() => void)[] = [];
  /** What the log has to have applied, and what it has. */
  private wanted: number | undefined;
  private latest: { readonly applied: number; readonly value: V } | undefined;
  private hasEnded = false;

  constructor({ world, groups }: CutParts<V>, surveys: Surveys<V>, group: number, done: (result: Result<V>) => void) {
    this.done = done;
    const deadline = world.now() + PATIENCE.survey;
    const ask = (): void => {
      if (world.now() >= deadline) return this.end({ type: 'timeout', message: this.wanted === undefined ? NO_MOMENT : TOO_FAR_BEHIND });
      if (this.wanted === undefined) this.endings.push(surveys.ask(group, undefined, (applied) => this.want(applied)));
      this.endings.push(world.after(RETRY, ask));
    };
    const own = groups[group];
    if (own !== undefined) this.endings.push(own.watch((applied, value) => this.see(applied, value)));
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
    if (this.wanted !== undefined && applied >= this.wanted) this.end({ type: 'done', response: value });
  }
}

/** The cuts that a server makes, and its part in those of others. */
export class Cuts<V> {
  readonly surveys: Surveys<V>;
  private readonly p: CutParts<V>;
  private readonly open: Set<{ end(result: Result<never>): void }> = new Set();

  constructor(p: CutParts<V>) {
    this.p = p;
    this.surveys = new Surveys(p);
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
