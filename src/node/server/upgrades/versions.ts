import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';
import { membersOf } from '../../../replica/elections.ts';
import { type LogFormats, UnreadableError } from '../contract/application.ts';
import type { FormatStatus, Settings } from '../contract/server.ts';
import type { Admission } from '../requests/gateway.ts';
import type { PeerMessage, Send } from '../world/messages.ts';
import type { Change, Key, World } from '../world/world.ts';
import { Census, type CensusGroup } from './census.ts';

/**
 * Keeps servers of different versions from getting commands that they cannot execute
 * (docs/design/server.md).
 *
 * - Every message announces the newest log format that its sender supports, and the newest one that
 *   the sender has enabled.
 * - A leader enables a format once a census shows that every member supports it, and the other
 *   servers follow. That is durable and final.
 * - A command is refused until its format is enabled.
 * - A server that is not known to support the enabled format gets no protocol messages, so it gets
 *   no entries.
 */

/** The record with the enabled format. */
const RECORD: Key = { group: 0, part: 'meta', index: 1 };

export function isFormatRecord({ group, part, index }: Key): boolean {
  return group === RECORD.group && part === RECORD.part && index === RECORD.index;
}

/**
 * After a start, commands wait this many election timeouts for other servers to answer before they
 * are refused.
 */
const GRACE = 3;

interface VersionParts<V, O> {
  readonly formats: LogFormats<V, O>;
  readonly settings: Settings;
  readonly world: Pick<World, 'now'>;
  /** The record that is on the disk. */
  readonly stored: string | undefined;
  readonly groups: () => readonly (CensusGroup & { readonly machine: { value(): V } })[];
  readonly send: Send;
}

export class Versions<V, O> {
  private readonly p: VersionParts<V, O>;
  /** The newest format of each server that has sent a message. */
  private readonly supported: Map<string, number> = new Map();
  /**
   * The servers that were not heard since the last older member was upgraded or removed. They may
   * have been rolled back before that.
   */
  private unheard: Set<string> = new Set();
  /** The oldest format among the members at the last update. */
  private oldest = Number.POSITIVE_INFINITY;
  private readonly census: Census;
  private enabled = 1;
  private written: number;
  private refusesFrom = Number.POSITIVE_INFINITY;

  /** @throws UnreadableError if the disk has a format that this version does not support */
  constructor(p: VersionParts<V, O>) {
    this.p = p;
    this.census = new Census({ ...p, announcedBy: (servers) => this.announcedBy(servers) });
    this.supported.set(p.settings.self, p.formats.latest);
    const stored = p.stored === undefined ? 1 : read.index(read.peek(parsed(p.stored), 'enabled'));
    if (stored === undefined) throw new UnreadableError('the record of the log format is damaged');
    this.enable(stored);
    this.written = stored;
  }

  /**
   * Updates the sender's known version. Returns true if the message belongs to a census.
   * @throws UnreadableError if the sender has enabled a format that this version does not support
   */
  heard(from: string, message: PeerMessage): boolean {
    // An application without log formats announces none.
    const [latest, enabled] = message.formats ?? [1, 1];
    this.enable(enabled);
    this.supported.set(from, latest);
    this.unheard.delete(from);
    return this.census.heard(from, message);
  }

  /**
   * The latest format that this server knows and the one that it has enabled. Every message
   * carries them.
   */
  get announcement(): Pick<PeerMessage, 'formats'> {
    return { formats: [this.p.formats.latest, this.enabled] };
  }

  /**
   * The enabled format. It is `undefined` for a short time after a start, while the newest format
   * may be about to be enabled.
   */
  get settled(): number | undefined {
    const { formats, world } = this.p;
    const isOpen = this.enabled < formats.latest && world.now() < this.refusesFrom;
    return isOpen && !this.lacking(formats.latest).some((name) => this.supported.has(name))
      ? undefined
      : this.enabled;
  }

  /**
   * Filters the messages for a server. Every protocol tolerates the loss of the filtered messages.
   */
  outgoing(to: string, messages: readonly PeerMessage[]): readonly PeerMessage[] {
    return this.supportOf(to) >= this.enabled
      ? messages
      : messages.filter(({ kind }) => kind !== 'protocol' && kind !== 'offer');
  }

