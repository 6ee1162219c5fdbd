/** Writes paths with their expected variables, which the libraries replay without Lockstep. docs/other-languages.md has the format. */
import type { Divergence } from '../compare/result.ts';
import { type Fields, type Json, VERSION } from './contract.ts';
import { type Edge, edgesFrom, edgesTo, type Local, type Message, merged } from './graph.ts';
import { edgesOf, type LiveModel } from './model.ts';

/** A path goes on to further transitions until it has this many steps. */
const MAX_STEPS = 100;

/** The file with these paths. */
export function pathsFile(paths: readonly string[]): string {
  return [JSON.stringify({ lockstep: VERSION, paths: paths.length }), ...paths, ''].join('\n');
}

export class Export {
  private readonly live: LiveModel;
  private readonly model: string;

  constructor(live: LiveModel, model: string) {
    this.live = live;
    this.model = model;
  }

  /** Paths that together take every transition and refusal. With a network, each path concerns one node. */
  covering(): readonly string[] {
    // Refusals are taken first, because they do not leave the state.
    const isRefusal = ({ from, to }: Edge): number => Number(to !== undefined && merged(to) === from);
    const left = new Map(
      this.live.graph.expanded.map((local) => [local, edgesFrom(local).toSorted((a, b) => isRefusal(a) - isRefusal(b))]),
    );
    const lines: string[] = [];
    for (const [local, edges] of left)
      while (edges.length > 0) {
        const path = [...edgesTo(local)];
        const limit = path.length + MAX_STEPS;
        for (let edge = edges.pop(); edge?.to !== undefined; edge = path.length < limit ? left.get(merged(edge.to))?.pop() : undefined)
          path.push(edge);
        lines.push(this.line(local.node, this.recorded(path)));
      }
    return lines;
  }

  /** The path to a divergence, which fails until the code is fixed. It is empty if the code never offers the action that differs. */
  counterexample({ kind, codeState, step }: Divergence): readonly string[] {
    const { live } = this;
    if (kind === 'initial') {
      const [state] = live.steps.initialStates();
      const expected = (root: Local): Fields => this.patterns(root, state && live.variables.partOf(state, root.node), undefined);
      return live.graph.roots.map((root) => this.line(root.node, [], expected(root)));
    }
    const s = Number(codeState);
    const all = [...live.code.actions(s)];
    const wrong = all.filter((edge) => live.move(s, edge).allowed !== undefined);
    const last = [...wrong, ...all].find((edge) => live.text(edge) === step?.label) ?? wrong[0];
    if (last === undefined) return [];
    const path = edgesOf(live.at(s)).filter(({ from }) => from.node === last.from.node);
    return [this.line(last.from.node, [...this.recorded(path), this.failing(s, last)])];
  }

  private failing(s: number, edge: Edge): Json {
    const { live } = this;
    const { action, from, to } = edge;
    const [right, ...others] = live.move(s, edge).allowed ?? [];
    // Steps that the code reports are no standard for what it should have done.
    if (right !== undefined && others.length === 0 && edge.steps === undefined && !live.variables.hasNetwork)
      return { action, changes: this.patterns(to ?? from, live.variables.partOf(right.state, 0), from.values) };
    return to === undefined ? { action, wrong: true } : { ...this.stepOf(edge, to), wrong: true };
  }

  private recorded(path: readonly Edge[]): readonly Json[] {
    return path.flatMap((edge) => (edge.to === undefined ? [] : [this.stepOf(edge, edge.to)]));
  }

  private stepOf({ action, from, sent }: Edge, to: Local): Fields {
    const changes = this.patterns(to, to.values, from.values);
    return this.live.variables.hasNetwork
      ? { action, changes, sent: { '#set': sent.flatMap((m) => this.message(m)) } }
      : { action, changes };
  }

  private message({ message, value }: Message): readonly Json[] {
    if (message === undefined) return [];
    return [value === undefined ? message : this.live.values.toPattern(value, message)];
  }

  /** The patterns of the variables whose values are not those in `before`. */
  private patterns({ seen }: Local, now: readonly number[] | undefined, before: readonly number[] | undefined): Fields {
    const { variables, values } = this.live;
    if (now === undefined) return seen.variables;
    const changed = variables.read.flatMap((name, i) =>
      now[i] === before?.[i] ? [] : [[name, values.toPattern(now[i] ?? -1, seen.variables[name])] as const],
    );
    return Object.fromEntries(changed);
  }

  private line(node: number, steps: readonly Json[], initial?: Fields): string {
    const { constants, graph, variables } = this.live;
    const root = graph.roots[node];
    const start = initial ?? (root && this.patterns(root, root.values, undefined));
    return JSON.stringify({ model: this.model, constants, node: variables.nodes[node], initial: start, steps });
  }
}
