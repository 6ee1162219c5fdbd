import { propertiesOf } from '../../../src/core/assert.ts';
import { read } from '../../../src/core/index.ts';
import type { Envelope } from '../../../src/node/server/world/envelope.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { Random } from '../../../src/replica/random.ts';
import { getOrCompute } from '../../support/index.ts';
import { anyOf, type Cluster } from './cluster.ts';

/**
 * The faults `hold` and `replay`, which deliver messages when they are most likely to be
 * misunderstood. They know no protocol, and only delay or duplicate messages that were sent over a
 * working link.
 */

/** The messages from one server to another. */
interface Link {
  readonly from: string;
  readonly to: string;
  /** Earlier messages, by their type. */
  readonly sent: Map<string, Envelope[]>;
  /** The type of the last message, until the receiver has sent one back. */
  asked: string | undefined;
  /**
   * For each type of message in the other direction, the type with which this link last replied.
   */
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
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly links: Map<string, Link> = new Map();
  private isOver = false;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.random = cluster.random('old messages');
  }

  /** Wraps a server's way of sending. */
  sender(self: string, send: World['send']): World['send'] {
    const { hold, replay } = this.cluster.mix.messages;
    if (hold === 0 && replay === 0) return send;
    return (to, envelopes) => {
      const { machines } = this.cluster;
      if (this.isOver) return send(to, envelopes);
      const link = this.link(self, to);
      const isCut = machines.network.isCut(self, to);
      if (replay > 0) for (const e of envelopes) this.leaves(link, e, isCut);
      if (!isCut && link.held !== undefined && machines.now < link.held.until)
        link.held.envelopes.push(...envelopes);
      else send(to, envelopes);
    };
  }

  elected(leader: string): void {
    const { machines, mix, happened } = this.cluster;
    if (this.isOver) return;
    for (const link of this.links.values()) {
      const { from, to, held } = link;
      const isOwn = from === leader || to === leader;
      if (held !== undefined) {
        held.elections -= 1;
        if (held.elections <= 0 && isOwn) this.release(link);
      } else if (isOwn && this.random.chance(mix.messages.hold)) {
        const until = machines.now + mix.server.election * this.random.between(0.1, 1.5);
        link.held = { envelopes: [], until, elections: 1 + this.random.below(3) };
        happened(
          'hold',
          `messages from ${from} to ${to} are held for ${link.held.elections} or more elections`,
          () => link.held === undefined,
        );
      }
      if (isOwn && this.random.chance(2 * mix.messages.replay)) this.burst(link);
    }
  }

  end(): void {
    this.isOver = true;
    for (const link of this.links.values()) this.release(link);
  }

  private link(from: string, to: string): Link {
    const unused = (): Link => ({
      from,
      to,
      sent: new Map(),
      asked: undefined,
      replies: new Map(),
      held: undefined,
    });
    return getOrCompute(this.links, `${from}>${to}`, unused);
  }

  private release(link: Link): void {
    const { machines, settings } = this.cluster;
    const spread = settings.election * this.random.next() ** 3;
    for (const e of link.held?.envelopes ?? [])
      machines.deliver(link.from, link.to, JSON.stringify([e]), this.random.between(0, spread));
    link.held = undefined;
  }

  private leaves(link: Link, e: Envelope, isCut: boolean): void {
    const { replay } = this.cluster.mix.messages;
    const body = bodyOf(e);
    if (body === undefined) return;
    const type = String(read.peek(body, 'type'));
    const back = this.link(link.to, link.from);
    const kept = link.sent.get(type) ?? [];
    // Rare requests, such as those for votes, get more than their share.
    const share = kept.length < RARE ? 2 * replay : replay / 8;
    // A server that is cut off gets no true reply, so an old one has its full effect.
    if (this.random.chance(isCut ? 0.7 : share)) this.mimicReply(back, type, body);
    if (isCut) return;
    if (back.asked !== undefined) link.replies.set(back.asked, type);
    [link.asked, back.asked] = [type, undefined];
    link.sent.set(type, kept);
    kept[kept.length < MAX_KEPT ? kept.length : this.random.below(MAX_KEPT)] = e;
  }

  /** Repeats the old message that looks most like a reply to this one. */
  private mimicReply(back: Link, type: string, body: unknown): void {
    const usual = this.random.chance(0.6) ? back.sent.get(back.replies.get(type) ?? '') : undefined;
    const all = [...back.sent].flatMap(([other, kept]) => (other === type ? [] : [kept]));
    const candidates =
      usual ?? (this.random.chance(0.3) ? (anyOf(all, this.random) ?? []) : all.flat());
    const numbers = Object.entries(propertiesOf(body)).filter(
      ([, value]) => typeof value === 'number',
    );
    const scores = candidates.map((e) => likeness(numbers, e));
    const best = Math.max(...scores);
    const closest = candidates.filter((_, n) => scores[n] === best);
    const chosen = anyOf(closest, this.random);
    if (chosen !== undefined) this.repeat(back, chosen, 10 * this.random.next() ** 3);
  }

  /** Repeats several old messages of a frequent type, and single ones of the other types. */
  private burst(link: Link): void {
    const { election } = this.cluster.settings;
    const byFrequency = [...link.sent.values()].flatMap((same) => same.map(() => same));
    const kept = anyOf(byFrequency, this.random) ?? [];
    const singles = [...link.sent.values()].flatMap((same) =>
      this.random.chance(0.5) ? (anyOf(same, this.random) ?? []) : [],
    );
    for (const e of singles) this.repeat(link, e, this.random.between(0, election));
    for (const e of kept)
      if (this.random.chance(BURST / kept.length))
        this.repeat(link, e, (election / 4) * this.random.next() ** 2);
  }

  private repeat({ from, to }: Link, e: Envelope, delay: number): void {
    const { machines, happened } = this.cluster;
    happened(
      'replay',
      `an old ${read.peek(bodyOf(e), 'type')} from ${from} to ${to} is repeated`,
      machines.hasPassed(delay),
    );
    machines.deliver(from, to, JSON.stringify([e]), delay);
  }
}
