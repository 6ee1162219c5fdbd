/** `-dumpTrace`: a behaviour that violates something, in a file. */
import { mkdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Heap, Model, Trace } from '../../checker/index.ts';
import {
  type ActionInstance,
  type CfgValue,
  type Config,
  counterexampleOf,
  K_BOOL,
  K_FN,
  K_INT,
  K_LONG,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  placeOfAction,
} from '../../checker/internal.ts';
import { makeFolder, reason, writeWhole } from '../../engines/files.ts';
import type { Behaviours } from './behaviour.ts';
import type { Messages } from './messages.ts';
import { SAYS } from './messages.ts';
import { isExplained, type TlcCommand, type TraceFormat } from './options.ts';
import { spanOf } from './wording.ts';

/** A state with its number, counted from 1. */
interface Numbered {
  readonly n: number;
  readonly values: readonly number[];
}

interface Taken {
  readonly from: Numbered;
  readonly action: ActionInstance;
  readonly to: Numbered;
}

interface Shown {
  readonly states: readonly Numbered[];
  readonly steps: readonly Taken[];
}

/** Writes a behaviour in all formats that were asked for, and says so. */
export function writeTraces({ traces }: TlcCommand, trace: Trace, behaviours: Behaviours, cwd: string, messages: Messages): void {
  if (traces.length === 0) return;
  const states = trace.states.map(({ values }, i): Numbered => ({ n: i + 1, values }));
  const steps = states.flatMap((to, i): readonly Taken[] => {
    const [from, action] = [states[i - 1], behaviours.actionAt(trace, i)];
    return from === undefined || action === undefined ? [] : [{ from, action, to }];
  });
  const [last, first] = [states.at(-1), states[trace.loop ?? -1]];
  const back = behaviours.actionBack(trace);
  const all = last !== undefined && first !== undefined && back !== undefined ? [...steps, { from: last, action: back, to: first }] : steps;
  const writer = new Writer(behaviours);
  for (const { format, file } of traces) {
    makeFolder(cwd, dirname(file));
    writeWhole(
      cwd,
      file,
      format === 'tlc' ? traceBytes(behaviours.model, trace) : writer.text(format, basename(file), { states, steps: all }),
    );
    messages.plain(`"CounterExample written: ${file}"`);
  }
}

class Writer {
  private readonly behaviours: Behaviours;
  private readonly model: Model;

  constructor(behaviours: Behaviours) {
    this.behaviours = behaviours;
    this.model = behaviours.model;
  }

  text(format: Exclude<TraceFormat, 'tlc'>, name: string, shown: Shown): string {
    switch (format) {
      case 'json':
        return this.json(shown);
      case 'tla':
        return definitions(name, 'CounterExample', this.counterexample(shown));
      case 'tlcplain':
        return definitions(name, 'Trace', this.trace(shown));
      case 'tlctespec':
        return this.specification(name, shown);
      case 'tlcaction':
        return this.actions(name, shown);
      case 'dot':
        return this.dot(shown);
    }
  }

  private json({ states, steps }: Shown): string {
    const { heap } = this.model;
    const state = ({ n, values }: Numbered): string =>
      `[${n},{${this.named(values, (name, value) => `${JSON.stringify(name)}:${jsonOf(heap, value)}`).join(',')}}]`;
    const actions = steps.map(({ from, action, to }) => {
      const { name, parameters } = action;
      const loc = placeOfAction(action);
      const context = parameters.map((one) => `${JSON.stringify(one.name)}:${jsonOf(heap, one.value)}`).join(',');
      const names = JSON.stringify(parameters.map((one) => one.name));
      const more = parameters.length === 0 ? '' : `,"context":{${context}},"parameters":${names}`;
      return `[${state(from)},{"name":${JSON.stringify(name)},"location":${JSON.stringify(place(loc))}${more}},${state(to)}]`;
    });
    const vars = JSON.stringify(this.behaviours.names());
    return `{"counterexample":{"action":[${actions.join(',')}],"state":[${states.map(state).join(',')}]},"vars":${vars}}`;
  }

