/**
 * Reads `manifest.json`, which lies beside a specification and records the counts and sizes of its
 * models.
 */

import { basename, dirname, join, relative, resolve } from 'node:path';
import { orUndefined, TlaError } from '../../checker/index.ts';
import { specFolderOf } from '../../engines/index-node.ts';
import { isFile, isFolder, isRegularFile, readText } from '../../support/index-node.ts';
import { type JsonNode, jsonError, member, parseJson } from '../../traces/index.ts';
import {
  COUNTS,
  configModel,
  type Expected,
  expectedResult,
  type Recorded,
} from './config-model.ts';
import { NEARBY } from './config-module.ts';
import type { Mark } from './expectation.ts';

/**
 * The record of a configuration in a folder's manifest. A broken manifest is ignored, because the
 * record only serves estimates of time.
 */
export function recordOf(
  folder: string,
  config: string,
): { readonly isOk: boolean; readonly distinct: number | undefined } | undefined {
  const model = orUndefined(() => entryIn(manifestOf(folder), resolve(folder, config)));
  return (
    model && { isOk: member(model, 'trace') === undefined, distinct: numberOf(model, 'distinct') }
  );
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
  const root = parsed(text, path);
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

/** The last manifest, because commands look up each of its models in turn. */
let last: { readonly text: string; readonly root: JsonNode } | undefined;

function parsed(text: string, path: string): JsonNode {
  if (last?.text !== text) last = { text, root: parseJson(text, path) };
  return last.root;
}

export type Manifest = JsonNode & { readonly folder: string };

/** @param folder an absolute path */
export function manifestOf(folder: string): Manifest {
  const path = join(folder, 'manifest.json');
  return { ...parsed(readText(folder, path, 'The manifest'), path), folder };
}

function entryIn(manifest: Manifest, config: string): JsonNode | undefined {
  const name = basename(config);
  return itemsOf(manifest, 'models').find((model) => {
    const listed = stringAt(model, 'config') ?? '';
    return listed.endsWith(name) && resolve(manifest.folder, listed) === config;
  });
}

/** The paths of the configurations that a folder's manifest lists. @throws TlaError */
export function listedConfigs(cwd: string, folder: string): readonly string[] {
  const configs = itemsOf(manifestOf(resolve(cwd, folder)), 'models').flatMap(
    (model) => stringAt(model, 'config') ?? [],
  );
  return configs.map((config) => join(folder, config));
}

/**
 * A configuration's entry in the nearest manifest that lists it. A manifest that cannot be parsed
 * may belong to another program. If it lies beside the module, `manifestLibraries` reports it.
 * @throws TlaError `config` if the entry is malformed
 */
export function recordedFor(cwd: string, config: string): Recorded | undefined {
  for (const up of NEARBY) {
    const manifest = join(dirname(config), up, 'manifest.json');
    if (!isRegularFile(resolve(cwd, manifest))) continue;
    const entry = orUndefined(() =>
      entryIn(manifestOf(resolve(cwd, dirname(manifest))), resolve(cwd, config)),
    );
    if (entry !== undefined) return recordedIn(entry, manifest);
  }
  return undefined;
}

function recordedIn(entry: JsonNode, manifest: string): Recorded {
  // If these were ignored, a model could pass although it lacks the violation that they state.
  const misplaced = ['module', 'result', 'violates'].find(
    (key) => member(entry, key) !== undefined,
  );
  if (misplaced !== undefined)
    throw new TlaError(
      'config',
      `"${misplaced}" does not belong in ${manifest}; state it in a comment in ${stringAt(entry, 'config')}`,
    );
  const counts = COUNTS.filter((key) => member(entry, key) !== undefined).map((key) => {
    const value = numberOf(entry, key);
    if (value === undefined)
      throw new TlaError(
        'config',
        `"${key}" of ${stringAt(entry, 'config')} in ${manifest} must be a number`,
      );
    return [key, value];
  });
  return { size: stringAt(entry, 'size'), counts: Object.fromEntries(counts) };
}

/** A model of a manifest, completed from the comments in its configuration. */
export interface Entry {
  readonly name: string;
  readonly module: string;
  readonly config: string;
  readonly size: string;
  readonly mark: Mark | undefined;
  readonly expected: Expected | undefined;
  /** The entry as the manifest has it. */
  readonly node: JsonNode;
}

/**
 * The models of a manifest. Entries that lack a required field are skipped.
 * @throws TlaError if a configuration is missing or wrong
 */
export function entriesOf(manifest: Manifest): readonly Entry[] {
  const { folder } = manifest;
  return itemsOf(manifest, 'models').flatMap((node) => {
    const [name, config, size] = ['name', 'config', 'size'].map((key) => stringAt(node, key));
    if (name === undefined || config === undefined || size === undefined) return [];
    const source = {
      path: join(folder, config),
      text: readText(folder, config, 'The configuration'),
    };
    const { spec, expectation, counts, mark } = configModel(
      folder,
      source,
      recordedIn(node, join(folder, 'manifest.json')),
    );
    const module = relative(folder, spec).replace(/\.tla$/, '');
    return [
      {
        name,
        module,
        config,
        size,
        mark,
        expected: expectedResult(source, expectation, counts),
        node,
      },
    ];
  });
}

export function itemsOf(node: JsonNode, key: string): readonly JsonNode[] {
  const found = member(node, key);
  return found?.kind === 'array' ? found.items : [];
}

export function stringAt(node: JsonNode, key: string): string | undefined {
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
