import { match } from 'ts-pattern';
import { expect, it } from 'vitest';
import type { Binding } from '../../../conformance/runner/compare/binding.ts';
import { expectLockstep } from '../../../conformance/workflows/vitest/index.ts';
import { compare } from '../../../src/core/index.ts';
import { Readers } from '../../../src/replica/readers.ts';

type Pairs = readonly (readonly [reader: string, n: number])[];

interface State {
  readonly committed: number;
  readonly began: readonly number[];
  readonly asked: Readonly<Record<string, number>>;
  readonly arrived: readonly string[];
  readonly open: Pairs;
  readonly answered: Pairs;
  readonly served: Pairs;
}

type Action =
  | { readonly type: 'Commit' | 'StartOver' }
  | { readonly type: 'Arrive'; readonly c: string }
  | { readonly type: 'Begin'; readonly r: number }
  | { readonly type: 'Answer'; readonly r: number; readonly n: number }
  | { readonly type: 'Serve'; readonly n: number };

const READERS = ['c1', 'c2'];
const READS = [1, 2];
const INDEXES = [0, 1, 2];
const INITIAL: State = {
  committed: 0,
  began: [-1, -1],
  asked: { c1: -1, c2: -1 },
  arrived: [],
  open: [],
  answered: [],
  served: [],
};
const ACTIONS: readonly Action[] = [
  { type: 'Commit' },
  { type: 'StartOver' },
  ...READERS.map((c): Action => ({ type: 'Arrive', c })),
  ...READS.map((r): Action => ({ type: 'Begin', r })),
  ...READS.flatMap((r) => INDEXES.map((n): Action => ({ type: 'Answer', r, n }))),
  ...INDEXES.map((n): Action => ({ type: 'Serve', n })),
];

const paired = (readers: readonly string[], n: number): Pairs => readers.map((c) => [c, n]);

/** Calls a method on an object whose private fields have this state, and reads the fields back. */
function after(s: State, call: (readers: Readers<string>) => void): State {
  const fields = {
    arrived: [...s.arrived],
    open: new Map(
      s.open.map(([, r]) => [`${r}`, s.open.flatMap(([c, other]) => (other === r ? [c] : []))]),
    ),
    answered: s.answered.map(([c, index]) => ({ index, readers: [c] })),
  };
  call(Object.setPrototypeOf(fields, Readers.prototype));
  return {
    ...s,
    arrived: fields.arrived.toSorted(),
    open: [...fields.open].flatMap(([r, readers]) => paired(readers, Number(r))).sort(compare),
    answered: fields.answered.flatMap(({ index, readers }) => paired(readers, index)).sort(compare),
  };
}

function next(s: State, action: Action): State | undefined {
  const { committed, began, asked } = s;
  return match(action)
    .with({ type: 'Commit' }, () =>
      INDEXES.includes(committed + 1) ? { ...s, committed: committed + 1 } : undefined,
    )
    .with({ type: 'StartOver' }, () => after(s, (readers) => readers.startOver()))
    .with({ type: 'Arrive' }, ({ c }) =>
      asked[c] === -1
        ? after({ ...s, asked: { ...asked, [c]: committed } }, (readers) => readers.add(c))
        : undefined,
    )
    .with({ type: 'Begin' }, ({ r }) =>
      began[r - 1] === -1
        ? after({ ...s, began: began.with(r - 1, committed) }, (readers) =>
            readers.accepted(`${r}`),
          )
        : undefined,
    )
    .with({ type: 'Answer' }, ({ r, n }) => {
      const least = began[r - 1] ?? -1;
      return least >= 0 && least <= n && n <= committed
        ? after(s, (readers) => readers.answer(`${r}`, n))
        : undefined;
    })
    .with({ type: 'Serve' }, ({ n }) => {
      const served = [...s.served];
      const state = after(s, (readers) => served.push(...paired(readers.due(n), n)));
      return n <= committed ? { ...state, served: served.sort(compare) } : undefined;
    })
    .exhaustive();
}

const binding: Binding<State, Action, keyof State> = {
  protocol: 'readers',
  spec: 'spec/client/MCSharedReads.tla',
  models: [{ name: 'default', config: 'MCSharedReads.cfg', size: 'default' }],
  code: () => ({ init: () => [INITIAL], actions: () => ACTIONS, next }),
  refinement: (t) => {
    const pairs = (all: Pairs) => t.set(all.map(([c, n]) => t.seq([t.model(c), t.int(n)])));
    const step = ({ type, ...rest }: Action) => [
      {
        name: type,
        parameters: Object.values(rest).map((x) =>
          typeof x === 'string' ? t.model(x) : t.int(Number(x)),
        ),
      },
    ];
    return {
      variables: {
        committed: (s) => t.int(s.committed),
        began: (s) => t.seq(s.began.map(t.int)),
        asked: (s) => t.fn(READERS, (c) => t.int(s.asked[c] ?? -1)),
        arrived: (s) => t.set(s.arrived.map(t.model)),
        open: (s) => pairs(s.open),
        answered: (s) => pairs(s.answered),
        served: (s) => pairs(s.served),
      },
      actions: {
        Commit: step,
        StartOver: step,
        Arrive: step,
        Begin: step,
        Answer: step,
        Serve: step,
      },
    };
  },
  source: () => ({ file: 'src/replica/readers.ts', name: 'Readers' }),
};

it('the code that batches client reads conforms to its specification, SharedReads.tla', async () => {
  expect((await expectLockstep(binding)).proved).not.toBe(false);
});
