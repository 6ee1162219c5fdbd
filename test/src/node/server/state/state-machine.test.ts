import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Entry } from '../../../../../src/client/index.ts';
import {
  decodeBatch,
  encodeBatch,
  encodeEntry,
} from '../../../../../src/node/server/state/batch.ts';
import { SnapshotTexts } from '../../../../../src/node/server/state/snapshot-format.ts';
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

/** A state machine that builds whole snapshots. */
function withTexts() {
  const m = new Replicated(counters, TIMEOUT);
  const texts = new SnapshotTexts(counters);
  const apply = m.apply.bind(m);
  const install = m.install.bind(m);
  return Object.assign(m, {
    apply(value: string | undefined) {
      if (value !== undefined) texts.add(value, value !== '[]');
      return apply(value);
    },
    install(at: { index: number; machine: readonly string[] }) {
      if (at.index !== m.applied()) install(at);
      texts.begin(at.machine);
    },
    isLong: (sizes: { snapshotSize: number; leastSnapshotSize: number }) =>
      texts.isLong(sizes.snapshotSize, sizes.leastSnapshotSize),
    prepare: () => texts.prepare(m.current()),
    nextSnapshot: () => texts.next(m.current()),
  });
}

/** A new state machine, loaded from a snapshot. */
function loaded(index: number, machine: readonly string[]) {
  const m = withTexts();
  m.install({ index, machine });
  return m;
}

describe('a replicated state machine', () => {
  it('after random snapshots and restarts, a state machine has the same state as a copy that never restarted', () => {
    // Each group of values is followed by nothing, writing one or all pieces, a snapshot or a
    // restart.
    const deeds = fc.array(
      fc.tuple(values, fc.constantFrom('none', 'piece', 'pieces', 'snapshot', 'restart')),
      { maxLength: 12 },
    );
    fc.assert(
      // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
      fc.property(deeds, (all) => {
        const reference = new Replicated(counters, TIMEOUT);
        let one = withTexts();
        let machine: readonly string[] = [];
        for (const [log, deed] of all) {
          for (const v of log) expect(one.apply(v)).toEqual(reference.apply(v));
          machine = [...machine, ...log.flatMap((v) => v ?? [])];
          if (deed === 'piece') one.prepare();
          if (deed === 'pieces') while (one.prepare() !== undefined);
          if (deed === 'snapshot') {
            machine = one.nextSnapshot();
            one.install({ index: one.applied(), machine });
          }
          if (deed === 'restart') one = loaded(one.applied(), machine);
          expect(state(one)).toEqual(state(reference));
          expect(state(loaded(one.applied(), one.nextSnapshot()))).toEqual(state(reference));
          expect(state(loaded(one.applied(), condenser(counters, TIMEOUT)(machine)))).toEqual(
            state(reference),
          );
        }
      }),
    );
  });

  it('taking 40 snapshots of a growing store writes each key fewer than five times on average', () => {
    const m = withTexts();
    const add = (serial: number, key: string): string =>
      encodeBatch([
        encodeEntry({
          type: 'command',
          client: 'x',
          time: 1,
          session: 1,
          serial,
          lowest: serial,
          op: { key, n: 1 },
        }),
      ]);
    m.apply(encodeBatch([encodeEntry({ type: 'register', client: 'x', time: 1 })]));
    let written = 0;
    const keys = 200;
    const rounds = 40;
    for (let round = 0; round < rounds; round++) {
      const log = Array.from({ length: keys / 10 }, (_, n) =>
        add(round * keys + n + 1, `key ${(round * keys) / 10 + n}`),
      );
      for (const v of log) m.apply(v);
      for (let piece = m.prepare(); piece !== undefined; piece = m.prepare()) written += 1;
      m.install({ index: m.applied(), machine: m.nextSnapshot() });
    }
    const all = (keys / 10) * rounds;
    expect(m.query({ key: `key ${all - 1}`, n: 0 })).toBe(1);
    // Each key is one piece. Rewriting all keys in every snapshot would write `rounds / 2` times
    // `all`.
    expect(written).toBeGreaterThan(all / 2);
    expect(written).toBeLessThan(all * 5);
  });

  it('a small state is snapshotted more often than a large state', () => {
    const m = withTexts();
    const add = (session: number, serial: number, key: string): string =>
      encodeBatch([
        encodeEntry({
          type: 'command',
          client: 'x',
          time: 1,
          session,
          serial,
          lowest: serial,
          op: { key, n: 1 },
        }),
      ]);
    const sizes = { snapshotSize: 100_000, leastSnapshotSize: 1000 };
    /** Applies entries until a snapshot is due, and returns their total size. */
    const applied = (): number => {
      const value = add(1, 1, 'a');
      let size = 0;
      for (; !m.isLong(sizes); size += value.length) m.apply(value);
      while (m.prepare() !== undefined);
      m.install({ index: m.applied(), machine: m.nextSnapshot() });
      return size;
    };
    expect(applied()).toBeLessThan(2 * sizes.leastSnapshotSize);
    m.apply(encodeBatch([encodeEntry({ type: 'register', client: 'x', time: 1 })]));
    const session = m.commands();
    for (let n = 1; n <= 200; n++) m.apply(add(session, n, `${n}`.padEnd(50)));
    applied();
    // The machine is longer than ten thousand characters.
    expect(applied()).toBeGreaterThan(20 * sizes.leastSnapshotSize);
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
