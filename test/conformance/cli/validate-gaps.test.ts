/** Each field and line of a log is compared, is a logger's own, or is excluded by name. */
import { readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { isLoggersOwn } from '../../../conformance/runner/validate/loggers.ts';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

folder.write({
  'Door.tla': `---- MODULE Door ----
EXTENDS Integers
VARIABLE inside
Init == inside = {}
Enter(guest) == guest \\notin inside /\\ inside' = inside \\cup {guest}
Leave(guest) == guest \\in inside /\\ inside' = inside \\ {guest}
Ring == \\E level \\in 1 .. 2 : UNCHANGED inside
Next == Ring \\/ \\E guest \\in {"ann", "bob"} : Enter(guest) \\/ Leave(guest)
====`,
  'Door.cfg': 'INIT Init NEXT Next',
});

type Line = string | object;

interface Document {
  readonly verdict: string;
  readonly gaps?: readonly { kind: string; name: string; accepted: boolean }[];
  readonly groups?: readonly { verdict: string }[];
}

function run(lines: readonly Line[], ...options: readonly string[]) {
  const texts = lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line)));
  folder.write({ 'a.log': `${texts.join('\n')}\n` });
  return folder.run(['validate', 'a.log', '--spec', 'Door.tla', '--workers', '1', ...options]);
}

/** The exit code, and the names of the open gaps. */
async function result(lines: readonly Line[], ...options: readonly string[]) {
  const { code, out } = await run(lines, '--json', ...options);
  const { gaps = [] }: Document = JSON.parse(out);
  return { code, open: gaps.flatMap(({ name, accepted }) => (accepted ? [] : name)) };
}

const PASS = { code: 0, open: [] };
const open = (...names: readonly string[]) => ({ code: 21, open: names });
const enter = { action: 'Enter', guest: 'ann' };

describe('a field of an event', () => {
  it.each<[object, string]>([
    [{ action: 'Enter', visitor: 4711 }, 'visitor'],
    [{ ...enter, door_inside: [] }, 'door_inside'],
    [{ ...enter, 'door.inside': [] }, 'door.inside'],
    [{ ...enter, msg: { inside: [] } }, 'msg'],
    [{ msg: 'Leave', inside: ['ann'] }, 'msg'],
    [{ action: 'Ring', level: 9 }, 'Ring:level'],
    [{ action: 'Ring', guest: 'ann' }, 'Ring:guest'],
    [{ inside: ['ann'], guest: 'bob' }, ':guest'],
  ])('in %j is a gap until %s is ignored', async (line, name) => {
    expect(await result([line])).toEqual(open(name));
    expect(await result([line], '--ignore', name)).toEqual(PASS);
  });

  it('is still compared in the other actions once it is ignored in one', async () => {
    const lines = [{ action: 'Ring', guest: 'ann' }, enter, { action: 'Leave', guest: 'bob' }];
    expect(await result(lines, '--ignore', 'Ring:guest')).toMatchObject({ code: 20 });
  });

  it('cannot be ignored with a wildcard', async () => {
    expect(await result([{ ...enter, id: 1 }], '--ignore', '*')).toEqual(open('id'));
  });

  it('may be the text before the JSON, unless that is only a time and a level', async () => {
    const behind = (prefix: string): string => `${prefix} ${JSON.stringify(enter)}`;
    expect(await result([behind('2026-05-01 09:00:00,120 [INFO]')])).toEqual(PASS);
    expect(await result([behind('09:00:00 INFO bob')])).toEqual(open('@prefix'));
  });

  it("needs no option if the manual lists it as a logger's own", async () => {
    const page = readFileSync('docs/validate.md', 'utf8');
    const [, paragraph = ''] = /A logger's own fields are(.*?)\n\n/s.exec(page) ?? [];
    const names = [...paragraph.matchAll(/`(.+?)`/g)].map(([, name = '']) => name);
    expect(names.filter(isLoggersOwn)).toEqual(names);
    expect(names).toHaveLength(20);
    const own = Object.fromEntries(names.map((name) => [name, 'x']));
    expect(await result([{ ...own, ...enter }])).toEqual(PASS);
  });
});

