/**
 * Paths files for the scripted adapters, and the failure that each of the three libraries must
 * report.
 */

export interface ReplayCase {
  readonly name: string;
  readonly file: string;
  /** A part of the failure's text. It is undefined if the file passes. */
  readonly failure: string | undefined;
}

const lines = (...values: readonly unknown[]): string =>
  values.map((value) => `${JSON.stringify(value)}\n`).join('');
const path = (steps: readonly unknown[], more: object = {}): object => {
  return {
    model: 'm/default',
    constants: { initial: { x: 0, y: 0 } },
    initial: { x: 0, y: 0 },
    steps,
    ...more,
  };
};
const file = (...paths: readonly unknown[]): string =>
  lines({ lockstep: 1, paths: paths.length }, ...paths);
const steps = (...list: readonly unknown[]): string => file(path(list));
const set = (variables: object): object => ({ set: variables, type: 'Set' });
const send = (...messages: readonly unknown[]): object => ({
  send: messages.map((message) => ['a', message, 'payload']),
  type: 'Set',
});
const setOf = (...members: readonly unknown[]): object => ({ '#set': members });
const oneOf = (...options: readonly unknown[]): object => ({ '#oneOf': options });

const EMPTY: readonly unknown[] = [null, [], {}];
const PAIR = [['a', 'b'], 1] as const;

/** A pattern, the values that match it, and values that do not. */
const PATTERNS: readonly (readonly [
  pattern: unknown,
  matching: readonly unknown[],
  others: readonly unknown[],
])[] = [
  [1, [1], [2, '1', true, [1], null]],
  [0, [0], [false, null, '']],
  [false, [false], [0, true, null]],
  ['é\u{1F512}', ['é\u{1F512}'], ['e']],
  ...[...EMPTY, setOf()].map((empty) => [empty, EMPTY, [0, '', false, [[]], { a: null }]] as const),
  [[1, 2], [[1, 2]], [[2, 1], [1], [1, 2, 2], { 1: 1, 2: 2 }, null]],
  [
    { a: 1, b: [] },
    [{ a: 1, b: null }],
    [{ a: 1 }, { a: 1, c: [] }, { a: 1, b: [], c: 1 }, { a: 2, b: [] }, null],
  ],
  [setOf(1, 2), [[2, 1]], [[1], [1, 1], [1, 2, 1], [1, 2, 3], null, setOf(1, 2)]],
  // The pattern of a forbidden result may contain a duplicate.
  [oneOf(setOf(1, 1, 2)), [[1, 2, 1]], [[1, 2]]],
  [{ a: [setOf(1)] }, [{ a: [[1]] }], [{ a: [[1, 1]] }]],
  [setOf(oneOf('None', null)), [[null]], [[null, 'None']]],
  // A function whose keys are not scalars is a set of pairs, and must not repeat a key.
  [
    setOf(PAIR),
    [[PAIR]],
    [
      [PAIR, PAIR],
      [PAIR, [PAIR[0], 2]],
    ],
  ],
  [
    setOf(setOf(1, 2), [1, 3]),
    [
      [
        [1, 3],
        [2, 1],
      ],
    ],
    [
      [
        [3, 1],
        [2, 1],
      ],
    ],
  ],
  [oneOf('None', null), ['None', null, []], ['Nil', 0]],
  [{ a: oneOf(setOf(1, 2), 3) }, [{ a: [2, 1] }, { a: 3 }], [{ a: [3] }]],
  [oneOf(), [], [null, 1]],
];

const FORBIDDEN = 'the result is still one that the specification forbids: {"x":1,"y":0}';
const oneStep = path([{ action: set({ x: 1 }), changes: { x: 1 } }]);

