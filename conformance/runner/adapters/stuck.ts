/** Finds calls that can never return although something still happens, for example code that polls a lock that nobody releases. */
import { type Edge, edgesFrom, type Graph, type Local, merged } from './graph.ts';

export const NEVER_RETURNS =
  'never returns. It is deadlocked, or it awaits something that the binding does not wrap. If it should wait for a later action, do not return its promise from `act`';

/** Returns the first action after which no sequence of actions lets all calls return. */
export function firstStuck({ expanded }: Graph): Edge | undefined {
  const before = new Map<Local, Local[]>();
  for (const { from, to } of expanded.flatMap(edgesFrom))
    if (to !== undefined && before.get(merged(to))?.push(from) === undefined) before.set(merged(to), [from]);
  // A state that a random walk did not expand may still lead to a return.
  const hopeful = new Set([...before.keys()].filter(({ seen, own }) => seen.isBusy !== true || own === undefined));
  for (const local of hopeful) for (const earlier of before.get(local) ?? []) hopeful.add(earlier);
  return expanded.find((local) => local.seen.isBusy === true && !hopeful.has(local))?.via;
}
