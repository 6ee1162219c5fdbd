import { type GeneratedMutant, generate } from '../../../../conformance/mutation/code/generate.ts';
import type { Compiler } from '../../../../conformance/mutation/code/sources.ts';

/** Generates the mutants of a file that imports nothing. */
export function mutantsOf(
  ts: Compiler,
  path: string,
  text: string,
  isPure: boolean = true,
): readonly GeneratedMutant[] {
  return generate(
    ts,
    { root: '/', texts: new Map([[path, text]]) },
    { isMutated: () => true, isPure },
  );
}
