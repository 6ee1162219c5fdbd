/**
 * Tests the assumption that states with the same key behave alike. The search reaches each state by
 * one path only, so this takes other paths on one living system, and compares the result with what
 * the search has recorded.
 */
import { Random } from '../../../checker/index.ts';
import type { BoundModel } from '../../compare/binding.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import {
  isFailure,
  isFields,
  isList,
  type Json,
  type Observation,
  type Reply,
} from '../contract/contract.ts';
import { KeptSystem } from '../contract/kept-system.ts';
import {
  type Edge,
  edgesFrom,
  edgesTo,
  type Graph,
  merged,
  type NodeState,
  type Route,
} from '../model/graph.ts';

/** The most paths to try if the system has no key, and if it has one. */
const PATHS = { withoutKey: 3000, withKey: 300 } as const;
/**
 * After leaving the search's own path, each path takes a random number of steps, up to one of
 * these.
 */
const LENGTHS: readonly number[] = [1, 2, 4, 8, 32];
const BATCH = 50;
/** The long runs of a network. Each is a path of one node. */
const LONG_RUNS = { count: 6, depth: 200 } as const;

/**
 * Returns a short path on which the system does not behave as recorded, if it finds one.
 * @param isKeyless true to ignore the keys
 */
export function* audit(
  graph: Graph,
  isKeyless: boolean,
  onProgress: () => void,
): Coroutine<Route | undefined> {
  const random = Random.forRun(1, 0);
  const others = graph.expanded
    .flatMap(edgesFrom)
    .filter((edge) => edge.to !== undefined && merged(edge.to).via !== edge);
  const count = Math.min(
    isKeyless || graph.roots[0]?.seen.key === undefined ? PATHS.withoutKey : PATHS.withKey,
    50 * others.length,
  );
  for (let done = 0; done < count; done += BATCH) {
    const paths = Array.from({ length: BATCH }, () => randomPath(random, others));
    const found = yield* firstSurprise(graph, paths, isKeyless);
    onProgress();
    if (found !== undefined) return routeOf(yield* shrink(graph, found, isKeyless));
  }
  return undefined;
}

/**
 * Like `audit`, with long paths. It serves the nodes of a network, which test sequences cannot run.
 * @param walks the user's random walks, of which each node takes as many
 */
export function* auditLongRuns(
  graph: Graph,
  walks: BoundModel['walks'],
  { random, onProgress }: { readonly random: Random; onProgress(): void },
): Coroutine<Route | undefined> {
  const { count, depth } = walks ?? LONG_RUNS;
  const runs =
    walks === undefined ? Math.max(count, graph.roots.length) : count * graph.roots.length;
  for (let run = 0; run < runs; run++) {
    const path = longPath(random, graph.roots[run % graph.roots.length], depth);
    const found = yield* untilSurprise(graph, path);
    onProgress();
    // Unlike a search, a long run calls `read` after every step, which may change the key.
    if (found !== undefined && (yield* firstSurprise(graph, [found], false)) !== undefined)
      return routeOf(yield* shrink(graph, found, false));
  }
  return undefined;
}

type Path = readonly Edge[];

function routeOf(path: Path): Route {
  return { node: path[0]?.from.node ?? 0, path: path.map((edge) => edge.action) };
}

/** A random path that stays among the states whose actions have been run. */
function longPath(random: Random, start: NodeState | undefined, length: number): Path {
  const path: Edge[] = [];
  for (let at = start; at !== undefined && path.length < length; ) {
    const edge = random.pick(edgesFrom(at).filter(({ to }) => to && merged(to).own !== undefined));
    if (edge !== undefined) path.push(edge);
    at = edge?.to && merged(edge.to);
  }
  return path;
}

/** Takes a path on one system. @returns the part that ends with a surprise, if there is one */
function* untilSurprise(graph: Graph, path: Path): Coroutine<Path | undefined> {
  const { driver, nodes } = graph.options;
  const system = new KeptSystem(driver, nodes[path[0]?.from.node ?? 0]);
  let seen = yield* system.open();
  try {
    for (const [i, edge] of path.entries()) {
      if (!isFailure(seen)) seen = yield* system.take(edge.action);
      if (!hasRecordedResult(graph, seen, edge, false)) return path.slice(0, i + 1);
    }
    return undefined;
  } finally {
    yield* system.release(isFailure(seen));
  }
}

