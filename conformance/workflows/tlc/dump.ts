/** `-dump`: writes all states to a text file, or the whole state graph in GraphViz format. */
import { closeSync, copyFileSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { type ActionInstance, type CheckOptions, TlaError } from '../../checker/index.ts';
import {
  checkOutput,
  checkReplaceable,
  checkSeries,
  checkWritable,
  isFolder,
  reason,
} from '../../support/index-node.ts';
import { tlcBehaviours } from '../check/behaviour-files.ts';
import type { Behaviours } from './behaviour.ts';
import { type Dump, type TlcCommand, WrongCommandLine } from './options.ts';

type Step = NonNullable<NonNullable<CheckOptions['witness']>['step']>;

/** Output is buffered up to this many characters. */
const BUFFER_SIZE = 1 << 16;

const COLORS = 'paired12';

/** At the start of a file name, this is replaced by the folder of `-metadir`. */
const METADIR = /^\$\{metadir\}/;

/**
 * Creates the files of `-dump` and `-userFile` before the search, so that a wrong path fails early.
 * @throws WrongCommandLine
 */
export function prepareOutputs(cwd: string, command: TlcCommand): TlcCommand {
  const { dump, userFile, folder } = command;
  try {
    checkLaterOutputs(cwd, command);
  } catch (error) {
    throw error instanceof TlaError ? new WrongCommandLine(error.message) : error;
  }
  const create = (option: string, typed: string): string => {
    const file = typed.replace(METADIR, () => folder);
    try {
      if (file !== typed) mkdirSync(resolve(cwd, folder), { recursive: true });
      writeFileSync(resolve(cwd, file), '');
      return file;
    } catch (error) {
      throw new WrongCommandLine(
        `The file ${file} of ${option} cannot be written: ${reason(error)}`,
      );
    }
  };
  return {
    ...command,
    ...(dump === undefined ? {} : { dump: { ...dump, file: create('-dump', dump.file) } }),
    ...(userFile === undefined ? {} : { userFile: create('-userFile', userFile) }),
  };
}

/** Checks the files that are only written after the search. @throws TlaError `usage` */
function checkLaterOutputs(cwd: string, { dump, folder, traces, simulation }: TlcCommand): void {
  if (dump?.dot?.includes('snapshot') === true)
    checkReplaceable(
      cwd,
      snapshotOf(dump.file.replace(METADIR, () => folder)),
      /^(strict )?digraph DiskGraph /,
    );
  for (const { file } of traces) {
    checkWritable(cwd, dirname(file));
    if (isFolder(cwd, dirname(file))) checkOutput(cwd, file);
  }
  if (simulation?.file === undefined) return;
  // The prefix may end in a slash, so it is split with a suffix attached.
  const suffix = '_0_0';
  const first = simulation.file + suffix;
  checkOutput(cwd, first);
  checkSeries(cwd, dirname(first), tlcBehaviours(basename(first).slice(0, -suffix.length)));
}

function snapshotOf(file: string): string {
  return file.replace(/\.dot$/, '_snapshot.dot');
}

/** Writes each state as soon as the search finds it. */
export class StatesFile {
  private readonly behaviours: Behaviours;
  private readonly dump: Dump;
  private readonly path: string;
  private readonly file: number;
  private waiting = '';
  /** The level of each state, indexed by the state's number. */
  private readonly levels: number[] = [];
  private readonly colors: Map<string, number> = new Map();
  private readonly pairs: Set<string> = new Set();

  constructor(cwd: string, dump: Dump, behaviours: Behaviours) {
    this.behaviours = behaviours;
    this.dump = dump;
    this.path = resolve(cwd, dump.file);
    this.file = openSync(this.path, 'w');
    if (dump.dot === undefined) return;
    const edges = dump.dot.includes('colorize') ? `edge [colorscheme="${COLORS}"]\n` : '';
    this.write(
      `strict digraph DiskGraph {\nnode [shape=box,style=rounded]\n${edges}nodesep=0.35;\nsubgraph cluster_graph {\ncolor="white";\n`,
    );
  }

  readonly step: Step = (program, { from, to, action, isNew }) => {
    const { dot } = this.dump;
    const text = (): string => this.behaviours.text(program.readT());
    if (dot === undefined) {
      if (isNew) this.write(`State ${this.levels.push(0)}:\n${text()}\n`);
      return;
    }
    if (isNew) this.levels[to] = from < 0 ? 1 : (this.levels[from] ?? 0) + 1;
    if (from < 0) {
      if (isNew) this.write(`${to} [label="${escaped(text())}",style = filled]\n`);
      return;
    }
    const pair = `${from} ${to}`;
    if (dot.includes('strict') && this.pairs.has(pair)) return;
    if (dot.includes('strict')) this.pairs.add(pair);
    this.write(`${from} -> ${to}${this.label(program.instances[action])};\n`);
    if (isNew) this.write(`${to} [label="${escaped(text())}",tooltip="${escaped(text())}"];\n`);
  };

  close(): void {
    if (this.dump.dot !== undefined) this.write(this.end());
    this.flush();
    closeSync(this.file);
    if (this.dump.dot?.includes('snapshot') === true)
      copyFileSync(this.path, snapshotOf(this.path));
  }

  private label(action: ActionInstance | undefined): string {
    const { dot } = this.dump;
    if (action === undefined || dot === undefined) return '';
    const color = dot.includes('colorize') ? this.colorOf(action.name) : 'black';
    const text = dot.includes('actionlabels') ? escaped(this.behaviours.signature(action)) : '';
    return ` [label="${text}",color="${color}",fontcolor="${color}"]`;
  }

  /** Actions are numbered from color 2, as in TLC. */
  private colorOf(name: string): number {
    const color = this.colors.get(name) ?? this.colors.size + 2;
    this.colors.set(name, color);
    return color;
  }

  /**
   * The end of the graph, which puts the states of each level in one row and adds a legend of the
   * colors.
   */
  private end(): string {
    const ranks: string[] = [];
    for (const [n, level] of this.levels.entries())
      ranks[level - 1] = `${ranks[level - 1] ?? ''}${n};`;
    const lines = ranks.map((states) => `{rank = same; ${states}}\n`);
    const legend = [...this.colors].map(
      ([name, color]) => `${name.replaceAll('!', ':')} [label="${name}",fillcolor=${color}]\n`,
    );
    const head = `subgraph cluster_legend {graph[style=bold];label = "Next State Actions" style="solid"\nnode [ labeljust="l",colorscheme="${COLORS}",style=filled,shape=record ]\n`;
    return `${lines.join('')}}\n${legend.length > 1 ? `${head}${legend.join('')}}` : ''}}`;
  }

  private write(text: string): void {
    this.waiting += text;
    if (this.waiting.length > BUFFER_SIZE) this.flush();
  }

  private flush(): void {
    writeSync(this.file, this.waiting);
    this.waiting = '';
  }
}

function escaped(text: string): string {
  return text.trim().replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
