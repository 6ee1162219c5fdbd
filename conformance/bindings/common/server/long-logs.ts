/**
 * Repeats a run with long logs. A `List` shares chunks with earlier lists only beyond 64 items, and
 * that is where caches go wrong. Few generated states have such a log, and hardly any of their
 * steps overwrite an entry. So a run's changes to a log are made again behind a prefix.
 */
import { asRecord, propertiesOf } from '../../../../src/core/assert.ts';
import { items, type List, spliced } from '../../../../src/core/index.ts';

/** Behind the first prefix, a short log stays in one chunk. Behind the second, it completes one. */
export const PREFIXES: readonly number[] = [70, 95];

export function isList(x: unknown): x is List<unknown> {
  return typeof propertiesOf(x).at === 'function' && typeof x === 'object';
}

/**
 * The same states, with `prefix` more items at the start of the field `name`. They are fit for
 * `durable`, but not for a step or a decoder.
 */
export function lengthened<S extends object>(
  run: readonly S[],
  name: string,
  prefix: number,
): readonly S[] {
  const logs = run.map((state) => asRecord(state)[name]).map((x) => (isList(x) ? items(x) : []));
  const filler = logs.find((log) => log.length > 0)?.[0];
  if (filler === undefined) return [];

  let long = spliced<unknown>([], 0, new Array(prefix).fill(filler));
  return run.map((state, k) => {
    const before = logs[k - 1] ?? [];
    const log = logs[k] ?? [];
    const fork = log.findIndex((item, n) => item !== before[n]);
    const shared = fork < 0 ? log.length : fork;
    long = spliced(long, prefix + shared, log.slice(shared));
    return { ...state, [name]: long };
  });
}
