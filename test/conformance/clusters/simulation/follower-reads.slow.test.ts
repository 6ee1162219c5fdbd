import { expect, it } from 'vitest';
import type { Plant } from '../../../../conformance/clusters/simulation/servers.ts';
import { SAMPLE_MACHINES } from '../../../../conformance/clusters/simulation/user-machine.ts';
import { propertiesOf } from '../../../../src/core/assert.ts';
import { CRASHES, search } from './search.ts';

const ignoresReadIndex: Plant = {
  protocol: (runnable) => ({
    ...runnable,
    decode: (m) =>
      runnable.decode(
        propertiesOf(m).type === 'ReadIndexResponse' ? { ...propertiesOf(m), index: 0 } : m,
      ),
  }),
};

it.each(['raft', 'multi-paxos'] as const)(
  'the simulator detects a stale read if a planted bug lets followers answer reads without waiting for the read index (%s)',
  async (protocol) => {
    const mix = {
      ...CRASHES,
      machine: SAMPLE_MACHINES[0],
      pause: 30,
      messages: { hold: 0.3, replay: 0 },
    };
    expect(await search('', /^ReadIsFresh/, ignoresReadIndex, protocol, mix)).toContainEqual(
      expect.stringMatching(/^ReadIsFresh/),
    );
  },
);
