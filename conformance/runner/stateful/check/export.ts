/**
 * Writes paths with their expected variables, which the libraries replay without Lockstep.
 * docs/other-languages.md has the format.
 */
import type { Divergence } from '../../compare/findings.ts';
import { type Fields, type Json, VERSION } from '../contract/contract.ts';
import {
  type Edge,
  edgesFrom,
  edgesTo,
  type Message,
  merged,
  type NodeState,
} from '../model/graph.ts';
import { edgesOf, type StatefulModel } from '../model/model.ts';

/** A path goes on to further transitions until it has this many steps. */
const MAX_STEPS = 100;

/** The file with these paths. */
export function pathsFile(paths: readonly string[]): string {
  return [JSON.stringify({ lockstep: VERSION, paths: paths.length }), ...paths, ''].join('\n');
}

/**
 * Paths that together take every transition and refusal. With a network, each path concerns one
 * node.
 */
export function coveringPaths(live: StatefulModel, model: string): readonly string[] {
  // Refusals are taken first, because they do not leave the state.
  const isRefusal = ({ from, to }: Edge): number => Number(to !== undefined && merged(to) === from);
  const left = new Map(
    live.graph.expanded.map((local) => [
      local,
      edgesFrom(local).toSorted((a, b) => isRefusal(a) - isRefusal(b)),
    ]),
  );
  const lines: string[] = [];
  for (const [local, edges] of left)
    while (edges.length > 0) {
      const path = [...edgesTo(local)];
      const limit = path.length + MAX_STEPS;
      for (
        let edge = edges.pop();
        edge?.to !== undefined;
        edge = path.length < limit ? left.get(merged(edge.to))?.pop() : undefined
      )
        path.push(edge);
      lines.push(line(live, model, local.node, recordedSteps(live, path)));
    }
  return lines;
}

/**
 * The path to a divergence, which fails until the code is fixed. It is empty if the code never
 * offers the action that differs.
 */
export function counterexamplePaths(
  live: StatefulModel,
  model: string,
  { kind, codeState, step }: Divergence,
): readonly string[] {
  if (kind === 'initial') {
    const [state] = live.steps.initialStates();
    const expected = (root: NodeState): Fields =>
      patterns(live, root, state && live.variables.partOf(state, root.node), undefined);
    return live.graph.roots.map((root) => line(live, model, root.node, [], expected(root)));
  }
  const s = Number(codeState);
  const all = [...live.code.actions(s)];
  const wrong = all.filter((edge) => live.transition(s, edge).allowed !== undefined);
  const last = [...wrong, ...all].find((edge) => live.text(edge) === step?.label) ?? wrong[0];
  if (last === undefined) return [];
  const path = edgesOf(live.at(s)).filter(({ from }) => from.node === last.from.node);
  return [
    line(live, model, last.from.node, [...recordedSteps(live, path), failingStep(live, s, last)]),
  ];
}

function failingStep(live: StatefulModel, s: number, edge: Edge): Json {
  const { action, from, to } = edge;
  const [right, ...others] = live.transition(s, edge).allowed ?? [];
  // Steps that the code reports are no standard for what it should have done.
  if (
    right !== undefined &&
    others.length === 0 &&
    edge.steps === undefined &&
    !live.variables.hasNetwork
  )
    return {
      action,
      changes: patterns(live, to ?? from, live.variables.partOf(right.state, 0), from.values),
    };
  return to === undefined ? { action, wrong: true } : { ...stepOf(live, edge, to), wrong: true };
}

function recordedSteps(live: StatefulModel, path: readonly Edge[]): readonly Json[] {
  return path.flatMap((edge) => (edge.to === undefined ? [] : [stepOf(live, edge, edge.to)]));
}

function stepOf(live: StatefulModel, { action, from, sent }: Edge, to: NodeState): Fields {
  const changes = patterns(live, to, to.values, from.values);
  return live.variables.hasNetwork
    ? { action, changes, sent: { '#set': sent.flatMap((m) => messagePattern(live, m)) } }
    : { action, changes };
}

function messagePattern(live: StatefulModel, { message, value }: Message): readonly Json[] {
  if (message === undefined) return [];
  return [value === undefined ? message : live.values.toPattern(value, message)];
}

/** The patterns of the variables whose values are not those in `before`. */
function patterns(
  live: StatefulModel,
  { seen }: NodeState,
  now: readonly number[] | undefined,
  before: readonly number[] | undefined,
): Fields {
  const { variables, values } = live;
  if (now === undefined) return seen.variables;
  const changed = variables.read.flatMap((name, i) =>
    now[i] === before?.[i]
      ? []
      : [[name, values.toPattern(now[i] ?? -1, seen.variables[name])] as const],
  );
  return Object.fromEntries(changed);
}

function line(
  live: StatefulModel,
  model: string,
  node: number,
  steps: readonly Json[],
  initial?: Fields,
): string {
  const { constants, graph, variables } = live;
  const root = graph.roots[node];
  const start = initial ?? (root && patterns(live, root, root.values, undefined));
  return JSON.stringify({ model, constants, node: variables.nodes[node], initial: start, steps });
}
