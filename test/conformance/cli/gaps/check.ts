import { translatePlusCal } from '../../../../conformance/checker/index.ts';
import type { GapExample } from './example.ts';

const LIGHT = String.raw`---- MODULE Light ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Count == x' = (x + 1) % 3
Reset == x = 7 /\ x' = 0
Next == Count \/ Reset
Never == x = 7 => FALSE
====
`;

const COUNTING = LIGHT.replace(' \\/ Reset', '');

const CONFIG = 'INIT Init\nNEXT Next\n';

const BINDING = `import { liveBinding } from 'lockstep-consensus/live';
export const light = liveBinding({
  spec: 'Light.tla',
  create: () => ({ x: 0 }),
  handlers: { Count(light) { light.x = (light.x + 1) % 3; } },
  read: ({ x }) => ({ x }),
});`;

const STALE_READ = String.raw`---- MODULE Count ----
(* --algorithm Count
variable x = 0;
define Now == x end define;
begin A: x := 1; await Now = 0;
end algorithm *)
====
`;

const translated = translatePlusCal({ path: 'Count.tla', text: STALE_READ }).text;

/**
 * The gap `unsound`, and `unchecked` of an engine, need a fake TLC or Apalache, so
 * `check-engine.slow.test.ts` and `check-apalache.slow.test.ts` have them.
 */
export const OF_CHECK: readonly GapExample[] = [
  {
    kind: 'vacuous',
    title: 'in one model',
    files: { 'Light.tla': COUNTING, 'Light.cfg': `${CONFIG}INVARIANT Never\n` },
    command: ['check', 'Light.tla'],
  },
  {
    kind: 'vacuous',
    title: 'in a model without a configuration',
    files: { 'Light.tla': COUNTING },
    command: ['check', 'Light.tla', '--invariant', 'Never'],
  },
  {
    kind: 'vacuous',
    title: 'in a folder, with a cache',
    files: {
      'Light.tla': LIGHT,
      'Light.cfg': `${CONFIG}INVARIANT Never\n\\* accept untaken: Reset\n`,
    },
    command: ['check', '.', '--cache', '.cache'],
  },
  {
    kind: 'vacuous',
    title: 'in conform',
    files: {
      'Light.tla': COUNTING,
      'Light.cfg': `${CONFIG}INVARIANT Never\n`,
      'binding.mjs': BINDING,
    },
    command: ['conform'],
    assertion: `import { expectLockstep } from 'lockstep-consensus/vitest';
      import { light } from './binding.mjs';
      await expectLockstep(light);`,
  },
  {
    kind: 'untaken',
    title: 'in a folder, with a cache',
    files: { 'Light.tla': LIGHT, 'Light.cfg': CONFIG },
    command: ['check', '.', '--cache', '.cache'],
  },
  {
    kind: 'untaken',
    title: 'in one model',
    files: { 'Light.tla': LIGHT, 'Light.cfg': CONFIG },
    command: ['check', 'Light.tla'],
  },
  {
    kind: 'untaken',
    title: 'in a model without a configuration',
    files: { 'Light.tla': LIGHT },
    command: ['check', 'Light.tla', '--init', 'Init'],
  },
  {
    kind: 'unchecked',
    title: 'in a model without a property',
    files: { 'Light.tla': COUNTING, 'Light.cfg': `${CONFIG}CHECK_DEADLOCK FALSE\n` },
    command: ['check', 'Light.tla'],
  },
  {
    kind: 'unchecked',
    title: 'past an expected violation',
    files: {
      'Light.tla': COUNTING.replace('====', 'Zero == x = 0\n===='),
      'Light.cfg': `${CONFIG}INVARIANTS Zero Never\n\\* expect: violates Zero\n`,
    },
    command: ['check', '.'],
  },
  {
    kind: 'mistranslated',
    title: 'in one model',
    files: { 'Count.tla': translated, 'Count.cfg': CONFIG },
    command: ['check', 'Count.tla'],
  },
  {
    kind: 'mistranslated',
    title: 'in a folder',
    files: { 'Count.tla': translated, 'Count.cfg': CONFIG },
    command: ['check', '.'],
  },
];
