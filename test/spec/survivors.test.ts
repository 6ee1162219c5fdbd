/** Accepted surviving mutants are listed by id, so a list must be updated when a guard changes. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { assert, expect, it } from 'vitest';
import { Mutants } from '../../conformance/mutation/spec/mutants.ts';
import { filesOf } from '../../conformance/mutation/spec/original.ts';
import { loadSpec } from '../../conformance/runner/project/spec-files.ts';
import { folders, modelsOf, root } from '../../scripts/models/manifest.ts';

const SUFFIX = '.survivors.json';
const lists = folders.flatMap((folder) =>
  readdirSync(join(root, folder)).flatMap((name) =>
    name.endsWith(SUFFIX) ? [[folder, name.slice(0, -SUFFIX.length)] as const] : [],
  ),
);

it.each(lists)(
  'the list of specification mutants that no check detects names only mutants that still exist (%s/%s)',
  async (folder, module) => {
    const entry = modelsOf(folder).find(
      (one) => one.module === `MC${module}` && one.result === 'ok',
    );
    assert(entry !== undefined);
    const { model, sources } = await loadSpec(join(root, folder), `${entry.module}.tla`, {
      config: entry.config,
    });
    const listed = Object.keys(
      JSON.parse(readFileSync(join(root, folder, module + SUFFIX), 'utf8')),
    );
    expect(new Mutants(model, filesOf(sources)).all.map(({ id }) => id)).toEqual(
      expect.arrayContaining(listed),
    );
  },
);
