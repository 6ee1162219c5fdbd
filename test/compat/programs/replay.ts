/** Replay in a test: a binding of each protocol, the readers, and the assertions. */
import { deepEqual, equal, ok, rejects } from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as conformance from 'lockstep-consensus/conformance';
import { loadModel } from 'lockstep-consensus/tla';
import { expectRefusal, expectReplay, type Refusal, type ReplayOptions, readTraces, replayTests } from 'lockstep-consensus/vitest';
import { FILES, lock, lockBinding } from '../lock.ts';

const { decodeTrace, openTraces, replay, titleOf, withProgram } = conformance;

const exported = Object.entries(conformance).flatMap(([name, make]) =>
  name.endsWith('Binding') && name !== 'anyBinding' && typeof make === 'function' ? titleOf(Reflect.apply(make, undefined, [])) : [],
);
deepEqual(new Set(exported), new Set(conformance.bindings.map(titleOf)));
equal(conformance.pullRaftBinding().protocol, 'pull-raft');

const output = (action: string): string => `State 1: <Initial predicate>
/\\ holder = {}
/\\ waiting = <<>>

State 2: <${action}(c1) line 1, col 1 to line 1, col 2 of module FairLock>
/\\ holder = {c1}
/\\ waiting = <<>>

2 states generated, 2 distinct states found, 0 states left on queue.
`;

const root = mkdtempSync(join(tmpdir(), 'lockstep-user-'));
try {
  const files = { ...FILES, 'good.out': output('Acquire'), 'bad.out': output('Release') };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(root, name), text);
  const [good, bad] = [join(root, 'good.out'), join(root, 'bad.out')];
  const options: ReplayOptions = { root, config: join(root, 'FairLock.cfg') };
  deepEqual(await expectReplay(lock, good, options), { traces: [{ name: good, model: 'lock/default', steps: 1 }], leftOut: [] });
  await rejects(expectReplay(lock, [good, bad], { root, model: 'default' }), /state 2 of the trace/);
  const { stateNumber, line, step, specGuard }: Refusal = await expectRefusal(lock, bad, options);
  deepEqual([stateNumber, line, step, specGuard?.line, specGuard?.text], [2, 5, 'Release(c1)', 12, 'c \\in holder']);

  const tests = new Map<string, () => Promise<void>>();
  replayTests((name, _, body) => tests.set(name, body), lock, good, options);
  deepEqual([...tests.keys()], [good]);
  await tests.get(good)?.();

  deepEqual(readTraces(good).traces[0]?.trace.lines, [1, 5]);
  const source = (path: string): { path: string; text: string } => ({ path, text: FILES[path] ?? '' });
  const model = loadModel(source('FairLock.tla'), source('FairLock.cfg'), () => undefined);
  const [open] = openTraces(output('Acquire'), 'good.out');
  ok(open);
  const named = { name: 'good', trace: decodeTrace(open, model) };
  equal(withProgram(model, (program) => replay(program, lockBinding(false), [named])).verdict, 'identical');
} finally {
  rmSync(root, { recursive: true, force: true });
}