  private counterexample({ states, steps }: Shown): string {
    const { heap } = this.model;
    const state = ({ n, values }: Numbered): string => `<<${n}, ${this.record(values)}>>`;
    const actions = steps.map(({ from, action, to }) => {
      const { name, parameters } = action;
      const loc = placeOfAction(action);
      const { module, ...lines } = place(loc);
      const where = Object.entries(lines).map(([key, n]) => `${key} |-> ${n}`);
      const context = parameters.map((one) => `${one.name} |-> ${heap.toText(one.value)}`).join(', ');
      const names = parameters.map((one) => `"${one.name}"`).join(', ');
      const more = parameters.length === 0 ? '' : `, context |-> [${context}], parameters |-> <<${names}>>`;
      const label = `[name |-> "${name}", location |-> [${where.join(', ')}, module |-> "${module}"]${more}]`;
      return `<<${state(from)}, ${label}, ${state(to)}>>`;
    });
    return `[action |-> {${actions.join(', ')}}, state |-> {${states.map(state).join(', ')}}]`;
  }

  private trace({ states }: Shown): string {
    return `<<${states.map(({ values }) => this.record(values)).join(', ')}>>`;
  }

  private record(values: readonly number[]): string {
    return `[${this.named(values, (name, value) => `${name} |-> ${this.model.heap.toText(value)}`).join(', ')}]`;
  }

  private named(values: readonly number[], show: (name: string, value: number) => string): readonly string[] {
    const names = this.model.module.variables.map(({ name }) => name);
    return this.behaviours.names().map((name) => show(name, values[names.indexOf(name)] ?? 0));
  }

  /** A specification that has this behaviour and no other. */
  private specification(name: string, shown: Shown): string {
    const vars = this.behaviours.names();
    const equal = (prime: string, index: string): string => vars.map((v) => `/\\ ${v}${prime} = Trace[${index}].${v}\n`).join('');
    const all = `<<${vars.join(', ')}>>`;
    return [
      `---- MODULE ${name} ----\nEXTENDS ${this.model.module.name}\n\nLOCAL INSTANCE TLC\n`,
      `Trace == \n\t${this.trace(shown)}\n`,
      `_init ==\n${equal('', '1')}`,
      `_next ==\n\\E i,j \\in DOMAIN Trace:\n/\\ i = TLCGet("level")\n/\\ j = i + 1\n${equal('', 'i')}${equal("'", 'j')}`,
      `_terminating ==\n\tUNCHANGED ${all}\n`,
      `_spec == \n\t_init /\\ [][_next \\/ _terminating]_${all}\n\n====`,
    ].join('\n');
  }

  private actions(name: string, { steps }: Shown): string {
    const taken = steps.map(({ action }, i) => `\\/ ${i + 1} = _idx /\\ ${this.behaviours.signature(action)}\n`).join('');
    const level = 'LET T == INSTANCE TLC IN T!TLCGet("level")';
    return `---- MODULE ${name} ----\nEXTENDS ${this.model.module.name}\n\n_length == ${steps.length}\n\n_next(_idx) ==\n${taken}\n_actionConstraint ==\n_next(${level})\n\n====`;
  }

  private dot({ states, steps }: Shown): string {
    const { heap } = this.model;
    const label = (values: readonly number[]): string =>
      [...this.named(values, (_, value) => heap.toText(value))]
        .reverse()
        .map((text) => `${text.replaceAll('"', '\\"')}\\n`)
        .join('');
    const nodes = states.map(({ n, values }) => `${n}[label="${label(values)}"];`);
    const edges = steps.map(({ from, action, to }) => `${from.n}->${to.n}[label="${action.name}"];`);
    return `digraph MyGraph {${nodes.join('')}${edges.join('')}}`;
  }
}

function definitions(name: string, definition: string, text: string): string {
  return `---- MODULE ${name} ----\nLOCAL INSTANCE TLC\n\n${definition} == \n\t${text}\n\n====`;
}

interface Place {
  readonly beginLine: number;
  readonly beginColumn: number;
  readonly endLine: number;
  readonly endColumn: number;
  readonly module: string;
}

/** Where an action stands, in the words of TLC's records. */
function place(loc: ActionInstance['loc']): Place {
  const { line, col, endLine, endCol, module } = spanOf(loc);
  return { beginLine: line, beginColumn: col, endLine, endColumn: endCol, module };
}

/** Values as the module Json writes them. */

