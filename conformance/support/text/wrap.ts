/** Wraps words and other items into rows of a given width. */

/** Splits items into rows, each of which takes as many items as fit, and at least one. */
export function filled<T>(
  items: readonly T[],
  widthOf: (item: T) => number,
  room: number,
): readonly (readonly T[])[] {
  const rows: T[][] = [];
  let used = 0;
  for (const item of items) {
    if (rows.length === 0 || used + widthOf(item) > room) {
      rows.push([]);
      used = 0;
    }
    rows.at(-1)?.push(item);
    used += widthOf(item);
  }
  return rows;
}

/** Wraps between words. A word that is too long, such as a path, gets a line of its own. */
export function wrapWords(
  text: string,
  columns: number,
  widthOf: (word: string) => number = (word) => word.length,
): readonly string[] {
  const rows = filled(text.split(' '), (word) => widthOf(word) + 1, columns + 1);
  return rows.map((words) => words.join(' ').replace(/^ +/, ''));
}
