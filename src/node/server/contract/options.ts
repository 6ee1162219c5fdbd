import { isIP } from 'node:net';
import { compare } from '../../../core/index.ts';
import type { ProtocolName } from '../../../replica/protocols/index.ts';
import type { Address } from '../tcp/link.ts';
import type { Certificates } from '../tcp/peers.ts';
import { defined } from '../world/fields.ts';
import type { Settings } from './server.ts';

/** The options of `startServer`. */
export interface ServerOptions {
  /** This server's name, which must be a key of `peers`. */
  readonly self: string;
  /** The `host:port` of every server, including this one, by name. */
  readonly peers: Readonly<Record<string, string>>;
  /** The server's own data directory. It is created if it is missing. */
  readonly data: string;
  /**
   * The `host:port` to listen on for other servers, if it differs from the address in `peers`, as
   * behind NAT.
   */
  readonly listen?: string;
  /**
   * The cluster's name. Like `protocol`, `members`, `groups`, `boundaries` and `acceptQuorum`, it
   * must be the same on all servers. These options are stored at the first start, and can be
   * omitted later. By default a cluster is named `lockstep`, runs Raft, and has one group with all
   * `peers` as members.
   */
  readonly cluster?: string;
  readonly protocol?: ProtocolName;
  /**
   * The initial members. At its very first start a server waits for all `peers`, members or not,
   * because any of them may know that it has lost its data directory. If some are listed only so
   * that they can be added later, set `isNew` for that start.
   */
  readonly members?: readonly string[];
  /**
   * The number of groups that share the key space. To choose the ranges, give `boundaries` instead:
   * the first key of every group but the first.
   */
  readonly groups?: number;
  readonly boundaries?: readonly string[];
  /**
   * For MultiPaxos: how many members must accept a command. Default: a majority. A smaller number
   * makes elections need more members. For example, with five members and 2 here, a write needs two
   * members and an election needs four.
   */
  readonly acceptQuorum?: number;
  /**
   * Declares that this server has never joined the cluster, so it does not ask the others at its
   * first start.
   */
  readonly isNew?: boolean;
  /**
   * Bootstraps a cluster. Set it on each initial member, for its first start only. Without it, an
   * initial member refuses an empty data directory.
   */
  readonly bootstrap?: boolean;
  /**
   * Servers that are gone for ever. A server whose data directory is an old copy recovers without
   * them, so writes that only they had are lost.
   */
  readonly recoverWithout?: readonly string[];
  /**
   * For pull-based Raft: the members to pull from instead of the leader, best first
   * (spec/pull-raft/chaining.md).
   */
  readonly syncFrom?: readonly string[];
  /** A shared secret of at least 16 characters, with which servers authenticate each other. */
  readonly key?: string;
  readonly tls?: Certificates;
  /**
   * Lets servers connect on a non-loopback address without `key` or `tls`. A server with an empty
   * data directory then needs `cluster`.
   */
  readonly insecure?: boolean;
  /**
   * For Raft: a leader that a majority has recently confirmed answers reads without another round.
   * A read may be stale if a clock stops or drifts by more than `clockDrift`. The option takes
   * effect once a majority of the servers has it.
   */
  readonly leaseReads?: boolean;
  /** The maximum clock drift, in percent. Default: 20. */
  readonly clockDrift?: number;
  /** The path of a trace log for `lockstep validate`. */
  readonly trace?: string;
  readonly tuning?: Partial<
    Pick<Settings, 'heartbeat' | 'election' | 'pipeline' | 'batchSize' | 'snapshotSize'>
  >;
  /** Receives each event for operators as one line of JSON (docs/operating.md#the-log). */
  readonly log?: (message: string) => void;
  /** Aborts a start that is waiting for other servers. */
  readonly signal?: AbortSignal;
}

/** An option is invalid, or contradicts another option. */
export class OptionError extends Error {
  override name = 'OptionError';
}

/** The most groups that one process may have. */
export const MAX_GROUPS = 1000;
const SHORTEST_KEY = 16;

/** Parses `host:port`. An IPv6 address must be in brackets. @throws OptionError */
export function addressOf(text: string): Address {
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host === undefined || port < 1 || port > 65_535)
    throw new OptionError(`not HOST:PORT: ${JSON.stringify(text)}`);
  return { host, port };
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

/** The range of characters that keys are likely to start with. */
const FIRST = '0'.charCodeAt(0);
const LAST = 'z'.charCodeAt(0);

/** Chooses group boundaries that spread alphanumeric keys about evenly. */
export function boundariesFor(groups: number): readonly string[] {
  const base = LAST - FIRST + 1;
  return Array.from({ length: groups - 1 }, (_, n) => {
    const place = Math.floor(((n + 1) * base * base) / groups);
    return String.fromCharCode(FIRST + Math.floor(place / base), FIRST + (place % base));
  });
}

