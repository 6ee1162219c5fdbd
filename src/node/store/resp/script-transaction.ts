import type { Rights } from '../access/users.ts';
import type { Expected, KeyResponse, StoreKeyOp } from '../kv/operations.ts';

/** What commands ask for who have scripts. */

/** A script, as `redis.lua` takes it. */
export interface ScriptStep {
  readonly words: readonly string[];
  readonly isReadOnly: boolean;
}

/** A script, or a transaction that has scripts among its commands. */
export interface Whole {
  readonly steps: readonly (ScriptStep | readonly StoreKeyOp[])[];
  /** It is done only if these are so. */
  readonly expected: readonly Expected[];
  /** Of the user for whom it is done; `undefined`: everything may be done. */
  readonly rights: Rights | undefined;
}

/** What has come of a whole. */
export type Result =
  /** What each step says. */
  | { readonly said: readonly (string | readonly KeyResponse[])[] }
  /** What it expects was not so. */
  | { readonly lapsed: true }
  /** It was not done: the answer that says why. */
  | { readonly failure: string };

/** The scripts of one server: those that its clients name by their hashes, and those that run. */
export interface Scripts {
  /** @returns its hash */
  keep(script: string): string;
  find(hash: string): string | undefined;
  forget(hash: string): void;
  forgetAll(): void;
  /** Ends the script that is running. @returns false where none is */
  kill(): boolean;
  /** Does a whole. @param keys that it says it needs */
  run(whole: Whole, keys: readonly string[]): Promise<Result>;
}
