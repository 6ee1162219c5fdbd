/** Single steps on nodes in Go. The node is ./go/probe. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type RaftOptions, raftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import type { Input, Nodes, Output } from '../../../../conformance/clusters/raft-kit/nodes.ts';
import { type Failure, finished, typedAs } from '../../../../conformance/runner/index.ts';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';

const FOLDER = fileURLToPath(new URL('go', import.meta.url));
const COMMAND = ['go', 'run', './probe'];
const NAMES = ['n1', 'n2'];
const TICK = { type: 'Tick' } as const;
const RESTART = { type: 'Restart' } as const;
const RESUME = { type: 'Resume' } as const;
const submit = (command: string, timing: Pick<Input, 'after' | 'pause' | 'stall'> = {}): Input => ({
  type: 'Submit',
  command,
  ...timing,
});
const deliverLast = (from: string, { sent }: Output): Input => ({
  type: 'Deliver',
  from,
  message: sent?.at(-1)?.message,
});
const passed = (result: Output | Failure): Output =>
  'error' in result ? expect.fail(result.error) : result;

beforeEach((ctx) => realToolchain(ctx, 'go'));

class Probe {
  private readonly nodes: Nodes;

  constructor(command: readonly string[] = COMMAND, options: RaftOptions = {}) {
    this.nodes = raftBinding({ command, timeout: 600, ...options }).kit.start(FOLDER);
    onTestFinished(() => finished(this.nodes.close()));
  }

  async create(): Promise<this> {
    for (const name of NAMES) passed(await finished(this.nodes.create(name, NAMES)));
    return this;
  }

  async step(input: Input, name = 'n1'): Promise<Output> {
    return passed(await finished(this.nodes.step(name, input)));
  }

  batch(...inputs: readonly Input[]): Promise<readonly (Output | Failure)[]> {
    return finished(
      this.nodes.stepAll?.(inputs.map((input) => ({ name: 'n1', input }))) ?? expect.fail(),
    );
  }

  /** The bodies of the messages that n1 sends in these steps. */
  async told(...inputs: readonly Input[]): Promise<readonly string[]> {
    const sent = (await this.batch(...inputs)).flatMap((result) => passed(result).sent ?? []);
    return sent.map(({ message }) => typedAs<{ body: string }>(this.nodes.content(message)).body);
  }
}

it('time passes while a goroutine waits for a mutex, and a reply from before a crash matches no call', async () => {
  const probe = await new Probe().create();
  const replyTo = async (command: string): Promise<Input> => {
    const request = deliverLast('n1', await probe.step(submit(command)));
    const { sent } = await probe.step(request, 'n2');
    return { type: 'Deliver', from: 'n2', message: sent?.[0]?.message };
  };
  const old = await replyTo('call old');
  expect(await probe.told(submit('call'), TICK, RESTART)).toEqual([
    ' the call timed out 1s',
    'request',
  ]);
  const current = await replyTo('call current');
  expect(await probe.told(old, current, current, TICK)).toEqual(['current <nil> 0s']);
});

it('`after` fires the timers before the input, and `next` ignores a stopped timer', async () => {
  const probe = await new Probe().create();
  const waits = [49, 0].map((after): Input => ({ type: 'Wait', after }));
  expect(
    (await probe.batch(submit('impatient'), ...waits)).map((result) => passed(result).status.next),
  ).toEqual([50, 1, 1]);
  expect(await probe.told(submit('keys', { after: 1 }))).toEqual(['the call timed out', '[]']);
  expect((await probe.step(submit('misapply got 7'))).status).toMatchObject({
    next: undefined,
    misapplied: 'got 7',
  });
});

it('select, maps, simultaneous timers and random numbers repeat, in one process and in the next', async () => {
  const probe = await new Probe().create();
  const first = await probe.told(submit('random'), TICK);
  expect(new Set(first).size).toBe(30);
  for (const again of [await probe.create(), await new Probe().create()])
    expect(await again.told(submit('random'), TICK)).toEqual(first);
});

it('a crash loses only the unsynced writes, even if one sync has overtaken another', async () => {
  const probe = await new Probe().create();
  const keys = submit('keys');
  expect((await probe.step(submit('a', { pause: 1 }))).status).toMatchObject({
    pauses: 1,
    paused: 1,
  });
  expect(
    await probe.told(submit('b'), RESUME, submit('c', { pause: 1 }), keys, RESTART, RESUME, keys),
  ).toEqual(['[a b c]', '[a b]']);
  await probe.create();
  expect(await probe.told(keys)).toEqual(['[]']);
});

it('a goroutine stalls before a lock or a send, unless it holds a lock', async () => {
  const probe = await new Probe().create();
  expect((await probe.step(submit('synchronize'))).status).toMatchObject({
    stalls: 7,
    pauses: 0,
    paused: 0,
  });
  for (const [i, word] of ['lock', 'read', 'write', 'select', 'loop'].entries()) {
    expect((await probe.told(submit('synchronize', { stall: i + 1 }))).at(-1)).toBe(word);
    expect((await probe.step(TICK)).status.paused).toBe(1);
    expect((await probe.told(RESUME)).at(-1)).toBe('end');
  }
});

