/**
 * Reads Apalache's trace formats other than ITF: `violation.tla`, and `violation.json` in its
 * intermediate representation. Neither format names the actions.
 */

import type { Source } from '../checker/index.ts';
import { type JsonNode, parseJson, required } from './itf/json.ts';
import { jsonError, refuse } from './itf/scanner.ts';
import { isAuxiliary } from './itf/trace.ts';
import { plainOfText } from './plain-text.ts';
import { printedState } from './tlc-text.ts';
import {
  type Decoding,
  type OpenTrace,
  openStates,
  splitAtFirstStates,
  type WrittenState,
} from './trace.ts';
import { apalacheCall, decodeTla, type TlaNode, textOfNode, ValueReader } from './value.ts';

const apalacheText: Decoding<TlaNode> = {
  forModel: (source, { heap, modelValues }) => ({
    value: (node) => decodeTla({ heap, modelValues, source, quotesModelValues: true }, node),
  }),
  plain: plainOfText,
};

/**
 * Apalache lists the constants of `--cinit` in every state, like variables. Any name whose value
 * never changes may therefore be a constant.
 */
export function openApalacheStates(
  source: Source,
  states: readonly WrittenState<TlaNode>[],
): OpenTrace {
  const extras = [...(states[0]?.values ?? [])].flatMap(([name, first]) => {
    const text = textOfNode(first);
    return isAuxiliary(name) ||
      states.every(({ values }) => textOfNode(values.get(name) ?? first) === text)
      ? [name]
      : [];
  });
  const unnamed = states.map((state) => ({ ...state, action: undefined }));
  return openStates(source, unnamed, undefined, apalacheText, extras);
}

export const APALACHE_MODULE: RegExp =
  /^-{4,} MODULE counterexample -{4,}\s+EXTENDS .*\s+\(\* Constant initialization state/m;

/** @throws TlaError `usage` */
export function openApalacheModules(source: Source): readonly OpenTrace[] {
  const { path, text } = source;
  if (!/^====/m.test(text.slice(text.lastIndexOf('\nState'))))
    throw jsonError(path, text, text.length, 'the module has no end; it may be truncated');
  const states = [...text.matchAll(/^State(\d+) ==/gm)].map((found): WrittenState<TlaNode> => {
    const reader = new ValueReader(source, found.index + found[0].length);
    const values = printedState(reader);
    if (reader.match(/\(\*|State\d|InvariantViolation|====/y) === undefined)
      reader.expected('the end of the state');
    return { at: found.index, index: Number(found[1]), action: undefined, values };
  });
  return splitAtFirstStates(states).map((behaviour) => openApalacheStates(source, behaviour));
}

/**
 * Recognizes a trace by its module name, because Apalache also writes whole specifications in this
 * format.
 */
export const APALACHE_JSON: RegExp = /"name":\s*"counterexample"/;

/** @throws TlaError `usage` */
export function openApalacheJson(source: Source): OpenTrace {
  const modules = requiredList(source, parseJson(source.text, source.path), 'modules');
  const declarations = modules.flatMap((module) => requiredList(source, module, 'declarations'));
  const states = declarations.flatMap((declaration): readonly WrittenState<TlaNode>[] => {
    const number = /^State(\d+)$/.exec(requiredString(source, declaration, 'name'))?.[1];
    if (number === undefined) return [];
    return [
      {
        at: declaration.at,
        index: Number(number),
        action: undefined,
        values: readState(source, required(source, declaration, 'body')),
      },
    ];
  });
  return openApalacheStates(source, states);
}

// These functions read the expressions of Apalache's ADR-005 that a state consists of.

function requiredList(source: Source, node: JsonNode, key: string): readonly JsonNode[] {
  const found = required(source, node, key);
  return found.kind === 'array' ? found.items : refuse(source, found, `"${key}" must be an array`);
}

function requiredString(source: Source, node: JsonNode, key: string): string {
  const found = required(source, node, key);
  return found.kind === 'string' ? found.value : refuse(source, found, `"${key}" must be a string`);
}

function readState(source: Source, body: JsonNode): ReadonlyMap<string, TlaNode> {
  const equations =
    requiredString(source, body, 'oper') === 'AND' ? requiredList(source, body, 'args') : [body];
  return new Map(
    equations.map((equation) => {
      const [name, value] = requiredList(source, equation, 'args');
      if (
        requiredString(source, equation, 'oper') !== 'EQ' ||
        name === undefined ||
        value === undefined
      )
        return refuse(source, equation, 'a state must consist of equations');
      return [requiredString(source, name, 'name'), readValue(source, value)];
    }),
  );
}

function readValue(source: Source, node: JsonNode): TlaNode {
  if (requiredString(source, node, 'kind') === 'ValEx')
    return readLiteral(source, required(source, required(source, node, 'value'), 'value'));
  const { at } = node;
  const operator = requiredString(source, node, 'oper');
  const items = requiredList(source, node, 'args').map((item) => readValue(source, item));
  if (operator === 'SET_ENUM') return { k: 'set', at, items };
  if (operator === 'TUPLE') return { k: 'tuple', at, items };
  if (operator === 'RECORD') return { k: 'record', at, fields: readFields(source, node, items) };
  return (
    apalacheCall(at, operator.replace(/^\w+!/, ''), items) ??
    refuse(source, node, `${operator} does not give a value that can be read`)
  );
}

/** The items alternate between field names and values. */
function readFields(
  source: Source,
  record: JsonNode,
  items: readonly TlaNode[],
): ReadonlyMap<string, TlaNode> {
  const fields = new Map<string, TlaNode>();
  for (let i = 0; i < items.length; i += 2) {
    const name = items[i];
    const value = items[i + 1];
    if (name?.k !== 'str' || value === undefined)
      return refuse(source, record, 'a record must consist of names and values');
    fields.set(name.value, value);
  }
  return fields;
}

function readLiteral(source: Source, node: JsonNode): TlaNode {
  const { at } = node;
  if (node.kind === 'string') return { k: 'str', at, value: node.value };
  if (node.kind === 'boolean') return { k: 'bool', at, value: node.value };
  return {
    k: 'int',
    at,
    text: node.kind === 'number' ? node.text : requiredString(source, node, 'bigInt'),
  };
}
