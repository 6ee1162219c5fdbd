/**
 * Asks Apalache for a behaviour that fills the counter, and replays it on the code. It needs
 * spec/Fill.tla, and the counter project's types.ts, which `lockstep codegen` has written.
 */
import { writeFileSync } from 'node:fs';
import { apalache } from 'lockstep-consensus/apalache';
import { expectReplay } from 'lockstep-consensus/vitest';
import { counter } from './binding.ts';
import type { State } from './types.ts';

const checker = apalache(process.env.APALACHE_HOME ?? '/opt/apalache');
const options = { cinit: 'Constants', inv: ['NotFull'], length: 5 };
const { outcome } = await checker.check('spec/Fill.tla', options);
if (outcome.kind !== 'violation') throw new Error(`No counterexample: ${outcome.kind}`);

for (const { property, trace } of outcome.violations) {
  // A trace stores each integer as { "#bigint": "10" }.
  const { states }: { states: State[] } = JSON.parse(trace.text, (_, value) =>
    value?.['#bigint'] === undefined ? value : Number(value['#bigint']),
  );
  console.log(property, states.at(-1)?.count); // => NotFull 10

  writeFileSync('full.itf.json', trace.text);
  const { traces } = await expectReplay(counter, 'full.itf.json');
  console.log(traces[0]?.steps); // => 4
}
