/**
 * Replays the path of a difference on a new system. The search joins that path from steps that ran
 * on different systems, so a key that misses some state could otherwise blame correct code.
 */
import { typedAs } from '../../compare/cast.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Divergence } from '../../compare/findings.ts';
import { isFailure } from '../contract/contract.ts';
import {
  type Edge,
  edgesTo,
  type Graph,
  merged,
  type NodeState,
  type Route,
  Unfinished,
} from '../model/graph.ts';
import { edgesOf, type StatefulModel } from '../model/model.ts';
import { listsSameActions, reportsSame } from './audit.ts';

/**
 * @returns a path whose states the key has merged wrongly, or undefined if the difference is real
 * @throws Unfinished
 */
export function* confirm(
  live: StatefulModel,
  divergence: Divergence,
): Coroutine<Route | undefined> {
  const { graph } = live;
  // A child process may still be working on a batch.
  yield* live.prepare([]);
  const { way, last } = stepsOf(live, divergence);
  for (const root of graph.roots) {
    const own = way.filter(({ from }) => from.node === root.node);
    const ends = last.filter(({ from }) => from.node === root.node).map((edge) => [...own, edge]);
    for (const path of [...own.map((_, i) => own.slice(0, i + 1)), ...ends]) {
      if (yield* repeats(graph, root, path, false)) continue;
      const recorded = path.slice(-1).flatMap((edge) => [...edgesTo(edge.from), edge]);
      if (yield* repeats(graph, root, recorded, false, false))
        return { node: root.node, path: path.map(({ action }) => action) };
      throw unconfirmed(
        divergence,
        graph.options.driver.pending ??
          'the system is not deterministic, or its `copy` shares state',
      );
    }
    const { pending } = graph.options.driver;
    if (pending !== undefined && !(yield* repeats(graph, root, ends[0] ?? own, true)))
      throw unconfirmed(divergence, pending);
  }
  return undefined;
}

export function unconfirmed(
  { message, error }: Divergence,
  cause: string = 'the key misses some state, such as a variable of a closure; make all state anew in `create`, and include it in `read` or a `key`',
): Unfinished {
  return new Unfinished(
    `a difference (${message}) did not recur on a new system`,
    `The likely cause is that ${cause}`,
  ).after(error);
}

/**
 * The path to the state where the sides differ, and the actions there that may show the difference.
 */
export function stepsOf(
  live: StatefulModel,
  { kind, codeState, codeActions }: Divergence,
): Readonly<Record<'way' | 'last', readonly Edge[]>> {
  if (kind === 'initial') return { way: [], last: [] };
  const s = Number(codeState);
  const all = [...live.code.actions(s)];
  const wrong = all.filter((edge) => live.transition(s, edge).allowed !== undefined);
  return {
    way: codeActions === undefined ? edgesOf(live.at(s)) : typedAs(codeActions),
    last: wrong.length > 0 ? wrong : all,
  };
}

/** True if one system takes the whole path, and its last action has the recorded result. */
function* repeats(
  graph: Graph,
  root: NodeState,
  edges: readonly Edge[],
  isPatient: boolean,
  withActions: boolean = true,
): Coroutine<boolean> {
  const { driver, nodes, fits } = graph.options;
  const node = nodes[root.node];
  const path = edges.map(({ action }) => action);
  const edge = edges.at(-1);
  const to = edge === undefined ? root : edge.to;
  const [reply] = yield* driver.run([{ node, path, next: [], isPatient }]);
  if (reply === undefined || isFailure(reply.state)) return to === undefined;
  if (to === undefined || (withActions && !listsSameActions(reply.state, merged(to)))) return false;
  const { variables } = reply.state;
  if (JSON.stringify(variables) !== JSON.stringify(to.seen.variables) && !fits(variables, to))
    return false;
  if (edge === undefined) return true;
  // Messages and steps are reported only for the actions in `next`.
  const [again] = yield* driver.run([{ node, path: path.slice(0, -1), next: path.slice(-1) }]);
  const seen = again?.next[0]?.seen;
  return seen !== undefined && !isFailure(seen) && reportsSame(graph, seen, edge);
}
