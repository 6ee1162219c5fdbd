/**
 * `lockstep explore` serves a page for stepping through a protocol or a specification, or writes
 * that page to a folder.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type Command, Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import {
  actionOf,
  checkSite,
  checkSubject,
  differenceQuery,
  formatCycle,
  functionAt,
  functionsOf,
  LOG,
  type LogsSubject,
  logsIn,
  logsSubject,
  type Made,
  openBrowser,
  pageFolder,
  parseDifference,
  protocolLink,
  protocolNames,
  type Served,
  type SpecSubject,
  SUBJECT_FILE,
  serve,
  storyLink,
  storyNames,
  subjectOf,
  subjectTitle,
  type UserFunction,
  withCommitted,
  writeSite,
} from '../../explorer/index.ts';
import type { Overrides } from '../../runner/index.ts';
import {
  fileKindOf,
  findModel,
  hostedExplorer,
  isBindingFile,
  type SpecFiles,
  type SpecOptions,
} from '../../runner/index-node.ts';
import { isFolder, lockstepCommand } from '../../support/index-node.ts';
import { findModels, isProtocol, noteChoice } from '../../workflows/index.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { configOption, constantOption, MODEL_NAMES, modelOption } from '../shared/model-options.ts';
import { libraryOption, nameList, naturalNumber, repeated } from '../shared/options.ts';

interface Flags extends SpecOptions, Overrides {
  readonly story?: string;
  readonly withoutRule?: true;
  readonly model?: string;
  readonly mutant?: string;
  readonly at?: string;
  readonly differs?: string;
  readonly call?: string;
  readonly detail?: string;
  readonly code?: string;
  readonly port: number;
  readonly open?: true;
  readonly out?: string;
}

/** The default port is fixed, so that saved links keep working. */
const PORT = 4747;

export function registerExplore(program: Command, host: Host): void {
  program
    .command('explore')
    .description(
      'Serves a local web page that shows the servers, the messages and the enabled steps, with specification and code side by side. The page can also show a specification without code, or the trace logs of a cluster. See docs/reference/explorer.md.',
    )
    .argument(
      '[subject...]',
      `${MODEL_NAMES} (${protocolNames().join(', ')}); or trace logs (default: choose on the page)`,
    )
    .option('--story <name>', `open a story: ${storyNames().join(', ')}`)
    .option('--without-rule', "with --story, start with the story's rule removed from the code")
    .addOption(modelOption())
    .option(
      '--mutant <id>',
      "apply this seeded fault to the protocol's code, such as R1; lockstep mutate lists the faults",
    )
    .option('--at <state>', 'start in this state; copy the value from a report', stateOption)
    .option(
      '--differs <step>',
      'with --at, show this step as the failure; copy the value from a report',
    )
    .option('--call <step>', "with --differs, the specification's name for that step")
    .option('--detail <text>', 'with --differs, the text below the headline')
    .option(
      '--code <file:line>',
      'with --differs, show the function at this line beside the action',
    )
    .addOption(configOption())
    .addOption(libraryOption('folder'))
    .option('--init <name>', 'the initial predicate; overrides the configuration')
    .option('--next <name>', 'the next-state relation; overrides the configuration')
    .option(
      '--formula <name>',
      'a temporal formula, such as Spec, that defines the initial states and the steps',
    )
    .option(
      '--invariant <name>',
      'check this invariant instead of the configured invariants; repeatable',
      repeated(String),
    )
    .option(
      '--inv <names>',
      'like --invariant, with names separated by commas; repeatable',
      repeated(nameList('--inv')),
    )
    .option(
      '--property <name>',
      'check this property instead of the configured properties; repeatable',
      repeated(String),
    )
    .addOption(constantOption())
    .option(
      '--port <port>',
      'the port to serve the page on; 0 picks a free port',
      naturalNumber('--port'),
      PORT,
    )
    .option('--open', 'open the page in the browser')
    .addOption(
      new Option(
        '--out <folder>',
        'write the page to this folder as a static site, instead of serving it',
      ).conflicts(['port', 'open']),
    )
    .action(async (subjects: readonly string[], flags: Flags) =>
      host.exit(await run(host, subjects, flags)),
    );
}

/**
 * Converts `0.3.1:9f0c...`, or the path alone, into the end of the page's URL. A liveness
 * counterexample adds `:PROPERTY:STEPS`.
 */
