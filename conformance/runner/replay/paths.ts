/**
 * The tree of the paths that a replay has run. The model gets a path's id in place of the system's
 * key, so that it merges no states.
 */
import { getOrCompute } from '../../support/index.ts';
import { type Action, isFailure, type Reply, type Request } from '../stateful/contract/contract.ts';
import type { NodeState } from '../stateful/model/graph.ts';
import { keyOf } from '../stateful/sequences/state-graph.ts';
import type { Step } from './follower.ts';

export interface Path extends Step {
  readonly id: number;
  next: Map<string, Path> | undefined;
  /** The system's own key, once it has been seen. */
  key: string | undefined;
}

export class Paths {
  private readonly all: Path[] = [];
  private readonly roots: Map<string | undefined, Path> = new Map();

  /** True if the system has given a key. */
  get hasKey(): boolean {
    return this.all.some(({ key }) => key !== undefined);
  }

  to({ seen }: NodeState): Path {
    const path = this.all[Number(seen.key)];
    if (path === undefined) throw new Error('internal: a state of a replay has no path');
    return path;
  }

  after(before: Path, action: Action): Path {
    before.next ??= new Map();
    return getOrCompute(before.next, keyOf(action), () => this.add(before.node, action, before));
  }

  keyedReply({ node, path: actions }: Request, { state, next }: Reply): Reply {
    const root = getOrCompute(this.roots, node, () => this.add(node, undefined, undefined));
    const path = actions.reduce((before, action) => this.after(before, action), root);
    return {
      state: keyed(state, path),
      next: next.map(({ action, seen, ...rest }) => ({
        ...rest,
        action,
        seen: keyed(seen, isUnchanged(path, state, seen) ? path : this.after(path, action)),
      })),
    };
  }

  private add(node: Path['node'], action: Action | undefined, before: Path | undefined): Path {
    const path = { id: this.all.length, node, action, before, next: undefined, key: undefined };
    this.all.push(path);
    return path;
  }
}

/**
 * With a network, an action that leaves the key and the variables unchanged keeps its path, because
 * its claimed steps are not meant to be checked.
 */
export function isUnchanged(
  { node }: Path,
  before: Reply['state'],
  after: Reply['state'],
): boolean {
  return (
    node !== undefined &&
    !isFailure(before) &&
    !isFailure(after) &&
    before.key === after.key &&
    JSON.stringify(before.variables) === JSON.stringify(after.variables)
  );
}

/** A node without a key gets none, so that the model can report that. */
export function keyed(seen: Reply['state'], path: Path): Reply['state'] {
  if (isFailure(seen) || (path.node !== undefined && seen.key === undefined)) return seen;
  path.key ??= seen.key;
  return { ...seen, key: String(path.id) };
}
