/** Usage: node run-lockstep.mjs LIBRARY */
import { expectLockstep } from 'lockstep-consensus/vitest';

const { binding } = await import(`./${process.argv[2]}/binding.mjs`);
console.log((await expectLockstep(binding)).claim);
