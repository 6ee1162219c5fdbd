/**
 * Runs a command line against an `Io` and returns the exit code, without touching the process.
 * Tests call it directly.
 */

import { Command, CommanderError, Help } from 'commander';
import { exitCodeOf, TlaError } from '../checker/index.ts';
import { verdictFields } from '../runner/index.ts';
import { colorsFor, placeAt } from '../runner/index-node.ts';
import {
  blameDisk,
  dropShare,
  Interrupted,
  lockstepCommand,
  outOfMemory,
  outOfMemoryText,
  packageOf,
  type Shard,
  shellLine,
} from '../support/index-node.ts';
import { escaping } from './print/terminal.ts';
import { completeHelp } from './shared/help.ts';
import { EXIT, errorDocument, type Host, type Io } from './shared/host.ts';
import { addQuiet, QuietOutput } from './shared/quiet.ts';
import { refuseRepeats } from './shared/repeats.ts';
import { type Failure, failureVerdict, Reporting } from './shared/reporting.ts';
import { wrongFileHint } from './shared/wrong-file.ts';

/** Runs a command line (without the program's name). Never throws. @returns the exit code */
export async function run(argv: readonly string[], io: Io): Promise<number> {
  let code: number = EXIT.ok;
  let answered = false;
  const { GITHUB_WORKSPACE: workspace, GITHUB_STEP_SUMMARY: summary } = process.env;
  const safe = escaping(io, argv.includes('--json'));
  // Reporters escape their documents themselves.
  const documents = {
    cwd: io.cwd,
    out: io.out,
    err: safe.err,
    setOutputOnAbort: io.setOutputOnAbort,
  };
  const reporting = new Reporting(argv, documents, packageOf().version, { workspace, summary });
  const quiet = new QuietOutput();
  const counting: Io = {
    ...io,
    get columns() {
      return io.columns;
    },
    isRead: io.isRead === true && !reporting.ownsStdout,
    get live() {
      return io.live;
    },
    out(text) {
      if (quiet.hold(text)) return;
      answered = true;
      // A reporter is using stdout, so the text goes to stderr.
      if (reporting.ownsStdout) safe.err(text);
      else safe.out(text);
    },
    err: safe.err,
    setOutputOnAbort: (words) => io.setOutputOnAbort(reporting.setOutputOnAbort(safe.words(words))),
  };
  const host: Host = {
    io: counting,
    argv,
    exit(c) {
      code = c;
    },
    report(found) {
      quiet.verdict = found.verdict;
      reporting.report(found);
    },
  };
  let program: Command | undefined;
  try {
    program = await createProgram(host, () => reporting.begin());
    program.hook('preAction', (_, command) => quiet.begin(command));
    await program.parseAsync([...argv], { from: 'user' }).finally(() => quiet.end(counting));
    reporting.end(code);
    return code;
  } catch (thrown) {
    const error = blameDisk(thrown);
    // Commander also throws after `--help` and `--version`.
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.ok;
    const failure = explain(error, argv, counting);
    const { rule, message } = failure.problem;
    const [name = ''] = argv;
    const args = program?.commands.find((command) => command.name() === name)?.args ?? [];
    const hint = rule === 'usage' ? wrongFileHint(name, args, message) : undefined;
    if (hint !== undefined) safe.err(`hint: ${hint}\n`);

    const details = error instanceof TlaError ? errorDocument(error) : { class: rule, message };
    const document = {
      ...(rule === 'incomplete'
        ? { verdict: rule, message }
        : { verdict: 'error', error: details }),
      ...verdictFields(failureVerdict(failure.problem, failure.code)),
    };
    if (argv.includes('--json') && !answered) safe.out(`${JSON.stringify(document)}\n`);
    reporting.fail(failure.problem, failure.code);
    return failure.code;
  }
}

/** @param begin is called after the options are parsed, and before the command runs */
async function createProgram(host: Host, begin: () => void): Promise<Command> {
  const { io } = host;
  const program = new Command('lockstep');
  program
    .description(
      'Checks TLA+ specifications, compares code with them on every transition, and runs that code as a cluster. The manual is in the package lockstep-consensus, and begins with docs/tutorial.md.',
    )
    .usage('COMMAND [options]')
    .version(packageOf().version)
    .configureOutput({
      writeOut: (text) => io.out(text),
      writeErr: (text) => io.err(text),
      getOutHelpWidth: () => io.columns,
      getErrHelpWidth: () => io.columns,
      getOutHasColors: () => io.colors,
      getErrHasColors: () => io.colors,
    })
    .configureHelp({
      commandUsage: (command) =>
        new Help().commandUsage(command).replace('lockstep', () => lockstepCommand()),
    })
    .exitOverride()
    .showHelpAfterError(`(${lockstepCommand()} --help lists the commands and their options)`);
  program.hook('preAction', (_, command) => {
    begin();
    const { shard } = command.opts<{ shard?: Shard }>();
    if (shard !== undefined) dropShare(io.cwd, host.argv, shard);
  });
  await addCommands(program, host);
  return program;
}

