/** The pages that only the site has, because they restate other files at length. */
import { optionsPage } from './cli-reference.ts';
import type { Coverage } from './models/features/coverage.ts';
import { folders } from './models/manifest.ts';
import { modelsPage } from './models/page.ts';

/** The text of each page, by the path in the repository that its links start from. */
export async function generatedPages(
  coverage: readonly Coverage[],
): Promise<ReadonlyMap<string, string>> {
  return new Map([
    ['docs/reference/options.md', await optionsPage()],
    ...folders.map((folder) => [`spec/${folder}/models.md`, modelsPage(folder, coverage)] as const),
  ]);
}
