/** Checks the manual of an installed package, which has fewer files than the repository. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { anchors, deadLinksOf, slug } from './pages.ts';

/**
 * A page as help texts and messages name it, with an optional heading. The build may escape the
 * quotation marks.
 */
const MENTION = /(?:"([^"\\\n]+)\\?" in )?(?<![\w/])((?:docs|spec)\/[\w/-]+\.md)/g;

function missingPages(root: string, file: string): readonly string[] {
  return [...readFileSync(file, 'utf8').matchAll(MENTION)].flatMap(([, heading, page = '']) => {
    if (!existsSync(join(root, page))) return [page];
    if (
      heading === undefined ||
      anchors(readFileSync(join(root, page), 'utf8')).includes(slug(heading))
    )
      return [];
    return [`"${heading}" in ${page}`];
  });
}

/**
 * The dead links of all Markdown files below a folder, and the missing pages that those files or
 * the built code name.
 */
export function deadReferences(root: string): readonly string[] {
  return readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.(md|[cm]?js)$/.test(entry.name))
    .flatMap(({ parentPath, name }) => {
      const file = join(parentPath, name);
      const dead = new Set([
        ...(name.endsWith('.md') ? deadLinksOf(file) : []),
        ...missingPages(root, file),
      ]);
      return [...dead].map((target) => `${relative(root, file)}: ${target}`);
    })
    .sort();
}
