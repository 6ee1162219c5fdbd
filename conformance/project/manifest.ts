/** Reads `manifest.json`, which lies beside a specification and records the results of its models. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { specFolderOf } from '../engines/config-files.ts';
import { isFile, isFolder } from '../engines/files.ts';
import { readText, readTextFile } from '../engines/read.ts';
import { type JsonNode, jsonError, parseJson } from '../itf/json.ts';

/** @param config the path of the configuration @returns undefined where nothing is recorded of a whole search */
export function recordedStates(cwd: string, config: string): number | undefined {
  const folder = specFolderOf(resolve(cwd, config));
  const path = join(folder, 'manifest.json');
  if (!existsSync(path)) return undefined;
  try {
    const found: { readonly models?: readonly { readonly [K in 'config' | 'result' | 'distinct']?: unknown }[] } = JSON.parse(
      readTextFile(path),
    );
    const model = found.models?.find((m) => typeof m.config === 'string' && join(folder, m.config) === resolve(cwd, config));
    return model?.result === 'ok' && typeof model.distinct === 'number' ? model.distinct : undefined;
  } catch {
    // Only how long it takes is not said then.
    return undefined;
  }
}

/** The folders that the `manifest.json` of the specification's folder names under "library". @throws TlaError `usage` */
export function manifestLibraries(cwd: string, folder: string): readonly string[] {
  const path = join(folder, 'manifest.json');
  if (!isFile(cwd, path)) return [];
  const text = readText(cwd, path, 'The manifest');
  const root = parseJson(text, path);
  const library = root.kind === 'object' ? root.entries.get('library') : undefined;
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
