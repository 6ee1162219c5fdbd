/** Writes the explorer to a folder, as a static site. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { hostedExplorer } from '../../runner/index-node.ts';
import {
  checkReplaceable,
  isOwnFile,
  isRegularFile,
  makeFolder,
  outputNames,
  readText,
  writeWhole,
} from '../../support/index-node.ts';
import { SUBJECT_FILE } from './links.ts';
import { checkHostedUrl, resolvePreviews } from './previews.ts';
import type { Made } from './serve.ts';

const INDEX = 'index.html';

function signatureOf(path: string): RegExp {
  if (path.endsWith('.html')) return /<noscript>The explorer runs the specification in this page/;
  if (path.endsWith('.json'))
    return /^\{("kind":"(spec|logs)"|("url":"[^"]*",?)?(\}$|"opened":\{"title":))/;
  if (path.endsWith('.json.gz')) return /^\{"(spec|src|conformance)\//;
  // An image shows no author, so only its format and the index beside it identify it.
  if (path.endsWith('.png')) return /^.PNG/;
  // The name of a script or a style sheet contains the hash of its content.
  return /^/;
}

/** @throws TlaError `usage` unless the folder is new, is empty, or contains an earlier site */
export function checkSite(cwd: string, out: string): void {
  checkHostedUrl(hostedExplorer(cwd));
  const names = outputNames(cwd, out);
  const index = join(out, INDEX);
  checkReplaceable(cwd, index, signatureOf(INDEX));
  const isSite = names.includes(INDEX) && readText(cwd, index, 'The page') !== '';
  if (!isSite && names.some((name) => name !== INDEX))
    throw usageError(`${out} has other files; name an empty folder with --out`);
}

/**
 * Checks all files before it writes the first. The subject of an earlier site does not stay.
 * @param out a folder that has passed `checkSite`
 * @param page the folder of the built explorer
 * @throws TlaError `usage`
 */
export function writeSite(cwd: string, out: string, page: string, made: Made): void {
  // The index comes first, so that the next run recognises a partly written site.
  const built = new Set([INDEX, ...readdirSync(page, { recursive: true, encoding: 'utf8' })]);
  const files = [
    ...[...built]
      .filter((name) => isRegularFile(join(page, name)))
      .map((name) => ({ path: join(out, name), content: readFileSync(join(page, name)) })),
    ...[...made].map(([name, make]) => ({ path: join(out, name), content: make() })),
  ];
  for (const { path } of files) checkReplaceable(cwd, path, signatureOf(path));
  for (const { path, content } of files) {
    makeFolder(cwd, dirname(path));
    writeWhole(cwd, path, content);
  }
  const subject = resolve(cwd, out, SUBJECT_FILE);
  if (!made.has(`/${SUBJECT_FILE}`) && isOwnFile(subject, signatureOf(subject))) rmSync(subject);
  resolvePreviews(resolve(cwd, out), hostedExplorer(cwd), [...built]);
}
