/** The scripted scenarios that expose Raft's mutants must finish cleanly on the correct code. */
import { expect, it } from 'vitest';
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import { judgeTrial } from '../../../scripts/nemesis/mutants/judge.ts';
import { scenes } from '../../../scripts/nemesis/mutants/scenes.ts';
import { trial } from '../../../scripts/nemesis/mutants/trial.ts';

it.each(Object.keys(scenes))(
  'a Raft cluster gets through the fault scenario "%s" with a linearizable history and valid trace logs',
  (scene) => {
    const played = trial('raft', { seed: 1, scene });
    expect(played.isPlayed).toBe(true);
    expect(judgeTrial(process.cwd(), traceSpecifications.raft ?? '', played)).toEqual({
      history: undefined,
      logs: undefined,
    });
  },
);
