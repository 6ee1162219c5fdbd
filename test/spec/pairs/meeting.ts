/**
 * Bugs live where two features meet. Each pair of a protocol's features is switched on together in a model that `conform` explores when
 * nothing else is said, or a sentence says why not. What a model has switched on is read off its constants.
 */
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { constantValue } from '../../../conformance/checker/internal.ts';
import type { BoundModel } from '../../../conformance/lockstep/binding.ts';
import { type Plain, toPlain } from '../../../conformance/lockstep/tla.ts';
import { loadSpec } from '../../../conformance/project/spec-files.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

/** What can be switched on and off in the models of a protocol; `C` are its constants, as its code has them. */
interface Features<C> {
  readonly binding: { readonly spec: string; readonly models: readonly BoundModel[] };
  readonly constants: (constant: (name: string) => Plain) => C;
  readonly features: Readonly<Record<string, (c: C) => boolean>>;
  /** The pairs that do not meet, and why they need not. */
  readonly apart: Readonly<Record<string, string>>;
}

/** The features that a configuration has switched on. */
async function featuresOf<C>({ binding, constants, features }: Features<C>, config: string): Promise<ReadonlySet<string>> {
  const { model } = await loadSpec(join(root, dirname(binding.spec)), basename(binding.spec), { config });
  const c = constants((name) => toPlain(model.heap, constantValue(model, name)));
  return new Set(Object.keys(features).filter((feature) => features[feature]?.(c)));
}

/** The test of one protocol. */
export function everyPairMeets<C>(protocol: string, table: Features<C>): void {
  it(`every pair of features of ${protocol} meets in a model, or need not`, async () => {
    const explored = table.binding.models.filter(({ size }) => size === 'default');
    const models = await Promise.all(explored.map(({ config }) => featuresOf(table, config)));
    const names = Object.keys(table.features);
    const pairs = names.flatMap((a, i) => names.slice(i + 1).map((b) => [a, b] as const));
    const apart = pairs.filter(([a, b]) => !models.some((features) => features.has(a) && features.has(b)));
    // A reason for a pair that does meet is as wrong as none for one that does not.
    expect(apart.map((pair) => pair.join(', '))).toEqual(Object.keys(table.apart));
  });
}
