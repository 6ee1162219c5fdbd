/** Finds the name that a misspelled name probably means. */

/** Returns the most similar name, or undefined if none is similar enough. */
export function nearest(name: string, names: readonly string[]): string | undefined {
  const wanted = name.toLowerCase();
  const [best] = names
    .map((candidate) => ({ candidate, edits: distance(wanted, candidate.toLowerCase()) }))
    .filter(
      ({ candidate, edits }) =>
        edits < name.length &&
        edits <= Math.max(1, Math.floor(Math.max(name.length, candidate.length) / 3)),
    )
    .sort((a, b) => a.edits - b.edits);
  return best?.candidate;
}

/**
 * The edit distance: the number of insertions, deletions, substitutions and swaps of adjacent
 * letters.
 */
function distance(a: string, b: string): number {
  let before: readonly number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1];
      const least = Math.min(
        (last[j] ?? 0) + 1,
        (row[j - 1] ?? 0) + 1,
        (last[j - 1] ?? 0) + (same ? 0 : 1),
      );
      const exchanged = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      row.push(exchanged ? Math.min(least, (before[j - 2] ?? 0) + 1) : least);
    }
    [before, last] = [last, row];
  }
  return last[b.length] ?? 0;
}

/** Symbols such as `<=` get no suggestion, because a similar symbol means something else. */
export function spellingHint(name: string, names: readonly string[]): string | undefined {
  const near = /\w/.test(name)
    ? nearest(
        name,
        names.filter((other) => other !== name),
      )
    : undefined;
  return near === undefined ? undefined : `Did you mean ${near}?`;
}
