import { isLoopback, OptionError } from '../../server/options.ts';

/** A port on which the store serves clients. */
export interface Listening {
  /** The actual port, which the system chooses if 0 was asked for. */
  readonly port: number;
  /** Stops accepting connections, and closes the open ones. */
  close(): Promise<void>;
}

/**
 * Client traffic is not encrypted, so the store listens only on loopback addresses unless `insecure` is set.
 * @param hasUsers whether clients must authenticate
 * @throws OptionError
 */
export function checkHost(host: string, insecure: boolean, hasUsers = false): void {
  if (insecure || isLoopback(host)) return;
  const why = hasUsers ? 'where others could read their passwords in transit' : 'without authentication';
  throw new OptionError(`clients would be served on ${host}, ${why}: allow that (insecure)`);
}
