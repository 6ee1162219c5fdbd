/** Compares the steps of long runs with those of an exhaustive search. */
import { unordered } from '../confirm/audit.ts';
import { type Edge, edgesFrom, type NodeState } from '../model/graph.ts';
import type { StatefulModel } from '../model/model.ts';

/** True if the runs have had a result that the search has never had for the same call. */
export function hasNewStep(runs: StatefulModel, searched: StatefulModel): boolean {
  const reached = new Set(runs.graph.expanded.map(stateText));
  const known = new Set(
    searched.graph.expanded
      .filter((local) => reached.has(stateText(local)))
      .flatMap(edgesFrom)
      .map(stepText),
  );
  return runs.graph.expanded.flatMap(edgesFrom).some((edge) => !known.has(stepText(edge)));
}

function stateText(local: NodeState | undefined): string {
  return String(local?.values);
}

function stepText({ from, action, to }: Edge): string {
  return `${stateText(from)} ${unordered(action)} ${stateText(to)}`;
}