it('with `overlaps: false` only other goroutines than handlers stall, and with NoStalls none does', async () => {
  const probe = await new Probe(COMMAND, { overlaps: false }).create();
  expect((await probe.step(submit('synchronize', { stall: 1 }))).status.paused).toBe(0);
  expect((await probe.step(submit('background', { stall: 1 }))).status.paused).toBe(1);
  const exempt = await new Probe([...COMMAND, 'no-stalls']).create();
  expect((await exempt.step(submit('background', { stall: 1 }))).status.paused).toBe(0);
});

it('the state arrives whole, however its lists change, and is the same object if nothing has changed', async () => {
  const probe = await new Probe().create();
  const lists = [
    ['a'],
    ['a', 'b', 'c'],
    ['a', 'x', 'c'],
    ['a', 'x'],
    ['a', 'x', 'y'],
    ['x', 'y'],
    [],
    ['z'],
  ];
  const states = (await probe.batch(...lists.map((list) => submit(`show ${list.join(' ')}`)))).map(
    (result) => passed(result).variables,
  );
  expect(states).toMatchObject(
    lists.map((applied) => ({ applied, log: applied.map((command) => ({ term: 1, command })) })),
  );
  expect((await probe.step(submit('sync', { pause: 1 }))).variables).toEqual({});
  expect((await probe.step(RESUME)).variables).toBe(states.at(-1));
  expect((await probe.step(RESTART)).variables).toEqual({
    term: 0,
    role: '',
    log: [],
    commitIndex: 0,
  });
});

it('overlapping handlers both start before the goroutines of the first, and a crash drops the first', async () => {
  const probe = await new Probe().create();
  const a: Input = {
    ...deliverLast('n2', await probe.step(submit('send a'), 'n2')),
    overlaps: true,
  };
  const b = deliverLast('n2', await probe.step(submit('send b'), 'n2'));
  expect(await probe.told(a, b, a, RESTART, TICK)).toEqual(['a', 'b', 'after a', 'after b']);
});

it('the optional functions get their arguments', async () => {
  const probe = await new Probe().create();
  const { supports, answers } = (await probe.step({ type: 'Query', id: 'r1' })).status;
  expect(supports.toSorted()).toEqual([
    'clock',
    'compact',
    'overlap',
    'query',
    'reconfigure',
    'stall',
    'time',
    'transfer',
  ]);
  expect(answers).toEqual([{ id: 'r1', value: 'c1' }]);
  const change: Input = { type: 'Reconfigure', change: 'add', member: 'n2', members: NAMES };
  expect(await probe.told({ type: 'Transfer', to: 'n2' }, { type: 'Compact' }, change)).toEqual([
    'n2',
    'compact',
    '{add n2 [n1 n2]}',
  ]);
});

it('a panic in any goroutine, a deadlock and an exit each fail their own step of a batch', async () => {
  const probe = new Probe();
  const errors = {
    exit: /exit status 3/,
    panic: /^panic: in the background\n {2}at probe.main\.go/,
    deadlock: /Read is blocked/,
  };
  for (const [command, error] of Object.entries(errors)) {
    await probe.create();
    await probe.step(submit('show a'));
    const results = await probe.batch(submit('show a b'), submit(command), TICK);
    expect(results).toMatchObject([
      { variables: { applied: ['a', 'b'] } },
      { error: expect.stringMatching(error) },
    ]);
  }
});

it('a failure of the transport or the disk is an error of the binding, although the node recovers', async () => {
  const probe = new Probe();
  const errors = {
    encode: 'encode the message "Vote"',
    decode: 'decode the message "Vote"',
    dispatch: 'deliver the message "Vote"',
    receiver: 'send the message "Vote" to "n9"',
    set: 'encode the stored value "log"',
    get: 'decode the stored value "log"',
  };
  for (const [part, error] of Object.entries(errors)) {
    await probe.create();
    await expect(probe.step(submit(`misuse ${part}`))).rejects.toThrow(
      `the Raft was not judged: cannot ${error}`,
    );
  }
});

it('the goroutines of old nodes are freed once the process is large', async () => {
  const probe = new Probe();
  const count = async (): Promise<number> =>
    Number(await (await probe.create()).told(submit('goroutines')));
  const first = await count();
  expect(await count()).toBeGreaterThan(first);
  await probe.step(submit('grow'));
  expect(await count()).toBe(first);
});

it('the rebuild gets the flags of the command and of GOFLAGS, or refuses them', async () => {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  onTestFinished(() => void vi.unstubAllEnvs());
  const overlay = join(folder.path, 'overlay.json');
  folder.write({
    'overlay.json': JSON.stringify({
      Replace: { 'probe/extra.go': join(folder.path, 'extra.go') },
    }),
    'extra.go': 'package main\nfunc init() { built += " with an overlay" }\n',
  });
  const built = async (...flags: readonly string[]): Promise<readonly string[]> =>
    (await new Probe(['go', '-C', '.', 'run', ...flags, './probe', '-race']).create()).told(
      submit('built'),
    );
  expect(await built('-ldflags', '-X main.built=linked', '--overlay', overlay)).toEqual([
    'linked with an overlay',
  ]);
  vi.stubEnv('GOFLAGS', `${process.env.GOFLAGS ?? ''} -overlay=${overlay}`);
  expect(await built()).toEqual(['plain with an overlay']);
  await expect(built('-overlay=', '-cover')).rejects.toThrow('cannot run with -cover');
});
