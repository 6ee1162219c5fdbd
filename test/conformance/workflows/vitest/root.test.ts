/** A binding's paths start at its file. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { raftBinding } from '../../../../conformance/clusters/index.ts';
import type { AnyBinding } from '../../../../conformance/runner/index.ts';
import { liveBinding, traceBinding } from '../../../../conformance/runner/stateful/index.ts';
import { counter } from '../../../../conformance/workflows/init/templates/counter/binding.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { projectOfTest } from '../../../../conformance/workflows/vitest/replay.ts';
import { Folder } from '../../cli/support.ts';

const HOME = 'my (new) model';
const command = ['node', 'adapter.js'];
const lamp = liveBinding({ spec: 'Lamp.tla', command });
let folder: Folder;
const at = (...path: readonly string[]): string => join(folder.path, ...path);

beforeEach(() => {
  folder = new Folder();
  folder.write({
    [`${HOME}/binding.ts`]: '',
    [`${HOME}/Lamp.tla`]: '',
    [`${HOME}/adapter.js`]: '',
    'helpers/make.ts': '',
  });
  vi.spyOn(process, 'cwd').mockReturnValue(folder.path);
});
afterEach(() => {
  vi.restoreAllMocks();
  folder.remove();
});

/** The root of a binding that a helper has made. */
function rootOf(binding: AnyBinding, frame = 'PATH:1:2', root?: string): string {
  const file = at(HOME, 'binding.ts');
  const caller = frame.replace(/PATH|URL/, (kind) =>
    kind === 'URL' ? pathToFileURL(file).href : file,
  );
  return projectOfTest(
    {
      ...binding,
      madeAt: `Error: here\n    at make (${at('helpers/make.ts')}:1:2)\n    at ${caller}`,
    },
    root,
  ).root;
}

test('a binding in another folder needs no root', async () => {
  await expect(expectLockstep(counter)).resolves.toMatchObject({ states: 11 });
});

test.each([
  'PATH:1:2',
  'async URL:1:2',
  'Object.<anonymous> (PATH:1:2)',
  'async load (URL?v=1:1:2)',
])('the frame %s is read', (frame) => {
  expect(rootOf(lamp, frame)).toBe(at(HOME));
});

test("the working directory is used only if the binding's folder lacks the specification", () => {
  folder.write({ 'Lamp.tla': '', 'Door.tla': '' });
  expect(rootOf(lamp)).toBe(at(HOME));
  expect(rootOf(liveBinding({ spec: 'Door.tla', command }))).toBe(folder.path);
});

test('with a specification beside both the helper and its caller, only root decides', () => {
  folder.write({ 'helpers/Lamp.tla': '' });
  expect(() => rootOf(lamp)).toThrow('ambiguous');
  expect(rootOf(lamp, undefined, 'helpers')).toBe('helpers');
});

test.each([
  'ModuleJob.run (node:internal/modules/esm/module_job:271:25)',
  'VitestModuleEvaluator._runInlinedModule (file:///vitest/module-evaluator.js:206:7)',
])('a file that only imports the binding has no say in its paths (%s)', (loader) => {
  folder.write({ 'test.mjs': '', 'Lamp.tla': '' });
  const frames = `PATH:1:2\n    at ${loader}\n    at async ${at('test.mjs')}:1:2`;
  expect(rootOf(lamp, frames)).toBe(at(HOME));
});

const makers: readonly ((options: { command: string[] }) => AnyBinding)[] = [
  raftBinding,
  traceBinding,
];

test.each(makers)('without a specification, the command decides (%#)', (make) => {
  expect(rootOf(make({ command }))).toBe(at(HOME));
  expect(rootOf(make({ command: ['cargo', 'run'] }))).toBe(folder.path);
  expect(rootOf(make({ command: ['go', 'run', '.'] }))).toBe(folder.path);
  folder.write({ 'adapter.js': '' });
  expect(rootOf(make({ command }))).toBe(at(HOME));
});
