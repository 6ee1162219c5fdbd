/**
 * The counterexamples that dd98f8b7 saved must still show their bugs, and pass without them. Each
 * sample contains the code that it was found in.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runIn } from '../conformance/runner/adapters/toolchains.ts';
import { Project } from '../docs/project.ts';
import { LOCKSTEP } from '../processes.ts';
import { unpackedIn } from './stored/samples.ts';

const project = new Project();
project.install();
afterAll(() => project.remove());

it('the trace of a race fails with the bug, and passes without it', () => {
  const folder = unpackedIn(project.path, 'dd98f8b7', 'race');
  const replay = [process.execPath, ...LOCKSTEP, 'replay', './till.mjs', 'lost-coin.itf.json'];
  expect(runIn(folder, replay)).toMatchObject({ code: 20 });
  expect(runIn(folder, replay, '', { MENDED: '1' })).toMatchObject({ code: 0 });
});

const RUN_SCHEDULE = `
import { expectLockstep } from 'lockstep-consensus/vitest';
import { kit } from './kit.mjs';

const [schedule, fault] = process.argv.slice(1);
await expectLockstep(kit(), { schedule });
await expectLockstep(kit(fault), { schedule }).catch((error) => console.log(error.message));
`;

it('each schedule of the Raft kit violates its rule with the fault, and passes without it', () => {
  const folder = unpackedIn(project.path, 'dd98f8b7', 'schedules');
  const saved: readonly Readonly<Record<'fault' | 'rule' | 'schedule', string>>[] = JSON.parse(
    readFileSync(join(folder, 'schedules.json'), 'utf8'),
  );
  expect(saved).toHaveLength(4);
  for (const { fault, rule, schedule } of saved) {
    const argv = [process.execPath, '--input-type=module', '--eval', RUN_SCHEDULE, schedule, fault];
    expect(runIn(folder, argv), schedule).toMatchObject({
      code: 0,
      out: expect.stringContaining(`${rule} is violated`),
    });
  }
});
