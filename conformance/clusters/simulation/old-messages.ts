import { read } from '../../../src/core/index.ts';
import type { Machines } from '../../../src/node/server/simulation/machines.ts';
import type { Envelope } from '../../../src/node/server/world/envelope.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Random } from '../../../src/replica/random.ts';
import { anyOf, type Happened } from './cluster.ts';
import type { Node } from './servers.ts';
import { propertiesOf } from '../../../src/core/assert.ts';

/**
 * The faults `hold` and `replay`, which deliver messages when they are most likely to be misunderstood. They know no protocol, and only delay or
 * duplicate messages that were sent over a working link.
 */

interface Parts {
  readonly machines: Machines<Node>;
  readonly random: Random;
  /** The election timeout, in milliseconds. */
  readonly election: number;
  /** The probability that a link is held after an election. */
  readonly hold: number;
  /** The probability that a request gets a copy of an old reply. */
  readonly replay: number;
  readonly happened: Happened;
}

/** The messages from one server to another. */
interface Link {
  readonly from: string;
  readonly to: string;
  /** Earlier messages, by their type. */
  readonly sent: Map<string, Envelope[]>;
  /** The type of the last message, until the receiver has sent one back. */
  asked: string | undefined;
  /** For each type of message in the other direction, the type with which this link last replied. */
  readonly replies: Map<string, string>;
  /** The messages that are held, and the number of elections that they wait for. */
  held: { readonly envelopes: Envelope[]; readonly until: number; elections: number } | undefined;
}

/** The number of messages of one type that a link remembers. */
const MAX_KEPT = 64;
/** A type of message is rare until a link has sent this many. */
const RARE = 8;
/** The number of old messages that each link of a new leader may repeat. */
const BURST = 12;

function bodyOf(e: Envelope): unknown {
  if (e.kind === 'request') return e.request;
  return e.kind === 'reply' ? e.reply : 'm' in e ? e.m : undefined;
}

/** Counts the numbers, such as terms, rounds and indices, that two messages have in common. */
function likeness(numbers: readonly (readonly [string, unknown])[], other: Envelope): number {
  const body = bodyOf(other);
  return numbers.reduce((sum, [name, value]) => sum + Number(read.peek(body, name) === value), 0);
}

export class OldMessages {
  private readonly p: Parts;
  private readonly links: Map<string, Link> = new Map();
  private isOver = false;

  constructor(p: Parts) {
    this.p = p;
  }

  /** Wraps a server's way of sending. */
  sender(self: string, send: World['send']): World['send'] {
    if (this.p.hold === 0 && this.p.replay === 0) return send;
    return (to, envelopes) => {
      const { machines, replay } = this.p;
      if (this.isOver) return send(to, envelopes);
      const [link, isCut] = [this.link(self, to), machines.network.isCut(self, to)];
      if (replay > 0) for (const e of envelopes) this.leaves(link, e, isCut);
      if (!isCut && link.held !== undefined && machines.now < link.held.until) link.held.envelopes.push(...envelopes);
      else send(to, envelopes);
    };
  }

  elected(leader: string): void {
    const { machines, random, election, hold, replay, happened } = this.p;
    if (this.isOver) return;
    for (const link of this.links.values()) {
      const { from, to, held } = link;
      const isOwn = from === leader || to === leader;
      if (held !== undefined) {
        held.elections -= 1;
        if (held.elections <= 0 && isOwn) this.release(link);
      } else if (isOwn && random.chance(hold)) {
        link.held = { envelopes: [], until: machines.now + election * random.between(0.1, 1.5), elections: 1 + random.below(3) };
        happened(
          'hold',
          `messages from ${from} to ${to} are held for ${link.held.elections} or more elections`,
          () => link.held === undefined,
        );
      }
      if (isOwn && random.chance(2 * replay)) this.burst(link);
    }
  }

  end(): void {
    this.isOver = true;
    for (const link of this.links.values()) this.release(link);
  }

  private link(from: string, to: string): Link {
    const key = `${from}>${to}`;
    const link = this.links.get(key) ?? { from, to, sent: new Map(), asked: undefined, replies: new Map(), held: undefined };
    this.links.set(key, link);
    return link;
  }

  private release(link: Link): void {
    const { machines, random, election } = this.p;
    const spread = election * random.next() ** 3;
    for (const e of link.held?.envelopes ?? []) machines.deliver(link.from, link.to, JSON.stringify([e]), random.between(0, spread));
    link.held = undefined;
  }

  private leaves(link: Link, e: Envelope, isCut: boolean): void {
    const { random, replay } = this.p;
    const body = bodyOf(e);
    if (body === undefined) return;
    const [type, back] = [String(read.peek(body, 'type')), this.link(link.to, link.from)];
    const kept = link.sent.get(type) ?? [];
    // A server that is cut off gets no true reply, so an old one has its full effect. Rare requests, such as those for votes, get more than their share.
    if (random.chance(isCut ? 0.7 : kept.length < RARE ? 2 * replay : replay / 8)) this.mimicReply(back, type, body);
    if (isCut) return;
    if (back.asked !== undefined) link.replies.set(back.asked, type);
    [link.asked, back.asked] = [type, undefined];
    link.sent.set(type, kept);
    kept[kept.length < MAX_KEPT ? kept.length : random.below(MAX_KEPT)] = e;
  }

  /** Repeats the old message that looks most like a reply to this one. */
  private mimicReply(back: Link, type: string, body: unknown): void {
    const { random } = this.p;
    const usual = random.chance(0.6) ? back.sent.get(back.replies.get(type) ?? '') : undefined;
    const all = [...back.sent].flatMap(([other, kept]) => (other === type ? [] : [kept]));
    const candidates = usual ?? (random.chance(0.3) ? (anyOf(all, random) ?? []) : all.flat());
    const numbers = Object.entries(propertiesOf(body)).filter(([, value]) => typeof value === 'number');
    const scores = candidates.map((e) => likeness(numbers, e));
    const best = Math.max(...scores);
    const chosen = anyOf(
      candidates.filter((_, n) => scores[n] === best),
      random,
    );
    if (chosen !== undefined) this.repeat(back, chosen, 10 * random.next() ** 3);
  }

  /** Repeats several old messages of a frequent type, and single ones of the other types. */
  private burst(link: Link): void {
    const { random, election } = this.p;
    const kept =
      anyOf(
        [...link.sent.values()].flatMap((same) => same.map(() => same)),
        random,
      ) ?? [];
    const singles = [...link.sent.values()].flatMap((same) => (random.chance(0.5) ? (anyOf(same, random) ?? []) : []));
    for (const e of singles) this.repeat(link, e, random.between(0, election));
    for (const e of kept) if (random.chance(BURST / kept.length)) this.repeat(link, e, (election / 4) * random.next() ** 2);
  }

  private repeat({ from, to }: Link, e: Envelope, delay: number): void {
    this.p.happened('replay', `an old ${read.peek(bodyOf(e), 'type')} from ${from} to ${to} is repeated`, this.p.machines.hasPassed(delay));
    this.p.machines.deliver(from, to, JSON.stringify([e]), delay);
  }
}
