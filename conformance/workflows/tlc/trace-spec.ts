/**
 * Writes `Spec_TTrace_TIME.tla`, a specification whose only behaviour is the counterexample. Users
 * add expressions to it in order to explore the states.
 */

import { mkdirSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { type CfgValue, type Config, parseConfig, type Trace } from '../../checker/index.ts';
import { checkReplaceable, reason, writeWhole } from '../../support/index-node.ts';
import type { TlcRun } from './answer.ts';
import type { Behaviours } from './behaviour.ts';
import { CODE } from './codes.ts';
import type { TlcCommand } from './options.ts';
import { recordText, traceBytes } from './trace-files.ts';

/** The fields of a binary trace, each after its length. */
const BINARY_SIGNATURE = /\0.(counterexample|vars|action|state)/s;

/**
 * By default, `-tool`, `-continue` and a specification that was itself generated from a trace turn
 * the file off.
 */
function isWanted({ spec, forPrograms, goesOn, explains }: TlcCommand): boolean {
  return explains ?? !(forPrograms || goesOn || /_TTrace[^\\/]*$/.test(spec));
}

/**
 * Writes the specification for the first trace that was printed, and the same trace in TLC's binary
 * format.
 */
export function writeTraceSpec({
  io: { cwd },
  command,
  behaviours,
  sources,
  messages,
}: TlcRun): void {
  const { spec, recover, hasBinary, explanation = dirname(spec) } = command;
  const trace = behaviours.first;
  const isShort =
    trace === undefined || trace.states.length + (trace.loop === undefined ? 0 : 1) < 2;
  if (isShort || recover !== undefined || !isWanted(command)) return;
  const isNamed = explanation.endsWith('.tla');
  const name = isNamed
    ? basename(explanation, '.tla')
    : `${basename(spec)}_TTrace_${Math.floor(Date.now() / 1000)}`;
  const path = `${isNamed ? dirname(explanation) : explanation}/${name}`;
  const binary = hasBinary ? `${name}.bin` : undefined;
  try {
    if (hasBinary) checkReplaceable(cwd, `${path}.bin`, BINARY_SIGNATURE);
    mkdirSync(resolve(cwd, dirname(path)), { recursive: true });
    if (hasBinary) writeWhole(cwd, `${path}.bin`, traceBytes(behaviours.model, trace));
    writeWhole(
      cwd,
      `${path}.tla`,
      explorationOf(behaviours, trace, parseConfig(sources.config), name, binary),
    );
    messages.say(CODE.explained, `Trace exploration spec path: ${path}.tla`);
  } catch (error) {
    messages.say(
      CODE.notExplained,
      `The specification of the trace cannot be written: ${reason(error)}`,
    );
  }
}

/**
 * @param config the original, whose constants are copied
 * @param name the name of the module
 * @param binary the name of the binary trace file, if one is written
 */
function explorationOf(
  behaviours: Behaviours,
  trace: Trace,
  config: Config,
  name: string,
  binary: string | undefined,
): string {
  const { model } = behaviours;
  const variables = behaviours.names;
  const { heap, module, modelValues } = model;
  const root = module.name;
  const isCycle = trace.loop !== undefined && trace.back !== undefined;
  const declared = [...modelValues].filter((value) => module.lookup(value) === undefined);
  const constants = [...declared, ...(isCycle ? ['_TTraceLassoStart', '_TTraceLassoEnd'] : [])];
  const own = constants.length === 0 ? [] : [`${root}_TEConstants`];
  const around = ['Sequences', 'TLCExt', 'Toolbox', 'Naturals', 'TLC', ...own, root].join(', ');
  const state = (i: number, ...more: readonly string[]): string =>
    [
      ...more,
      ...behaviours
        .fields(trace.states[i]?.values ?? [])
        .map((field) => `${field.name} = (${heap.toText(field.value)})`),
    ]
      .map((part) => `        ${part}`)
      .join('\n        /\\\n');
  const last = trace.states.length - 1;
  let property = `_inv ==\n    ~(\n${state(last, 'TLCGet("level") = Len(_TETrace)')}\n    )`;
  if (isCycle)
    property = `_prop ==\n    ~(([]<>(\n${state(last)}\n    ))/\\([]<>(\n${state(trace.loop)}\n    )))`;
  else if (trace.loop !== undefined) property = `_prop ==\n    ~<>[](\n${state(last)}\n    )`;
  const back = '           \\/ /\\ i = _TTraceLassoEnd\n              /\\ j = _TTraceLassoStart\n';
  const steps = variables
    .map((v) => `        /\\ ${v}  = _TETrace[i].${v}\n        /\\ ${v}' = _TETrace[j].${v}\n`)
    .join('');
  const level =
    'IF TLCGet("level") = _TTraceLassoEnd + 1 THEN _TTraceLassoStart ELSE TLCGet("level")';
  const states = trace.states.map(
    ({ values }) => `    (${recordText(heap, behaviours.fields(values))})`,
  );
  const instance = (of: string, part: string): string =>
    `LET ${root}_${of} == INSTANCE ${root}_${of}\n    IN ${root}_${of}!${part}\n----\n`;
  const written = new Set(config.assignments.map((one) => one.name));
  const given = [
    ...config.assignments.map(
      (one) =>
        `${one.name}${argumentsOf(one.args)} =${within(one.module)} ${configText(one.value)}`,
    ),
    ...config.replacements.map((one) => `${one.name} <-${within(one.module)} ${one.by}`),
    ...[...modelValues]
      .filter((value) => !written.has(value))
      .map((value) => `${value} = ${value}`),
    ...(isCycle
      ? [`_TTraceLassoStart = ${trace.loop + 1}`, `_TTraceLassoEnd = ${trace.states.length}`]
      : []),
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
    '\\* The fields that each state shows, in this order. _TETrace is the whole behaviour, and _TEPosition the number of the state.',
    `---- MODULE ${root}_TEExpression ----\nEXTENDS ${around}\n`,
    `expression ==\n    [\n        ${variables.map((v) => `${v} |-> ${v}`).join('\n        ,')}\n        \\* ,_stateNumber |-> _TEPosition\n    ]\n\n${END}`,
    ...(binary === undefined
      ? []
      : [
          `\\* A long behaviour is read faster from the other file: trace == ToTrace(IODeserialize("${binary}", TRUE).counterexample), with IOUtils and TLCExt.`,
        ]),
    `---- MODULE ${root}_TETrace ----\nEXTENDS ${['TLC', ...own, root].join(', ')}\n\ntrace ==\n    <<\n${states.join(',\n')}\n    >>\n\n${END}`,
    ...(own.length === 0
      ? []
      : [
          `---- MODULE ${root}_TEConstants ----\nEXTENDS ${root}\n\nCONSTANTS ${constants.join(', ')}\n\n${END}`,
        ]),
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
