import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { type CodeSplittingGroup, type Plugin, rolldown } from 'rolldown';
import { isolatedDeclarationSync } from 'rolldown/experimental';
import { recordModules } from './notices.ts';
import { inputFiles, PROGRAM } from './state.mjs';

/** The inputs of the build: the modules, the entry points and the assets. */

export interface Sources {
  /** The text of each module, by its path from the root of the repository. */
  readonly modules: ReadonlyMap<string, string>;
  /** The modules that `package.json` exports. */
  readonly exported: readonly string[];
  /** The modules that are started, as processes or threads. */
  readonly programs: readonly string[];
  /** The files that modules read at run time, each with its path in the package and its source. */
  readonly assets: readonly (readonly [path: string, from: string])[];
  /** The packages that are installed with this one. */
  readonly packages: readonly string[];
}

/**
 * The command without its process. The entry point (`mainModule`) and scripts/doc-commands.ts load
 * it.
 */
const COMMAND = 'conformance/cli/run.ts';

/** Assets that are copied from other packages, so that users need not install those packages. */
const BORROWED: Readonly<Record<string, string>> = {
  'src/node/store/resp/script/lua.wasm': 'node_modules/wasmoon-lua5.1/dist/liblua5.1.wasm',
};

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

export function readSources(root: string): Sources {
  const manifest: Manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const modules = new Map(
    inputFiles(root, PROGRAM)
      .filter((path) => /^(src|conformance)\/.*\.ts$/.test(path))
      .map((path) => [path, readFileSync(join(root, path), 'utf8')]),
  );
  const addressed = [...modules].flatMap(([path, text]) => addressedBy(path, text));
  return {
    modules,
    exported: Object.values(manifest.exports).flatMap((target) =>
      typeof target === 'string' ? [] : [sourceOf(target.default)],
    ),
    programs: [...new Set([COMMAND, ...addressed.filter((path) => path.endsWith('.ts'))])],
    assets: addressed
      .filter((path) => !path.endsWith('.ts'))
      .map((path) => [path, BORROWED[path] ?? path]),
    packages: Object.keys(manifest.dependencies),
  };
}

/** The files that a module references as `new URL('./thread.ts', import.meta.url)`. */
export function addressedBy(path: string, text: string): readonly string[] {
  const named = text.matchAll(/new URL\(\s*'(\.[^']+)',\s*import\.meta\.url,?\s*\)/g);
  return [...named]
    .map(([, name = '']) => posix.join(posix.dirname(path), name))
    .filter((name) => /\.\w+$/.test(name));
}

/** `./dist/src/core/index.js` is made from `src/core/index.ts`. */
function sourceOf(target: string): string {
  return target.replace(/^\.\/dist\//, '').replace(/\.js$/, '.ts');
}

/** A module and its transitive static imports. */
export function loadedWith(
  modules: ReadonlyMap<string, string>,
  path: string,
): ReadonlySet<string> {
  const found = new Set([path]);
  for (const module of found)
    for (const { names, from } of takenBy(modules, module))
      for (const { name } of names) found.add(originOf(modules, from, name));
  return found;
}

/**
 * The module that defines a name. The bundler skips re-exports, so importing from an index file
 * does not load all of its modules.
 */
function originOf(modules: ReadonlyMap<string, string>, module: string, name: string): string {
  for (const { isExport, names, from } of takenBy(modules, module)) {
    const handed = isExport ? names.find((n) => n.as === name) : undefined;
    if (handed !== undefined) return originOf(modules, from, handed.name);
  }
  return module;
}

interface Taken {
  readonly isExport: boolean;
  readonly from: string;
  /** `*` means all names. Type imports are excluded, because they are erased. */
  readonly names: readonly { readonly name: string; readonly as: string }[];
}

/** The imports and re-exports of a module. */
function takenBy(modules: ReadonlyMap<string, string>, module: string): readonly Taken[] {
  const statements = (modules.get(module) ?? '').matchAll(
    /^(import|export) (?!type\b)([^;]*?) from '(\.[^']+)'/gm,
  );
  return [...statements].map(([, word, clause = '', from = '']) => ({
    isExport: word === 'export',
    from: posix.join(posix.dirname(module), from),
    names: (/\{([^}]*)\}/.exec(clause)?.[1] ?? '*')
      .split(',')
      .map((text) => text.trim())
      .filter((text) => text !== '' && !text.startsWith('type '))
      .map((text) => {
        const [name = '', as = name] = text.split(' as ');
        return { name, as };
      }),
  }));
}

