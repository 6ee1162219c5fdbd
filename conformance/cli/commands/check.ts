/** `lockstep check` model-checks a specification against the properties in its configuration. */

import { availableParallelism } from 'node:os';
import { basename } from 'node:path';
import { type Command, Option } from 'commander';
import {
  demandOf,
  exitCodeOf,
  type Progress,
  TlaError,
  wantsCoverage,
} from '../../checker/index.ts';
import { type Answer, ENGINE_NAMES, EngineFailure } from '../../engines/index.ts';
import { hasCheckpoint, stoppedAnswer } from '../../engines/index-node.ts';
import { errorVerdict, verdictFields, verdictText } from '../../runner/index.ts';
import {
  fileKindOf,
  hostedExplorer,
  isPlainModule,
  joined,
  type ModelOptions,
  type Report,
} from '../../runner/index-node.ts';
import { anySeed, counted, DEPTH, joinBlocks } from '../../support/index.ts';
import {
  checkFolder,
  checkOutputWithFolders,
  foundIn,
  MemoryWatchdog,
  type ResultCache,
  type Shares,
  shellLine,
  stackOverflow,
  writeWithFolders,
} from '../../support/index-node.ts';
import { writeItfTrace } from '../../traces/index.ts';
import {
  type CheckFlags,
  checkTask,
  expectedEnd,
  seededCommand,
  type CheckTask as Task,
  TLC_PORT,
  taskInputs,
  withInnerNames,
  withSiblings,
} from '../../workflows/index.ts';
import { answerDocument, answerText, answerVerdict, engineFailed } from '../print/check.ts';
import { checkReport, failureReport } from '../print/check-findings.ts';
import { workersNote } from '../print/check-notes.ts';
import { progressLine } from '../print/progress.ts';
import { acceptOption } from '../shared/accept.ts';
import { cacheOption, RANDOM_SEED, withCache } from '../shared/cache.ts';
import { EXIT, type Host, type OutputOnAbort } from '../shared/host.ts';
import { configOption, constantOption, MODEL_NAMES, modelOption } from '../shared/model-options.ts';
import {
  auditOption,
  byteCount,
  hostName,
  type JsonFlag,
  jsonOption,
  libraryOption,
  nameList,
  naturalNumber,
  operatorName,
  portNumber,
  positiveInteger,
  repeated,
  threadCount,
} from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { seedOption } from '../shared/seed.ts';
import { beginShare, type KeepShare, shardOption } from '../shared/shards.ts';
import { siblingSearch } from '../shared/siblings.ts';
import { refuseOptions } from './check-options.ts';
import { refuseTlcOptions } from './tlc-options.ts';

