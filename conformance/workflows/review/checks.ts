/**
 * Compares what the models of two versions check. Equal steps say nothing about a dropped model, a
 * weaker property or a smaller bound.
 */

import { realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  type Callee,
  type CfgValue,
  type Config,
  calledBy,
  type Expr,
  forEachChild,
  type Loc,
  orUndefined,
  parseConfig,
  type ResolvedModule,
} from '../../checker/index.ts';
import { remembering } from '../../engines/index-node.ts';
import {
  type AnyBinding,
  commentsOf,
  expectText,
  generatedCount,
  LONG_WALKS,
} from '../../runner/index.ts';
import {
  findSpec,
  fingerprintOf,
  isStateful,
  loadSharedModule,
  modelsOf,
  readsData,
  type Selected,
  wideConfig,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { getOrCompute } from '../../support/index.ts';
import { editFingerprint, type Fingerprinted } from './edit-names.ts';
import { fairnessOf } from './fairness.ts';

/** A difference in what some models check. */
export interface CheckChange {
  /** For example, `model`, `INVARIANT TypeOK` or `CONSTANT Limit`. */
  readonly subject: string;
  readonly change: 'added' | 'removed' | 'changed';
  /** The values, or null for a formula. */
  readonly before: string | null;
  readonly after: string | null;
  /**
   * False only for a new model or property. The review does not decide whether an edited formula or
   * bound is stronger.
   */
  readonly mayWeaken: boolean;
  readonly models: readonly string[];
}

/** An invariant or a property of the old version that the new one has removed or edited. */
export interface LostProperty extends Fingerprinted {
  readonly name: string;
  readonly change: 'removed' | 'edited';
  /** The old model that lists it, without the title of its binding. */
  readonly model: string;
}

/** A value to print, the fingerprint of a formula, or both. */
interface Setting {
  readonly value?: string | undefined;
  readonly hash?: string | undefined;
  readonly loc?: Loc | undefined;
}

type Entry = readonly [subject: string, setting: Setting];

/** One model of one version. */
export interface ModelChecks {
  readonly module: ResolvedModule;
  /** The path of the configuration, as in a `Loc`. */
  readonly config: string;
  readonly settings: ReadonlyMap<string, Setting>;
  /** The fingerprint of the initial states and the steps. */
  readonly steps: string;
  /** The real paths of the modules and the configuration. */
  readonly files: readonly string[];
  /** Whether the specification may read data files. */
  readonly readsData: boolean;
}

/** The models of a version, by their full names. A model that cannot be loaded is undefined. */
export type Checks = ReadonlyMap<string, ModelChecks | undefined>;

interface Loaded {
  readonly module: ResolvedModule;
  readonly paths: readonly string[];
  readonly hashes: Map<string, string | undefined>;
}

/**
 * Each fingerprint is computed once for all models of a specification, and for both versions if it
 * has not changed.
 */
const fingerprints = new WeakMap<ResolvedModule, Loaded['hashes']>();

/** The ordinary models of some bindings, followed by their property-based tests. */
export function allModelsOf(bindings: readonly AnyBinding[]): readonly Selected[] {
  const project = { bindings };
  return [...modelsOf(project), ...wideModelsOf(project)];
}

export function checksOf(bindings: readonly AnyBinding[], home: string): Checks {
  const cache = new Map<string, Loaded>();
  return new Map(
    allModelsOf(bindings).map((one) => [
      one.name,
      orUndefined(() => modelChecks(one, home, cache)),
    ]),
  );
}

function modelChecks(selected: Selected, home: string, cache: Map<string, Loaded>): ModelChecks {
  const spec = selected.model.spec ?? selected.binding.spec;
  const files = findSpec(home, spec, { config: join(dirname(spec), selected.model.config) });
  const { sources, read } = remembering(files.spec, files.config, files.read);
  const loaded = getOrCompute(cache, JSON.stringify([spec, files.libraries]), (): Loaded => {
    const module = loadSharedModule(files.spec, read);
    const paths = [files.spec, ...sources.modules.values()].flatMap((source) => source?.path ?? []);
    return { module, paths, hashes: getOrCompute(fingerprints, module, () => new Map()) };
  });
  const config = parseConfig(wideConfig(files.config, selected.wide));
  const isUsed = ([subject]: Entry): boolean =>
    selected.wide === undefined || /^(CONSTANT|VARIABLE|ASSUME)\b/.test(subject);
  const expect = orUndefined(() => commentsOf(files.config))?.expect;
  const expected: Entry = [
    'expect',
    { value: expect === undefined ? 'holds' : expectText(expect), loc: expect?.loc },
  ];
  const entries = [
    ...bindingSettings(selected),
    ...[...configSettings(config, loaded), expected].filter(isUsed),
  ];
  return {
    module: loaded.module,
    config: files.config.path,
    settings: new Map(entries.filter(([, { value, hash }]) => (value ?? hash) !== undefined)),
    steps: [config.specification, config.init, config.next]
      .map((one) => one && hashOf(loaded, one.name))
      .join(),
    files: [...loaded.paths, files.config.path].map((path) => realpathSync(resolve(home, path))),
    readsData: readsData(loaded.module),
  };
}

function hashOf(loaded: Loaded, name: string): string | undefined {
  return getOrCompute(loaded.hashes, name, () => fingerprintOf(loaded.module.lookup(name)).hash);
}

/** Whether a subject is set in the binding, and not in the specification or its configuration. */
export function isOfBinding(subject: string): boolean {
  if (subject.startsWith('properties.')) return true;
  return [
    'owed',
    'strangers',
    'model',
    'size',
    'walks',
    'far',
    'generated',
    'steps',
    'relation',
    'network',
    'concurrency',
    'neverOverlap',
    'lateTimers',
    'omit',
    'accept',
  ].includes(subject);
}

export function generatedIn({ binding, wide }: Selected): number {
  return wide === undefined ? 0 : binding.open((typed) => generatedCount(typed, wide));
}

function bindingSettings(selected: Selected): readonly Entry[] {
  const { binding, model, wide } = selected;
  const live = isStateful(binding) ? binding.live : undefined;
  const values = {
    size: model.size,
    walks: JSON.stringify(model.walks),
    far: wide && JSON.stringify(wide.far ?? LONG_WALKS),
    generated: wide && String(generatedIn(selected)),
    steps: wide?.steps?.toString(),
    relation: binding.relation ?? 'identical',
    network: JSON.stringify(live?.network),
    concurrency: live?.races?.concurrency?.toString(),
    neverOverlap: JSON.stringify(live?.neverOverlap),
    lateTimers: live?.lateTimers?.toString(),
    omit: live?.omit?.toSorted().join(', ') || undefined,
    accept: JSON.stringify(binding.accept),
  };
  return Object.entries(values).map(([name, value]) => [name, { value }]);
}

function configSettings(config: Config, loaded: Loaded): readonly Entry[] {
  const { module, hashes } = loaded;
  const formulas = {
    INVARIANT: config.invariants,
    PROPERTY: config.properties,
    POSTCONDITION: config.postconditions,
    _POSSIBLE: config.possible,
    _PERIODIC: config.periodic,
    CONSTRAINT: config.constraints,
    ACTION_CONSTRAINT: config.actionConstraints,
    SYMMETRY: config.symmetry,
    VIEW: config.view === undefined ? [] : [config.view],
  };
  const constant = ({
    name,
    module: within,
    args,
  }: Omit<Config['assignments'][number], 'value'>): string =>
    `CONSTANT ${within === undefined ? '' : `${within}!`}${name}${args === undefined ? '' : `(${args.map(valueText).join(', ')})`}`;
  const specification = config.specification && module.lookup(config.specification.name);
  const body = specification?.k === 'op' ? specification.body : undefined;
  const [assumed] = module.assumes;
  return [
    ...Object.entries(formulas).flatMap(([kind, all]) =>
      all.map(
        ({ name }): Entry => [
          `${kind} ${name}`,
          { hash: hashOf(loaded, name), loc: module.lookup(name)?.loc },
        ],
      ),
    ),
    ...config.assignments.map(
      (one): Entry => [constant(one), { value: valueText(one.value), loc: one.loc }],
    ),
    ...config.replacements.map(
      (one): Entry => [
        constant(one),
        { value: one.by, hash: hashOf(loaded, one.by), loc: one.loc },
      ],
    ),
    ...module.variables.map(({ name, loc }): Entry => [`VARIABLE ${name}`, { hash: '', loc }]),
    [
      'ASSUME',
      {
        hash: assumed && getOrCompute(hashes, 'ASSUME', () => fingerprintOf(module.assumes).hash),
        loc: assumed?.body.loc,
      },
    ],
    ['CHECK_DEADLOCK', { value: config.checkDeadlock === false ? 'FALSE' : 'TRUE' }],
    [
      'fairness',
      {
        hash:
          body && getOrCompute(hashes, `fairness ${specification?.name}`, () => fairnessOf(body)),
        loc: body?.loc,
      },
    ],
  ];
}

function valueText(value: CfgValue): string {
  if (value.k === 'set') return `{${value.items.map(valueText).sort().join(', ')}}`;
  if (value.k === 'model') return value.name;
  return value.k === 'str' ? JSON.stringify(value.value) : String(value.value).toUpperCase();
}

/** Lists the differences, each with all the models that have it. */
export function changedChecks(before: Checks, after: Checks): readonly CheckChange[] {
  const found = new Map<string, CheckChange>();
  for (const name of new Set([...before.keys(), ...after.keys()])) {
    const old = before.get(name);
    const now = after.get(name);
    const presence = (checks: Checks): ModelChecks['settings'] =>
      new Map(
        checks.has(name)
          ? [['model', { value: checks.get(name) === undefined ? 'cannot be loaded' : undefined }]]
          : [],
      );
    for (const one of old && now
      ? differences(old.settings, now.settings)
      : differences(presence(before), presence(after))) {
      const key = JSON.stringify(one);
      found.set(key, { ...one, models: [...(found.get(key)?.models ?? []), name] });
    }
  }
  return [...found.values()].sort((a, b) => Number(b.mayWeaken) - Number(a.mayWeaken));
}

const PROPERTY = /^(INVARIANT|PROPERTY) /;

/**
 * The properties of an old model that none of some new models checks in the same form. A
 * configuration can also weaken a property by overriding a definition that it uses.
 */
export function lostProperties(
  old: ModelChecks,
  now: readonly ModelChecks[],
): readonly Omit<LostProperty, 'model'>[] {
  const isDeclared = (subject: string): boolean =>
    old.module.constants.some(({ name }) => subject === `CONSTANT ${name}`);
  const overridden = now
    .flatMap(({ settings }) => differences(old.settings, settings))
    .flatMap(({ subject }) =>
      isDeclared(subject) ? [] : (/^CONSTANT (?:\w+!)?([^(]+)/.exec(subject)?.[1] ?? []),
    );
  return [...old.settings].flatMap(([subject, { hash }]) => {
    if (!PROPERTY.test(subject)) return [];
    const name = subject.replace(PROPERTY, '');
    const kept = now.flatMap(({ settings }) => settings.get(subject) ?? []);
    const fingerprint = editFingerprint(hash, [...new Set(kept.map((one) => one.hash))].sort());
    if (kept.length === 0) return { name, change: 'removed', fingerprint };
    const isSame = kept.some((one) => one.hash === hash) && !usesAny(old, name, overridden);
    return isSame ? [] : { name, change: 'edited', fingerprint };
  });
}

/** Whether a definition is one of the named ones, or calls one of them. */
function usesAny({ module }: ModelChecks, name: string, names: readonly string[]): boolean {
  const root = module.lookup(name);
  const used = new Set<Callee>(root?.k === 'op' && names.length > 0 ? [root] : []);
  const visit = (x: Expr): void => {
    for (const op of calledBy(x)) used.add(op);
    forEachChild(x, visit);
  };
  for (const op of used) if (op.k === 'op' && op.body !== undefined) visit(op.body);
  return [...used].some((op) => names.includes(op.name));
}

function differences(
  before: ModelChecks['settings'],
  after: ModelChecks['settings'],
): readonly Omit<CheckChange, 'models'>[] {
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((subject) => {
    const old = before.get(subject);
    const now = after.get(subject);
    if (
      old?.value === now?.value &&
      old?.hash === now?.hash &&
      before.has(subject) === after.has(subject)
    )
      return [];
    const fate = now === undefined ? 'removed' : 'changed';
    const change = old === undefined ? 'added' : fate;
    const mayWeaken =
      change !== 'added' || !/^(model|INVARIANT|PROPERTY|POSTCONDITION|ASSUME)\b/.test(subject);
    return [{ subject, change, before: old?.value ?? null, after: now?.value ?? null, mayWeaken }];
  });
}
