import { isIP } from 'node:net';
import { compare } from '../../core/index.ts';
import type { ProtocolName } from '../../replica/protocols/index.ts';
import type { Settings } from './server.ts';
import type { Address } from './tcp/link.ts';
import type { Certificates } from './tcp/peers.ts';

/** What a process that is a server is told. */
export interface ServerOptions {
  /** Its name: one of `peers`. */
  readonly self: string;
  /** All servers, this one included, by name, and where they listen for each other: `host:port`. */
  readonly peers: Readonly<Record<string, string>>;
  /** Its folder, which no other server uses. It is made where it is not there. */
  readonly data: string;
  /** Where it listens for the other servers, if that is not where they find it (behind a translation of addresses): `host:port`. */
  readonly listen?: string;
  /**
   * What all servers must agree on, from the first start on: the folder keeps it, and later it need not be said again. At first a cluster is
   * named `lockstep`, runs Raft, has one group, and all `peers` as its members.
   */
  readonly cluster?: string;
  readonly protocol?: ProtocolName;
  /**
   * The first members. At its very first start a server waits for all `peers`, members or not, because any of them may know that it has lost its
   * folder. If some are listed only so that they can be added later, set `isNew` for that start.
   */
  readonly members?: readonly string[];
  /** So many groups share the keys; or, by `boundaries`, those whose ranges begin with these keys, and the one before them. */
  readonly groups?: number;
  readonly boundaries?: readonly string[];
  /**
   * So many members have to accept a command (MultiPaxos alone); where nothing is said, a majority. A new leader needs promises from all but one fewer: of five
   * members with 2 here, any two are enough for writes, and four for another leader.
   */
  readonly acceptQuorum?: number;
  /** The server has never taken part. It then need not ask all others whether that is so. */
  readonly isNew?: boolean;
  /** What all servers of the cluster know, and nobody else: 16 characters or more. */
  readonly key?: string;
  readonly tls?: Certificates;
  /** Listens on other addresses than those of this machine, although whoever connects there need not show who he is. */
  readonly insecure?: boolean;
  /**
   * A leader that a majority has just confirmed answers reads without asking again (Raft alone). Where a clock runs wrong by more than `clockDrift`, or stands
   * still, a read may miss what was written last. It is of use once a majority of the servers has it.
   */
  readonly leaseReads?: boolean;
  /** The most that a clock runs too fast or too slow, in percent; 20 where nothing is said. */
  readonly clockDrift?: number;
  /** Where the trace log is written. */
  readonly trace?: string;
  readonly tuning?: Partial<Pick<Settings, 'heartbeat' | 'election' | 'pipeline' | 'batchSize' | 'snapshotSize'>>;
  /** Told what an operator should know. */
  readonly log?: (message: string) => void;
  /** Ends a start that waits for other servers. */
  readonly signal?: AbortSignal;
}

/** The options contradict one another, or are none. */
export class OptionError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'OptionError';
  }
}

/** The most groups that one process may have. */
export const MAX_GROUPS = 1000;
const SHORTEST_KEY = 16;