const FILES: readonly (readonly [name: string, file: string, failure?: string])[] = [
  ['each path starts afresh', file(oneStep, oneStep)],
  ['Windows line ends', file(oneStep, oneStep).replaceAll('\n', '\r\n')],
  ['1.0 equals 1', file(oneStep).replace('"set":{"x":1}', '"set":{"x":1.0}')],
  [
    'changes add up',
    steps(
      { action: set({ x: 1 }), changes: { x: 1 } },
      { action: set({ y: 2 }), changes: { y: 2 } },
    ),
  ],
  [
    'the name of the node',
    file(path([{ action: { type: 'Name' }, changes: { x: 's1' } }], { node: 's1' })),
  ],
  [
    'the whole message',
    file(
      oneStep,
      path([
        { action: set({}), changes: {} },
        { action: set({ x: 5, y: 6 }), changes: { x: 1 } },
        { action: set({}), changes: {} },
      ]),
    ),
    [
      '.jsonl:3: path 2 (m/default) fails at step 2',
      '  1. {"set":{},"type":"Set"}',
      '  2. {"set":{"x":5,"y":6},"type":"Set"}',
      'variable x: expected 1, found 5',
      'variable y: expected 0, found 6',
    ].join('\n'),
  ],
  [
    'a refusal that changes a variable',
    steps({ action: set({ y: 1 }), changes: {} }),
    'variable y: expected 0, found 1',
  ],
  [
    'a wrong initial state',
    file(path([], { initial: { x: 1, y: 0 } })),
    'fails at the initial state\nvariable x: expected 1, found 0',
  ],
  [
    'a missing variable',
    file(path([], { initial: { x: 0, y: 0, z: [] } })),
    'variable z: expected [], found nothing',
  ],
  [
    'an extra variable',
    file(path([], { initial: { x: 0 } })),
    'variable y: expected nothing, found 0',
  ],
  ['an exception', steps({ action: { type: 'Fail' }, changes: {} }), 'planted\n  at '],
  [
    'messages',
    steps(
      { action: send(2, null, 1), changes: {}, sent: setOf(1, 2) },
      { action: send(), changes: {}, sent: [] },
    ),
  ],
  [
    'a message that is sent twice',
    steps({ action: send(1, 2, 1), changes: {}, sent: setOf(1, 2) }),
  ],
  [
    'a message that was sent twice when the file was written',
    steps({ action: send(1), changes: {}, sent: setOf(1, 1) }),
  ],
  [
    'a duplicate inside a message',
    steps({ action: send([1, 1]), changes: {}, sent: setOf(setOf(1)) }),
    'sent messages: expected',
  ],
  [
    'a forbidden message that is sent twice',
    steps({ action: send(1, 1), changes: {}, sent: setOf(1), wrong: true }),
    'forbids',
  ],
  ['messages that the file does not mention', steps({ action: send(1), changes: {} })],
  [
    'a wrong message',
    steps({ action: send(2), changes: {}, sent: setOf(1) }),
    'sent messages: expected {"#set":[1]}, found [2]',
  ],
  [
    'a missing message',
    steps({ action: send(), changes: {}, sent: [1] }),
    'sent messages: expected [1], found []',
  ],
  [
    'an extra message',
    steps({ action: send(0), changes: {}, sent: setOf() }),
    'sent messages: expected {"#set":[]}, found [0]',
  ],
  [
    'a forbidden result',
    steps({ action: set({ x: 1 }), changes: { x: 1 }, wrong: true }),
    FORBIDDEN,
  ],
  ['a corrected result', steps({ action: set({ x: 2 }), changes: { x: 1 }, wrong: true })],
  ['a forbidden refusal', steps({ action: set({}), changes: {}, wrong: true }), 'forbids'],
  [
    'a forbidden message',
    steps({ action: send(1), changes: {}, sent: [1], wrong: true }),
    'forbids',
  ],
  ['a corrected message', steps({ action: send(2), changes: {}, sent: [1], wrong: true })],
  ['a step that must only finish', steps({ action: set({}), wrong: true })],
  ['a step that still fails', steps({ action: { type: 'Fail' }, wrong: true }), 'planted'],
  ['an empty file', '', 'not a paths file of version 1'],
  ['another kind of file', '[1]\n', 'not a paths file of version 1'],
  ['a later version', lines({ lockstep: 2, paths: 1 }, oneStep), 'not a paths file of version 1'],
  ['no paths', file(), 'the file contains no paths'],
  ['too few paths', lines({ lockstep: 1, paths: 2 }, oneStep), 'expected 2 paths, found 1'],
  [
    'too many paths',
    lines({ lockstep: 1, paths: 1 }, oneStep, oneStep),
    'expected 1 paths, found 2',
  ],
  ['a truncated line', file(oneStep, oneStep).slice(0, -5), ':3: path 2 is malformed'],
  ...['constants', 'initial', 'steps'].map(
    (field) => [`no ${field}`, file(path([], { [field]: undefined })), 'is malformed'] as const,
  ),
  ['no action', steps({ changes: {} }), 'is malformed'],
];

function patternCase(pattern: unknown, value: unknown, failure?: string): ReplayCase {
  const name = `${JSON.stringify(pattern)} against ${JSON.stringify(value)}`;
  return { name, file: steps({ action: set({ x: value }), changes: { x: pattern } }), failure };
}

export const REPLAY_CASES: readonly ReplayCase[] = [
  ...FILES.map(([name, file, failure]) => ({ name, file, failure })),
  ...PATTERNS.flatMap(([pattern, matching, others]) => [
    ...matching.map((value) => patternCase(pattern, value)),
    ...others.map((value) => patternCase(pattern, value, 'variable x: expected')),
  ]),
];
