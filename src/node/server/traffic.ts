/**
 * Puts a server's envelopes through its `Links`, which all of its groups share. It sits between the
 * server and TCP or the simulated network.
 */
import type { Payload } from '../../replica/contract/runnable.ts';
import { Links, type LinksOptions } from '../../replica/links/links.ts';
import type { Loop } from '../../replica/loop.ts';
import type { Replica } from '../../replica/replica.ts';
import {
  decodeEnvelopes,
  type Envelope,
  hasSignalKind,
  NO_GROUP,
  type WireItem,
} from './world/envelope.ts';
import type { Cancel, World } from './world/world.ts';

interface Group {
  readonly loop: Pick<Loop<unknown>, 'delayed' | 'view'>;
  readonly replica: Replica;
  readonly snapshots: { postpone(): void };
}

export interface TrafficOptions
  extends Pick<LinksOptions<Envelope>, 'sizes' | 'election' | 'isConnected' | 'transmit'> {
  /** Differs at each start of the server. */
  readonly run: string;
  readonly world: Pick<World, 'now' | 'after'>;
  readonly groups: readonly Group[];
  deliver(from: string, envelopes: readonly Envelope[]): void;
}

type Request = Extract<Envelope, { kind: 'request' }>['request'];
type Command = Exclude<Request, { type: 'RegisterRequest' | 'ReadRequest' }>;

function isCommand(request: Request): request is Command {
  return request.type !== 'RegisterRequest' && request.type !== 'ReadRequest';
}

/** The shortest timer, in milliseconds. */
const MIN_DELAY = 0.1;

export class Traffic {
  private readonly options: TrafficOptions;
  private readonly links: Links<Envelope>;
  /** For each group, the entry whose commit is being timed. */
  private readonly watched: Map<Group, { readonly index: number; readonly since: number }> =
    new Map();
  private cancelTick: Cancel | undefined;
  private nextProbe: { readonly at: number; readonly cancel: Cancel } | undefined;
  private isClosed = false;

  constructor(options: TrafficOptions) {
    this.options = options;
    this.links = new Links<Envelope>({
      ...options,
      now: () => options.world.now(),
      originOf: () => options.run,
      payloadOf: (envelope) => {
        const payload = this.payloadOf(envelope);
        return (
          payload && {
            name: `${envelope.kind} ${envelope.group} ${payload.name}`,
            heldUntil: payload.heldUntil,
          }
        );
      },
      isForwarded: (envelope) => envelope.kind === 'request' && isCommand(envelope.request),
      delayed: (peer, delay) => {
        for (const { loop } of options.groups) loop.delayed(peer, delay);
      },
    });
  }

  send(to: string, envelopes: readonly Envelope[]): void {
    this.links.send(to, envelopes);
    this.tickLater();
    this.probeLater();
  }

  receive(from: string, items: readonly WireItem[]): void {
    const envelopes: Envelope[] = [];
    for (const item of items) {
      if (hasSignalKind(item))
        for (const envelope of decodeEnvelopes(this.links.receive(from, item)) ?? [])
          envelopes.push(envelope);
      else envelopes.push(item);
    }
    if (envelopes.some(({ kind, group }) => kind === 'refusal' && group !== NO_GROUP))
      this.links.refusedBy(from);
    if (envelopes.length > 0) this.options.deliver(from, envelopes);
    this.tickLater();
    this.probeLater();
  }

  close(): void {
    this.isClosed = true;
    this.cancelTick?.();
    this.nextProbe?.cancel();
  }

  private payloadOf(envelope: Envelope): Payload | undefined {
    switch (envelope.kind) {
      case 'protocol':
      case 'offer':
        return this.options.groups[envelope.group]?.replica.payloadOf(envelope.m);
      case 'chunk':
        return { name: envelope.name, heldUntil: 'handled' };
      case 'request': {
        const { request } = envelope;
        if (isCommand(request))
          return {
            name: `${request.client} ${request.session} ${request.serial}`,
            heldUntil: 'committed',
          };
        return request.type === 'ReadRequest'
          ? { name: `${request.client} ${request.serial}`, heldUntil: 'handled' }
          : undefined;
      }
      case 'reply': {
        const { reply } = envelope;
        return reply.type === 'Answer'
          ? { name: `${reply.client} ${reply.serial}`, heldUntil: 'handled' }
          : undefined;
      }
      default:
        return undefined;
    }
  }

  private tick(): void {
    const { groups, election } = this.options;
    if (this.links.hasBacklog) for (const { snapshots } of groups) snapshots.postpone();
    const waits = groups.map((group) => this.measureCommitWait(group));
    this.links.tick(waits.some((wait) => wait >= election / 2));
  }

  /**
   * Returns how long the watched entry has been uncommitted. Once it is committed, the log's last
   * entry is watched.
   */
  private measureCommitWait(group: Group): number {
    const { commit, last } = group.loop.view;
    const now = this.options.world.now();
    const watched = this.watched.get(group);
    if (watched !== undefined && commit < watched.index && watched.index <= last)
      return now - watched.since;
    this.watched.set(group, { index: last, since: now });
    return 0;
  }

  private probeLater(): void {
    const at = this.links.probeAt;
    if (at >= (this.nextProbe?.at ?? Number.POSITIVE_INFINITY) || this.isClosed) return;
    const { world } = this.options;
    this.nextProbe?.cancel();
    // A timer may fire slightly early, and must not be set again for the same moment.
    const cancel = world.after(Math.max(MIN_DELAY, at - world.now()), () => {
      this.nextProbe = undefined;
      this.links.probe();
      this.probeLater();
    });
    this.nextProbe = { at, cancel };
  }

  private tickLater(): void {
    if (this.cancelTick !== undefined || this.isClosed || !this.links.needsTick) return;
    this.cancelTick = this.options.world.after(this.links.period, () => {
      this.cancelTick = undefined;
      this.tick();
      this.tickLater();
    });
  }
}
