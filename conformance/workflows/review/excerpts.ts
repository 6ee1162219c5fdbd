/** Prepares the source lines that a review shows. Nothing here affects a verdict. */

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

/**
 * A line is matched only with the next lines of the other version, which bounds the time for a huge
 * file.
 */
const LOOKAHEAD = 50;

/**
 * Merges two versions. Each line starts with `-` if it was removed, `+` if it was added, and a
 * space otherwise.
 */
export function diffOf(before: readonly string[], after: readonly string[]): readonly string[] {
  const lines: string[] = [];
  let i = 0;
  let j = 0;
  while (i < before.length || j < after.length) {
    const [removed, added] = nextMatch(before, after, i, j) ?? [
      before.length - i,
      after.length - j,
    ];
    for (const line of before.slice(i, i + removed)) lines.push(`- ${line}`);
    for (const line of after.slice(j, j + added)) lines.push(`+ ${line}`);
    if (j + added < after.length) lines.push(`  ${after[j + added]}`);
    i += removed + 1;
    j += added + 1;
  }
  return lines;
}

/** The smallest numbers of lines to skip in both versions until two lines are equal. */
function nextMatch(
  before: readonly string[],
  after: readonly string[],
  i: number,
  j: number,
): readonly [number, number] | undefined {
  for (let skipped = 0; skipped <= LOOKAHEAD; skipped++)
    for (let removed = 0; removed <= skipped; removed++)
      if (i + removed < before.length && before[i + removed] === after[j + skipped - removed])
        return [removed, skipped - removed];
  return undefined;
}
