/**
 * The trials and proposals of `init --ci`, and what `check` does with the settings that they add.
 */
import { execFileSync } from 'node:child_process';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Folder, type Ran, spec } from '../../cli/support.ts';

const BASE = 'INIT Init\nNEXT Next\nINVARIANT Safe\n';
const endless = (safe: string, more = '') =>
  spec('M', `Init == x = 0\nNext == x' = x + 1\nSafe == ${safe}`, BASE + more);
const finite = (more = '') =>
  spec('M', "Init == x = 0\nNext == x < 2 /\\ x' = x + 1\nSafe == x < 9", BASE + more);

/**
 * It needs a library, then reaches a deadlock at -1, and then violates its invariant. The library
 * has the name of a shipped module.
 */
const LAYERED = {
  'my lib/Raft.tla': '---- MODULE Raft ----\nTop == 3\n====',
  'a/M.tla':
    "---- MODULE M ----\nEXTENDS Integers, Raft\nVARIABLE x\nInit == x \\in {-1, 0}\nNext == x \\in 0..4 /\\ x' = x + 1\nSafe == x < Top\n====",
  'a/M.cfg': BASE,
};
const LAYERS = '\\* library: ../my lib\nCHECK_DEADLOCK FALSE\n';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  execFileSync('git', ['init', '--quiet'], { cwd: folder.path });
  // With a dependency, the workflow needs no packed copy.
  folder.write({
    'package.json': '{ "devDependencies": { "lockstep-consensus": "github:someone/lockstep" } }',
  });
});
afterEach(() => folder.remove());

const INIT = ['init', '--ci', '--trial-seconds', '600'];
const init = (...more: string[]): Promise<Ran> => folder.run([...INIT, ...more]);
const check = (...more: string[]): Promise<Ran> =>
  folder.run(['check', '.', '--workers', '1', ...more]);

describe('gaps', () => {
  const body = String.raw`CONSTANT Top
Init == x = 0
Fill == x' = (x + 1) % Top
Spill == x = 3 /\ x' = 0
Next == Fill \/ Spill
Safe == x = 3 => x > 0
Zero == x = 0`;
  const config = (top: number, more = ''): string => `${BASE}CONSTANT Top = ${top}\n${more}`;

  it.each([
    [config(2), '\\* expect vacuous: Safe\n\\* accept untaken: Spill\n'],
    [config(4, 'INVARIANT Zero\n'), '\\* expect: violates Zero\n\\* accept unchecked: Safe\n'],
    [config(4, '\\* Expected: deadlock\n'), '\\* expect: holds\n'],
  ])('keep a model from being ready until its lines are added: %j', async (text, lines) => {
    folder.write(spec('M', body, text));
    expect((await init()).out).toContain('0 ready, 1 not ready');
    expect((await check()).code).not.toBe(0);

    expect((await init('--accept', 'all')).out).toContain(': 1 ready.');
    expect([folder.read('M.cfg'), (await check()).code]).toEqual([text + lines, 0]);
  });

  it.each(['', '\\* expect: holds (slow)\n'])('are closed by another model: %j', async (mark) => {
    folder.write({ ...spec('M', body, config(2)), 'M_more.cfg': config(4, mark) });
    expect((await init()).out).toMatch(/: \d ready\./);
    expect((await check()).code).toBe(0);
  });

  it('does not call a model ready whose trial has not ended', async () => {
    folder.write(endless('x >= 0', '\\* expect: violates Safe\n'));
    const { out } = await folder.run(['init', '--ci', '--trial-seconds', '1']);
    expect(out).toContain('0 ready, 1 unfinished.');
  });
});