export function jsonOf(heap: Heap, value: number): string {
  const list = (ids: readonly number[]): string => `[${ids.map((id) => jsonOf(heap, id)).join(',')}]`;
  switch (heap.kind(value)) {
    case K_BOOL:
    case K_INT:
      return heap.toText(value).toLowerCase();
    case K_STR:
      return JSON.stringify(heap.strVal(value));
    case K_SET:
      return list(elementsOf(heap, value));
    case K_SEQ:
    case K_LONG:
      return list(elementsOf(heap, heap.domain(value)).map((index) => heap.apply(value, index)));
    case K_REC:
    case K_FN: {
      const text = (key: number): string => (heap.kind(key) === K_STR ? heap.strVal(key) : heap.toText(key));
      const fields = elementsOf(heap, heap.domain(value)).map(
        (key) => `${JSON.stringify(text(key))}:${jsonOf(heap, heap.apply(value, key))}`,
      );
      return `{${fields.join(',')}}`;
    }
    default:
      return JSON.stringify(heap.toText(value));
  }
}

function elementsOf(heap: Heap, set: number): readonly number[] {
  const found: number[] = [];
  heap.forEachElem(set, (id) => found.push(id) < 0);
  return found;
}

/** The specification that TLC writes of a behaviour that violates something, for people to look at it: it has that behaviour and no other. */

/** Writes the specification of the first behaviour that was told, and the behaviour beside it in a file that is read faster. */
export function writeExploration(command: TlcCommand, cwd: string, behaviours: Behaviours, config: Config, messages: Messages): void {
  const { spec, recover, hasBinary, explanation = dirname(spec) } = command;
  const trace = behaviours.first;
  const isShort = trace === undefined || trace.states.length + (trace.loop === undefined ? 0 : 1) < 2;
  if (isShort || recover !== undefined || !isExplained(command)) return;
  const isNamed = explanation.endsWith('.tla');
  const name = isNamed ? basename(explanation, '.tla') : `${basename(spec)}_TTrace_${Math.floor(Date.now() / 1000)}`;
  const path = `${isNamed ? dirname(explanation) : explanation}/${name}`;
  const binary = hasBinary ? `${name}.bin` : undefined;
  try {
    mkdirSync(resolve(cwd, dirname(path)), { recursive: true });
    if (hasBinary) writeWhole(cwd, `${path}.bin`, traceBytes(behaviours.model, trace));
    writeWhole(cwd, `${path}.tla`, explorationOf({ behaviours, trace, config }, name, binary));
    messages.say(SAYS.explained, `Trace exploration spec path: ${path}.tla`);
  } catch (error) {
    messages.say(SAYS.notExplained, `Failed to generate trace exploration spec; error message: ${reason(error)}`);
  }
}

interface Explored {
  readonly behaviours: Behaviours;
  readonly trace: Trace;
  /** What it says of constants goes into the specification. */
  readonly config: Config;
}

