/** Rejects options of `lockstep check` that conflict with each other or with the engine. */
import { usageError } from '../../checker/index.ts';
import type { CheckFlags } from '../../workflows/index.ts';

const EMBEDDED_ONLY: readonly string[] = [
  ...[
    '--max-states',
    '--memory',
    '--checkpoint',
    '--resume',
    '--shard',
    '--cache',
    '--rare',
    '--guided',
  ],
  ...['--allow-io', '--skip-java', '--require-coverage', '--require-decisive', '--fail-on-vacuity'],
];

/** @param given the long names of the options on the command line @throws TlaError `usage` */
export function refuseOptions(
  { engine, distributed, checkpoint, runs, guided }: CheckFlags,
  given: readonly string[],
): void {
  const refuse = (option: string, why: string): void => {
    if (given.includes(option)) throw usageError(`${option} ${why}`);
  };
  refuse('--include', 'needs a folder in place of the specification');
  if (engine !== 'tlc') refuse('--distributed', 'needs --engine tlc');
  if (distributed !== true)
    for (const option of ['--host', '--port']) refuse(option, 'needs --distributed');
  else if (runs !== undefined)
    throw usageError("--runs: TLC's distributed mode does not support random walks");
  else if (given.includes('--coverage'))
    throw usageError(
      "--coverage: TLC's distributed mode does not count how often actions are taken",
    );
  else refuse('--seed', 'does not go with --distributed');
  if (engine === 'embedded') {
    refuse('--length', 'is for --engine apalache; use --max-depth to bound a search');
    refuse('--time-limit', 'needs another engine (--engine tlc, apalache)');
    if (runs !== undefined && (given.includes('--max-states') || given.includes('--max-depth')))
      throw usageError(
        '--max-states and --max-depth bound a search; use --runs and --depth to bound random walks',
      );
  } else
    for (const option of EMBEDDED_ONLY)
      refuse(option, `works only with the embedded engine, not with --engine ${engine}`);
  if (engine === 'apalache') refuseForApalache(given);
  else for (const option of ['--cinit', '--features']) refuse(option, 'needs --engine apalache');
  if (checkpoint === undefined)
    refuse('--resume', 'needs --checkpoint, the folder with the saved search');
  if (runs === undefined) {
    refuse('--shard', 'needs --runs: a search cannot be split');
    refuse('--depth', 'needs --runs');
    refuse('--rare', 'needs --runs');
    refuse('--guided', 'needs --runs, for example --runs 1000');
  } else {
    refuse('--checkpoint', 'saves a search; to repeat random walks, use the same --seed');
    refuse('--memory', 'bounds a search; random walks keep no states that could go to disk');
    if (guided === true)
      refuse('--rare', 'does not go with --guided, which chooses its own mix of actions');
    refuse(
      '--fail-on-vacuity',
      'needs a search: random walks cannot show that a condition is never true',
    );
  }
}

/** @throws TlaError `usage` */
function refuseForApalache(given: readonly string[]): void {
  const unused = given.find((option) => option === '--seed' || option === '--workers');
  if (unused !== undefined) throw usageError(`${unused} does not go with --engine apalache`);
  const limits = given.filter((option) => ['--length', '--max-depth'].includes(option));
  if (limits.length > 0 && given.includes('--runs'))
    throw usageError(`${limits[0]} bounds a search; use --depth to bound random walks`);
  if (limits.length > 1) throw usageError('--length and --max-depth set the same limit');
}
