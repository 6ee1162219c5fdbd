/**
 * Computes which features and settings the default models of `conform` turn on, from the constants
 * that the bindings give to the code.
 */

import { dirname, join } from 'node:path';
import type { SpecModule } from '../../../conformance/bindings/common/modules.ts';
import { bindings } from '../../../conformance/bindings/index.ts';
import { constantValue } from '../../../conformance/checker/index.ts';
import {
  type AnyBinding,
  isDefault,
  titleOf,
} from '../../../conformance/runner/compare/binding.ts';
import { type Plain, toPlain } from '../../../conformance/runner/compare/tla.ts';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { loadSpec } from '../../../conformance/runner/project/spec-files.ts';
import { asGiven } from '../../../src/core/assert.ts';
import { ownSettingsOf, type ServerSetting } from './own-settings.ts';

/** A binding, and the function with which it builds the code's settings `C`. */
interface Source<C> {
  readonly binding: Omit<AnyBinding, 'open'>;
  readonly config: (constant: (name: string) => Plain) => C;
}

/** The models of these modules, for both bindings of their protocol. */
export function sourcesIn<C>(
  ...modules: readonly Pick<SpecModule<C, never>, 'spec' | 'config'>[]
): readonly Source<C>[] {
  return modules.flatMap(({ spec, config }) =>
    bindings.filter((binding) => binding.spec === spec).map((binding) => ({ binding, config })),
  );
}

/** The settings `S` that the protocol's code takes, and that running servers use. */
interface Settings<S> {
  /** Every field of `S`. A text exempts the field from the comparison, and says why. */
  readonly fields: { readonly [K in keyof Required<S>]: true | string };
  /** The settings of running servers, for each combination of their options. */
  readonly servers: Readonly<Record<string, S>>;
}

/**
 * The features of a protocol. A model's settings `C` are a server's settings `S` with bounds added.
 */
export interface Features<C extends S, S = C> {
  readonly title: string;
  readonly sources: readonly Source<C>[];
  readonly features: Readonly<Record<string, (c: C) => boolean>>;
  /**
   * For each setting that own-settings.ts lists for the protocol: whether the servers of a model
   * differ in it. A setting that only enables an optional action is mixed wherever that action is
   * on, because the search includes the runs in which some servers never take it.
   */
  readonly mixes?: Readonly<Partial<Record<ServerSetting, (c: C) => boolean>>>;
  /** Why a pair, written `first, second` or `setting, feature`, is in no exhaustive model. */
  readonly apart: Readonly<Record<string, string>>;
  readonly settings?: Settings<S>;
}

/** A pair of features, with the numbers of default models that turn both on. */
export interface FeaturePair {
  readonly features: readonly [string, string];
  readonly exhaustive: number;
  readonly walks: number;
}

export interface Coverage {
  readonly title: string;
  /** The folder in spec/. */
  readonly folder: string;
  readonly features: readonly string[];
  readonly pairs: readonly FeaturePair[];
  /**
   * Each setting that a server chooses for itself, paired with each feature. Only models that mix
   * the setting count.
   */
  readonly mixed: readonly FeaturePair[];
  readonly apart: Readonly<Record<string, string>>;
  /**
   * The settings that no default model turns on, and the combinations of servers that no model of
   * running servers has.
   */
  readonly unexercised: readonly string[];
}

interface Loaded<C> {
  readonly name: string;
  readonly config: C;
  readonly isWalked: boolean;
  /** True if the model's steps are the events of running servers. */
  readonly isRunning: boolean;
}

function load<C>({ binding, config }: Source<C>): readonly Promise<Loaded<C>>[] {
  return binding.models.filter(isDefault).map(async (bound) => {
    const { model } = await loadSpec(packageRoot(), bound.spec ?? binding.spec, {
      config: join(dirname(binding.spec), bound.config),
    });
    return {
      name: `${titleOf(binding)}/${bound.name}`,
      config: config((name) => toPlain(model.heap, constantValue(model, name))),
      isWalked: bound.walks !== undefined,
      isRunning: binding.relation === 'refines',
    };
  });
}

/**
 * Classifies the value of a setting. A model cannot have a server's large numbers, but it can have
 * more than one.
 */
function kindOf(value: unknown): 'off' | 'one' | 'on' {
  const size = Array.isArray(value) ? value.length : value;
  if (size === undefined || size === false || size === 0) return 'off';
  return size === 1 ? 'one' : 'on';
}

function unexercised<S>(
  { fields, servers }: Settings<S>,
  models: readonly Loaded<S>[],
): readonly string[] {
  const compared = Object.entries(fields).flatMap(([field, rule]) =>
    rule === true ? [field] : [],
  );
  const kind = (config: S, field: string): string =>
    kindOf(asGiven<Readonly<Record<string, unknown>>>(config)[field]);
  const unused = compared.filter((field) =>
    models.every(({ config }) => kind(config, field) === 'off'),
  );
  const unmatched = Object.entries(servers).flatMap(([title, server]) => {
    const [nearest] = models
      .filter(({ isRunning }) => isRunning)
      .map(({ name, config }) => ({
        name,
        differing: compared.filter((field) => kind(config, field) !== kind(server, field)),
      }))
      .toSorted((a, b) => a.differing.length - b.differing.length);
    if (nearest?.differing.length === 0) return [];
    return [
      `${title}: no model has these settings${nearest ? `; ${nearest.name} differs in ${nearest.differing.join(', ')}` : ''}`,
    ];
  });
  return [...unused.map((field) => `${field}: no model turns it on`), ...unmatched];
}

type Named<C> = readonly [name: string, isIn: (c: C) => boolean];

function pairOf<C>(
  models: readonly Loaded<C>[],
  [a, hasA]: Named<C>,
  [b, hasB]: Named<C>,
): FeaturePair {
  const both = models.filter(({ config }) => hasA(config) && hasB(config));
  const walks = both.filter(({ isWalked }) => isWalked).length;
  return { features: [a, b], exhaustive: both.length - walks, walks };
}

/** The pairs that no exhaustive model has, as `apart` writes them. */
export function gapsOf({ pairs, mixed }: Coverage): readonly string[] {
  return [...pairs, ...mixed]
    .filter(({ exhaustive }) => exhaustive === 0)
    .map(({ features }) => features.join(', '));
}

export async function coverageOf<C extends S, S>({
  title,
  sources,
  features,
  mixes = {},
  apart,
  settings,
}: Features<C, S>): Promise<Coverage> {
  const models = await Promise.all(sources.flatMap(load));
  const entries = Object.entries(features);
  const folder = dirname(sources[0]?.binding.spec ?? '').replace('spec/', '');
  const tests = new Map(Object.entries(mixes));
  const own = ownSettingsOf(folder).map(
    (setting): Named<C> => [setting, tests.get(setting) ?? (() => false)],
  );
  return {
    title,
    folder,
    features: Object.keys(features),
    pairs: entries.flatMap((a, i) => entries.slice(i + 1).map((b) => pairOf(models, a, b))),
    mixed: own.flatMap((setting) => entries.map((feature) => pairOf(models, setting, feature))),
    apart,
    unexercised: settings === undefined ? [] : unexercised<S>(settings, models),
  };
}
