import { createHash } from 'node:crypto';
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
  readonly cache: ScriptCache;
  /** Kills the running script. Returns false if there is none. */
  kill(): boolean;
  /** @param keys the keys that the transaction declares */
  run(transaction: ScriptTransaction, keys: readonly string[]): Promise<Result>;
}

/** The maximum total size of the cached scripts, in bytes. */
const MAX_KEPT = 16_777_216;

/** A server's scripts, for `EVALSHA`. */
export class ScriptCache {
  /** The scripts by hash, least recently used first. */
  private readonly kept: Map<string, string> = new Map();
  private size = 0;

  /** Caches a script, and returns its hash. */
  keep(script: string): string {
    const hash = createHash('sha1').update(script, 'latin1').digest('hex');
    this.forget(hash);
    this.kept.set(hash, script);
    this.size += script.length;
    for (const old of this.kept.keys()) {
      if (this.size <= MAX_KEPT) break;
      this.forget(old);
    }
    return hash;
  }

  find(hash: string): string | undefined {
    const script = this.kept.get(hash);
    if (script === undefined) return undefined;
    this.kept.delete(hash);
    this.kept.set(hash, script);
    return script;
  }

  forget(hash: string): void {
    this.size -= this.kept.get(hash)?.length ?? 0;
    this.kept.delete(hash);
  }

  forgetAll(): void {
    this.kept.clear();
    this.size = 0;
  }
}
