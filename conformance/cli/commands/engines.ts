/**
 * `lockstep engines` installs pinned versions of TLC and Apalache, and checks the installed ones.
 */

import { dirname, resolve } from 'node:path';
import { Argument, type Command } from 'commander';
import { usageError } from '../../checker/index.ts';
import {
  enginesFolder,
  examine,
  examineTool,
  type Finding,
  InstallError,
  type Installed,
  installTool,
  locateJava,
  ownTlc,
  type PinnedTool,
  pinnedTools,
  TOOL_NAMES,
  type ToolName,
} from '../../engines/index-node.ts';
import { colorsFor } from '../../runner/index-node.ts';
import { bytes } from '../../support/index.ts';
import { Interrupted, lockstepCommand, shellLine } from '../../support/index-node.ts';
import { liveLine } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { type JsonFlag, jsonOption } from '../shared/options.ts';

interface InstallFlags {
  readonly from?: string;
  readonly sha256?: string;
  readonly json?: boolean;
}

/** The result of installing one tool. */
interface Outcome {
  readonly name: ToolName;
  readonly version: string;
  readonly path?: string;
  readonly done: Installed['done'] | 'refused';
  readonly message?: string;
  readonly warnings?: readonly string[];
}

export function registerEngines(program: Command, host: Host): void {
  const engines = program
    .command('engines')
    .description(
      "Installs and checks TLC and Apalache. Both are optional. lockstep crosscheck compares their results with the embedded engine's.",
    )
    .action(() => engines.outputHelp());
  engines
    .command('install')
    .summary('download pinned versions, verified by checksum')
    .description(
      'Downloads the pinned versions of TLC and Apalache, and verifies their checksums. They are installed in $LOCKSTEP_ENGINES (default: lockstep/engines in $XDG_CACHE_HOME or ~/.cache). The pinned TLC can miss violations. The 1.8.0 pre-release at https://github.com/tlaplus/tlaplus/releases has the fixes, but its file keeps changing, so pin it yourself with --from and --sha256.',
    )
    .addArgument(
      new Argument('[tool]', 'the engine to install')
        .choices([...TOOL_NAMES, 'all'])
        .default('all'),
    )
    .option('--from <file>', 'install from this local file or URL; its checksum is still verified')
    .option(
      '--sha256 <hash>',
      'with tlc and --from: install the build with this checksum, and prefer it to the pinned version',
      hash,
    )
    .addOption(jsonOption())
    .action(async (tool: ToolName | 'all', flags: InstallFlags) =>
      host.exit(await install(host, tool, flags)),
    );
  engines
    .command('doctor')
    .summary('list the installed and missing engines')
    .description(
      `Prints the versions of the embedded engine, Java, TLC and Apalache. Exits with ${EXIT.usage} if an installed engine does not work. A missing engine is not an error.`,
    )
    .addOption(jsonOption())
    .action(async (flags: JsonFlag) => host.exit(await doctor(host, flags.json === true)));
}

function hash(text: string): string {
  const [, digits] = /^(?:sha256:)?([0-9a-f]{64})$/.exec(text.toLowerCase()) ?? [];
  if (digits === undefined)
    throw usageError(`--sha256 needs 64 hexadecimal digits, not ${JSON.stringify(text)}`);
  return digits;
}

async function install(
  host: Host,
  tool: ToolName | 'all',
  { from, sha256, json = false }: InstallFlags,
): Promise<number> {
  const { io } = host;
  if (from !== undefined && tool === 'all')
    throw usageError(
      `--from FILE has one tool: name it, as in ${lockstepCommand()} engines install tlc --from FILE`,
    );
  if (sha256 !== undefined && (tool !== 'tlc' || from === undefined))
    throw usageError('--sha256 needs the tool tlc, and --from');
  const outcomes: Outcome[] = [];
  for (const name of tool === 'all' ? TOOL_NAMES : [tool]) {
    const pinned = pinnedTools()[name];
    const outcome = await installOne(
      host,
      name,
      sha256 === undefined ? pinned : ownTlc(sha256, pinned),
      from,
    );
    if (io.interrupted()) throw new Interrupted();
    outcomes.push(outcome);
    const { version, done, path, message, warnings = [] } = outcome;
    if (done === 'refused') io.err(`${message}\n`);
    else if (!json)
      io.out(
        `${pinned.title} ${version}: ${done}${done === 'already there' ? ', intact' : ''}, in ${path}\n`,
      );
    for (const warning of warnings) io.err(`Warning: ${warning}\n`);
  }
  const refused = outcomes.some(({ done }) => done === 'refused');
  if (json)
    io.out(
      `${JSON.stringify({ verdict: refused ? 'error' : 'ok', tools: outcomes, command: shellLine(host.argv) })}\n`,
    );
  return refused ? EXIT.usage : EXIT.ok;
}