  /**
   * Enables the newest format that the data contains or all members support. The data counts
   * because a data directory from before log formats has no record of its format. Call it at the
   * start and with each heartbeat.
   */
  beat(): void {
    const { formats, groups } = this.p;
    if (this.enabled < formats.latest)
      for (const group of groups()) this.enable(formats.ofValue(group.machine.value()));
    this.update();
  }

  /** Returns the record to write if the enabled format has changed. */
  changes(): readonly Change[] {
    if (this.written === this.enabled) return [];
    this.written = this.enabled;
    return [{ key: RECORD, value: JSON.stringify({ enabled: this.enabled }) }];
  }

  /**
   * A command needs the support of every member. A read needs only that of the leader, which
   * answers it.
   */
  admit(kind: 'command' | 'read', op: O, leader: string): Admission {
    const { formats, world } = this.p;
    const limit = (): number => (kind === 'read' ? this.supportOf(leader) : this.enabled);
    if (limit() >= formats.latest) return 'send';
    const format = formats.of(op);
    if (format > limit()) this.beat();
    if (format <= limit()) return 'send';
    const lacking = kind === 'read' ? [leader] : this.lacking(format);
    if (world.now() < this.refusesFrom || lacking.length === 0) return 'wait';
    const who = `${lacking.join(', ')} ${lacking.length === 1 ? 'is' : 'are'} not known to support`;
    return {
      refusal: `it was not executed: it needs log format ${format}, which ${who}; upgrade every server, or remove those that are gone`,
    };
  }

  status(): FormatStatus {
    const { latest } = this.p.formats;
    return { supported: latest, enabled: this.enabled, lacking: this.lacking(latest) };
  }

  /** Takes the next step of an upgrade, if one is under way. Call it after each turn. */
  update(): void {
    const { formats, settings, world } = this.p;
    if (this.enabled === formats.latest) return;
    const groups = this.p.groups();
    if (groups.some(({ loop }) => loop.view.leader !== undefined))
      this.refusesFrom = Math.min(this.refusesFrom, world.now() + GRACE * settings.election);
    const members = this.members();
    // A server that has not joined yet knows only the initial members.
    if (!members.includes(settings.self) || this.refusesFrom === Number.POSITIVE_INFINITY) return;
    const announced = this.announcedBy(members);
    if (!groups.some(({ loop }) => loop.view.role === 'leader')) return;
    this.enable(Math.min(announced, this.census.confirmed));
    if (announced > this.enabled) this.census.ask(this.servers());
  }

  private announcedBy(servers: readonly string[]): number {
    this.noticeUpgrade();
    return servers.every((name) => this.supported.has(name) && !this.unheard.has(name))
      ? this.supportedBy(servers)
      : 0;
  }

  private noticeUpgrade(): void {
    const { settings, world } = this.p;
    const oldest = this.supportedBy(
      this.members().filter((name) => this.supported.has(name) || world.now() >= this.refusesFrom),
    );
    if (oldest > this.oldest)
      this.unheard = new Set(this.members().filter((name) => name !== settings.self));
    this.oldest = oldest;
  }

  private enable(format: number): void {
    const { latest, noun } = this.p.formats;
    if (format > latest) {
      const own =
        noun === undefined
          ? `this version supports formats up to ${latest}`
          : `this program has ${noun} ${latest}`;
      throw new UnreadableError(`the cluster uses ${noun ?? 'log format'} ${format}, and ${own}`);
    }
    this.enabled = Math.max(this.enabled, format);
  }

  private members(): readonly string[] {
    return [...new Set(this.p.groups().flatMap(({ loop }) => membersOf(loop.view)))];
  }

  private servers(): ReadonlySet<string> {
    return new Set([...this.p.settings.servers, ...this.members()]);
  }

  private lacking(format: number): readonly string[] {
    return this.members().filter(
      (name) => this.supportOf(name) < format || (format > this.enabled && this.unheard.has(name)),
    );
  }

  private supportedBy(servers: readonly string[]): number {
    return Math.min(...servers.map((name) => this.supportOf(name)));
  }

  private supportOf(server: string): number {
    return this.supported.get(server) ?? 1;
  }
}
