import { isLoopback, OptionError } from '../../server/contract/options.ts';
import type { Limit } from '../../server/monitoring/resources.ts';
import { until } from '../../server/world/waiting.ts';

/** A port on which the store serves clients. */
export interface Listening {
  /** The actual port, which the system chooses if 0 was asked for. */
  readonly port: number;
  /** Begins a planned stop. New commands are refused from now on. */
  refuseNew(): void;
  /** Whether all accepted commands are answered. */
  isIdle(): boolean;
  /**
   * Stops accepting connections, and closes the open ones. After `refuseNew`, clients first get
   * time to read their answers.
   */
  close(): Promise<void>;
  limits(): readonly Limit[];
}

/**
 * A stopping port stays open until no command has arrived for `QUIET` milliseconds, and for
 * `LINGER` at most.
 */
const QUIET = 200;
const LINGER = 1000;

/**
 * Waits until clients have stopped sending, so that their last commands get a refusal instead of a
 * closed connection.
 */
export async function untilQuiet(lastCommandAt: () => number): Promise<void> {
  await until(() => performance.now() - lastCommandAt() >= QUIET, LINGER);
}

/** Milliseconds that clients get to read their last answers. */
export const LAST_ANSWERS = 500;

/**
 * Client traffic is not encrypted, so the store listens only on loopback addresses unless
 * `insecure` is set.
 * @param hasUsers whether clients must authenticate
 * @throws OptionError
 */
export function checkHost(host: string, insecure: boolean, hasUsers = false): void {
  if (insecure || isLoopback(host)) return;
  const why = hasUsers
    ? 'where others could read their passwords in transit'
    : 'without authentication';
  throw new OptionError(`clients would be served on ${host}, ${why}: allow that (insecure)`);
}
