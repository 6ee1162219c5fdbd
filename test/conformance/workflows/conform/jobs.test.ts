/** A replay splits its traces into batches. The result must stay incomplete until every batch has finished. */
import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { replayAll } from '../../../../conformance/workflows/conform/jobs.ts';
import type { ModelReport } from '../../../../conformance/workflows/conform/model-report.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const files = Array.from({ length: 101 }, (_, i) => `trace-${i}.txt`);
const trace = readFileSync(new URL('../../traces/tlc/output.txt', import.meta.url), 'utf8');
folder.write(Object.fromEntries(files.map((file) => [file, trace])));

const task = { mode: 'replay', files, leftOut: [], config: undefined } as const;
const job = { argument: 'paxos', model: 'small', task, coverage: false, cwd: folder.path, colors: false };
const observer = { soFar() {}, warn() {}, outOfMemory() {}, interrupted: () => false };

const told = (reports: readonly ModelReport[] = []): unknown =>
  reports.map(({ traces, result }) => [traces.length, result.verdict, result.message]);

test('a partial replay result is incomplete until all batches of traces have run', async () => {
  const heard: (readonly ModelReport[])[] = [];
  const found = await replayAll(job, 1, { ...observer, soFar: (reports) => heard.push(reports) });
  expect(told(heard[0])).toEqual([[50, 'incomplete', 'interrupted']]);
  expect(told(found)).toEqual([[101, 'identical', undefined]]);
});

test.each([0, 2])('a replay interrupted after %i traces of its only batch is incomplete', async (most) => {
  let asked = 0;
  const few = { ...job, task: { ...task, files: files.slice(0, 3) } };
  expect(told(await replayAll(few, 1, { ...observer, interrupted: () => ++asked > most }))).toEqual([[most, 'incomplete', 'interrupted']]);
});
