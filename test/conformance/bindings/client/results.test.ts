import { expect, test } from 'vitest';
import { withAnyResults } from '../../../../conformance/bindings/client/results.ts';
import { client } from '../../../../src/client/index.ts';
import { systemModel } from '../../../../src/system/index.ts';
import { config } from '../../../src/client/models.ts';

/** Takes every step of a model with one command, and returns the types of the messages sent. */
function explore(protocol: typeof client.protocol): ReadonlySet<string> {
  const c = config({ servers: ['s1'], electable: [], maxLog: 2 });
  const model = systemModel({ ...client, protocol: withAnyResults(protocol) }, c);
  const states = new Map(model.init().map((state) => [JSON.stringify(state), state]));
  for (const state of states.values())
    for (const action of model.actions(state)) {
      const next = model.next(state, action);
      if (next !== undefined) states.set(JSON.stringify(next), next);
    }
  return new Set([...states.values()].flatMap(({ network }) => network.map(({ type }) => type)));
}

test('the client protocol passes on any result', () => {
  expect(explore(client.protocol)).toContain('Answer');
});

test('code that drops the result undefined is found, although no model has that result', () => {
  const step: typeof client.protocol.step = (...given) => {
    const result = client.protocol.step(...given);
    const send = result?.send.filter((m) => m.type !== 'Answer' || m.response !== undefined);
    return result && { ...result, send: send ?? [] };
  };
  expect(() => explore({ ...client.protocol, step })).toThrow('with results such as undefined');
});
