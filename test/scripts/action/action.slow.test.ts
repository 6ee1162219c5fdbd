/**
 * The action's own logic. Most tests replace Lockstep with a program that records its arguments.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, spec } from '../../conformance/cli/support.ts';
import { BOT, GitHub, PERSON } from './github.ts';
import { HEAD, type Job, runAction } from './runner.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

const RECORDER = `
import { writeFileSync } from 'node:fs';
const argv = process.argv.slice(2);
writeFileSync('called.json', JSON.stringify({ argv, token: process.env.INPUT_TOKEN }));
writeFileSync(argv.find((word) => word.startsWith('sarif=')).slice(6), '{}');
const { TEXT = 'UNCHANGED', LINES = '1', END = '0' } = process.env;
if (END === 'kill') process.kill(process.pid, 'SIGKILL');
if (argv.includes('--markdown')) writeFileSync(argv[argv.lastIndexOf('--markdown') + 1], '<!-- lockstep review -->\\n' + (TEXT + '\\n').repeat(LINES));
process.exitCode = Number(END);
`;

let folder: Folder;
let github: GitHub;
beforeEach(async () => {
  folder = new Folder();
  folder.write({ 'repo/node_modules/lockstep-consensus/bin/lockstep.mjs': RECORDER });
  mkdirSync(join(folder.path, 'temp'));
  github = await new GitHub().start();
});
afterEach(() => {
  github.stop();
  folder.remove();
});

const act = (inputs: Record<string, string> = {}, job: Partial<Job> = {}) =>
  runAction(root, inputs, {
    github,
    workspace: join(folder.path, 'repo'),
    temp: join(folder.path, 'temp'),
    token: 'write',
    ...job,
  });
const called = (): { argv: string[]; token?: string } =>
  JSON.parse(folder.read('repo/called.json'));
const bodies = () => github.comments.map(({ body }) => body);

describe('the inputs', () => {
  it('without inputs, the action reviews against the base branch, and names its results in the outputs', async () => {
    const { code, outputs } = await act();
    expect(code).toBe(0);
    expect(called().argv.slice(0, 2)).toEqual(['review', 'origin/main']);
    expect(called().token).toBeUndefined();
    expect(outputs).toEqual({
      report: `${folder.path}/temp/lockstep-review`,
      sarif: `${folder.path}/temp/lockstep-review.sarif`,
    });
    expect((await act()).outputs.sarif).toBe(`${folder.path}/temp/lockstep-review-2.sarif`);
  });

  it("the action does not delete the user's summary.md in the folder of --report", async () => {
    folder.write({ 'repo/docs/summary.md': 'mine' });
    await act({ arguments: '--report docs' });
    expect(folder.read('repo/docs/summary.md')).toBe('mine');
  });

  it('on a push, the action reviews the last commit and writes no comment', async () => {
    const { summary } = await act({}, { env: { GITHUB_EVENT_NAME: 'push', GITHUB_BASE_REF: '' } });
    expect(called().argv[1]).toBe('HEAD~1');
    expect([summary, bodies()]).toEqual([expect.stringContaining('UNCHANGED'), []]);
  });

  it('the inputs choose the base, the arguments, the command and its folder', async () => {
    folder.write({ 'repo/sub/own.mjs': RECORDER });
    const inputs = {
      base: 'v1',
      arguments: '--model a',
      command: 'node own.mjs',
      'working-directory': 'sub',
      comment: 'false',
    };
    expect((await act(inputs)).code).toBe(0);
    expect(JSON.parse(folder.read('repo/sub/called.json')).argv.join(' ')).toMatch(
      /^review v1 .* --model a$/,
    );
    expect(bodies()).toEqual([]);
  });

  it('arguments on every line reach Lockstep, and no shell reads them', async () => {
    await act({
      arguments: `--binding 'my binding.ts'\r\n\n\t--exit-code\n--x N="a" $(id) a;b * "it's" C:\\a ""\n`,
    });
    const words = [
      '--binding',
      'my binding.ts',
      '--exit-code',
      '--x',
      'N="a"',
      '$(id)',
      'a;b',
      '*',
      "it's",
      'C:\\a',
      '',
    ];
    expect(called().argv.slice(-words.length)).toEqual(words);
  });

  it("the user's own paths for the reports are kept", async () => {
    const { outputs, summary } = await act({ arguments: '--markdown mine.md --report=pages' });
    expect(called().argv.filter((word) => /^--(markdown|report\b)/.test(word))).toEqual([
      '--markdown',
      '--report=pages',
    ]);
    expect([outputs.report, summary]).toEqual([
      `${folder.path}/repo/pages`,
      expect.stringContaining('UNCHANGED'),
    ]);
  });

  it.each([
    [{ run: 'node' }, 'must be one of check, conform, validate, review'],
    [{ run: 'check', base: 'main' }, 'applies to review'],
    [{ arguments: '--binding "a b' }, 'is not closed'],
    [{ 'working-directory': 'no<b>' }, 'no&#60;b&#62; does not exist'],
    [{ command: 'no-such-program' }, 'could not be started'],
    [{ command: 'node -e 0 --' }, 'ended with exit code 0, and wrote no report'],
  ])('the action fails with a reason, given %j', async (inputs, reason) => {
    expect(await act(inputs)).toMatchObject({
      code: 1,
      summary: expect.stringContaining(reason),
      log: expect.stringMatching(/^::error /m),
    });
  });

  it('the action uses no other copy if the project depends on Lockstep but has not installed it', async () => {
    folder.write({
      'bare/package.json': '{ "devDependencies": { "lockstep-consensus": "file:../gone" } }',
      'bare/sub/a': '',
    });
    const step = await act(
      { 'working-directory': 'sub' },
      { workspace: join(folder.path, 'bare') },
    );
    expect(step).toMatchObject({
      code: 1,
      summary: expect.stringContaining('which is not installed'),
    });
  });

  it('in a project without Lockstep, the action validates a log with its own copy', async () => {
    const files = Object.entries(spec('Up', "Init == x = 0\nUp == x' = x + 1\nNext == Up"));
    folder.write(Object.fromEntries(files.map(([name, text]) => [`bare/${name}`, text])));
    const validate = (last: number) => {
      folder.write({ 'bare/log.ndjson': `{"action":"Up","x":1}\n{"action":"Up","x":${last}}\n` });
      return act(
        { run: 'validate', arguments: 'log.ndjson --spec Up.tla', cache: 'cache' },
        { workspace: join(folder.path, 'bare') },
      );
    };
    expect(await validate(2)).toMatchObject({
      code: 0,
      summary: expect.stringMatching(/validate: EXPLAINED.*<pre>lockstep validate /s),
    });
    expect(await validate(3)).toMatchObject({
      code: 20,
      log: expect.stringMatching(/^::error file=log\.ndjson,line=2/m),
    });
  });
});

describe('the comment', () => {
  it('a failing review replaces the earlier comment, and fails the step', async () => {
    await act();
    const { code, summary } = await act({}, { env: { TEXT: 'REFUTED', END: '20' } });
    expect([code, summary]).toEqual([20, expect.stringContaining('REFUTED')]);
    expect(bodies()).toEqual([expect.stringMatching(new RegExp(`REFUTED.*${HEAD}`, 's'))]);
  });

  it('a review that is killed leaves no earlier verdict, even from an old file', async () => {
    await act({ arguments: '--markdown mine.md' });
    expect((await act({ arguments: '--markdown mine.md' }, { env: { END: 'kill' } })).code).toBe(1);
    expect(bodies()).toEqual([expect.stringContaining('SIGKILL')]);
  });

  it('accepting a gap replaces the comment that has reported it', async () => {
    expect((await act({}, { env: { TEXT: 'UNREACHED', END: '21' } })).code).toBe(21);
    await act({ arguments: "--accept 'unreached=my pool.ts'" }, { env: { TEXT: 'TESTED' } });
    expect(bodies()).toEqual([expect.stringContaining('TESTED')]);
  });

  it('two uses of the action keep a comment each', async () => {
    for (const TEXT of ['first', 'second'])
      for (const name of ['a', 'b'])
        await act({ arguments: `--binding ${name}.ts` }, { env: { TEXT: `${TEXT} ${name}` } });
    expect(bodies()).toEqual([
      expect.stringContaining('second a'),
      expect.stringContaining('second b'),
    ]);
  });

  it("the action finds its comment on a later page, and leaves a person's copy of it alone", async () => {
    await act();
    const [marker] = github.comments.pop()?.body.split('\n') ?? [];
    for (let i = 0; i < 200; i++) github.add(PERSON, `${marker}\nforged`);
    github.add(BOT, `${marker}\nold`);
    await act();
    expect(bodies().filter((body) => !body.endsWith('forged'))).toEqual([
      expect.stringContaining('UNCHANGED'),
    ]);
    expect(github.comments.at(-1)).toMatchObject({
      id: 1200,
      body: expect.stringContaining('UNCHANGED'),
    });
  });

  it('a personal token updates its own comment', async () => {
    for (const TEXT of ['first', 'second']) await act({}, { token: 'personal', env: { TEXT } });
    expect(bodies()).toEqual([expect.stringContaining('second')]);
  });

  it("a long review is cut to GitHub's limit, and is whole in the summary", async () => {
    const { summary } = await act({}, { env: { TEXT: 'a line', LINES: '20000' } });
    expect(summary.length).toBeGreaterThan(140_000);
    expect(bodies()).toEqual([expect.stringContaining('cut short')]);
  });
});
