import { realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { bindings } from '../../../../conformance/bindings/index.ts';
import { titleOf } from '../../../../conformance/runner/compare/binding.ts';
import { bindingsIn } from '../../../../conformance/runner/project/project.ts';
import {
  BUILT_IN_ENTRY,
  reviewedProject,
} from '../../../../conformance/workflows/review/find-project.ts';
import { Repository } from '../../../../conformance/workflows/review/repository.ts';
import { Snapshot } from '../../../../conformance/workflows/review/snapshot.ts';
import {
  compileOnce,
  loadable,
  readVersion,
} from '../../../../conformance/workflows/review/versions.ts';
import { Folder } from '../../cli/support.ts';

test("review can load the bindings of Lockstep's own repository, with all their imports", async () => {
  const repository = new Repository(fileURLToPath(new URL('.', import.meta.url)));
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const project = await reviewedProject(repository.root, BUILT_IN_ENTRY);
  const version = readVersion(
    new Snapshot(repository, undefined, realpathSync(folder.path), project.inputs),
    project,
  );
  const loaded = bindingsIn(await import(loadable(version, compileOnce()).url));
  expect(loaded.map(titleOf)).toEqual(bindings.map(titleOf));
});
