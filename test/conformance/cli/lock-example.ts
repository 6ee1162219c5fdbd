/**
 * A lock with a specification, code and a correct binding in JavaScript. Tests depend on the line
 * numbers.
 */
export const LOCK_FILES = {
  'Lock.tla': String.raw`---- MODULE Lock ----
CONSTANTS Client, None
VARIABLES holder, waiting

Init == holder = None /\ waiting = {}

Ask(c) ==
    /\ holder # c
    /\ c \notin waiting
    /\ waiting' = waiting \cup {c}
    /\ UNCHANGED holder

Take(c) ==
    /\ holder = None
    /\ c \in waiting
    /\ holder' = c
    /\ waiting' = waiting \ {c}

Release(c) ==
    /\ holder = c
    /\ holder' = None
    /\ UNCHANGED waiting

Next == \E c \in Client : Ask(c) \/ Take(c) \/ Release(c)

HolderDoesNotWait == holder \notin waiting
====
`,
  'Lock.cfg': `CONSTANTS
  Client = {alice, bob}
  None = None
INIT Init
NEXT Next
INVARIANT HolderDoesNotWait
`,
  'lock.mjs': `export const start = { holder: undefined, waiting: [] };

export function Ask(s, c) {
  if (s.holder === c) return undefined;
  if (s.waiting.includes(c)) return undefined;
  return { ...s, waiting: [...s.waiting, c].sort() };
}

export function Take(s, c) {
  if (s.holder !== undefined) return undefined;
  if (!s.waiting.includes(c)) return undefined;
  return { holder: c, waiting: s.waiting.filter((w) => w !== c) };
}

export function Release(s, c) {
  if (s.holder !== c) return undefined;
  return { ...s, holder: undefined };
}
`,
  'binding.mjs': `import { anyBinding, asNames } from 'lockstep-consensus/conformance';
import { Ask, Release, start, Take } from './lock.mjs';

const code = { Ask, Take, Release };

export const lock = anyBinding({
  protocol: 'lock',
  spec: 'Lock.tla',
  models: [{ name: 'two', config: 'Lock.cfg', size: 'default' }],
  code: (constant) => ({
    init: () => [start],
    actions: () => asNames(constant('Client')).flatMap((c) => Object.keys(code).map((type) => ({ type, c }))),
    next: (s, a) => code[a.type](s, a.c),
  }),
  refinement: (t) => ({
    variables: {
      holder: (s) => t.model(s.holder ?? 'None'),
      waiting: (s) => t.set(s.waiting.map(t.model)),
    },
    actions: {
      Ask: (a) => [{ name: 'Ask', parameters: [t.model(a.c)] }],
      Take: (a) => [{ name: 'Take', parameters: [t.model(a.c)] }],
      Release: (a) => [{ name: 'Release', parameters: [t.model(a.c)] }],
    },
  }),
  source: (name) => ({ file: 'lock.mjs', name }),
});
`,
};
