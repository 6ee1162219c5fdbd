/** A run must not pass while one of its jobs is unfinished. */

import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { compareAll, replayAll } from '../../../../conformance/workflows/conform/jobs.ts';
import { projectFor } from '../../../../conformance/workflows/conform/load.ts';
import type { ModelReport } from '../../../../conformance/workflows/conform/model-report.ts';
import { byModel } from '../../../../conformance/workflows/conform/model-report.ts';
import { emptyReport } from '../../../../conformance/workflows/conform/run.ts';
import { withoutReport } from '../../../../conformance/workflows/index.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const files = Array.from({ length: 101 }, (_, i) => `trace-${i}.txt`);
const trace = readFileSync(new URL('../../traces/tlc/output.txt', import.meta.url), 'utf8');
folder.write(Object.fromEntries(files.map((file) => [file, trace])));

const task = { mode: 'replay', files, leftOut: [], config: undefined } as const;
const job = {
  argument: 'paxos',
  model: 'small',
  task,
  coverage: false,
  cwd: folder.path,
  colors: false,
};
const observer = { soFar() {}, warn() {}, outOfMemory() {}, interrupted: () => false };

const told = (reports: readonly ModelReport[] = []): unknown =>
  reports.map(({ traces, result }) => [traces.length, result.verdict, result.message]);

test('while traces are still being replayed on the code, the report of the results so far is marked as incomplete', async () => {
  const heard: (readonly ModelReport[])[] = [];
  const found = await replayAll(job, 1, { ...observer, soFar: (reports) => heard.push(reports) });
  expect(told(heard[0])).toEqual([[50, 'incomplete', 'interrupted']]);
  expect(told(found)).toEqual([[101, 'identical', undefined]]);
});

test.each([0, 2])(
  'a replay that is interrupted after %i of its traces is reported as incomplete',
  async (most) => {
    let asked = 0;
    const few = { ...job, task: { ...task, files: files.slice(0, 3) } };
    expect(
      told(await replayAll(few, 1, { ...observer, interrupted: () => ++asked > most })),
    ).toEqual([[most, 'incomplete', 'interrupted']]);
  },
);

test('after an interrupt, a model that never started is counted as not run, even if all started models finished', async () => {
  folder.write({
    'One.tla': "---- MODULE One ----\nVARIABLE n\nInit == n = 0\nStay == n' = n\n====\n",
    'One.cfg': 'INIT Init\nNEXT Stay\n',
    'one.mjs': `import { workerData } from 'node:worker_threads';
      const binding = {
        protocol: 'one', spec: 'One.tla', models: ['a', 'b', 'c'].map((name) => ({ name, config: 'One.cfg', size: 'default' })),
        code() {
          // Waits until the pool has noticed the interruption.
          while (Atomics.load(workerData, 0) === 0);
          return { init: () => [{ n: 0 }], actions: () => [{ type: 'Stay' }], next: (s) => s };
        },
        refinement: (t) => ({ variables: { n: (s) => t.int(s.n) }, actions: { Stay: () => [{ name: 'Stay', parameters: [] }] } }),
        source: (name) => ({ file: 'one.mjs', name }),
      };
      export const one = { ...binding, open: (use) => use(binding) };`,
  });
  const search = {
    ...job,
    argument: 'one.mjs',
    model: undefined,
    task: { mode: 'exhaustive', maxStates: undefined },
  } as const;
  const jobs = ['a', 'b', 'c'].map((name, index) => ({ ...search, name, index }));
  const options = {
    project: await projectFor('one.mjs', folder.path),
    workers: 2,
    traceOut: undefined,
  };
  const reports = await compareAll(jobs, options, { ...observer, interrupted: () => true });
  expect(reports.map(({ result }) => result.verdict)).toEqual(['identical', 'identical']);
  expect(withoutReport(['one/a', 'one/b', 'one/c'], reports)).toEqual(['one/c']);
});

test('when two conformance reports are merged, a warning that the code omits a choice that the specification allows is kept', () => {
  const plain = emptyReport('lock');
  const choices = [{ action: 'Grant', count: 1, example: 'holder = c2' }];
  expect(byModel([plain, { ...plain, result: { ...plain.result, choices } }])).toMatchObject([
    { result: { choices } },
  ]);
});
