import {
  type AlgorithmWarning,
  algorithmWarnings,
  type Config,
  formatLoc,
  hasAssertions,
  hasBehaviour,
  type Loc,
  loadModule,
  type Model,
  type ModuleReader,
  orUndefined,
  type ResolvedModule,
  type Source,
  usesChanceOrClock,
} from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';
import { type Acceptance, type AcceptedNames, type GapKind, isAccepted } from '../notes/gaps.ts';
import { bound, type Fact } from '../notes/notes.ts';
import type { WrittenAcceptance } from '../notes/stale.ts';
import type { Coverers } from './evidence.ts';
import { acceptancesWrittenIn, acceptedIn } from './expectation.ts';
import { COMMAND_LINE } from './overrides.ts';

export interface SpecificationFiles {
  readonly spec: Source;
  readonly config: Source;
  readonly read: ModuleReader;
}

/** The names of the formulas to check, and of the initial predicate and the next-state relation. */
export interface Wanted {
  /** Undefined for other engines, because a configuration does not list assumptions. */
  readonly assumptions: readonly string[] | undefined;
  readonly invariants: readonly string[];
  readonly properties: readonly string[];
  readonly postconditions: readonly string[];
  readonly init: string | undefined;
  readonly next: string | undefined;
  /** False if the model has only assumptions to evaluate. */
  readonly behaves: boolean;
}

export interface Subject {
  readonly module: string;
  /** The paths of the specification and of the configuration, as the user would type them. */
  readonly spec: string;
  readonly config: string;
  /** Undefined if Lockstep cannot parse the configuration. */
  readonly wanted: Wanted | undefined;
  /** Whether a state without successor is an error. */
  readonly deadlock: boolean;
  /** The length of each random walk. Undefined for an exhaustive search. */
  readonly steps: number | undefined;
  /** Whether another run may reach other states. Undefined if Lockstep cannot load the model. */
  readonly isRandom?: boolean | undefined;
  /**
   * The constants and constraints that make the model smaller than the specification, as a
   * sentence.
   */
  readonly bounds: string | undefined;
  /** The gaps that the comments and `--accept` name. */
  readonly accepted: { readonly inConfig: AcceptedNames; readonly inCommand: AcceptedNames };
  /** The comments that are errors if a search of all states does not need them. */
  readonly expiring: readonly WrittenAcceptance[];
  /** Whether the specification calls `Assert`. False if Lockstep cannot load the model. */
  readonly hasAssertions: boolean;
  /** What other models have covered, if they were consulted. */
  readonly others?: Coverers;
  /** The places where a PlusCal translation does not mean what its algorithm says. */
  readonly mistranslated: readonly (AlgorithmWarning & { readonly module: string })[];
  /** The location of a definition, if it can be found. */
  definitionOf(name: string | undefined): Loc | undefined;
  /**
   * The location of the initial predicate, the next-state relation or an assumption. Its name may
   * be generated, and then has no definition.
   */
  formulaOf(name: string | undefined): Loc | undefined;
}

/** Whether the model has behaviours, and the check for deadlocks is turned off. */
export function allowsDeadlock({ deadlock, wanted }: Subject): boolean {
  return !deadlock && wanted?.behaves === true;
}

/** The place of a definition, which is the same in every model that has it. */
export function placeOf(
  subject: Subject,
  name: string,
): { readonly file: string; readonly text: string } {
  const loc = subject.definitionOf(name) ?? subject.formulaOf(name);
  if (loc === undefined) return { file: subject.spec, text: subject.spec };
  return { file: loc.source.path, text: formatLoc(loc) };
}

/** A comment in the configuration accepts the gap, unless `--accept` does or must. */
export function acceptanceIn(subject: Subject, kind: GapKind, name: string): Acceptance {
  const { config: where, accepted } = subject;
  return optionFor(subject, kind, name) ?? { syntax: 'config', where, accepted: accepted.inConfig };
}

export function inCommand({ accepted }: Subject): Acceptance {
  return { syntax: 'option', where: 'the command', accepted: accepted.inCommand };
}

/** Returns undefined if a comment should accept the gap. That needs a configuration file. */
export function optionFor(subject: Subject, kind: GapKind, name: string): Acceptance | undefined {
  const option = inCommand(subject);
  return subject.config === COMMAND_LINE || isAccepted(option, kind, name) ? option : undefined;
}

/** The settings that come from the command line. */
type Asked = Pick<Subject, 'steps'> & {
  readonly deadlock: boolean;
  readonly accept?: AcceptedNames | undefined;
  /** Whether this is the configuration's own module, and no option has changed the model. */
  readonly isAsConfigured?: boolean;
};

function mistranslatedIn(sources: readonly Source[]): Subject['mistranslated'] {
  return sources.flatMap((source) => {
    const module = source.path.replace(/^.*[\\/]|\.tla$/gi, '');
    return algorithmWarnings(source).map((warning) => ({ ...warning, module }));
  });
}

/** The subject of a check by the embedded engine. */
export function subjectOf(
  model: Model,
  files: Pick<SpecificationFiles, 'spec' | 'config'>,
  { steps, deadlock, accept = {}, isAsConfigured = false }: Asked,
): Subject {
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
    isRandom: usesChanceOrClock(model),
    hasAssertions: hasAssertions(model),
    bounds: boundsText(model),
    accepted: { inConfig: acceptedIn(files.config), inCommand: accept },
    expiring: isAsConfigured ? acceptancesWrittenIn(files.config) : [],
    mistranslated: mistranslatedIn(module.sources ?? []),
    definitionOf: (name) => definitionIn(module, name),
    formulaOf: (name) =>
      [init, next, ...assumes].find((formula) => formula !== undefined && formula.name === name)?.x
        .loc,
  };
}

