/** Finds the edited files that the code has read as data, and not through an import. */
import { attempt } from '../../support/index.ts';
import { editFingerprint, type Fingerprinted } from './edit-names.ts';
import type { ModelReview } from './job.ts';
import type { Range, Repository } from './repository.ts';
import type { Ready } from './versions.ts';

/** Lockstep reads these files itself. */
const SETTINGS = /(^|\/)[jt]sconfig[^/]*\.json$|\.map$/;

export interface EditedData extends Fingerprinted {
  readonly file: string;
}

/** @returns paths from the root of the repository */
export function editedData(
  repository: Repository,
  range: Range,
  { texts }: Ready,
  models: readonly ModelReview[],
): readonly EditedData[] {
  const read = new Set(models.flatMap(({ dataRead = [], isNew }) => (isNew ? [] : dataRead)));
  if (read.size === 0) return [];

  // The layout of JSON has no meaning.
  const contentOf = (version: string | undefined, file: string): string | undefined =>
    attempt(() => JSON.stringify(JSON.parse(repository.textOf(version, file))));
  const isSameJson = (file: string): boolean => {
    const old = contentOf(range.base, file);
    return old !== undefined && old === contentOf(range.head, file);
  };
  return repository
    .changed(range)
    .filter((file) => read.has(file) && !texts.has(file) && !SETTINGS.test(file))
    .filter((file) => !isSameJson(file))
    .map((file) => {
      // A checkout may convert the ends of lines.
      const texts = [range.base, range.head].map((version) =>
        repository.textOf(version, file).replaceAll('\r\n', '\n'),
      );
      return { file, fingerprint: editFingerprint(...texts) };
    });
}
