/** The commands of each release must still be accepted, and give compatible output. */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { brokenIn, type CommandLine } from './cli/definitions.ts';
import { commandLine } from './cli/program.ts';
import { type Answer, answerTo, CASES, missing } from './cli/runs.ts';
import { RELEASES } from './releases.ts';

/** The releases share cases, and each is run once. */
const answered = new Map<object, Answer>();

/**
 * Any valid temporal counterexample will do, so its middle states may change.
 * tlc-counterexamples.test.ts checks their validity.
 */
function promised(lines: Answer['lines']): Answer['lines'] {
  if (!lines?.some((line) => /^Error: Temporal|STARTMSG 2116:/.test(line))) return lines;
  const end = lines.findIndex((line) => /: Stuttering$|STARTMSG 2218:/.test(line));
  const [, second = end] = lines.flatMap((line, i) =>
    /^State \d+: <|STARTMSG 2217:/.test(line) ? [i] : [],
  );
  return lines
    .filter((_, i) => i < second || i >= end)
    .map((line) => line.replace(/^State \d+: Stuttering/, 'Stuttering'));
}

describe.each(RELEASES)('%s', (release) => {
  const {
    commands,
    answers,
  }: { readonly commands: CommandLine; readonly answers: readonly Answer[] } = JSON.parse(
    gunzipSync(readFileSync(new URL(`./cli/${release}.gz`, import.meta.url))).toString(),
  );

  it('every command still accepts the arguments and options that it accepted in an earlier release', async () => {
    expect(Object.keys(commands)).toContain('engines install');
    expect(brokenIn(commands, await commandLine())).toEqual([]);
  });

  it.each(CASES[release].map((one, n) => [one.argv.join(' '), one, answers[n]] as const))(
    'the command "lockstep %s" gives the same exit code and output as in an earlier release',
    async (_, one, old) => {
      const now = answered.get(one) ?? (await answerTo(one));
      answered.set(one, now);
      expect(old).toBeDefined();
      expect(now.code).toBe(old?.code);
      expect(missing(old?.document, now.document, one.fieldsOnly === true)).toEqual([]);
      expect(promised(now.lines)).toEqual(promised(old?.lines));
      expect(old?.written.filter((file) => !now.written.includes(file))).toEqual([]);
    },
  );
});

it('comparing two versions of the CLI reports a removed command or option as a breaking change', () => {
  const old: CommandLine = {
    run: {
      arguments: [{ takes: 'maybe', several: true }],
      options: {
        '--to': { takes: 'value', default: 1 },
        '--as': { takes: 'value', choices: ['a', 'b'] },
        '--all': { takes: 'nothing' },
      },
    },
  };
  const broken: CommandLine = {
    run: {
      arguments: [{ takes: 'value' }, { takes: 'value' }],
      options: {
        '--to': { takes: 'value', default: 2 },
        '--as': { takes: 'maybe', choices: ['a', 'c'] },
      },
    },
  };
  expect(brokenIn(old, { ...old, more: { arguments: [{ takes: 'value' }], options: {} } })).toEqual(
    [],
  );
  expect(brokenIn(old, {})).toEqual(['run is gone']);
  expect(brokenIn(old, broken)).toEqual([
    'run, argument 1, took maybe, and takes value',
    'run, argument 1, takes one only',
    'run needs one more argument',
    'run --to was 1 by default, and is 2',
    'run --as took value, and takes maybe',
    'run --as does not take b',
    'run --all is gone',
  ]);
  const document = { verdict: 'ok', states: [1, { n: 2 }], seconds: 3 };
  expect(missing(document, { ...document, seconds: 4, more: 1 }, false)).toEqual([]);
  expect(missing(document, { verdict: 'fine', states: [1, {}] }, true)).toEqual([
    '.verdict was "ok" and is "fine"',
    '.states.1.n is gone',
    '.seconds is gone',
  ]);
});
