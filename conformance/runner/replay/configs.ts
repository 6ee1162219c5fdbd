/**
 * Reads any configuration for a binding. The code is always compared with the binding's own
 * specification, so the constants and properties of the configuration are used. Other
 * replacements, such as a broken action, are recorded as changes.
 */

import { readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import {
  buildModel,
  type Config,
  type Expr,
  formatLoc,
  Heap,
  loadModule,
  type Model,
  orUndefined,
  parseConfig,
  type ResolvedModule,
  refuseMistakes,
  withoutProperties,
  withProgram,
} from '../../checker/index.ts';
import { configsIn, moduleReader } from '../../engines/index-node.ts';
import { attempt, getOrCompute, once } from '../../support/index.ts';
import { readText } from '../../support/index-node.ts';
import { isDeclared, titleOf } from '../compare/binding.ts';
import { constantReader, type Plain } from '../compare/tla.ts';
import { codeOf } from '../kinds.ts';
import { unusedParts } from '../project/keywords.ts';
import {
  type Distance,
  extensionDistance,
  modelOfConfig,
  realPath,
} from '../project/module-models.ts';
import { namesUsedBy, refuseOtherMeaning } from '../project/other-module.ts';
import { withOverrides } from '../project/overrides.ts';
import { type Project, pathsOf, type Selected } from '../project/project.ts';
import { findSpec, loadSpec, NO_PROPERTIES, type SpecFiles } from '../project/spec-files.ts';
import { isStateful } from '../stateful/binding/binding.ts';
import { unbounded, wideConfig } from '../wide/models.ts';
import type { Configured } from './model.ts';

/** A replay takes these from the binding, so they may differ in the configuration's own module. */
const NO_BEHAVIOUR = { specification: undefined, init: undefined, next: undefined } as const;

/** The configurations of one binding. */
export class Configs {
  /** The model that was loaded first. Models of the same module share it in parsed form. */
  readonly base: Model;
  private readonly cwd: string;
  private readonly first: Selected;
  private readonly files: SpecFiles;
  private readonly project: Project;
  private readonly modules: Map<string, ResolvedModule> = new Map();
  private readonly distance: Distance;
  private readonly parsed: Map<string, Config> = new Map();
  private readonly paths: Map<ResolvedModule, string> = new Map();
  private readonly extensions: Map<string, readonly ResolvedModule[]> = new Map();

  static async open(project: Project, first: Selected, cwd: string): Promise<Configs> {
    const { spec, config, constant } = pathsOf(project, first, cwd);
    const { model, files } = await loadSpec(cwd, spec, { config, constant });
    return new Configs(cwd, first, model, files, project);
  }

  private constructor(
    cwd: string,
    first: Selected,
    base: Model,
    files: SpecFiles,
    project: Project,
  ) {
    this.project = project;
    this.cwd = cwd;
    this.distance = extensionDistance(cwd);
    this.first = first;
    this.base = base;
    this.files = files;
  }

  /** One of the binding's own models. @throws TlaError */
  listed(selected: Selected): Configured {
    const config = this.pathOf(selected.model.config);
    const root = pathsOf(this.project, selected, this.cwd).spec;
    const model = this.modelOf(selected, this.moduleAt(root), this.read(config));
    refuseMistakes(model, this.read(config).source);
    const unused = unusedParts(this.read(config), 'replay');
    return {
      selected,
      spec: this.files.spec.path,
      root,
      config,
      model,
      unused,
      changes: [],
      changed: undefined,
    };
  }

  private moduleAt(path: string): ResolvedModule {
    const { cwd, base, files } = this;
    if (realPath(cwd, path) === realPath(cwd, files.spec.path)) return base.module;
    return getOrCompute(this.modules, path, () => {
      const module = loadModule({ path, text: readText(cwd, path, 'The module') }, files.read);
      this.paths.set(module, path);
      return module;
    });
  }

  /**
   * The module that the user or the configuration names, if it extends the binding's specification
   * and adds no variable. Two such modules may define the same names with different values.
   */
  private namedModule(config: string): ResolvedModule | undefined {
    const { cwd, project, first, base } = this;
    const path = project.choice?.module ?? orUndefined(() => modelOfConfig(cwd, config).spec);
    if (
      path === undefined ||
      this.distance(path, resolve(project.root, first.binding.spec)) === Infinity
    )
      return undefined;
    const module = this.moduleAt(path);
    return module.variables.length === base.module.variables.length ? module : undefined;
  }

  private modelOf({ model, wide }: Selected, module: ResolvedModule, config: Config): Model {
    if (wide !== undefined)
      return unbounded(
        this.build(
          module,
          {
            ...parseConfig(wideConfig(config.source, wide, this.project.choice?.constant)),
            ...NO_PROPERTIES,
          },
          new Heap(),
        ),
      );
    return model === this.first.model ? this.base : this.build(module, config, new Heap());
  }

  /** The model of a configuration that the user named. @throws TlaError */
  named(path: string): Configured {
    const { binding } = this.first;
    const config = findSpec(this.cwd, this.files.spec.path, { config: path }).config.path;
    const model = binding.models.find(
      (own) => resolve(this.cwd, this.pathOf(own.config)) === resolve(this.cwd, config),
    );
    if (model !== undefined && this.project.choice?.module === undefined)
      return this.listed({ name: `${titleOf(binding)}/${model.name}`, binding, model });
    return this.unlisted(config, this.rootOf(config));
  }

  /**
   * The models of the other configurations beside the specification that are written for it, or for
   * a module that extends it.
   */
  others(): readonly Configured[] {
    const listed = this.first.binding.models.map(({ config }) => this.pathOf(config));
    return this.beside().flatMap((config) => {
      const root = listed.includes(config) ? undefined : orUndefined(() => this.rootOf(config));
      return (root && orUndefined(() => this.unlisted(config, root))) ?? [];
    });
  }

  /**
   * The definition that an operator replaces in this configuration, or else in any other
   * configuration of the specification.
   */
  replacedBy(operator: string, config: string): string | undefined {
    const replacements = (path: string): Config['replacements'] =>
      orUndefined(() => this.read(path))?.replacements ?? [];
    return [config, ...this.beside()].flatMap(replacements).find(({ by }) => by === operator)?.name;
  }

  private readonly beside: () => readonly string[] = once(() =>
    configsIn(this.cwd, dirname(this.files.spec.path)).map((config) => this.pathOf(config)),
  );

  private readonly own: () => readonly Config[] = once(() =>
    this.first.binding.models.map(({ config }) => this.read(this.pathOf(config))),
  );

  /** The definitions that the code reads as if they were constants. */
  private readonly readByCode: () => ReadonlySet<string> = once(() => {
    const names = new Set<string>();
    const { base, first } = this;
    // A stateful system gets only the declared constants, and the nodes of its network.
    if (isStateful(first.binding)) return new Set([first.binding.live.network?.nodes ?? []].flat());
    const constant = (name: string): Plain => {
      names.add(name);
      return constantReader(base)(name);
    };
    first.binding.open((binding) => {
      if (isDeclared(binding)) return void binding.code(constant);
      // A pure binding reads a definition only when it needs the value.
      withProgram(withoutProperties(base), (program) => {
        const code = codeOf(program, binding, constant);
        attempt(() => code.init().map((state) => [...code.actions(state)]));
      });
    });
    return names;
  });

  /**
   * The model of a configuration that the binding does not list.
   * @param root the module that the configuration is written for, if it was found
   */
  private unlisted(config: string, root: ResolvedModule | undefined): Configured {
    const { binding } = this.first;
    const module = root ?? this.base.module;
    const given = this.read(config);
    const isKnown = ({ name }: { readonly name: string }): boolean =>
      module.lookup(name) !== undefined;
    const usual =
      this.own().find((own) => behaviourOf(own) === behaviourOf(given)) ??
      this.read(this.files.config.path);
    const keepsBehaviour = this.takesSameSteps(module, given, usual);
    const { specification, init, next } = keepsBehaviour ? given : usual;
    const intact: Config = {
      ...given,
      specification,
      init,
      next,
      replacements: given.replacements.filter(({ name }) => this.isSetting(module, name)),
      constraints: given.constraints.filter(isKnown),
      actionConstraints: given.actionConstraints.filter(isKnown),
      invariants: given.invariants.filter(isKnown),
      properties: given.properties.filter(isKnown),
      symmetry: [],
      view: undefined,
    };
    const changes = [
      ...(keepsBehaviour || behaviourOf(given) === '' ? [] : [behaviourOf(given)]),
      ...given.replacements
        .filter((r) => !intact.replacements.includes(r))
        .map(({ name, by }) => `${name} <- ${by}`),
      ...[...given.invariants, ...given.properties]
        .filter((one) => !isKnown(one))
        .map(({ name }) => name),
    ];
    const spec = this.files.spec.path;
    const path = this.paths.get(module) ?? spec;
    if (this.project.choice?.module === undefined)
      refuseOtherMeaning(this.cwd, config, path, { ...intact, ...NO_PROPERTIES, ...NO_BEHAVIOUR });
    const built = this.build(module, intact, new Heap());
    // A temporal property may need the fairness of the behaviour that was left out.
    const model = keepsBehaviour ? built : { ...built, liveness: [] };
    refuseMistakes(model, given.source);
    const changed =
      root === undefined || changes.length === 0
        ? undefined
        : orUndefined(() => this.build(root, { ...given, ...NO_PROPERTIES }, model.heap));
    const bound = {
      name: basename(config),
      config: relative(resolve(this.cwd, dirname(spec)), resolve(this.cwd, config)),
      size: 'large',
    } as const;
    return {
      selected: { name: `${titleOf(binding)}/${bound.name}`, binding, model: bound },
      spec,
      root: path,
      config,
      model,
      unused: unusedParts(given, 'replay'),
      changes,
      changed,
    };
  }

  /** True if two configurations differ at most in their fairness. */
  private takesSameSteps(module: ResolvedModule, given: Config, usual: Config): boolean {
    if (behaviourOf(given) === behaviourOf(usual)) return true;
    const placesOf = ({ specification, init, next }: Config): string | undefined =>
      orUndefined(() => {
        const config = { ...given, ...NO_PROPERTIES, specification, init, next };
        const model = this.build(module, config, new Heap());
        return [model.init, model.next].map((part) => part && placeOf(part.x)).join();
      });
    const places = placesOf(given);
    return places !== undefined && places === placesOf(usual);
  }

  /**
   * Whether replacing a name only chooses a model, and leaves the specification as the code
   * implements it.
   */
  private isSetting(module: ResolvedModule, name: string): boolean {
    const symbol = module.lookup(name);
    if (symbol?.k === 'const' || (symbol?.k === 'op' && symbol.native !== undefined)) return true;
    return (
      this.own().some(({ replacements }) => replacements.some((r) => r.name === name)) ||
      this.readByCode().has(name)
    );
  }

  /** The binding's module, or one that extends it, that defines every name in a configuration. */
  rootOf(path: string): ResolvedModule | undefined {
    const names = namesUsedBy(this.read(path));
    const fits = (module: ResolvedModule): boolean =>
      names.every((name) => module.lookup(name) !== undefined);
    const named = this.namedModule(path);
    if (named !== undefined && (fits(named) || this.project.choice?.module !== undefined))
      return named;
    if (fits(this.base.module)) return this.base.module;
    const folders = [dirname(path), dirname(this.files.spec.path)];
    return folders
      .flatMap((folder) => getOrCompute(this.extensions, folder, () => this.extensionsIn(folder)))
      .find(fits);
  }

  /** The modules of a folder that extend the binding's specification and add no variable. */
  private extensionsIn(folder: string): readonly ResolvedModule[] {
    const { cwd, base, files } = this;
    const read = moduleReader(cwd, [dirname(files.spec.path), ...files.libraries]);
    const paths = readdirSync(resolve(cwd, folder)).flatMap((name) =>
      name.endsWith('.tla') ? join(folder, name) : [],
    );
    const sources = paths
      .sort()
      .flatMap(
        (path) => orUndefined(() => ({ path, text: readText(cwd, path, 'The module') })) ?? [],
      );
    const names = new Set([base.module.name]);
    const found: ResolvedModule[] = [];
    for (const name of names) {
      for (const source of sources.filter(({ text }) =>
        new RegExp(`\\bEXTENDS\\s+(\\w+\\s*,\\s*)*${name}\\b`).test(text),
      )) {
        const module = orUndefined(() => loadModule(source, read));
        if (module?.variables.length !== base.module.variables.length || names.has(module.name))
          continue;
        names.add(module.name);
        found.push(module);
        this.paths.set(module, source.path);
      }
    }
    return found;
  }

  private build(module: ResolvedModule, config: Config, heap: Heap): Model {
    const { invariants, properties } = config;
    const model = buildModel(module, { ...config, ...NO_PROPERTIES, invariants, properties }, heap);
    model.run.outside = this.base.run.outside;
    return model;
  }

  private read(path: string): Config {
    return getOrCompute(this.parsed, path, () => {
      const source = { path, text: readText(this.cwd, path, 'The configuration') };
      return parseConfig(withOverrides(source, { constant: this.project.choice?.constant }, true));
    });
  }

  private pathOf(config: string): string {
    return join(dirname(this.files.spec.path), config);
  }
}

/** The location of a formula, or of the definition that it only names. */
function placeOf(x: Expr): string {
  const body = x.k === 'call' && x.args.length === 0 && x.op.k === 'op' ? x.op.body : undefined;
  return body === undefined ? formatLoc(x.loc) : placeOf(body);
}

function behaviourOf({ specification, init, next }: Config): string {
  const parts = { SPECIFICATION: specification, INIT: init, NEXT: next };
  return Object.entries(parts)
    .flatMap(([keyword, part]) => (part === undefined ? [] : `${keyword} ${part.name}`))
    .join(' ');
}
