import { asGiven } from '../../core/assert.ts';
import { whyNoName } from '../../replica/names.ts';
import { PROTOCOLS, type ProtocolName, protocolName } from '../../replica/protocols/index.ts';
import { OptionError, type ServerOptions } from '../server/contract/options.ts';
import { StoreError } from '../server/disk/identity.ts';
import { isAddress } from '../server/membership/directory.ts';
import { eventLog, printWarnings } from '../server/monitoring/events.ts';
import { startEmbedded } from '../server/start.ts';
import type { Certificates } from '../server/tcp/peers.ts';
import { defined } from '../server/world/fields.ts';
import { realTimers } from '../server/world/world.ts';
import { AbortError } from './errors.ts';
import type { Apply, Inferred, Machine, Next, ResultOf, StateMachine } from './machine.ts';
import { checkTimeout, type Host, type Member, MemberHandle } from './member.ts';
import { type Prepared, prepare, type Warn } from './prepare.ts';

/** Starts a server with a data directory and TCP connections. */

/** The options of `replicate`. */
export type ReplicateOptions<S, C, R = undefined> = StateMachine<S, C, R> & MemberOptions;

/** Where and how a server runs. */
export interface MemberOptions {
  /**
   * The name of this server. A server that has lost its data directory must come back under a new
   * name.
   */
  readonly name: string;
  /**
   * The members that the cluster begins with, each with its `host:port`. A member that joins later
   * passes the same names.
   */
  readonly members: Readonly<Record<string, string>>;
  /**
   * The `host:port` at which this server listens. Required if `members` does not list this server,
   * or lists an address behind NAT.
   */
  readonly address?: string | undefined;
  /** This server's own data directory. It is created if it is missing. */
  readonly data: string;
  /** Must be the same on every server, and is stored in the data directory. Default: `raft`. */
  readonly protocol?: ProtocolName | undefined;
  /** The default time limit of calls, in milliseconds. Default: 10,000. */
  readonly timeout?: number | undefined;
  /** Milliseconds between a leader's heartbeats. Default: 100. */
  readonly heartbeat?: number | undefined;
  /**
   * The election timeout in milliseconds. A server that hears no leader runs for election after 1
   * to 1.5 times this time. Default: 1000.
   */
  readonly election?: number | undefined;
  /**
   * The cluster's name, which is stored in the data directory. Members with different cluster names
   * refuse each other. Default: `library`.
   */
  readonly cluster?: string | undefined;
  /**
   * A shared secret of at least 16 characters. Listening on an address other than localhost
   * requires `key`, `tls` or `insecure`.
   */
  readonly key?: string | undefined;
  /** Encrypts the connections between servers. */
  readonly tls?: Certificates | undefined;
  /**
   * Lets members connect from other machines without `key` or `tls`. A member with an empty data
   * directory then needs `cluster`.
   */
  readonly insecure?: boolean | undefined;
  /**
   * Skips the wait for the other servers at the very first start. Never set it for a server that
   * has lost its data directory.
   */
  readonly isNew?: boolean | undefined;
  /**
   * Bootstraps a cluster. Set it on each server that `members` lists, for its first start only.
   * Without it, such a server refuses an empty data directory. `restore` does not need it.
   */
  readonly bootstrap?: boolean | undefined;
  /**
   * Servers that are gone for ever. A server whose data directory is an old copy otherwise waits
   * for every voter.
   */
  readonly recoverWithout?: readonly string[] | undefined;
  /**
   * For pull-based Raft: the members to pull from instead of the leader, best first
   * (spec/pull-raft/chaining.md).
   */
  readonly syncFrom?: readonly string[] | undefined;
  /**
   * The path of a trace log for `lockstep validate`. The log ends when a member is added that
   * `members` does not list.
   */
  readonly trace?: string | undefined;
  /**
   * Receives each event for operators as one line of JSON. By default, warnings and errors go to
   * `console.warn`.
   */
  readonly log?: (message: string) => void;
  /** Ends the wait for the other servers at the very first start. */
  readonly signal?: AbortSignal | undefined;
}

const KNOWN: readonly string[] =
  'initial apply codec version previous migrate digests name members address data protocol timeout heartbeat election cluster key tls insecure isNew bootstrap recoverWithout syncFrom trace log signal'.split(
    ' ',
  );

/**
 * Rejects misspelt options. Class instances are not checked, because they may have other fields.
 * @throws OptionError
 */
export function checkKeys(options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown !== undefined && Object.hasOwn(options, 'apply'))
    throw new OptionError(`there is no option ${unknown}; the options are ${known.join(', ')}`);
}

/** Checks the options that `replicate` and `createTestCluster` share. @throws OptionError */
export function checkCommon(
  names: readonly string[],
  { protocol = 'raft', timeout }: Pick<MemberOptions, 'protocol' | 'timeout'>,
): void {
  if (names.length === 0) throw new OptionError('members must name at least one member');
  const refusal = names.map(whyNoName).find((why) => why !== undefined);
  if (refusal !== undefined) throw new OptionError(refusal);
  if (protocolName(protocol) === undefined)
    throw new OptionError(
      `there is no protocol ${protocol}: choose one of ${PROTOCOLS.join(', ')}`,
    );
  checkTimeout(timeout);
}

