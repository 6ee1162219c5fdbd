/**
 * Prints the seeds from 1 to COUNT with which fast-check finds a difference. Usage: node
 * failing-seeds.mjs LIBRARY COUNT
 */
import { AssertionError } from 'node:assert';
import fc from 'fast-check';

const { property } = await import(`./${process.argv[2]}/model.mjs`);
const seeds = [];
for (let seed = 1; seed <= Number(process.argv[3]); seed += 1) {
  const { failed, errorInstance } = await fc.check(property, { seed, endOnFailure: true });
  if (failed && !(errorInstance instanceof AssertionError)) throw errorInstance;
  if (failed) seeds.push(seed);
}
console.log(JSON.stringify(seeds));
