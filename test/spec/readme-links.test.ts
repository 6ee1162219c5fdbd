/**
 * Checks that links in the manual point to the lines that they quote.
 * `npm run generate readme-links` repairs them.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { documents, lineOf, readFrom, relink } from '../../scripts/readme-links.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const named = documents().map((path) => [relative(root, path).replaceAll(sep, '/'), path] as const);

describe.each(named)('%s', (_, path) => {
  it('every link from a README into the source points to the line that it quotes', () => {
    const document = readFileSync(path, 'utf8');
    const { text, broken } = relink(document, readFrom(path));
    expect(broken).toEqual([]);
    expect(text).toBe(document);
  });
});

describe('docs/raft-and-pull-raft.md', () => {
  const page = readFileSync(new URL('../../docs/raft-and-pull-raft.md', import.meta.url), 'utf8');
  const rows = page
    .split('\n')
    .filter((line) => line.startsWith('| ') && !line.startsWith('| topic |'))
    .map((row) => row.split('|').slice(1, -1));
  const textOf = (folder: string, name: RegExp): string =>
    readdirSync(join(root, folder))
      .filter((file) => name.test(file))
      .map((file) => readFileSync(join(root, folder, file), 'utf8'))
      .join('\n');
  const sides = [
    { spec: textOf('spec/raft', /^Raft\.tla$/), code: textOf('src/raft', /\.ts$/) },
    {
      spec: textOf('spec/pull-raft', /^(PullRaft\w*|Configurations)\.tla$/),
      code: textOf('src/pull-raft', /\.ts$/),
    },
  ];

  it.each(rows)(
    'every definition cited in the docs\' comparison of Raft and pull-based Raft exists in both TLA+ and code (row "%s")',
    (_, ...cells) => {
      expect(cells).toHaveLength(sides.length);
      for (const [n, { spec, code }] of sides.entries()) {
        const names = /\((`.*`)\)/.exec(cells[n] ?? '')?.[1]?.match(/\w+/g) ?? [];
        expect(names).not.toEqual([]);
        expect(
          names.filter((name) => !new RegExp(`^${name}(\\(.*\\))? ==`, 'm').test(spec)),
        ).toEqual([]);
        expect(names.filter((name) => !code.includes(`function ${name}(`))).toEqual([]);
      }
    },
  );

  it('the Raft comparison page has two tables with at least 20 rows in total', () => {
    expect(page.match(/^\|---/gm)).toHaveLength(2);
    expect(rows.length).toBeGreaterThanOrEqual(20);
  });
});

describe('links to lines', () => {
  const tla = [
    '---- MODULE A ----',
    '\\* Vote(i)',
    'Vote(i) ==',
    '    /\\ a[i] = 1 \\/ b',
    '    /\\ c',
    '',
    'Next ==',
    '    /\\ c',
    '====',
  ].join('\n');
  const ts = [
    '/** vote(i) is c */',
    'export function vote(i: string): boolean {',
    '  // c || d',
    '  return c || d;',
    '}',
  ].join('\n');
  const files: Readonly<Record<string, string>> = { 'A.tla': tla, '../a.ts': ts };
  const broken = (readme: string): readonly string[] =>
    relink(readme, (path) => files[path]).broken;

  it('the README link checker finds the line number of a quoted snippet inside the named TLA+ operator or TypeScript function', () => {
    expect(lineOf('A.tla', tla, 'Vote', 'a[i] = 1')).toBe(4);
    expect(lineOf('A.tla', tla, 'Vote', 'c')).toBe(5);
    expect(lineOf('A.tla', tla, 'Next', 'c')).toBe(8);
    expect(lineOf('a.ts', ts, 'vote', 'c ||')).toBe(4);
  });

  it("relink corrects outdated line numbers in a README's links to source files", () => {
    const readme = 'x `Vote` [`a[i] = 1`](A.tla#L1), `vote` [`c \\|\\| d`](../a.ts#L44) y';
    const { text, links } = relink(readme, (path) => files[path]);
    expect(text).toBe('x `Vote` [`a[i] = 1`](A.tla#L4), `vote` [`c \\|\\| d`](../a.ts#L4) y');
    expect(links).toBe(2);
    expect(broken(readme)).toEqual([]);
  });

  it('a README link that quotes source code is reported as broken if the quote matches no line or several lines', () => {
    expect(broken('`Vote` [`a[i] = 2`](A.tla#L4)')).toEqual([
      'Vote in A.tla has no line with `a[i] = 2`',
    ]);
    expect(broken('`Vote` [`/\\`](A.tla#L4)')).toEqual([
      'Vote in A.tla has more than one line with `/\\`',
    ]);
    expect(broken('`Voted` [`c`](A.tla#L4)')).toEqual(['A.tla does not define Voted']);
    expect(broken('`Vote` [`c`](B.tla#L4)')).toEqual(['B.tla is not there']);
    expect(broken('[the vote](A.tla#L4)')).toHaveLength(1);
  });

  it.each(['spec/raft/README.md', 'spec/pull-raft/README.md'])(
    'the page %s has more than 40 links to source lines',
    (name) => {
      const path = new Map(named).get(name) ?? '';
      expect(relink(readFileSync(path, 'utf8'), readFrom(path)).links).toBeGreaterThan(40);
    },
  );
});
