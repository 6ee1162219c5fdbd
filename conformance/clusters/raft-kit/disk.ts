/** A key-value store in memory, which loses in a crash what was not synced. */
import { typedAs } from '../../runner/index.ts';
import { copyOf } from './copy.ts';

export interface RaftDisk {
  /** Returns a copy of the newest value, even if it is not synced. */
  get<T = unknown>(key: string): T | undefined;
  /** Stores a copy of the value. */
  set(key: string, value: unknown): void;
  delete(key: string): void;
  keys(): readonly string[];
  /** Pauses once, and then makes durable every write from before the call. */
  sync(): Promise<void>;
}

/** @param durable the content that survives a crash, which `sync` updates */
export function diskOf(durable: Map<string, unknown>, pause: () => Promise<void>): RaftDisk {
  const current = new Map(durable);
  const unsynced: ((content: Map<string, unknown>) => void)[] = [];
  let synced = 0;
  const write = (change: (content: Map<string, unknown>) => void): void => {
    change(current);
    unsynced.push(change);
  };
  return {
    get: (key) => typedAs(copyOf(current.get(key), structuredClone)),
    set(key, value) {
      const copy = copyOf(value, structuredClone);
      write((content) => content.set(key, copy));
    },
    delete: (key) => write((content) => content.delete(key)),
    keys: () => [...current.keys()].sort(),
    async sync() {
      const written = synced + unsynced.length;
      await pause();
      for (; synced < written; synced++) unsynced.shift()?.(durable);
    },
  };
}
