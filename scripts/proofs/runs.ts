/** The runs of tlapm that check a proof, and the verdict on each run. */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { loadModule } from '../../conformance/checker/semantics/modules.ts';
import { findModule } from '../../conformance/runner/index-node.ts';
import { folders, root } from '../models/manifest.ts';
import { REMOVALS } from './removals.ts';

/** The text of each module, by name. */
export type Modules = Readonly<Record<string, string>>;

export interface Run {
  readonly title: string;
  readonly modules: Modules;
  readonly args: readonly string[];
  readonly expected: 'proved' | 'unproved';
}

/** The path of each proof in spec/, by the name of its module. */
export const proofs: ReadonlyMap<string, string> = new Map(
  folders.flatMap((folder) =>
    readdirSync(join(root, folder))
      .filter((file) => file.endsWith('_proofs.tla'))
      .map((file) => [basename(file, '.tla'), join(folder, file)] as const),
  ),
);

/** Parses a proof, and returns it with the modules of spec/ that it uses. */
export function modulesOf(proof: string): Modules {
  const path = proofs.get(proof);
  if (path === undefined)
    throw new Error(`There is no proof ${proof}. The proofs are: ${[...proofs.keys()].join(', ')}`);
  const { spec, read } = findModule(root, path, {});
  const modules = { [proof]: spec.text };
  loadModule(spec, (name, from) => {
    const source = read(name, from);
    if (source !== undefined) modules[name] = source.text;
    return source;
  });
  // tlapm cannot expand a LOCAL definition inside an instance. Exporting the definition does not
  // change its meaning.
  return 'SequenceMaps' in modules
    ? replaced(modules, 'SequenceMaps', 'LOCAL INSTANCE Apalache', 'INSTANCE Apalache')
    : modules;
}

function replaced(modules: Modules, name: string, text: string, replacement: string): Modules {
  const parts = modules[name]?.split(text) ?? [];
  if (parts.length !== 2)
    throw new Error(`${name}.tla must contain "${text}" exactly once. Update scripts/proofs/.`);
  return { ...modules, [name]: parts.join(replacement) };
}

/** The first and last line of a lemma with its proof, which ends at an empty line. */
function linesOf(text: string, lemma: string): readonly string[] {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => line.startsWith(`LEMMA ${lemma} ==`));
  if (first === -1)
    throw new Error(`There is no lemma ${lemma}. Update scripts/proofs/removals.ts.`);
  return [first + 1, lines.indexOf('', first)].map(String);
}

/** One run for the whole proof, and one for each removed guard. */
export function runsOf(proof: string): readonly [Run, ...Run[]] {
  const modules = modulesOf(proof);
  // --stretch multiplies the provers' time limits, so that a slow host does not fail a proof.
  const args = ['--strict', '--method', 'smt,zenon', '--stretch', '10', `${proof}.tla`];
  const removals = (REMOVALS[proof] ?? []).map(
    ({ rule, module, guard, replacement = 'TRUE', lemma }): Run => ({
      title: `${lemma} of ${proof} fails unless ${rule}`,
      modules: replaced(modules, module, guard, replacement),
      args: ['--toolbox', ...linesOf(modules[proof] ?? '', lemma), ...args],
      expected: 'unproved',
    }),
  );
  return [{ title: proof, modules, args, expected: 'proved' }, ...removals];
}

/**
 * tlapm's summary if the run ended as expected. The exit code is not enough, because an interrupted
 * tlapm exits with 0.
 */
export function summaryIfExpected(
  expected: Run['expected'],
  exitCode: number | null,
  output: string,
): string | undefined {
  const summary = output
    .match(/All [1-9]\d* obligations? proved|\d+\/\d+ obligations? failed/g)
    ?.at(-1);
  const [code, word] = expected === 'proved' ? [0, 'proved'] : [10, 'failed'];
  return exitCode === code && summary?.endsWith(word) ? summary : undefined;
}