function stateOption(text: string): string {
  const [, path, state, property, steps] =
    /^(\d+(?:\.\d+)*)(?::([0-9a-f]{16})(?::(.+):(\d+))?)?$/.exec(text) ?? [];
  if (path === undefined)
    throw usageError(
      `--at needs a state from a report, such as 0.3.1, not ${JSON.stringify(text)}`,
    );
  const [initial = 0, ...taken] = path.split('.').map(Number);
  const cycle =
    property === undefined
      ? undefined
      : { property, steps: Number(steps), path: { initial, steps: taken } };
  return `${formatCycle(cycle)}?path=${path}${state === undefined ? '' : `&state=${state}`}`;
}

/**
 * The query of the page's URL, which names a state and the step that differs there.
 * @throws TlaError `usage`
 */
function queryOf({ at = '', differs, call, detail, code }: Flags): string {
  if (differs === undefined && code !== undefined) throw usageError('--code needs --differs');
  if (differs === undefined && detail !== undefined) throw usageError('--detail needs --differs');
  if (differs === undefined && call !== undefined) throw usageError('--call needs --differs');
  if (differs === undefined) return at;
  const difference = parseDifference(differs, detail, call);
  if (difference === undefined)
    throw usageError(
      `--differs needs a step from a report, such as 'code-only:Add(3)', not ${JSON.stringify(differs)}`,
    );
  if (!at.includes('&state='))
    throw usageError('--differs needs --at with the whole value from the report');
  return `${at}&${differenceQuery(difference)}`;
}

interface Wanted {
  /** The fragment of the URL. */
  readonly link: string;
  readonly made: Made;
  /** The user's own specification or logs. */
  readonly subject?: SpecSubject | LogsSubject;
}

/**
 * Serves a generated subject file. It is generated once now, so that errors appear in the terminal
 * and not in the browser.
 */
function withSubjectFile(make: () => SpecSubject | LogsSubject, at = ''): Wanted {
  return {
    link: `#file/${SUBJECT_FILE}${at}`,
    made: new Map([[`/${SUBJECT_FILE}`, () => JSON.stringify(make())]]),
    subject: make(),
  };
}

/** The options that a protocol does not take. */
const FILE_OPTIONS: readonly (keyof Flags)[] = [
  'init',
  'next',
  'formula',
  'invariant',
  'inv',
  'property',
  'code',
];

const SPEC_OPTIONS: readonly (keyof Flags)[] = ['config', ...FILE_OPTIONS, 'constant'];

/** Refuses options that would have no effect. @throws TlaError `usage` */
function refuseOptions(flags: Flags, options: readonly (keyof Flags)[], needed: string): void {
  const given = options.find((option) => [flags[option] ?? []].flat().length > 0);
  if (given !== undefined)
    throw usageError(
      `--${given} needs ${needed}; the protocols are: ${protocolNames().join(', ')}`,
    );
}

async function wantedBy(host: Host, subjects: readonly string[], flags: Flags): Promise<Wanted> {
  const { cwd } = host.io;
  const { model, mutant, story, withoutRule = false } = flags;
  const at = queryOf(flags);
  const none: Made = new Map();
  const [subject, ...others] = subjects;
  const isOwn = subject !== undefined && (await isProtocol(subject));
  if (isOwn) refuseOptions(flags, FILE_OPTIONS, 'a specification, SPEC.tla');
  else refuseOptions(flags, ['mutant'], 'a protocol');
  if (subject === undefined || subject.endsWith(LOG)) {
    refuseOptions(flags, ['model'], 'a protocol');
    refuseOptions(flags, SPEC_OPTIONS, 'a specification, SPEC.tla');
  }
  if (story === undefined && withoutRule) throw usageError('--without-rule needs --story');
  if (story !== undefined && (subject !== undefined || at !== ''))
    throw usageError('--story cannot be combined with a subject or with --at');
  if (subject === undefined) {
    refuseOptions(flags, ['at', 'library'], 'a subject');
    return { link: story === undefined ? '' : storyLink(story, !withoutRule), made: none };
  }
  if (
    subjects.every(
      (path) => path.endsWith(LOG) || (isFolder(cwd, path) && logsIn(cwd, path).length > 0),
    )
  ) {
    const unused = [...SPEC_OPTIONS, 'at' as const, 'model' as const].find(
      (option) => flags[option] !== undefined,
    );
    if (unused !== undefined) throw usageError(`--${unused} does not go with trace logs`);
    return withSubjectFile(() => logsSubject(cwd, subjects));
  }
  if (others.length > 0)
    throw usageError(
      'Name only one protocol or specification; only trace logs (*.ndjson) can be opened together',
    );
  if (!isOwn && fileKindOf(cwd, subject) === undefined)
    throw usageError(
      `There is no protocol or specification ${subject}; protocols are: ${protocolNames().join(', ')}`,
    );
  const isBuiltIn = isOwn && SPEC_OPTIONS.every((option) => flags[option] === undefined);
  const link = isBuiltIn ? protocolLink(subject, model, mutant) : undefined;
  if (link === undefined) return wantedFiles(host, subject, flags, isOwn);

  // A path only makes sense in a given model.
  if (at !== '' && model === undefined)
    throw usageError('--at needs --model, because a state belongs to one model');
  if (at.startsWith('/'))
    throw usageError('--at names a cycle, which needs a specification, SPEC.tla');
  return { link: `${link}${at}`, made: none };
}

