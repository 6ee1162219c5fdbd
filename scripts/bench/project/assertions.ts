/** Runs one test assertion: `assertions.ts ASSERTION BINDING`. */
import { test } from 'node:test';
import {
  expectLockstep,
  expectRefusal,
  expectReplay,
  replayTests,
} from 'lockstep-consensus/vitest';

const [assertion = '', file] = process.argv.slice(2);
const { binding } = await import(`./${file}`);

const ASSERTIONS: Readonly<Record<string, () => unknown>> = {
  expectLockstep: () => expectLockstep(binding),
  expectReplay: () => expectReplay(binding, 'traces'),
  expectRefusal: () => expectRefusal(binding, 'traces'),
  replayTests: () => replayTests(test, binding, 'traces'),
};
const run = ASSERTIONS[assertion];
if (run === undefined) throw new Error(`There is no assertion ${assertion}`);
await run();
