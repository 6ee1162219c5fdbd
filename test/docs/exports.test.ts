/**
 * Every export is a promise to users, so exports.txt lists them all. To add one, write it there and
 * describe it in the manual.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { allExports, ENTRY_POINTS } from './exports.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const page = read('../../docs/reference/api.md');
const exported = allExports();
const values = exported.filter(({ isValue, name }) => isValue && !name.includes('.'));

test('the package exports exactly the names in exports.txt', () => {
  const listed = read('exports.txt')
    .split('\n\n')
    .flatMap((paragraph) => {
      const [entry, ...names] = paragraph.trim().split(/\s+/);
      return names.map((name) => `${entry} ${name}`);
    });
  expect(exported.map(({ entry, name }) => `${entry} ${name}`).sort()).toEqual(listed.sort());
});

test("the API page's table has every entry point, and only names that it exports", () => {
  const rows = [...page.matchAll(/^\| `(.*?)` \|.*\|(.*)\|$/gm)];
  const listed = rows.flatMap(([, entry, names = '']) =>
    [...names.matchAll(/`(\w+)`/g)].map(([, name]) => `${entry} ${name}`),
  );
  expect(rows.map(([, entry]) => entry).sort()).toEqual([...ENTRY_POINTS.keys()].sort());
  expect(values.map(({ entry, name }) => `${entry} ${name}`)).toEqual(
    expect.arrayContaining(listed),
  );
});

test('the manual names every exported value', () => {
  const manual = page + read('../../docs/library.md');
  const lacking = values.filter(({ name }) => !manual.includes(`\`${name}\``));
  expect(lacking.map(({ entry, name }) => `${entry} ${name}`)).toEqual([]);
});

test('every exported function, constant and class has a description', () => {
  const lacking = values.filter(
    ({ name, description }) => name !== 'actions' && description === '',
  );
  expect(lacking.map(({ entry, name }) => `${entry} ${name}`)).toEqual([]);
});
