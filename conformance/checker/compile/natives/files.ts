/**
 * Operators for files, environment variables and external programs. JSON is converted as in TLC.
 */

import { nth } from '../../common/cast.ts';
import { TlaError, withHint } from '../../common/errors.ts';
import { isTooDeep, TOO_DEEP } from '../../common/sizes.ts';
import type { Effects, OpenOption, Outside, Run } from '../../semantics/run.ts';
import { FALSE, type Heap, K_REC, K_STR, TRUE } from '../../values/heap.ts';
import { id } from '../generator/code.ts';
import { fromJavaBytes, toJavaBytes } from './java-values.ts';
import { json } from './json.ts';
import {
  allEvaluated,
  callWith,
  certainText,
  entries,
  items,
  type Native,
  type NativeTable,
  recordOf,
  sequenceOf,
  wrongArgument,
} from './support.ts';

/**
 * Defines an I/O operator. It is refused if the run has no access to files, and its result is never
 * cached, because a file may change.
 */
export function outside(
  module: string,
  name: string,
  f: (outside: Outside, heap: Heap, ...args: number[]) => number,
): Native {
  return (g, args, ctx, loc) => {
    const found = g.model.run.outside;
    if (found === undefined)
      throw g.unsupported(
        `Operator ${name} of module ${module}, where there are no files and no environment,`,
        loc,
      );
    return g.tmp(ctx, id(callWith(g, loc, found, f, allEvaluated(g, args, ctx, loc))));
  };
}

/**
 * Converts JSON arrays to sequences, and objects to records. null is an error, and so is a number
 * that is not a 32-bit integer.
 */
function fromJson(heap: Heap, node: unknown, run: Run): number {
  if (typeof node === 'string') return heap.str(node);
  if (typeof node === 'boolean') return node ? TRUE : FALSE;
  if (typeof node === 'number') {
    const read = Math.trunc(node) | 0;
    if (read !== node && !run.followsTlc)
      throw withHint(
        new TlaError('evaluation', `The JSON number ${node} is not a 32-bit integer`),
        () => 'Write it as a string, or in a unit that makes it a small integer.',
      );
    if (read !== node)
      run.warn(
        'json',
        `The JSON number ${node} is read as ${read}, as in TLC, because it is not a 32-bit integer`,
      );
    return heap.int(read);
  }
  if (Array.isArray(node))
    return sequenceOf(
      heap,
      node.map((n) => fromJson(heap, n, run)),
    );
  if (typeof node === 'object' && node !== null)
    return recordOf(
      heap,
      Object.fromEntries(Object.entries(node).map(([name, n]) => [name, fromJson(heap, n, run)])),
    );
  throw new TlaError(
    'evaluation',
    `The JSON value ${JSON.stringify(node)} has no counterpart in TLA+`,
  );
}