/** @param name of the module @param binary the file with the same behaviour, where there is one */
function explorationOf({ behaviours, trace, config }: Explored, name: string, binary: string | undefined): string {
  const { model } = behaviours;
  const variables = behaviours.names();
  const { heap, module, modelValues } = model;
  const root = module.name;
  const names = module.variables.map((variable) => variable.name);
  const textOf = (i: number, variable: string): string => heap.toText(trace.states[i]?.values[names.indexOf(variable)] ?? 0);
  const isCycle = trace.loop !== undefined && trace.back !== undefined;
  const declared = [...modelValues].filter((value) => module.lookup(value) === undefined);
  const constants = [...declared, ...(isCycle ? ['_TTraceLassoStart', '_TTraceLassoEnd'] : [])];
  const own = constants.length === 0 ? [] : [`${root}_TEConstants`];
  const around = ['Sequences', 'TLCExt', 'Toolbox', 'Naturals', 'TLC', ...own, root].join(', ');
  const state = (i: number, ...more: readonly string[]): string =>
    [...more, ...variables.map((variable) => `${variable} = (${textOf(i, variable)})`)]
      .map((part) => `        ${part}`)
      .join('\n        /\\\n');
  const last = trace.states.length - 1;
  const property = isCycle
    ? `_prop ==\n    ~(([]<>(\n${state(last)}\n    ))/\\([]<>(\n${state(trace.loop)}\n    )))`
    : trace.loop === undefined
      ? `_inv ==\n    ~(\n${state(last, 'TLCGet("level") = Len(_TETrace)')}\n    )`
      : `_prop ==\n    ~<>[](\n${state(last)}\n    )`;
  const back = '           \\/ /\\ i = _TTraceLassoEnd\n              /\\ j = _TTraceLassoStart\n';
  const steps = variables.map((v) => `        /\\ ${v}  = _TETrace[i].${v}\n        /\\ ${v}' = _TETrace[j].${v}\n`).join('');
  const level = 'IF TLCGet("level") = _TTraceLassoEnd + 1 THEN _TTraceLassoStart ELSE TLCGet("level")';
  const states = trace.states.map((_, i) => `    ([${variables.map((v) => `${v} |-> ${textOf(i, v)}`).join(', ')}])`);
  const instance = (of: string, part: string): string =>
    `LET ${root}_${of} == INSTANCE ${root}_${of}\n    IN ${root}_${of}!${part}\n----\n`;
  const written = new Set(config.assignments.map((one) => one.name));
  const given = [
    ...config.assignments.map((one) => `${one.name}${argumentsOf(one.args)} =${within(one.module)} ${configText(one.value)}`),
    ...config.replacements.map((one) => `${one.name} <-${within(one.module)} ${one.by}`),
    ...[...modelValues].filter((value) => !written.has(value)).map((value) => `${value} = ${value}`),
    ...(isCycle ? [`_TTraceLassoStart = ${trace.loop + 1}`, `_TTraceLassoEnd = ${trace.states.length}`] : []),
    '_TETrace <- _trace',
  ];
  return [
    `---- MODULE ${name} ----\nEXTENDS ${around}\n`,
    `_expression ==\n    ${instance('TEExpression', 'expression')}`,
    `_trace ==\n    ${instance('TETrace', 'trace')}`,
    `${property}\n----\n`,
    `_init ==\n${variables.map((v) => `    /\\ ${v} = _TETrace[1].${v}\n`).join('')}----\n`,
    `_next ==\n    /\\ \\E i,j \\in DOMAIN _TETrace:\n        /\\ \\/ /\\ j = i + 1\n              /\\ i = TLCGet("level")\n${isCycle ? back : ''}${steps}`,
    ...(isCycle ? [`_view ==\n    <<${variables.join(', ')}, ${level}>>\n`] : []),
    `\\* The states as JSON: ASSUME LET J == INSTANCE Json IN J!JsonSerialize("${name}.json", _TETrace)\n${END}`,
    '\\* What each state shows, in this order. _TETrace is the whole behaviour, and _TEPosition the number of the state.',
    `---- MODULE ${root}_TEExpression ----\nEXTENDS ${around}\n`,
    `expression ==\n    [\n        ${variables.map((v) => `${v} |-> ${v}`).join('\n        ,')}\n        \\* ,_stateNumber |-> _TEPosition\n    ]\n\n${END}`,
    ...(binary === undefined
      ? []
      : [
          `\\* A long behaviour is read faster from the other file: trace == ToTrace(IODeserialize("${binary}", TRUE).counterexample), with IOUtils and TLCExt.`,
        ]),
    `---- MODULE ${root}_TETrace ----\nEXTENDS ${['TLC', ...own, root].join(', ')}\n\ntrace ==\n    <<\n${states.join(',\n')}\n    >>\n\n${END}`,
    ...(own.length === 0 ? [] : [`---- MODULE ${root}_TEConstants ----\nEXTENDS ${root}\n\nCONSTANTS ${constants.join(', ')}\n\n${END}`]),
    `---- CONFIG ${name} ----\nCONSTANTS\n${given.map((line) => `    ${line}\n`).join('')}`,
    `${trace.loop === undefined ? 'INVARIANT\n    _inv' : 'PROPERTY\n    _prop'}\n`,
    `CHECK_DEADLOCK\n    FALSE\n\nINIT\n    _init\n\nNEXT\n    _next\n${isCycle ? '\nVIEW\n    _view\n' : ''}\nALIAS\n    _expression\n${END}`,
  ].join('\n');
}

const END = `${'='.repeat(77)}\n`;

function within(module: string | undefined): string {
  return module === undefined ? '' : `[${module}]`;
}

function argumentsOf(values: readonly CfgValue[] | undefined): string {
  return values === undefined ? '' : `(${values.map(configText).join(', ')})`;
}

