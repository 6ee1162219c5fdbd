/** Space-time diagrams: who took a step, and which message led to it. */
import { expect, test } from 'vitest';
import { Heap } from '../../../../conformance/checker/published.ts';
import { spaceTime } from '../../../../conformance/runner/report/space-time.ts';
import { recOf, setOf } from '../../checker/values/support.ts';

const h = new Heap();
const a = h.model('a');
const b = h.model('b');

/** Two processes that count, and a network. */
function state(counts: readonly [number, number], messages: readonly number[]): readonly number[] {
  const domain = setOf(h, a, b);
  const base = h.begin();
  // In the order of the domain.
  for (let i = 0; i < 2; i++) h.push(h.int(h.elem(domain, i) === a ? counts[0] : counts[1]));
  return [h.fnFrom(domain, base), setOf(h, ...messages)];
}

const message = (type: string, to: number): number => recOf(h, { type: h.str(type), to });
const action = (name: string, ...values: readonly number[]) => ({
  name,
  parameters: values.map((value, i) => ({ name: `p${i}`, value })),
});
const moment = (
  label: string,
  of: ReturnType<typeof action> | undefined,
  values: readonly number[],
) => ({ label, action: of, values });

test("in the space-time diagram, a message's arrow goes from the sending step to the receiving step", () => {
  const ping = recOf(h, { type: h.str('Ping'), from: a, to: b });
  const way = spaceTime(
    h,
    ['count', 'network'],
    [
      moment('initial state', undefined, state([0, 0], [])),
      moment('Send(a)', action('Send', a), state([1, 0], [ping])),
      moment('Tick(1)', action('Tick', h.int(1)), state([1, 0], [ping])),
      moment('Take(b)', action('Take', b), state([1, 1], [])),
    ],
  );
  expect(way.lanes).toEqual(['a', 'b']);
  expect(way.steps.map((s) => s.lane)).toEqual([0, undefined, 1]);
  expect(way.steps[0]?.changes).toEqual(['count[a]: 0 -> 1', 'network: + a -> b Ping']);
  expect(way.messages).toEqual([{ from: 0, to: 2, text: 'Ping' }]);
});

test("a step's parameter is not shown as the sender of a message that names none", () => {
  const path = [
    { label: 'initial state', action: undefined, values: state([0, 0], []) },
    { label: 'Write(a)', action: action('Write', a), values: state([0, 0], [message('Rep', b)]) },
  ];
  expect(spaceTime(h, ['count', 'network'], path).steps[0]?.changes).toEqual([
    'network: + [type |-> "Rep", to |-> b]',
  ]);
});

test('the space-time diagram draws no arrow for a message that is removed by a process other than its recipient', () => {
  const ping = message('Ping', b);
  const way = spaceTime(
    h,
    ['count', 'network'],
    [
      moment('initial state', undefined, state([0, 0], [])),
      moment('Send(a)', action('Send', a), state([1, 0], [ping])),
      moment('Lose(a)', action('Lose', a), state([1, 0], [])),
      moment('Take(b)', action('Take', b), state([1, 1], [])),
    ],
  );
  expect(way.messages).toEqual([]);
});

test('the space-time diagram draws no arrow if a step could have received either of two messages', () => {
  const ping = message('Ping', b);
  const other = recOf(h, { type: h.str('Ping'), to: b, n: h.int(2) });
  const path = (kept: readonly number[], ...handle: readonly number[]) =>
    spaceTime(
      h,
      ['count', 'network'],
      [
        moment('initial state', undefined, state([0, 0], [])),
        moment('Send(a)', action('Send', a), state([1, 0], kept)),
        moment('HandlePing', action('HandlePing', ...handle), state([1, 1], kept)),
      ],
    ).messages;
  expect(path([ping], b, a)).toEqual([{ from: 0, to: 1, text: 'Ping' }]);
  expect(path([ping], b)).toEqual([]);
  expect(path([ping, other], b, a)).toEqual([]);
});

test('a specification without processes gives a diagram with steps but no lanes', () => {
  const one = (n: number): readonly number[] => [h.int(n)];
  const way = spaceTime(
    h,
    ['x'],
    [moment('initial state', undefined, one(0)), moment('Add(1)', action('Add', h.int(1)), one(1))],
  );
  expect(way).toEqual({
    lanes: [],
    steps: [{ label: 'Add(1)', lane: undefined, changes: ['x: 0 -> 1'] }],
    messages: [],
  });
});
