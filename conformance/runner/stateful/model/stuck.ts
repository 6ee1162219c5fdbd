/** Finds calls that can never return, for example code that polls a lock that nobody releases. */
import type { Action, Failure } from '../contract/contract.ts';
import { type Edge, edgesFrom, type Graph } from './graph.ts';

/** A finding that needs the whole graph, so that no replay of one path can confirm it. */
export class EndlessWait extends Error {}

/** @param why completes "does not return," */
export function endlessWaitOf(call: string, why: string): Failure {
  const error = `${call} does not return, ${why}. If that is right, start it with \`world.calls\``;
  return { error, cause: new EndlessWait(error) };
}

/** Returns the first action that leaves a call waiting, of a type whose wait nothing ever ends. */
export function firstWaiting({
  expanded,
}: Graph): { readonly edge: Edge; readonly call: Action } | undefined {
  const edges = expanded.flatMap(edgesFrom);
  const mayWait = new Set(edges.flatMap((edge) => edge.resumes?.map(({ type }) => type) ?? []));
  for (const edge of edges) {
    const call = edge.waits?.find(({ type }) => !mayWait.has(type));
    if (call !== undefined) return { edge, call };
  }
  return undefined;
}
