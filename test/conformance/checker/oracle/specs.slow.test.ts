/**
 * Random specifications, in every mode of the engine and with low thresholds, against the oracle.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { SEED } from '../../../seed.ts';
import { randomCandidateSpecification } from './candidates.ts';
import { isListedRefusal, Subject } from './compare-specs.ts';
import { randomLoopSpecification } from './loops.ts';
import { randomMessageSpecification } from './messages.ts';
import * as modes from './modes.ts';
import { randomSpecification } from './specs.ts';
import { randomSpelledSpecification } from './spellings.ts';
import { MORE, tapes } from './tape.ts';
import { lowThresholds, withSegments } from './thresholds.ts';

interface Row {
  readonly name: string;
  readonly modes: readonly modes.Mode[];
  readonly runs: number;
  /** Whether the specifications are about messages. */
  readonly hasMessages?: true;
  readonly generate?: typeof randomSpecification;
  /** The least that must be compared, so that the test cannot pass by skipping. */
  readonly atLeast: Readonly<Record<string, number>>;
}

const ROWS: readonly Row[] = [
  {
    name: 'one thread',
    modes: [modes.atRealThresholds, modes.oneThread],
    runs: 70,
    atLeast: { ok: 25, safety: 1 },
  },
  {
    name: 'sets beyond the limits',
    modes: [modes.beyondLimits],
    runs: 15,
    atLeast: { 'answers with low limits': 4 },
  },
  { name: 'states on disk', modes: [modes.onDisk], runs: 20, atLeast: { 'searches on disk': 3 } },
  { name: 'checkpoints', modes: [modes.resumed], runs: 12, atLeast: { 'resumed searches': 2 } },
  {
    name: 'simulation',
    modes: [modes.simulated(1)],
    runs: 15,
    atLeast: { 'steps of behaviours': 80 },
  },
  {
    name: 'worker threads',
    modes: [modes.inThreads, modes.simulated(2)],
    runs: 5,
    atLeast: { ok: 1 },
  },
  {
    name: 'single steps',
    modes: [modes.stepped, modes.steppedWithTrees],
    runs: 20,
    atLeast: { 'stepped states': 60 },
  },
  {
    name: 'temporal properties',
    modes: [modes.temporal],
    runs: 15,
    atLeast: { 'temporal ok': 1, 'temporal liveness': 1 },
  },
  {
    name: 'messages',
    modes: [modes.withBag, modes.oneThread, modes.stepped, modes.temporal],
    runs: 20,
    hasMessages: true,
    atLeast: { ok: 10, 'layouts with a bag': 12 },
  },
  {
    name: 'messages in checkpoints, threads and simulation',
    modes: [modes.withBag, modes.resumed, modes.inThreads, modes.simulated(1)],
    runs: 4,
    hasMessages: true,
    atLeast: { 'layouts with a bag': 2, 'resumed searches': 2, 'steps of behaviours': 20 },
  },
  {
    name: 'temporal properties in threads',
    modes: [modes.temporalInThreads],
    runs: 10,
    atLeast: { 'temporal searches in threads': 1 },
  },
  {
    name: 'messages and temporal properties in threads',
    modes: [modes.temporalInThreads],
    runs: 3,
    hasMessages: true,
    atLeast: { 'temporal searches in threads': 1 },
  },
  {
    name: 'guards of quantifiers, and operators that read no state',
    modes: [modes.atRealThresholds, modes.oneThread],
    runs: 200,
    generate: randomLoopSpecification,
    atLeast: { ok: 30, safety: 10, error: 10 },
  },
  {
    name: 'costly expressions in many spellings',
    modes: [modes.atRealThresholds, modes.oneThread, modes.cachedByValue],
    runs: 80,
    generate: randomSpelledSpecification,
    atLeast: { ok: 40, error: 2, 'searches with hits by value': 50 },
  },
  {
    name: 'loops that reject most candidates',
    modes: [modes.atRealThresholds, modes.oneThread],
    runs: 80,
    generate: randomCandidateSpecification,
    atLeast: { ok: 30, safety: 1, error: 5 },
  },
];

describe('random specifications', () => {
  // Each row has specifications of its own.
  it.each(ROWS.map((row, i) => ({ ...row, seed: SEED + i })))(
    'the model checker agrees with the reference interpreter on random specifications: $name',
    (row) => {
      const seen: Record<string, number> = {};
      const count = (what: string): void => {
        seen[what] = (seen[what] ?? 0) + 1;
      };
      const specifications = tapes(4000).map(
        row.generate ?? (row.hasMessages ? randomMessageSpecification : randomSpecification),
      );
      const property = fc.property(
        specifications,
        row.hasMessages ? withSegments : lowThresholds,
        (spec, thresholds) => {
          const subject = new Subject(spec);
          const answers = subject.answers();
          count(answers?.[0]?.split(' ')[0] ?? 'skipped');
          if (answers === undefined) return;
          try {
            for (const mode of row.modes) mode({ subject, thresholds, answers, count });
          } catch (error) {
            if (isListedRefusal(error)) return count('skipped');
            throw new Error(`${spec.text}\n${spec.config}`, { cause: error });
          }
        },
      );
      // Shrinking takes minutes, so only longer runs do it.
      fc.assert(property, { numRuns: row.runs * MORE, seed: row.seed, endOnFailure: MORE === 1 });
      for (const [what, least] of Object.entries(row.atLeast))
        expect(seen[what] ?? 0, what).toBeGreaterThanOrEqual(least);
      expect(seen['skipped'] ?? 0).toBeLessThan((row.runs * MORE) / 2);
    },
  );
});
