import { expect, it } from 'vitest';
import { emptyTally, missingPairs } from '../../../../conformance/clusters/simulation/index.ts';
import { Overlaps, requiredPairs } from '../../../../conformance/clusters/simulation/pairs.ts';
import { verdictOf } from '../../../../conformance/clusters/simulation/seeds.ts';

it('two activities count as a pair only if both are under way at the same moment, before the faults end', () => {
  const overlaps = new Overlaps(() => {});
  let isHealed = false;
  overlaps.begin('partition', () => isHealed);
  overlaps.begin('export', () => false);
  isHealed = true;
  overlaps.begin('crash', () => false);
  overlaps.end();
  overlaps.begin('election', () => false);
  expect([...overlaps.pairs]).toEqual(['export + partition', 'crash + export']);
});

it('one pair that never overlapped makes a simulation incomplete, unless it has a recorded reason', () => {
  const pairs = Object.fromEntries(requiredPairs().map((pair) => [pair, 1]));
  const whole = { ...emptyTally('raft'), seeds: 1, pairs };
  const lacking = { ...whole, pairs: { ...pairs, 'disk-stall + migration': 0 } };
  expect(pairs).not.toHaveProperty(['leases + multi-paxos']);
  expect(missingPairs([lacking])).toEqual(['disk-stall + migration']);
  expect(
    [[whole], [lacking], [lacking, whole]].map((all) => verdictOf(all, true, false, true)),
  ).toEqual(['ok', 'incomplete', 'ok']);
});
