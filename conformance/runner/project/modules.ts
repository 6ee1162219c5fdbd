/**
 * Resolves a specification once for all of its models. A resolved module does not depend on the
 * configuration, and never changes.
 */
import {
  buildModel,
  Heap,
  loadModule,
  type Model,
  type ModuleReader,
  parseConfig,
  type ResolvedModule,
  type Source,
} from '../../checker/index.ts';

/** A module, with every file that was looked up to resolve it. */
interface Resolved {
  readonly spec: Source;
  readonly lookups: readonly {
    readonly name: string;
    readonly from: Source;
    readonly found: Source | undefined;
  }[];
  readonly module: ResolvedModule;
}

/** The cache is cleared when it has this many specifications. */
const CAPACITY = 64;

const resolved = new Map<string, Resolved>();

/**
 * Like `loadModel`, but reuses the resolved module if none of its files has changed.
 * @throws TlaError
 */
export function loadSharedModel(spec: Source, config: Source, read: ModuleReader): Model {
  return buildModel(loadSharedModule(spec, read), parseConfig(config), new Heap());
}

/**
 * Like `loadModule`, but reuses the resolved module if none of its files has changed.
 * @throws TlaError
 */
export function loadSharedModule(spec: Source, read: ModuleReader): ResolvedModule {
  let known = resolved.get(spec.path);
  if (known === undefined || !isCurrent(known, spec, read)) {
    known = resolve(spec, read);
    if (resolved.size >= CAPACITY) resolved.clear();
    resolved.set(spec.path, known);
  }
  return known.module;
}

function isCurrent(known: Resolved, spec: Source, read: ModuleReader): boolean {
  return (
    isSame(known.spec, spec) &&
    known.lookups.every(({ name, from, found }) => isSame(found, read(name, from)))
  );
}

function isSame(a: Source | undefined, b: Source | undefined): boolean {
  return a?.path === b?.path && a?.text === b?.text;
}

function resolve(spec: Source, read: ModuleReader): Resolved {
  const lookups: Resolved['lookups'][number][] = [];
  const module = loadModule(spec, (name, from) => {
    const found = read(name, from);
    lookups.push({ name, from, found });
    return found;
  });
  return { spec, lookups, module };
}
