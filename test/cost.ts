/**
 * Appends the processor time of each test file to the file that CI_COSTS names. The gate selects
 * tests by these costs (scripts/ci/costs.ts). A worker runs one file at a time, so the file's cost
 * is the growth of the worker's time, with its threads and the processes that it has waited for.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { afterAll, expect } from 'vitest';

/**
 * Linux reports times in hundredths of a second to every program, whatever the kernel's own tick
 * is.
 */
const TICKS_PER_SECOND = 100;
const STAT = '/proc/self/stat';

/**
 * proc_pid_stat(5): fields 14 to 17 are utime, stime, cutime and cstime. Field 2 is a name in
 * parentheses, which may contain spaces.
 */
function processorSeconds(): number {
  const stat = readFileSync(STAT, 'utf8');
  const fromThird = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fromThird.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

const costs = process.env['CI_COSTS'];
if (costs !== undefined && existsSync(STAT)) {
  const start = processorSeconds();
  const file = relative('.', expect.getState().testPath ?? '');
  afterAll(() => appendFileSync(costs, `${file}\t${(processorSeconds() - start).toFixed(1)}\n`));
}
