/** The command line of `npm run nightly`. */
import { resolve } from 'node:path';
import { Command, InvalidArgumentError, Option } from 'commander';
import { MAX_SEED } from '../../conformance/checker/values/chance.ts';
import { shardFrom } from '../../conformance/cli/shared/shards.ts';
import type { Shard } from '../../conformance/support/shards.ts';
import { messageOf } from '../../conformance/support/text/message.ts';
import { folders } from '../models/manifest.ts';
import { PARTS, type Part, SEEDS, type Settings, seedOfDay, WALKS } from './checks.ts';

export interface Options extends Settings {
  readonly part?: Part;
  readonly protocol?: string;
  readonly only?: string;
  readonly shard?: Shard;
  readonly out: string;
  readonly timeLimit: number;
  readonly workers?: number;
  readonly list?: boolean;
  readonly json?: boolean;
}

const TIME_LIMIT = 4 * 3600;
/** A timer of Node.js cannot wait much longer. */
const MAX_TIME_LIMIT = 20 * 86_400;

const DETAILS = `
Parts:
  check      the manifests' models that a push leaves out, and the properties of the models for walks
  conform    the large models of the bindings, and new random walks
  simulate   simulated clusters with new seeds
  mutate     the generated mutants of the code, and the mutants of the specifications
  tlc        every model with a recorded result, checked by TLC and compared with the manifest
  apalache   the Apalache runs of the manifests, which include the inductive invariants

Exit codes: 0 all checks passed; 20 a check failed; 21 a check was not run; 1 wrong usage.`;

function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };
}

function shard(text: string): Shard {
  try {
    return shardFrom(text);
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

/** Exits the process after --help or a usage error. */
export function optionsOf(argv: readonly string[]): Options {
  const count = wholeNumber(1, 1_000_000);
  const options = new Command('npm run nightly --')
    .description(
      'Runs the checks that are too slow for every push. A failure does not stop the other checks.',
    )
    .addOption(new Option('--part <name>', 'run only this part').choices(PARTS))
    .addOption(
      new Option('--protocol <name>', 'run only the checks of this folder of spec/').choices(
        folders,
      ),
    )
    .option('--only <name>', 'run only the checks with this name, such as raft/deep')
    .option('--shard <i/n>', 'split the selected checks into n shards, and run shard i', shard)
    .option('--list', 'print the selected checks instead of running them')
    .addOption(
      new Option(
        '--seed <n>',
        'the seed of the random walks, and the first seed of the simulations',
      )
        .argParser(wholeNumber(0, MAX_SEED))
        .default(seedOfDay(new Date()), 'a new one each day'),
    )
    .option('--seeds <n>', 'simulated clusters per protocol', count, SEEDS)
    .option('--walks <n>', 'random walks per model', count, WALKS)
    .option(
      '--workers <n>',
      'threads for conform, simulate and mutate (default: one per CPU core)',
      count,
    )
    .option(
      '--time-limit <s>',
      'seconds after which a check is stopped and fails',
      wholeNumber(1, MAX_TIME_LIMIT),
      TIME_LIMIT,
    )
    .option(
      '--out <dir>',
      'the folder that keeps the seed, trace and output of each failure',
      'nightly-failures',
    )
    .option('--json', 'print one JSON document on stdout')
    .addHelpText('after', DETAILS)
    .parse(argv, { from: 'user' })
    .opts<Options>();
  return { ...options, out: resolve(options.out) };
}
