/**
 * Looks for state that the default key misses because no field leads to it: variables of modules
 * and closures, fields of `globalThis`, static fields, and entries of weak maps. It follows the
 * names that the handlers and the system's classes and functions mention.
 */
import { createRequire } from 'node:module';
import { types } from 'node:util';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { WatchedRoute } from '../contract/contract.ts';
import { type Edge, edgesFrom, type Graph, merged, routeTo } from '../model/graph.ts';
import { innerParts, type NamedValues, outerVariables } from './debugger.ts';
import { isNative, objectsIn, snapshot, type Unwrap } from './key.ts';
import { changedIn, lostBetween, type Variables, variablesIn, type Watched } from './variables.ts';

/** The debugger is slow, so one snapshot opens at most this many functions. */
const MAX_FUNCTIONS = 150;
/** No further path is tried once the snapshots have this many parts in all. */
const MAX_PARTS = 60_000;
const MAX_TRANSITIONS = 40;

/** Node changes variables of these modules for its own purposes. */
const NODE_MODULES =
  'assert async_hooks buffer console crypto events fs fs/promises process stream timers timers/promises util zlib';

/**
 * Paths that end with each action, both taken and refused, and then with transitions from all over
 * the graph.
 */
export function sampleRoutes(graph: Graph): readonly WatchedRoute[] {
  const edges = graph.expanded.flatMap(edgesFrom);
  const twinOf = (edge: Edge): WatchedRoute['twin'] =>
    edge.to === undefined || merged(edge.to).via === edge
      ? undefined
      : routeTo(merged(edge.to)).path;
  const kindOf = (edge: Edge): string => {
    const to = edge.to && merged(edge.to);
    return `${edge.type} ${to === edge.from} ${to?.via === edge}`;
  };
  const first = new Map(edges.toReversed().map((edge) => [kindOf(edge), edge]));
  const spread = edges
    .toReversed()
    .filter((_, i) => i % Math.ceil(edges.length / MAX_TRANSITIONS) === 0);
  return [...new Set([...first.values(), ...spread])].map((edge) => ({
    node: graph.options.nodes[edge.from.node],
    path: [...routeTo(edge.from).path, edge.action],
    twin: twinOf(edge),
  }));
}

export class Outside {
  /** The first variable that actions were seen to change. */
  changed: string | undefined;
  /** The variables that differ between states which the search has taken for one. */
  readonly lost: Set<string> = new Set();
  private parts = 0;
  private readonly ofNode: ReadonlySet<unknown>;

  constructor() {
    const modules = NODE_MODULES.split(' ').map((name) =>
      createRequire(process.execPath)(`node:${name}`),
    );
    const exported = modules.flatMap((one) =>
      Object.values(Object.getOwnPropertyDescriptors(one)).map(({ value }) => value),
    );
    this.ofNode = new Set([globalThis, ...modules, ...exported]);
  }

  /** @param watch takes a path on a new system, and reads the variables with `around` */
  *compare(
    routes: readonly WatchedRoute[],
    watch: (node: WatchedRoute['node'], path: WatchedRoute['path']) => Coroutine<Watched>,
  ): Coroutine<void> {
    for (const { node, path, twin } of routes) {
      if (this.parts >= MAX_PARTS) break;
      if (twin === undefined && this.changed !== undefined) continue;
      const known = twin && (yield* watch(node, twin));
      const watched = yield* watch(node, path);
      for (const name of known ? lostBetween(known, watched) : []) this.lost.add(name);
      this.changed ??= changedIn(watched)[0];
    }
  }

  /** Returns a function that reads the variables around this system. */
  around(system: unknown, code: readonly unknown[], unwrap: Unwrap): () => Variables {
    const classes = objectsIn(system, unwrap).flatMap(
      (x) => Object.getPrototypeOf(x)?.constructor ?? [],
    );
    return () => {
      const roots = new Set([...code, ...classes, ...closedPartsOf(system, unwrap)]);
      let opened = 0;
      const objects = objectsIn(system, unwrap);
      const hidden = (x: object): NamedValues => {
        if (isWrapper(x)) return ++opened > MAX_FUNCTIONS ? [] : innerParts(x);
        if (types.isWeakMap(x))
          return [['', objects.filter((one) => x.has(one)).map((one) => x.get(one))]];
        if (types.isWeakSet(x)) return [['', objects.filter((one) => x.has(one)).length]];
        if (typeof x !== 'function')
          return Object.prototype.toString.call(x) === '[object Module]'
            ? Object.entries(x)
            : [['', x.constructor]];
        return isNative(x) || ++opened > MAX_FUNCTIONS ? [] : partsOfFunction(x);
      };
      const taken = snapshot(
        roots,
        (x) => (x === system || this.isForeign(x) ? 'skipped' : unwrap(x)),
        hidden,
      );
      this.parts += taken.parts.length;
      return variablesIn(taken);
    };
  }

  /**
   * A binding leads to the runner's own state. A handler seems to mention it if a parameter has
   * the same name.
   */
  private isForeign(x: object): boolean {
    return this.ofNode.has(x) || ['live', 'protocol'].every((name) => Object.hasOwn(x, name));
  }
}

function isWrapper(x: unknown): boolean {
  if (types.isProxy(x) || types.isGeneratorObject(x)) return true;
  return typeof x === 'function' && String(x.name).startsWith('bound ') && isNative(x);
}

/** The system's functions, and its other closed objects under the names of their fields. */
function closedPartsOf(system: unknown, unwrap: Unwrap): readonly unknown[] {
  return snapshot(system, unwrap).queue.flatMap(({ name, value }): readonly unknown[] => {
    if (types.isWeakMap(value) || types.isWeakSet(value) || isWrapper(value))
      return [{ [name || 'system']: value }];
    return typeof value === 'function' ? [value] : [];
  });
}

/**
 * The source of a class includes its methods. Methods that were assigned to a prototype are
 * enumerable.
 */
function partsOfFunction(x: object): NamedValues {
  const fields = [x, Reflect.get(x, 'prototype') ?? {}].flatMap((owner) =>
    Object.entries(Object.getOwnPropertyDescriptors(owner)),
  );
  const own: NamedValues = fields
    .filter(([, { enumerable }]) => enumerable)
    .map(([name, { value }]) => [name, value]);
  return [...outerVariables(x), ...globalsOf(x), ...own, ['', Object.getPrototypeOf(x)]];
}

/** The data that a function keeps in fields of the global object, as in `globalThis.calls++`. */
function globalsOf(x: object): NamedValues {
  const source = Function.prototype.toString.call(x);
  return [...source.matchAll(/\bglobal(?:This)?\)?\??\.([\w$]+)/g)].flatMap(([, name = '']) => {
    const { value, enumerable } = Object.getOwnPropertyDescriptor(globalThis, name) ?? {};
    return enumerable && typeof value !== 'function' ? [[name, value] as const] : [];
  });
}
