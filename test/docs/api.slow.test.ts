/**
 * Runs the examples of the API page, of docs/examples/api and of the exports' comments in a
 * reader's project.
 */
import { execFile } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Ports } from '../../conformance/clusters/local/nodes.ts';
import { blocksOf, exampleFiles, pageCommands, statedOutput } from '../../scripts/site/commands.ts';
import { compiled } from '../conformance/cli/compile.ts';
import { recordedApalache } from '../conformance/engines/apalache/recorded.ts';
import { allExports, ENTRY_POINTS } from './exports.ts';
import { Project } from './project.ts';

const text = readFileSync(new URL('../../docs/reference/api.md', import.meta.url), 'utf8');
const page = pageCommands(text);
const folder = fileURLToPath(new URL('../../docs/examples/api', import.meta.url));
const values = allExports().filter(({ isValue }) => isValue);

/** Adds the import that a comment's example omits, for the exports that it calls or reads. */
function withImport(entry: string, example: string): string {
  const isUsed = (name: string): boolean =>
    new RegExp(`(?<![\\w.])${name}[(<.]|instanceof ${name}\\b`).test(example);
  const used = values.filter((value) => value.entry === entry && isUsed(value.name));
  return `import { ${used.map(({ name }) => name).join(', ')} } from '${entry}';\n${example}\n`;
}

const onPage = Object.entries(page.files).filter(([file]) => file.endsWith('.ts'));
const inFolder = Object.entries(exampleFiles(folder)).filter(([file]) => file.endsWith('.ts'));
const inComments = values.flatMap(({ entry, name, examples }) =>
  examples.map((example, n): [string, string] => [
    `${basename(entry)}.${name}.${n + 1}.ts`,
    withImport(entry, example),
  ]),
);
const programs = [...onPage, ...inFolder, ...inComments];

const project = new Project();
beforeAll(async () => {
  expect(await project.run(['init', '.', '--example', 'counter'])).toMatchObject({ code: 0 });
  project.install();
  cpSync(folder, project.path, { recursive: true });
  project.write({ ...page.files, ...Object.fromEntries(inComments) });
});
afterAll(() => project.remove());

test('every entry point has an example', () => {
  const missing = [...ENTRY_POINTS.keys()].filter(
    (entry) => !programs.some(([, source]) => source.includes(` from '${entry}';`)),
  );
  expect(missing).toEqual([]);
});

test('the page links to every program in docs/examples/api', () => {
  const linked = new Set(text.match(/(?<=\(\.\.\/examples\/api\/)[^)]+/g));
  expect([...linked].sort()).toEqual(inFolder.map(([file]) => file).sort());
});

test('every program on the page has its own file name, so that it is run', () => {
  const blocks = blocksOf(text).filter(({ language }) => /^[jt]s$/.test(language));
  expect(blocks.map(({ file }) => file)).toEqual(onPage.map(([file]) => file));
});

test('the examples pass a strict type check', () => {
  const { files, complaints } = compiled(project.path);
  expect(complaints).toEqual([]);
  expect(files).toEqual(expect.arrayContaining(programs.map(([file]) => file)));
});

for (const [file, source] of programs) {
  test(`${file} prints its stated output`, async (ctx) => {
    if (source.includes('APALACHE_HOME')) recordedApalache();

    const [port] = await new Ports().any(1);
    project.write({ [file]: source.replaceAll(':7001', `:${port}`) });

    const { stdout } = await promisify(execFile)(process.execPath, ['--import', 'tsx', file], {
      cwd: project.path,
      env: { ...process.env, FORCE_COLOR: '0' },
      signal: ctx.signal,
    });
    expect(stdout.trimEnd()).toBe(statedOutput(source).join('\n'));
  });
}
