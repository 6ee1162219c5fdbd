/**
 * The unmodified code satisfies the properties of src/raft/progress.ts, in the models where mutants
 * violate them.
 */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { raftBinding } from '../../../conformance/bindings/raft/binding.ts';
import { raftCore } from '../../../conformance/bindings/raft/core.ts';
import { raftProperties } from '../../../conformance/bindings/raft/mutants.ts';
import { constantValue, KeptProgram } from '../../../conformance/checker/index.ts';
import { loadModel, type Model, type Source } from '../../../conformance/checker/published.ts';
import { consequence } from '../../../conformance/mutation/code/consequence.ts';
import { boundsOf } from '../../../conformance/mutation/code/judge.ts';
import { toPlain } from '../../../conformance/runner/compare/tla.ts';
import { progress } from '../../../src/raft/index.ts';

const spec = fileURLToPath(new URL('../../../spec/', import.meta.url));
const read = (path: string): Source => ({ path, text: readFileSync(`${spec}${path}`, 'utf8') });
const module = (name: string): Source | undefined => {
  if (name === 'TLC') return undefined;
  return ['raft', 'consensus']
    .map((folder) => `${folder}/${name}.tla`)
    .flatMap((path) => attempt(() => read(path)))[0];
};

function attempt<T>(f: () => T): T[] {
  try {
    return [f()];
  } catch {
    return [];
  }
}

/**
 * Returns a function that searches the code's states for a violated property, within a model's
 * bounds.
 */
function within(config: string) {
  const model: Model = loadModel(
    read('raft/MCRaft.tla'),
    read(`raft/models/MCRaft_${config}.cfg`),
    module,
  );
  const constant = (name: string) => toPlain(model.heap, constantValue(model, name));
  const code = raftBinding(raftCore).code(constant);
  const starts = code.init().map((state) => ({ state, depth: 0 }));
  const kept = KeptProgram.ofBounds(model);
  const limits = { states: 100_000, walks: 0, steps: 0 };
  return (wanted: string) =>
    kept.run((program) =>
      consequence(code, starts, raftProperties(constant), wanted, {
        limits,
        within: boundsOf(program, raftBinding(raftCore)),
      }),
    );
}

describe('safety and progress properties', () => {
  it.each(['rivals', 'pair', 'small', 'membership'])(
    "the Raft code violates no safety or progress property when its states are explored within a small model's bounds (model: %s)",
    (config) => {
      // With no property named, the search reports the first violation of any property.
      expect(within(config)('')).toBeUndefined();
    },
  );
});

describe('reachability', () => {
  it.each([
    ['EveryTermCanHaveALeader', 'pair'],
    ['NewLeaderCommits', 'pair'],
    ['NewLeaderCommits', 'membership'],
  ])(
    'exploring the Raft code reaches states that show progress, such as a new leader committing an entry (goal: %s, model: %s)',
    (name, config) => {
      expect(Object.keys(progress.reachable)).toContain(name);
      expect(within(config)(name)).toBeUndefined();
    },
  );
});
