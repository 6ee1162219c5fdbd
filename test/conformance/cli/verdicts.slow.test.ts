/** Every command ends with one short line that agrees with its exit code and its JSON document. */
import { execFileSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import type { Outcome, VerdictFields } from '../../../conformance/runner/index.ts';
import { COUNT_FILES } from './count-example.ts';
import { Folder } from './support.ts';

type Files = Readonly<Record<string, string>>;

/** Replaces `LONG` in all files and commands, so that a summary with this name cannot fit. */
const LONG = 'AVeryLongName'.repeat(8);

const SETTINGS = 'CONSTANT Max = 3\nINIT Init\nNEXT Next\n';
const CONFIG = COUNT_FILES['Count.cfg'];
const DEFINITIONS = 'LONG == n < 2\nIdle == n > 9 => n = 0\nBroken == <<1>>[n] = 1\n====';
const FILES: Files = {
  ...COUNT_FILES,
  'Count.tla': COUNT_FILES['Count.tla'].replace('====', DEFINITIONS),
  'Other.cfg': `\\* module: Count\n${CONFIG}`,
  'binding.mjs': COUNT_FILES['binding.mjs'].replace("'one'", "'LONG'"),
  'LONG.jsonl': '{"action":"Up","n":1}\n{"action":"Up","n":2}\n',
};

const VIOLATING = CONFIG.replace('Bounded', 'LONG');
const EDITS = {
  none: {},
  violation: { 'Count.cfg': VIOLATING },
  'expected violation': { 'Count.cfg': `\\* expect: violates LONG\n${VIOLATING}` },
  'slow model': { 'Count.cfg': `\\* expect: holds, slow\n${CONFIG}` },
  deadlock: { 'Count.cfg': SETTINGS },
  'no property': { 'Count.cfg': `${SETTINGS}CHECK_DEADLOCK FALSE\n` },
  'weak property': { 'Count.cfg': CONFIG.replace('Bounded', 'Idle') },
  'random choice': {
    'Count.tla': COUNT_FILES['Count.tla'].replace(
      '====',
      'INSTANCE TLC\nLucky == n < RandomElement(8..9)\n====',
    ),
    'Count.cfg': CONFIG.replace('Bounded', 'Lucky'),
  },
  'syntax error': { 'Steps.tla': '---- MODULE Steps ----\nUp == LONG\n====\n' },
  'wrong code': { 'code.mjs': COUNT_FILES['code.mjs'].replace('+ 1', '+ 2') },
  'equal code': { 'code.mjs': COUNT_FILES['code.mjs'].replace('s.n + 1', '1 + s.n') },
  'wrong log': { 'LONG.jsonl': '{"action":"Up","n":2}\n' },
} satisfies Record<string, Files>;

/** Only the last of several commands is judged. */
type Row = readonly [
  commands: string,
  edit: keyof typeof EDITS,
  label: string,
  outcome: Outcome,
  exit: number,
];

const VALIDATE = 'validate LONG.jsonl --spec Count.tla';
const SIMULATE = 'simulate raft --runs 1 --steps 300 --validate 0';
const REVIEW = 'review HEAD --mutant-seconds 0';

function sharded(command: string): string {
  return `${command} --shard 1/2; ${command} --shard 2/2`;
}

const ROWS: readonly Row[] = [
  ['check Count', 'none', 'OK', 'exhaustive', 0],
  ['check Count', 'no property', 'INCOMPLETE', 'incomplete', 21],
  ['check Count --accept unchecked=properties', 'no property', 'TESTED', 'tested', 0],
  ['check Count', 'random choice', 'TESTED', 'tested', 0],
  ['check Count', 'violation', 'VIOLATED', 'failed', 12],
  ['check Count', 'deadlock', 'VIOLATED', 'failed', 11],
  ['check Count --runs 3 --seed 1', 'none', 'TESTED', 'tested', 0],
  ['check Count --max-states 2', 'none', 'INCOMPLETE', 'incomplete', 21],
  ['check Count --fail-on-vacuity', 'weak property', 'INCOMPLETE', 'incomplete', 21],
  ['check Count --require-coverage --constant Max=0', 'none', 'INCOMPLETE', 'incomplete', 21],
  ['check Count --invariant Broken', 'none', 'ERROR', 'incomplete', 75],
  ['check . --parse-only', 'none', 'OK', 'tested', 0],
  ['check . --parse-only', 'syntax error', 'ERROR', 'incomplete', 150],
  ['check .', 'none', 'OK', 'exhaustive', 0],
  ['check .', 'no property', 'INCOMPLETE', 'incomplete', 21],
  ['check .', 'expected violation', 'TESTED', 'tested', 0],
  ['check .', 'random choice', 'TESTED', 'tested', 0],
  ['check .', 'slow model', 'TESTED', 'tested', 0],
  ['check .', 'violation', 'UNEXPECTED', 'failed', 20],
  ['check .', 'syntax error', 'ERROR', 'incomplete', 150],
  ['check . --max-states 2', 'none', 'INCOMPLETE', 'incomplete', 21],
  ['check . --shard 1/2', 'none', 'TESTED', 'tested', 0],
  ['check . --shard 3/3', 'none', 'EMPTY', 'incomplete', 0],
  [`${sharded('check .')}; merge`, 'none', 'OK', 'exhaustive', 0],
  [`${sharded('check Count --runs 4 --seed 1')}; merge`, 'none', 'TESTED', 'tested', 0],
  ['conform', 'none', 'IDENTICAL', 'exhaustive', 0],
  ['conform', 'random choice', 'TESTED', 'tested', 0],
  ['conform', 'wrong code', 'DIVERGENT', 'failed', 20],
  ['conform', 'violation', 'VIOLATED', 'failed', 12],
  ['conform --max-states 2', 'none', 'INCOMPLETE', 'incomplete', 21],
  ['replay ./binding.mjs trace.itf.json --model two', 'none', 'TESTED', 'tested', 0],
  ['replay ./binding.mjs trace.itf.json --model two', 'wrong code', 'DIVERGENT', 'failed', 20],
  [VALIDATE, 'none', 'EXPLAINED', 'tested', 0],
  [VALIDATE, 'wrong log', 'UNEXPLAINED', 'failed', 20],
  [VALIDATE, 'violation', 'VIOLATED', 'failed', 12],
  [SIMULATE, 'none', 'TESTED', 'tested', 0],
  [`${SIMULATE} --require-coverage`, 'none', 'INCOMPLETE', 'incomplete', 21],
  ['mutate Count --kinds guard --shard 2/2', 'none', 'EMPTY', 'incomplete', 0],
  ['mutate Count --kinds guard --time-limit 600', 'none', 'TESTED', 'tested', 0],
  ['mutate Count --time-limit 600', 'weak property', 'SURVIVED', 'failed', 22],
  ['mutate --min-score 1', 'none', 'TESTED', 'tested', 0],
  ['crosscheck Count.tla --engines embedded', 'none', 'INCOMPLETE', 'incomplete', 21],
  [`${REVIEW} --exit-code`, 'equal code', 'UNCHANGED', 'exhaustive', 0],
  [`${REVIEW} --exit-code`, 'wrong code', 'REFUTED', 'failed', 20],
  [`${REVIEW} --exit-code`, 'no property', 'CHANGED', 'failed', 20],
  [REVIEW, 'no property', 'CHANGED', 'tested', 0],
];

function lengthened(text: string): string {
  return text.replaceAll('LONG', LONG);
}

/** A repository whose working tree has the edit. */
function project(edit: keyof typeof EDITS): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const write = (files: Files): void => folder.write(JSON.parse(lengthened(JSON.stringify(files))));

  write(FILES);
  for (const line of [
    'init -q',
    'add .',
    '-c user.name=a -c user.email=a@example.com commit -qm a',
  ])
    execFileSync('git', line.split(' '), { cwd: folder.path });
  write(EDITS[edit]);
  return folder;
}

