/** Reads `manifest.json`, which lies beside a specification and records the results of its models. */

import { join, resolve } from 'node:path';
import { orUndefined } from '../checker/common/errors.ts';
import { specFolderOf } from '../engines/config-files.ts';
import type { Answer } from '../engines/engine.ts';
import { isFile, isFolder } from '../engines/files.ts';
import { readText } from '../engines/read.ts';
import { type JsonNode, jsonError, parseJson } from '../itf/json.ts';

/** The record of a configuration in a folder's manifest. A broken manifest is ignored, because the record only serves estimates of time. */
export function recordOf(folder: string, config: string): { readonly isOk: boolean; readonly distinct: number | undefined } | undefined {
  const manifest = orUndefined(() => manifestOf(folder));
  const isWanted = (model: JsonNode): boolean => resolve(folder, textOf(model, 'config') ?? '') === resolve(folder, config);
  const model = manifest && itemsOf(manifest, 'models').find(isWanted);
  return model && { isOk: textOf(model, 'result') === 'ok', distinct: numberOf(model, 'distinct') };
}

/** The number of states of a configuration, if its manifest records a complete search. */
export function recordedStates(cwd: string, config: string): number | undefined {
  const path = resolve(cwd, config);
  const record = recordOf(specFolderOf(path), path);
  return record?.isOk === true ? record.distinct : undefined;
}

/** The folders that a manifest lists under "library". @throws TlaError `usage` */
export function manifestLibraries(cwd: string, folder: string): readonly string[] {
  const path = join(folder, 'manifest.json');
  if (!isFile(cwd, path)) return [];
  const text = readText(cwd, path, 'The manifest');
  const root = parseJson(text, path);
  const library = member(root, 'library');
  if (library === undefined) return [];
  const wrong = (node: JsonNode, message: string): never => {
    throw jsonError(path, text, node.at, message);
  };
  if (library.kind !== 'array') return wrong(library, '"library" must be an array of folders');
  return library.items.map((item) => {
    if (item.kind !== 'string') return wrong(item, '"library" must be an array of folders');
    const found = join(folder, item.value);
    return isFolder(cwd, found) ? found : wrong(item, `the library folder ${found} is not there`);
  });
}

/** The last manifest, because `conform` looks up each of its models in turn. */
let last: { readonly text: string; readonly root: JsonNode } | undefined;

export function manifestOf(folder: string): JsonNode {
  const path = join(folder, 'manifest.json');
  const text = readText(folder, path, 'The manifest');
  if (last?.text !== text) last = { text, root: parseJson(text, path) };
  return last.root;
}

interface Entry {
  readonly name: string;
  readonly module: string;
  readonly config: string;
  readonly size: string;
  readonly expected: Expected | undefined;
}

const VERDICTS: readonly Expected['verdict'][] = ['ok', 'assumption', 'deadlock', 'safety', 'liveness'];

/** The models of a manifest. Entries that lack a required field are skipped. */
export function entriesOf(manifest: JsonNode): readonly Entry[] {
  return itemsOf(manifest, 'models').flatMap((node) => {
    const [name, module, config, size] = ['name', 'module', 'config', 'size'].map((key) => textOf(node, key));
    if (name === undefined || module === undefined || config === undefined || size === undefined) return [];
    return [{ name, module, config, size, expected: expectedOf(node) }];
  });
}

function expectedOf(node: JsonNode): Expected | undefined {
  const result = textOf(node, 'result');
  const verdict = VERDICTS.find((known) => known === result);
  if (verdict === undefined) return undefined;
  const property = textOf(node, 'violates');
  const numbers = (['generated', 'distinct', 'depth', 'trace'] as const).flatMap((key) => {
    const value = numberOf(node, key);
    return value === undefined ? [] : [[key, value]];
  });
  return { verdict, ...(property === undefined ? {} : { property }), ...Object.fromEntries(numbers) };
}

export function member(node: JsonNode, key: string): JsonNode | undefined {
  return node.kind === 'object' ? node.entries.get(key) : undefined;
}

export function itemsOf(node: JsonNode, key: string): readonly JsonNode[] {
  const found = member(node, key);
  return found?.kind === 'array' ? found.items : [];
}

export function textOf(node: JsonNode, key: string): string | undefined {
  const found = member(node, key);
  return found?.kind === 'string' ? found.value : undefined;
}

export function textsOf(node: JsonNode, key: string): readonly string[] {
  return itemsOf(node, key).flatMap((item) => (item.kind === 'string' ? [item.value] : []));
}

export function numberOf(node: JsonNode, key: string): number | undefined {
  const found = member(node, key);
  return found?.kind === 'number' ? Number(found.text) : undefined;
}

export function isTrue(node: JsonNode, key: string): boolean {
  const found = member(node, key);
  return found?.kind === 'boolean' && found.value;
}

/** The recorded result of a model. */
export interface Expected {
  readonly verdict: Answer['verdict'];
  readonly property?: string;
  readonly generated?: number;
  readonly distinct?: number;
  readonly depth?: number;
  /** The number of states in the counterexample. */
  readonly trace?: number;
}
