import { read } from '../core/index.ts';
import { parsed } from '../core/json.ts';
import type { View } from './contract/runnable.ts';
import { SIZES } from './links/signals.ts';
import {
  type Acceptance,
  type Body,
  type ClusterChange,
  Loop,
  type Message,
  type Refusal,
} from './loop.ts';
import { checkName, whyNoSources } from './names.ts';
import { PROTOCOLS, type ProtocolName, protocolName, withProtocol } from './protocols/index.ts';
import { randomOf } from './random.ts';
import { RawLinks, readBody } from './raw-links.ts';
import { type Change, type Key, type Records, recordsOf } from './records.ts';
import { openReplica } from './replica.ts';
import { createTracer } from './trace/tracer.ts';

/**
 * The low level of the library: one server of a log, for which the caller provides the clock, the
 * storage and the transport.
 */

export interface RawNodeOptions {
  /**
   * The name of this server. A server that has lost its storage should come back under a new
   * name. It may keep its name only if it is removed first, and the assumptions of
   * spec/raft/members.md hold.
   */
  readonly name: string;
  /**
   * The members that the cluster began with. The list is the same on every server, including those
   * that join later, and at every start.
   */
  readonly members: readonly string[];
  /** The same on every server, and at every start. Default: `raft`. */
  readonly protocol?: ProtocolName;
  /** All keys and values in the storage, in any order. Omit it at the first start. */
  readonly stored?: Iterable<readonly [key: string, value: string]>;
  /**
   * With MultiPaxos, list the removed members here, so that the leader can refuse a new name that
   * would share their ballots.
   */
  readonly others?: readonly string[];
  /**
   * Lets this server serve `read` as a follower or learner too. Pull-based Raft does not support
   * this.
   */
  readonly followerReads?: boolean;
  /**
   * For pull-based Raft: the members to pull from instead of the leader, best first
   * (spec/pull-raft/chaining.md).
   */
  readonly syncFrom?: readonly string[];
  /** Milliseconds between a leader's heartbeats. Default: 100. */
  readonly heartbeat?: number;
  /**
   * The election timeout in milliseconds. A server that hears no leader runs for election after 1
   * to 1.5 times this time. Default: 1000.
   */
  readonly election?: number;
  /**
   * This server cuts longer messages into packets of this many characters. Raise it if each
   * message costs your transport time, whatever its length. A packet must cross a link in a third
   * of an election timeout. With `Infinity`, nothing is cut. Default: 32,768. Minimum: 1,024.
   */
  readonly packetSize?: number;
  /**
   * Returns numbers in [0, 1), to spread election timeouts. Default: a sequence seeded with the
   * name.
   */
  readonly random?: () => number;
  /**
   * Gets the lines of a trace log for `lockstep validate`. Append them to one file per server,
   * before `ready` returns.
   */
  readonly trace?: (lines: string) => void;
}

/** The work that a server needs done. Handle the fields in this order, then call `advance`. */
export interface Ready {
  /** These messages may be sent at once. Sending them later is also safe. */
  readonly sendNow: readonly Message[];
  /**
   * Changes to the storage: write all of them or none, in order, and make them durable. A change
   * without a value deletes the key.
   */
  readonly write: readonly { readonly key: string; readonly value?: string }[];
  /** These messages must not be sent before the write is durable. */
  readonly sendAfterWrite: readonly Message[];
  /**
   * After the write: replace the application's state with this one. It is a string that some
   * server passed to `snapshot`.
   */
  readonly snapshot: { readonly index: number; readonly state: string } | undefined;
  /**
   * After the write: apply these committed values, in order. After a restart they come again, from
   * the last snapshot on.
   */
  readonly apply: readonly { readonly index: number; readonly value: string }[];
  /** After applying: answer the reads with these ids from the application's state. */
  readonly reads: readonly string[];
  /** These reads must be sent to the leader instead. */
  readonly refusedReads: readonly (Refusal & { readonly id: string })[];
}

/**
 * One server. It never calls the clock, the storage or the network, and runs wherever JavaScript
 * does.
 */
export interface RawNode {
  /**
   * Advances the clock. Call it at least once per heartbeat. If your transport loses messages, call
   * it about once per round trip, because only this call asks for overdue receipts.
   */
  tick(milliseconds: number): void;
  /**
   * Handles a message from another server. Messages may be lost, repeated, late or out of order.
   * @throws TypeError if it is not a message, is for another server, or comes from a release that
   *   is too old
   */
  receive(message: Message): void;
  /**
   * Appends a value to the log, if this server leads. To recognise the value when it is applied,
   * put an id into it.
   */
  propose(value: string): Acceptance | Refusal;
  /** Asks for a linearizable read. The id comes back in `reads` or `refusedReads`. */
  read(id: string): void;
  /**
   * Changes the members or the leader, if this server leads. Add a member with `AddLearner`, and
   * with `AddServer` once it has caught up. Without `force`, a majority of the new voters must have
   * been heard within the last election timeout.
   */
  change(change: ClusterChange): Acceptance | Refusal;
  /**
   * Compacts the log. `state` is the application's state after the value at `index`, which must be
   * the last value that `ready` has returned.
   * @returns false if nothing is new, or if `ready` has more committed values to return
   * @throws Error if `index` is wrong
   */
  snapshot(index: number, state: string): boolean;
  /**
   * Returns the pending work, or `undefined` if there is none.
   * @throws Error if `advance` was not called for the last `Ready`
   */
  ready(): Ready | undefined;
  /** Says that the last `Ready` is done. @throws Error if there is none */
  advance(): void;
  /** The role, the leader and the members, as this server knows them. */
  status(): View & { readonly applied: number };
}

