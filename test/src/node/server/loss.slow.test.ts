/** Throughput and traffic under loss. It prints the figures of docs/reference/benchmarks.md. */
import { describe, expect, it } from 'vitest';
import { PROTOCOLS, type ProtocolName } from '../../../../src/replica/protocols/index.ts';
import { measure, type Totals, type Workload } from './throughput.ts';

const LOSS = 0.1;
const NEAR: Workload = {
  names: 'abc',
  clients: 16,
  at: 'leader',
  length: 100,
  delay: [5, 6],
  rate: 125_000,
  seconds: 10,
};
const FAR: Workload = { ...NEAR, names: 'abcde', clients: 3, length: 20, delay: [15, 20] };

/** The totals with loss, as multiples of those without. Traffic is counted for each write. */
function compared(protocol: ProtocolName, workload: Workload, seeds: number): Totals {
  const calm = measure(protocol, workload, 0, 1);
  const runs = Array.from({ length: seeds }, (_, n) => measure(protocol, workload, LOSS, n + 1));
  const ratio = (key: keyof Totals): number =>
    runs.reduce((sum, run) => sum + run[key], 0) / seeds / calm[key];
  const writes = ratio('writes');
  return { writes, frames: ratio('frames') / writes, characters: ratio('characters') / writes };
}

describe.each(PROTOCOLS)('when a tenth of all frames are lost, %s', (protocol) => {
  it.each([
    ['three near servers', NEAR, 0.75],
    ['five far servers', FAR, 0.7],
  ])('keeps most of its throughput with %s', (name, workload, least) => {
    const ratios = compared(protocol, workload, 10);
    console.log(protocol, name, JSON.stringify(ratios));
    expect(ratios.writes).toBeGreaterThan(least);
    expect(ratios.frames).toBeLessThan(3);
    expect(ratios.characters).toBeLessThan(3);
  });

  it.each([
    ['large commands', { clients: 2, length: 100_000, rate: 12_500, seconds: 3 }],
    ['slow links', { clients: 4, length: 10_000, rate: 250 }],
  ])('does not flood with %s', (name, changes) => {
    const ratios = compared(protocol, { ...NEAR, ...changes }, 2);
    console.log(protocol, name, JSON.stringify(ratios));
    expect(ratios.characters).toBeLessThan(2);
  });
});

it('pull-raft notices a loss within a fraction of a second, although all its messages are small', () => {
  const workload: Workload = { ...FAR, delay: [1, 2], seconds: 1.5 };
  expect(compared('pull-raft', workload, 5).writes).toBeGreaterThan(0.45);
});
