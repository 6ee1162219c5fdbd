/** Runs mutants in child processes, and checks that no temporary copy is left behind. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { paxosMutants } from '../../../../conformance/bindings/paxos/mutants.ts';
import { type MutationOptions, runMutants } from '../../../../conformance/mutation/code/run.ts';
import { readSources } from '../../../../conformance/mutation/code/sources.ts';
import type { Mutant } from '../../../../conformance/mutation/fault-list.ts';
import type { MutantReport } from '../../../../conformance/mutation/verdict.ts';
import { Folder } from '../../cli/support.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

const none: Mutant = {
  id: 'N1',
  title: 'no change',
  why: 'The order of two tests does not matter.',
  breaks: 'nothing',
  file: 'src/paxos/actions.ts',
  in: 'ReceivePromise',
  find: "  if (s.phase !== 'prepare') return undefined;\n  if (m.bal !== s.bal) return undefined;\n",
  replace:
    "  if (m.bal !== s.bal) return undefined;\n  if (s.phase !== 'prepare') return undefined;\n",
};

const endless: Mutant = {
  ...none,
  id: 'N2',
  title: 'a step without end',
  find: 'const state =',
  replace: 'for (;;); const state =',
};

async function run(
  mutants: readonly Mutant[],
  options: Partial<MutationOptions> = {},
): Promise<readonly MutantReport[]> {
  return runMutants({
    protocol: 'paxos',
    sources: await readSources(root, paxosMutants),
    root,
    program: new URL('../../../../conformance/cli/commands/mutate-process.ts', import.meta.url),
    models: () => ['small'],
    mutants,
    signal: new AbortController().signal,
    ...options,
  });
}

const known = (id: string): Mutant =>
  paxosMutants.mutants.find((m) => m.id === id) ?? expect.unreachable(id);
/** A private temporary folder, so that other tests' copies are not counted. */
const place = mkdtempSync(join(tmpdir(), 'lockstep-test-'));
const copies = (): readonly string[] =>
  readdirSync(place).filter((name) => name.startsWith('lockstep-mutant-'));

beforeEach(() => void vi.stubEnv('TMPDIR', place));
afterEach(() => expect(copies()).toEqual([]));
afterAll(() => rmSync(place, { recursive: true, force: true }));

describe('a run', () => {
  it('a mutant that loops for ever is stopped at the time limit and reported as incomplete', async () => {
    const reports = await run([endless], { limits: { seconds: 3, megabytes: 512 } });
    expect(reports).toMatchObject([
      { id: 'N2', verdict: 'incomplete', message: 'the limit of 3 seconds was reached' },
    ]);
  });

  it("mutation testing reports the error of a mutant's process that fails to start", async () => {
    const reports = await run([none], { program: new URL('file:///nowhere/to/be/found.js') });
    expect(reports).toMatchObject([
      { verdict: 'incomplete', message: expect.stringMatching(/Cannot find module/) },
    ]);
  });

  it('an interrupt marks running and waiting mutants as incomplete', async () => {
    const abort = new AbortController();
    setTimeout(() => abort.abort(), 300);
    const reports = await run([endless, known('X5')], { signal: abort.signal, workers: 1 });
    expect(reports).toMatchObject([
      { id: 'N2', verdict: 'incomplete', message: 'interrupted' },
      { id: 'X5', verdict: 'incomplete', message: 'interrupted' },
    ]);
  });
});

describe('lockstep mutate', () => {
  const folder = new Folder();
  afterEach(() => folder.remove());

  it('mutation testing exits with 22 if a mutant survives because the model is too small', async () => {
    const { code, out } = await folder.run([
      'mutate',
      'paxos',
      '--only',
      'X2,X12',
      '--model',
      'small',
      '--json',
    ]);
    const document: unknown = JSON.parse(out);
    expect(document).toMatchObject({
      verdict: 'survived',
      mutants: [
        { id: 'X2', verdict: 'survived', by: 'lockstep: identical (small)', depth: 22 },
        { id: 'X12', verdict: 'equivalent', control: true, depth: 22 },
      ],
    });
    expect(code).toBe(22);
  });

  it('mutation testing prints a table of mutants and a summary in the last line', async () => {
    const { code, out } = await folder.run(['mutate', '--only', 'X5', '--model', 'small'], {
      columns: 200,
    });
    expect(out).toMatch(
      /^mutant +bug +verdict +depth +by +then breaks\nX5 +maxBal not durable +killed +3 +lockstep: RestartAcceptor\(a1\) leads elsewhere +\w+ after \d+ steps\n/,
    );
    expect(out).toMatch(
      / 1 mutant killed, 0 survived, 0 equivalent, 0 undecided\n.*Repeat +lockstep mutate --only X5 --model small\n\nTESTED /s,
    );
    expect(code).toBe(0);
  });

  it('mutate kills a Raft mutant that stops a new leader from committing, and names the violated property', async () => {
    const { code, out } = await folder.run(['mutate', 'raft', '--only', 'R32,R44', '--json']);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'ok',
      mutants: [
        {
          id: 'R32',
          verdict: 'killed',
          models: ['pair'],
          depth: 5,
          violation: { property: 'NewLeaderCommits' },
        },
        { id: 'R44', verdict: 'equivalent', control: true, models: ['small'] },
      ],
    });
    expect(code).toBe(0);
  });

  it('mutation testing kills a pull-based Raft mutant, and reports the violated property', async () => {
    const { code, out } = await folder.run(['mutate', 'pull-raft', '--only', 'P8,P16', '--json']);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'ok',
      mutants: [
        {
          id: 'P8',
          verdict: 'killed',
          models: ['small'],
          violation: { property: 'LearnsFromItsSource' },
        },
        { id: 'P16', verdict: 'equivalent', control: true, models: ['pair'] },
      ],
    });
    expect(code).toBe(0);
  });

  it('an interrupted `lockstep mutate` exits with 21, the code for an inconclusive result', async () => {
    const { code, out, setOutputOnAbort } = await folder.run(['mutate', 'all', '--json'], {
      interrupted: () => true,
    });
    expect(JSON.parse(out)).toMatchObject({ verdict: 'incomplete' });
    expect(code).toBe(21);
    expect(setOutputOnAbort?.exitCode).toBe(21);
  });

  it.each([
    [
      ['mutate', 'nothing'],
      /no mutants of nothing; these protocols have mutants: paxos, multi-paxos, .*raft, /,
    ],
    [['mutate', '--only', 'X1,X99'], /no mutant X99; there are: X1, /],
    [['mutate', '--only', ','], /--only needs the ids/],
    [
      ['mutate', 'paxos', '--model', 'huge'],
      /There is no model huge; there are: paxos\/small, paxos\/votes, .*default/,
    ],
    [['mutate', '--workers', '0'], /--workers needs a positive whole number/],
  ])('mutate rejects the invalid arguments %j as a usage error', async (argv, message) => {
    const { code, err } = await folder.run(argv);
    expect(err).toMatch(message);
    expect(code).toBe(1);
  });
});
