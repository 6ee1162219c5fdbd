/**
 * The manual's pure examples, with other names for their events and fields. No choice of names may
 * let a bug pass, neither without a table nor with the one that the check prints.
 */
import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { each, role } from '../../../../conformance/index.ts';
import { project } from '../stateful/support.ts';
import { acquire, advised, check, type Lock, release } from './support.ts';

const folder = project();
const MODEL_FILE = /^<!-- file: (\w+\.(?:tla|cfg)) -->\n```\w+\n(.*?)^```$/gms;
for (const page of ['README.md', 'docs/tutorial.md', 'docs/reducers.md'])
  for (const [, name = '', text = ''] of readFileSync(page, 'utf8').matchAll(MODEL_FILE))
    folder.write({ [name]: text });

interface Names {
  readonly kinds: readonly string[];
  readonly tag: string;
  readonly field: string;
  readonly isNested: boolean;
}

const PLAIN = ['go', 'stop', 'request', 'done', 'app/start', 'APP_END', 'tick'];

/** @param borrowed the specification's own names, which may then mean something else */
function names(borrowed: readonly string[]): fc.Arbitrary<Names> {
  const kinds = [...PLAIN, ...borrowed, ...borrowed.map((name) => name.toLowerCase())];
  return fc.record({
    kinds: fc.shuffledSubarray(kinds, { minLength: 2, maxLength: 2 }),
    tag: fc.constantFrom('type', 'kind', 'op', 'action'),
    field: fc.constantFrom('g', 'c', 'n', 'from', 'id', 'guest', 'tag', 'user id'),
    isNested: fc.boolean(),
  });
}

/** A reducer with two kinds of events, each of which has one member of a set as its argument. */
function machine<S>(
  spec: string,
  set: string,
  init: S,
  reduce: (s: S, isFirst: boolean, argument: string) => S | undefined,
) {
  return ({ kinds, tag, field, isNested }: Names, advice: object = {}) => ({
    spec,
    init: () => init,
    events: (_: S, constants: Record<string, string[]>) =>
      kinds.flatMap((kind) =>
        (constants[set] ?? []).map((one) => ({
          [tag]: kind,
          ...(isNested ? { payload: { [field]: one } } : { [field]: one }),
        })),
      ),
    step: (s: S, event: Record<string, string> & { payload?: Record<string, string> }) =>
      reduce(s, event[tag] === kinds[0], (event.payload ?? event)[field] ?? ''),
    ...advice,
  });
}

type Change = (booked: readonly string[], g: string) => readonly string[];

const book: Change = (all, g) => (all.includes(g) || all.length >= 2 ? all : [...all, g]);
const cancel: Change = (all, g) => all.filter((other) => other !== g);

const seats = (onBook: Change, onCancel: Change) =>
  machine<{ booked: readonly string[] }>('Seats.tla', 'Guest', { booked: [] }, (s, isBook, g) => ({
    booked: (isBook ? onBook : onCancel)(s.booked, g),
  }));

const lock = (onAcquire: typeof release, onRelease: typeof release) =>
  machine<Lock>('FairLock.tla', 'Client', { holder: [], waiting: [] }, (s, isAcquire, c) =>
    (isAcquire ? onAcquire : onRelease)(s, c),
  );

type Voter = { id: string; votedFor: string | null; votes: string[] };
type Message = { type: string; from: string; to: string };

const election =
  (mayCampaign: (s: Voter) => boolean, mayVote: (s: Voter) => boolean) =>
  ({ kinds: [timeout], tag }: Names, { steps, ...accepted }: { steps?: object } = {}) => ({
    ...accepted,
    spec: 'Election.tla',
    roles: ({ Node }: { Node: string[] }) => ({
      nodes: Reflect.apply(role, undefined, [
        Node,
        {
          init: (id: string): Voter => ({ id, votedFor: null, votes: [] }),
          events: [{ [tag]: timeout }],
          steps,
          step(s: Voter, { type, from }: Partial<Message>) {
            if (from === undefined) {
              const others = Node.filter((to) => to !== s.id);
              const messages = others.map((to) => ({ type: 'ask', from: s.id, to }));
              return mayCampaign(s) ? { state: { ...s, votedFor: s.id }, messages } : undefined;
            }
            if (type === 'vote')
              return { state: { ...s, votes: [...new Set([...s.votes, from])].sort() } };
            const messages = [{ type: 'vote', from: s.id, to: from }];
            return mayVote(s) ? { state: { ...s, votedFor: from }, messages } : undefined;
          },
        },
      ]),
    }),
    read: ({ nodes }: { nodes: Record<string, Voter> }, msgs: Message[]) => ({
      votedFor: each(nodes, (s) => s.votedFor),
      votes: each(nodes, (s) => s.votes),
      msgs,
    }),
  });

const isFree = (s: Voter) => s.votedFor === null;

type Example = (names: Names, advice?: object) => object;

/** The verdicts without a table, and then with all that the first check has advised. */
async function verdicts(example: Example, chosen: Names): Promise<readonly string[]> {
  const first = await check(folder, example(chosen));
  if (first.verdict !== 'incomplete') return [first.verdict];
  return [first.verdict, (await check(folder, example(chosen, advised({}, first)))).verdict];
}

describe.each<[string, string[], Example, Record<string, Example>]>([
  [
    "the README's seats",
    ['Book', 'Cancel'],
    seats(book, cancel),
    {
      'one guest too many': seats((all, g) => (all.includes(g) ? all : [...all, g]), cancel),
      'an absent guest cancels another': seats(book, (all, g) => all.toSpliced(all.indexOf(g), 1)),
      'a second booking cancels': seats(
        (all, g) => (all.includes(g) ? cancel : book)(all, g),
        cancel,
      ),
    },
  ],
  [
    "the tutorial's lock",
    ['Acquire', 'Release'],
    lock(acquire, release),
    {
      'anyone may release': lock(acquire, (s) => release(s, s.holder[0] ?? '')),
      'the holder releases by acquiring': lock((s, c) => release(s, c) ?? acquire(s, c), release),
    },
  ],
  [
    'the election',
    ['Campaign', 'Vote', 'Count'],
    election(isFree, isFree),
    {
      'a voter campaigns': election(() => true, isFree),
      'nobody votes': election(isFree, () => false),
    },
  ],
])('%s', (_, actions, correct, bugs) => {
  test('passes under names of its own, with the printed table', async () => {
    for (const chosen of fc.sample(names([]), 8))
      expect(await verdicts(correct, chosen), fc.stringify(chosen)).toEqual([
        'incomplete',
        'identical',
      ]);
  });

  test.for(Object.entries(bugs))('passes under no names if %s', async ([, wrong]) => {
    for (const chosen of fc.sample(names(actions), 20))
      expect((await verdicts(wrong, chosen)).at(-1), fc.stringify(chosen)).toBe('divergent');
  });
});
