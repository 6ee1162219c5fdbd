/** The comparison of calls, which lets a review of our own protocols skip the old version. */

import { describe, expect, test, vi } from 'vitest';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';
import { changedFunctions } from '../../../../conformance/workflows/review/changed-functions.ts';
import { Declarations } from '../../../../conformance/workflows/review/declarations.ts';
import type { Version } from '../../../../conformance/workflows/review/versions.ts';
import { produce } from '../../../../src/core/immer.ts';

/** A difference lasts for the life of the module, so each test loads it again. */
function freshCalls() {
  vi.resetModules();
  return import('../../../../conformance/workflows/review/calls.ts');
}

const fail = () => {
  throw new Error('failed');
};

describe('a compared function', () => {
  test.each<[string, unknown, unknown, boolean]>([
    ['equal data', { log: [1, { a: undefined }] }, { log: [1, { a: undefined }] }, true],
    ['another value deep inside', { log: [{ term: 1 }] }, { log: [{ term: 2 }] }, false],
    ['a refusal', { a: 1 }, undefined, false],
    ['a further key', { a: 1 }, { a: 1, b: undefined }, false],
    ['another order of keys', { a: 1, b: 1 }, { b: 1, a: 1 }, false],
    ['a longer list', [1], [1, 1], false],
    ['an object for a list', [], { length: 0 }, false],
    ['sets, whose elements are hidden', new Set([1]), new Set([2]), false],
  ])('returns the new result, and judges %s', async (_, before, now, agrees) => {
    const { callsAgree, comparedWith } = await freshCalls();
    const step = comparedWith(
      'step',
      () => before,
      () => now,
    );
    expect(step()).toBe(now);
    expect(callsAgree(['step'])).toBe(agrees);
  });

  test('stays different after one different call', async () => {
    const { callsAgree, comparedWith } = await freshCalls();
    const step = comparedWith('step', Boolean, () => true);
    step(0);
    step(1);
    expect(callsAgree(['step'])).toBe(false);
  });

  test('differs if only the old version throws', async () => {
    const { callsAgree, comparedWith } = await freshCalls();
    comparedWith('step', fail, () => undefined)();
    expect(callsAgree(['step'])).toBe(false);
  });

  test('differs if the new version throws, and passes the error on', async () => {
    const { callsAgree, comparedWith } = await freshCalls();
    expect(comparedWith('step', () => undefined, fail)).toThrow('failed');
    expect(callsAgree(['step'])).toBe(false);
  });

  test('changes a draft only once', async () => {
    const { callsAgree, comparedWith } = await freshCalls();
    const grow = (draft: unknown) => void (draft as number[]).push(1);
    const step = comparedWith('step', grow, grow);
    expect(produce([] as number[], (draft) => void step(draft))).toEqual([1]);
    expect(callsAgree(['step'])).toBe(false);
  });

  test('does not vouch for a function that was never wrapped', async () => {
    const { callsAgree } = await freshCalls();
    expect([callsAgree(['step']), callsAgree(undefined)]).toEqual([false, false]);
  });
});

const MODULES: Readonly<Record<string, string>> = {
  'conformance/binding.ts': `
    import { step } from '../src/step.ts';
    export const binding = { step, bound: 3 };`,
  'src/step.ts': `
    import { Up, Down } from './actions.ts';
    export function step(s, type) { return type === 'Up' ? Up(s) : Down(s); }`,
  'src/actions.ts': `
    const TOP = 5;
    function hasRoom(s) { return s < TOP; }
    function Size(s) { return s; }
    export function Up(s) { return hasRoom(s) ? Size(s) + 1 : undefined; }
    export function Down(s) { return Size(s) - 1; }`,
};

test.each<[string, string, string, readonly string[] | undefined]>([
  ['an action', '- 1', '- 2', ['Down']],
  ['a private helper', 's < TOP', 's <= TOP', ['Up']],
  ['a constant', 'TOP = 5', 'TOP = 6', ['Up']],
  ['a helper of two actions', 'return s; }', 'return +s; }', ['Down', 'Up']],
  ['the caller of the actions', "=== 'Up'", "!== 'Up'", undefined],
  ['the binding', 'bound: 3', 'bound: 4', undefined],
  ['an import that swaps two actions', '{ Up, Down }', '{ Up as Down, Down as Up }', undefined],
  ['a statement that runs at load time', 'const TOP', 'console.log(); const TOP', undefined],
  ['an action that becomes a constant', 'function Down(s)', 'const Down = (s) =>', undefined],
])('an edit of %s is compared in these functions', (_, before, after, expected) => {
  const compiler = loadCompiler();
  const codeOf = (edit: (text: string) => string) => ({
    declarations: new Declarations(
      compiler,
      new Map(Object.entries(MODULES).map(([path, text]) => [path, edit(text)])),
      new Map(),
    ),
    roots: [{ file: 'conformance/binding.ts', name: 'binding' }],
  });
  const found = changedFunctions(
    { containsEngine: true } as Version,
    codeOf((text) => text),
    codeOf((text) => text.replace(before, after)),
    new Set(['Up', 'Down', 'Size']),
  );
  expect(found?.map(({ name }) => name).sort()).toEqual(expected);
});