/** `host:port`; an IPv6 address stands in brackets. @throws OptionError */
export function addressOf(text: string): Address {
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/.exec(text) ?? [];
  const [host, port] = [bracketed ?? plain, Number(digits)];
  if (host === undefined || port < 1 || port > 65_535) throw new OptionError(`not HOST:PORT: ${JSON.stringify(text)}`);
  return { host, port };
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

/** Characters that keys are likely to begin with: from the first digit to the last letter. */
const [FIRST, LAST] = ['0'.charCodeAt(0), 'z'.charCodeAt(0)];

/** The first keys of all groups but the first, so that keys which begin with digits and letters are shared about evenly. */
export function boundariesFor(groups: number): readonly string[] {
  const base = LAST - FIRST + 1;
  return Array.from({ length: groups - 1 }, (_, n) => {
    const place = Math.floor(((n + 1) * base * base) / groups);
    return String.fromCharCode(FIRST + Math.floor(place / base), FIRST + (place % base));
  });
}

/** What the servers of a cluster must agree on, as text: what an operator has said, and what holds if nobody said anything. */
export function agreement({ cluster, protocol, members, groups, boundaries, acceptQuorum, peers }: ServerOptions): {
  readonly asked: Readonly<Record<string, string>>;
  readonly defaults: Readonly<Record<string, string>>;
} {
  const keys = boundaries ?? (groups === undefined ? undefined : boundariesFor(groups));
  const asked = {
    cluster,
    protocol,
    members: members?.toSorted().join(','),
    boundaries: keys === undefined ? undefined : JSON.stringify(keys),
    'accept-quorum': acceptQuorum?.toString(),
  };
  return {
    asked: Object.fromEntries(Object.entries(asked).flatMap(([name, text]) => (text === undefined ? [] : [[name, text]]))),
    defaults: { cluster: 'lockstep', protocol: 'raft', members: Object.keys(peers).toSorted().join(','), boundaries: '[]' },
  };
}

/** Finds what cannot be meant. @throws OptionError */
export function checkOptions(options: ServerOptions): void {
  const { self, peers, members = [], groups = 1, boundaries = [], key, tls, insecure = false } = options;
  const refuse = (message: string): never => {
    throw new OptionError(message);
  };
  const own = peers[self] ?? refuse(`${self} is not among the servers: ${Object.keys(peers).join(', ')}`);
  for (const address of Object.values(peers)) addressOf(address);
  const stranger = members.find((name) => peers[name] === undefined);
  if (stranger !== undefined) refuse(`the member ${stranger} is not among the servers`);
  if (groups > MAX_GROUPS || boundaries.length >= MAX_GROUPS) refuse(`a server has at most ${MAX_GROUPS} groups`);
  if (!boundaries.every((from, n) => compare(boundaries[n - 1] ?? '', from) < 0)) refuse('the boundaries of groups must ascend');
  if (key !== undefined && key.length < SHORTEST_KEY) refuse(`a key needs ${SHORTEST_KEY} characters or more`);
  const { clockDrift = 0, acceptQuorum = 1 } = options;
  const voters = options.members?.length ?? Object.keys(peers).length;
  if (!Number.isInteger(acceptQuorum) || acceptQuorum < 1 || acceptQuorum > voters)
    refuse(`of ${voters} members 1 to ${voters} can have to accept a command, not ${acceptQuorum}`);
  if (!(clockDrift >= 0 && clockDrift < 100)) refuse('clocks drift by 0 percent or more, and less than 100');
  if (insecure) return;
  const forPeers = addressOf(options.listen ?? own).host;
  if (!isLoopback(forPeers) && key === undefined && tls === undefined)
    refuse(`servers would connect on ${forPeers} without authentication: give them a key or certificates, or allow that (insecure)`);
}

/** The settings of a server. @param client a name that no client had before */
export function settingsFor(
  { self, peers, protocol, leaseReads, clockDrift, tuning }: Omit<ServerOptions, 'data'>,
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
    // Who pulls entries asks for the next ones when it has the last.
    pipeline: protocol === 'pull-raft' ? 1 : 8,
    batchSize: 1_000_000,
    snapshotSize: 16_000_000,
    leastSnapshotSize: tuning?.snapshotSize ?? 4_000_000,
    ...(leaseReads === undefined ? {} : { leaseReads }),
    ...(clockDrift === undefined ? {} : { clockDrift }),
    ...(agreed['accept-quorum'] === undefined ? {} : { acceptQuorum: Number(agreed['accept-quorum']) }),
    ...tuning,
    // The same on all servers, or their state machines would not be.
    sessionTimeout: 3_600_000,
    gateway: { client, window: 10_000, patience: 10_000, retry: 1000 },
  };
}
