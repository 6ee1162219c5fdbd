/**
 * Makes the URLs of preview images absolute, because most sites that show link previews ignore a
 * relative URL.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { xmlAttribute } from '../../support/index.ts';

/** @throws TlaError `usage` if the URL of the hosted explorer is not absolute */
export function checkHostedUrl(hosted: string | undefined): void {
  if (hosted !== undefined && !URL.canParse(hosted))
    throw usageError(
      `The URL of the hosted explorer must be absolute, not ${JSON.stringify(hosted)}`,
    );
}

/**
 * @param folder a copy of the built explorer
 * @param hosted the URL of the hosted explorer. Without it, nothing changes.
 * @param names the explorer's files, if the folder also contains others
 * @throws TlaError `usage` if that URL is not absolute
 */
export function resolvePreviews(
  folder: string,
  hosted: string | undefined,
  names: readonly string[] = readdirSync(folder),
): void {
  if (hosted === undefined) return;
  checkHostedUrl(hosted);
  const base = /(\/|\.html)$/.test(hosted) ? hosted : `${hosted}/`;
  for (const name of names.filter((file) => /^(index|bug-.+)\.html$/.test(file))) {
    const html = readFileSync(join(folder, name), 'utf8').replace(
      /(<meta property="og:image" content=")(\.\/[^"]*)/,
      (_, tag: string, path: string) => `${tag}${xmlAttribute(new URL(path, base).href)}`,
    );
    writeFileSync(join(folder, name), html);
  }
}
