/** Finds the declarations that a binding depends on, across modules. */
import { expect, test } from 'vitest';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';
import {
  changedArms,
  Declarations,
} from '../../../../conformance/workflows/review/declarations.ts';

const compiler = loadCompiler();

function declarationsOf(texts: Readonly<Record<string, string>>): Declarations {
  return new Declarations(compiler, new Map(Object.entries(texts)), new Map());
}

const modules = {
  'binding.ts': `
    import * as code from './src/index.ts';
    import { step as take } from './src/index.ts';
    const bound = (own: typeof code = code) => ({ next: take, helper: own.Helper });
    export const all = [bound(), other()];
    function other() { return 1; }`,
  'src/index.ts': `
    export { step } from './step.ts';
    export * from './rest.ts';`,
  'src/step.ts': `
    import { type Kind, limit } from './rest.ts';
    /** One step. */
    export function step(n: number): Kind { return n < limit ? n + 1 : n; }`,
  'src/rest.ts': `
    export type Kind = number;
    export const limit = 3;
    export function Helper() { return limit; }
    export function decode() { return 'nobody asks'; }`,
};

test('`lockstep review` considers only the functions, classes and constants that a binding uses, directly or indirectly', () => {
  const declarations = declarationsOf(modules);
  const neededBy = (element: number): readonly string[] =>
    [...declarations.neededBy(declarations.rootsOf('binding.ts', 'all', element)).keys()].sort();
  expect(neededBy(0)).toEqual([
    'binding.ts bound',
    'src/rest.ts Helper',
    'src/rest.ts limit',
    'src/step.ts step',
  ]);
  expect(neededBy(1)).toEqual(['binding.ts other']);
});

test('a binding in or after a spread depends on the whole list, because its place in the text is unknown', () => {
  const declarations = declarationsOf({
    'binding.ts': `const a = 1, b = [2, 3], c = 4, d = 5; export const all = [a, ...b, c, d];`,
  });
  const neededBy = (element: number): string =>
    [...declarations.neededBy(declarations.rootsOf('binding.ts', 'all', element)).values()]
      .map(({ name }) => name)
      .sort()
      .join(' ');
  expect([0, 1, 2, 3, 4].map(neededBy)).toEqual(['a', ...Array(4).fill('a all b c d')]);
});

test('a binding depends on an export that it selects with a string', () => {
  const declarations = declarationsOf({
    ...modules,
    'binding.ts': `import * as code from './src/index.ts';
      export const bound = (own = code, key = 'decode') => own[key];`,
  });
  const needed = declarations.neededBy([{ file: 'binding.ts', name: 'bound' }]);
  expect([...needed.keys()]).toContain('src/rest.ts decode');
});

test.each([
  ['a comment', '/** One step. */', '// Indeed.', true],
  ['a type', 'n: number', 'n: Kind', true],
  ['blanks, and a comma that a formatter adds', 'step(n: number)', 'step(\n n: number,\n)', true],
  ['type parameters', 'step(n', 'step<A, B>(n', true],
  ['a number', 'n + 1', 'n + 2', false],
  ['a comma that changes an expression', 'n + 1', 'n, + 1', false],
])(
  'only an edit that affects runtime behaviour counts as a change: %s',
  (_, right, wrong, isSame) => {
    const meaningOf = (text: string): string | undefined => {
      const declarations = declarationsOf({ ...modules, 'src/step.ts': text });
      return declarations.neededBy([{ file: 'src/step.ts', name: 'step' }]).get('src/step.ts step')
        ?.meaning;
    };
    const text = modules['src/step.ts'];
    expect(text).toContain(right);
    expect(meaningOf(text.replace(right, wrong)) === meaningOf(text)).toBe(isSame);
  },
);

const meaningOfBody = (body: string) =>
  declarationsOf({ 'f.ts': `function f() { ${body} }` }).at({ file: 'f.ts', name: 'f' })?.meaning;

test.each([
  ['if (a) return b;', 'if (a); return b;'],
  ['return a;', 'return\na;'],
  ['return;', 'return null;'],
  ['return g();', 'return void g();'],
  ['g(null, 1);', 'g(null, 2);'],
  ['return a.public;', 'return a.private;'],
  ['return a ? -b : -c;', 'return a - b - c;'],
  ['for (; a; ) g();', 'for (a; ; ) g();'],
  ['g; (a);', 'g(a);'],
  ['return [];', 'return [,];'],
])('%j and %j are different code', (before, after) => {
  expect(meaningOfBody(before)).not.toBe(meaningOfBody(after));
});

