import { read } from '../../../core/index.ts';
import type { GroupStatus, Settings } from '../contract/server.ts';
import { withFields } from '../world/fields.ts';
import type { PeerMessage, Send } from '../world/messages.ts';
import type { World } from '../world/world.ts';

/**
 * Every server tells every other how far it is, a few times a second. Reports do not take part in
 * consensus.
 */

/** A server's progress in one group. */
type Position = Pick<GroupStatus, 'commit' | 'applied'>;

/** Another server's latest report. */
export interface Report {
  /** When it arrived, by `World.now`. */
  readonly at: number;
  readonly groups: readonly Position[];
  /** See `GroupClock.ahead`. */
  readonly clockAhead: number;
}

/** A report is sent with one of this many heartbeats. */
const BEATS = 3;

const readPositions = read.list(withFields({ commit: read.index, applied: read.index }));

interface ReportParts {
  readonly world: Pick<World, 'now'>;
  /** The servers to report to. */
  readonly others: () => readonly string[];
  readonly positions: () => readonly Position[];
  readonly clockAhead: () => number;
  readonly send: Send;
}

export class Reports {
  private readonly p: ReportParts;
  private readonly latest: Map<string, Report> = new Map();
  /**
   * The servers that have reported since this one did. They get an answer, because a new member
   * does not know yet who the others are.
   */
  private readonly callers: Set<string> = new Set();
  private beats = 0;

  constructor(p: ReportParts) {
    this.p = p;
  }

  /** Returns `undefined` if the server has sent no report since this one started. */
  of(server: string): Report | undefined {
    return this.latest.get(server);
  }

  /**
   * Whether the server's latest report arrived within the time of two reports, or within an
   * election timeout if that is longer.
   */
  isRecent(
    server: string,
    { heartbeat, election }: Pick<Settings, 'heartbeat' | 'election'>,
  ): boolean {
    const report = this.of(server);
    return (
      report !== undefined &&
      this.p.world.now() - report.at < Math.max(election, 2 * BEATS * heartbeat)
    );
  }

  /** See `GroupClock.ahead`. */
  get clockAhead(): number {
    return this.p.clockAhead();
  }

  /** Call it with each heartbeat. */
  beat(): void {
    if (this.beats++ % BEATS > 0) return;
    const groups = this.p.positions();
    const others = this.p.others();
    const { clockAhead } = this;
    for (const to of new Set([...others, ...this.callers])) {
      const report = {
        groups,
        ...(clockAhead !== 0 && { clockAhead }),
        ...(!others.includes(to) && { isAnswer: true }),
      };
      this.p.send(to, { kind: 'report', report });
    }
    this.callers.clear();
  }

  /** Returns true if the message is a report. */
  heard(from: string, message: PeerMessage): boolean {
    if (message.kind !== 'report') return false;
    const groups = readPositions(read.peek(message.report, 'groups'));
    if (groups === undefined) return false;
    const ahead = read.peek(message.report, 'clockAhead');
    const clockAhead = typeof ahead === 'number' ? ahead : 0;
    this.latest.set(from, { at: this.p.world.now(), groups, clockAhead });
    if (read.peek(message.report, 'isAnswer') !== true) this.callers.add(from);
    return true;
  }
}