/** What Lockstep could read of the files. Another engine may accept more. */
interface Understood {
  readonly config: Config | undefined;
  readonly model: Model | undefined;
}

/** The subject of a check by TLC or Apalache. */
export function namedSubject(
  module: string,
  files: SpecificationFiles,
  { config, model }: Understood,
  { steps, deadlock, accept = {} }: Asked,
): Subject {
  const resolved = orUndefined(() => loadModule(files.spec, files.read));
  const shipped = resolved === undefined ? '' : shippedText(resolved);
  const limits = config === undefined ? [] : limitsOf(config);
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
    bounds:
      limits.length === 0 && shipped === ''
        ? undefined
        : `Bounds: ${['the configured constants', ...limits].join(', ')}.${shipped}`,
    accepted: { inConfig: acceptedIn(files.config), inCommand: accept },
    expiring: [],
    mistranslated: mistranslatedIn(resolved?.sources ?? [files.spec]),
    definitionOf: (name) => definitionIn(resolved, name),
    formulaOf: () => undefined,
    isRandom: model && usesChanceOrClock(model),
    hasAssertions: model !== undefined && hasAssertions(model),
  };
}

/**
 * Finds a definition. It also searches instantiated modules, because their actions are reported
 * under their own names.
 */
function definitionIn(
  module: ResolvedModule | undefined,
  name: string | undefined,
): Loc | undefined {
  if (module === undefined || name === undefined) return undefined;
  const inside = module.modules
    .map((instance) => module.definitionIn(instance, name))
    .find((symbol) => symbol !== undefined);
  return (module.lookup(name) ?? inside)?.loc;
}

/** Longer values are truncated, to keep the list of bounds short. */
const VALUE_LENGTH = 60;

/**
 * A constant's line of the configuration, such as `N = 3`. It is undefined for a line such as
 * `a1 = a1`, which only declares a model value.
 */
export function settingText(
  name: string,
  value: string,
  shown: (value: string) => string = (text) => text,
): string | undefined {
  return value === name ? undefined : `${name} = ${shown(value)}`;
}

/** The lines of the configuration, such as `N = 3`, `F(1) = 2` and `Quorum <- Majorities`. */
export function settingsOf(
  { values, heap, module }: Model,
  shown?: (value: string) => string,
): readonly string[] {
  const { replacements = [], tableRows = [] } = module;
  const text = (value: number): string => heap.toText(value);

  // The model stores a table as a replacement, and each of its cells as a constant.
  const tables = new Set(tableRows.map(({ name }) => name));
  const constants = [...values]
    .filter(([{ name }]) => !tables.has(name))
    .flatMap(([{ name }, value]) => settingText(name, text(value), shown) ?? []);
  const rows = tableRows.flatMap(
    ({ name, args, value }) =>
      settingText(`${name}(${args.map(text).join(', ')})`, text(value), shown) ?? [],
  );
  const replaced = replacements
    .filter(({ name, by }) => !(tables.has(name) && name === by))
    .map(({ name, by }) => `${name} <- ${by}`);
  return [...new Set([...constants, ...rows, ...replaced])];
}

/** A sentence such as `Bounds: N = 3, constraint Few.` */
export function boundsText(model: Model, title: string = 'Bounds'): string {
  const bounds = [
    ...settingsOf(model, (text) => truncate(text, VALUE_LENGTH)),
    ...limitsOf(model),
    ...(model.acceptedOutside ?? []).map((name) => `EXCEPT outside the domain in ${name}`),
  ];
  return `${title}: ${bounds.join(', ') || 'none'}.${shippedText(model.module)}`;
}

/** Converts the sentence of `boundsText`, which is the form that JSON documents contain. */
export function boundsFact(sentence: string = ''): Fact {
  return bound(
    'Bounds',
    ...sentence.replace(/^Bounds: |\.$/g, '').split(/\. (?=Shipped modules: )/),
  );
}

/**
 * A user who forgets `--library` must not take the check of a shipped module for that of their own.
 */
function shippedText({ shipped = [] }: ResolvedModule): string {
  return shipped.length === 0 ? '' : ` Shipped modules: ${shipped.join(', ')}.`;
}

/** The constraints and reductions that keep a search from some reachable states. */
function limitsOf(model: Model | Config): readonly string[] {
  return [
    ...namesText(names(model.constraints), 'constraint'),
    ...namesText(names(model.actionConstraints), 'action constraint'),
    ...[model.symmetry ?? []].flat().map(({ name }) => `up to symmetry ${name}`),
    ...(model.view === undefined ? [] : [`up to view ${model.view.name}`]),
  ];
}

function names(items: readonly { readonly name: string }[]): readonly string[] {
  return items.map(({ name }) => name);
}

/** A phrase such as `invariants A, B`, or none if there is no name. */
export function namesText(
  all: readonly string[] | undefined,
  singular: string,
  plural: string = `${singular}s`,
): readonly string[] {
  const distinct = [...new Set(all)];
  return distinct.length === 0
    ? []
    : [`${distinct.length === 1 ? singular : plural} ${distinct.join(', ')}`];
}
