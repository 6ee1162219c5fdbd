import { match } from 'ts-pattern';
import { expect, it } from 'vitest';
import type { Binding } from '../../../conformance/runner/compare/binding.ts';
import { expectLockstep } from '../../../conformance/workflows/vitest/index.ts';
import { compare, items } from '../../../src/core/index.ts';
import type { Stored } from '../../../src/replica/contract/runnable.ts';
import {
  type Change,
  difference,
  Pieces,
  type Records,
  recordsOf,
  storedOf,
} from '../../../src/replica/records.ts';

interface Durable {
  readonly meta: number;
  readonly base: number;
  readonly machine: readonly string[];
  readonly log: readonly string[];
}

interface State {
  readonly memory: Durable;
  readonly written: Durable;
  readonly disk: Records;
}

type Action =
  | { readonly type: 'RaiseMeta' | 'Truncate' | 'Write' | 'Restart' }
  | { readonly type: 'Put'; readonly k: number; readonly e: string }
  | { readonly type: 'Compact'; readonly k: number; readonly machine: readonly string[] }
  | { readonly type: 'Keep'; readonly p: string };

const EMPTY: Durable = { meta: 0, base: 0, machine: [], log: [] };
const ACTIONS: readonly Action[] = [
  ...(['RaiseMeta', 'Truncate', 'Write', 'Restart'] as const).map((type) => ({ type })),
  ...[1, 2, 3].flatMap((k) => ['x', 'y'].map((e): Action => ({ type: 'Put', k, e }))),
  ...[1, 2, 3].flatMap((k) =>
    [['p'], ['q', 'p', 'q']].map((machine): Action => ({ type: 'Compact', k, machine })),
  ),
  ...['p', 'q'].map((p): Action => ({ type: 'Keep', p })),
];

function stored({ meta, base, machine, log }: Durable): Stored {
  return {
    meta: { term: meta },
    snapshot: { lastIncludedIndex: base },
    machine,
    first: base + 1,
    log,
  };
}

function restored(disk: Records): Durable {
  const { meta, first, machine = [], log } = storedOf(0, disk);
  return {
    meta: (meta as { term: number }).term,
    base: first - 1,
    machine,
    log: items(log).map(String),
  };
}

function changed(disk: Records, changes: readonly Change[]): Records {
  const apply = (records: Records, { key, value }: Change): Records => {
    const others = records.filter(([other]) => compare(other, key) !== 0);
    return value === undefined ? others : [...others, [key, value]];
  };
  return changes.reduce(apply, disk).toSorted(compare);
}

function write(disk: Records, before: Durable | undefined, after: Durable): Records {
  const pieces = new Pieces(0, recordsOf('machine', disk));
  // As in a protocol, the state machine is the same object until the snapshot changes.
  const machine = before?.base === after.base ? before.machine : after.machine;
  return changed(disk, [
    ...difference(0, before && stored(before), stored({ ...after, machine }), pieces),
    ...pieces.changes(),
  ]);
}

function next(s: State, action: Action): State | undefined {
  const { meta, base, log } = s.memory;
  const changeIf = (isEnabled: boolean, parts: Partial<Durable>) =>
    isEnabled ? { ...s, memory: { ...s.memory, ...parts } } : undefined;
  return match(action)
    .with({ type: 'RaiseMeta' }, () => changeIf(meta < 1, { meta: meta + 1 }))
    .with({ type: 'Put' }, ({ k, e }) =>
      changeIf(k > base && k <= base + log.length + 1, { log: log.toSpliced(k - base - 1, 1, e) }),
    )
    .with({ type: 'Truncate' }, () => changeIf(log.length > 0, { log: log.slice(0, -1) }))
    .with({ type: 'Compact' }, ({ k, machine }) =>
      changeIf(k > base, { base: k, machine, log: log.slice(k - base) }),
    )
    .with({ type: 'Write' }, () => ({
      ...s,
      written: s.memory,
      disk: write(s.disk, s.written, s.memory),
    }))
    .with({ type: 'Restart' }, () => ({ ...s, memory: restored(s.disk) }))
    .with({ type: 'Keep' }, ({ p }) => {
      const pieces = new Pieces(0, recordsOf('machine', s.disk));
      pieces.keep(p);
      return { ...s, disk: changed(s.disk, pieces.changes()) };
    })
    .exhaustive();
}

const binding: Binding<State, Action, keyof State> = {
  protocol: 'records',
  spec: 'spec/storage/MCRecords.tla',
  models: [{ name: 'default', config: 'MCRecords.cfg', size: 'default' }],
  code: () => ({
    init: () => [{ memory: EMPTY, written: EMPTY, disk: write([], undefined, EMPTY) }],
    actions: () => ACTIONS,
    next,
  }),
  refinement: (t) => {
    const texts = (list: readonly string[]) => t.seq(list.map(t.str));
    const head = ({ meta, base, machine }: Durable) => ({
      meta: t.int(meta),
      base: t.int(base),
      machine: texts(machine),
    });
    const durable = t.cached((d: Durable) => t.record({ ...head(d), log: texts(d.log) }));
    const records = t.cached((disk: Records) =>
      t.record({
        ...head(restored(disk)),
        pieces: t.set(recordsOf('machine', disk).map(([, text]) => t.str(text))),
        entries: t.set(
          recordsOf('log', disk).map(([key, text]) =>
            t.record({ index: t.int(key.index), entry: t.str(JSON.parse(text)) }),
          ),
        ),
      }),
    );
    const plain = ({ type }: Action) => [{ name: type, parameters: [] }];
    return {
      variables: {
        memory: (s) => durable(s.memory),
        written: (s) => durable(s.written),
        disk: (s) => records(s.disk),
      },
      actions: {
        RaiseMeta: plain,
        Truncate: plain,
        Write: plain,
        Restart: plain,
        Put: ({ k, e }) => [{ name: 'Put', parameters: [t.int(k), t.str(e)] }],
        Compact: ({ k, machine }) => [{ name: 'Compact', parameters: [t.int(k), texts(machine)] }],
        Keep: ({ p }) => [{ name: 'Keep', parameters: [t.str(p)] }],
      },
    };
  },
  source: (name) => ({
    file: 'src/replica/records.ts',
    name: name === 'Restart' ? 'storedOf' : 'difference',
  }),
};

it("the code that saves a replica's state to disk and restores it after a restart conforms to its specification, Records.tla", async () => {
  expect((await expectLockstep(binding)).proved).not.toBe(false);
});
