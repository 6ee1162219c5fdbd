import { read } from '../../../core/index.ts';
import type { View } from '../../../replica/contract/runnable.ts';
import { membersOf } from '../../../replica/elections.ts';
import type { Replica } from '../../../replica/replica.ts';
import type { Settings } from '../contract/server.ts';
import { withFields } from '../world/fields.ts';
import type { PeerMessage, Send } from '../world/messages.ts';
import type { World } from '../world/world.ts';

/**
 * Asks the leader of each group which log format all its members support (LaggingUpgrades!Confirm).
 * A server's own list of members is not enough, because it may lag.
 */

export interface CensusGroup {
  readonly loop: { readonly view: View };
  readonly replica: Pick<Replica, 'whyUnsettled'>;
  survey(tell: () => void): void;
}

interface CensusParts {
  readonly settings: Pick<Settings, 'self' | 'heartbeat' | 'election'>;
  readonly world: Pick<World, 'now'>;
  readonly groups: () => readonly CensusGroup[];
  /** The newest format that all these servers have announced, or 0. */
  readonly announcedBy: (servers: readonly string[]) => number;
  readonly send: Send;
}

const readAnswer = withFields({ group: read.index, format: read.index });

export class Census {
  private readonly p: CensusParts;
  /**
   * The latest answer for each group. It expires after an election timeout, because an old server
   * may be added meanwhile.
   */
  private readonly answers: Map<number, { readonly format: number; readonly until: number }> =
    new Map();
  private nextAt = Number.NEGATIVE_INFINITY;

  constructor(p: CensusParts) {
    this.p = p;
  }

  /** The newest format that the leaders of all groups have confirmed, or 0. */
  get confirmed(): number {
    const now = this.p.world.now();
    const answers = this.p.groups().map((_, n) => this.answers.get(n));
    return Math.min(
      ...answers.map((answer) => (answer !== undefined && now < answer.until ? answer.format : 0)),
    );
  }

  /** Asks these servers, at most once per heartbeat. Only leaders answer. */
  ask(servers: Iterable<string>): void {
    const { world, settings } = this.p;
    if (world.now() < this.nextAt) return;
    this.nextAt = world.now() + settings.heartbeat;
    for (const to of servers) this.send(to, 'question');
  }

  /** Returns true if the message is a question or an answer. */
  heard(from: string, message: PeerMessage): boolean {
    if (message.kind !== 'census') return false;
    const { groups, world, settings } = this.p;
    const answer = readAnswer(message.census);
    if (answer === undefined)
      for (const [n, group] of groups().entries()) this.confirm(from, n, group);
    else
      this.answers.set(answer.group, {
        format: answer.format,
        until: world.now() + settings.election,
      });
    return true;
  }

  /**
   * The format is taken before the read, because a read shows only that this server led when the
   * read began.
   */
  private confirm(to: string, n: number, group: CensusGroup): void {
    const { view } = group.loop;
    if (view.role !== 'leader' || group.replica.whyUnsettled() !== undefined) return;
    const format = this.p.announcedBy(membersOf(view));
    group.survey(() => {
      if (group.loop.view.term === view.term) this.send(to, { group: n, format });
    });
  }

  private send(to: string, census: 'question' | ReturnType<typeof readAnswer>): void {
    const message: PeerMessage = { kind: 'census', census };
    if (to === this.p.settings.self) this.heard(to, message);
    else this.p.send(to, message);
  }
}
