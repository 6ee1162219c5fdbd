/**
 * What a check is about, for everything that is said of its answer. Our own engine has read the whole model; of another one's only the configuration is
 * known.
 */
import { orUndefined } from '../checker/common/errors.ts';
import { type Loc, loadModule, type Model } from '../checker/index.ts';
import { type Config, hasBehaviour, type ResolvedModule } from '../checker/internal.ts';
import { truncate } from '../text/format.ts';
import type { SpecFiles } from './spec-files.ts';

/** What is to hold, and where behaviours come from, by names. */
export interface Wanted {
  /** Undefined: a configuration does not name them. */
  readonly assumptions: readonly string[] | undefined;
  readonly invariants: readonly string[];
  readonly properties: readonly string[];
  readonly postconditions: readonly string[];
  readonly init: string | undefined;
  readonly next: string | undefined;
  /** Whether there are behaviours at all, and not only assumptions. */
  readonly behaves: boolean;
}

export interface Subject {
  /** The name of the module. */
  readonly module: string;
  /** The paths of the specification and of the configuration, as the user would type them. */
  readonly spec: string;
  readonly config: string;
  /** Undefined: the configuration cannot be read here. */
  readonly wanted: Wanted | undefined;
  /** Whether a state without successor is an error. */
  readonly deadlock: boolean;
  /** Steps of a random behaviour, where there are any. */
  readonly steps: number | undefined;
  /** The constants and constraints that make the model smaller than the specification, as a sentence. */
  readonly bounds: string | undefined;
  /** Where a name is defined, as far as that is known here. */
  definitionOf(name: string | undefined): Loc | undefined;
  /** Where a formula stands that the model has under a name, though the module may define no such name. */
  formulaOf(name: string | undefined): Loc | undefined;
}

/** What the command line says of it. */
type Asked = Pick<Subject, 'steps'> & { readonly deadlock: boolean };

/** The subject of our own engine. @param files what was read, as the user would type it */
export function subjectOf(model: Model, files: Pick<SpecFiles, 'spec' | 'config'>, { steps, deadlock }: Asked): Subject {
  const { module, init, next, assumes } = model;
  return {
    module: module.name,
    spec: files.spec.path,
    config: files.config.path,
    wanted: {
      assumptions: names(assumes),
      invariants: names(model.invariants),
      properties: names([...model.impliedInits, ...model.impliedActions, ...model.liveness]),
      postconditions: names(model.postconditions),
      init: init?.name,
      next: next?.name,
      behaves: hasBehaviour(model),
    },
    deadlock: deadlock && model.checkDeadlock,
    steps,
    bounds: boundsText(model),
    definitionOf: (name) => definitionIn(module, name),
    formulaOf: (name) => [init, next, ...assumes].find((formula) => formula !== undefined && formula.name === name)?.x.loc,
  };
}

/** The subject of another engine. @param config undefined where it cannot be read here, which says nothing of what the other engine does */
export function namedSubject(module: string, files: SpecFiles, config: Config | undefined, { steps, deadlock }: Asked): Subject {
  // The module is read where somebody asks for a place in it.
  let known: { readonly module: ResolvedModule | undefined } | undefined;
  const definitions = (): ResolvedModule | undefined => {
    known ??= { module: orUndefined(() => loadModule(files.spec, files.read)) };
    return known.module;
  };
  return {
    module,
    spec: files.spec.path,
    config: files.config.path,
    wanted: config && {
      assumptions: undefined,
      invariants: names(config.invariants),
      properties: names(config.properties),
      postconditions: names(config.postconditions),
      init: config.init?.name,
      next: config.next?.name,
      behaves: config.specification !== undefined || config.init !== undefined,
    },
    deadlock: deadlock && config?.checkDeadlock !== false,
    steps,
    bounds: undefined,
    definitionOf: (name) => definitionIn(definitions(), name),
    formulaOf: () => undefined,
  };
}

/** Where a name is defined: the actions of an instance have the names that they have in its module. */
function definitionIn(module: ResolvedModule | undefined, name: string | undefined): Loc | undefined {
  if (module === undefined || name === undefined) return undefined;
  const inside = module.modules.map((instance) => module.definitionIn(instance, name)).find((symbol) => symbol !== undefined);
  return (module.lookup(name) ?? inside)?.loc;
}

/** Longer values are cut: the line names bounds, it does not repeat the configuration. */
const VALUE_LENGTH = 60;

/** `Bounds: N = 3, constraint Few.` */
export function boundsText(model: Model): string {
  const { heap } = model;
  const values = [...model.values].flatMap(([symbol, value]) => {
    const text = heap.toText(value);
    // `a1 = a1` names a model value; it bounds nothing.
    return text === symbol.name ? [] : [`${symbol.name} = ${truncate(text, VALUE_LENGTH)}`];
  });
  const replaced = [...model.replaced].map(([symbol, by]) => `${symbol.name} <- ${by.name}`);
  const named = (what: string, items: readonly { readonly name: string }[]): readonly string[] => {
    const all = [...new Set(names(items))];
    return all.length === 0 ? [] : [`${what}${all.length === 1 ? '' : 's'} ${all.join(', ')}`];
  };
  const bounds = [
    // A definition may have its value under several names of the modules that use it.
    ...new Set(values),
    ...replaced,
    ...named('constraint', model.constraints),
    ...named('action constraint', model.actionConstraints),
    ...(model.symmetry === undefined ? [] : [`up to symmetry ${model.symmetry.name}`]),
    ...(model.view === undefined ? [] : [`up to view ${model.view.name}`]),
  ];
  return bounds.length === 0 ? 'Bounds: none.' : `Bounds: ${bounds.join(', ')}.`;
}

function names(items: readonly { readonly name: string }[]): readonly string[] {
  return items.map(({ name }) => name);
}
