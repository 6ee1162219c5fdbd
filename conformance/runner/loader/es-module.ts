/** Links and runs an ES module that function-body.ts has rewritten. */
import type { FunctionBody, Reference } from './function-body.ts';
import {
  defineGetter,
  emptyNamespace,
  fillNamespace,
  type Getter,
  type ModuleExports,
  type Namespace,
} from './module-exports.ts';
import { TopLevelRun } from './top-level-run.ts';

/** The functions that the first line of the rewritten code calls. */
export interface Linker {
  cell(index: number): object;
  export(name: string, getter: Getter): void;
}

export type Execution = Generator<undefined, void> | AsyncGenerator<undefined, void>;

export class EsModule implements ModuleExports {
  readonly id: string;
  readonly body: FunctionBody;
  /** The modules of the static imports, by specifier. */
  readonly dependencies: Map<string, ModuleExports> = new Map();
  private run: TopLevelRun | undefined;
  /** Whether this module and all its imports are known to have run without an error. */
  private isComplete = false;
  private readonly variables: Map<string, Getter> = new Map();
  private readonly unboundCells: Map<object, Reference> = new Map();
  private readonly execution: Execution;
  private ownNamespace: Namespace | undefined;

  constructor(id: string, body: FunctionBody, instantiate: (linker: Linker) => Execution) {
    this.id = id;
    this.body = body;
    const cells = body.cells.map((reference) => this.cellFor(reference));
    this.execution = instantiate({
      cell: (index) => cells[index] ?? {},
      export: (name, getter) => this.variables.set(name, getter),
    });
    void this.execution.next();
  }

  /**
   * Runs the module once. Its imports must have started, unless they form a cycle with it.
   * @throws the error of the run, in every later call too
   */
  start(): void {
    if (this.run === undefined) {
      const earlier = this.importedModules().flatMap((one) => one.runsToAwait());
      this.run = new TopLevelRun(earlier, () => this.execute());
      this.run.start();
    }
    this.run.throwIfFailed();
  }

  get hasStarted(): boolean {
    return this.run !== undefined;
  }

  /**
   * The runs that an importer of this module waits for. An importer within a cycle waits only for
   * this module. Once the whole cycle has started, an importer waits for all of it.
   */
  runsToAwait(): readonly TopLevelRun[] {
    if (this.run === undefined || this.isComplete) return [];
    const reached = new Set<EsModule>([this]);
    for (const one of reached) {
      if (!one.hasStarted) return [this.run];
      if (!one.isComplete) for (const imported of one.importedModules()) reached.add(imported);
    }
    const runs = [...reached].flatMap(({ run }) => run ?? []).filter((run) => run.canBlock);
    this.isComplete = runs.length === 0;
    return runs;
  }

  private importedModules(): readonly EsModule[] {
    return [...this.dependencies.values()].filter((one) => one instanceof EsModule);
  }

  private execute(): Promise<unknown> | undefined {
    // A cycle may have asked for the namespace before every `export *` was loaded.
    if (this.ownNamespace !== undefined) fillNamespace(this.ownNamespace, this);
    const step = this.execution.next();
    return 'then' in step ? step : undefined;
  }

  /** @throws SyntaxError if the code uses a name that the imported module does not export */
  bindImports(): void {
    for (const [cell, reference] of this.unboundCells)
      defineGetter(cell, '', this.requireGetter(reference));
    this.unboundCells.clear();
  }

  names(seen: Set<ModuleExports> = new Set()): readonly string[] {
    if (seen.has(this)) return [];
    seen.add(this);
    const own = [...this.variables.keys(), ...this.body.reexports.map(([name]) => name)];
    const starred = this.body.stars.flatMap((one) => this.dependencies.get(one)?.names(seen) ?? []);
    return [...new Set([...own, ...starred])];
  }

  getter(name: string, seen: Set<string> = new Set()): Getter | undefined {
    const key = JSON.stringify([this.id, name]);
    if (seen.has(key)) return undefined;
    seen.add(key);
    const [, target] = this.body.reexports.find(([exported]) => exported === name) ?? [];
    if (target !== undefined) return this.follow(target, seen);
    if (this.variables.has(name) || name === 'default') return this.variables.get(name);
    return this.body.stars.flatMap((specifier) => this.follow({ specifier, name }, seen) ?? [])[0];
  }

  namespace(): Namespace {
    this.ownNamespace ??= fillNamespace(emptyNamespace(), this);
    return this.ownNamespace;
  }

  private follow({ specifier, name }: Reference, seen?: Set<string>): Getter | undefined {
    const exports = this.dependencies.get(specifier);
    if (exports === undefined) return undefined;
    return name === undefined ? () => exports.namespace() : exports.getter(name, seen);
  }

  private requireGetter(reference: Reference): Getter {
    const getter = this.follow(reference);
    if (getter !== undefined) return getter;
    const { specifier, name = '*' } = reference;
    if (!this.dependencies.has(specifier))
      throw new ReferenceError(`${this.id} uses '${specifier}' before that module has loaded`);
    throw new SyntaxError(`${this.id}: '${specifier}' does not provide an export named '${name}'`);
  }

  /** The first read or `bindImports` gives the cell the export's own getter. */
  private cellFor(reference: Reference): object {
    const unbound: object = Object.create(null);
    const cell = emptyNamespace(unbound);
    defineGetter(unbound, '', () => {
      const getter = this.requireGetter(reference);
      defineGetter(cell, '', getter);
      this.unboundCells.delete(cell);
      return getter();
    });
    this.unboundCells.set(cell, reference);
    return cell;
  }
}