/** Prints an error on stderr. A stack trace is only shown with LOCKSTEP_DEBUG. */
function explain(
  error: unknown,
  argv: readonly string[],
  io: Io,
): { readonly code: number; readonly problem: Failure } {
  const colors = colorsFor(io.colors);
  // Commander has already printed its message.
  if (error instanceof CommanderError)
    return {
      code: EXIT.usage,
      problem: { rule: 'usage', message: error.message.replace(/^error: /, '') },
    };
  if (error instanceof TlaError) {
    io.err(
      error.loc === undefined
        ? `${colors.red('error:')} ${error.render()}\n`
        : `${error.render()}\n`,
    );
    const { errorClass, message, loc } = error;
    const problem = {
      rule: errorClass,
      message,
      places: loc === undefined ? [] : [placeAt(loc)],
      details: error.render(),
    };
    return { code: exitCodeOf(errorClass), problem };
  }
  if (error instanceof Interrupted || outOfMemory(error)) {
    const message = error instanceof Interrupted ? 'interrupted' : outOfMemoryText(error);
    io.err(`${colors.yellow('incomplete:')} ${message}\n`);
    return { code: EXIT.incomplete, problem: { rule: 'incomplete', message } };
  }
  const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  io.err(`${colors.red('internal error:')} ${message}\n${reportText(argv)}\n`);
  if (process.env.LOCKSTEP_DEBUG !== undefined && error instanceof Error)
    io.err(`${error.stack ?? ''}\n`);
  return { code: EXIT.internal, problem: { rule: 'internal', message } };
}

function reportText(argv: readonly string[]): string {
  const { version, bugs } = packageOf();
  const where = bugs === undefined ? 'to the maintainers of lockstep-consensus' : `at ${bugs}`;
  return [
    `This is a bug in lockstep ${version}, not in your files. Please report it ${where},`,
    `with the files and this command: ${shellLine(argv)}`,
    'Set LOCKSTEP_DEBUG=1 to see where it happened.',
  ].join('\n');
}

/** `define` is for tab completion, which needs the definitions of the other commands. */
type Register = (program: Command, host: Host, define: typeof addCommands) => void;

interface Entry {
  readonly name: string;
  /** The description in the main help. */
  readonly summary: string;
  /** The arguments of a typical first use. */
  readonly example: string;
  /**
   * Commands are loaded on demand, so that a server or the help does not wait for the model checker
   * to load.
   */
  load(): Promise<Register>;
}

