/**
 * The manual links to lines of specifications and code. Lines move, so each link quotes its line:
 *
 *     `Definition` [`the quoted text`](path/of/file#L123)
 *
 * The target is the only line of that definition that contains the text. This script updates the
 * line numbers, and reports missing quotations and other broken links. With `--check` it writes
 * nothing. A test makes the same check.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deadLinksOf, markdownFiles } from './site/pages.ts';

const LINK = /`(\w+)` \[`([^`]+)`\]\(([^()#\s]+)#L(\d+)\)/g;

/** Matches the first line of a definition, for each language. */
const DEFINES = {
  tla: /^(\w+)(?:\(.*\))?\s*==(?!=)/,
  ts: /^(?:export )?(?:async |abstract )?(?:function\*?|const|interface|type|class) (\w+)/,
};

/** The target line of a link, or an error message. */
export function lineOf(
  file: string,
  text: string,
  definition: string,
  quoted: string,
): number | string {
  const defines = file.endsWith('.tla') ? DEFINES.tla : DEFINES.ts;
  const lines = text.split('\n');
  const starts = lines.flatMap((line, n) => (defines.test(line) ? [n] : []));
  const at = starts.find((n) => defines.exec(lines[n] ?? '')?.[1] === definition);
  if (at === undefined) return `${file} does not define ${definition}`;
  const end = starts.find((n) => n > at) ?? lines.length;
  // Links never point to comments, and a comment may belong to the next definition.
  const found = lines.flatMap((line, n) =>
    at <= n && n < end && !isComment(line) && line.includes(quoted) ? [n + 1] : [],
  );
  if (found.length === 1 && found[0] !== undefined) return found[0];
  return `${definition} in ${file} has ${found.length === 0 ? 'no' : 'more than one'} line with \`${quoted}\``;
}

function isComment(line: string): boolean {
  return /^\s*(?:\\\*|\/\/|\/\*|\* |\*\/)/.test(line);
}

export interface Relinked {
  /** The document with updated line numbers. */
  readonly text: string;
  readonly links: number;
  /** Links whose quotation was not found, and links to a line that quote nothing. */
  readonly broken: readonly string[];
}

/** Updates the line numbers in one document. `read` takes a path relative to the document. */
export function relink(document: string, read: (path: string) => string | undefined): Relinked {
  const broken: string[] = [];
  let links = 0;
  const text = document.replace(
    LINK,
    (link, definition: string, quoted: string, path: string, number: string) => {
      links += 1;
      const target = read(path);
      // A bar is escaped in a table, because it would end the cell.
      const line =
        target === undefined
          ? `${path} is not there`
          : lineOf(path, target, definition, quoted.replaceAll('\\|', '|'));
      if (typeof line === 'number')
        return link.replace(new RegExp(`#L${number}\\)$`), `#L${line})`);
      broken.push(line);
      return link;
    },
  );
  const others = (document.match(/#L\d+/g)?.length ?? 0) - links;
  if (others > 0)
    broken.push(
      `${others} links to a line quote nothing: write \`Definition\` [\`text\`](path#L1)`,
    );
  return { text, links, broken };
}

/** All documents of the repository. */
export function documents(): readonly string[] {
  const root = fileURLToPath(new URL('..', import.meta.url));
  return markdownFiles(root).map((path) => join(root, path));
}

/** Returns a reader for paths relative to the document. */
export function readFrom(document: string): (path: string) => string | undefined {
  return (path) => {
    const file = join(dirname(document), path);
    return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
  };
}

function main(check: boolean): number {
  let wrong = 0;
  for (const path of documents()) {
    const before = readFileSync(path, 'utf8');
    const { text, links, broken } = relink(before, readFrom(path));
    const stale = text !== before;
    if (stale && !check) writeFileSync(path, text);
    const dead = deadLinksOf(path).map((link) => `${link} leads nowhere`);
    wrong += broken.length + dead.length + (stale && check ? 1 : 0);
    const name = relative(process.cwd(), path);
    console.log(
      `${name}: ${links} links to lines${stale ? (check ? ', some with another number' : ', rewritten') : ''}`,
    );
    for (const why of [...broken, ...dead]) console.log(`  ${why}`);
  }
  return wrong === 0 ? 0 : 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  process.exitCode = main(process.argv.includes('--check'));
