import { describe, expect, it } from 'vitest';
import { simulate } from '../../../conformance/simulation/run.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';

const options = { nodes: 3, groups: 1, steps: 300 };

describe('a simulated cluster', () => {
  it('keeps what it promises while its machines and its network fail, and recovers', () => {
    for (let seed = 1; seed <= 10; seed++) {
      const report = simulate({ protocol: 'raft', ...options, seed });
      expect([seed, report.violation]).toEqual([seed, undefined]);
      expect(report.steps).toBeGreaterThanOrEqual(300);
      expect([report.elections, report.answered, report.faults.size].every((n) => n > 0)).toBe(true);
    }
  });

  it.each(PROTOCOLS)('with %s loses nothing when old folders come back', (protocol) => {
    const reports = [2, 4, 6].map((seed) => simulate({ protocol, ...options, groups: 2, steps: 600, seed }));
    expect(reports.map(({ violation }) => violation)).toEqual([undefined, undefined, undefined]);
    expect(reports.some(({ faults }) => faults.has('old-folder'))).toBe(true);
  });

  it.each([484, 812])('elects no candidate with an outdated list of voters after a rollback (seed %i)', (seed) => {
    expect(simulate({ protocol: 'raft', ...options, steps: 1000, seed }).violation).toBeUndefined();
  });

  it('does the same again with the same seed', () => {
    const said = (): readonly string[] => {
      const lines: string[] = [];
      simulate({ protocol: 'raft', ...options, seed: 3, say: (text) => lines.push(text) });
      return lines;
    };
    expect(said()).toEqual(said());
  });
});
