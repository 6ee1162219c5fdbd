import type { Rights } from '../access/users.ts';
import type { Expected, KeyResponse, StoreKeyOp } from '../kv/operations.ts';

/** The interface between the commands and the script runner. */

/** A script, as `redis.lua` takes it. */
export interface ScriptStep {
  readonly words: readonly string[];
  readonly isReadOnly: boolean;
}

/** A script, or a transaction that has scripts among its commands. */
export interface ScriptTransaction {
  readonly steps: readonly (ScriptStep | readonly StoreKeyOp[])[];
  /** The steps are executed only if these marks match. */
  readonly expected: readonly Expected[];
  /** The user's permissions. If they are `undefined`, everything is allowed. */
  readonly rights: Rights | undefined;
}

/** The outcome of a `ScriptTransaction`. */
export type Result =
  /** The result of each step. */
  | { readonly said: readonly (string | readonly KeyResponse[])[] }
  /** A watched key had changed. */
  | { readonly lapsed: true }
  /** It failed with this error reply. */
  | { readonly failure: string };

/** One server's script cache and script runner. */
export interface Scripts {
  /** Caches a script, and returns its hash. */
  keep(script: string): string;
  find(hash: string): string | undefined;
  forget(hash: string): void;
  forgetAll(): void;
  /** Kills the running script. Returns false if there is none. */
  kill(): boolean;
  /** @param keys the keys that the transaction declares */
  run(transaction: ScriptTransaction, keys: readonly string[]): Promise<Result>;
}