test.each([
  ['g()\nreturn a', 'g(); return a;'],
  ['const a = g();', 'const a: null | void = g<null, void>();'],
  ['return (a) => a;', 'return (a?: number): void => a;'],
  ['class A { a = 1 }', 'class A { private readonly a: number = 1; }'],
])('%j and %j are the same code', (before, after) => {
  expect(meaningOfBody(before)).toBe(meaningOfBody(after));
});

const PROTOCOL = `
  import { next, reading } from './other.ts';
  export function step(s, input) {
    return match(input)
      .with({ type: 'Timeout' }, () => Timeout(s))
      .with({ type: P.union('Read', 'Write') }, ({ r }) => Read(s, r))
      .exhaustive();
  }
  function Timeout(s) { return produce(s, (next) => { next.a.reading = { reading: 1 }; }); }
  function Read(s) { return next(s); }`;
const protocolOf = (text: string, name: string) =>
  declarationsOf({ 'code.ts': text, 'other.ts': 'export const next = 1, reading = 2;' }).neededBy([
    { file: 'code.ts', name },
  ]);

test('a local parameter with the same name as an import is not counted as a use of that import', () => {
  expect([...protocolOf(PROTOCOL, 'Timeout').keys()]).toEqual(['code.ts Timeout']);
  expect([...protocolOf(PROTOCOL, 'Read').keys()]).toEqual(['code.ts Read', 'other.ts next']);
});

test.each([
  ['one arm', '() => Timeout(s)', '() => undefined', ['Timeout']],
  ['an arm for two types', 'Read(s, r)', 'Read(s, 0)', ['Read', 'Write']],
  ['a new arm', '.exhaustive', ".with({ type: 'Stop' }, () => s).exhaustive", ['Stop']],
  ['a new arm with a guard', '.exhaustive', ".when(is('Stop'), () => s).exhaustive", ['Stop']],
  ['the code around the arms', 'match(input)', 'match(s)', []],
])(
  '`lockstep review` identifies which arms of a pattern match an edit has changed (edited: %s)',
  (_, before, after, types) => {
    const stepOf = (text: string) =>
      protocolOf(text, 'step').get('code.ts step') ?? expect.unreachable();
    const old = stepOf(PROTOCOL);
    const now = stepOf(PROTOCOL.replace(before, after));
    expect(changedArms(old, now)).toEqual(types);
    expect(old.meaning).not.toBe(now.meaning);
  },
);

test.each([
  ['a default class', "import Lock from './lock.ts';", 'export default class Lock { held = 1; }'],
  ['a default value', "import Lock from './lock.ts';", 'export default { held: 1 };'],
  [
    'an import that is exported again',
    "import { Lock } from './index.ts';",
    'export class Lock { held = 1; }',
  ],
  [
    'a statement that runs at load time',
    "import { Lock } from './lock.ts';",
    'export class Lock {}\nLock.prototype.held = 1;',
  ],
])(
  '`lockstep review` notices a changed value in a module that the binding imports (the value is in %s)',
  (_, imported, code) => {
    const meanings = (text: string): readonly string[] => {
      const index = "import { Lock } from './lock.ts';\nexport { Lock };";
      const declarations = declarationsOf({
        'binding.ts': `${imported}\nexport const b = [Lock];`,
        'index.ts': index,
        'lock.ts': text,
      });
      return [...declarations.neededBy([{ file: 'binding.ts', name: 'b' }]).values()].map(
        ({ meaning }) => meaning,
      );
    };
    expect(meanings(code.replace('1', '2'))).not.toEqual(meanings(code));
  },
);

test("changing constructor(n) to constructor(private n) counts as a change to the class's constructor", () => {
  const membersOf = (parameter: string) =>
    protocolOf(
      `class Lock {\n constructor(${parameter}) {}\n get a() {}\n set a(x) {}\n #b = () => 1;\n}`,
      'Lock',
    ).get('code.ts Lock')?.members ?? [];
  expect(membersOf('n').map(({ name, line }) => `${name} ${line}`)).toEqual([
    'Lock 1',
    'Lock.constructor 2',
    'Lock.a 3',
    'Lock.#b 5',
  ]);
  expect(membersOf('private n')[1]?.meaning).not.toBe(membersOf('n')[1]?.meaning);
});
