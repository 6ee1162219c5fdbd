/** Describes how the servers of a protocol differ from its models. */
import { asGiven } from '../../../../src/core/assert.ts';
import type { Reader } from '../../../../src/core/index.ts';
import type { Disk } from './disk.ts';

export interface Server<C, S, M, D> {
  /** The configuration that this process would have as a server. */
  config(c: C, self: string): object;
  /** For a protocol that reads the bounds itself: a configuration whose bounds rule out nothing. */
  loosened?(c: C): C;
  readonly decode: Reader<M>;
  readonly decodeDurable: Reader<D>;
  /** Without a disk, the result of `durable` is stored as one JSON text. */
  diskFor?(c: C): Disk<C, S, D> | undefined;
  /**
   * A server learns of others while it runs, and its tables have no entry for them at first. These
   * functions remove the entries that say no more than a missing one.
   */
  sparse?(state: S): S;
  sparseMessage?(m: M): M;
  /** The state after a snapshot, if the application had supplied this state machine. */
  withMachine?(state: S, machine: readonly string[]): S;
}

/** For a protocol without decoders. */
export const unchecked: <T>(x: unknown) => T = asGiven;

export function withoutEntries<V>(
  table: Readonly<Record<string, V>>,
  isRemoved: (value: V, name: string) => boolean,
): Readonly<Record<string, V>> {
  const rest: Record<string, V> = {};
  for (const [name, value] of Object.entries(table))
    if (!isRemoved(value, name)) rest[name] = value;
  return rest;
}
