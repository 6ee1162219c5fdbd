/**
 * library-promises.txt lists the promises of docs/library.md with their tests. An entry has quotes,
 * which begin with `> ` and omit link targets and bold marks, and then titles of tests, or
 * `no promise: REASON`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const plain = (text: string): string =>
  text
    .replace(/\[([^\][]+)\]\([^)]+\)/g, '$1')
    .replaceAll('**', '')
    .replace(/\s+/g, ' ')
    .trim();

/** The paragraphs, list items and table rows of a page. */
function passagesOf(page: string): readonly string[] {
  const prose = page.replace(/^```[\s\S]*?^```|^#.*|^<!--.*|^\|.*\n\|-.*/gm, '');
  return prose
    .split(/\n\n|\n(?= *(?:-|\d+\.|\|) )/)
    .map(plain)
    .filter(Boolean);
}

function titlesIn(source: string): readonly string[] {
  return [...source.matchAll(/(?:\bit|\btest|\))\(\s*(['"`])(.+?)\1,\s*(?:async )?\(/g)].map(
    ([, , title = '']) => title,
  );
}

function problemsOf(page: string, table: string, titles: readonly string[]): readonly string[] {
  const entries = table
    .trim()
    .split('\n\n')
    .map((entry) => entry.split('\n'));
  const isQuote = (line: string): boolean => line.startsWith('> ');
  const quotes = entries
    .flat()
    .filter(isQuote)
    .map((line) => line.slice(2));
  const tests = entries.flat().filter((line) => !isQuote(line) && !line.startsWith('no promise: '));
  const text = plain(page);
  return [
    ...quotes
      .filter((quote) => text.split(quote).length !== 2)
      .map((quote) => `not exactly once on the page: ${quote}`),
    ...entries
      .filter((lines) => lines.every(isQuote))
      .map(([quote]) => `no test is listed: ${quote}`),
    ...tests.filter((title) => !titles.includes(title)).map((title) => `no such test: ${title}`),
    ...passagesOf(page)
      .filter((passage) => !quotes.some((quote) => passage.includes(quote)))
      .map((passage) => `no entry: ${passage}`),
  ];
}

it('every passage of docs/library.md has an entry in library-promises.txt, and its quotes and tests exist', () => {
  const files = readdirSync(new URL('..', import.meta.url), {
    recursive: true,
    encoding: 'utf8',
  }).filter((file) => file.endsWith('.ts'));
  const titles = files.flatMap((file) => titlesIn(read(`../${file}`)));
  expect(problemsOf(read('../../docs/library.md'), read('library-promises.txt'), titles)).toEqual(
    [],
  );
});

it('the check of promises reports a changed quote, an entry without tests, a skipped test and a new list item', () => {
  const titles = titlesIn("it('runs', () => {}); it.skip('skipped', () => {});");
  expect(
    problemsOf(
      '# Title\n\n- one\n- two\n- three\n',
      '> one\n> gone\nruns\nskipped\n\n> two',
      titles,
    ),
  ).toEqual([
    'not exactly once on the page: gone',
    'no test is listed: > two',
    'no such test: skipped',
    'no entry: - three',
  ]);
});
