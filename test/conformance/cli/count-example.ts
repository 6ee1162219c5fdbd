/** A counter whose specification has two modules, and whose code has two files. */
export const COUNT_FILES = {
  'Steps.tla': `---- MODULE Steps ----
EXTENDS Integers
CONSTANT Max
VARIABLE n
Up == n < Max /\\ n' = n + 1
====
`,
  'Count.tla': `---- MODULE Count ----
EXTENDS Steps
Init == n = 0
Next == Up
Bounded == n <= Max
====
`,
  'Count.cfg': 'CONSTANT Max = 3\nINIT Init\nNEXT Next\nINVARIANT Bounded\nCHECK_DEADLOCK FALSE\n',
  'Other.cfg':
    '\\* module: Count\nCONSTANT Max = 2\nINIT Init\nNEXT Next\nINVARIANT Bounded\nCHECK_DEADLOCK FALSE\n',
  'code.mjs': 'export function Up(max, s) {\n  return s.n < max ? { n: s.n + 1 } : undefined;\n}\n',
  'binding.mjs': `import { Up } from './code.mjs';
const binding = {
  protocol: 'count', spec: 'Count.tla',
  models: [{ name: 'one', config: 'Count.cfg', size: 'default' }, { name: 'two', config: 'Other.cfg', size: 'default' }],
  code: (constant) => ({ init: () => [{ n: 0 }], actions: () => [{ type: 'Up' }], next: (s) => Up(constant('Max'), s) }),
  refinement: (t) => ({ variables: { n: (s) => t.int(s.n) }, actions: { Up: () => [{ name: 'Up', parameters: [] }] } }),
  source: (name) => ({ file: 'code.mjs', name }),
};
export const count = { ...binding, open: (use) => use(binding) };
`,
  'trace.itf.json': '{"vars":["n"],"states":[{"n":{"#bigint":"0"}},{"n":{"#bigint":"1"}}]}\n',
} as const;
