import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Entry } from '../../../../../src/client/index.ts';
import {
  decodeBatch,
  encodeBatch,
  encodeEntry,
} from '../../../../../src/node/server/state/batch.ts';
import { condenser, Replicated } from '../../../../../src/node/server/state/state-machine.ts';
import { type Add, type Counters, counters } from '../../cluster.ts';

const TIMEOUT = 1_000_000;

/** Entries from a few clients, including duplicates and invalid sessions. */
const entry: fc.Arbitrary<Entry<Add>> = fc.oneof(
  fc.record({
    type: fc.constant('register' as const),
    client: fc.constantFrom('x', 'y'),
    time: fc.nat(1000),
  }),
  fc.record({
    type: fc.constant('command' as const),
    client: fc.constantFrom('x', 'y'),
    time: fc.nat(1000),
    session: fc.constantFrom(1, 2, 3),
    serial: fc.integer({ min: 1, max: 6 }),
    lowest: fc.integer({ min: 1, max: 3 }),
    op: fc.record({ key: fc.constantFrom('a', 'b'), n: fc.integer({ min: 1, max: 3 }) }),
  }),
);
/** Log values: batches, and `undefined` for entries without commands. */
const values = fc.array(
  fc.option(
    fc.array(entry, { maxLength: 4 }).map((entries) => encodeBatch(entries.map(encodeEntry))),
    { nil: undefined },
  ),
  { maxLength: 12 },
);

function state(m: Replicated<Counters, Add, number>): unknown {
  return [
    m.applied(),
    m.commands(),
    m.sessions(),
    m.query({ key: 'a', n: 0 }),
    m.query({ key: 'b', n: 0 }),
  ];
}

describe('a batch', () => {
  it('a batch of log entries is unchanged by encoding and decoding', () => {
    fc.assert(
      fc.property(fc.array(entry), (entries) => {
        expect(decodeBatch(encodeBatch(entries.map(encodeEntry)), counters.decode)).toEqual(
          entries,
        );
      }),
    );
  });

  it.each([
    '',
    '{}',
    '[1]',
    '[["x"]]',
    '[["",1]]',
    '[["x",-1]]',
    '[["x",1,2]]',
    '[["x",1,2,3,4,{},5]]',
    '[["x",1,2,3,4]]',
  ])('the decoder rejects a malformed batch of log entries (input: %s)', (text) => {
    expect(decodeBatch(text, counters.decode)).toBeUndefined();
  });
});

/** A new state machine, loaded from a snapshot. */
function loaded(index: number, machine: readonly string[]) {
  const m = new Replicated(counters, TIMEOUT);
  m.install({ index, machine });
  return m;
}

describe('a replicated state machine', () => {
  it('after random snapshots and restarts, a state machine has the same state as a copy that never restarted', () => {
    const deeds = fc.array(fc.tuple(values, fc.constantFrom('none', 'snapshot', 'restart')), {
      maxLength: 12,
    });
    const condense = condenser(counters, TIMEOUT);
    fc.assert(
      fc.property(deeds, (all) => {
        const reference = new Replicated(counters, TIMEOUT);
        let one = new Replicated(counters, TIMEOUT);
        // A whole snapshot: a base, if there is one, and the batches after it.
        let machine: readonly string[] = [];
        for (const [log, deed] of all) {
          for (const v of log) expect(one.apply(v)).toEqual(reference.apply(v));
          machine = [...machine, ...log.flatMap((v) => v ?? [])];
          if (deed === 'snapshot') machine = condense(machine);
          if (deed === 'restart') one = loaded(one.applied(), machine);
          expect(state(one)).toEqual(state(reference));
          expect(state(loaded(one.applied(), condense(machine)))).toEqual(state(reference));
        }
      }),
    );
  });

  it("applying a committed entry that cannot be decoded throws an error that names the entry's index", () => {
    const m = new Replicated(counters, TIMEOUT);
    expect([m.apply(undefined), m.applied(), m.commands()]).toEqual([[], 1, 0]);
    expect(() => m.apply('garbage')).toThrow(
      'committed entry 2 has a command that this version cannot decode',
    );
    expect(m.applied()).toBe(1);
    expect(() => m.install({ index: 3, machine: ['[["x"]]'] })).toThrow(
      'a snapshot has a command that this version cannot decode',
    );
  });

  it('installing a malformed snapshot throws', () => {
    for (const text of [
      '{',
      '{}',
      '{"count":1,"time":0,"sessions":{"x":{}},"pieces":0}',
      '{"count":1,"time":0,"sessions":{},"pieces":1}',
    ]) {
      expect(() =>
        new Replicated(counters, TIMEOUT).install({ index: 3, machine: [text] }),
      ).toThrow('a snapshot is not one of this application');
    }
  });
});