describe('a line that is no event', () => {
  it.each<[Line, string]>([
    ['Enter bob', 'Enter bob'],
    ['2026/05/01 09:00:00 listening on 10.0.0.1:80', 'listening on #:#'],
    ['job 0f8fad5b-d9cb-469f-a165-70867728950e took 4.5 ms', 'job # took # ms'],
    [' * Running', '# Running'],
    [{ level: 30, msg: 'request done', user: 'eve' }, 'request done'],
    [{ msg: 'request done', next: { step: 'leave' } }, 'request done next.step=leave'],
    [{ level: 30, event: 'admit', guest: 'bob' }, 'event=admit guest=bob'],
    [{ msg: '', event: 'admit' }, 'event=admit'],
    [{ action: '', event: 'admit' }, 'action= event=admit'],
    [{ Evict: {} }, 'Evict='],
    [{ msg: 'step', Leave: { guest: 'bob' } }, 'step Leave.guest=bob'],
    ['evicted ann  at door:2', 'evicted ann at door:#'],
    [{ action: 'Phase3', user: 'eve' }, 'Phase3'],
    ['time=2026-05-01T09:00:00Z level=INFO msg="request done" user=eve', 'request done'],
    ['level=INFO msg=step action=Evict', 'step action=Evict'],
    ['    at Door.enter (/srv/door.js:10:3)', 'stack trace'],
  ])('%j has the message %j', async (line, name) => {
    expect(await result([enter, line])).toEqual(open(name));
    expect(await result([enter, line], '--skip', name)).toEqual(PASS);
  });

  it.each<[string, Line, boolean]>([
    ['up in 4 ms', 'up in 512 ms', true],
    ['user * logged in', 'user eve smith logged in', true],
    ['user * logged in', 'user logged in', false],
    ['user *', 'user eve did Leave', false],
    ['user *', 'user eve door.leave', false],
    ['request', 'request failed', false],
    ['Phase3', { action: 'Phase4' }, false],
    ['job-#', { action: 'job-12' }, true],
    ['#', { action: 8 }, false],
    ['7', { action: 8 }, false],
    ['Ev*', { action: 'Evict' }, false],
    ['event=ping', { event: 'evict' }, false],
  ])('--skip %j covers %j: %s', async (skip, line, isCovered) => {
    expect(await result([enter, line], '--skip', skip)).toMatchObject({ code: isCovered ? 0 : 21 });
  });

  it.each(['*', '* *', '# *', 'INFO *', '[info] *'])('--skip %j is refused', async (skip) => {
    expect(await run([enter], '--skip', skip)).toMatchObject({
      code: 1,
      err: expect.stringContaining('would skip any message'),
    });
  });

  it('--skip does not take an event out of the log', async () => {
    expect(await result([enter, enter], '--skip', 'Enter')).toMatchObject({ code: 20 });
  });

  it('with an unknown action keeps a later rejection from blaming the program', async () => {
    const lines = [enter, { action: 'Laeve', guest: 'ann' }, enter, 'bye'];
    expect(await result(lines)).toEqual(open('Laeve', 'bye'));
    expect(await result(lines, '--action', 'Laeve=Leave', '--skip', 'bye')).toEqual(PASS);
    expect(await result(lines, '--skip', 'Laeve')).toMatchObject({ code: 20 });
    expect(await result([enter, enter, { action: 'Laeve' }])).toMatchObject({ code: 20 });
  });
});

describe('among hundreds of messages', () => {
  const word = (n: number): string => n.toString(10).replace(/\d/g, (d) => 'klmnopqrst'.charAt(+d));
  const noise = (length: number) => Array.from({ length }, (_, n) => ({ msg: `task ${word(n)}` }));
  const event = { msg: 'Enter', guest: 'ann' };
  const options = ['--field', 'action=msg', '--skip-list', 'skipped.txt'];

  it('one run prints the whole list, and a new action is not on it', async () => {
    folder.write({ 'skipped.txt': '' });
    const lines = [...noise(300), event];
    const { out } = await run(lines, ...options);
    const [, list = ''] = /add this to skipped.txt:\n(.*?)\n\n/s.exec(out) ?? [];
    folder.write({ 'skipped.txt': list.replaceAll('\n', '\r\n') });
    expect(await result(lines, ...options)).toEqual(PASS);
    expect(await result([...lines, { msg: 'Evict' }], ...options)).toEqual(open('Evict'));
  });

  it('a likely event is shown first', async () => {
    const likely = [{ msg: 'Leav' }, { msg: 'evict', guest: 'ann' }];
    const { out } = await run([...noise(300), event, ...likely], '--field', 'action=msg');
    expect(out).toMatch(/Gaps +the message "Leav".* may mean Leave\n.*"evict".* the field guest\n/);
  });

  it('too many different ones need a wildcard', async () => {
    const lines = [...noise(1100), event];
    expect(await run(lines, '--field', 'action=msg')).toMatchObject({
      code: 21,
      out: expect.stringContaining('more than 1,000 different'),
    });
    expect(await result(lines, '--field', 'action=msg', '--skip', 'task *')).toEqual(PASS);
  });
});

it('no document or report has a pass for a log with a gap', async () => {
  const { out } = await run([enter, 'bye'], '--json', '--reporter', 'junit=j.xml');
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'incomplete',
    groups: [{ verdict: 'incomplete' }],
  });
  expect(folder.read('j.xml')).toMatch(/tests="1" failures="0" errors="1".*--skip bye/s);
});

it('a false assumption fails, also in the document and the reports', async () => {
  folder.write({ 'Small.tla': '---- MODULE Small ----\nEXTENDS Door\nASSUME Few == 2 < 1\n====' });
  folder.write({ 'one.log': JSON.stringify(enter) });
  const command =
    'validate one.log --spec Small.tla --config Door.cfg --json --reporter junit=j.xml';
  const { code, out } = await folder.run(command.split(' '));
  expect([code, JSON.parse(out)]).toMatchObject([
    10,
    { verdict: 'unexplained', outcome: 'failed' },
  ]);
  expect(folder.read('j.xml')).toMatch(/<failure.*assumption Few is false/);
});

it('a line of the configuration that has no effect is an error', async () => {
  folder.write({ 'Typo.cfg': 'INIT Init NEXT Next CONSTANT Gests = 3' });
  expect(await run([enter], '--config', 'Typo.cfg')).toMatchObject({
    code: 151,
    err: expect.stringContaining('Gests'),
  });
});
