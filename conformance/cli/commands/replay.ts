/** `lockstep replay` checks that the code takes the steps of a model checker's traces. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { orUndefined, usageError } from '../../checker/index.ts';
import { ENGINE_NAMES, EngineFailure } from '../../engines/index.ts';
import { readTraceFile } from '../../engines/index-node.ts';
import {
  type Generating,
  generateTraces,
  isSpecFile,
  type ModelOptions,
  RUNS,
  STEPS,
  withChoice,
} from '../../runner/index-node.ts';
import { anySeed } from '../../support/index.ts';
import { isRegularFile, lockstepCommand } from '../../support/index-node.ts';
import {
  chooseForReplay,
  findBindingOf,
  findCode,
  isProtocol,
  namesSpecification,
  projectFor,
  protocolList,
} from '../../workflows/index.ts';
import { engineFailed } from '../print/check.ts';
import { statusLine } from '../print/progress.ts';
import { acceptOption } from '../shared/accept.ts';
import { forEachBinding, severalBindings } from '../shared/each-binding.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { configOption, constantOption, MODEL_NAMES, modelOption } from '../shared/model-options.ts';
import { jsonOption, positiveInteger } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { seedOption } from '../shared/seed.ts';
import { conform, defaultArgument } from './conform.ts';
import type { ConformFlags } from './conform-result.ts';

type ReplayFlags = ConformFlags & Generating;

const HELP = `
Examples:
  ${lockstepCommand()} replay traces/                        use this project's binding.ts
  ${lockstepCommand()} replay raft tlc.out                   use Lockstep's Raft, with the models that match the trace
  ${lockstepCommand()} replay bug.out --config Spec_bug.cfg  show the guard that rejects a counterexample
  ${lockstepCommand()} replay raft --engine tlc              let TLC generate behaviours, and replay them

Exit codes:
  0   both the specification and the code allow every trace
  11  the counterexample of a deadlock still ends in one
  12  a trace violates an invariant or a property
  20  the code differs from the specification, or both reject a trace
  21  incomplete: there is a gap, a trace has no step or takes a choice that the code does not, or the run was interrupted
  1   wrong usage, or a file cannot be read`;

export function registerReplay(program: Command, host: Host): void {
  program
    .command('replay')
    .description(
      'Replays traces from TLC, Apalache, Quint or Lockstep against a specification and its code. In every state of a trace, the specification and the code must allow exactly the same steps. If you give no traces, a model checker first generates random ones. A trace binding needs no specification, and compares the code with the recorded states.',
    )
    .argument(
      '[binding]',
      `the code to compare, named by ${MODEL_NAMES}; or all (default: the same as for conform)`,
    )
    .argument('[files...]', 'traces, or folders of traces')
    .addOption(modelOption(" (default: the binding's models that match the traces)"))
    .addOption(configOption('; it must be the one that produced the traces').conflicts('model'))
    .addOption(constantOption())
    .addOption(
      new Option(
        '--engine <name>',
        'when generating traces: the model checker to use (default: embedded)',
      ).choices(ENGINE_NAMES),
    )
    .option(
      '--runs <n>',
      `when generating traces: number of traces (default: ${RUNS.embedded}; with Apalache, ${RUNS.apalache})`,
      positiveInteger('--runs'),
    )
    .option(
      '--depth <n>',
      `when generating traces: steps in each trace (default: ${STEPS.embedded}; with Apalache, ${STEPS.apalache})`,
      positiveInteger('--depth'),
    )
    .option(
      '--seed <n>',
      'when generating traces: random seed; the same seed repeats the same traces (default: random)',
      seedOption,
    )
    .option(
      '--trace-out <dir>',
      'when generating traces: save them in this folder (default: save them only after a failure)',
    )
    .option(
      '--workers <n>',
      'number of traces to replay in parallel (default: one per CPU core)',
      positiveInteger('--workers'),
    )
    .option('--coverage', 'print how often each guard of the specification was true and false')
    .option(
      '--verbose',
      'also print whole paths, the bounds of each model, and how often each action was taken',
    )
    .addOption(acceptOption())
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .addHelpText('after', HELP)
    .action(async (_: unknown, __: unknown, flags: ReplayFlags, { args }: Command) => {
      const files =
        args.length > 0 ? undefined : await severalBindings(host, ({ isKit }) => !isKit);
      host.exit(
        await (files === undefined
          ? replay(host, args, flags)
          : forEachBinding(host, files, [], (one, file) => replay(one, [file], flags))),
      );
    });
}

async function replay(host: Host, args: readonly string[], typed: ReplayFlags): Promise<number> {
  const { io } = host;
  const { argument: binding, ...named } = await codeIn(io, args, typed);
  const flags = { ...typed, ...named };
  const { engine, runs, depth, seed, traceOut, ...common } = flags;
  const traces = args.slice(binding === undefined ? 0 : 1);
  if (traces.length > 0) {
    const options = {
      '--engine': engine,
      '--runs': runs,
      '--depth': depth,
      '--seed': seed,
      '--trace-out': traceOut,
    };
    const [option] = Object.entries(options).find(([, value]) => value !== undefined) ?? [];
    if (option !== undefined)
      throw usageError(
        `${option} is for generating traces, but ${traces[0]} is named as a trace; leave out one of them`,
      );
    return conform(host, binding, { ...common, traces });
  }
  const argument = binding ?? (await defaultArgument(io, flags, 'replay'));
  if (engine === 'apalache' && seed !== undefined)
    throw usageError('Apalache takes no seed; --trace-out DIR keeps its behaviours');
  const chosen = seed ?? anySeed();
  const repeating =
    seed === undefined && engine !== 'apalache'
      ? { ...host, argv: [...host.argv, '--seed', String(chosen)] }
      : host;
  try {
    const listed = await projectFor(argument, io.cwd);
    const { choice, ...model } = chooseForReplay(io, listed, flags, true);
    const project = withChoice(listed, choice);
    const options = { ...flags, ...model, seed: chosen };
    const { remove, ...found } = await generateTraces(project, io.cwd, options, {
      showing(text, work) {
        const line = statusLine(io, () => [text]);
        line.show();
        return work().finally(line.end);
      },
      warn: (text) => io.err(`Warning: ${text}\n`),
      interrupted: () => io.interrupted(),
    });
    let code: number | undefined;
    try {
      // The names of unlisted models exist only in the chosen project, so the options stay.
      const pinned =
        choice?.models === undefined
          ? { ...(model.config === undefined && model), ...found }
          : { traces: found.traces, generated: found.generated };
      code = await conform(repeating, argument, { ...common, ...pinned });
      return code;
    } finally {
      // The report of a finding refers to the traces.
      if (code !== EXIT.divergence && code !== EXIT.safety && code !== EXIT.liveness) remove();
    }
  } catch (error) {
    if (!(error instanceof EngineFailure)) throw error;
    // As in `check`, a failure of the embedded engine is an error of the command.
    if (engine === undefined || engine === 'embedded') throw error.cause;
    return engineFailed(host, error, flags.json === true);
  }
}

/** A longer JSON file is taken for a trace without being read. */
const MAX_BINDING_BYTES = 1 << 20;

