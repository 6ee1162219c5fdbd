/**
 * Maps src/replica/readers.ts to spec/client/SharedReads.tla. The binding plays the protocol, which
 * commits entries and answers reads.
 */
import { match } from 'ts-pattern';
import { at, compare, type Model, mapOf } from '../../../src/core/index.ts';
import { Readers } from '../../../src/replica/readers.ts';
import { asNames, asNumber, type Binding, type Plain } from '../../index.ts';
import { sameActions } from '../common/actions.ts';

/** Readers, each with the number of its read or with an index. */
type Pairs = readonly (readonly [reader: string, n: number])[];

interface State {
  readonly committed: number;
  readonly began: readonly number[];
  readonly asked: Readonly<Record<string, number>>;
  readonly arrived: readonly string[];
  /** The open reads in their order. The code also counts a read that has no readers. */
  readonly open: readonly (readonly [read: string, readers: readonly string[]])[];
  readonly answered: Pairs;
  readonly served: Pairs;
}

type Action =
  | { readonly type: 'Commit' }
  | { readonly type: 'StartOver' }
  | { readonly type: 'Arrive'; readonly c: string }
  | { readonly type: 'Begin'; readonly r: number }
  | { readonly type: 'Answer'; readonly r: number; readonly n: number }
  | { readonly type: 'Serve'; readonly n: number };

const PARAMETERS = {
  Commit: [],
  StartOver: [],
  Arrive: ['c'],
  Begin: ['r'],
  Answer: ['r', 'n'],
  Serve: ['n'],
} as const;

const METHODS: Readonly<Record<string, string>> = {
  StartOver: 'startOver',
  Arrive: 'add',
  Begin: 'accepted',
  Answer: 'answer',
  Serve: 'due',
};

/** The value of `began` and `asked` before the event. */
const NEVER = -1;

function paired(readers: readonly string[], n: number): Pairs {
  return readers.map((c) => [c, n]);
}

/** Calls a method on an object whose private fields have this state, and reads the fields back. */
function after(s: State, call: (readers: Readers<string>) => void): State {
  const fields = {
    arrived: [...s.arrived],
    open: new Map(s.open.map(([read, readers]) => [read, [...readers]])),
    answered: s.answered.map(([c, index]) => ({ index, readers: [c] })),
  };
  call(Object.setPrototypeOf(fields, Readers.prototype));
  return {
    ...s,
    arrived: fields.arrived.toSorted(),
    open: [...fields.open].map(([read, readers]) => [read, readers.toSorted()]),
    answered: fields.answered.flatMap(({ index, readers }) => paired(readers, index)).sort(compare),
  };
}

function next(maxIndex: number, s: State, action: Action): State | undefined {
  const { committed, began, asked } = s;
  return match(action)
    .with({ type: 'Commit' }, () =>
      committed < maxIndex ? { ...s, committed: committed + 1 } : undefined,
    )
    .with({ type: 'StartOver' }, () => after(s, (readers) => readers.startOver()))
    .with({ type: 'Arrive' }, ({ c }) => {
      if (asked[c] !== NEVER) return undefined;
      return after({ ...s, asked: { ...asked, [c]: committed } }, (readers) => readers.add(c));
    })
    .with({ type: 'Begin' }, ({ r }) => {
      if (began[r - 1] !== NEVER) return undefined;
      const begun = { ...s, began: began.with(r - 1, committed) };
      return after(begun, (readers) => readers.accepted(`${r}`));
    })
    .with({ type: 'Answer' }, ({ r, n }) => {
      const least = began[r - 1] ?? NEVER;
      if (least === NEVER || n < least || n > committed) return undefined;
      return after(s, (readers) => readers.answer(`${r}`, n));
    })
    .with({ type: 'Serve' }, ({ n }) => {
      if (n > committed) return undefined;
      const served = [...s.served];
      const state = after(s, (readers) => served.push(...paired(readers.due(n), n)));
      return { ...state, served: served.sort(compare) };
    })
    .exhaustive();
}

function modelOf(constant: (name: string) => Plain): Model<State, Action> {
  const readers = asNames(constant('Reader'));
  const maxIndex = asNumber(constant('MaxIndex'));
  const reads = Array.from({ length: asNumber(constant('MaxReads')) }, (_, k) => k + 1);
  const indexes = Array.from({ length: maxIndex + 1 }, (_, n) => n);
  const initial: State = {
    committed: 0,
    began: reads.map(() => NEVER),
    asked: mapOf(readers, () => NEVER),
    arrived: [],
    open: [],
    answered: [],
    served: [],
  };
  const actions: readonly Action[] = [
    { type: 'Commit' },
    { type: 'StartOver' },
    ...readers.map((c): Action => ({ type: 'Arrive', c })),
    ...reads.map((r): Action => ({ type: 'Begin', r })),
    ...reads.flatMap((r) => indexes.map((n): Action => ({ type: 'Answer', r, n }))),
    ...indexes.map((n): Action => ({ type: 'Serve', n })),
  ];
  return { init: () => [initial], actions: () => actions, next: (s, a) => next(maxIndex, s, a) };
}

export const sharedReadsBinding: Binding<State, Action, keyof State> = {
  protocol: 'client',
  part: 'shared-reads',
  spec: 'spec/client/MCSharedReads.tla',
  models: [{ name: 'default', config: 'MCSharedReads.cfg', size: 'default' }],
  wide: {
    // The code limits the open reads, so the runs must open more reads than that.
    models: [
      {
        name: 'wide',
        config: 'MCSharedReads.cfg',
        constants: ['Reader = {c1, c2, c3, c4, c5, c6, c7, c8}', 'MaxReads = 8', 'MaxIndex = 4'],
        far: { count: 20, depth: 50, rare: ['StartOver'] },
      },
    ],
  },
  code: modelOf,
  refinement: (t, constant) => {
    const readers = asNames(constant('Reader'));
    const pairs = (all: Pairs) => t.set(all.map(([c, n]) => t.seq([t.model(c), t.int(n)])));
    return {
      variables: {
        committed: (s) => t.int(s.committed),
        began: (s) => t.seq(s.began.map(t.int)),
        asked: (s) => t.fn(readers, (c) => t.int(at(s.asked, c))),
        arrived: (s) => t.set(s.arrived.map(t.model)),
        open: (s) => pairs(s.open.flatMap(([read, waiting]) => paired(waiting, Number(read)))),
        answered: (s) => pairs(s.answered),
        served: (s) => pairs(s.served),
      },
      actions: sameActions(t, PARAMETERS),
    };
  },
  source: (action) => ({ file: 'src/replica/readers.ts', name: METHODS[action] ?? 'Readers' }),
};
