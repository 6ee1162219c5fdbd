/** Follows docs/other-languages.md in an empty folder, once for each language. */
import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { pageCommands } from '../../scripts/site/commands.ts';
import { Folder } from '../conformance/cli/support.ts';
import { realToolchain } from '../conformance/engines/real.ts';
import { runIn, TOOLCHAIN_ENV } from '../conformance/runner/stateful/toolchains.ts';

const page = readFileSync(new URL('../../docs/other-languages.md', import.meta.url), 'utf8');
const section = (title: string): string =>
  page.split(/^#+ /m).find((text) => text.startsWith(title)) ?? expect.fail(`No section ${title}`);
const block = (text: string, language: string): string =>
  text.split(`\`\`\`${language}\n`)[1]?.split('\n```')[0] ?? expect.fail('No block');
const lineOf = (text: string, part: RegExp): number =>
  text.split('\n').findIndex((line) => part.test(line)) + 1;

/**
 * `second` plants another bug, which the counterexample does not show: a client takes a lock that
 * is held.
 */
const LANGUAGES = [
  {
    title: 'Go',
    language: 'go',
    tool: 'go',
    source: 'lock.go',
    second: ['l.holder == ""', 'true'],
  },
  {
    title: 'Rust',
    language: 'rust',
    tool: 'cargo',
    source: 'src/lib.rs',
    second: ['self.holder.is_none()', 'true'],
  },
  {
    title: 'Python',
    language: 'python',
    tool: 'pytest',
    source: 'lock.py',
    second: ['self.holder is None', 'True'],
  },
] as const;

it.for(LANGUAGES)(
  "following the manual's tutorial for a language other than TypeScript finds the bug in the tutorial's example code ($title)",
  async ({ title, language, tool, source, second }, ctx) => {
    realToolchain(ctx, language);
    for (const [name, value] of Object.entries(TOOLCHAIN_ENV)) vi.stubEnv(name, value);
    const folder = new Folder();
    ctx.onTestFinished(() => folder.remove());
    const run = async ({
      line,
      exit,
    }: {
      readonly line: string;
      readonly exit: number;
    }): Promise<string> => {
      const words = line.split(' ');
      const { code, out, err } =
        words[0] === 'lockstep' ? await folder.run(words.slice(1)) : runIn(folder.path, words);
      expect(code, `${line}\n${out}${err}`).toBe(exit);
      return out + err;
    };
    const edit = (from: string, to: string): void => {
      expect(folder.read(source)).toContain(from);
      folder.write({ [source]: folder.read(source).replace(from, to) });
    };
    const commandOf = (title: string, program: string) =>
      pageCommands(section(title)).commands.find(
        ({ line }) => line.startsWith(`${program} `) || line === program,
      ) ?? expect.fail(program);

    folder.write(pageCommands(section('1.')).files);
    const { files, commands } = pageCommands(section(`${title}\n`));
    for (const command of commands) await run(command);
    folder.write(files);

    const report = await run(commandOf('3.', 'lockstep'));
    expect(report).toMatch(/Release\(c[12]\)/);
    expect(report).toContain('holder = c');
    expect(report).toContain(`Lock.tla:${lineOf(folder.read('Lock.tla'), /holder = c/)}`);
    expect(report).toContain(`${source}:${lineOf(folder.read(source), /release\(/i)}`);
    if (language === 'go') expect(report).toContain(block(section('3.'), 'text'));

    const failing = commandOf('4.', tool);
    const failure = await run(failing);
    expect(failure).toMatch(
      /path 1 \(.*\) fails at step 2\n.*Acquire.*\n.*Release.*\n.*variable holder: expected "c[12]", found/,
    );
    if (language === 'go')
      expect(failure.replace(/^ {8}/gm, '')).toContain(block(section('4.'), 'text'));

    const [, wrong = '', right = ''] =
      new RegExp(`^\\| ${title} \\| \`(.*?)\` \\| \`(.*?)\``, 'm').exec(section('4.')) ??
      expect.fail();
    edit(wrong, right);
    await run({ ...failing, exit: 0 });

    expect(await run(commandOf('4.', 'lockstep'))).toContain('Checked every');
    await run({ ...failing, exit: 0 });
    edit(second[0], second[1]);
    expect(await run(failing)).toMatch(
      /Acquire.*\n.*variable holder: expected "c[12]", found "c[12]"/,
    );
  },
);
