/** Every kind of gap fails its command and its assertion, and passes with the printed line. */
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { GAP_KINDS } from '../../../../conformance/runner/index.ts';
import { LOCKSTEP } from '../../../processes.ts';
import { Folder } from '../support.ts';
import { OF_CHECK } from './check.ts';
import { OF_CHECKER } from './checker.ts';
import { OF_CONFORM } from './conform.ts';
import { OF_ENGINES } from './engines.ts';
import { type GapExample, HERE } from './example.ts';
import { OF_KIT } from './kit.ts';
import { OF_MUTATE } from './mutate.ts';
import { OF_REPLAY } from './replay.ts';
import { OF_REVIEW } from './review.ts';
import { OF_VALIDATE } from './validate.ts';

const EXAMPLES = [
  ...OF_CHECK,
  ...OF_CHECKER,
  ...OF_ENGINES,
  ...OF_CONFORM,
  ...OF_REPLAY,
  ...OF_VALIDATE,
  ...OF_KIT,
  ...OF_REVIEW,
  ...OF_MUTATE,
];

it('every kind of gap has an example, and a row in the manual', () => {
  const rows = /^## Gaps\n.*?^## /ms.exec(readFileSync('docs/results.md', 'utf8'))?.[0] ?? '';
  const kinds = new Set(Object.keys(GAP_KINDS));
  expect(new Set(EXAMPLES.map(({ kind }) => kind))).toEqual(kinds);
  expect(new Set(rows.match(/(?<=^\| `)\w+/gm))).toEqual(kinds);
});

function projectOf({
  files,
  edits,
  programs = {},
  paths = {},
  assertion = '',
}: GapExample): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({ '.gitignore': 'node_modules\n', 'test.mjs': assertion, ...files, ...programs });
  for (const file of Object.keys(programs)) chmodSync(join(folder.path, file), 0o755);
  for (const [name, path] of Object.entries(paths)) vi.stubEnv(name, join(folder.path, path));
  onTestFinished(() => void vi.unstubAllEnvs());
  mkdirSync(join(folder.path, 'node_modules'), { recursive: true });
  symlinkSync(resolve('.'), join(folder.path, 'node_modules/lockstep-consensus'));
  if (edits === undefined) return folder;

  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.invalid'];
  for (const args of [['init'], ['add', '.'], [...author, 'commit', '-m', 'base']])
    execFileSync('git', args, { cwd: folder.path, stdio: 'ignore' });
  folder.write(edits);
  return folder;
}

/** Runs Node in a shell, because the printed options are quoted for one. */
function node(folder: Folder, args: readonly string[], options = '') {
  const line = ['-c', `"$@" ${options} 2>&1`, 'sh', process.execPath, ...args];
  const { status, stdout } = spawnSync('sh', line, { cwd: folder.path, encoding: 'utf8' });
  return { status, text: stdout };
}

/** Does what the output says. @returns the options to add to the command */
function follow(example: GapExample, folder: Folder, output: string): string {
  const advice = [
    ...output.matchAll(/add this to (.+):\n((?:(?: {12,}(?! |if that)| +accept).*\n?)+)/g),
  ];
  expect(advice, output).not.toEqual([]);

  return advice
    .map(([, where = '', indented = '']) => {
      const lines = indented.replace(/^ +/gm, '').trimEnd();
      if (where === 'the command') return lines;
      const file =
        /[\w./-]+\.(cfg|json|mjs|ts)\b/.exec(where)?.[0] ??
        (where === 'the binding' && example.isDifference ? 'binding.mjs' : 'test.mjs');
      const text = readFileSync(join(folder.path, file), 'utf8');
      if (file.endsWith('.cfg')) folder.write({ [file]: `${text}\n${lines}\n` });
      else if (file.endsWith('.json')) folder.write({ [file]: text.replace('{', `{ ${lines}`) });
      else folder.write({ [file]: text.replaceAll(HERE, () => lines) });
      return '';
    })
    .join(' ');
}

describe.each(EXAMPLES.map((one) => [one.kind, one.title, one] as const))(
  'the gap %s, %s',
  (kind, _, example) => {
    it('fails the command until the printed line is added', () => {
      const folder = projectOf(example);
      const command = [...LOCKSTEP, ...example.command];
      const red = node(folder, command);
      expect(red.status, red.text).toBe(example.isDifference ? 20 : 21);

      const json = node(folder, command, '--json').text;
      expect(json).toContain(`"outcome":"${example.isDifference ? 'failed' : 'incomplete'}"`);
      expect(json).toContain(
        example.isDifference ? `${kind}: { Add: 'TRUE' }` : `{"kind":"${kind}",`,
      );

      const green = node(folder, command, follow(example, folder, red.text));
      expect(green.status, green.text).toBe(0);
    });

    if (example.assertion !== undefined)
      it('fails the assertion until the printed line is added', () => {
        const folder = projectOf(example);
        const red = node(folder, ['test.mjs']);
        const label = example.isDifference ? 'DIVERGENT' : 'INCOMPLETE';
        expect(red).toEqual({ status: 1, text: expect.stringContaining(label) });

        follow(example, folder, red.text);
        const green = node(folder, ['test.mjs']);
        expect(green.status, green.text).toBe(0);
      });
  },
);
