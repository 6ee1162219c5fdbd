/**
 * Extracts the shell commands from a document. Each is run, unless a marker above its block gives a
 * reason:
 *
 *     <!-- not run: needs Java -->                        the whole block
 *     <!-- not run "mutate raft": takes two minutes -->   the lines with this text
 *     <!-- run by test/docs/a.test.ts -->                 that test runs the block, because it needs several processes
 *
 * A command must exit with 0, or with the code in its comment (`# exit 12: ...`). A block below
 * `<!-- file: NAME -->` is saved as a file for the page's commands.
 *
 * Everything below `EXAMPLE` happens in the project of the tutorial. A test runs those commands,
 * and compares their output. `<!-- with the bug -->` above a block plants the tutorial's bug for
 * it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Command {
  /** The line without its comment. */
  readonly line: string;
  readonly exit: number;
  /** Why scripts/doc-commands.ts does not run it. */
  readonly why: string | undefined;
  /** The test that runs it instead. */
  readonly test?: string;
  /** The line of the document. */
  readonly at: number;
}

export interface Page {
  /** The page's own files, without those of the tutorial's project. */
  readonly files: Readonly<Record<string, string>>;
  readonly commands: readonly Command[];
  /** Markers that match no command, and unrunnable commands without a marker. */
  readonly wrong: readonly string[];
}

export const EXAMPLE = '<!-- example: pool -->';
const EXAMPLE_TEST = 'test/docs/guides.slow.test.ts';

const BLOCK = /((?:^<!-- .*? -->\n+)*)^```(\w*)\n([\s\S]*?)^```/gm;
const MARK = /^<!-- not run((?: ?,? ?"[^"]+")*): (.*?) -->$/gm;
/** Matches one or more Lockstep commands joined by &&. */
const RUNNABLE = /^(?:(?:npm run lockstep --|npx lockstep|lockstep) [^|;&]*(?: && |$))+$/;

/** Strips the launcher from a Lockstep command, and returns any other command unchanged. */
export const argumentsOf = (command: string): string =>
  command.replace(/^(?:npm run lockstep --|npx lockstep|lockstep) /, '');

interface Mark {
  readonly texts: readonly string[];
  readonly why: string;
}

function commandsOf(block: string, first: number, marks: readonly Mark[]): readonly Command[] {
  return block.split('\n').flatMap((text, n) => {
    const [, line = '', comment = ''] = /^(.*?)(?:\s+#(.*)|\s*)$/.exec(text) ?? [];
    if (line === '' || line.startsWith('#')) return [];
    const mark = marks.find(
      ({ texts }) => texts.length === 0 || texts.some((part) => line.includes(part)),
    );
    return [
      { line, exit: Number(/^ exit (\d+)/.exec(comment)?.[1] ?? 0), why: mark?.why, at: first + n },
    ];
  });
}

export interface Block {
  readonly language: string;
  readonly text: string;
  /** The name in the marker above the block. */
  readonly file: string | undefined;
  /** All comments above the block. */
  readonly markers?: string;
}

const fileIn = (markers: string): string | undefined =>
  /^<!-- file: (.*?) -->$/m.exec(markers)?.[1];

/** The lines that an example says it prints, in comments that start with `=>`. */
export function statedOutput(example: string): readonly string[] {
  return [...example.matchAll(/\/\/ => (.*)$/gm)].map(([, line = '']) => line);
}

/** The texts of the files in a folder of examples, by name. Subfolders are left out. */
export function exampleFiles(folder: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
}

/** The fenced blocks of a document. */
export function blocksOf(document: string): readonly Block[] {
  return [...document.matchAll(BLOCK)].map(([, above = '', language = '', text = '']) => ({
    language,
    text,
    file: fileIn(above),
    markers: above,
  }));
}

/** Matches a command in an indented block, which would never be run. */
const INDENTED = /^ {4}(?:npm|npx|lockstep) .*$/gm;

/** The commands and files of a document. */
export function pageCommands(document: string): Page {
  const files: Record<string, string> = {};
  const commands: Command[] = [];
  const wrong: string[] = [];
  for (const {
    0: whole,
    1: above = '',
    2: language = '',
    3: block = '',
    index,
  } of document.matchAll(BLOCK)) {
    const file = fileIn(above);
    const isInExample = document.slice(0, index + above.length).includes(`\n${EXAMPLE}\n`);
    if (file !== undefined && !isInExample) files[file] = block;
    if (!/^(?:sh|bash|shell|console)$/.test(language)) continue;
    const marks = [...above.matchAll(MARK)].map(([, texts = '', why = '']) => ({
      texts: [...texts.matchAll(/"([^"]+)"/g)].map(([, text = '']) => text),
      why,
    }));
    const first = document.slice(0, index + whole.indexOf('```')).split('\n').length + 1;
    const [, named] = /^<!-- run by (.*?) -->$/m.exec(above) ?? [];
    const found = commandsOf(block, first, marks).map((one) => {
      const isRunnable = one.why === undefined && RUNNABLE.test(one.line);
      const test = named ?? (isInExample && isRunnable ? EXAMPLE_TEST : undefined);
      return test === undefined ? one : { ...one, why: `${test} runs them`, test };
    });
    for (const text of marks.flatMap(({ texts }) => texts))
      if (!found.some(({ line }) => line.includes(text)))
        wrong.push(`${first}: no command has "${text}"`);
    for (const { line, why, at } of found)
      if (why === undefined && !RUNNABLE.test(line))
        wrong.push(`${at}: ${line}: cannot be run here, and does not say why`);
    commands.push(...found);
  }
  const rest = document.replace(BLOCK, (whole) => whole.replace(/[^\n]/g, ''));
  for (const { 0: line, index } of rest.matchAll(INDENTED))
    wrong.push(
      `${rest.slice(0, index).split('\n').length}: ${line.trim()}: is in no block of its own`,
    );
  return { files, commands, wrong };
}
