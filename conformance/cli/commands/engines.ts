/** `lockstep engines` installs pinned versions of TLC and Apalache, and checks the installed ones. */

import { resolve } from 'node:path';
import { Argument, type Command } from 'commander';
import { usageError } from '../../checker/index.ts';
import {
  enginesFolder,
  examine,
  type Finding,
  InstallError,
  type Installed,
  installTool,
  pinnedTools,
  TOOL_NAMES,
  type ToolName,
} from '../../engines/index-node.ts';
import { colorsFor } from '../../runner/index-node.ts';
import { bytes } from '../../support/index.ts';
import { Interrupted, lockstepCommand, shellLine } from '../../support/index-node.ts';
import { fitted } from '../print/layout.ts';
import { CLEAR, EXIT, type Host } from '../shared/host.ts';
import { type JsonFlag, jsonOption } from '../shared/options.ts';

interface InstallFlags {
  readonly from?: string;
  readonly json?: boolean;
}

/** The result of installing one tool. */
interface Outcome {
  readonly name: ToolName;
  readonly version: string;
  readonly path?: string;
  readonly done: Installed['done'] | 'refused';
  readonly message?: string;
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
      'Downloads the pinned versions of TLC and Apalache, and verifies their checksums. They are installed in $LOCKSTEP_ENGINES (default: lockstep/engines in $XDG_CACHE_HOME or ~/.cache).',
    )
    .addArgument(new Argument('[tool]', 'the engine to install').choices([...TOOL_NAMES, 'all']).default('all'))
    .option('--from <file>', 'install from this local file; its checksum is still verified')
    .addOption(jsonOption())
    .action(async (tool: ToolName | 'all', flags: InstallFlags) => host.exit(await install(host, tool, flags)));
  engines
    .command('doctor')
    .summary('list the installed and missing engines')
    .description(
      `Prints the versions of the embedded engine, Java, TLC and Apalache. Exits with ${EXIT.usage} if an installed engine does not work. A missing engine is not an error.`,
    )
    .addOption(jsonOption())
    .action(async (flags: JsonFlag) => host.exit(await doctor(host, flags.json === true)));
}

async function install(host: Host, tool: ToolName | 'all', { from, json = false }: InstallFlags): Promise<number> {
  const { io } = host;
  if (from !== undefined && tool === 'all')
    throw usageError(`--from FILE has one tool: name it, as in ${lockstepCommand()} engines install tlc --from FILE`);
  const outcomes: Outcome[] = [];
  for (const name of tool === 'all' ? TOOL_NAMES : [tool]) {
    const outcome = await installOne(host, name, from);
    if (io.interrupted()) throw new Interrupted();
    outcomes.push(outcome);
    const { version, done, path, message } = outcome;
    const title = `${pinnedTools()[name].title} ${version}`;
    if (done === 'refused') io.err(`${message}\n`);
    else if (!json) io.out(`${title}: ${done}${done === 'already there' ? ', intact' : ''}, in ${path}\n`);
  }
  const refused = outcomes.some(({ done }) => done === 'refused');
  if (json) io.out(`${JSON.stringify({ verdict: refused ? 'error' : 'ok', tools: outcomes, command: shellLine(host.argv) })}\n`);
  return refused ? EXIT.usage : EXIT.ok;
}

async function installOne({ io }: Host, name: ToolName, from: string | undefined): Promise<Outcome> {
  const pinned = pinnedTools()[name];
  const clear = (): void => {
    if (io.live) io.err(CLEAR);
  };
  try {
    const { path, done } = await installTool(name, pinned, enginesFolder(process.env), {
      ...(from === undefined ? {} : { from: resolve(io.cwd, from) }),
      onProgress(received, total) {
        if (io.live) io.err(`${CLEAR}${fitted(downloadText(pinned.title, received, total), io.columns)}`);
      },
      onNote(text) {
        clear();
        io.err(`${text}\n`);
      },
      interrupted: () => io.interrupted(),
    });
    return { name, version: pinned.version, path, done };
  } catch (error) {
    if (!(error instanceof InstallError)) throw error;
    return { name, version: pinned.version, done: 'refused', message: error.message };
  } finally {
    clear();
  }
}

async function doctor(host: Host, json: boolean): Promise<number> {
  const { io } = host;
  const findings = await examine(process.env);
  const broken = findings.some(({ state }: Finding) => state === 'broken');
  if (json) io.out(`${JSON.stringify({ verdict: broken ? 'broken' : 'ok', engines: findings, command: shellLine(host.argv) })}\n`);
  else io.out(doctorText(findings, io.colors));
  return broken ? EXIT.usage : EXIT.ok;
}

const TITLES: Readonly<Record<Finding['name'], string>> = { embedded: 'embedded engine', java: 'Java', tlc: 'TLC', apalache: 'Apalache' };

/** A paragraph for each tool, and a summary line. */
function doctorText(findings: readonly Finding[], color: boolean): string {
  const colors = colorsFor(color);
  const paint = { works: colors.green, missing: colors.yellow, broken: colors.red };
  const parts = findings.map((finding) => {
    const { name, state, version } = finding;
    const head = `${colors.bold(TITLES[name])}: ${paint[state](state)}${version === undefined ? '' : `, ${version}`}`;
    return [head, ...details(finding).map((line) => `  ${line}`)].join('\n');
  });
  return `${parts.join('\n')}\n\n${claim(findings)}\n`;
}

function details({ state, path, origin, checksum, warning, problem, cost, remedy }: Finding): readonly string[] {
  return [
    ...(path === undefined
      ? []
      : [`at ${path}${origin === undefined ? '' : ` (${origin})`}${checksum === undefined ? '' : `; checksum: ${checksum}`}`]),
    ...(warning === undefined ? [] : [`warning: ${warning}`]),
    ...(problem === undefined ? [] : [`problem: ${problem}`]),
    ...(cost === undefined ? [] : [`without it: ${cost}`]),
    ...(remedy === undefined ? [] : [`${state === 'broken' ? 'to repair it' : 'to get it'}: ${remedy}`]),
  ];
}

function claim(findings: readonly Finding[]): string {
  const titled = (wanted: Finding['state']): string =>
    findings
      .filter(({ state }) => state === wanted)
      .map(({ name }) => TITLES[name])
      .join(', ');
  const broken = titled('broken');
  const missing = titled('missing');
  const rest = missing === '' ? '' : ` Missing: ${missing}.`;
  return `${broken === '' ? `Works: ${titled('works')}.` : `Broken: ${broken}.`}${rest}`;
}

/** The progress of a download. */
function downloadText(title: string, received: number, total: number | undefined): string {
  return `${title}: ${bytes(received)}${total === undefined ? '' : ` of ${bytes(total)}`}`;
}
