import { type GapExample, HERE } from './example.ts';

/** The mutants of `add` are killed, unless `store` keeps them from returning. */
function example(kind: GapExample['kind'], title: string, store: string, more = ''): GapExample {
  return {
    kind,
    title,
    files: {
      'Counter.tla': `---- MODULE Counter ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Add == x' = (x + 1) % 3
Next == Add
====`,
      'Counter.cfg': 'INIT Init\nNEXT Next\n',
      'counter.mjs': `export const add = (x, store) => store(x + 1);\n${more}`,
      'binding.mjs': `
        import { watch } from 'node:fs';
        import { liveBinding } from 'lockstep-consensus/live';
        import { add } from './counter.mjs';
        const log = [];
        export const binding = liveBinding({
          spec: 'Counter.tla',
          create: () => ({ x: 0 }),
          handlers: { Add: (counter) => add(counter.x, ${store}) },
          read: ({ x }) => ({ x }),
          ${kind === 'undecided' ? 'timeout: 2,' : ''}
          ${HERE}
        });`,
    },
    command: ['mutate', 'binding.mjs', '--files', 'counter.mjs', '--workers', '1'],
  };
}

export const OF_MUTATE: readonly GapExample[] = [
  example(
    'unawaited',
    'of the check that mutate relies on',
    "(x) => { watch('.'); counter.x = x % 3; }",
  ),
  example(
    'hidden',
    'of the check that mutate relies on',
    '(x) => { log.push(x); counter.x = x % 3; }',
  ),
  example(
    'untried',
    'of a function that no model runs',
    '(x) => { counter.x = x % 3; }',
    'export const isLow = (x) => x < 2;',
  ),
  example(
    'undecided',
    "of a mutant that reaches the binding's timeout",
    `async (x) => {
      while (x <= counter.x) await new Promise(setImmediate);
      counter.x = x % 3;
    }`,
  ),
];
