/** A setup file for vitest in the instrumented copy. It records what each test file has reached. */
import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';
import { afterAll, expect } from 'vitest';
import { takeCounters } from './counters.ts';

afterAll(() => {
  const name = relative('.', expect.getState().testPath ?? '');
  appendFileSync('reached.jsonl', `${JSON.stringify({ name, reached: takeCounters() })}\n`);
});
