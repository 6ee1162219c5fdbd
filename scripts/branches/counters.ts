/** Reads the counters of the instrumented protocols in this thread. */
import { asGiven } from '../../src/core/assert.ts';

interface FileCounters {
  readonly f: Record<string, number>;
  readonly b: Record<string, number[]>;
}

/**
 * Returns each counter that has counted since the last call, as its file and its name. `f` is a
 * function, `b` a branch, and `k` an operand that was evaluated more often than the next one.
 */
export function takeCounters(): readonly string[] {
  const all = asGiven<Record<string, FileCounters>>(Reflect.get(globalThis, '__coverage__') ?? {});
  const taken: string[] = [];
  for (const [file, { f, b }] of Object.entries(all)) {
    for (const [id, count] of Object.entries(f)) {
      if (count > 0) taken.push(`${file} f ${id}`);
      f[id] = 0;
    }
    for (const [id, counts] of Object.entries(b)) {
      for (const [k, count] of counts.entries()) {
        if (count > 0) taken.push(`${file} b ${id} ${k}`);
        if (count > (counts[k + 1] ?? count)) taken.push(`${file} k ${id} ${k}`);
      }
      counts.fill(0);
    }
  }
  return taken;
}