export function registerCheck(program: Command, host: Host): void {
  const command = program
    .command('check')
    .description(
      [
        'Explores every reachable state of a TLA+ model, and checks the invariants and properties listed in its configuration.',
        'Given a folder, it checks every configuration below it, and exits with 0 if each one ends as its comment expects, such as "expect: violates Agreement".',
        'A configuration without that comment is expected to hold.',
      ].join(' '),
    )
    .argument('<spec>', `${MODEL_NAMES}; or a folder`)
    .addOption(
      modelOption(", or several with commas between them (default: a binding's default models)"),
    )
    .addOption(configOption())
    .option(
      '--parse-only',
      'only check the syntax, names and levels of the module, or of all modules in the folder, as SANY does',
    )
    .option(
      '--max-states <n>',
      'stop after this many distinct states; the result is incomplete',
      positiveInteger('--max-states'),
    )
    .option(
      '--max-depth <n>',
      'stop at this search depth; the result is incomplete',
      positiveInteger('--max-depth'),
    )
    .option(
      '--workers <n>',
      'number of threads, or auto for one per CPU core, which is the default for a folder',
      threadCount('--workers'),
      1,
    )
    .option(
      '--memory <size>',
      'approximate memory limit, such as 2GB; states go to disk, and the search stops if it still does not fit; for a folder, the largest search stops',
      byteCount('--memory'),
    )
    .option(
      '--checkpoint <dir>',
      'save progress in this folder every minute and on an interrupt; the checkpoint is deleted when the search ends',
    )
    .option('--resume', 'with --checkpoint: continue the saved search')
    .option('--no-deadlock', 'do not report deadlocks (states with no successor)')
    .option(
      '--runs <n>',
      'check this many random walks instead of all reachable states',
      positiveInteger('--runs'),
    )
    .option(
      '--depth <n>',
      `with --runs: steps in each behaviour (default: ${DEPTH})`,
      positiveInteger('--depth'),
    )
    .option(
      '--guided',
      'with --runs: steer the behaviours to rare situations, to find bugs that need many steps',
    )
    .option(
      '--rare <names>',
      'with --runs: take these actions seldom, such as Crash,Timeout, so that behaviours get further',
      nameList('--rare'),
    )
    .option(
      '--seed <n>',
      'random seed for --runs and RandomElement; the choices do not depend on --workers (default: random)',
      seedOption,
    )
    .option(
      '--trace-out <file>',
      'write the counterexample to this file, in ITF; with --runs, write all behaviours to this folder',
    )
    .addOption(
      new Option('--engine <name>', 'the model checker').choices(ENGINE_NAMES).default('embedded'),
    )
    .option(
      '--distributed',
      "with --engine tlc: search with TLC's server and --workers local workers; other machines can join",
    )
    .option(
      '--host <name>',
      'with --distributed: the address of this machine for other workers (default: its host name)',
      hostName('--host'),
    )
    .option(
      '--port <n>',
      `with --distributed: the port at which workers join (default: ${TLC_PORT})`,
      portNumber('--port'),
    )
    .option(
      '--length <n>',
      'with --engine apalache: longest behaviour to check, in steps (default: 10)',
      naturalNumber('--length'),
    )
    .option(
      '--cinit <name>',
      'with --engine apalache: the operator that initializes the constants, in place of a configuration',
      operatorName('--cinit'),
    )
    .option(
      '--init <name>',
      'the initial predicate; overrides the configuration (default if there is no configuration: Init)',
      operatorName('--init'),
    )
    .option(
      '--next <name>',
      'the next-state relation; overrides the configuration (default if there is no configuration: Next)',
      operatorName('--next'),
    )
    .option(
      '--formula <name>',
      'a temporal formula, such as Spec, that defines the initial states, the steps and fairness',
      operatorName('--formula'),
    )
    .option(
      '--invariant <name>',
      'check this invariant instead of the configured invariants; repeatable',
      repeated(operatorName('--invariant')),
    )
    .option(
      '--inv <names>',
      'like --invariant, with names separated by commas; repeatable; Apalache also accepts action invariants',
      repeated(nameList('--inv')),
    )
    .option(
      '--property <name>',
      'check this property instead of the configured properties; repeatable',
      repeated(operatorName('--property')),
    )
    .addOption(constantOption())
    .option(
      '--features <names>',
      'with --engine apalache: experimental features, such as no-rows',
      nameList('--features', 'features'),
    )
    .option(
      '--time-limit <seconds>',
      'with TLC, Apalache or a folder: stop a model after this time; the result is incomplete (default for a folder: 600, except for slow models)',
      positiveInteger('--time-limit'),
    )
    .addOption(libraryOption())
    .option(
      '--allow-io',
      'let the specification write files and start programs (CSVWrite, IOExec and others)',
    )
    .option(
      '--skip-java',
      "use a module's TLA+ definitions even if a Java class beside it overrides them in TLC",
    )
    .option(
      '--coverage',
      'print how often each action was taken, and how often each guard was true and false',
    )
    .option(
      '--require-coverage',
      `exit with ${EXIT.incomplete} unless every action was taken and every guard was both true and false`,
    )
    .option(
      '--require-decisive',
      'require MC/DC: like --require-coverage, but each guard must also be the only false guard of its action in some state',
    )
    .option(
      '--fail-on-vacuity',
      `exit with ${EXIT.incomplete} for every vacuity warning, such as a conjunct that the constants switch off`,
    )
    .addOption(acceptOption())
    .addOption(auditOption())
    .addOption(
      new Option(
        '--include <which>',
        'with a folder or several models: also check the slow configurations, or all that are left out',
      ).choices(['slow', 'all']),
    )
    .addOption(cacheOption())
    .addOption(shardOption())
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .option(
      '--whole-states',
      'print every state of a trace in full, not only what each step changed',
    )
    .option('--quiet', 'print only the verdict and the cause of a failure')
    .action(async (name: string, flags: CheckFlags & ModelOptions) => {
      const given = command.options.filter(
        (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
      );
      const { cwd } = host.io;
      const isAll = fileKindOf(cwd, name) === 'folder' && flags.model === undefined;
      if (flags.parseOnly === true)
        return host.exit(
          await (await import('./check-parse.ts')).checkParsing(host, name, isAll, flags, given),
        );
      const run = async (cache?: ResultCache): Promise<number> => {
        if (isPlainModule(cwd, name, flags)) return check(host, name, flags, given, cache);
        if (isAll)
          return (await import('./check-folder.ts')).checkAll(host, name, flags, given, cache);
        // A binding must not load in the main thread, where this import fails (first-thread.ts).
        const { checkNamed } = await import('./check-named.ts');
        return checkNamed(host, name, flags, { given, cache, checkOne: check });
      };
      host.exit(await withCache(host.io, flags.cache, run));
    });
  refuseTlcOptions(host, command.options);
}

/** With `--json`, an error before the search is a document too. */
function printErrorDocument(
  host: Host,
  error: TlaError,
  flags: CheckFlags,
  task: Task | undefined,
): void {
  const command =
    task?.command ?? seededCommand(host.argv, flags.seed ?? 0, flags.runs !== undefined);
  const nothing = stoppedAnswer('', error.message, undefined);
  const document = answerDocument(
    { ...nothing, verdict: 'error', error },
    errorVerdict(error.message, exitCodeOf(error.errorClass)),
    undefined,
    command,
  );
  host.io.out(`${JSON.stringify(document)}\n`);
}

/** All engines take the same path: build the task, run the engine, and print its answer. */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: the steps of the command, in their order
async function check(
  host: Host,
  spec: string,
  given: CheckFlags,
  options: readonly Option[],
  cache?: ResultCache,
): Promise<number> {
  const { io } = host;
  const typed = options.flatMap(({ long }) => long ?? []);
  refuseOptions(given, typed);
  const explorer = hostedExplorer(io.cwd);
  const own = given.engine === 'embedded';
  const flags =
    own && given.shard === undefined ? { ...given, seed: given.seed ?? anySeed() } : given;
  let task: Task | undefined;
  try {
    if (flags.traceOut !== undefined) {
      if (flags.runs === undefined) checkOutputWithFolders(io.cwd, flags.traceOut);
      else checkFolder(io.cwd, flags.traceOut);
    }
    task = await checkTask({ cwd: io.cwd, argv: host.argv }, spec, flags);
    for (const warning of task.warnings) io.err(`Warning: ${warning}\n`);
    const models = [{ spec, config: flags.config }];
    const keepShare = await beginShare(host, flags.shard, (find) => [
      find.readByModels(io.cwd, models, flags.library),
    ]);
    const entry = cache?.entry<Answer>(
      'check',
      ...taskInputs(io.cwd, task),
      ...whyNotCached(given),
    );
    let hasPrinted = false;
    const answer = entry?.found ?? (await ask(host, task, flags, () => (hasPrinted = true)));
    if (hasPrinted) cache?.note(`${task.files.spec.path} prints values`);
    else if (answer.verdict === 'ok' && answer.cached !== true) entry?.keep(answer);
    // If the embedded engine fails before the search starts, that is an error of the command.
    if (own && answer.search === undefined && answer.error !== undefined) throw answer.error;
    const choseWorkers = typed.includes('--workers');
    const advice =
      own && !choseWorkers && flags.quiet !== true
        ? workersNote(task.question, answer, availableParallelism())
        : undefined;
    if (advice !== undefined) io.err(`${advice}\n`);
    return printAnswer(
      host,
      await withSiblings(task, answer, flags, (done) => siblingSearch(io, flags, done)),
      answer,
      flags,
      await explorerOf(task, answer, flags, explorer),
      keepShare,
    );
  } catch (error) {
    if (error instanceof TlaError && stackOverflow(error.cause)) io.overflowed?.();
    if (error instanceof EngineFailure && own) throw error.cause;
    if (error instanceof EngineFailure) {
      host.report(failureReport(error, basename(spec, '.tla'), shellLine(host.argv)));
      return engineFailed(host, error, flags.json === true);
    }
    if (error instanceof TlaError && own && flags.json === true)
      printErrorDocument(host, error, flags, task);
    throw error;
  } finally {
    task?.close?.();
  }
}

/** The reasons why the options rule out a stored result. */
function whyNotCached({ runs, seed, traceOut, checkpoint }: CheckFlags): readonly string[] {
  if (checkpoint !== undefined || (runs !== undefined && traceOut !== undefined))
    return ['the run writes a checkpoint or behaviours'];
  return runs !== undefined && seed === undefined ? [RANDOM_SEED] : [];
}

async function ask(
  host: Host,
  task: Task,
  flags: CheckFlags,
  onPrint: () => void,
): Promise<Answer> {
  const { io } = host;
  const { engine, question } = task;
  const line = progressLine(io, flags.quiet !== true, task.states);
  const watchdog = MemoryWatchdog.forSearch(flags.memory, flags.workers);
  let spoken = 0;
  let onAbort: OutputOnAbort | undefined;
  // The embedded engine blocks its thread, so the output for a forced stop has to be prepared in
  // advance.
  const updateOutputOnAbort = (progress: Progress | undefined): void => {
    if (engine.name !== 'embedded') return;
    const outputFor = (why: string): string =>
      outputOf(host, task, stoppedAnswer(engine.version, why, progress), flags, []);
    const stdout = outputFor('interrupted');
    const memory = { limit: watchdog.forcedLimit, stdout: outputFor(watchdog.message) };
    // Saving a large search takes a while. A second Ctrl-C skips it.
    const patience = flags.checkpoint === undefined ? {} : { patience: 10 * 60_000 };
    onAbort = { stdout, stderr: '', exitCode: EXIT.incomplete, ...patience };
    io.setOutputOnAbort({ ...onAbort, memory });
  };
  updateOutputOnAbort(undefined);
  try {
    const answer = await engine.check({
      ...question,
      watchdog,
      onProgress(progress) {
        if (progress.seconds - spoken > 1) {
          spoken = progress.seconds;
          updateOutputOnAbort(progress);
        }
        line.update(progress);
      },
      onPrint(text) {
        onPrint();
        line.clear();
        if (flags.json === true) io.err(`${text}\n`);
        else io.out(`${text}\n`);
      },
      onNotice(text) {
        line.clear();
        io.err(`${text}\n`);
      },
      interrupted: () => io.interrupted(),
      overflowed: () => io.overflowed?.(),
      ...(io.inParts === undefined ? {} : { inParts: io.inParts }),
    });
    // A search with random choices writes no checkpoint.
    const saved =
      answer.isAborted === true &&
      question.checkpoint !== undefined &&
      hasCheckpoint(question.checkpoint.folder);
    return saved
      ? {
          ...answer,
          message: `${answer.message}; --resume continues the search saved in ${flags.checkpoint}`,
        }
      : answer;
  } finally {
    // The memory limit ends with the search, so that it cannot cut off the verdict.
    if (onAbort !== undefined) io.setOutputOnAbort(onAbort);
    line.clear();
  }
}

/** The result of one shard of the random walks. */
interface Found {
  readonly exit: number;
  readonly text: string;
  readonly document: string;
  readonly report: Report;
}

/** Merges shards. It prints the first violation, or else the result of each shard. */
export function mergeBehaviours(host: Host, shares: Shares, { json }: JsonFlag): number {
  const found = foundIn<Found>(shares);
  const bad =
    found.find(({ exit }) => exit !== EXIT.ok && exit !== EXIT.incomplete) ??
    found.find(({ exit }) => exit !== EXIT.ok);
  const shown = bad === undefined ? found : [bad];
  const report = joined(found.map((one) => one.report));

  if (json === true) {
    const documents = shown.map(({ document }) => JSON.parse(document));
    host.io.out(`${JSON.stringify({ shares: documents, ...verdictFields(report.verdict) })}\n`);
  } else {
    const whole = verdictText({ ...report.verdict, facts: [] }, pageStyle(host.io));
    host.io.out(
      joinBlocks([...shown.map(({ text }) => text.trimEnd()), shown.length > 1 ? whole : '']),
    );
  }
  host.report(report);
  return report.verdict.exitCode;
}

/** A link that opens the last state of a counterexample in the explorer. */
async function explorerOf(
  { files }: Task,
  { trace, property }: Answer,
  flags: CheckFlags,
  hosted?: string,
): Promise<string | undefined> {
  if (trace === undefined) return undefined;
  const { linkText, linkToTrace } = await import('./check-links.ts');
  const link = linkToTrace(files, flags, trace, property);
  return link && linkText(link, hosted);
}

/** Prints the answer in all requested forms. @returns the exit code */
function printAnswer(
  host: Host,
  task: Task,
  found: Answer,
  flags: CheckFlags,
  explorer: string | undefined,
  keepShare: KeepShare,
): number {
  const { io } = host;
  const { engine, subject, command } = task;
  const coverageRequired = demandOf(flags);
  const bounded = engine.capabilities.check === 'bounded';
  const expected = expectedEnd(task, found, flags);
  const report = (): Report =>
    checkReport(found, subject, {
      expected,
      bounded,
      coverageRequired,
      failOnVacuity: flags.failOnVacuity,
      explorer,
      command,
    });
  if (flags.reporter !== undefined || flags.report !== undefined) host.report(report());
  for (const warning of found.warnings ?? []) io.err(`Warning: ${warning}\n`);
  const answer = wantsCoverage(flags) ? found : withoutCoverage(found);
  const notes = writeTrace(io.cwd, answer, flags);
  if (flags.json === true) for (const note of notes) io.err(`${note}\n`);
  io.out(outputOf(host, task, answer, flags, notes, explorer));
  const exit = answerVerdict(answer, subject, {
    ...flags,
    coverageRequired,
    command,
    expected,
  }).exitCode;
  if (flags.shard !== undefined) {
    const told = (more: Partial<CheckFlags>): string =>
      outputOf(host, task, answer, { ...flags, ...more }, notes, explorer);
    const kept: Found = {
      exit,
      text: told({ json: false, quiet: exit === EXIT.ok }),
      document: told({ json: true }),
      report: report(),
    };
    keepShare(kept);
  }
  return exit;
}

function outputOf(
  { io }: Host,
  task: Task,
  answer: Answer,
  flags: CheckFlags,
  notes: readonly string[],
  explorer?: string,
): string {
  const { subject, files, command } = task;
  const expected = expectedEnd(task, answer, flags);
  const options = { ...flags, coverageRequired: demandOf(flags), command, explorer, expected };
  if (flags.json === true) {
    const verdict = answerVerdict(answer, subject, options);
    const document = answerDocument(answer, verdict, subject.steps, command, explorer);
    const warnings = [...task.warnings, ...(answer.warnings ?? [])];
    const comparison = expected && { met: expected.met, message: expected.message };
    return `${JSON.stringify({ ...document, expected: comparison, ...(warnings.length === 0 ? {} : { warnings }) })}\n`;
  }
  return answerText(withInnerNames(answer, files), subject, {
    ...pageStyle(io),
    ...options,
    notes:
      expected === undefined ||
      expected.failure !== undefined ||
      (expected.met === true && flags.quiet === true)
        ? notes
        : [...notes, expected.message],
  });
}

/** Drops coverage that was only counted for `--report`. */
function withoutCoverage(answer: Answer): Answer {
  if (answer.search?.coverage === undefined) return answer;
  const { coverage: _, ...search } = answer.search;
  return { ...answer, search };
}

/**
 * Writes a counterexample to `--trace-out`. The engine writes random walks itself.
 * @returns notes for the user
 */
function writeTrace(
  cwd: string,
  { trace, kept, search }: Answer,
  { traceOut, runs }: CheckFlags,
): readonly string[] {
  if (traceOut === undefined) return [];
  // An interrupted embedded engine saves no behaviours, and leaves `kept` undefined.
  if (runs !== undefined && (kept !== undefined || search === undefined)) {
    if (kept === 0)
      return [
        `Nothing was written to ${traceOut}: there is no behaviour${search === undefined ? ' of that length' : ''}`,
      ];
    const what = kept === undefined ? 'The behaviours were' : counted(kept, 'behaviour');
    return [
      `${what} written to ${traceOut}; to replay them in the code: ${shellLine(['conform', '--mode', 'replay', '--traces', traceOut])}`,
    ];
  }
  if (trace === undefined)
    return [`No trace was written to ${traceOut}: there is no violation to show`];
  writeWithFolders(cwd, traceOut, writeItfTrace(trace.itf, trace.heap));
  return [`The trace of ${counted(trace.itf.states.length, 'state')} was written to ${traceOut}`];
}