const CHANGES: readonly ClusterChange['type'][] = [
  'AddLearner',
  'AddServer',
  'RemoveServer',
  'ChangeVoters',
  'TransferLeadership',
];
const PARTS: readonly Key['part'][] = ['meta', 'snapshot', 'machine', 'log'];
/**
 * With follower reads, this record counts the server's starts, so that no two reads get the same
 * name.
 */
const STARTS: Key = { group: 0, part: 'meta', index: 1 };

function recordsIn(stored: Iterable<readonly [key: string, value: string]>): Records {
  const records = Array.from(stored, ([key, value]): Records[number] => {
    const [, name, digits] = /^(\w+)\/(\d+)$/.exec(key) ?? [];
    const part = PARTS.find((known) => known === name);
    if (part === undefined || typeof value !== 'string')
      throw new Error(`no server wrote the record ${JSON.stringify(key)} in stored`);
    return [{ group: 0, part, index: Number(digits) }, value];
  });
  return records.sort(([a], [b]) => a.index - b.index);
}

function startsIn(records: Records): number {
  const starts = read.index(
    parsed(recordsOf(STARTS.part, records).find(([key]) => key.index === STARTS.index)?.[1] ?? '0'),
  );
  if (starts === undefined)
    throw new Error('the record "meta/1" in stored is damaged: it must be a number');
  return starts;
}

/** Validates the envelope of a message. The protocol validates its contents. */
function opened(x: unknown, self: string): { readonly from: string; readonly body: Body } {
  const from = read.name(read.peek(x, 'from'));
  const to = read.peek(x, 'to');
  const body = readBody(read.peek(x, 'body'));
  if (from === undefined || body === undefined)
    throw new TypeError('receive takes a message from sendNow or sendAfterWrite, as an object');
  if (to !== self) throw new TypeError(`${self} received a message for ${String(to)}`);
  checkName(from);
  return { from, body };
}

function text(x: string, what: string): string {
  if (typeof x !== 'string')
    throw new TypeError(
      `${what} must be a string: encode other values, for example with JSON.stringify`,
    );
  return x;
}

function checkOptions({
  name,
  members,
  others = [],
  syncFrom,
  protocol = 'raft',
  heartbeat = 100,
  election = 1000,
  packetSize = SIZES.packet,
}: RawNodeOptions): void {
  if (!Array.isArray(members) || members.length === 0)
    throw new TypeError('members must be a list with at least one name');
  for (const server of [name, ...members, ...others]) checkName(server);
  if (protocolName(protocol) === undefined)
    throw new TypeError(`there is no protocol ${protocol}: choose one of ${PROTOCOLS.join(', ')}`);
  const refusal = whyNoSources(syncFrom, protocol);
  if (refusal !== undefined) throw new TypeError(refusal);
  if (!(heartbeat > 0 && election > heartbeat))
    throw new TypeError('heartbeat must be above 0, and election above heartbeat');
  const isWhole = Number.isInteger(packetSize) || packetSize === Number.POSITIVE_INFINITY;
  if (!isWhole || packetSize < SIZES.small)
    throw new TypeError(
      `packetSize must be a whole number of at least ${SIZES.small}, or Infinity`,
    );
}

class LoopNode implements RawNode {
  private readonly name: string;
  private readonly heartbeat: number;
  private readonly loop: Loop<string>;
  private readonly links: RawLinks;
  private readonly flushTrace: () => void;
  /** These join the first write, which every request for a read index waits for. */
  private readonly firstChanges: Change[];
  private now = 0;
  private beatAt: number;
  /** The index of the last value or snapshot that was handed out. */
  private lastValue = 0;

