/**
 * The counterexamples that dd98f8b7 and later releases saved must still show their bugs, and pass
 * without them. Each sample contains the code that it was found in.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runIn } from '../conformance/runner/stateful/toolchains.ts';
import { Project } from '../docs/project.ts';
import { LOCKSTEP } from '../processes.ts';
import { releasesBetween, releasesSince } from './releases.ts';
import { unpackedIn } from './stored/samples.ts';

const project = new Project();
project.install();
afterAll(() => project.remove());

const REPLAY: readonly string[] = [process.execPath, ...LOCKSTEP, 'replay', './till.mjs'];

it.each(releasesSince('dd98f8b7'))(
  'the race that release %s saved fails with the bug, and passes without it',
  (release) => {
    const folder = unpackedIn(project.path, release, 'race');
    const replay = [...REPLAY, 'lost-coin.itf.json'];
    expect(runIn(folder, replay)).toMatchObject({
      code: 20,
      out: expect.stringContaining('coins: spec 2, code 1'),
    });
    expect(runIn(folder, replay, '', { MENDED: '1' })).toMatchObject({ code: 0 });
  },
);

// A replay that ignored the saved moves would pass the test above, because a search finds the race.
it.each(releasesSince('443e568f'))(
  'the race that release %s saved is refused if its moves are damaged',
  (release) => {
    const folder = unpackedIn(project.path, release, 'race');
    const file = join(folder, 'lost-coin.itf.json');
    writeFileSync(file, readFileSync(file, 'utf8').replace('"moves":"[', '"moves":"'));
    expect(runIn(folder, [...REPLAY, file])).toMatchObject({
      code: 1,
      err: expect.stringContaining('#meta.moves is damaged'),
    });
  },
);

it.each(releasesBetween('443e568f', '443e568f'))(
  'the deadlock that the model checker of release %s saved is replayed to its end, where it still is one',
  (release) => {
    const folder = unpackedIn(project.path, release, 'counterexample');
    const { code, out } = runIn(folder, [...REPLAY, 'deadlock.itf.json', '--json']);
    expect([code, JSON.parse(out)]).toMatchObject([11, { models: [{ traces: [{ steps: 2 }] }] }]);
  },
);

it.each(releasesSince('6387a379'))(
  'the traces of a pureBinding that release %s saved show its bug, and pass without it',
  (release) => {
    const folder = unpackedIn(project.path, release, 'roles');
    const replay = [process.execPath, ...LOCKSTEP, 'replay', './desk.mjs', 'lent-twice.itf.json'];
    expect(runIn(folder, replay)).toMatchObject({ code: 20 });
    const { code, out } = runIn(folder, [...replay, 'walks', '--json'], '', { MENDED: '1' });
    expect([code, JSON.parse(out)]).toMatchObject([
      0,
      { models: [{ traces: [{ steps: 3 }, { steps: 10 }, { steps: 10 }] }] },
    ]);
  },
);

/**
 * Prints the message of each schedule's failure, as a JSON array. Without the fault, a schedule
 * passes once the steps that only the fault allows are marked.
 */
const RUN_SCHEDULES = `
import { readFileSync } from 'node:fs';
import { expectLockstep } from 'lockstep-consensus/vitest';
import { kit } from './kit.mjs';

const messages = [];
for (const { fault, schedule } of JSON.parse(readFileSync('schedules.json', 'utf8'))) {
  await expectLockstep(kit(), { schedule }).catch((error) => {
    const [, marked] = /schedule: '(.* if possible.*)',/.exec(error.message) ?? [];
    if (marked === undefined) throw error;
    return expectLockstep(kit(), { schedule: marked });
  });
  await expectLockstep(kit(fault), { schedule }).catch((error) => messages.push(error.message));
}
console.log(JSON.stringify(messages));
`;

it.each(releasesSince('dd98f8b7'))(
  'each schedule of the Raft kit of release %s violates its rule with the fault, and passes without it',
  (release) => {
    const folder = unpackedIn(project.path, release, 'schedules');
    const saved: readonly { readonly rule: string }[] = JSON.parse(
      readFileSync(join(folder, 'schedules.json'), 'utf8'),
    );
    expect(saved).toHaveLength(release === '6387a379' ? 3 : 4);
    // The earlier bindings show no applied commands, so they need that step of the upgrade.
    const binding = join(folder, 'kit.mjs');
    const code = readFileSync(binding, 'utf8');
    if (!code.includes('applied: false'))
      writeFileSync(binding, code.replace('read:', 'applied: false, read:'));
    const ran = runIn(folder, [process.execPath, '--input-type=module', '--eval', RUN_SCHEDULES]);
    expect(ran).toMatchObject({ code: 0 });
    expect(JSON.parse(ran.out)).toEqual(
      saved.map(({ rule }) => expect.stringContaining(`${rule} is violated`)),
    );
  },
);
