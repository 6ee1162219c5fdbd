/**
 * The state machine of a model answers with the numbers from 1 on, and a user's may answer with
 * anything, such as `undefined`. The protocol only stores and forwards results. So if they are all
 * replaced before a step, the step must do the same with the replacements.
 */
import type { ClientModelConfig, client } from '../../../src/client/index.ts';
import { asGiven, asRecord } from '../../../src/core/assert.ts';
import { kept, mapValues } from '../../../src/core/index.ts';
import { firstDifference } from '../common/server/same-data.ts';
import { RESULTS } from '../common/varied.ts';

type ClientProtocol = (typeof client)['protocol'];

function resultFor(n: number): number {
  return asGiven(RESULTS[(n + RESULTS.length - 1) % RESULTS.length]);
}

const inObject = kept((x: object): object => {
  if (Array.isArray(x)) return x.map(replaced);
  const { response } = asRecord(x);
  const fields = mapValues(asRecord(x), replaced);
  return typeof response === 'number' ? { ...fields, response: resultFor(response) } : fields;
});

/** Replaces the results in a state, an input or a step. */
function replaced<T>(x: T): T {
  return typeof x === 'object' && x !== null ? asGiven(inObject(x)) : x;
}

const withOtherMachine = kept((c: ClientModelConfig): ClientModelConfig => {
  const { init, execute, query } = c.machine;
  return {
    ...c,
    machine: {
      init,
      execute: (...given) => replaced(execute(...given)),
      query: (...given) => resultFor(query(...given)),
    },
  };
});

/**
 * The same protocol, which throws if a step depends on what the results are.
 * @param unchecked the protocol without any other checks, which need not run twice
 */
export function withAnyResults(
  protocol: ClientProtocol,
  unchecked: ClientProtocol = protocol,
): ClientProtocol {
  return {
    ...protocol,
    step(c, self, state, input) {
      const step = protocol.step(c, self, state, input);
      const other = unchecked.step(withOtherMachine(c), self, replaced(state), replaced(input));
      const path = firstDifference(replaced(step), other);
      if (path === undefined) return step;
      throw new Error(`with results such as undefined and 0, the step gives another result${path}`);
    },
  };
}
