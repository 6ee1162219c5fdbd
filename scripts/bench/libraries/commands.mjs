/** The part that all fast-check models share. */
import { setImmediate } from 'node:timers/promises';
import fc from 'fast-check';

/**
 * By default, a run has at most 10 commands, and the shortest path to the bug in p-throttle needs
 * about that many.
 */
const LENGTH = { maxCommands: 30, size: 'max' };

/**
 * Runs random commands on the model and the real system from `setup`, and compares the two after
 * each command's promise callbacks.
 */
export function modelProperty({ setup, commands, compare }) {
  const arbitraries = Object.entries(commands).map(
    ([name, { values = [''], check = () => true, run }]) =>
      fc.constantFrom(...values).map((value) => ({
        check: (model) => check(model, value),
        async run(model, real) {
          run(model, real, value);
          await setImmediate();
          compare(model, real);
        },
        toString: () => `${name}(${value})`,
      })),
  );
  return fc.asyncProperty(fc.commands(arbitraries, LENGTH), (sequence) =>
    fc.asyncModelRun(setup, sequence),
  );
}
