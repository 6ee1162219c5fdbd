import type { GapExample } from './example.ts';

/** Without its VIEW, the model has infinitely many states. */
const FILES = {
  'Tally.tla': String.raw`---- MODULE Tally ----
EXTENDS Naturals
VARIABLES light, tally
Init == light = 0 /\ tally = 0
Turn == light' = 1 - light /\ tally' = tally + 1
Spec == Init /\ [][Turn]_<<light, tally>> /\ WF_light(Turn)
Light == light
Blinks == []<>(light = 0)
====
`,
  'Tally.cfg': 'SPECIFICATION Spec\nVIEW Light\nPROPERTY Blinks\n',
};

export const OF_CHECKER: readonly GapExample[] = [
  { kind: 'merged', title: 'in one model', files: FILES, command: ['check', 'Tally.tla'] },
  {
    kind: 'merged',
    title: 'in a folder, with a cache',
    files: FILES,
    command: ['check', '.', '--cache', '.cache'],
  },
];
