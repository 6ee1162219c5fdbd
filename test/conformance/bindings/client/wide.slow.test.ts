import { expect, test } from 'vitest';
import { clientBinding } from '../../../../conformance/bindings/client/binding.ts';
import { clientWide } from '../../../../conformance/bindings/client/wide.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { type Cluster, client, type ProcessState } from '../../../../src/client/index.ts';
import { mapValues } from '../../../../src/core/index.ts';

type Sessions = Cluster['machine'][string]['sessions'];

/** Checks code in which one type of step also makes this change. */
function check(
  model: string,
  type: string,
  spoil: (s: ProcessState) => ProcessState,
): Promise<unknown> {
  const step: typeof client.protocol.step = (c, self, s, input) => {
    const outcome = client.protocol.step(c, self, s, input);
    return outcome !== undefined && input.type === type
      ? { ...outcome, state: spoil(outcome.state) }
      : outcome;
  };
  const binding = clientBinding({ ...client, protocol: { ...client.protocol, step } });
  return expectLockstep({ ...binding, wide: clientWide }, { model });
}

function inTables(change: (sessions: Sessions) => Sessions): (s: ProcessState) => ProcessState {
  return (s) =>
    s.role === 'cluster'
      ? { ...s, machine: mapValues(s.machine, (m) => ({ ...m, sessions: change(m.sessions) })) }
      : s;
}

test('finds that a session keeps only 32 responses', async () => {
  const forgetting = inTables((sessions) =>
    mapValues(sessions, (x) => ({ ...x, responses: x.responses.slice(-32) })),
  );
  await expect(check('wide_window', 'Apply', forgetting)).rejects.toThrow(/Apply\(/);
});

test('finds that a table has room for only eight sessions', async () => {
  const evicting = inTables((sessions) => Object.fromEntries(Object.entries(sessions).slice(0, 8)));
  await expect(check('wide_crowd', 'Apply', evicting)).rejects.toThrow(/Apply\(/);
});

test('finds that serial numbers wrap around at 2^16', async () => {
  const wrapping = (s: ProcessState): ProcessState =>
    s.role === 'client' ? { ...s, next: s.next % 2 ** 16 } : s;
  await expect(check('wide_window', 'SendCommand', wrapping)).rejects.toThrow(/SendCommand\(/);
});