/** The type declarations of all modules that the exports reach. */
export function declarations({ modules, exported }: Sources): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const visit = (path: string): void => {
    const name = path.replace(/\.ts$/, '.d.ts');
    if (files.has(name)) return;
    const text = bypassEntryPoints(modules, path, declarationOf(path, modules.get(path)));
    files.set(name, text);

    // An example in a comment may import a file of the user's project.
    const code = text.replace(/^\s*\* .*$/gm, '');
    for (const [, module = ''] of code.matchAll(/(?:from |import\()["'](\.[^"']+\.ts)["']/g))
      visit(posix.join(posix.dirname(path), module));
  };
  exported.forEach(visit);
  return files;
}

/**
 * Imports each name from the module that declares it. A folder's entry point also leads to types
 * that users lack, such as Node's.
 */
function bypassEntryPoints(
  modules: ReadonlyMap<string, string>,
  path: string,
  text: string,
): string {
  const folder = posix.dirname(path);
  const statement =
    /^((?:import|export)(?: type)?) \{ ([^}]*) \} from "(\.[^"]*\/index(?:-node)?\.ts)";$/gm;
  return text.replace(statement, (_, keyword: string, names: string, from: string) => {
    const entry = posix.join(folder, from);
    const lists = [
      ...(modules.get(entry) ?? '').matchAll(/^export (?:type )?\{([^}]*)\} from '(\.[^']+)'/gm),
    ];
    const lines = names.split(', ').map((name) => {
      const listed = new RegExp(`(^|,)\\s*(type )?${name.replace(/^type | as .*/g, '')}\\s*(,|$)`);
      const origin = lists.find(([, list = '']) => listed.test(list))?.[2] ?? posix.basename(entry);
      return `${keyword} { ${name} } from "./${posix.join(posix.dirname(from), origin)}";`;
    });
    return lines.join('\n');
  });
}

/** Needs no other module, because every export has an explicit type. */
function declarationOf(path: string, text: string | undefined): string {
  if (text === undefined)
    throw new Error(`${path} is exported, or imported by what is, and does not exist`);
  const { code, errors } = isolatedDeclarationSync(path, text);
  const [first] = errors;
  if (first !== undefined) throw new Error(`${path}: ${first.message}\n${first.codeframe ?? ''}`);
  return code;
}

/** All entry points are bundled in one build, so that no module is duplicated. */

/** The variable that holds the URL of `dist/`. */
const DIST = '__dist';
/** The module with rolldown's own helpers. */
const HELPERS = /rolldown\/runtime/;

/** jsonc-parser's main file loads its other files in a way that no bundler can follow. */
const RESOLVE = { alias: { 'jsonc-parser': 'jsonc-parser/lib/esm/main.js' } };

/**
 * Keeps each module's `import.meta.url` at its unbundled value, so that relative paths to threads,
 * styles and package.json still work.
 * @param isGiven whether the loader supplies the URL of `dist/`
 */
export function ownAddresses(root: string, isGiven = false): Plugin {
  const asking = new Set<string>();
  return {
    name: 'own-addresses',
    transform: {
      filter: { code: 'import.meta.url', id: { exclude: HELPERS } },
      handler(code, id) {
        asking.add(id);
        const path = relative(root, id).replaceAll('\\', '/').replace(/\.ts$/, '.js');
        return code.replaceAll('import.meta.url', `(${DIST} + '${path}')`);
      },
    },
    intro({ fileName, moduleIds }) {
      if (isGiven || !moduleIds.some((id) => asking.has(id))) return '';
      const up = posix.relative(posix.dirname(fileName), '') || '.';
      // A user's CommonJS bundle has no `import.meta.url`. It must still load, because most
      // programs need none of the package's files.
      return `const ${DIST} = new URL('${up}/', import.meta.url ?? 'file:///dev/null/bundle/chunks/').href;`;
    },
  };
}