/** @throws OptionError */
export function serverOptions(options: MemberOptions): ServerOptions {
  const {
    name,
    members,
    address,
    data,
    heartbeat = 100,
    election = 1000,
    insecure,
    signal,
  } = options;
  const { cluster, protocol, key, tls, trace, bootstrap, syncFrom } = options;
  checkKeys(options, KNOWN);
  if (typeof members !== 'object' || members === null || Array.isArray(members))
    throw new OptionError(
      "members must be an object of names and addresses, such as { a: '127.0.0.1:7001' }",
    );
  checkCommon(Object.keys(members), options);
  checkCommon([name], options);
  if (typeof data !== 'string' || data === '')
    throw new OptionError('data must be the path of a directory');
  if (!(heartbeat > 0 && election > heartbeat))
    throw new OptionError('heartbeat must be above 0, and election above heartbeat');
  if (
    tls !== undefined &&
    ![tls.cert, tls.key, tls.ca].every((pem) => String(pem).includes('-----BEGIN'))
  )
    throw new OptionError(
      'tls takes cert, key and ca as the contents of PEM files, not their paths',
    );
  const own = members[name] ?? address;
  if (own === undefined)
    throw new OptionError(
      `members does not list ${name}. To join a running cluster, give it an address`,
    );
  return {
    ...defined({ cluster, protocol, key, tls, trace, bootstrap, syncFrom }),
    ...(signal && { signal }),
    ...(options.recoverWithout && { recoverWithout: options.recoverWithout }),
    insecure: insecure === true,
    log: options.log ?? printWarnings,
    self: name,
    data,
    peers: { ...members, [name]: own },
    listen: address ?? own,
    tuning: { heartbeat, election },
    // A joining server need not wait for the others, because it is passive until it is added. They
    // tell it if it has lost a data directory.
    isNew: options.isNew === true || members[name] === undefined,
  };
}

/** Rethrows a startup error with advice for users of the library. */
function explained(error: unknown, signal: AbortSignal | undefined): never {
  if (
    signal?.aborted === true &&
    error instanceof Error &&
    error.name === 'Error' &&
    !('code' in error)
  )
    throw new AbortError(false, signal.reason);
  // The lists of initial members usually differ because a joining server has listed itself.
  if (!(error instanceof StoreError && /refuses: \S+ has members /.test(error.message)))
    throw error;
  throw new StoreError(
    `${error.message}. To join a running cluster, leave members as they were, set address, and call addMember`,
  );
}

/**
 * Starts one member of a replicated state machine. At the very first start it waits until all
 * `members` run, so start them at the same time. Later, a majority is enough.
 * @throws OptionError if an option is wrong
 * @throws InvalidValueError if the initial state would not survive its codec
 * @throws StoreError if the data directory is in use, damaged, or belongs to another server or
 *   cluster, or if an initial member's data directory is empty without `bootstrap`
 * @throws AbortError if the signal ends the wait
 * @throws Error if the port is taken
 * @example
 * const total = await replicate({
 *   name: 'a',
 *   members: { a: '127.0.0.1:7001' },
 *   data: 'data/total',
 *   bootstrap: true, // for the first start only
 *   initial: 0,
 *   apply: (sum: number, n: number) => ({ state: sum + n }),
 * });
 * await total.submit(5);
 * console.log(await total.read((sum) => sum)); // => 5
 * await total.stop();
 */
export async function replicate<S, C, R = unknown, F extends Apply<S, C> = Apply<S, C, Next<S, R>>>(
  options: Inferred<S, C, F> & MemberOptions,
): Promise<Member<S, C, ResultOf<F>>> {
  const given = serverOptions(options);
  const warn = warnerOf(given);
  const prepared = prepare(asGiven<Machine<S, C>>(options), warn);
  if (!prepared.app.digester.isOn)
    warn('digests-off', 'with digests: false, nothing notices if servers differ: remove it again');
  const { member } = await startMember<S, C, ResultOf<F>>(options, given, prepared);
  return member;
}

export function warnerOf({ self, log }: ServerOptions): Warn {
  const emit = eventLog(self, log);
  return (event, reason) => emit({ level: 'warn', event, reason });
}

/** Starts a server whose options are checked. */
export async function startMember<S, C, R>(
  options: MemberOptions,
  given: ServerOptions,
  prepared: Prepared<S, C>,
  isRestoring = false,
): Promise<{ readonly member: Member<S, C, R>; finishRestore(): void }> {
  const starting = startEmbedded(given, prepared.app, Object.keys(options.members), isRestoring);
  const { server, connections, store, stop } = await starting.catch((error) =>
    explained(error, options.signal),
  );
  const { directory } = connections;
  const host: Host<S> = {
    server,
    cluster: store.identity.agreed.cluster ?? '',
    directory,
    problemWith: (name) => connections.problemWith(name),
    ...realTimers,
    // A `nextTick` scheduled from a microtask runs after all other microtasks.
    afterCallers: (f) => queueMicrotask(() => process.nextTick(f)),
    whyNotAt: (name, address, hasVote) => {
      if (!isAddress(address)) return `not HOST:PORT: ${JSON.stringify(address)}`;
      const known = directory.addressOf(name) ?? address;
      return hasVote && known !== address
        ? `${name} is a member already, at ${known}: move it with changeAddress`
        : undefined;
    },
    stop,
  };
  return {
    member: new MemberHandle(options.name, prepared, host, options.timeout),
    finishRestore: () => store.finishRestore(),
  };
}
