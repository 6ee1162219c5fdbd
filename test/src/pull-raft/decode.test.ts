/** The decoder returns a valid message or `undefined`. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { propertiesOf } from '../../../src/core/assert.ts';
import { decode, type PullRaftMessage } from '../../../src/pull-raft/index.ts';
import { paths, replaced } from '../mutations.ts';
import { anyMessage } from './arbitrary.ts';
import {
  entries,
  heartbeat,
  heartbeatAnswer,
  noop,
  position,
  pull,
  pulled,
  report,
  requestVote,
  stepUp,
  vote,
} from './make.ts';

const read: PullRaftMessage = { type: 'ReadResponse', from: 's1', term: 0, read: 'r1', index: 3 };
const answer = pulled(2, [...entries(1, 2), noop(2)], 1, {
  commitPoint: position(1, 1),
  syncSource: 's3',
});

/** One message of each type. */
const one: readonly PullRaftMessage[] = [
  requestVote(1, position(1, 1), { dryRun: true }),
  vote(1, false),
  pull(3, true),
  answer,
  report(2, { s1: position(1, 1) }),
  heartbeat(2, position(1, 1), { round: 4 }),
  heartbeatAnswer(2, position(0, 0)),
  stepUp(2),
  read,
];

describe('decode', () => {
  it.each(one.map((m) => [m.type, m] as const))(
    'a valid message (%s) is decoded from JSON to an equal copy',
    (_, m) => {
      expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
      expect(decode(m)).not.toBe(m);
    },
  );

  it('the decoder reads every generated message from JSON unchanged', () => {
    fc.assert(
      fc.property(anyMessage, (m) => {
        expect(decode(JSON.parse(JSON.stringify(m)))).toEqual(m);
      }),
    );
  });

  it('a message with one field replaced by junk is either rejected or decoded exactly as it is', () => {
    const wrong = fc.constantFrom(
      undefined,
      null,
      -1,
      0.5,
      Number.NaN,
      Infinity,
      2 ** 53,
      [],
      {},
      () => 1,
      Symbol('x'),
      [undefined],
    );
    fc.assert(
      fc.property(anyMessage, fc.nat(), wrong, (m, n, value) => {
        const all = paths(m);
        const changed = replaced(m, all[n % all.length] ?? [], value);
        const decoded = decode(changed);
        if (decoded !== undefined) expect(decoded).toEqual(changed);
      }),
      { numRuns: 1000 },
    );
  });

  it.each(one.map((m) => [m.type, m] as const))(
    'the decoder rejects a message (%s) that has an extra field or lacks a required one',
    (_, m) => {
      expect(decode({ ...m, extra: 1 })).toBeUndefined();
      expect(decode({ ...m, [Symbol('extra')]: 1 })).toBeUndefined();
      for (const gone of Object.keys(m)) {
        const rest = decode(Object.fromEntries(Object.entries(m).filter(([key]) => key !== gone)));
        // Only syncSource is optional, because the sender may have no sync source.
        if (gone === 'syncSource') expect(rest).toBeDefined();
        else expect([gone, rest]).toEqual([gone, undefined]);
      }
    },
  );

  it('the decoder rejects a message whose type is unknown or does not match its fields', () => {
    for (const type of [
      '',
      'Timeout',
      'constructor',
      '__proto__',
      'RequestVote',
      1,
      null,
      undefined,
    ])
      expect(decode({ ...stepUp(1), type })).toBeUndefined();
    for (const { type } of one) {
      if (type !== 'StepUpRequest') expect(decode({ ...stepUp(1), type })).toBeUndefined();
    }
  });

  it('the decoder rejects a message with inherited fields or getters', () => {
    const m = stepUp(1);
    expect(decode(Object.create(m))).toBeUndefined();
    expect(
      decode(Object.assign(Object.create({ term: 1 }), { type: m.type, to: m.to, from: m.from })),
    ).toBeUndefined();
    expect(
      decode({
        ...m,
        get term() {
          throw new Error('read');
        },
      }),
    ).toBeUndefined();
    expect(
      decode(
        JSON.parse('{"type":"StepUpRequest","to":"s1","from":"s2","term":1,"__proto__":{"x":1}}'),
      ),
    ).toBeUndefined();
    expect(decode(Object.assign([], m))).toBeUndefined();
  });

  it('the decoder accepts a log position (term, index) only if both numbers are 0 or both are positive integers', () => {
    const at = (term: unknown, index: unknown): unknown =>
      decode({ ...requestVote(1), position: { term, index } });
    expect(at(0, 0)).toBeDefined();
    expect(at(1, 1)).toBeDefined();
    for (const [term, index] of [
      [0, 1],
      [1, 0],
      [-1, 1],
      [1, 1.5],
      ['1', 1],
      [1, undefined],
    ] as const)
      expect(at(term, index)).toBeUndefined();
    expect(decode({ ...requestVote(1), position: { term: 1, index: 1, more: 1 } })).toBeUndefined();
  });

  it('pull requests and read responses always carry term 0, so the decoder rejects them if they carry another term', () => {
    expect(decode(pull(1))).toBeDefined();
    expect(decode({ ...pull(1), term: 1 })).toBeUndefined();
    expect(decode({ ...read, term: 1 })).toBeUndefined();
    // A position report may have term 0, as it did before the fix for SERVER-22136.
    expect(decode({ ...report(0, {}) })).toBeDefined();
  });

  it('the decoder accepts an entry only with a positive term and an optional string value', () => {
    const of = (found: unknown): unknown => decode({ ...answer, entries: found });
    expect(of([noop(1), { term: 1, value: '' }])).toBeDefined();
    for (const entry of [
      noop(0),
      { term: 1, value: undefined },
      { term: 1, value: 1 },
      { term: 1, type: 'noop' },
      { value: 'x' },
      null,
    ])
      expect(of([entry])).toBeUndefined();
  });

  it('the decoder rejects a sparse array, an array with extra properties and an array-like object', () => {
    const of = (found: unknown): unknown => decode({ ...answer, entries: found });
    expect(of([])).toBeDefined();
    expect(of(new Array(1))).toBeUndefined();
    expect(of(Object.assign([noop(1)], { name: 1 }))).toBeUndefined();
    expect(of({ 0: noop(1), length: 1 })).toBeUndefined();
  });

  it('the decoder rejects a malformed replication progress report, such as one with an empty member name', () => {
    const of = (found: unknown): unknown => decode({ ...report(1, {}), positions: found });
    expect(of({})).toBeDefined();
    expect(of({ s9: position(1, 1) })).toBeDefined();
    expect(of({ '': position(1, 1) })).toBeUndefined();
    expect(of({ s1: position(1, 1), s2: undefined })).toBeUndefined();
    expect(of({ s1: position(1, 1), [Symbol('s2')]: position(1, 1) })).toBeUndefined();
    expect(of([position(1, 1)])).toBeUndefined();
    expect(of(new Map([['s1', position(1, 1)]]))).toBeUndefined();
    const strange: unknown = JSON.parse('{"__proto__":{"term":1,"index":1}}');
    expect(Object.getPrototypeOf(propertiesOf(of(strange)).positions)).toBe(Object.prototype);
  });

  it('the decoder rejects a server name that is empty or not a string', () => {
    for (const key of ['to', 'from']) {
      expect(decode({ ...stepUp(1), [key]: '' })).toBeUndefined();
      expect(decode({ ...stepUp(1), [key]: 1 })).toBeUndefined();
    }
    expect(decode({ ...answer, syncSource: '' })).toBeUndefined();
    expect(decode({ ...answer, syncSource: undefined })).toBeUndefined();
    expect(decode({ ...read, to: undefined })).toBeUndefined();
  });
});