describe('proposals', () => {
  it('lists all that a model needs, and adds only those that are confirmed', async () => {
    folder.write(LAYERED);
    expect((await init()).out).toContain('--accept library,no-deadlock,violation');
    await init('--accept', 'violation');
    expect(folder.read('a/M.cfg')).toBe(BASE);
    await init('--accept', 'library,no-deadlock,skip', '--accept', 'violation=Other.cfg');
    expect(folder.read('a/M.cfg')).toBe(BASE + LAYERS);
    expect((await check()).code).toBe(20);
    await init('--accept', 'violation=a/M.cfg');
    expect((await check('--cache', '.cache')).code).toBe(0);
    expect((await folder.run(['check', 'a/M.tla'])).code).toBe(12);
    folder.write({ 'my lib/Raft.tla': '---- MODULE Raft ----\nTop == 30\n====' });
    expect((await check('--cache', '.cache')).code).toBe(20);
  });

  it.each([
    [['y', '1', 't', ''], LAYERS],
    [['y', 'y'], ''],
  ])(
    'on a terminal, takes Enter for no, and writes nothing after an interrupt: %j',
    async (answers, added) => {
      folder.write(LAYERED);
      await folder.run(INIT, { ask: async () => answers.shift() });
      expect([folder.read('a/M.cfg'), answers]).toEqual([BASE + added, []]);
    },
  );

  it('keeps a BOM and CRLF, and ends the last line', async () => {
    const saved = '\ufeffINIT Init\r\nNEXT Next \\* no newline';
    folder.write({ ...finite(), 'M.cfg': saved });
    await init('--accept', 'no-deadlock');
    expect(folder.read('M.cfg')).toBe(`${saved}\r\nCHECK_DEADLOCK FALSE\r\n`);
  });

  it('never replaces a stated verdict with a violation', async () => {
    folder.write(endless('x < 3', '\\* expect: holds\n'));
    expect((await init('--accept', 'all')).out).toContain('1 not ready');
    expect((await check()).code).toBe(20);
  });

  it.each([
    ['-deadlock', 'CHECK_DEADLOCK FALSE\n'],
    ['', '\\* expect: deadlock\n'],
  ])('shows the swap first, and follows a TLC command with "%s"', async (option, added) => {
    folder.write({ ...finite(), Makefile: `all:\n\tjava -jar $(JAR) ${option} M.tla\n` });
    expect((await init('--accept', 'all')).out).toMatch(
      /^This repository already runs TLC:\n {2}Makefile:2: .*lockstep tlc/s,
    );
    expect(folder.read('M.cfg')).toBe(BASE + added);
  });

  it('finds the module of a configuration, and leaves out one that has none', async () => {
    folder.write({ ...LAYERED, 'small.cfg': BASE, 'lost.cfg': 'SPECIFICATION Gone' });
    await init('--accept', 'all');
    expect(folder.read('small.cfg')).toContain('module: ./a/M.tla\n\\* library: ./my lib');
    expect(await check()).toMatchObject({
      code: 0,
      out: expect.stringMatching(/2 of 2 .*lost\.cfg/s),
    });
  });

  it('adds a limit to the comment of a model that does not finish', async () => {
    folder.write(endless('x >= 0', '(* expect: holds *)\n'));
    await folder.run(['init', '--ci', '--trial-seconds', '1', '--accept', 'simulate']);
    expect(folder.read('M.cfg')).toBe(`${BASE}(* expect: holds (simulate 1000, depth 100) *)\n`);
  });

  it('adds a job that parses where SANY runs, once, and without the modules that are already broken', async () => {
    folder.write({
      ...finite(),
      'a b/A.tla': '---- MODULE A ----\n====',
      'Draft.tla': 'text',
      'ci.sh': 'java tla2sany.SANY M.tla',
    });
    expect((await init()).out).toContain('Draft.tla does not parse');
    await init('--accept', 'parse');
    await init('--accept', 'parse');
    const rows: { arguments: string }[] = parse(folder.read('.github/workflows/lockstep.yml')).jobs
      .check.strategy.matrix.include;
    expect(rows.map((row) => row.arguments).sort()).toEqual([
      "--parse-only 'a b'",
      '--parse-only M.tla',
      '.',
    ]);
  });
});

describe('settings', () => {
  it.each([
    ['simulate 3, depth 20', 'only simulated: M.cfg'],
    ['states 50', 'cut short at a number of states: M.cfg'],
  ])(
    'names a model with (%s) in the verdict, also from the cache and from shards',
    async (limit, claim) => {
      folder.write(endless('x >= 0', `\\* expect: holds (${limit})\n`));
      await check('--cache', '.cache');
      const { message, models } = JSON.parse((await check('--cache', '.cache', '--json')).out);
      expect([message, models[0].cached, models[0].found]).toEqual([
        expect.stringContaining(claim),
        true,
        'no violation',
      ]);
      for (const shard of ['1/2', '2/2']) await check('--shard', shard);
      expect(await folder.run(['merge'])).toMatchObject({
        code: 0,
        out: expect.stringContaining(claim),
      });
    },
  );

  it.each([
    ['x < 9', 'holds (simulate 3)', 20],
    ['x < 9', 'holds (states 600)', 20],
    ['x >= 0', 'holds (time limit 1)', 21],
    ['x >= 0', 'violates Safe (states 9)', 21],
    ['x < 9', 'holds (states 9, simulate 3)', 151],
    ['x < 9', 'violates Safe (simulate 3)', 0],
    ['x < 9', 'violates Safe (simulate 3, depth 2)', 20],
    ['x >= 0', 'violates Safe (time limit 1)', 21],
    ['x < 9', 'holds (simulate 0)', 151],
    ['x < 9', 'holds (depth 3)', 151],
    ['x < 9', 'holds (simulate 1, simulate 2)', 151],
    ['x < 9', 'deadlock (simulate 1)', 151],
    ['x < 9', 'holds\n\\* expect: holds (simulate 1)', 151],
    ['x < 9', 'holds\n\\* library: ../no-such-folder', 151],
  ])('with the invariant %s, %j exits with %i', async (safe, comment, code) => {
    folder.write(endless(safe, `\\* expect: ${comment}\n`));
    expect((await check()).code).toBe(code);
  });

  it('does not take another limit for that of the comment', async () => {
    folder.write(endless('x >= 0', '\\* expect: holds (states 600)\n'));
    expect((await check('--max-states', '5')).code).toBe(21);
  });
});

describe('check --parse-only', () => {
  it.each([
    ['ASSUME FALSE', 0],
    ['A == (', 150],
    ['A == B', 150],
    ["A == x''", 150],
  ])('exits for %s with %i', async (body, code) => {
    folder.write({
      ...LAYERED,
      'a/M.cfg': BASE + LAYERS,
      'N.tla': `---- MODULE N ----\nVARIABLE x\n${body}\n====`,
    });
    for (const path of ['.', 'N.tla'])
      expect((await folder.run(['check', '--parse-only', path])).code).toBe(code);
  });

  it('does not pass an empty folder, and refuses the options of a search', async () => {
    expect((await folder.run(['check', '--parse-only', '.'])).code).toBe(21);
    expect((await folder.run(['check', '--parse-only', '.', '--invariant', 'Safe'])).code).toBe(1);
  });
});