  constructor(options: RawNodeOptions) {
    checkOptions(options);
    const {
      name: self,
      protocol = 'raft',
      heartbeat = 100,
      election = 1000,
      packetSize = SIZES.packet,
      random = randomOf(0, self).next,
      trace: write,
    } = options;
    const members = [...new Set(options.members)].sort();
    const servers = [...new Set([self, ...members, ...(options.others ?? [])])].sort();
    const records = recordsIn(options.stored ?? []);
    const starts = options.followerReads === true ? startsIn(records) + 1 : undefined;
    this.firstChanges = starts === undefined ? [] : [{ key: STARTS, value: String(starts) }];
    const { replica, flushTrace } = withProtocol(protocol, (runnable, traced) => {
      const withOptions = starts === undefined ? <C>(c: C): C => c : runnable.withFollowerReads;
      if (withOptions === undefined)
        throw new TypeError(
          `${protocol} has no follower reads: omit followerReads, and read on the leader`,
        );
      const config = (known: readonly string[] = servers) => {
        const c = withOptions(runnable.config(members, (machine) => machine, known));
        return runnable.withSyncSources?.(c, options.syncFrom ?? [], election / heartbeat) ?? c;
      };
      const tracer =
        write && createTracer({ self, groups: 1, traced, config, act: runnable.act, write });
      return {
        replica: openReplica({
          runnable,
          self,
          group: 0,
          servers,
          acceptsUnlisted: true,
          config,
          records,
          tracer,
        }),
        flushTrace: () => tracer?.flush(),
      };
    });
    this.name = self;
    this.heartbeat = heartbeat;
    this.beatAt = heartbeat;
    this.flushTrace = flushTrace;
    const run = starts === undefined ? self : `${self};${starts}`;
    this.loop = new Loop(
      replica,
      { self, heartbeat, election },
      { now: () => this.now, random },
      run,
    );
    this.links = new RawLinks(self, { election, packetSize }, () => this.now, this.loop, replica);
    flushTrace();
  }

  tick(milliseconds: number): void {
    if (!Number.isFinite(milliseconds) || milliseconds < 0)
      throw new TypeError('tick takes the milliseconds since the last tick');
    this.now += milliseconds;
    const beat = this.now >= this.beatAt;
    if (beat) this.beatAt = this.now + this.heartbeat;
    this.loop.tick(beat, milliseconds);
    this.links.tick(this.now);
  }

  receive(message: Message): void {
    const { from, body } = opened(message, this.name);
    this.links.receive(from, body);
  }

  propose(value: string): Acceptance | Refusal {
    return this.loop.propose(text(value, 'a proposal'));
  }

  read(id: string): void {
    this.loop.read(id, true);
  }

  change(change: ClusterChange): Acceptance | Refusal {
    if (!CHANGES.includes(change.type))
      throw new TypeError(`there is no change ${change.type}: choose one of ${CHANGES.join(', ')}`);
    for (const server of change.type === 'ChangeVoters' ? change.voters : [change.j])
      checkName(server);
    return this.loop.change(change);
  }

  snapshot(index: number, state: string): boolean {
    if (index < this.lastValue || index > this.loop.applied)
      throw new Error(
        `a snapshot needs the state after index ${this.lastValue}, the last one that was handed out, and not after ${index}`,
      );
    return this.loop.takeSnapshot(() => [text(state, 'a snapshot')]) !== undefined;
  }

  ready(): Ready | undefined {
    const { loop } = this;
    if (loop.isWriting)
      throw new Error('call advance() for the last Ready before you ask for the next one');
    const {
      write: changes,
      snapshot,
      apply,
      refusedReads,
      reads,
      sendNow,
      sendAfterWrite,
    } = loop.ready();
    const turn = {
      sendNow: this.links.send(sendNow),
      sendAfterWrite: this.links.send(sendAfterWrite),
      reads,
    };
    const write = changes.concat(this.firstChanges.splice(0));
    this.flushTrace();
    if (
      snapshot === undefined &&
      [write, apply, refusedReads, ...Object.values(turn)].every((list) => list.length === 0)
    ) {
      loop.advance();
      return undefined;
    }
    const values = apply.flatMap(({ index, value }) =>
      value === undefined ? [] : [{ index, value }],
    );
    this.lastValue = values.at(-1)?.index ?? snapshot?.index ?? this.lastValue;
    return {
      ...turn,
      write: write.map(({ key, value }) => ({
        key: `${key.part}/${key.index}`,
        ...(value !== undefined && { value }),
      })),
      snapshot: snapshot && { index: snapshot.index, state: snapshot.machine.join('') },
      apply: values,
      refusedReads: refusedReads.map((id) => ({
        id,
        ...loop.refusal('it has only just been elected'),
      })),
    };
  }

  advance(): void {
    if (!this.loop.isWriting) throw new Error('call advance() once for each Ready');
    this.loop.advance();
  }

  status(): View & { readonly applied: number } {
    return { ...this.loop.status(), applied: this.loop.applied };
  }
}

/**
 * Starts a server from its storage.
 * @throws TypeError if an option is wrong
 * @throws Error if the storage is damaged, or belongs to another protocol
 * @example
 * const node = createRawNode({ name: 'a', members: ['a'], protocol: 'raft', stored: new Map() });
 * while (node.status().role !== 'leader') {
 *   node.tick(100);
 *   // A real driver stores each batch's writes and sends its messages before it advances.
 *   while (node.ready() !== undefined) node.advance();
 * }
 * console.log(node.propose('x').accepted); // => true
 */
export function createRawNode(options: RawNodeOptions): RawNode {
  return new LoopNode(options);
}
