/**
 * `lockstep codegen` writes TypeScript types for a specification, from a model or from Apalache's
 * type checker.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { type Progress, usageError } from '../../checker/index.ts';
import { EngineFailure } from '../../engines/index.ts';
import { makeModel } from '../../engines/index-node.ts';
import {
  findModel,
  type ModelOptions,
  modelWords,
  type SpecOptions,
} from '../../runner/index-node.ts';
import { shellWords } from '../../support/index.ts';
import {
  checkFilePath,
  checkOutput,
  Interrupted,
  readTextFile,
  shellLine,
  writeWhole,
} from '../../support/index-node.ts';
import { askApalache, findModels, generateTypes, noteChoice } from '../../workflows/index.ts';
import { engineFailed } from '../print/check.ts';
import { progressLine } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { configOption, constantOption, MODEL_NAMES, modelOption } from '../shared/model-options.ts';
import { libraryOption, nameList, operatorName, positiveInteger } from '../shared/options.ts';

interface CodegenFlags extends SpecOptions, ModelOptions {
  readonly engine: 'embedded' | 'apalache';
  readonly out?: string;
  readonly check?: boolean;
  readonly live?: boolean;
  readonly maxStates?: number;
  readonly next?: string;
  readonly features?: readonly string[];
}

/**
 * The default limit on states. A model that only has to show the shapes of values needs far fewer.
 */
const DEFAULT_LIMIT = 1_000_000;

export function registerCodegen(program: Command, host: Host): void {
  program
    .command('codegen')
    .description(
      [
        'Writes TypeScript types for the variables, messages and actions of a specification. The types are inferred from the reachable states of a model.',
        "With --engine apalache, the types come from Apalache's type checker, which needs no model.",
      ].join(' '),
    )
    .argument('<spec>', MODEL_NAMES)
    .addOption(modelOption())
    .addOption(configOption())
    .addOption(constantOption())
    .option('--out <file>', 'the file to write (default: stdout)')
    .option(
      '--live',
      'write the types for a stateful binding: SPEC, which types the whole binding, and values as plain JSON',
    )
    .option('--check', 'write nothing; fail if the --out file is out of date')
    .option(
      '--max-states <n>',
      `fail if the model has more than this many distinct states (default: ${DEFAULT_LIMIT})`,
      positiveInteger('--max-states'),
    )
    .addOption(
      new Option('--engine <name>', 'the engine that infers the types')
        .choices(['embedded', 'apalache'])
        .default('embedded'),
    )
    .option(
      '--next <name>',
      'with --engine apalache: the next-state relation (default: Next)',
      operatorName('--next'),
    )
    .option(
      '--features <names>',
      'with --engine apalache: type checker features to enable, such as no-rows',
      nameList('--features', 'features'),
    )
    .addOption(libraryOption())
    .action(async (spec: string, flags: CodegenFlags) =>
      host.exit(await codegen(host, spec, flags)),
    );
}

async function codegen(host: Host, spec: string, flags: CodegenFlags): Promise<number> {
  const { io } = host;
  const { out } = flags;
  if (flags.check === true && out === undefined)
    throw usageError('--check needs --out FILE, the file to be checked');
  if (out !== undefined) (flags.check === true ? checkFilePath : checkOutput)(io.cwd, out);
  refuseOptions(flags);
  const words = argumentsFor(spec, flags);
  let text: string;
  try {
    // The header must be the same however Lockstep was started, or --check would fail on another
    // machine.
    text = await typesOf(host, spec, flags, shellWords(['lockstep', ...words]));
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    return engineFailed(host, error, false);
  }
  if (out === undefined) {
    io.out(text);
    return EXIT.ok;
  }
  if (flags.check === true) return compare(host, out, text, shellLine(words));
  writeWhole(io.cwd, out, text);
  io.err(`${out} was written\n`);
  return EXIT.ok;
}

/** Rejects the options of the other engine. @throws TlaError `usage` */
function refuseOptions({
  engine,
  model,
  config,
  constant,
  live,
  maxStates,
  next,
  features,
}: CodegenFlags): void {
  const only = {
    embedded: { model, config, constant, live, 'max-states': maxStates },
    apalache: { next, features },
  };
  const other = engine === 'embedded' ? 'apalache' : 'embedded';
  for (const [name, value] of Object.entries(only[other]))
    if (value !== undefined) throw usageError(`--${name} needs --engine ${other}`);
}

/**
 * The types show only what a model reaches, so our protocols use the model in which most features
 * meet. Otherwise the first model is used.
 */
const RICHEST: readonly string[] = ['raft/joint_together', 'pull-raft/together', 'client/together'];

async function typesOf(
  host: Host,
  name: string,
  flags: CodegenFlags,
  command: string,
): Promise<string> {
  const { io } = host;
  const { engine, library = [], next = 'Next', features = [], maxStates = DEFAULT_LIMIT } = flags;
  const models = await findModels(io, name, flags);
  const chosen = models.find((one) => RICHEST.includes(one.name)) ?? models[0];
  const { spec, config } = chosen;
  if (engine === 'apalache')
    return askApalache(io.cwd, { spec, library, next, features, command }, () => io.interrupted());

  noteChoice(io, 'Using', chosen, models);
  const files = findModel(io.cwd, host.argv, spec, { config, library, constant: flags.constant });
  const { model } = await makeModel(io.cwd, files.spec, files.config, files.read, 0);
  const line = progressLine(io, true);
  try {
    const onProgress = (p: Progress): void => {
      line.update(p);
      if (io.interrupted()) throw new Interrupted();
    };
    return generateTypes(
      model,
      [command],
      { maxStates, onProgress },
      flags.live === true ? 'json' : 'collections',
    );
  } finally {
    line.clear();
  }
}

/** The arguments in a canonical form, for the header of the generated file. */
function argumentsFor(spec: string, flags: CodegenFlags): readonly string[] {
  const { engine, library, out, maxStates = DEFAULT_LIMIT, next, features } = flags;
  return [
    'codegen',
    spec,
    ...(engine === 'embedded' ? [] : ['--engine', engine]),
    ...(next === undefined ? [] : ['--next', next]),
    ...(features === undefined ? [] : ['--features', features.join(',')]),
    ...modelWords(flags),
    ...(library ?? []).flatMap((folder) => ['--library', folder]),
    ...(maxStates === DEFAULT_LIMIT ? [] : ['--max-states', String(maxStates)]),
    ...(flags.live === true ? ['--live'] : []),
    ...(out === undefined ? [] : ['--out', out]),
  ];
}

function compare(host: Host, path: string, expected: string, command: string): number {
  const { io } = host;
  const absolute = resolve(io.cwd, path);
  const actual = existsSync(absolute) ? readTextFile(absolute).replaceAll('\r\n', '\n') : undefined;
  if (actual === expected) {
    io.out(`${path} is up to date\n`);
    return EXIT.ok;
  }
  io.err(
    `${path} ${actual === undefined ? 'does not exist' : `differs from the specification: ${firstDifference(actual, expected)}`}\nTo update it: ${command}\n`,
  );
  return EXIT.divergence;
}

function firstDifference(actual: string, expected: string): string {
  const ours = actual.split('\n');
  const theirs = expected.split('\n');
  const at = theirs.findIndex((line, i) => line !== ours[i]);
  const i = at < 0 ? theirs.length : at;
  return `line ${i + 1} is\n  ${ours[i] ?? '(the end)'}\nand should be\n  ${theirs[i] ?? '(the end)'}`;
}
