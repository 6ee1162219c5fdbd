/**
 * Checks that each documented command is runnable or gives a reason to skip it, and that the
 * command reference is current. CI runs the commands with `scripts/doc-commands.ts`.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { skill } from '../../scripts/build/skill.mjs';
import { reference } from '../../scripts/cli-reference.ts';
import { pageCommands } from '../../scripts/site/commands.ts';
import { deadLinks, markdownFiles } from '../../scripts/site/pages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(`${root}/${path}`, 'utf8');
const pages = markdownFiles(root).flatMap((path) => {
  const page = pageCommands(read(path));
  return page.commands.length === 0 ? [] : [[path, page] as const];
});

describe('the commands of the documents', () => {
  it.each(pages)(
    'every shell command on the manual page %s can be run by the tests, or is marked with a reason to skip it',
    (_, page) => {
      expect(page.wrong).toEqual([]);
    },
  );

  it('the manual contains more than 50 commands, and most of them are run', () => {
    const all = pages.flatMap(([, { commands }]) => commands);
    expect(all.length).toBeGreaterThan(50);
    expect(
      all.filter(({ why, test }) => why === undefined || test !== undefined).length,
    ).toBeGreaterThan(all.length / 2);
  });

  it("the manual's parser extracts a page's shell commands with their files, skip markers and exit codes", () => {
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

  it('the manual check reports a command in an indented code block, because the tests would never run it', () => {
    const page = 'Text:\n\n    lockstep check A.tla\n\n```ts\nf(\n    lockstep );\n```\n';
    expect(pageCommands(page).wrong).toEqual([
      '3: lockstep check A.tla: is in no block of its own',
    ]);
  });

  it('a shell command in the manual is flagged if the tests cannot run it and the page gives no reason', () => {
    const page =
      '<!-- not run "java": needs Java -->\n```sh\nredis-cli get a\nlockstep check A.tla | tee log\n```\n';
    expect(pageCommands(page).wrong).toEqual([
      '3: no command has "java"',
      '3: redis-cli get a: cannot be run here, and does not say why',
      '4: lockstep check A.tla | tee log: cannot be run here, and does not say why',
    ]);
  });
});

describe('SKILL.md', () => {
  it("the skill has the package's name, and its links work from the root of the package", () => {
    const text = skill(root);
    expect(text).toContain(`\nname: ${JSON.parse(read('package.json')).name}\n`);
    expect(text).toContain('](docs/');
    expect(deadLinks(text, root)).toEqual([]);
  });
});

describe('docs/reference/cli.md', () => {
  it('docs/reference/cli.md matches the output of npm run generate cli-reference', async () => {
    expect(read('docs/reference/cli.md')).toBe(await reference());
  });
});
