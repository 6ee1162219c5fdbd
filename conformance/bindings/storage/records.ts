/**
 * Maps src/replica/records.ts to spec/storage/Records.tla. The binding plays the protocol, which
 * changes the durable variables.
 */
import { match } from 'ts-pattern';
import { propertiesOf } from '../../../src/core/assert.ts';
import { compare, items, type Model } from '../../../src/core/index.ts';
import type { Stored } from '../../../src/replica/contract/runnable.ts';
import {
  type Change,
  difference,
  Pieces,
  type Records,
  recordsOf,
  storedOf,
} from '../../../src/replica/records.ts';
import { asNames, asNumber, type Binding, type Plain } from '../../index.ts';
import { asSets } from '../common/constants.ts';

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
    meta: Number(propertiesOf(meta).term),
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

function next(maxMeta: number, s: State, action: Action): State | undefined {
  const { meta, base, log } = s.memory;
  const changeIf = (isEnabled: boolean, parts: Partial<Durable>) =>
    isEnabled ? { ...s, memory: { ...s.memory, ...parts } } : undefined;
  return match(action)
    .with({ type: 'RaiseMeta' }, () => changeIf(meta < maxMeta, { meta: meta + 1 }))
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

function modelOf(constant: (name: string) => Plain): Model<State, Action> {
  const maxMeta = asNumber(constant('MaxMeta'));
  const indexes = Array.from({ length: asNumber(constant('MaxIndex')) }, (_, k) => k + 1);
  const entries = asNames(constant('Entry'));
  const machines = asSets(constant('Machines'));
  const actions: readonly Action[] = [
    ...(['RaiseMeta', 'Truncate', 'Write', 'Restart'] as const).map((type) => ({ type })),
    ...indexes.flatMap((k) => entries.map((e): Action => ({ type: 'Put', k, e }))),
    ...indexes.flatMap((k) => machines.map((machine): Action => ({ type: 'Compact', k, machine }))),
    ...asNames(constant('Piece')).map((p): Action => ({ type: 'Keep', p })),
  ];
  return {
    init: () => [{ memory: EMPTY, written: EMPTY, disk: write([], undefined, EMPTY) }],
    actions: () => actions,
    next: (s, action) => next(maxMeta, s, action),
  };
}

export const recordsBinding: Binding<State, Action, keyof State> = {
  protocol: 'storage',
  part: 'records',
  spec: 'spec/storage/MCRecords.tla',
  models: [{ name: 'default', config: 'MCRecords.cfg', size: 'default' }],
  wide: {
    models: [
      {
        name: 'wide',
        config: 'MCRecords.cfg',
        constants: ['MaxMeta = 3', 'MaxIndex = 12'],
        far: { count: 6, depth: 100, rare: ['Compact', 'Restart', 'Truncate'] },
      },
    ],
  },
  code: modelOf,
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
