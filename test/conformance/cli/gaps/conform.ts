import { type GapExample, HERE } from './example.ts';

function specification(body: string, config = ''): Record<string, string> {
  return {
    'M.tla': `---- MODULE M ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 0\n${body}\n====\n`,
    'M.cfg': `INIT Init\nNEXT Next\n${config}\n`,
  };
}

const ADD = "Add == x < 2 /\\ x' = x + 1";
const CHOOSES = specification("Add == \\E n \\in {1, 2} : x < 2 /\\ x' = x + n\nNext == Add");

function live(fields: string, before = ''): Record<string, string> {
  return {
    'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
${before}
export const binding = liveBinding({
  ${HERE}
  spec: 'M.tla',
  create: () => ({ x: 0 }),
  read: ({ x }) => ({ x }),
  ${fields}
});`,
  };
}

function pure(code: string, fields = '', refinement = ''): Record<string, string> {
  return {
    'binding.mjs': `import { anyBinding } from 'lockstep-consensus/conformance';
export const binding = anyBinding({
  ${HERE}
  protocol: 'M',
  spec: 'M.tla',
  models: [{ name: 'default', config: 'M.cfg', size: 'default' }],
  code: () => ({ init: () => [0], ${code} }),
  refinement: (t) => ({
    variables: { x: (x) => t.int(x) },
    actions: { Add: () => [{ name: 'Add', parameters: [] }] },
    ${refinement}
  }),
  ${fields}
});`,
  };
}

function reducer(step: string, events = "['Add']"): Record<string, string> {
  return {
    'binding.mjs': `import { pureBinding } from 'lockstep-consensus/conformance';
export const binding = pureBinding({
  ${HERE}
  spec: 'M.tla',
  init: () => 0,
  events: ${events},
  step: (x, event) => ${step},
  read: (x) => ({ x }),
});`,
  };
}

function example(
  kind: GapExample['kind'],
  title: string,
  files: GapExample['files'],
  ...options: readonly string[]
): GapExample {
  const assertion = `import { expectLockstep } from 'lockstep-consensus/vitest';
import { binding } from './binding.mjs';
await expectLockstep(binding);`;
  return { kind, title, files, command: ['conform', ...options], assertion };
}

const IDLE = specification(`${ADD}\nReset == x = 9 /\\ x' = 0\nNext == Add \\/ Reset`);
const NEVER_RESETS = {
  ...IDLE,
  ...live('handlers: { Add(s) { if (s.x < 2) s.x++; }, Reset() {} },'),
};

/** It answers each request with the states after the path and after each next action. */
const ADAPTER = `import { createInterface } from 'node:readline';
const after = (path) => ({
  variables: { x: Math.min(2, path.filter(({ type }) => type === 'Add').length) },
});
for await (const line of createInterface({ input: process.stdin })) {
  const { path, next } = JSON.parse(line);
  const reply = path && { state: after(path), next: next.map((one) => after([...path, one])) };
  console.log(JSON.stringify({ lockstep: 1, ...reply }));
}`;

export const OF_CONFORM: readonly GapExample[] = [
  example('untaken', 'in conform', NEVER_RESETS),
  example('untaken', 'in the only model, by its name', NEVER_RESETS, '--model', 'default'),
  example('untaken', 'in the only model, by its configuration', NEVER_RESETS, 'M.cfg'),
  {
    kind: 'untaken',
    title: 'in another language',
    files: {
      ...IDLE,
      'adapter.mjs': ADAPTER,
      'binding.json': JSON.stringify({ spec: 'M.tla', command: [process.execPath, 'adapter.mjs'] }),
    },
    command: ['conform'],
  },
  example('unmatched', 'in pure code', {
    ...CHOOSES,
    ...pure(`actions: () => [1, 2].map((amount) => ({ type: 'Add', amount })),
      next: (x, { amount }) => (x < 2 ? x + amount : undefined)`),
  }),
  example('unmatched', 'in a stateful system', {
    ...CHOOSES,
    ...live(`actions: () => [1, 2].map((amount) => ({ type: 'Add', amount })),
      handlers: { Add(s, { amount }) { if (s.x < 2) s.x += amount; } },`),
  }),
  example('skippable', 'in pure code', {
    ...specification(`${ADD}\nNext == Add`),
    ...pure(
      "actions: () => [{ type: 'Add' }], next: (x) => (x < 2 ? x + 1 : undefined)",
      "relation: 'refines',",
      'owed: () => [],',
    ),
  }),
  example('skippable', 'in a stateful system', {
    ...specification(`${ADD}\nNext == Add`),
    ...live(`relation: 'refines',
      handlers: { Add(s, _, world) { if (s.x < 2) world.took({ type: 'Add' }), s.x++; } },`),
  }),
  ...(
    [
      ['declined', specification(`${ADD}\nNext == Add`), 'Math.max(x, 1)'],
      ['narrowed', CHOOSES, '(x < 2 ? x + 1 : x)'],
      ['unasked', specification(`${ADD}\nNext == Add`), '2'],
    ] as const
  ).map(([kind, spec, step]) => ({
    ...example(kind, 'in a reducer', { ...spec, ...reducer(step) }),
    isDifference: true as const,
  })),
  ...(
    [
      ['unnamed', "['up']"],
      ['field', "[{ type: 'Add', at: 7 }]"],
      ['guard', "(x) => (x < 2 ? ['Add'] : [])"],
    ] as const
  ).map(([kind, events]) =>
    example(kind, 'in a reducer', {
      ...specification(`${ADD}\nNext == Add`),
      ...reducer('Math.min(2, x + 1)', events),
    }),
  ),
  example('unawaited', 'for a real timer', {
    ...specification(`${ADD}\nNext == Add`),
    ...live(
      'handlers: { async Add(s) { if (s.x < 2) s.x++; later(() => (s.x = 0), 60_000); } },',
      'const later = setTimeout;',
    ),
  }),
  example('waiting', 'for a call that returns only in some states', {
    ...specification(`${ADD}\nReset == x > 0 /\\ x' = 0\nNext == Add \\/ Reset`),
    ...live(`handlers: {
      Add: async (s) => s.x < 2 && new Promise((wake) => Object.assign(s, { x: s.x + 1, wake })),
      Reset(s) { s.x = 0; s.wake?.(); },
    },`),
  }),
  example('hidden', 'for a variable of a module', {
    ...specification(`${ADD}\nNext == Add`),
    ...live('handlers: { Add(s) { if (s.x < 2) s.x++; calls++; } },', 'let calls = 0;'),
  }),
  example('hidden', 'for an import, which a command and a test give the same name', {
    ...specification(`${ADD}\nNext == Add`),
    'stats.mjs': 'export const stats = { calls: 0 };',
    ...live(
      'handlers: { Add(s) { if (s.x < 2) s.x++; stats.calls++; } },',
      "import { stats } from './stats.mjs';",
    ),
  }),
  example('built', 'for a copy of a local package', {
    ...specification(`${ADD}\nNext == Add`),
    'package.json': '{ "type": "module", "dependencies": { "core": "file:./core" } }',
    'node_modules/core/package.json': '{ "name": "core", "type": "module", "main": "index.js" }',
    'node_modules/core/index.js': 'export const add = (x) => Math.min(2, x + 1);',
    ...live('handlers: { Add(s) { s.x = add(s.x); } },', "import { add } from 'core';"),
  }),
  example('beyond', 'where the specification is undefined', {
    ...specification(
      "Add == x' = x + <<1, 1, 1, 1>>[x + 1]\nNext == Add\nSmall == x < 3",
      'CONSTRAINT Small',
    ),
    ...pure("actions: () => [{ type: 'Add' }], next: (x) => x + 1"),
  }),
];
