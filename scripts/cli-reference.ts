/**
 * Writes docs/cli.md from the definitions that the command itself parses its arguments with: `npm run cli-reference`. With `--check` it
 * writes nothing, and fails if the page says something else than the program does. A test does the latter.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { Command, Help } from 'commander';
import { type ErrorClass, exitCodeOf } from '../conformance/checker/common/errors.ts';
import { addAllCommands } from '../conformance/cli/run.ts';
import { EXIT, type Host } from '../conformance/cli/shared/host.ts';

const PAGE = fileURLToPath(new URL('../docs/cli.md', import.meta.url));

const HEAD = `<!-- Written by \`npm run cli-reference\` from the program's own definitions. Do not edit. -->

# The command \`lockstep\`

In a clone, \`npm run lockstep -- COMMAND ...\` builds and runs it. In a project that has the package, use \`npx lockstep COMMAND ...\`. Every command takes \`--help\`.
`;

const EXIT_MEANS: Readonly<Record<keyof typeof EXIT, string>> = {
  ok: 'success: what you asked for holds',
  usage: 'wrong usage, such as a missing file',
  assumption: 'an assumption of the specification is false',
  deadlock: 'deadlock: a state has no successor',
  safety: 'an invariant or an action property is violated',
  liveness: 'a temporal property is violated',
  divergence: 'code and specification, or two engines, differ',
  incomplete: 'nothing was checked, or not everything: a limit, an interrupt, or an action that was never taken',
  survived: 'a mutant survived',
  internal: 'this program or another engine failed',
  engine: 'another engine failed',
};

const ERROR_MEANS: Readonly<Record<Exclude<ErrorClass, 'usage'>, string>> = {
  parse: 'the specification has an error',
  unsupported: 'the specification uses a feature that this engine refuses and names',
  config: 'the configuration cannot be used',
  evaluation: 'an expression has no value',
};

/** The definitions as the program has them, and nothing that could run them. */
async function definitions(): Promise<Command> {
  const refuse = (): never => {
    throw new Error('a definition has run its command');
  };
  const io = { cwd: '.', columns: 100, colors: false, live: false, out: refuse, err: refuse, interrupted: refuse, lastWords: refuse };
  const host: Host = { io, argv: [], exit: refuse, report: refuse };
  const program = new Command('lockstep');
  await addAllCommands(program, host);
  return program;
}

/** Text in a table of Markdown: what would be markup there is text. */
const cell = (text: string): string => text.replace(/[|*_<]/g, '\\$&').replaceAll('\n', ' ');

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return rows.length === 0 ? '' : [line(head), `|${head.map(() => '---').join('|')}|`, ...rows.map(line), ''].join('\n');
}

/** What is printed below the help of a command. */
function textAfter(command: Command): string {
  let printed = '';
  command.configureOutput({
    writeOut: (text) => {
      printed += text;
    },
  });
  command.outputHelp();
  const text = printed.slice(command.helpInformation().length).trim();
  return text === '' ? '' : `\`\`\`text\n${text}\n\`\`\`\n`;
}

/** One command with all that it takes, and then the commands below it. */
function section(command: Command, parents: string, level: number): readonly string[] {
  const help = new Help();
  const name = `${parents} ${command.name()}`;
  const takes = command.registeredArguments.map((argument) => [
    `\`${help.argumentTerm(argument)}\``,
    cell(help.argumentDescription(argument)),
  ]);
  const options = command.options
    .filter((option) => !option.hidden)
    .map((option) => [`\`${help.optionTerm(option)}\``, cell(help.optionDescription(option).replace(' (default: [])', ''))]);
  const text = [
    `${'#'.repeat(level)} ${name}\n`,
    `${cell(command.description())}\n`,
    `\`\`\`text\n${name} ${command.usage()}\n\`\`\`\n`,
    table(['argument', 'what it is'], takes),
    table(['option', 'what it does'], options),
    textAfter(command),
  ];
  return [...text.filter((part) => part !== ''), ...command.commands.flatMap((below) => section(below, name, level + 1))];
}

/** Every exit code, with all that it means, in ascending order. */
function exitCodes(): string {
  const own = Object.entries(EXIT_MEANS).map(([name, means]) => [Object.entries(EXIT).find(([key]) => key === name)?.[1], means] as const);
  const errors = (['parse', 'unsupported', 'config', 'evaluation'] as const).map((name) => [exitCodeOf(name), ERROR_MEANS[name]] as const);
  const all = [...own, ...errors].flatMap(([code, means]) => (code === undefined ? [] : [{ code, means }]));
  const codes = [...new Set(all.map(({ code }) => code))].sort((a, b) => a - b);
  const meaning = (code: number): string =>
    all
      .filter((one) => one.code === code)
      .map(({ means }) => means)
      .join('; or ');
  return table(
    ['code', 'meaning'],
    codes.map((code) => [String(code), meaning(code)]),
  );
}

/** The whole page. */
export async function reference(): Promise<string> {
  const { commands } = await definitions();
  const overview = table(
    ['command', 'what it does'],
    commands.map((command) => [`[\`${command.name()}\`](#lockstep-${command.name()})`, cell(command.summary())]),
  );
  const codes = `## Exit codes\n\n10 to 13, 75, 150 and 151 are TLC's.\n\n${exitCodes()}`;
  return [HEAD, overview, codes, ...commands.flatMap((command) => section(command, 'lockstep', 2))].join('\n');
}

async function main(check: boolean): Promise<number> {
  const page = await reference();
  const same = readFileSync(PAGE, 'utf8') === page;
  if (!same && !check) writeFileSync(PAGE, page);
  console.log(`docs/cli.md: ${same ? 'as the program has it' : check ? 'not as the program has it: npm run cli-reference' : 'rewritten'}`);
  return same || !check ? 0 : 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exitCode = await main(process.argv.includes('--check'));