/**
 * Returns the cluster-wide settings as strings: those that the operator specified, and the
 * defaults.
 */
export function agreement(
  options: ServerOptions,
  initialMembers?: readonly string[],
): Record<'asked' | 'defaults', Record<string, string>> {
  const { cluster, protocol, members, groups, boundaries, acceptQuorum, peers } = options;
  const keys = boundaries ?? (groups === undefined ? undefined : boundariesFor(groups));
  const asked = {
    // The library's options give all settings at each start.
    cluster: cluster ?? (initialMembers === undefined ? undefined : 'library'),
    protocol,
    members: members?.toSorted().join(','),
    boundaries: keys === undefined ? undefined : JSON.stringify(keys),
    'accept-quorum': acceptQuorum?.toString(),
  };
  return {
    asked: defined(asked),
    defaults: {
      cluster: 'lockstep',
      protocol: 'raft',
      members: (initialMembers ?? Object.keys(peers)).toSorted().join(','),
      boundaries: '[]',
    },
  };
}

/** @throws OptionError if an option is invalid */
export function checkOptions(options: ServerOptions): void {
  const { self, peers, members = [], groups = 1, boundaries = [], key, insecure = false } = options;
  const refuse = (message: string): never => {
    throw new OptionError(message);
  };
  if (peers[self] === undefined)
    refuse(`${self} is not among the servers: ${Object.keys(peers).join(', ')}`);
  for (const address of Object.values(peers)) addressOf(address);
  const unlisted = members.find((name) => peers[name] === undefined);
  if (unlisted !== undefined) refuse(`the member ${unlisted} is not among the servers`);
  if (options.recoverWithout?.includes(self) === true)
    refuse(`${self} cannot recover without itself`);
  if (![undefined, true, false].includes(options.bootstrap))
    refuse('bootstrap must be true or false');
  if (groups > MAX_GROUPS || boundaries.length >= MAX_GROUPS)
    refuse(`a server has at most ${MAX_GROUPS} groups`);
  if (!boundaries.every((from, n) => compare(boundaries[n - 1] ?? '', from) < 0))
    refuse('the boundaries of groups must ascend');
  if (key !== undefined && key.length < SHORTEST_KEY)
    refuse(`a key needs ${SHORTEST_KEY} characters or more`);
  const { clockDrift = 0, acceptQuorum = 1 } = options;
  const voters = options.members?.length ?? Object.keys(peers).length;
  if (!Number.isInteger(acceptQuorum) || acceptQuorum < 1 || acceptQuorum > voters)
    refuse(`of ${voters} members 1 to ${voters} can have to accept a command, not ${acceptQuorum}`);
  if (!(clockDrift >= 0 && clockDrift < 100))
    refuse('clocks drift by 0 percent or more, and less than 100');
  if (!insecure) checkAuthentication(options, 'insecure');
}

/** The host on which the server listens for others, if any machine may connect there unchecked. */
export function openHost({ self, peers, listen, key, tls }: ServerOptions): string | undefined {
  const address = listen ?? peers[self];
  if (address === undefined || key !== undefined || tls !== undefined) return undefined;
  const { host } = addressOf(address);
  return isLoopback(host) ? undefined : host;
}

/**
 * @param waiver the option that skips this check
 * @throws OptionError if other machines could connect as servers without authentication
 */
export function checkAuthentication(options: ServerOptions, waiver: string): void {
  const host = openHost(options);
  if (host !== undefined)
    throw new OptionError(
      `servers would connect on ${host} without authentication: give them a key or certificates, or allow that (${waiver})`,
    );
}

/**
 * Derives a server's settings from its options.
 * @param client a client name that was never used before
 */
export function settingsFor(
  {
    self,
    peers,
    protocol,
    leaseReads,
    clockDrift,
    recoverWithout,
    syncFrom,
    tuning,
  }: Omit<ServerOptions, 'data'>,
  agreed: Readonly<Record<string, string>>,
  client: string,
): Settings {
  const members = (agreed.members ?? '').split(',');
  return {
    self,
    members,
    servers: Object.keys(peers).toSorted(),
    boundaries: JSON.parse(agreed.boundaries ?? '[]'),
    heartbeat: 100,
    election: 1000,
    // A secondary in pull-based Raft asks for more entries only after it has received the previous
    // ones.
    pipeline: protocol === 'pull-raft' ? 1 : 8,
    batchSize: 1_000_000,
    snapshotSize: 4_000_000,
    ...defined({ leaseReads, clockDrift, syncFrom, recoverWithout }),
    ...(agreed['accept-quorum'] === undefined
      ? {}
      : { acceptQuorum: Number(agreed['accept-quorum']) }),
    ...tuning,
    // This must be the same on all servers, or their state machines would diverge.
    sessionTimeout: 3_600_000,
    gateway: { client, window: 10_000, patience: 10_000, retry: 1000 },
  };
}
