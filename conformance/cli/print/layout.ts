/** Lays out text for a terminal. */
import { stripVTControlCharacters } from 'node:util';
import { oneLine, terminalText, wrapWords } from '../../support/index.ts';

/** Wraps a paragraph between words. @param columns undefined leaves it on one line */
export function paragraph(text: string, columns: number | undefined): string {
  if (columns === undefined) return text;
  return wrapWords(text, columns, (word) => stripVTControlCharacters(word).length).join('\n');
}

/** Characters that take two columns: East Asian scripts and emoji. */
const WIDE =
  /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}\uff01-\uff60]/gu;

/**
 * Whether a line fits without wrapping. The last column stays free, because some terminals wrap as
 * soon as it is filled.
 */
export function fits(line: string, columns: number): boolean {
  return line.replace(WIDE, '  ').length < columns;
}

/**
 * Shortens a line of parts, such as `a · b · c`, by leaving out whole parts from the right. The
 * last part, usually the elapsed time, goes last.
 */
export function fitted(text: string, columns: number): string {
  const [first = '', ...others] = terminalText(oneLine(text)).split(' · ');
  if (!fits(first, columns)) {
    const characters = [...first].slice(0, columns);
    while (characters.length > 0 && !fits(`${characters.join('')}…`, columns)) characters.pop();
    return `${characters.join('')}…`;
  }
  const last = others.splice(-1).filter((part) => fits(`${first} · ${part}`, columns));
  while (!fits([first, ...others, ...last].join(' · '), columns)) others.pop();
  return [first, ...others, ...last].join(' · ');
}
