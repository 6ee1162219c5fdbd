/** Starts TLC in a scratch folder and collects its output. */

import { realpathSync } from 'node:fs';
import { basename, delimiter, dirname, join, relative } from 'node:path';
import type { Question } from '../engine.ts';
import type { Scratch } from '../process/guarded.ts';
import { shippedFolders } from '../shipped.ts';
import { shippedImports } from '../sources.ts';
import type { Run } from './answer.ts';
import { isRelease17, MessageReader, Transcript } from './transcript.ts';

export interface TlcOptions {
  /** The path of the Java executable. */
  readonly java: string;
  /**
   * A class path: `tla2tools.jar`, or several entries with the system's separator, `*` included.
   */
  readonly classPath: string;
}

/** The properties of an installed TLC. */
export interface Installed extends TlcOptions {
  readonly version: string;
  /**
   * Whether this version supports `-noGenerateSpecTE`. Without that option it writes a
   * specification for each counterexample.
   */
  readonly explains: boolean;
}

export const MAIN = 'tlc2.TLC';
/** The name of the state graph's file in the scratch folder. */
export const GRAPH = 'graph.dot';
const TAIL_LINES = 20;
const TAIL_WIDTH = 500;

/** The last lines of a program's output, which are shown if it fails. */
export class Tail {
  private readonly lines: string[] = [];

  add(line: string): void {
    this.lines.push(line.slice(0, TAIL_WIDTH));
    if (this.lines.length > TAIL_LINES) this.lines.shift();
  }

  text(): string {
    return this.lines.join('\n');
  }
}

/** Runs TLC on this machine. @param enough stops TLC as soon as it returns true */
export async function runTlc(
  tlc: Installed,
  scratch: Scratch,
  question: Question,
  enough: (transcript: Transcript) => boolean = () => false,
): Promise<Run> {
  const { timeLimit: seconds, interrupted, onProgress, onPrint } = question;
  const transcript = new Transcript({ onProgress, onPrint });
  const reader = new MessageReader(transcript);
  const tail = new Tail();
  const onLine = (line: string, stream: 'stdout' | 'stderr'): void => {
    tail.add(line);
    if (stream === 'stderr' || enough(transcript)) return;
    reader.read(line);
    if (reader.failure !== undefined || transcript.wrong !== undefined || enough(transcript))
      scratch.stop();
  };
  const ended = await scratch.run(
    { program: tlc.java, args: argumentsOf(tlc, question, scratch.folder), cwd: process.cwd() },
    { onLine, limits: seconds === undefined ? {} : { seconds }, interrupted },
  );
  return { transcript, garbled: reader.close(), ended, tail: tail.text() };
}

/**
 * Adds the shipped folders only if they are needed, because they would hide modules on TLC's class
 * path.
 */
export function librariesOf(question: Pick<Question, 'spec' | 'libraries'>): readonly string[] {
  return [...question.libraries, ...(shippedImports(question).length > 0 ? shippedFolders() : [])];
}

/** The options of the Java virtual machine. */
export function javaOptions(
  tlc: TlcOptions,
  scratch: string,
  libraries: readonly string[],
): readonly string[] {
  return [
    '-XX:+UseParallelGC',
    // Otherwise Java would write its performance data and its crash report outside the scratch
    // folder.
    '-XX:-UsePerfData',
    `-XX:ErrorFile=${join(scratch, 'crash.log')}`,
    `-Djava.io.tmpdir=${scratch}`,
    ...(libraries.length === 0 ? [] : [`-DTLA-Library=${libraries.join(delimiter)}`]),
    '-cp',
    tlc.classPath,
  ];
}

/** The command line. Whatever Java and TLC write goes to the scratch folder. */
function argumentsOf(tlc: Installed, question: Question, scratch: string): readonly string[] {
  const {
    spec,
    checkDeadlock,
    workers = 1,
    simulate,
    seed = 0,
    coverage = false,
    graph = false,
  } = question;
  const behaviours =
    simulate === undefined
      ? []
      : [
          '-simulate',
          `num=${simulate.runs}${simulate.folder === undefined ? '' : `,file=${join(simulate.folder, 'behaviour')}`}`,
          '-depth',
          // Release 1.7.4 leaves the last step of a behaviour out of its file.
          String(simulate.depth + (simulate.folder !== undefined && isRelease17(tlc) ? 1 : 0)),
        ];
  return [
    ...javaOptions(tlc, scratch, librariesOf(question)),
    MAIN,
    '-tool',
    ...(tlc.explains ? ['-noGenerateSpecTE'] : []),
    '-metadir',
    join(scratch, 'meta'),
    '-workers',
    String(workers),
    // Otherwise TLC would choose its hash function and its seed at random.
    '-fp',
    '0',
    '-seed',
    String(simulate?.seed ?? seed),
    ...(checkDeadlock === false ? ['-deadlock'] : []),
    ...(coverage ? ['-coverage', '1'] : []),
    ...(graph ? ['-dump', 'dot,actionlabels', join(scratch, GRAPH)] : []),
    ...behaviours,
    '-config',
    configArgument(tlc, question),
    spec,
  ];
}

function configArgument(tlc: Installed, { spec, config }: Question): string {
  // TLC finds a configuration inside a module's file only by the bare name.
  if (config.endsWith('.tla')) return basename(config);
  // Release 1.7.4 finds an absolute path only inside the specification's folder.
  return isRelease17(tlc) ? relative(realpathSync(dirname(spec)), config) : config;
}