async function installOne(
  { io }: Host,
  name: ToolName,
  pinned: PinnedTool,
  from: string | undefined,
): Promise<Outcome> {
  const isUrl = from !== undefined && /^https?:\/\//i.test(from);
  const line = liveLine(io);
  try {
    const { path, done } = await installTool(
      name,
      isUrl ? { ...pinned, url: from } : pinned,
      enginesFolder(process.env),
      {
        ...(from === undefined || isUrl ? {} : { from: resolve(io.cwd, from) }),
        onProgress(received, total) {
          if (io.live)
            line.show(
              `${pinned.title}: ${bytes(received)}${total === undefined ? '' : ` of ${bytes(total)}`}`,
            );
        },
        onNote(text) {
          line.clear();
          io.err(`${text}\n`);
        },
        interrupted: () => io.interrupted(),
      },
    );
    return {
      name,
      version: pinned.version,
      path,
      done,
      ...(name === 'tlc' ? { warnings: await tlcWarnings(path) } : {}),
    };
  } catch (error) {
    if (!(error instanceof InstallError)) throw error;
    return { name, version: pinned.version, done: 'refused', message: error.message };
  } finally {
    line.clear();
  }
}

/** Tells whether checks will use the TLC in this folder, and whether they can trust it. */
async function tlcWarnings(folder: string): Promise<readonly string[]> {
  const { path, origin, warning, problem } = await examineTool(
    'tlc',
    process.env,
    await locateJava(process.env),
  );
  const other =
    path !== undefined &&
    dirname(path) !== folder &&
    `checks use another TLC, at ${path} (${origin})`;
  return [other, problem && `TLC does not work: ${problem}`, warning].filter(
    (text) => typeof text === 'string',
  );
}

async function doctor(host: Host, json: boolean): Promise<number> {
  const { io } = host;
  const findings = await examine(process.env);
  const broken = findings.some(({ state }: Finding) => state === 'broken');
  if (json)
    io.out(
      `${JSON.stringify({ verdict: broken ? 'broken' : 'ok', engines: findings, command: shellLine(host.argv) })}\n`,
    );
  else io.out(doctorText(findings, io.colors));
  return broken ? EXIT.usage : EXIT.ok;
}

const TITLES: Readonly<Record<Finding['name'], string>> = {
  embedded: 'embedded engine',
  java: 'Java',
  tlc: 'TLC',
  apalache: 'Apalache',
};

/** A paragraph for each tool, and a summary line. */
function doctorText(findings: readonly Finding[], color: boolean): string {
  const colors = colorsFor(color);
  const paint = { works: colors.green, missing: colors.yellow, broken: colors.red };
  const parts = findings.map((finding) => {
    const { name, state, version } = finding;
    const word =
      finding.warning === undefined
        ? paint[state](state)
        : colors.yellow('runs, but can miss violations');
    const head = `${colors.bold(TITLES[name])}: ${word}${version === undefined ? '' : `, ${version}`}`;
    return [head, ...details(finding).map((line) => `  ${line}`)].join('\n');
  });
  return `${parts.join('\n')}\n\n${claim(findings)}\n`;
}

function details({
  state,
  path,
  origin,
  checksum,
  warning,
  problem,
  cost,
  remedy,
}: Finding): readonly string[] {
  return [
    ...(path === undefined
      ? []
      : [
          `at ${path}${origin === undefined ? '' : ` (${origin})`}${checksum === undefined ? '' : `; checksum: ${checksum}`}`,
        ]),
    ...(warning === undefined ? [] : [`warning: ${warning}`]),
    ...(problem === undefined ? [] : [`problem: ${problem}`]),
    ...(cost === undefined ? [] : [`without it: ${cost}`]),
    ...(remedy === undefined
      ? []
      : [`${state === 'broken' ? 'to repair it' : 'to get it'}: ${remedy}`]),
  ];
}

function claim(findings: readonly Finding[]): string {
  const titled = (wanted: Finding['state']): string =>
    findings
      .filter(({ state }) => state === wanted)
      .map(
        ({ name, warning }) =>
          `${TITLES[name]}${warning === undefined ? '' : ' (can miss violations)'}`,
      )
      .join(', ');
  const broken = titled('broken');
  const missing = titled('missing');
  const rest = missing === '' ? '' : ` Missing: ${missing}.`;
  return `${broken === '' ? `Works: ${titled('works')}.` : `Broken: ${broken}.`}${rest}`;
}
