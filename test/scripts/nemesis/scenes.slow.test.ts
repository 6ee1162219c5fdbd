/** The scenes in which the bugs of Raft are looked for: without a bug they come to their end, and nothing is wrong. */
import { expect, it } from 'vitest';
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import { judgeTrial } from '../../../scripts/nemesis/mutants/judge.ts';
import { scenes } from '../../../scripts/nemesis/mutants/scenes.ts';
import { trial } from '../../../scripts/nemesis/mutants/trial.ts';

it.each(Object.keys(scenes))('%s', (scene) => {
  const played = trial('raft', { seed: 1, scene });
  expect(played.isPlayed).toBe(true);
  expect(judgeTrial(process.cwd(), traceSpecifications.raft ?? '', played)).toEqual({ history: undefined, logs: undefined });
});
