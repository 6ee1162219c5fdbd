/** Unit tests of the nemesis, because a run would blame its bugs on the servers. */
import { createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { commandOf, responseOf } from '../../../scripts/nemesis/clients.ts';
import { Links } from '../../../scripts/nemesis/cluster/cluster.ts';
import { RedisClient, readReply } from '../../../scripts/nemesis/cluster/redis-client.ts';
import { optionsOf, UsageError } from '../../../scripts/nemesis/options.ts';

describe('Redis replies', () => {
  it.each([
    ['+OK\r\n', { type: 'text', text: 'OK' }],
    ['$4\r\na\r\nb\r\n', { type: 'text', text: 'a\r\nb' }],
    ['$0\r\n\r\n', { type: 'text', text: '' }],
    ['$-1\r\n', { type: 'nothing' }],
    [':-7\r\n', { type: 'integer', value: -7 }],
    ['-UNKNOWN nobody knows\r\n', { type: 'error', code: 'UNKNOWN', message: 'nobody knows' }],
  ])('the fault tester parses the Redis reply %j only once it is complete', (text, reply) => {
    expect(readReply(`${text}rest`)).toEqual({ reply, rest: 'rest' });
    for (let n = 0; n < text.length; n++) expect(readReply(text.slice(0, n))).toBeUndefined();
  });

  it('the fault tester throws on an unsupported type of Redis reply', () => {
    expect(() => readReply('*1\r\n')).toThrow('an answer that is none');
  });
});

describe('responseOf', () => {
  const set = { type: 'set', key: 'k', value: 'v', when: 'absent' } as const;

  it('the fault tester records a write as "unknown" if it gets no reply, and as "not done" if it gets a CLUSTERDOWN error', () => {
    const error = (code: string) => ({ type: 'error', code, message: 'why' }) as const;
    expect(responseOf(set, undefined)).toBe('unknown');
    expect(responseOf(set, error('UNKNOWN'))).toBe('unknown');
    expect(responseOf(set, error('CLUSTERDOWN'))).toBe('not done');
    expect(responseOf(set, error('ERR'))).toEqual({ type: 'error', message: 'why' });
  });

  it('the fault tester interprets a nil Redis reply as "not written" after SET NX and as "no value" after GET', () => {
    const nothing = { type: 'nothing' } as const;
    expect(responseOf(set, nothing)).toEqual({ type: 'done', changed: false });
    expect(responseOf({ type: 'get', key: 'k' }, nothing)).toEqual({ type: 'value', value: null });
    expect(
      responseOf({ type: 'delete', key: 'k', old: true }, { type: 'text', text: 'OK' }),
    ).toEqual({ type: 'value', value: 'OK' });
    expect(
      responseOf({ type: 'increment', key: 'k', by: 1 }, { type: 'integer', value: 1 }),
    ).toEqual({ type: 'integer', value: 1 });
    expect(responseOf({ type: 'exists', key: 'k' }, { type: 'integer', value: 1 })).toEqual({
      type: 'done',
      changed: true,
    });
    expect(() => responseOf(set, { type: 'text', text: 'v' })).toThrow('was answered with "v"');
    expect(commandOf(set)).toEqual(['SET', 'k', 'v', 'NX']);
  });
});

describe('a link between two servers', () => {
  const FIRST = 24_900;
  const closing: (() => void)[] = [];
  afterEach(() => {
    for (const close of closing.splice(0)) close();
  });

  /**
   * Server 1, which answers everything with OK, and a client that reaches it by the link from
   * server 0.
   */
  async function connected(): Promise<{
    readonly links: Links;
    readonly ask: () => Promise<unknown>;
  }> {
    const sockets: Socket[] = [];
    const server = createServer((socket) => {
      sockets.push(socket.on('error', () => {}));
      socket.on('data', () => socket.write('+OK\r\n'));
    });
    await new Promise<void>((done) => server.listen(FIRST + 1, '127.0.0.1', done));
    const links = new Links(2, 2, FIRST + 10, (n) => FIRST + n);
    await links.listen();
    const client = await RedisClient.open(links.port(0, 1));
    closing.push(
      () => client?.close(),
      () => links.close(),
      () => server.close(),
      () => sockets.forEach((socket) => void socket.destroy()),
    );
    return { links, ask: async () => client?.ask('PING') };
  }

  const soon = (answer: Promise<unknown>): Promise<unknown> =>
    Promise.race([answer, sleep(150, 'nothing')]);

  it('a blocked proxy link between servers holds back data until it is reopened', async () => {
    const { links, ask } = await connected();
    expect(await ask()).toMatchObject({ text: 'OK' });
    links.set((from) => (from === 0 ? 'shut' : 'open'));
    const answer = ask();
    expect(await soon(answer)).toBe('nothing');
    links.set(() => 'open');
    expect(await answer).toMatchObject({ text: 'OK' });
  });

  it("the fault tester's proxy can drop a request that it held back during a partition, so that the request is never answered", async () => {
    const { links, ask } = await connected();
    links.set(() => 'shut');
    const answer = ask();
    await sleep(20);
    links.set(() => 'open', false);
    expect(await answer).toBeUndefined();
  });

  it('a slow link delays data in both directions', async () => {
    const { links, ask } = await connected();
    links.set(() => ({ slow: 100 }));
    const began = performance.now();
    expect(await ask()).toMatchObject({ text: 'OK' });
    expect(performance.now() - began).toBeGreaterThan(190);
  });
});

describe('options', () => {
  const seed = (): number => 7;

  it('the fault tester parses its command-line options and fills in defaults', () => {
    expect(optionsOf([], seed)).toMatchObject({
      protocols: ['raft', 'pull-raft', 'multi-paxos'],
      rounds: 20,
      seed: 7,
    });
    expect(optionsOf(['--time-limit', '30'], seed)).toMatchObject({
      rounds: Number.POSITIVE_INFINITY,
      timeLimit: 30,
    });
    expect(optionsOf(['--faults', 'absent'], seed)).toMatchObject({ faults: [{ name: 'absent' }] });
    expect(optionsOf(['--help'], seed)).toBeUndefined();
    expect(optionsOf(['--mutants', 'R1', 'R2'], seed)?.mode).toEqual({
      bugs: 'mutants',
      ids: ['R1', 'R2'],
    });
  });

  it.each([
    ['--rounds', '0'],
    ['--rounds', '1.5'],
    ['--faults', 'kill,rain'],
    ['--protocol', 'zab'],
    ['--nonsense'],
    ['more'],
  ])('the fault tester rejects the invalid command-line arguments %s %s', (...args) => {
    expect(() => optionsOf(args, seed)).toThrow(UsageError);
  });
});
