/**
 * `world.calls`, which keeps the status and result of each client's call, so that `read` can return
 * them.
 */
import { TlaError } from '../../../checker/index.ts';
import { suggestion } from '../../compare/binding-problem.ts';
import type { Scheduler } from './scheduler.ts';

/** The specification's value for each status. The default is the status's own name. */
export interface StatusNames<Status = unknown> {
  readonly idle?: Status;
  readonly pending?: Status;
  readonly resolved?: Status;
  /** It has no default: a rejection fails the check unless this is set. */
  readonly rejected?: Status;
}

/**
 * The calls of some clients, each of which makes one call at a time. `T` is the type of their
 * results, and `Status` that of the names for their statuses.
 */
export interface Calls<T = unknown, Status = unknown> {
  readonly status: Readonly<Record<string, Status>>;
  /** The value of each client's last call if that has resolved, and otherwise undefined. */
  readonly result: Readonly<Record<string, T | undefined>>;
  /**
   * Makes a call. It does nothing while the client's last call is pending, or has resolved and is
   * not yet taken. A call whose `resolved` is the name of `idle` need not be taken.
   * @param names replaces some names for this call
   */
  start(
    client: string | number,
    call: () => T | PromiseLike<T>,
    names?: Omit<StatusNames, 'idle'>,
  ): void;
  /** If the client's call has resolved, returns its value and makes the client idle. */
  take(client: string | number): T | undefined;
}

const STATUSES: readonly string[] = ['idle', 'pending', 'resolved', 'rejected'];

export class TrackedCalls<T> implements Calls<T> {
  readonly status: Record<string, unknown>;
  readonly result: Record<string, T | undefined>;
  private readonly phase: Record<string, 'free' | 'pending' | 'resolved'>;
  private readonly names: StatusNames;
  private readonly scheduler: () => Scheduler;

  constructor(clients: Iterable<string | number>, names: StatusNames, scheduler: Scheduler) {
    const all = [...clients];
    const each = <V>(value: V): Record<string, V> =>
      Object.fromEntries(all.map((client) => [client, value]));
    this.names = merged({ idle: 'idle', pending: 'pending', resolved: 'resolved' }, names);
    this.status = each(this.names.idle);
    this.result = each(undefined);
    this.phase = each('free');
    // The function hides the scheduler from the key.
    this.scheduler = () => scheduler;
  }

  start(client: string | number, call: () => T | PromiseLike<T>, own: StatusNames = {}): void {
    if (this.phaseOf(client) !== 'free') return void this.scheduler().skip();
    const names = merged(this.names, own);
    this.set(client, 'pending', names.pending);
    const run = async (): Promise<unknown> => {
      try {
        const value = await call();
        this.set(
          client,
          names.resolved === names.idle ? 'free' : 'resolved',
          names.resolved,
          value,
        );
        return value;
      } catch (error) {
        if (!('rejected' in names) || error instanceof TlaError) throw error;
        this.set(client, 'free', names.rejected);
        return { rejected: error };
      }
    };
    this.scheduler().track(run());
  }

  take(client: string | number): T | undefined {
    if (this.phaseOf(client) !== 'resolved') return void this.scheduler().skip();
    const value = this.result[client];
    this.set(client, 'free', this.names.idle);
    return value;
  }

  private set(
    client: string | number,
    phase: 'free' | 'pending' | 'resolved',
    status: unknown,
    result?: T,
  ): void {
    this.phase[client] = phase;
    this.status[client] = status;
    this.result[client] = result;
  }

  private phaseOf(client: string | number): string | undefined {
    if (Object.hasOwn(this.phase, client)) return this.phase[client];
    throw new TlaError(
      'config',
      `world.calls has no client ${client}; it has: ${Object.keys(this.phase).join(', ')}`,
    );
  }
}

function merged(defaults: StatusNames, names: StatusNames): StatusNames {
  const unknown = Object.keys(names).find((name) => !STATUSES.includes(name));
  if (unknown !== undefined)
    throw new TlaError(
      'config',
      `world.calls has no status ${unknown}${suggestion(unknown, STATUSES)}`,
    );
  return { ...defaults, ...names };
}
