/** Gathers what the gate selects from. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bindings } from '../../conformance/bindings/index.ts';
import { titleOf } from '../../conformance/runner/compare/binding.ts';
import { selectWithWide } from '../../conformance/runner/wide/models-node.ts';
import { pageCommands } from '../site/commands.ts';
import { markdownFiles } from '../site/pages.ts';
import { changesSince, headOf } from './checkout.ts';
import type { Repository } from './gate.ts';

/** A wrong marker counts too, because scripts/doc-commands.ts reports it. */
function commandCount(page: string): number {
  const { commands, wrong } = pageCommands(page);
  return commands.filter(({ why }) => why === undefined).length + wrong.length;
}

/** @param lastFullRun a commit */
export function readRepository(
  root: string,
  files: readonly string[],
  lastFullRun: string,
): Repository {
  const pages = markdownFiles(root).map(
    (path) => [path, commandCount(readFileSync(join(root, path), 'utf8'))] as const,
  );
  const models = selectWithWide({ bindings, root }, undefined, 'exhaustive');
  return {
    head: headOf(root),
    files,
    changes: changesSince(root, lastFullRun),
    models: models.map(({ name, binding, wide }) => ({
      name,
      binding: titleOf(binding),
      isWide: wide !== undefined,
    })),
    pages: Object.fromEntries(pages.filter(([, count]) => count > 0)),
  };
}
