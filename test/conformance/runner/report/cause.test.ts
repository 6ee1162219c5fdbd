/** The end of a divergence's report: the guard's values, the user's function, and exceptions. */
import { expect, test } from 'vitest';
import {
  definitionEnd,
  definitionExcerpt,
  excerptLines,
} from '../../../../conformance/runner/report/excerpt.ts';
import { frameText, userFrames } from '../../../../conformance/support/stack.ts';
import { both, check, counter, project, step } from '../stateful/support.ts';
import { doorProject } from './door.ts';

const folder = project();

function explode(): never {
  throw new RangeError('boom');
}

test.each([
  ['create', { create: explode }],
  ['read', { read: explode }],
  ['an action', { handlers: both(explode) }],
  [
    'a timer',
    {
      clock: 'virtual' as const,
      handlers: both((_system, _action, world) => {
        setTimeout(explode, 5);
        return world.advance(5);
      }),
    },
  ],
  ['a promise', { handlers: both(() => Promise.resolve().then(explode)) }],
])('an exception in %s is reported with its line', async (_, options) => {
  const { details, divergence } = await check(folder, { ...counter, ...options });
  expect(details).toMatch(/\n> \d+ \| +throw new RangeError\('boom'\);\n/);
  expect(divergence?.stack).toEqual([expect.stringContaining(`(${divergence?.codeSource})`)]);
});

test.each([
  ["() => [{ door: 'shut' }]", 'binding.mjs:7'],
  ['() => types.map((type) => ({ type }))', 'binding.mjs:8'],
])(
  'an exception in place of %s in a pure binding is reported with its line',
  async (find, line) => {
    const door = doorProject(['binding.mjs', find, '() => null.x']);
    const { code, out, err } = await door.run(['conform', 'binding.mjs', '--workers', '1']);
    expect(code).not.toBe(0);
    expect(out + err).toContain(line);
    expect(err).not.toContain('bug in lockstep');
  },
);

test('a thrown object without a prototype is reported as a divergence', async () => {
  const { divergence } = await check(folder, {
    ...counter,
    handlers: both(() => {
      throw Object.create(null);
    }),
  });
  expect(divergence?.message).toContain('[object Object]');
});

test('an exception that needs a race is reported with its line', async () => {
  const busy = new WeakSet<object>();
  const { divergence } = await check(folder, {
    ...counter,
    handlers: both(async (system, action) => {
      if (busy.has(system)) explode();
      busy.add(system);
      await null;
      busy.delete(system);
      step(system, action);
    }),
  });
  expect(divergence?.stack?.[0]).toMatch(/^explode \(.*cause.test.ts:\d+\)$/);
});

test('a stack includes its causes, but no libraries and no frames that its message quotes', () => {
  const thrown = (message: string, ...frames: readonly string[]): Error =>
    Object.assign(new Error(message), {
      stack: [`Error: ${message}`, ...frames].join('\n    at '),
    });
  const error = thrown(
    'bad\n    at f (/p/quoted.js:1:1)',
    'g (/p/node_modules/g.js:2:1)',
    'h (file:///p/a%20(b).js:3:1)',
  );
  error.cause = Object.assign(thrown('inner', 'async /p/c.ts:4:1'), { cause: error });
  expect(userFrames(error, '/p').map(frameText)).toEqual(['h (a (b).js:3)', 'c.ts:4']);
  expect(userFrames('a string')).toEqual([]);
});

test('the brief report of a long path has every step and the cause, but no changes', async () => {
  folder.write({
    'Long.tla':
      "---- MODULE Long ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nAdd == x < 15 /\\ x' = x + 1\nNext == Add\n====",
    'Long.cfg': 'INIT Init NEXT Next',
  });
  const { brief, details } = await check(folder, {
    ...counter,
    spec: 'Long.tla',
    handlers: { Add: (c) => c.x++ },
  });
  expect(brief).toContain('   7  Add  15  Add\n   8  Add\n> 16  Add  <- the wrong step\n');
  expect(brief).toContain('Long.tla:5: x < 15\n    with x = 15\n');
  expect(brief).not.toContain('x: 0 -> 1');
  expect(details).toContain('x: 0 -> 1');
});

test.each([
  ['function f(\r\n  a,\r\n) {\r\n\r\n  g();\r\n}\r\nfunction g() {}', 6],
  ['  def f(self):\n    pass\n\n  def g(self):', 2],
  ['  f() { g(); }\n}', 1],
  ["A ==\n/\\ x\n/\\ y'\n====", 3],
])('the first definition in %j ends on line %i', (text, end) => {
  expect(definitionEnd(text.split('\n'), 1)).toBe(end);
});

test('the excerpt of a long definition contains the marked line, and shows that it is cut', () => {
  const lines = excerptLines(definitionExcerpt('A.tla', `A ==${'\n  /\\ x'.repeat(40)}`, 1, 30));
  expect(lines.slice(-4)).toEqual(['> 30 | /\\ x', '  31 | /\\ x', '  32 | /\\ x', '     | ...']);
});
