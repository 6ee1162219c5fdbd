/**
 * Computes the digest of each reusable check's inputs. A check depends on every file, apart from
 * the few kinds that it cannot read.
 */
import { sha256 } from '../../conformance/support/build-record.ts';
import type { Checkout } from './checkout.ts';
import { COSTS_FILE } from './costs.ts';
import { isManual, isSlowTest, isTest } from './paths.ts';

/**
 * The steps of the full run that are reused as a whole. Each slow test file is reused separately.
 */
export const STEPS: readonly string[] = ['simulate', 'package', 'branches', 'guards', 'documents'];

export interface Digests {
  /** By the name of the step, or the path of the slow test. */
  readonly units: ReadonlyMap<string, string>;
  /** The digest of the tools, and of all files but the manual and the tests. */
  readonly common: string;
}

const isCode = (path: string): boolean => !isManual(path) && !isTest(path);

function isInputOf(unit: string, path: string): boolean {
  if (unit === 'simulate' || unit === 'guards') return isCode(path);
  if (unit === 'branches') return isCode(path) || path.startsWith('test/src/');
  // No file imports a test, but the tests of the manual read the titles of other tests.
  return !isTest(path) || path === unit || unit.startsWith('test/docs/');
}

export function digestsOf(checkout: Checkout, tools: Readonly<Record<string, string>>): Digests {
  // The full run rewrites the costs, and would otherwise invalidate its own results.
  const listed = (
    files: ReadonlyMap<string, string>,
    isInput: (path: string) => boolean,
  ): readonly unknown[] => [...files].filter(([path]) => path !== COSTS_FILE && isInput(path));
  const digestOf = (unit: string): string => {
    const isInput = (path: string): boolean => isInputOf(unit, path);
    // The package is built from the last commit, and checked by the scripts of the working tree.
    const committed = unit === 'package' ? listed(checkout.committed, isInput) : [];
    return sha256(JSON.stringify([unit, tools, listed(checkout.files, isInput), committed]));
  };
  const tests = [...checkout.files.keys()].filter(isSlowTest);
  return {
    units: new Map([...STEPS, ...tests].map((unit) => [unit, digestOf(unit)])),
    common: sha256(JSON.stringify([tools, listed(checkout.files, isCode)])),
  };
}
