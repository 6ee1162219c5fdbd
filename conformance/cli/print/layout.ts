/** Lays out text for a terminal. */
import { stripVTControlCharacters } from 'node:util';

/** A paragraph whose lines are broken between words. @param columns undefined: it stays on one line */
export function paragraph(text: string, columns: number | undefined): string {
  if (columns === undefined) return text;
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    const longer = line === '' ? word : `${line} ${word}`;
    if (line !== '' && stripVTControlCharacters(longer).length > columns) {
      lines.push(line);
      line = word;
    } else line = longer;
  }
  return [...lines, line].join('\n');
}

/** How wide paragraphs are: where nobody reads them, a line is a line. */
export function readingWidth({ isRead, columns }: { readonly isRead?: boolean; readonly columns: number }): number | undefined {
  return isRead === true ? columns : undefined;
}
