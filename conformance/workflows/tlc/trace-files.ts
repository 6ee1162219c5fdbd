/** `-dumpTrace`: writes a counterexample to files in TLC's formats. */
import { basename, dirname, extname } from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  type ActionInstance,
  counterexampleOf,
  json,
  type Model,
  placeOfAction,
  recordOf,
  setOf,
  spanOf,
  type Trace,
  toJavaBytes,
} from '../../checker/index.ts';
import { makeFolder, writeWhole } from '../../support/index-node.ts';
import { type Behaviours, shownParameters } from './behaviour.ts';
import type { Messages } from './messages.ts';
import type { TlcCommand, TraceFormat } from './options.ts';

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

/** Writes the trace in each requested format, and prints the names of the files. */
export function writeTraces({ traces }: TlcCommand, trace: Trace, behaviours: Behaviours, cwd: string, messages: Messages): void {
  if (traces.length === 0) return;
  const states = trace.states.map(({ values }, i): Numbered => ({ n: i + 1, values }));
  const steps = states.flatMap((to, i): readonly Taken[] => {
    const [from, action] = [states[i - 1], behaviours.actionAt(trace, i)];
    return from === undefined || action === undefined ? [] : [{ from, action, to }];
  });
  const [last, first] = [states.at(-1), states[trace.loop ?? -1]];
  const back = behaviours.actionBack(trace);
  if (last !== undefined && first !== undefined && back !== undefined) steps.push({ from: last, action: back, to: first });
  const writer = new Writer(behaviours);
  for (const { format, file } of traces) {
    makeFolder(cwd, dirname(file));
    const name = basename(file, extname(file));
    writeWhole(cwd, file, format === 'tlc' ? traceBytes(behaviours.model, trace) : writer.text(format, name, { states, steps }));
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
      `[${n},{${this.named(values, (name, value) => `${JSON.stringify(name)}:${json(heap, value)}`).join(',')}}]`;
    const actions = steps.map(({ from, action, to }) => {
      const { name } = action;
      const parameters = shownParameters(action);
      const loc = placeOfAction(action);
      const context = parameters.map((one) => `${JSON.stringify(one.name)}:${json(heap, one.value)}`).join(',');
      const names = JSON.stringify(parameters.map((one) => one.name));
      const more = parameters.length === 0 ? '' : `,"context":{${context}},"parameters":${names}`;
      return `[${state(from)},{"name":${JSON.stringify(name)},"location":${JSON.stringify(place(loc))}${more}},${state(to)}]`;
    });
    const vars = JSON.stringify(this.behaviours.names);
    return `{"counterexample":{"action":[${actions.join(',')}],"state":[${states.map(state).join(',')}]},"vars":${vars}}`;
  }

  private counterexample({ states, steps }: Shown): string {
    const { heap } = this.model;
    const state = ({ n, values }: Numbered): string => `<<${n}, ${this.record(values)}>>`;
    const actions = steps.map(({ from, action, to }) => {
      const { name } = action;
      const parameters = shownParameters(action);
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
    return this.behaviours.names.map((name) => show(name, values[names.indexOf(name)] ?? 0));
  }

  /** A specification whose only behaviour is the trace. */
  private specification(name: string, shown: Shown): string {
    const vars = this.behaviours.names;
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

/** A location with the field names of TLC's trace files. */
function place(loc: ActionInstance['loc']): Place {
  const { line, col, endLine, endCol, module } = spanOf(loc);
  return { beginLine: line, beginColumn: col, endLine, endColumn: endCol, module };
}

/** The gzipped binary format of `-dumpTrace tlc`, which TLC's debugger reads. */
export function traceBytes(model: Model, trace: Trace): Uint8Array {
  const { heap, modelValues } = model;
  const names = trace.variables.map((name) => heap.str(name));
  const value = recordOf(heap, { vars: setOf(heap, names), counterexample: counterexampleOf(model, trace) });
  return gzipSync(toJavaBytes(heap, value, [...modelValues]));
}