/**
 * Defines `require` in the files whose CommonJS packages call it. Rolldown would define it among
 * its helpers, which every entry point loads, so that none would run in a browser or in a CommonJS
 * bundle.
 */
const localRequire: Plugin = {
  name: 'local-require',
  transform: {
    filter: { id: HELPERS },
    handler: (code) => code.replace(/import \{ createRequire \} from ['"]node:module['"];/, ''),
  },
  intro({ modules }) {
    const isNeeded = Object.entries(modules).some(
      ([id, { code }]) => id.includes('node_modules') && /\brequire\(/.test(code ?? ''),
    );
    return isNeeded
      ? "import { createRequire as __requireAt } from 'node:module'; const require = __requireAt(import.meta.url);"
      : '';
  },
};

/**
 * The command line, and the modules that read its files and write its reports. They stay out of the
 * chunks that the library loads.
 */
const ofCommandLine = (path: string): boolean =>
  /^conformance\/(cli\/|workflows\/check\/|runner\/project\/|support\/shards)/.test(path) ||
  /^conformance\/runner\/report\/(finding|github|junit|coverage|colors|page|sarif)\.ts$/.test(path);

/**
 * Groups modules into chunks, because loading another file costs as much as compiling many
 * functions. No group imports a later group.
 */
function groupsOf(root: string, modules: ReadonlyMap<string, string>): CodeSplittingGroup[] {
  const [command, check, server] = ['run', 'commands/check', 'commands/node'].map((name) =>
    loadedWith(modules, `conformance/cli/${name}.ts`),
  );
  // What a server shares with `check` counts as basic, so that a server starts without loading the
  // checker.
  const isBasic = (path: string): boolean =>
    command?.has(path) === true || (check?.has(path) === true && server?.has(path) === true);
  // These entry points run in a browser, so their modules must not share a file with a module that
  // needs Node.
  const portable = new Set(
    ['index', 'checker/published', 'traces/itf/index'].flatMap((part) => [
      ...loadedWith(modules, `conformance/${part}.ts`),
    ]),
  );
  const groups: Readonly<Record<string, (path: string) => boolean>> = {
    'portable-basics': (path) => isBasic(path) && portable.has(path),
    basics: (path) => isBasic(path) && !ofCommandLine(path),
    // This must precede the groups that import the engine's index, because a group absorbs
    // everything that its modules import.
    engine: (path) => path.startsWith('conformance/checker/'),
    'portable-search': (path) =>
      path.startsWith('conformance/traces/itf/') ||
      (check?.has(path) === true && portable.has(path)),
    command: isBasic,
    search: (path) => check?.has(path) === true && !ofCommandLine(path),
    check: (path) => check?.has(path) === true,
  };
  return Object.entries(groups).map(([name, test], i, { length }) => ({
    name,
    test: (id) => test(relative(root, id).replaceAll('\\', '/')),
    priority: length - i,
  }));
}

/** Reads a file that goes into `dist/` unchanged, and records it for the notice file. */
function copied(path: string, included: Set<string>): Uint8Array {
  included.add(path);
  return readFileSync(path);
}

/**
 * TypeScript's API, unmodified, with the declarations of ECMAScript's library, which it reads from
 * its own folder. As a dependency it would be 24 MB, and its `tsc` could replace the user's.
 */
export function compilerFiles(
  root: string,
  included: Set<string>,
): ReadonlyMap<string, Uint8Array> {
  const read = (path: string): Uint8Array =>
    copied(join(root, 'node_modules/typescript', path), included);
  const libraries = readdirSync(join(root, 'node_modules/typescript/lib')).filter((name) =>
    /^lib\.(es|decorators)/.test(name),
  );
  return new Map([
    ['typescript/typescript.cjs', read('lib/typescript.js')],
    ...libraries.map((name) => [`typescript/${name}`, read(`lib/${name}`)] as const),
  ]);
}

/**
 * The files of `dist/`, by their names there.
 * @param included receives the sources of those files, for the notice file
 */
export async function bundle(
  root: string,
  { modules, exported, programs, assets, packages }: Sources,
  included: Set<string> = new Set(),
): Promise<ReadonlyMap<string, string | Uint8Array>> {
  const build = await rolldown({
    cwd: root,
    input: Object.fromEntries(
      [...new Set([...exported, ...programs])].map((path) => [
        path.replace(/\.ts$/, ''),
        join(root, path),
      ]),
    ),
    platform: 'node',
    resolve: RESOLVE,
    // Runtime dependencies stay external. The other packages are bundled, because every command
    // loads them, and separate files would take twice as long.
    external: [...packages],
    plugins: [ownAddresses(root), localRequire, recordModules(included)],
    // The checker compiles specifications to functions at run time.
    checks: { eval: false },
  });
  const { output } = await build.generate({
    format: 'esm',
    polyfillRequire: false,
    // Node reads every chunk at each start, and these comments would be a fifth of the text.
    comments: { jsdoc: false },
    entryFileNames: '[name].js',
    chunkFileNames: 'chunks/[name].js',
    codeSplitting: { groups: groupsOf(root, modules) },
  });
  await build.close();
  return new Map([
    ...output.map(
      (file) => [file.fileName, file.type === 'chunk' ? file.code : file.source] as const,
    ),
    ...assets.map(([path, from]) => [path, copied(join(root, from), included)] as const),
  ]);
}

/**
 * The entry point as one file, because each further module delays every command. It shares only
 * plain data with the other files.
 */
export async function mainModule(root: string, included: Set<string> = new Set()): Promise<string> {
  const build = await rolldown({
    cwd: root,
    input: { 'conformance/cli/main': join(root, 'conformance/cli/main.ts') },
    platform: 'node',
    plugins: [
      {
        name: 'command-apart',
        resolveId: (source) =>
          source === './run.ts' ? { id: './run.js', external: 'absolute' } : undefined,
      },
      ownAddresses(root),
      recordModules(included),
    ],
    makeAbsoluteExternalsRelative: false,
  });
  const { output } = await build.generate({ format: 'esm', comments: false });
  await build.close();
  return output[0].code;
}

/**
 * `check` as one script for the main thread (conformance/cli/first-thread.ts), because V8's code
 * cache works only for scripts. If a run needs anything else, the command restarts in a worker
 * thread.
 */

/** `check`, and the modules that it needs to report a violation. */
const OF_CHECK: readonly string[] = ['./commands/check.ts', './check-links.ts'];

/**
 * Makes those imports static, and excludes all other dynamic imports. The bundler would turn the
 * constants of a module that loads later into variables, which V8 reads from memory in the search's
 * inner loops.
 */
const onlyCheck: Plugin = {
  name: 'only-check',
  transform: {
    filter: { code: "import('" },
    handler: (code) =>
      OF_CHECK.reduce((text, path, i) => {
        const call = `import('${path}')`;
        return text.includes(call)
          ? `import * as loaded${i} from '${path}';${text.replaceAll(call, `Promise.resolve(loaded${i})`)}`
          : text;
      }, code),
  },
  resolveId: (source, _, { kind }) =>
    kind === 'dynamic-import' ? { id: source, external: true } : undefined,
};

/** Builds the script, which starts with a hash of its contents. */
export async function smallScript(
  root: string,
  packages: readonly string[],
  included: Set<string>,
): Promise<string> {
  const build = await rolldown({
    cwd: root,
    input: join(root, COMMAND),
    platform: 'node',
    resolve: RESOLVE,
    external: [...packages],
    plugins: [onlyCheck, ownAddresses(root, true), recordModules(included)],
    checks: { eval: false },
  });
  const { output } = await build.generate({
    format: 'cjs',
    codeSplitting: false,
    minify: { compress: false, mangle: true, codegen: { removeWhitespace: true } },
  });
  await build.close();
  // One character outside of Latin-1 would double the size of the whole text in memory.
  const code = output[0].code.replace(
    /[\u0080-\uffff]/g,
    (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  // The script has no such globals, so every command would silently restart in a thread.
  const [missing] = /\b__(?:dirname|filename)\b/.exec(code) ?? [];
  if (missing !== undefined)
    throw new Error(`small.cjs asks for ${missing}: take it from import.meta.url`);
  return `/*${createHash('sha256').update(code).digest('hex').slice(0, 16)}*/${code}`;
}
