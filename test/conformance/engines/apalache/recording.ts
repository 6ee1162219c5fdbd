/**
 * The recordings of Apalache's answers. Each one is named after a hash of the run's whole input,
 * and holds only what Lockstep reads of the answer.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

export interface Recording {
  /** The arguments, without folders. They tell a reader which run this is. */
  readonly command: string;
  readonly exit: number;
  readonly stdout: readonly string[];
  /** The traces, as JSON. */
  readonly files: readonly { readonly name: string; readonly text: string }[];
  /** The kind, name and type of each declaration, if the run wrote them. */
  readonly declarations?: readonly string[];
}

/** The options that only say where Apalache keeps its files. */
const PLACE = /^--(config-file|out-dir|run-dir|output)=/;

export function optionOf(args: readonly string[], name: string): string | undefined {
  return args.find((arg) => arg.startsWith(`--${name}=`))?.slice(name.length + 3);
}

export function commandOf(args: readonly string[]): string {
  return args
    .filter((arg) => !PLACE.test(arg))
    .map(shortened)
    .join(' ');
}

function shortened(arg: string): string {
  if (arg.startsWith('--config=')) return '--config';
  return arg.endsWith('.tla') ? basename(arg) : arg;
}

/** The file name of a run. It changes with any argument, the configuration and any module. */
export function recordingName(args: readonly string[]): string {
  const spec = args.find((arg) => arg.endsWith('.tla'));
  const config = optionOf(args, 'config');
  const input = [
    commandOf(args),
    config === undefined ? '' : readFileSync(config, 'utf8'),
    ...(spec === undefined ? [] : modulesOf(spec)),
  ];
  const hash = createHash('sha256').update(JSON.stringify(input)).digest('hex').slice(0, 12);
  return `${[args[0], spec && basename(spec, '.tla'), hash].filter(Boolean).join('-')}.json`;
}

/** The texts of a module and of the modules that it imports, which Apalache finds beside it. */
function modulesOf(spec: string): readonly string[] {
  const paths = new Set([spec]);
  const texts: string[] = [];
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const text = readFileSync(path, 'utf8');
    texts.push(text);
    const code = text.replace(/\\\*.*|\(\*[\s\S]*?\*\)/g, ' ');
    const lists = code.match(/(?<=\b(?:EXTENDS|INSTANCE)\s+)\w+(?:\s*,\s*\w+)*/g) ?? [];
    for (const name of lists.flatMap((list) => list.split(/\s*,\s*/))) {
      const imported = join(dirname(spec), `${name}.tla`);
      if (existsSync(imported)) paths.add(imported);
    }
  }
  return texts;
}

const STAMPED = /^(.*?)\s*([EWID])@\d\d:\d\d:\d\d\.\d{3}$/;

/** The lines that `outcome.ts` looks for, apart from errors and warnings. */
const READ: readonly RegExp[] = [
  /^(\d+\.\d+\.\d+|EXITCODE: .*|Parsed successfully|Type checker \[OK\])$/,
  /^(# APALACHE version|The outcome is|Step \d+: picking|Found |Checker )/,
  /^State \d+: (Checking \d+ state invariants|.* violated\.)$/,
  / > (Producing verification conditions|VCGen produced)|=> TIMEOUT/,
];

/** Keeps the lines that Lockstep reads, without times and folders. */
export function linesRead(stdout: readonly string[]): readonly string[] {
  const kept: string[] = [];
  // An error of several lines has its level only on the last one.
  let before: string[] = [];
  for (const line of stdout) {
    const [, text = line, level] = STAMPED.exec(line) ?? [];
    const timeless = level === undefined ? line : `${text} ${level}@00:00:00.000`;
    if (level === 'E') kept.push(...before, timeless);
    else if (level === 'W' || READ.some((form) => form.test(text))) kept.push(timeless);
    const continues = level === undefined && !/^(Parsing file|Semantic processing) /.test(line);
    before = continues && !line.startsWith('Output directory: ') ? [...before, line] : [];
  }
  return kept.map(withoutFolders);
}

function withoutFolders(text: string): string {
  return text.replace(/(?<![\w/\\])(?:\/[\w.@+-]+)+\/(?=[\w.-]+)/g, '');
}

/** Keeps a trace's types and states. */
export function traceRead(text: string): string {
  const { '#meta': meta, ...trace } = JSON.parse(text);
  return JSON.stringify({ '#meta': { varTypes: meta.varTypes }, ...trace });
}

interface Declaration {
  readonly kind: string;
  readonly name: string;
  readonly type: string;
}

/** Keeps the types of an intermediate representation, each as a line. */
export function declarationsRead(json: string): readonly string[] {
  const declarations: readonly Declaration[] = JSON.parse(json).modules[0].declarations;
  return declarations
    .filter(({ kind }) => kind !== 'TlaAssumeDecl')
    .map(({ kind, name, type }) => `${kind} ${name} ${type}`);
}

/** The intermediate representation that has these declarations. */
export function intermediateOf(lines: readonly string[]): string {
  const declarations = lines.map((line): Declaration => {
    const [kind = '', name = '', ...type] = line.split(' ');
    return { kind, name, type: type.join(' ') };
  });
  return JSON.stringify({ modules: [{ declarations }] });
}