/** A trace may be JSON too, so a binding is recognized by its name or by its fields. */
function isJsonBinding(file: string): boolean {
  if (basename(file) === 'binding.json') return true;
  try {
    const fields =
      file.endsWith('.json') && statSync(file).size < MAX_BINDING_BYTES
        ? JSON.parse(readFileSync(file, 'utf8'))
        : {};
    return (
      (typeof fields.spec === 'string' || fields.spec === null) && Array.isArray(fields.command)
    );
  } catch {
    // The reader of traces reports the error.
    return false;
  }
}

/**
 * The code that the first argument names. `argument` is undefined if it names a trace.
 * @throws TlaError `usage` if it names neither
 */
async function codeIn(
  io: Io,
  [first, ...others]: readonly string[],
  flags: ReplayFlags,
): Promise<ModelOptions & { readonly argument?: string | undefined }> {
  const { cwd } = io;
  if (first === undefined || /\.[cm]?[jt]s$/.test(first) || isJsonBinding(resolve(cwd, first)))
    return { argument: first };

  const exists = existsSync(resolve(cwd, first));
  // A folder of traces is often named after its protocol or its module.
  if (await isProtocol(first))
    return exists && others.length === 0 && flags.engine === undefined ? {} : { argument: first };
  if (exists && !/\.(tla|cfg)$/i.test(first)) return {};
  if (isSpecFile(first) && mayBeTrace(cwd, first))
    return { argument: await findBindingOf(io, first) };
  if (await namesSpecification(cwd, first)) return findCode(io, first, flags);

  if (/[./\\]/.test(first)) return {};
  throw usageError(
    `${first} is neither a file or folder of traces nor one of the protocols: ${await protocolList()}`,
  );
}

/** TLC and Apalache also write traces as modules, which extend the specification. */
function mayBeTrace(cwd: string, file: string): boolean {
  return (
    !isRegularFile(resolve(cwd, file)) ||
    orUndefined(() => [...readTraceFile(cwd, file)]) !== undefined
  );
}
