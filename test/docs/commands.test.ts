/**
 * The commands in the documents. `scripts/doc-commands.ts` runs them, as a step of continuous integration; here: each can be run or says why not, and the
 * reference of the command is what the program has.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { reference } from '../../scripts/cli-reference.ts';
import { pageCommands } from '../../scripts/site/commands.ts';
import { markdownFiles } from '../../scripts/site/pages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(`${root}/${path}`, 'utf8');
const pages = markdownFiles(root).flatMap((path) => {
  const page = pageCommands(read(path));
  return page.commands.length === 0 ? [] : [[path, page] as const];
});

describe('the commands of the documents', () => {
  it.each(pages)('%s', (_, page) => {
    expect(page.wrong).toEqual([]);
  });

  it('are found, and most are run', () => {
    const all = pages.flatMap(([, { commands }]) => commands);
    expect(all.length).toBeGreaterThan(50);
    expect(all.filter(({ why, test }) => why === undefined || test !== undefined).length).toBeGreaterThan(all.length / 2);
  });

  it('are read with their files, marks and exit codes', () => {
    const page = [
      '<!-- file: A.tla -->',
      '```tla',
      '---- MODULE A ----',
      '```',
      'Text.',
      '<!-- not run "mutate": long -->',
      '```sh',
      'npx lockstep check A.tla   # exit 12: no',
      '',
      'npm run lockstep -- mutate paxos # long',
      '```',
    ].join('\n');
    expect(pageCommands(page)).toEqual({
      files: { 'A.tla': '---- MODULE A ----\n' },
      commands: [
        { line: 'npx lockstep check A.tla', exit: 12, why: undefined, at: 8 },
        { line: 'npm run lockstep -- mutate paxos', exit: 0, why: 'long', at: 10 },
      ],
      wrong: [],
    });
  });

  it('are wrong in an indented block, where nobody runs them', () => {
    const page = 'Text:\n\n    lockstep check A.tla\n\n```ts\nf(\n    lockstep );\n```\n';
    expect(pageCommands(page).wrong).toEqual(['3: lockstep check A.tla: is in no block of its own']);
  });

  it('are wrong where they neither run nor say why not, or where a mark speaks of none', () => {
    const page = '<!-- not run "java": needs Java -->\n```sh\nredis-cli get a\nlockstep check A.tla | tee log\n```\n';
    expect(pageCommands(page).wrong).toEqual([
      '3: no command has "java"',
      '3: redis-cli get a: cannot be run here, and does not say why',
      '4: lockstep check A.tla | tee log: cannot be run here, and does not say why',
    ]);
  });
});

describe('docs/cli.md', () => {
  // All commands are loaded for it, with all that they need.
  it('is what the program says: npm run cli-reference', async () => {
    expect(read('docs/cli.md')).toBe(await reference());
  });
});
