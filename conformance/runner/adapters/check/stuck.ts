/** Finds calls that can never return, for example code that polls a lock that nobody releases. */
import type { Action } from '../contract.ts';
import { type Edge, edgesFrom, type Graph, type Local, merged } from '../model/graph.ts';

export const NEVER_RETURNS =
  'never returns. It is deadlocked, or it awaits something that the binding does not wrap';

/** Ends the message about a call whose wait no later action ends. */
export const MAY_WAIT = 'If that is right, start it with `world.calls`';

/**
 * True for the message of a finding that needs the whole graph, so that no replay of one path can
 * confirm it.
 */
export function isAboutAllPaths(message: string): boolean {
  return message.endsWith(MAY_WAIT);
}

/** Returns the first action after which no sequence of actions lets all calls return. */
export function firstStuck({ expanded }: Graph): Edge | undefined {
  const before = new Map<Local, Local[]>();
  for (const { from, to } of expanded.flatMap(edgesFrom))
    if (to !== undefined && before.get(merged(to))?.push(from) === undefined)
      before.set(merged(to), [from]);
  // A state that the search did not expand in full may still lead to a return.
  const hopeful = new Set(
    [...before.keys()].filter(
      ({ seen, own }) =>
        seen.isBusy !== true || own === undefined || own.length < (seen.actions?.length ?? 0),
    ),
  );
  for (const local of hopeful) for (const earlier of before.get(local) ?? []) hopeful.add(earlier);
  return expanded.find((local) => local.seen.isBusy === true && !hopeful.has(local))?.via;
}

/** The types of the calls that have waited for a later action, and have then returned. */
export function waitingTypes({ expanded }: Graph): ReadonlySet<string> {
  return new Set(
    expanded.flatMap(edgesFrom).flatMap((edge) => edge.resumes?.map(({ type }) => type) ?? []),
  );
}

/**
 * Returns the first action that leaves a call waiting whose type is not among those that may wait.
 */
export function firstWaiting(
  { expanded }: Graph,
  mayWait: ReadonlySet<string>,
): { readonly edge: Edge; readonly call: Action } | undefined {
  for (const edge of expanded.flatMap(edgesFrom)) {
    const call = edge.waits?.find(({ type }) => !mayWait.has(type));
    if (call !== undefined) return { edge, call };
  }
  return undefined;
}
