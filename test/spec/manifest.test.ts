/**
 * Checks that the manifests of spec/ list every model, and that each property has a model that
 * violates it. `lockstep check spec/` checks the verdicts themselves.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { modelsBelow } from '../../conformance/runner/project/folder-models.ts';
import { folders, modelsOf, root } from '../../scripts/models/manifest.ts';

/** The names that a configuration lists under INVARIANT(S) or PROPERTY, PROPERTIES. */
function checked(folder: string, config: string): readonly string[] {
  const text = readFileSync(join(root, folder, config), 'utf8').replace(/\\\*.*/g, '');
  const sections = text.matchAll(
    /\b(?:INVARIANTS?|PROPERTY|PROPERTIES)\b([\s\w]*?)(?=\b[A-Z]{2,}(?:_[A-Z]+)?\b|$)/g,
  );
  return [...sections].flatMap((match) =>
    (match[1] ?? '').split(/\s+/).filter((word) => word !== ''),
  );
}

/**
 * The base module of a model. Variants that add bugs, crashes, snapshots or members share its
 * properties.
 */
function moduleOf(model: { readonly module: string }): string {
  return model.module.replace(/(OnDisk|Snapshots|Members|ApplyTime)?(Bug|Symmetry|Deep)?$/, '');
}

/** The modules whose properties a module inherits, together with their bug models. */
const PARENTS: Readonly<Record<string, readonly string[]>> = {
  MCRaftService: ['MCRaftObserved'],
  MCMultiPaxosExtended: ['MCMultiPaxos'],
  MCRaftEtcd: ['MCRaft'],
  // `moduleOf` shortens MCServerSnapshots to this name.
  MCServer: ['MCSnapshotFiles'],
  MCRaftRejoin: ['MCRaft'],
  MCMultiPaxosRejoin: ['MCMultiPaxos'],
  MCPullRaftRejoin: ['MCPullRaft', 'MCPullRaftReconfig'],
  MCRaftRollback: ['MCRaft'],
  MCRaftExtended: ['MCRaft', 'MCRaftLease'],
  MCPullRaftInitialSync: ['MCPullRaft'],
  MCPullRaftReconfig: ['MCPullRaft', 'MCPullRaftInitialSync'],
};

describe.each(folders)('spec/%s', (folder) => {
  const models = modelsOf(folder);
  // Trace*.cfg validate the logs of running servers, so they have no state space of their own.
  const files = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).filter(
    (file) => !/^Trace.*\.cfg$/.test(file),
  );

  it('the manifest lists every configuration exactly once, and only modules that exist', () => {
    expect(models.map((model) => model.config).sort()).toEqual(
      files.filter((file) => file.endsWith('.cfg')).sort(),
    );
    expect(new Set(models.map((model) => model.name)).size).toBe(models.length);
    for (const model of models) expect(files).toContain(`${model.module}.tla`);
  });

  it('`lockstep check spec/` selects exactly the models that manifest.json marks with the size "small"', () => {
    const found = modelsBelow(join(root, folder), '.');
    const checked = found.models
      .filter(({ mark }) => mark === undefined)
      .map(({ config }) => config);
    expect(checked).toEqual(
      models.flatMap(({ size, config }) => (size === 'small' ? [config] : [])).sort(),
    );
    expect([
      found.unusable,
      found.foreign,
      found.models.filter(({ isStated }) => !isStated),
    ]).toEqual([[], [], []]);
  });

  it("a module's additional .cfg files are in models/ if they are expected to pass, and in bugs/ if they are expected to fail", () => {
    for (const { module, config, result } of models) {
      if (config !== `${module}.cfg`)
        expect(config).toMatch(result === 'ok' ? /^models\// : /^bugs\//);
    }
  });

  it('every model records an expected result, and every explored model records its state counts', () => {
    for (const model of models) {
      const isBug = model.config.endsWith('_bug.cfg');
      const wasExplored =
        model.result !== 'assumption' && model.size !== 'walks' && model.size !== 'steps';
      const counts = [model.generated, model.distinct, model.depth].map(
        (count) => (count ?? 0) > 0,
      );
      expect({ ...model, isOk: model.result === 'ok' && model.tlcExit === 0 }).toMatchObject({
        isOk: !isBug,
      });
      expect({ ...model, says: model.violates !== undefined }).toMatchObject({ says: isBug });
      expect({ ...model, counts }).toMatchObject({ counts: counts.map(() => wasExplored) });
      expect({ ...model, hasTrace: (model.trace ?? 0) > 1 }).toMatchObject({
        hasTrace: isBug && wasExplored,
      });
    }
  });

  it('for every checked property, some deliberately buggy model violates it', () => {
    const violated = new Set(models.map((model) => `${moduleOf(model)} ${model.violates}`));
    for (const model of models.filter(({ result }) => result === 'ok')) {
      const properties = checked(folder, model.config);
      expect(properties).not.toEqual([]);
      const modules = [moduleOf(model), ...(PARENTS[moduleOf(model)] ?? [])];
      expect(
        properties.filter(
          (property) => !modules.some((module) => violated.has(`${module} ${property}`)),
        ),
      ).toEqual([]);
    }
  });
});