function parsed(heap: Heap, text: string, run: Run): number {
  let node: unknown;
  try {
    node = JSON.parse(text);
  } catch (error) {
    throw new TlaError(
      'evaluation',
      `This is no JSON: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
  if (isTooDeep(node)) throw new TlaError('evaluation', `This JSON is ${TOO_DEEP}`);
  return fromJson(heap, node, run);
}

function jsonReader(name: string, read: (heap: Heap, text: string, run: Run) => number): Native {
  return (g, ...call) =>
    outside('Json', name, (from, heap, path) =>
      read(heap, from.read(textArgument(heap, path, 'first', name)), g.model.run),
    )(g, ...call);
}

export const JSON_FILES: NativeTable = {
  JsonDeserialize: jsonReader('JsonDeserialize', parsed),
  // One value per line. Empty lines are skipped.
  ndJsonDeserialize: jsonReader('ndJsonDeserialize', (heap, text, run) =>
    sequenceOf(
      heap,
      text.split(/\r?\n/).flatMap((line) => (line.trim() === '' ? [] : [parsed(heap, line, run)])),
    ),
  ),
};

/** The lines of a file; none where there is no such file, as in TLC. */
function linesOf(from: Outside, heap: Heap, name: string, path: number): readonly string[] {
  if (heap.kind(path) === K_STR && from.exists?.(heap.strVal(path)) === false) return [];
  const lines = from.read(textArgument(heap, path, 'first', name)).split(/\r\n|\n|\r/);
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}

/** Splits a line as Java does, which drops trailing empty fields. */
function fieldsOf(line: string, delimiter: RegExp): readonly string[] {
  const fields: string[] = [];
  let from = 0;
  for (const { 0: found, index } of line.matchAll(delimiter)) {
    if (found === '' && (index === 0 || index === line.length)) continue;
    fields.push(line.slice(from, index));
    from = index + found.length;
  }
  if (fields.length === 0) return [line];
  fields.push(line.slice(from));
  while (fields.at(-1) === '') fields.pop();
  return fields;
}

/**
 * CSVRead(columns, delimiter, file): a record of strings for each line. The delimiter is a regular
 * expression.
 */
function csvRead(
  from: Outside,
  heap: Heap,
  columns: number,
  delimiter: number,
  path: number,
): number {
  if (!heap.isSeq(columns)) return wrongArgument(heap, 'first', 'CSVRead', 'sequence', columns);
  const names = items(heap, columns);
  if (names.some((name) => heap.kind(name) !== K_STR))
    return wrongArgument(heap, 'first', 'CSVRead', 'sequence of strings', columns);
  if (heap.kind(delimiter) !== K_STR)
    return wrongArgument(heap, 'second', 'CSVRead', 'string', delimiter);
  const between = expressionOf(heap.strVal(delimiter));
  const rows = linesOf(from, heap, 'CSVRead', path).map((line, at) => {
    const fields = fieldsOf(line, between);
    const values = names.map((name, i) => {
      const field = fields[i];
      if (field !== undefined) return [heap.strVal(name), heap.str(field)] as const;
      const where = `Line ${at + 1} of the file ${heap.strVal(path)}`;
      throw new TlaError(
        'evaluation',
        `${where} has ${fields.length} of ${names.length} columns:\n${line}`,
      );
    });
    return recordOf(heap, Object.fromEntries(values));
  });
  return sequenceOf(heap, rows);
}

function expressionOf(text: string): RegExp {
  try {
    return new RegExp(text, 'gu');
  } catch {
    throw new TlaError('evaluation', `The delimiter of CSVRead is no regular expression: ${text}`);
  }
}

export const CSV_FILES: NativeTable = {
  CSVRead: outside('CSV', 'CSVRead', csvRead),
  CSVRecords: outside('CSV', 'CSVRecords', (from, heap, path) =>
    heap.int(linesOf(from, heap, 'CSVRecords', path).length),
  ),
};

/** Reads an argument that must be a string. */
export function textArgument(heap: Heap, v: number, which: string, name: string): string {
  return heap.kind(v) === K_STR ? heap.strVal(v) : wrongArgument(heap, which, name, 'string', v);
}

/** The bytes of a file. */
function bytesOf(from: Outside, path: string, isCompressed: boolean): Uint8Array {
  if (from.bytes === undefined)
    throw new TlaError(
      'unsupported',
      `The file ${path} cannot be read as bytes here`,
      undefined,
      'IODeserialize',
    );
  return from.bytes(path, isCompressed);
}

/** The record that IOUtils returns for a finished program or a file operation. */
export function outcome(heap: Heap, exitValue: number, stdout: string, stderr: string): number {
  return recordOf(heap, {
    exitValue: heap.int(exitValue),
    stdout: heap.str(stdout),
    stderr: heap.str(stderr),
  });
}

/** The supported encodings, by their Java names. */
const CHARSETS: Readonly<Record<string, string>> = {
  'UTF-8': 'utf-8',
  'US-ASCII': 'utf-8',
  'ISO-8859-1': 'latin1',
};

/** Reads the options of Serialize and Deserialize. Text is the only supported format. */
export function textOptions(
  heap: Heap,
  options: number,
  name: string,
): { readonly charset: string; readonly field: (name: string) => number } {
  const field = (key: string): number => heap.field(options, heap.str(key));
  const format = heap.kind(field('format')) === K_STR ? heap.strVal(field('format')) : '';
  if (format !== 'TXT')
    throw new TlaError(
      'evaluation',
      `${name} knows the format "TXT" only, not ${heap.toText(field('format'))}`,
    );
  const wanted = textArgument(heap, field('charset'), 'third', name);
  const charset = CHARSETS[wanted];
  if (charset === undefined)
    throw new TlaError(
      'unsupported',
      `${name} with the charset ${wanted} is not supported`,
      undefined,
      name,
    );
  return { charset, field };
}

/** Deserialize(src, options) reports a failure in its result record. */
function deserialize(from: Outside, heap: Heap, path: number, options: number): number {
  const { charset } = textOptions(heap, options, 'Deserialize');
  try {
    return outcome(
      heap,
      0,
      new TextDecoder(charset).decode(
        bytesOf(from, textArgument(heap, path, 'first', 'Deserialize'), false),
      ),
      '',
    );
  } catch (error) {
    if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
    return outcome(heap, 1, '', `Deserialize cannot read the file: ${error.message}`);
  }
}

export const IO_FILES: NativeTable = {
  IOEnv: outside('IOUtils', 'IOEnv', ({ environment }, heap) =>
    recordOf(
      heap,
      Object.fromEntries(Object.entries(environment).map(([name, v]) => [name, heap.str(v)])),
    ),
  ),
  IODeserialize: outside('IOUtils', 'IODeserialize', (from, heap, path, compressed) =>
    fromJavaBytes(
      heap,
      bytesOf(from, textArgument(heap, path, 'first', 'IODeserialize'), compressed === TRUE),
    ),
  ),
  Deserialize: outside('IOUtils', 'Deserialize', deserialize),
};

/**
 * Operators that write files or start programs. As in TLC, they act when they are evaluated, but
 * only if the user allows it.
 */

/** The side effect of an operator, given its evaluated arguments. */
type Act<R> = (effects: Effects, heap: Heap, ...args: number[]) => R;

/**
 * Defines an operator that returns the outcome of its effect. It is refused unless side effects are
 * allowed.
 */
function telling(module: string, name: string, act: Act<number>): Native {
  return (g, args, ctx, loc) => {
    const { outside } = g.model.run;
    if (outside === undefined)
      throw g.unsupported(
        `Operator ${name} of module ${module}, where there are no files and no programs,`,
        loc,
      );
    const { effects } = outside;
    if (effects === undefined) {
      const message = `Operator ${name} of module ${module} writes files or starts programs, which lockstep check does with --allow-io only`;
      throw new TlaError('unsupported', message, loc, name);
    }
    return g.tmp(ctx, id(callWith(g, loc, effects, act, allEvaluated(g, args, ctx, loc))));
  };
}

/** Defines an operator that performs its effect and returns TRUE. */
function acting(module: string, name: string, act: Act<void>): Native {
  return telling(module, name, (...args) => {
    act(...args);
    return TRUE;
  });
}

const APPEND: readonly OpenOption[] = ['CREATE', 'APPEND'];
const ANEW: readonly OpenOption[] = ['CREATE', 'TRUNCATE_EXISTING'];

// CSV.

function csvWrite(
  effects: Effects,
  heap: Heap,
  template: number,
  values: number,
  path: number,
): void {
  if (!heap.isSeq(values)) wrongArgument(heap, '', 'CSVWrite', 'sequence', values);
  const texts = Array.from({ length: heap.len(values) }, (_, i) =>
    certainText(heap, heap.at(values, i + 1)),
  );
  const line = javaFormat(textArgument(heap, template, 'first', 'CSVWrite'), texts);
  effects.write(textArgument(heap, path, 'third', 'CSVWrite'), `${line}\n`, { open: APPEND });
}

/**
 * CSVWriteRecord(record, delim, headers, file) first writes the field names if `headers` is TRUE.
 */
function csvWriteRecord(
  effects: Effects,
  heap: Heap,
  record: number,
  delimiter: number,
  headers: number,
  path: number,
): void {
  if (heap.kind(record) !== K_REC) wrongArgument(heap, '', 'CSVWriteRecord', 'record', record);
  const between = textArgument(heap, delimiter, 'second', 'CSVWriteRecord');
  const fields = entries(heap, record);
  const rows = [
    fields.map(([name]) => heap.strVal(name)),
    fields.map(([, v]) => certainText(heap, v)),
  ];
  const text = rows.slice(headers === TRUE ? 0 : 1).map((row) => `${row.join(between)}\n`);
  effects.write(textArgument(heap, path, 'fourth', 'CSVWriteRecord'), text.join(''), {
    open: APPEND,
  });
}

export const CSV_EFFECTS: NativeTable = {
  CSVWrite: acting('CSV', 'CSVWrite', csvWrite),
  CSVWriteRecord: acting('CSV', 'CSVWriteRecord', csvWriteRecord),
};

// Json.

function jsonSerialize(effects: Effects, heap: Heap, path: number, v: number): void {
  if (!heap.isSeq(v) && heap.kind(v) !== K_REC)
    wrongArgument(heap, 'second', 'JsonSerialize', 'sequence or record', v);
  effects.write(textArgument(heap, path, 'first', 'JsonSerialize'), json(heap, v), {
    open: ANEW,
    folders: true,
  });
}

function ndJsonSerialize(effects: Effects, heap: Heap, path: number, v: number): void {
  if (!heap.isSeq(v)) wrongArgument(heap, 'second', 'ndJsonSerialize', 'sequence', v);
  const lines = Array.from({ length: heap.len(v) }, (_, i) => `${json(heap, heap.at(v, i + 1))}\n`);
  effects.write(textArgument(heap, path, 'first', 'ndJsonSerialize'), lines.join(''), {
    open: ANEW,
    folders: true,
  });
}

export const JSON_EFFECTS: NativeTable = {
  JsonSerialize: acting('Json', 'JsonSerialize', jsonSerialize),
  ndJsonSerialize: acting('Json', 'ndJsonSerialize', ndJsonSerialize),
};

// IOUtils.

const OPEN_OPTIONS: readonly OpenOption[] = [
  'WRITE',
  'APPEND',
  'CREATE',
  'CREATE_NEW',
  'TRUNCATE_EXISTING',
  'SPARSE',
  'SYNC',
  'DSYNC',
];

function isOpenOption(text: string): text is OpenOption {
  return OPEN_OPTIONS.some((option) => option === text);
}

/**
 * Serialize(value, dest, options) writes a string to a file, and reports a failure in its result
 * record.
 */
function serialize(
  effects: Effects,
  heap: Heap,
  text: number,
  path: number,
  options: number,
): number {
  const { charset, field } = textOptions(heap, options, 'Serialize');
  const wanted = field('openOptions');
  const open = Array.from({ length: heap.len(wanted) }, (_, i) =>
    textArgument(heap, heap.at(wanted, i + 1), 'third', 'Serialize'),
  );
  try {
    if (heap.kind(text) !== K_STR)
      return outcome(heap, 1, '', `Serialize needs a string, not ${heap.toText(text)}`);
    const unknown = open.find((option) => !isOpenOption(option));
    if (unknown !== undefined) throw new TlaError('evaluation', `there is no option ${unknown}`);
    const encoded = charset === 'latin1' ? latin1(heap.strVal(text)) : heap.strVal(text);
    effects.write(textArgument(heap, path, 'second', 'Serialize'), encoded, {
      open: open.filter(isOpenOption),
    });
    // Specifications compare this result with the string that TLC returns.
    return outcome(heap, 0, 'Finish writing to the file with success!', '');
  } catch (error) {
    if (!(error instanceof TlaError) || error.errorClass !== 'evaluation') throw error;
    return outcome(heap, 1, '', `Serialize cannot write the file: ${error.message}`);
  }
}

function latin1(text: string): Uint8Array {
  return Uint8Array.from(text, (c) => (c.charCodeAt(0) < 256 ? c.charCodeAt(0) : 0x3f));
}

/** The words of a command: a sequence of strings. */
function wordsOf(heap: Heap, words: number, name: string): readonly string[] {
  if (!heap.isSeq(words)) return wrongArgument(heap, '', name, 'sequence', words);
  return Array.from({ length: heap.len(words) }, (_, i) =>
    textArgument(heap, heap.at(words, i + 1), '', 'IOExec'),
  );
}

/** Converts a record to environment variables. Strings lose their quotes. */
function environmentOf(heap: Heap, record: number, name: string): Readonly<Record<string, string>> {
  if (heap.kind(record) !== K_REC && !(heap.isSeq(record) && heap.len(record) === 0))
    wrongArgument(heap, '', name, 'record', record);
  const text = (v: number): string =>
    heap.kind(v) === K_STR ? heap.strVal(v) : certainText(heap, v);
  return Object.fromEntries(entries(heap, record).map(([key, v]) => [heap.strVal(key), text(v)]));
}

/**
 * Defines an operator that starts a program. Its arguments are the environment, if any, the
 * command, and any parameters for a template.
 */
function executing(name: string, hasEnvironment: boolean): Native {
  return telling('IOUtils', name, (effects, heap, ...args) => {
    const environment = hasEnvironment ? environmentOf(heap, nth(args, 0), name) : {};
    const [words = heap.emptySeq, parameters] = args.slice(hasEnvironment ? 1 : 0);
    const values = parameters === undefined ? undefined : wordsOf(heap, parameters, name);
    const command = wordsOf(heap, words, name).map((word) =>
      values === undefined ? word : javaFormat(word, values),
    );
    const { exitValue, stdout, stderr } = effects.execute(command, environment);
    return outcome(heap, exitValue, stdout, stderr);
  });
}

export const IO_EFFECTS: NativeTable = {
  IOSerialize: acting('IOUtils', 'IOSerialize', (effects, heap, v, path, compress) =>
    effects.write(textArgument(heap, path, 'second', 'IOSerialize'), toJavaBytes(heap, v), {
      open: ANEW,
      compressed: compress === TRUE,
    }),
  ),
  Serialize: telling('IOUtils', 'Serialize', serialize),
  IOExec: executing('IOExec', false),
  IOEnvExec: executing('IOEnvExec', true),
  IOExecTemplate: executing('IOExecTemplate', false),
  IOEnvExecTemplate: executing('IOEnvExecTemplate', true),
};

const SPECIFIER = /%(?:(\d+)\$|(<))?([-#+ 0,(]*)(\d+)?(?:\.(\d+))?([a-zA-Z%])/g;

/**
 * Formats strings as Java's `String.format` does.
 * @throws TlaError for an invalid template, or a specifier that needs something other than a string
 */
export function javaFormat(template: string, args: readonly string[]): string {
  const refuse = (found: string, why: string): never => {
    throw new TlaError(
      'evaluation',
      `Format specifier '${found}' ${why}, in the template ${template}`,
    );
  };
  let next = 0;
  let last = -1;
  const text = template.replace(
    SPECIFIER,
    (
      found,
      index?: string,
      same?: string,
      flags = '',
      width?: string,
      precision?: string,
      kind = '',
    ) => {
      if (kind === 'n') return '\n';
      if (kind === '%') return padded('%', flags, width);
      if (index !== undefined) last = Number(index) - 1;
      else if (same === undefined) last = next++;
      const arg = args[last];
      if (arg === undefined) return refuse(found, 'has no argument');
      if (!/^[sS]$/.test(kind)) return refuse(found, 'is not one for text');
      const part = precision === undefined ? arg : arg.slice(0, Number(precision));
      return padded(kind === 'S' ? part.toUpperCase() : part, flags, width);
    },
  );
  const left = template.replace(SPECIFIER, '');
  if (left.includes('%')) return refuse('%', 'is incomplete');
  return text;
}

function padded(text: string, flags: string, width = '0'): string {
  return flags.includes('-') ? text.padEnd(Number(width)) : text.padStart(Number(width));
}