function configText(value: CfgValue): string {
  switch (value.k) {
    case 'num':
      return String(value.value);
    case 'bool':
      return value.value ? 'TRUE' : 'FALSE';
    case 'str':
      return JSON.stringify(value.value);
    case 'model':
      return value.name;
    case 'set':
      return `{${value.items.map(configText).join(', ')}}`;
  }
}

/** `-dumpTrace tlc`: a counterexample as TLC keeps values on the disk, so that its debugger reads it, too. */

/** How TLC numbers the kinds of values (tlc2.value.ValueConstants). */
const STORED = { boolean: 0, integer: 1, string: 3, record: 4, set: 5, tuple: 7, fn: 9, model: 21 } as const;

function traceBytes(model: Model, trace: Trace): Uint8Array {
  const bytes = new ValueBytes(model);
  bytes.record([
    ['vars', () => bytes.strings(trace.variables)],
    ['counterexample', () => bytes.value(counterexampleOf(model, trace))],
  ]);
  return gzipSync(bytes.all());
}

/** Numbers are big-endian. A negative length says that the elements are in no order. */
class ValueBytes {
  private readonly heap: Heap;
  private readonly models: readonly string[];
  /** One buffer that grows: a state may hold millions of numbers. */
  private bytes = Buffer.alloc(1024);
  private length = 0;

  constructor({ heap, modelValues }: Model) {
    this.heap = heap;
    this.models = [...modelValues];
  }

  all(): Buffer {
    return this.bytes.subarray(0, this.length);
  }

  record(fields: readonly (readonly [string, () => void])[]): void {
    this.byte(STORED.record);
    this.int(-fields.length);
    for (const [name, write] of fields) {
      this.string(name);
      write();
    }
  }

  strings(texts: readonly string[]): void {
    this.byte(STORED.set);
    this.int(-texts.length);
    for (const text of texts) this.string(text);
  }

  value(id: number): void {
    const { heap } = this;
    const kind = heap.kind(id);
    switch (kind) {
      case K_BOOL:
        this.byte(STORED.boolean);
        return this.byte(heap.boolVal(id) ? 1 : 0);
      case K_INT:
        this.byte(STORED.integer);
        return this.int(heap.intVal(id));
      case K_STR:
        return this.string(heap.strVal(id));
      case K_MODEL:
        this.byte(STORED.model);
        return this.short(this.models.indexOf(heap.modelName(id)));
      case K_SEQ:
      case K_LONG:
        this.byte(STORED.tuple);
        this.natural(heap.len(id));
        for (const index of elementsOf(heap, heap.domain(id))) this.value(heap.apply(id, index));
        return;
      case K_REC:
      case K_FN:
        return this.function(id, kind);
      default: {
        const elements = elementsOf(heap, id);
        this.byte(STORED.set);
        this.int(-elements.length);
        for (const one of elements) this.value(one);
      }
    }
  }

  private function(id: number, kind: number): void {
    const { heap } = this;
    const keys = elementsOf(heap, heap.domain(id));
    if (kind === K_REC) return this.record(keys.map((key) => [heap.strVal(key), () => this.value(heap.apply(id, key))]));
    this.byte(STORED.fn);
    this.natural(keys.length);
    // 2: each value stands after its argument, in no order.
    this.byte(2);
    for (const key of keys) {
      this.value(key);
      this.value(heap.apply(id, key));
    }
  }

  /** Its number in a table of names and its place in a state, which the reader makes anew, then its text. */
  private string(text: string): void {
    this.byte(STORED.string);
    this.int(0);
    this.int(-1);
    this.int(text.length);
    const at = this.room(text.length);
    this.bytes.write(text, at, 'latin1');
  }

  /** @returns where so many bytes can be written */
  private room(size: number): number {
    const at = this.length;
    this.length += size;
    if (this.length > this.bytes.length) this.bytes = Buffer.concat([this.bytes, Buffer.alloc(this.length)]);
    return at;
  }

  private byte(n: number): void {
    const at = this.room(1);
    this.bytes.writeUInt8(n, at);
  }

  private short(n: number): void {
    const at = this.room(2);
    this.bytes.writeInt16BE(n, at);
  }

  private int(n: number): void {
    const at = this.room(4);
    this.bytes.writeInt32BE(n, at);
  }

  /** Two bytes, or for a large one four with the opposite sign. */
  private natural(n: number): void {
    if (n > 0x7fff) this.int(-n);
    else this.short(n);
  }
}
