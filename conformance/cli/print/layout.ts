/** Lays out text for a terminal. */
import { stripVTControlCharacters } from 'node:util';

/** Wraps a paragraph between words. @param columns undefined leaves it on one line */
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

/** The width at which to wrap paragraphs. Output that does not go to a terminal is not wrapped. */
export function readingWidth({ isRead, columns }: { readonly isRead?: boolean; readonly columns: number }): number | undefined {
  return isRead === true ? columns : undefined;
}
