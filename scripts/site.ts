/**
 * Builds the documentation site into dist/site (`npm run docs`), or serves it (`npm run docs dev`).
 * The source pages, the TypeDoc API and the explorer, if built, go first into a folder that
 * VitePress copies unchanged.
 *
 * Without SITE_BASE, the site works under any path. VitePress needs a base path at build time, so
 * it gets a placeholder, and each page computes the real path when it loads.
 */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { resolvePreviews } from '../conformance/explorer/open/previews.ts';
import { hostedExplorer } from '../conformance/runner/project/settings.ts';
import { allCoverage } from './models/features/index.ts';
import { GENERATED, SOURCES, siteBase } from './site/pages.ts';
import { writeSources } from './site/source.ts';
import { generatedPages } from './site-pages.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const docs = `${root}docs`;
const apart = `${root}dist/site-parts/public`;

/** Runs a program in docs/, and exits if it fails. */
function run(program: string, ...argv: readonly string[]): void {
  const { status, error } = spawnSync(program, argv, {
    cwd: docs,
    stdio: 'inherit',
    shell: process.platform === 'win32',
  });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

/**
 * Installs the site's tools if they are missing or outdated. They are not installed with the
 * package (docs/design/build.md).
 */
function install(): void {
  const changed = (path: string): number =>
    statSync(`${docs}/${path}`, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (changed('node_modules/.package-lock.json') < changed('package-lock.json')) run('npm', 'ci');
}

/** The placeholder base path, and the global variable that holds the real path. */
const NOWHERE = '/lockstep-site/';
const ROOT = 'lockstepSite';

/**
 * Makes a page independent of the base path.
 * @param up the relative path from the page to the site's root
 */
function pageAnywhere(html: string, up: string): string {
  // Links need an explicit index.html to work without a server.
  const linked = html.replace(
    /(\s(?:href|src)=")\/lockstep-site\/([^"#?]*)/g,
    (_, head: string, path: string) =>
      path === '' || path.endsWith('/') ? `${head}${up}${path}index.html` : `${head}${up}${path}`,
  );
  const found = `<script>window.${ROOT}=new URL(${JSON.stringify(up)},location.href).pathname</script>`;
  // VitePress navigates without reloading, so its links must be absolute.
  const settled = `<script>if(window.__VP_SITE_DATA__){__VP_SITE_DATA__=JSON.parse(JSON.stringify(__VP_SITE_DATA__).replaceAll(${JSON.stringify(NOWHERE)},${ROOT}));for(const a of document.querySelectorAll('a[href]:not([href^="#"])'))a.href=a.href}</script>`;
  return linked.replace('<head>', `<head>${found}`).replace('</body>', `${settled}</body>`);
}

/** Replaces the placeholder in a script's strings with the real base path at run time. */
function scriptAnywhere(path: string, js: string): string {
  const edits: { readonly at: number; readonly end: number; readonly text: string }[] = [];
  const visit = (node: ts.Node): void => {
    const isTemplate =
      ts.isTemplateHead(node) ||
      ts.isTemplateMiddleOrTemplateTail(node) ||
      ts.isNoSubstitutionTemplateLiteral(node);
    if ((isTemplate || ts.isStringLiteral(node)) && node.text.includes(NOWHERE)) {
      const at = node.getStart();
      const raw = js.slice(at, node.end);
      const text = isTemplate
        ? raw.replaceAll(NOWHERE, `\${${ROOT}}`)
        : `(${node.text
            .split(NOWHERE)
            .map((part) => JSON.stringify(part))
            .join(`+${ROOT}+`)})`;
      edits.push({ at, end: node.end, text });
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(path, js, ts.ScriptTarget.ESNext, true, ts.ScriptKind.JS));
  return edits
    .reverse()
    .reduce((text, { at, end, text: by }) => text.slice(0, at) + by + text.slice(end), js);
}

/** Removes the placeholder from the whole site. */
function anywhere(site: string): void {
  for (const entry of readdirSync(site, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (!entry.isFile() || !/\.(html|js|css)$/.test(path)) continue;
    const text = readFileSync(path, 'utf8');
    const up = `${relative(entry.parentPath, site) || '.'}/`.replaceAll('\\', '/');
    if (!text.includes(NOWHERE)) continue;
    if (path.endsWith('.html')) writeFileSync(path, pageAnywhere(text, up));
    else
      writeFileSync(
        path,
        path.endsWith('.js') ? scriptAnywhere(path, text) : text.replaceAll(NOWHERE, up),
      );
  }
}

async function writeGenerated(): Promise<void> {
  rmSync(join(root, GENERATED), { recursive: true, force: true });
  for (const [path, text] of await generatedPages(await allCoverage())) {
    const file = join(root, GENERATED, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

async function main(command: string): Promise<void> {
  const isAnywhere = command === 'build' && process.env.SITE_BASE === undefined;
  if (isAnywhere) process.env.SITE_BASE = NOWHERE;
  process.env.LOCKSTEP_EXPLORER = hostedExplorer() ?? '';
  const base = siteBase();
  install();
  await writeGenerated();
  rmSync(apart, { recursive: true, force: true });
  mkdirSync(apart, { recursive: true });
  const files = writeSources(root, `${apart}/source`, base, SOURCES);
  console.log(`${files} pages of sources`);
  run(
    'node_modules/.bin/typedoc',
    '--logLevel',
    'Warn',
    '--sourceLinkTemplate',
    `${base}source/{path}.html#L{line}`,
  );
  const explorer = `${root}dist/explorer`;
  if (existsSync(explorer)) {
    cpSync(explorer, `${apart}/explorer`, { recursive: true });
    resolvePreviews(`${apart}/explorer`, hostedExplorer());
  } else console.log('without the explorer: npm run build-explorer makes it');
  run('node_modules/.bin/vitepress', command, '.');
  if (isAnywhere) anywhere(`${root}dist/site`);
}

await main(process.argv[2] ?? 'build');
