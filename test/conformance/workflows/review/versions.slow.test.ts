import { realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { bindings } from '../../../../conformance/bindings/index.ts';
import { titleOf } from '../../../../conformance/runner/compare/binding.ts';
import { bindingsIn } from '../../../../conformance/runner/project/catalogue.ts';
import { CompiledModules } from '../../../../conformance/workflows/review/compiled-node.ts';
import { Repository } from '../../../../conformance/workflows/review/repository-node.ts';
import { Snapshot } from '../../../../conformance/workflows/review/snapshot-node.ts';
import {
  isOwnInput,
  loadable,
  readVersion,
} from '../../../../conformance/workflows/review/versions-node.ts';
import { Folder } from '../../cli/support.ts';

test("review can load the bindings of Lockstep's own repository, with all their imports", async () => {
  const repository = new Repository(fileURLToPath(new URL('.', import.meta.url)));
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const version = readVersion(
    new Snapshot(repository, undefined, realpathSync(folder.path), isOwnInput),
    'conformance/bindings/index.ts',
  );
  const loaded = bindingsIn(
    await import(loadable(version, new CompiledModules(folder.path).compile).url),
  );
  expect(loaded.map(titleOf)).toEqual(bindings.map(titleOf));
});
