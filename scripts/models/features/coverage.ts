/** Computes which features and settings the default models of `conform` turn on, from the constants that the bindings give to the code. */
import { dirname, join } from 'node:path';
import { constantValue } from '../../../conformance/checker/index.ts';
import { type AnyBinding, isDefault, titleOf } from '../../../conformance/runner/compare/binding.ts';
import { type Plain, toPlain } from '../../../conformance/runner/compare/tla.ts';
import { packageRoot } from '../../../conformance/runner/project/folder.ts';
import { loadSpec } from '../../../conformance/runner/project/spec-files.ts';

/** A binding, and the function with which it builds the code's settings `C`. */
interface Source<C> {
  readonly binding: Omit<AnyBinding, 'open'>;
  readonly config: (constant: (name: string) => Plain) => C;
}

/** The settings `S` that the protocol's code takes, and that running servers use. */
interface Settings<S> {
  /** Every field of `S`. A text exempts the field from the comparison, and says why. */
  readonly fields: { readonly [K in keyof Required<S>]: true | string };
  /** The settings of running servers, for each combination of their options. */
  readonly servers: Readonly<Record<string, S>>;
}

/** The features of a protocol. A model's settings `C` are a server's settings `S` with bounds added. */
export interface Features<C extends S, S = C> {
  readonly title: string;
  readonly sources: readonly Source<C>[];
  readonly features: Readonly<Record<string, (c: C) => boolean>>;
  /** Why a pair of features, written `first, second`, is on in no exhaustive model. */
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
  readonly apart: Readonly<Record<string, string>>;
  /** The settings that no default model turns on, and the combinations of servers that no model of running servers has. */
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
    const { model } = await loadSpec(packageRoot(), bound.spec ?? binding.spec, { config: join(dirname(binding.spec), bound.config) });
    return {
      name: `${titleOf(binding)}/${bound.name}`,
      config: config((name) => toPlain(model.heap, constantValue(model, name))),
      isWalked: bound.walks !== undefined,
      isRunning: binding.relation === 'refines',
    };
  });
}

/** Classifies the value of a setting. A model cannot have a server's large numbers, but it can have more than one. */
function kindOf(value: unknown): 'off' | 'one' | 'on' {
  const size = Array.isArray(value) ? value.length : value;
  if (size === undefined || size === false || size === 0) return 'off';
  return size === 1 ? 'one' : 'on';
}

function unexercised<S>({ fields, servers }: Settings<S>, models: readonly Loaded<S>[]): readonly string[] {
  const compared = Object.entries(fields).flatMap(([field, rule]) => (rule === true ? [field] : []));
  const kind = (config: S, field: string): string => kindOf(Reflect.get(Object(config), field));
  const unused = compared.filter((field) => models.every(({ config }) => kind(config, field) === 'off'));
  const unmatched = Object.entries(servers).flatMap(([title, server]) => {
    const [nearest] = models
      .filter(({ isRunning }) => isRunning)
      .map(({ name, config }) => ({ name, differing: compared.filter((field) => kind(config, field) !== kind(server, field)) }))
      .toSorted((a, b) => a.differing.length - b.differing.length);
    if (nearest?.differing.length === 0) return [];
    return [`${title}: no model has these settings${nearest ? `; ${nearest.name} differs in ${nearest.differing.join(', ')}` : ''}`];
  });
  return [...unused.map((field) => `${field}: no model turns it on`), ...unmatched];
}

export async function coverageOf<C extends S, S>({ title, sources, features, apart, settings }: Features<C, S>): Promise<Coverage> {
  const models = await Promise.all(sources.flatMap(load));
  const entries = Object.entries(features);
  const pairs = entries.flatMap(([a, hasA], i) =>
    entries.slice(i + 1).map(([b, hasB]): FeaturePair => {
      const both = models.filter(({ config }) => hasA(config) && hasB(config));
      const walks = both.filter(({ isWalked }) => isWalked).length;
      return { features: [a, b], exhaustive: both.length - walks, walks };
    }),
  );
  return {
    title,
    folder: dirname(sources[0]?.binding.spec ?? '').replace('spec/', ''),
    features: Object.keys(features),
    pairs,
    apart,
    unexercised: settings === undefined ? [] : unexercised<S>(settings, models),
  };
}