/** The commands, by their heading and in the order of the help. */
const GROUPS: Readonly<Record<string, readonly Entry[]>> = {
  'Check a specification:': [
    {
      name: 'check',
      summary: 'model-check a TLA+ specification',
      example: 'check Spec.tla',
      load: async () => (await import('./commands/check.ts')).registerCheck,
    },
    {
      name: 'crosscheck',
      summary: 'check the same models with every installed engine, and compare the answers',
      example: 'crosscheck Spec.tla',
      load: async () => (await import('./commands/crosscheck.ts')).registerCrosscheck,
    },
    {
      name: 'tlc',
      summary: "check a specification with TLC's options and output, for tools that start TLC",
      example: 'tlc -config Spec.cfg Spec.tla',
      load: async () => (await import('./commands/tlc.ts')).registerTlc,
    },
    {
      name: 'pcal',
      summary: 'translate PlusCal algorithms',
      example: 'pcal Spec.tla',
      load: async () => (await import('./commands/pcal.ts')).registerPcal,
    },
    {
      name: 'explore',
      summary: 'step through a protocol or a specification in the browser',
      example: 'explore raft',
      load: async () => (await import('./commands/explore.ts')).registerExplore,
    },
  ],
  'Compare code with its specification:': [
    {
      name: 'init',
      summary: 'create a small project: a specification, its code, and a test that compares them',
      example: 'init my-protocol',
      load: async () => (await import('./commands/init.ts')).registerInit,
    },
    {
      name: 'conform',
      summary: 'check that code and specification take the same steps',
      example: 'conform paxos --model small',
      load: async () => (await import('./commands/conform.ts')).registerConform,
    },
    {
      name: 'replay',
      summary: "replay a model checker's traces against specification and code",
      example: 'replay raft traces/',
      load: async () => (await import('./commands/replay.ts')).registerReplay,
    },
    {
      name: 'mutate',
      summary: 'plant bugs in a specification or in code, and check that each is caught',
      example: 'mutate paxos',
      load: async () => (await import('./commands/mutate.ts')).registerMutate,
    },
    {
      name: 'review',
      summary: 'show how a change affects the protocols, before you merge it',
      example: 'review main',
      load: async () => (await import('./commands/review.ts')).registerReview,
    },
    {
      name: 'merge',
      summary: 'combine the results of a run that was split with --shard',
      example: 'merge lockstep-shards',
      load: async () => (await import('./commands/merge.ts')).registerMerge,
    },
    {
      name: 'codegen',
      summary: "write TypeScript types for a specification's variables, messages and actions",
      example: 'codegen Spec.tla --out types.ts',
      load: async () => (await import('./commands/codegen.ts')).registerCodegen,
    },
  ],
  'Test clusters:': [
    {
      name: 'simulate',
      summary: 'run clusters in a deterministic simulator that injects faults',
      example: 'simulate raft --runs 20',
      load: async () => (await import('./commands/simulate.ts')).registerSimulate,
    },
    {
      name: 'validate',
      summary: 'check the logs of a program or a cluster against the specification',
      example: 'validate logs/',
      load: async () => (await import('./commands/validate.ts')).registerValidate,
    },
    {
      name: 'lab',
      summary: "test a solution of MIT's Raft lab (6.5840, 6.824)",
      example: 'lab 6.5840',
      load: async () => (await import('./commands/lab.ts')).registerLab,
    },
  ],
  'Run a cluster:': [
    {
      name: 'cluster',
      summary: 'run a cluster on this machine',
      example: 'cluster --nodes 3',
      load: async () => (await import('./commands/cluster.ts')).registerCluster,
    },
    {
      name: 'node',
      summary: 'run one server of a cluster',
      example: 'node --name n1 --peers n1=127.0.0.1:7001 --data n1',
      load: async () => (await import('./commands/node.ts')).registerNode,
    },
    {
      name: 'backup',
      summary: 'write all keys and values of a running cluster to a file',
      example: 'backup http://127.0.0.1:6480',
      load: async () => (await import('./commands/backup.ts')).registerBackup,
    },
    {
      name: 'restore',
      summary: 'load a backup into a running cluster',
      example: 'restore monday.ndjson.gz http://127.0.0.1:6480',
      load: async () => (await import('./commands/backup.ts')).registerRestore,
    },
  ],
  'Set up:': [
    {
      name: 'engines',
      summary: 'install TLC and Apalache, and check what is installed',
      example: 'engines doctor',
      load: async () => (await import('./commands/engines.ts')).registerEngines,
    },
    {
      name: 'completion',
      summary: 'print a script for tab completion in your shell',
      example: 'completion bash',
      load: async () => (await import('./commands/completion.ts')).registerCompletion,
    },
  ],
};

const ENTRIES: readonly Entry[] = Object.values(GROUPS).flat();

/**
 * Adds the command that the command line names. If it names none, adds a summary of each command
 * for the main help.
 */
async function addCommands(program: Command, host: Host): Promise<void> {
  const [first, second] = host.argv;
  const wanted = first === 'help' ? second : first;
  const chosen = ENTRIES.find((entry) => entry.name === wanted);
  if (chosen !== undefined) return add(program, host, chosen);
  const colors = colorsFor(host.io.colors);
  for (const [title, entries] of Object.entries(GROUPS)) {
    program.commandsGroup(title);
    for (const { name, summary, example } of entries)
      program
        .command(name)
        .summary(`${summary}\n${colors.cyan(`$ ${lockstepCommand()} ${example}`)}`);
  }
  // This puts `help` into the last group.
  program.helpCommand(true);
}

/** Adds all commands with all their options. */
export async function addAllCommands(program: Command, host: Host): Promise<void> {
  for (const entry of ENTRIES) await add(program, host, entry);
}

async function add(program: Command, host: Host, { name, summary, load }: Entry): Promise<void> {
  (await load())(program, host, addCommands);
  const command = program.commands.find((added) => added.name() === name);
  if (command === undefined) return;

  addQuiet(command);
  completeHelp(command);
  refuseRepeats(command);
  command
    .summary(summary)
    .showHelpAfterError(`(${lockstepCommand()} ${name} --help lists its options)`);
}
