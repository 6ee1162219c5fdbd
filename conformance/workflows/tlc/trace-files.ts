/** `-dumpTrace`: writes a counterexample to files in TLC's formats. */

import { basename, dirname, extname } from 'node:path';
import { gzipSync } from 'node:zlib';
import {
  type ActionInstance,
  counterexampleOf,
  type Heap,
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
import type { TraceFormat } from './options.ts';

/** A state with its number, counted from 1. */
interface Numbered {
  readonly n: number;
  readonly fields: ReturnType<Behaviours['fields']>;
}

interface Shown {
  readonly states: readonly Numbered[];
  readonly steps: readonly {
    readonly from: Numbered;
    readonly action: ActionInstance;
    readonly to: Numbered;
  }[];
}

export function writeTrace(
  cwd: string,
  file: string,
  format: TraceFormat,
  trace: Trace,
  behaviours: Behaviours,
): void {
  makeFolder(cwd, dirname(file));
  if (format === 'tlc') return writeWhole(cwd, file, traceBytes(behaviours.model, trace));
  const states = trace.states.map(
    ({ values }, i): Numbered => ({ n: i + 1, fields: behaviours.fields(values) }),
  );
  const steps = states.flatMap((from, i) => {
    const isLast = i === states.length - 1;
    const to = states[isLast ? (trace.loop ?? -1) : i + 1];
    const action = isLast ? behaviours.actionBack(trace) : behaviours.actionAt(trace, i + 1);
    return to === undefined || action === undefined ? [] : [{ from, action, to }];
  });
  writeWhole(
    cwd,
    file,
    fileText(format, basename(file, extname(file)), { states, steps }, behaviours),
  );
}

function fileText(
  format: Exclude<TraceFormat, 'tlc'>,
  name: string,
  shown: Shown,
  behaviours: Behaviours,
): string {
  const { names, model } = behaviours;
  const { heap } = model;
  const module = (...blocks: readonly string[]): string =>
    `---- MODULE ${name} ----\n${blocks.join('\n\n')}\n\n====`;
  const trace = (): string =>
    `Trace == \n\t${TLA.tuple(shown.states.map(({ fields }) => recordText(heap, fields)))}`;
  switch (format) {
    case 'json':
      return `{"counterexample":${counterexampleText(heap, shown, JSON_NOTATION)},"vars":${JSON.stringify(names)}}`;
    case 'tla':
      return module(
        'LOCAL INSTANCE TLC',
        `CounterExample == \n\t${counterexampleText(heap, shown, TLA)}`,
      );
    case 'tlcplain':
      return module('LOCAL INSTANCE TLC', trace());
    case 'tlctespec':
      return module(
        `EXTENDS ${model.module.name}`,
        'LOCAL INSTANCE TLC',
        trace(),
        ...specification(names),
      );
    case 'tlcaction': {
      const taken = shown.steps.map(
        ({ action }, i) => `\n\\/ ${i + 1} = _idx /\\ ${behaviours.signature(action)}`,
      );
      const constraint = '_actionConstraint ==\n_next(LET T == INSTANCE TLC IN T!TLCGet("level"))';
      return module(
        `EXTENDS ${model.module.name}`,
        `_length == ${taken.length}`,
        `_next(_idx) ==${taken.join('')}`,
        constraint,
      );
    }
    case 'dot':
      return dotText(heap, shown);
  }
}

/** A counterexample has the same structure in TLA+ and in JSON. */
interface Notation {
  value(heap: Heap, value: number): string;
  tuple(items: readonly string[]): string;
  set(items: readonly string[]): string;
  record(fields: readonly (readonly [name: string, text: string | number])[]): string;
}

const TLA: Notation = {
  value: (heap, value) => heap.toText(value),
  tuple: (items) => `<<${items.join(', ')}>>`,
  set: (items) => `{${items.join(', ')}}`,
  record: (fields) => `[${fields.map(([name, text]) => `${name} |-> ${text}`).join(', ')}]`,
};

const JSON_NOTATION: Notation = {
  value: json,
  tuple: (items) => `[${items.join(',')}]`,
  set: (items) => `[${items.join(',')}]`,
  record: (fields) =>
    `{${fields.map(([name, text]) => `${JSON.stringify(name)}:${text}`).join(',')}}`,
};

export function recordText(
  heap: Heap,
  fields: Numbered['fields'],
  notation: Notation = TLA,
): string {
  return notation.record(fields.map(({ name, value }) => [name, notation.value(heap, value)]));
}

function counterexampleText(heap: Heap, { states, steps }: Shown, notation: Notation): string {
  const { tuple, set } = notation;
  const record = (fields: Readonly<Record<string, string | number>>): string =>
    notation.record(Object.entries(fields));
  const state = ({ n, fields }: Numbered): string =>
    tuple([String(n), recordText(heap, fields, notation)]);
  const actions = steps.map(({ from, action, to }) => {
    const { line, col, endLine, endCol, module } = spanOf(placeOfAction(action));
    const location = record({
      beginLine: line,
      beginColumn: col,
      endLine,
      endColumn: endCol,
      module: JSON.stringify(module),
    });
    const parameters = shownParameters(action);
    const names = tuple(parameters.map(({ name }) => JSON.stringify(name)));
    const more = parameters.length > 0 && {
      context: recordText(heap, parameters, notation),
      parameters: names,
    };
    return tuple([
      state(from),
      record({ name: JSON.stringify(action.name), location, ...more }),
      state(to),
    ]);
  });
  return record({ action: set(actions), state: set(states.map(state)) });
}

/** The definitions of a specification whose only behaviour is `Trace`. */
function specification(variables: readonly string[]): readonly string[] {
  const equal = (prime: string, index: string): string =>
    variables.map((v) => `\n/\\ ${v}${prime} = Trace[${index}].${v}`).join('');
  return [
    `_init ==${equal('', '1')}`,
    `_next ==\n\\E i,j \\in DOMAIN Trace:\n/\\ i = TLCGet("level")\n/\\ j = i + 1${equal('', 'i')}${equal("'", 'j')}`,
    `_terminating ==\n\tUNCHANGED ${TLA.tuple(variables)}`,
    `_spec == \n\t_init /\\ [][_next \\/ _terminating]_${TLA.tuple(variables)}`,
  ];
}

function dotText(heap: Heap, { states, steps }: Shown): string {
  const line = ({ value }: Numbered['fields'][number]): string =>
    `${heap.toText(value).replaceAll('"', '\\"')}\\n`;
  const nodes = states.map(
    ({ n, fields }) => `${n}[label="${fields.map(line).reverse().join('')}"];`,
  );
  const edges = steps.map(({ from, action, to }) => `${from.n}->${to.n}[label="${action.name}"];`);
  return `digraph MyGraph {${nodes.join('')}${edges.join('')}}`;
}

/** The gzipped binary format of `-dumpTrace tlc`, which TLC's debugger reads. */
export function traceBytes(model: Model, trace: Trace): Uint8Array {
  const { heap, modelValues } = model;
  const names = trace.variables.map((name) => heap.str(name));
  const value = recordOf(heap, {
    vars: setOf(heap, names),
    counterexample: counterexampleOf(model, trace),
  });
  return gzipSync(toJavaBytes(heap, value, [...modelValues]));
}
