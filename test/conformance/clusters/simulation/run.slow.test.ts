import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../conformance/clusters/simulation/run.ts';
import { SAMPLE_MACHINES } from '../../../../conformance/clusters/simulation/user-machine.ts';
import { PROTOCOLS } from '../../../../src/replica/protocols/index.ts';

const options = { nodes: 3, groups: 1, steps: 300 };

describe('a simulated cluster', () => {
  it('a Raft cluster violates no property under simulated machine and network faults', async () => {
    for (let seed = 1; seed <= 10; seed++) {
      const report = await simulate({ protocol: 'raft', ...options, seed });
      expect([seed, report.violation]).toEqual([seed, undefined]);
      expect(report.steps).toBeGreaterThanOrEqual(300);
      expect([report.elections, report.answered, report.faults.size].every((n) => n > 0)).toBe(
        true,
      );
    }
  });

  it.each(PROTOCOLS)(
    'a simulated %s cluster violates no safety property when servers restart from outdated copies of their data',
    async (protocol) => {
      const reports = await Promise.all(
        [2, 4, 8].map((seed) => simulate({ protocol, ...options, groups: 2, steps: 600, seed })),
      );
      expect(reports.map(({ violation }) => violation)).toEqual([undefined, undefined, undefined]);
      expect(reports.some(({ faults }) => faults.has('old-folder'))).toBe(true);
    },
  );

  it.each([
    ['the store', undefined],
    ['the library', SAMPLE_MACHINES[1]],
  ])(
    'two simulations of a %s cluster with the same seed give identical results',
    async (_, machine) => {
      const said = async (): Promise<readonly string[]> => {
        const lines: string[] = [];
        await simulate({
          protocol: 'raft',
          ...options,
          seed: 3,
          mix: { machine },
          say: (text) => lines.push(text),
        });
        return lines;
      };
      expect(await said()).toEqual(await said());
    },
  );
});
