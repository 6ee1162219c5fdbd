import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { bindings } from '../../../conformance/bindings/index.ts';
import { titleOf } from '../../../conformance/lockstep/index.ts';
import { bindingsIn } from '../../../conformance/project/catalogue.ts';
import { Repository, readVersion, writeModules } from '../../../conformance/review/versions-node.ts';
import { Folder } from '../cli/support.ts';

test("review can load Lockstep's own bindings, with everything that they import from the engine", async () => {
  const repository = new Repository(fileURLToPath(new URL('.', import.meta.url)));
  const version = readVersion(repository.tree(undefined), 'conformance/bindings/index.ts') ?? expect.fail('there are no bindings');
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const loaded = bindingsIn(await import(await writeModules(version, repository.root, folder.path)));
  expect(loaded.map(titleOf)).toEqual(bindings.map(titleOf));
});