function randomPath(random: Random, starts: readonly Edge[]): Path {
  let edge = random.pick(starts);
  const path = edge === undefined ? [] : [...edgesTo(edge.from)];
  for (
    let left = 1 + random.below(random.pick(LENGTHS) ?? 1);
    edge?.to !== undefined && left >= 0;
    left--
  ) {
    path.push(edge);
    edge = random.pick(edgesFrom(merged(edge.to)));
  }
  return path;
}

function* firstSurprise(
  graph: Graph,
  paths: readonly Path[],
  isKeyless: boolean,
): Coroutine<Path | undefined> {
  const { driver, nodes } = graph.options;
  const requests = paths.map((path) => {
    const actions = path.map((edge) => edge.action);
    return {
      node: nodes[path[0]?.from.node ?? 0],
      path: actions.slice(0, -1),
      next: actions.slice(-1),
      isKeyless,
    };
  });
  // The driver answers fewer requests only after a failure, which is a surprise too.
  const replies = yield* driver.run(requests);
  return paths[
    replies.findIndex((reply, i) => !isAsRecorded(graph, reply, paths[i]?.at(-1), isKeyless))
  ];
}

function isAsRecorded(
  graph: Graph,
  { state, next: [tried] }: Reply,
  edge: Edge | undefined,
  isKeyless: boolean,
): boolean {
  if (edge?.to === undefined) return true;
  return (
    tried !== undefined &&
    graph.matches(state, edge.from, isKeyless) &&
    hasRecordedResult(graph, tried.seen, edge, isKeyless)
  );
}

function hasRecordedResult(
  graph: Graph,
  seen: Reply['state'],
  edge: Edge,
  isKeyless: boolean,
): boolean {
  if (edge.to === undefined) return true;
  if (isFailure(seen) || !graph.matches(seen, edge.to, isKeyless)) return false;
  return reportsSame(graph, seen, edge) && listsSameActions(seen, merged(edge.to));
}

/** True if an action sent the recorded messages, and reported the recorded steps. */
export function reportsSame(graph: Graph, seen: Observation, edge: Edge): boolean {
  const sent = new Set(seen.sent?.map((one) => graph.messageFor(one)));
  const isSent =
    sent.size === new Set(edge.sent).size && edge.sent.every((message) => sent.has(message));
  return (
    isSent &&
    unordered(seen.steps) === unordered(edge.steps) &&
    unordered(seen.owed) === unordered(edge.owed)
  );
}

export function listsSameActions({ actions }: Observation, { seen }: NodeState): boolean {
  return unordered(actions) === unordered(seen.actions);
}

/** Encodes JSON without its order, because any array may stand for a set. */
export function unordered(json: Json | undefined): string {
  if (isList(json)) return `[${json.map(unordered).sort()}]`;
  if (!isFields(json)) return JSON.stringify(json ?? null);
  const fields = Object.entries(json).map(([name, value]) => `${name}:${unordered(value)}`);
  return `{${fields.sort()}}`;
}

/**
 * Cuts the path after its first surprise, and then drops steps for as long as a surprise remains.
 */
function* shrink(graph: Graph, found: Path, isKeyless: boolean): Coroutine<Path> {
  for (let path = found; ; ) {
    const prefixes = path.slice(1).map((_, i) => path.slice(0, i + 1));
    const without = [8, 4, 2, 1].flatMap((n) =>
      path.map((_, i) => rerouted(path[0], path.toSpliced(i, n))),
    );
    const shorter = [...prefixes, ...without].filter((one) => one.length > 0);
    const next = shorter.length === 0 ? undefined : yield* firstSurprise(graph, shorter, isKeyless);
    if (next === undefined) return path;
    path = next;
  }
}

/** Takes the same actions from the initial state, as far as the search has recorded them. */
function rerouted(first: Edge | undefined, wanted: Path): Path {
  const path: Edge[] = [];
  let at = first?.from;
  for (const { action } of wanted) {
    const text = JSON.stringify(action);
    const edge = at && edgesFrom(at).find((one) => JSON.stringify(one.action) === text);
    if (edge?.to === undefined) break;
    path.push(edge);
    at = merged(edge.to);
  }
  return path;
}
