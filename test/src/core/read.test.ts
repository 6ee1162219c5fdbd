/** Tests the readers of untrusted data. Each protocol's decoder has its own tests. */
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { read } from '../../../src/core/index.ts';

const { either, index, is, maybe, name, object, omittable, tagged, text, where } = read;

describe('an object', () => {
  const vote = object({ term: index, votedFor: maybe(name) });

  it('the object validator rejects an object with an extra, missing or invalid field', () => {
    expect(JSON.stringify(vote({ votedFor: 's1', term: 1 }))).toBe('{"term":1,"votedFor":"s1"}');
    for (const x of [
      { term: 1 },
      { term: 1, votedFor: 's1', more: 0 },
      { term: 1, voted: 's1' },
      { term: -1, votedFor: 's1' },
      [1, 's1'],
      null,
    ])
      expect(vote(x)).toBeUndefined();
  });

  it('the object validator accepts undefined only in a field whose declaration allows it', () => {
    expect(vote({ term: 1, votedFor: undefined })).toEqual({ term: 1, votedFor: undefined });
    expect(vote({ term: undefined, votedFor: undefined })).toBeUndefined();
    expect(vote({ term: 1, votedFor: '' })).toBeUndefined();
    const run = (): never => {
      throw new Error('code of the data was run');
    };
    expect(
      vote(Object.defineProperty({ term: 1 }, 'votedFor', { get: run, enumerable: true })),
    ).toBeUndefined();
    expect(
      omittable(
        'votedFor',
        vote,
      )(Object.defineProperty({}, 'term', { get: run, enumerable: true })),
    ).toBeUndefined();
  });

  it('the object validator accepts an object without an optional field, but not without a required field', () => {
    const stored = omittable('votedFor', vote);
    expect(stored({ term: 1 })).toStrictEqual({ term: 1, votedFor: undefined });
    expect(stored({ term: 1, votedFor: 's1' })).toStrictEqual({ term: 1, votedFor: 's1' });
    for (const x of [
      {},
      { votedFor: 's1' },
      { term: 1, voted: 's1' },
      { term: 1, votedFor: null },
      null,
    ])
      expect(stored(x)).toBeUndefined();
  });

  it('the object validator accepts a plain object that was created in another Node vm context', () => {
    expect(vote(runInNewContext('({ term: 1, votedFor: "s1" })'))).toStrictEqual({
      term: 1,
      votedFor: 's1',
    });
    expect(vote(Object.assign(new Date(0), { term: 1, votedFor: 's1' }))).toBeUndefined();
  });
});

it('the `tagged` validator checks an object against the shape that its `type` field selects', () => {
  const message = tagged<
    { readonly type: 'Ask'; readonly a: number } | { readonly type: 'Tell'; readonly b: string }
  >({
    Ask: { a: index },
    Tell: { b: text },
  });
  expect(message({ a: 1, type: 'Ask' })).toEqual({ type: 'Ask', a: 1 });
  for (const x of [
    { type: 'Tell', a: 1 },
    { type: 'toString' },
    { type: '__proto__', b: '' },
    { a: 1 },
    'Ask',
    undefined,
  ])
    expect(message(x)).toBeUndefined();
});

it("a validator built as \"either a number below 10 or 'all'\" accepts 1 and 'all', and rejects 11", () => {
  const small = where(index, (n) => n < 10);
  expect([1, 11, 'all'].map(either<number | string>(small, is('all')))).toEqual([
    1,
    undefined,
    'all',
  ]);
});
