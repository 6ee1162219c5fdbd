/**
 * Compares the loader with a real build. The oracle is TypeScript 7's `tsc`, which shares no code
 * with the loader's compiler, and Node runs its output.
 */
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { readSources, writeCopy } from '../../../../conformance/mutation/code/sources.ts';
import { packageOf } from '../../../../conformance/support/package.ts';
import { PROGRAMS, WHOLE_PROGRAMS } from './programs.ts';
import { below, type Files, observe, project, runNode } from './support.ts';

const TSC = join(packageOf().root, 'node_modules/typescript-7/bin/tsc');

const FORMATS = [
  { type: 'module', module: 'nodenext' },
  { type: 'module', module: 'esnext' },
  { type: 'commonjs', module: 'nodenext' },
  { type: 'commonjs', module: 'commonjs' },
];
const CHOICES: readonly (readonly object[])[] = [
  ['es2016', 'es2020', 'ES2021', 'es2022'].map((target) => ({ target })),
  [{}, {}, { useDefineForClassFields: true }, { useDefineForClassFields: false }],
  [
    {},
    { experimentalDecorators: true },
    { experimentalDecorators: true, emitDecoratorMetadata: true },
  ],
  [{}, { preserveConstEnums: true }, { isolatedModules: true }, { verbatimModuleSyntax: true }],
  [{}, { strict: false }],
];

/** Every choice meets both formats, and the seed decides how the choices meet each other. */
const ROWS = ['module', 'commonjs'].flatMap((type, half) => {
  const shuffles = CHOICES.map((all) => fc.shuffledSubarray([...all], { minLength: all.length }));
  const columns = fc.sample(fc.tuple(...shuffles), 2)[half] ?? [];
  return [0, 1, 2, 3].map((i) => {
    const module = FORMATS.filter((format) => format.type === type)[i % 2]?.module;
    const options: Record<string, unknown> = Object.assign(
      { module },
      ...columns.map((column) => column[i % column.length]),
    );
    // `tsc` rejects `import` in CommonJS with this option.
    if (type === 'commonjs') delete options.verbatimModuleSyntax;
    return { type, options };
  });
});

const DUAL = below('node_modules/dual', {
  'package.json': '{ "exports": { "import": "./index.mjs", "require": "./index.cjs" } }',
  'index.mjs': "export const format = 'imported';",
  'index.cjs': "exports.format = 'required';",
});

/** The options override a base, and only a reference leads to them. */
function configuration({ type, options }: (typeof ROWS)[number]): Files {
  const base = { target: 'es2023', lib: ['es2015'], jsx: 'react', jsxFactory: 'h', noCheck: true };
  return {
    'package.json': JSON.stringify({ type }),
    'tsconfig.json': '{ "files": [], "references": [{ "path": "./app.json" }] }',
    'base.json': JSON.stringify({ compilerOptions: base }),
    'app.json': JSON.stringify({
      extends: './base.json',
      compilerOptions: { ...options, rootDir: 'src', outDir: 'out' },
      include: ['src'],
    }),
  };
}

test("the loader and the copies of `mutate` behave like tsc's output", async ({
  onTestFinished,
}) => {
  const folder = project(DUAL);
  const built: Record<string, string> = {};
  const loaded: Record<string, string> = {};
  const copied: Record<string, string> = {};
  for (const [i, row] of ROWS.entries()) {
    const isIsolated = row.options.isolatedModules || row.options.verbatimModuleSyntax;
    const programs = Object.entries({ ...PROGRAMS, ...(isIsolated ? {} : WHOLE_PROGRAMS) });
    folder.write(below(`${i}`, configuration(row)));
    for (const [name, files] of programs) {
      const title = `${name} with ${JSON.stringify(row)}`;
      const entry = `${i}/src/${name}/main.ts`;
      folder.write(below(`${i}/src/${name}`, files));
      const noEdit = { id: 'none', title: '', file: entry, at: 0, find: '', replace: '' };
      const copy = writeCopy(await readSources(folder.path, { entry }), noEdit);
      onTestFinished(copy.remove);
      built[title] = `./${i}/out/${name}/main.js`;
      loaded[title] = `./${entry}`;
      copied[title] = copy.url;
    }
    expect(runNode(folder, TSC, '-p', `${i}/app.json`)).toEqual({ status: 0, output: '' });
  }

  const expected = observe(folder, 'node', built);
  expect(Object.entries(expected).filter(([, seen]) => /^$|threw/.test(String(seen)))).toEqual([]);
  expect(observe(folder, 'lockstep', loaded), 'compiled').toEqual(expected);
  expect(observe(folder, 'lockstep', loaded), 'cached').toEqual(expected);
  expect(observe(folder, 'lockstep', copied), 'copied').toEqual(expected);
});
