import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import {
  errorCode,
  isAnyError,
  isAnyMap,
  isAnyPromise,
  isAnySet,
  isPrototypeFor,
} from '../../../conformance/support/index.ts';

test('built-in objects of another realm are recognised', () => {
  const values: unknown[] = runInNewContext(
    '[new Map(), new Set(), Promise.resolve(), new TypeError(), new Error(), {}, null]',
  );
  const tests = [isAnyMap, isAnySet, isAnyPromise, (x: unknown) => isAnyError(x, TypeError)];
  for (const [i, is] of tests.entries())
    expect(values.flatMap((x, j) => (is(x) ? j : []))).toEqual([i]);
  expect(errorCode(runInNewContext('Object.assign(new Error(), { code: "ENOENT" })'))).toBe(
    'ENOENT',
  );
});

test.each([
  ['({})', true],
  ['new (class Lock {})()', false],
  ['Object.create({ a: 1 })', false],
  ['Object.create(Object.create(null))', false],
])('%s of another realm is a plain object: %s', (code, isPlain) => {
  expect(isPrototypeFor(Object.getPrototypeOf(runInNewContext(code)), Object)).toBe(isPlain);
});
