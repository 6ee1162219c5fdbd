import { type GapExample, HERE } from './example.ts';

const SWITCH = {
  'Switch.tla': `---- MODULE Switch ----
VARIABLE on
Init == on = FALSE
Flip == on' = ~on
Next == Flip
====`,
  'Switch.cfg': 'INIT Init\nNEXT Next\n',
  'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
import { flip } from './switch.mjs';
export const lamp = liveBinding({
  spec: 'Switch.tla',
  create: () => ({ on: false }),
  handlers: { Flip: flip },
  read: ({ on }) => ({ on }),
});`,
};

const FLIP = 'export function flip(lamp) { lamp.on = !lamp.on; }\n';
const REVIEW = ['review', 'HEAD', '--workers', '1', '--mutant-seconds', '0'];

export const OF_REVIEW: readonly GapExample[] = [
  {
    kind: 'unreached',
    title: 'a new function that no model calls',
    files: { ...SWITCH, 'switch.mjs': FLIP },
    edits: { 'switch.mjs': `${FLIP}export function reset(lamp) { lamp.on = false; }\n` },
    command: REVIEW,
  },
  {
    kind: 'uncompared',
    title: 'code whose earlier version git does not have',
    files: { ...SWITCH, '.gitignore': 'node_modules\nswitch.mjs\n', 'switch.mjs': FLIP },
    edits: {},
    command: REVIEW,
  },
  {
    kind: 'weakened',
    title: 'a removed invariant of a renamed variable',
    files: {
      ...SWITCH,
      'Switch.tla': SWITCH['Switch.tla'].replace('====', 'Typed == on \\in BOOLEAN\n===='),
      'Switch.cfg': `${SWITCH['Switch.cfg']}INVARIANT Typed\n`,
      'switch.mjs': FLIP,
    },
    edits: {
      'Switch.tla': SWITCH['Switch.tla'].replaceAll(/\bon\b/g, 'lit'),
      'Switch.cfg': SWITCH['Switch.cfg'],
      'binding.mjs': SWITCH['binding.mjs'].replace('=> ({ on })', '=> ({ lit: on })'),
    },
    command: REVIEW,
  },
  {
    kind: 'hidden',
    title: 'of the check that review relies on',
    files: {
      ...SWITCH,
      'binding.mjs': SWITCH['binding.mjs'].replace('  spec:', `  ${HERE}\n  spec:`),
      'switch.mjs': FLIP,
    },
    edits: { 'switch.mjs': `let flips = 0;\n${FLIP.replace('{', '{ flips++;')}` },
    command: REVIEW,
  },
];