/** Runs all commands but the last, and returns its arguments. */
async function prepare(folder: Folder, commands: string): Promise<readonly string[]> {
  const all = lengthened(commands)
    .split('; ')
    .map((line) => line.split(' '));
  for (const argv of all.slice(0, -1)) await folder.run(argv);
  return all.at(-1) ?? [];
}

it.each(ROWS)(
  '%s (edit: %s) ends with %s, which is %s',
  async (commands, edit, label, outcome, exit) => {
    const folder = project(edit);
    const argv = await prepare(folder, commands);

    const text = await folder.run(argv);
    const json = await folder.run([...argv, '--json']);
    const document: VerdictFields = JSON.parse(json.out);
    expect([text.code, json.code], text.out + text.err).toEqual([exit, exit]);
    expect(document).toMatchObject({ outcome, conclusion: { label } });

    const last = text.out.trimEnd().split('\n').at(-1) ?? '';
    const start = last.replace(/\.\.\..*/, '');
    expect(last.length).toBeLessThanOrEqual(100);
    expect(last).toMatch(new RegExp(`^${label}  `));
    expect(`${label}  ${document.conclusion.summary}`.slice(0, start.length)).toBe(start);

    if (outcome === 'exhaustive') expect(last).toMatch(/within the(se)? bounds/);
    else expect(last).not.toContain('Checked every');
    if (outcome === 'tested')
      expect(last).toMatch(
        /not (exhaustive|checked|show)|(nothing|No property) was|agree (as far as compared|within the bounds)|holds within the bounds|only tested/,
      );
  },
);

it.each(['check Count', 'check --unknown', 'conform', VALIDATE, 'mutate Count', 'merge'])(
  'the error document of %s is incomplete',
  async (command) => {
    const folder = project('syntax error');
    const { code, out } = await folder.run([...(await prepare(folder, command)), '--json']);
    expect(code).not.toBe(0);
    expect(JSON.parse(out)).toMatchObject({ verdict: 'error', outcome: 'incomplete' });
  },
);

it.each(['check .', SIMULATE, 'mutate Count'])(
  'an interrupted %s is incomplete',
  async (command) => {
    const argv = [...command.split(' '), '--json'];
    const { code, out } = await project('none').run(argv, { interrupted: () => true });
    expect([code, JSON.parse(out).outcome]).toEqual([21, 'incomplete']);
  },
);

it('conform never prepares a pass as its output for a forced stop', async () => {
  const { setOutputOnAbort } = await project('none').run(['conform', '--workers', '1', '--json']);
  expect(JSON.parse(setOutputOnAbort?.stdout ?? '{}').outcome).toBe('incomplete');
});

it('a pass of simulate counts the kinds of faults that never occurred', async () => {
  const { out } = await project('none').run(SIMULATE.split(' '));
  expect(out).toMatch(/Not checked +all other seeds\n +\d+ of \d+ kinds of faults/);
});

it('a merge of several runs ends with the failure of any run', async () => {
  const folder = project('violation');
  const { code, out } = await folder.run(
    await prepare(folder, 'check . --shard 1/1; conform --model two --shard 1/1; merge'),
  );
  expect(code).toBe(20);
  expect(out).toMatch(/\nIDENTICAL {2}[\s\S]*\nUNEXPECTED {2}Count\.cfg: .*\n$/);
});