/**
 * Opens a model that is not built into the page. The page then runs only its specification, and
 * shows the functions that the binding's `source` names.
 */
async function wantedFiles(
  { io, argv }: Host,
  name: string,
  flags: Flags,
  isOwn: boolean,
): Promise<Wanted> {
  const { cwd } = io;
  // With both options, --model selects the binding, and --config replaces its configuration.
  const hasBoth = isBindingFile(name) && flags.model !== undefined && flags.config !== undefined;
  const models = await findModels(io, name, hasBoth ? { model: flags.model } : flags, isOwn);
  if (flags.mutant !== undefined)
    throw usageError("--mutant needs one of the protocol's own models, without changes");
  noteChoice(io, 'Opening', models[0], models);

  const [{ spec, config, code }] = models;
  return withSubjectFile(() => {
    const files = findModel(cwd, argv, spec, hasBoth ? flags : { ...flags, config });
    const functions =
      code === undefined ? [] : functionsOf(cwd, code.project, code.selected, files);
    return specSubject(cwd, files, functions, flags);
  }, queryOf(flags));
}

function specSubject(
  cwd: string,
  files: SpecFiles,
  ofBinding: readonly UserFunction[],
  { code, differs, call, out }: Flags,
): SpecSubject {
  const difference = parseDifference(differs, undefined, call);
  const reported =
    code === undefined || difference === undefined
      ? []
      : [functionAt(cwd, code, actionOf(difference))];
  const functions = [...reported, ...ofBinding];

  const subject = { ...subjectOf(files), ...(functions.length > 0 && { functions }) };
  // A static site must not publish text that the user has removed.
  return out === undefined ? withCommitted(cwd, subject) : subject;
}

async function run(host: Host, subjects: readonly string[], flags: Flags): Promise<number> {
  const { io } = host;
  const { link, made: files, subject } = await wantedBy(host, subjects, flags);
  const served: Served = {
    url: hostedExplorer(io.cwd),
    // The command may contain a path of this machine, so a static site does not get it.
    command: flags.out === undefined ? lockstepCommand() : undefined,
    opened: subject && { title: subjectTitle(subject), link },
  };
  if (flags.out !== undefined) {
    checkSite(io.cwd, flags.out);
    // A served page shows the error itself, and reads the corrected files after a reload.
    if (subject !== undefined) checkSubject(subject);
  }
  const made: Made = new Map([...files, ['/hosted.json', () => JSON.stringify(served)]]);
  const showsFailure = flags.at !== undefined && flags.out === undefined;
  const folder = pageFolder(showsFailure);
  if (flags.out !== undefined) {
    writeSite(io.cwd, flags.out, folder, made);
    io.out(
      `The page is in ${flags.out}; any static web server can host it${link === '' ? '' : `; append ${link} to its URL`}.\n`,
    );
    return EXIT.ok;
  }
  const { address, close } = await serve(folder, made, flags.port);
  io.setOutputOnAbort({ stdout: '', stderr: '', exitCode: EXIT.ok });
  io.out(`${address}${link}\n`);
  io.err('Press Ctrl-C to stop.\n');
  if (flags.open === true) openBrowser(`${address}${link}`, (text) => io.err(text));
  while (!io.interrupted()) await sleep(100);
  close();
  return EXIT.ok;
}
