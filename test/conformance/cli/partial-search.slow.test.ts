/** A search that passes but may have missed states must not claim all of them, in any output. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { COUNT_FILES } from './count-example.ts';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

/** Adds a guard to the counter's only action. */
function writeCounter(guard: string): void {
  const steps = COUNT_FILES['Steps.tla']
    .replace('Integers', 'Integers, TLC, Randomization')
    .replace('n < Max', `n < Max /\\ (${guard})`);
  folder.write({ ...COUNT_FILES, 'Steps.tla': steps });
}

async function review(before: string, after: string, edits = {}) {
  writeCounter(before);
  for (const line of [
    'init -q',
    'add .',
    '-c user.name=a -c user.email=a@example.com commit -qm a',
  ])
    execFileSync('git', line.split(' '), { cwd: folder.path });
  writeCounter(after);
  folder.write(edits);
  return folder.run(['review', 'HEAD', '--mutant-seconds', '0']);
}

/** The text of the terminal and of each report. */
async function checkOutputs() {
  const reporters = ['junit', 'github', 'sarif'];
  const flags = reporters.flatMap((name) => ['--reporter', `${name}=${name}`]);
  const { code, out } = await folder.run(['check', 'Count', '--report', 'html', ...flags]);
  expect(code).toBe(0);
  const files = [...reporters, 'html/index.html'];
  return [out, ...files.map((file) => readFileSync(join(folder.path, file), 'utf8'))];
}

const MUTATE = ['mutate', 'Count', '--kinds', 'guard', '--time-limit', '600', '--min-score', '0'];
const FULL_CLAIM = /Checked every|(all( \d+)?|any) reachable state/;
const CHANCE = 'the specification uses random choices or the clock';
const EXIT = 'TLCSet("exit", n = 1)';
const ENDED = 'the specification ended the search';
const RANDOM_GUARDS = [
  'RandomElement(1..9) > 0',
  'RandomSubset(1, 1..9) # {}',
  'JavaTime # -1',
  'TLCGet("duration") >= 0',
  'TLCGet("stats").duration >= 0',
  'LET Get(key) == TLCGet("stats")[key] IN Get("duration") >= 0',
];

describe.each([...RANDOM_GUARDS.map((guard) => [guard, CHANCE]), [EXIT, ENDED]])(
  'with the guard %s',
  (guard, cause) => {
    it('check names the limit, and no report claims all states', async () => {
      writeCounter(guard);
      const outputs = await checkOutputs();
      for (const text of outputs) expect(text).not.toMatch(FULL_CLAIM);
      expect(outputs[0]).toContain(cause);
      expect(outputs[1]).toContain('<testcase name="the searched states"');
    });

    it('the check of a folder does not say that the model holds', async () => {
      writeCounter(guard);
      const { code, out } = await folder.run(['check', '.']);
      expect([code, out]).toEqual([0, expect.stringMatching(`Limits +${cause}.*: Count.cfg`)]);
      expect(out).toMatch(/Count.cfg +Count +no violation/);
    });

    it('mutate says that an equivalent mutant may differ, also after a merge', async () => {
      writeCounter(guard);
      for (const argv of [MUTATE, [...MUTATE, '--shard', '1/1'], ['merge']])
        expect((await folder.run(argv)).out).toMatch(
          new RegExp(`Limits +${cause}.*\\n.*equivalent may differ`),
        );
    });
  },
);

it('the search past an expected deadlock names its limit too', async () => {
  writeCounter('RandomElement(1..9) > 0');
  const config = COUNT_FILES['Count.cfg'].replace('FALSE', 'TRUE');
  folder.write({ 'Count.cfg': `\\* expect: deadlock\n${config}` });
  const { out } = await folder.run(['check', '.', '--json']);
  expect(JSON.parse(out).models[0]).toMatchObject({ found: 'deadlock', unproved: CHANCE });
});

it.each(RANDOM_GUARDS)('conform is only a test with the guard %s', async (guard) => {
  writeCounter(guard);
  const { code, out } = await folder.run(['conform', '--json']);
  expect([code, JSON.parse(out).outcome]).toEqual([0, 'tested']);
});

it.each(RANDOM_GUARDS)('review is only a test with the guard %s', async (guard) => {
  const { out } = await review('TRUE', guard);
  expect(out).toContain(CHANCE);
  expect(out).toMatch(/\nUNCHANGED .*not exhaustive/);
});

it('review compares all steps despite an exit, and finds a violation beyond it', async () => {
  const edits = { 'Count.tla': COUNT_FILES['Count.tla'].replace('n <= Max', 'n < Max') };
  const { out } = await review(EXIT, EXIT, edits);
  expect(out).toMatch(/Compared +2 models, 7 states.*^VIOLATED/ms);
});

it('review is only a test if the old version made a random choice', async () => {
  const { out } = await review('RandomElement(1..9) > 0', 'TRUE');
  expect(out).toMatch(/\nUNCHANGED .*not exhaustive/);
});

it.each([
  '[duration |-> n].duration >= 0',
  'TLCGet("stats").generated >= 0',
  'TLCSet("exit", FALSE)',
])('the guard %s does not prevent an exhaustive search', async (guard) => {
  writeCounter(guard);
  const [terminal, junit] = await checkOutputs();
  expect(terminal).toMatch(FULL_CLAIM);
  expect(junit).toContain('<testcase name="all reachable states"');
  expect((await folder.run(MUTATE)).out).not.toContain('Limits');
  expect((await review('TRUE', guard)).out).toContain('No reachable transition changed');
});
