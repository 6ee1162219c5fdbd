/** Prepares the source lines that a review shows. Nothing here affects a verdict. */
import { diffArrays } from 'diff';

export const indentOf = (line: string): number => line.search(/\S|$/);

/** Removes blank lines, trailing spaces and the indentation that all lines share. */
export function excerptOf(lines: readonly string[]): readonly string[] {
  const filled = lines.map((line) => line.trimEnd()).filter((line) => line !== '');
  const shared = filled.reduce(
    (least, line) => Math.min(least, indentOf(line)),
    Number.POSITIVE_INFINITY,
  );
  return filled.map((line) => line.slice(shared));
}

/** Versions that differ in more lines are shown whole, which bounds the time for a huge file. */
const MAX_EDITS = 1000;

/**
 * Merges two versions. Each line starts with `-` if it was removed, `+` if it was added, and a
 * space otherwise.
 */
export function diffOf(before: readonly string[], after: readonly string[]): readonly string[] {
  const changes = diffArrays([...before], [...after], { maxEditLength: MAX_EDITS });
  if (changes === undefined) return [...marked('-', before), ...marked('+', after)];
  return changes.flatMap(({ added, removed, value }) =>
    marked(added ? '+' : removed ? '-' : ' ', value),
  );
}

function marked(mark: string, lines: readonly string[]): readonly string[] {
  return lines.map((line) => `${mark} ${line}`);
}
