/**
 * Writes the notice file, with the version and licence of all code of others in `dist/`.
 *
 * The bundlers report the files that they really include, so the list also has indirect
 * dependencies. The program and the explorer are built separately, and in any order. Each build
 * therefore stores its own list in `dist/notices/`, and then writes the file from all stored lists.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'rolldown';
import { withLock } from './lock.ts';

export const NOTICE_FILE = 'THIRD-PARTY-NOTICES.txt';

export interface Notice {
  readonly name: string;
  readonly version: string;
  /** The SPDX expression. */
  readonly licence: string;
  readonly text: string;
}

/** The C code that is compiled into lua.wasm. No bundler sees it, and its package omits it. */
const IN_LUA_WASM = [
  ['Lua', '5.1', 'Copyright (C) 1994-2012 Lua.org, PUC-Rio.'],
  ['Emscripten', 'unknown', 'Copyright (c) 2010-2014 Emscripten authors, see AUTHORS file.'],
  ['musl', 'unknown', 'Copyright (c) 2005-2020 Rich Felker, et al.'],
] as const;

const LICENCE_FILE = /^(licen[cs]e|copying|notice|third-?party)/i;

/** Adds the id of each module that leaves code in the output to `included`. */
export function recordModules(included: Set<string>): Plugin {
  return {
    name: 'record-modules',
    generateBundle(_, files) {
      const modules = Object.values(files).flatMap((file) =>
        file.type === 'chunk' ? Object.entries(file.modules) : [],
      );
      // Vite moves a style sheet's contents into another file.
      for (const [id, { renderedLength }] of modules)
        if (renderedLength > 0 || id.endsWith('.css')) included.add(id);
    },
  };
}

/** The folder of a module's package, or undefined if the module is Lockstep's own. */
function packageFolderOf(root: string, id: string): string | undefined {
  // A bundler's own helper has an id such as "\0rolldown/runtime.js".
  const file = id.startsWith('\0') ? join(root, 'node_modules', id.slice(1)) : id;
  const [folder] = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(file) ?? [];
  // The clone itself may be in a project's node_modules.
  return folder === undefined || join(root, '/').startsWith(join(folder, '/')) ? undefined : folder;
}

function noticesOfPackage(folder: string): readonly Notice[] {
  const manifest: { readonly name: string; readonly version: string; readonly license?: unknown } =
    JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const { name, version, license: licence } = manifest;
  const text = readdirSync(folder)
    .filter((file) => LICENCE_FILE.test(file))
    .sort()
    .map((file) => readFileSync(join(folder, file), 'utf8').replaceAll('\r\n', '\n').trim())
    .join('\n\n');
  if (typeof licence !== 'string' || text === '')
    throw new Error(`${name} is bundled, but ${folder} lacks the name or the text of its licence`);

  const own: Notice = { name, version, licence, text };
  return name === 'wasmoon-lua5.1' ? [own, ...noticesInLuaWasm(own)] : [own];
}

/** These projects use the MIT licence, as the package does, so only the copyright line differs. */
function noticesInLuaWasm(wasmoon: Notice): readonly Notice[] {
  return IN_LUA_WASM.map(([name, version, copyright]) => ({
    name,
    version,
    licence: 'MIT',
    text: [
      `Compiled into lua.wasm by ${wasmoon.name} ${wasmoon.version}.`,
      wasmoon.text.replace(/^Copyright .*/m, copyright),
    ].join('\n\n'),
  }));
}

/** @param included the ids of the bundled modules, and the paths of the copied files */
export function noticesOf(root: string, included: Iterable<string>): readonly Notice[] {
  const folders = new Set([...included].flatMap((id) => packageFolderOf(root, id) ?? []));
  return [...folders].flatMap(noticesOfPackage);
}

export function noticeText(notices: readonly Notice[]): string {
  const texts = new Map(
    notices.map(({ name, version, licence, text }) => [
      `${name}, version ${version} (${licence})`,
      text,
    ]),
  );
  const titles = [...texts.keys()].sort();
  return [
    'This build of Lockstep contains code of the following projects. Their licences follow.\n',
    ...titles.map((title) => `- ${title}`),
    ...titles.map((title) => `\n${'='.repeat(100)}\n${title}\n\n${texts.get(title)}`),
    '',
  ].join('\n');
}

type PartName = 'program' | 'explorer';

/** The path of a part's stored list, relative to the clone. */
export function storedNotices(part: PartName): string {
  return `dist/notices/${part}.json`;
}

/** Replaces one part's entries in the notice file. */
export async function writeNotices(
  root: string,
  part: PartName,
  notices: readonly Notice[],
): Promise<void> {
  const folder = join(root, 'dist/notices');
  // An interrupted build must not leave half of a list, which the other part could not read.
  const replace = (path: string, text: string): void => {
    writeFileSync(join(folder, 'draft'), text);
    renameSync(join(folder, 'draft'), path);
  };

  await withLock(join(root, 'dist/locks/notices'), async () => {
    mkdirSync(folder, { recursive: true });
    replace(join(root, storedNotices(part)), JSON.stringify(notices));
    const all = readdirSync(folder)
      .filter((name) => name.endsWith('.json'))
      .flatMap((name): readonly Notice[] => JSON.parse(readFileSync(join(folder, name), 'utf8')));
    replace(join(root, 'dist', NOTICE_FILE), noticeText(all));
  });
}
