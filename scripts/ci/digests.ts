/** Computes the digest of each reusable check's inputs. */
import { type Checkout, sha256 } from './checkout.ts';
import { areaOf, Inputs } from './inputs.ts';

/** The steps of .ci/run that are reused as a whole. Each slow test file is reused separately. */
export const STEPS: readonly string[] = ['package', 'simulate', 'guards', 'documents'];

export interface Digests {
  /** By the name of the step, or the path of the slow test. */
  readonly units: ReadonlyMap<string, string>;
  /** The digest of the tools and of the files that are in no area. */
  readonly common: string;
}

export function digestsOf(checkout: Checkout, tools: Readonly<Record<string, string>>): Digests {
  const inputs = new Inputs(checkout);
  const listed = (files: ReadonlyMap<string, string>, isInput: (path: string) => boolean): readonly unknown[] =>
    [...files].filter(([path]) => isInput(path));
  const digestOf = (unit: string): string => {
    const isInput = inputs.of(unit);
    // The package is built from the last commit, and checked by the scripts of the working tree.
    const committed = unit === 'package' ? listed(checkout.committed, isInput) : [];
    return sha256(JSON.stringify([unit, tools, listed(checkout.files, isInput), committed]));
  };
  const tests = [...checkout.files.keys()].filter((path) => /^test\/.*\.slow\.test\.ts$/.test(path));
  return {
    units: new Map([...STEPS, ...tests].map((unit) => [unit, digestOf(unit)])),
    common: sha256(JSON.stringify([tools, listed(checkout.files, (path) => areaOf(path) === undefined)])),
  };
}
