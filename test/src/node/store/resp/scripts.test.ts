import { setTimeout as sleep } from 'node:timers/promises';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { accessOf } from '../../../../../src/node/store/access/users.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';

const USERS = `
user default on nopass ~* +@all
user reader on nopass ~a* +@scripting +@read +echo
user writer on nopass ~* +@read +@write +echo`;

const server = new StubServer();
let listening: Listening;
const clients: RawClient[] = [];

const MARK = 'end-of-answer';
const END = command(MARK).slice('*1\r\n'.length);

/** Pipelines the commands and returns the replies, with spaces for line breaks. */
async function say(
  client: RawClient | undefined,
  ...commands: readonly (string | readonly string[])[]
): Promise<string> {
  const words = commands.map((one) => (typeof one === 'string' ? one.split(' ') : one));
  client?.send([...words, ['echo', MARK]].map((one) => command(...one)).join(''));
  return ((await client?.until(END)) ?? '').slice(0, -END.length).replaceAll('\r\n', ' ').trimEnd();
}

const SCRIPT_LIMIT = 3_600_000;
const COUNT = ['eval', "return redis.call('incr', KEYS[1])", '1', 'a'];
const ENDLESS = ['eval', 'while true do pcall(function() while true do end end) end', '0'];

beforeAll(async () => {
  listening = await serveResp(server, {
    host: '127.0.0.1',
    port: 0,
    access: accessOf(USERS),
    scriptLimit: SCRIPT_LIMIT,
  });
  for (let n = 0; n < 10; n++) clients.push(await RawClient.to(listening.port));
  return async () => {
    for (const client of clients) client.close();
    await listening.close();
  };
});

beforeEach(() => {
  server.stores[0] = keyStore.machine.init;
  [server.boundary, server.failure] = [undefined, undefined];
  server.asked.length = 0;
});

describe('scripts', () => {
  it('scripts and commands from one client run in the order sent', async () => {
    const [client] = clients;
    expect(await say(client, 'set a 1', COUNT, 'incr a', COUNT, 'get a')).toBe('+OK :2 :3 :4 $1 4');
  });

  it('concurrent scripts from many clients are batched and lose no update', async () => {
    const said = await Promise.all(clients.map((client) => say(client, COUNT, COUNT, COUNT)));
    expect(server.store.get('a')).toBe('30');
    expect(said.join(' ').split(' ').toSorted()).toEqual(
      Array.from({ length: 30 }, (_, n) => `:${n + 1}`).toSorted(),
    );
    expect(server.asked.length).toBeLessThan(30);
  });

  it('a Lua script fails with CROSSSLOT if it reads keys from two replication groups', async () => {
    const script = "return redis.call('get', redis.call('get', KEYS[1]) .. ARGV[1])";
    const [client] = clients;
    expect(await say(client, 'mset a b b1 x z1 y', ['eval', script, '1', 'a', '1'])).toBe(
      '+OK $1 x',
    );
    server.boundary = 'm';
    const across = '-CROSSSLOT the keys are not all in one group';
    expect(
      await say(
        client,
        'set a z',
        ['eval', script, '1', 'a', '1'],
        ['eval', script, '2', 'a', 'z', '1'],
      ),
    ).toBe(`+OK ${across} ${across}`);
    expect(await say(client, 'set z1 2', ['eval', "return redis.call('get', 'z1')", '0'])).toBe(
      '+OK $1 2',
    );
  });

  it('a script runs inside a transaction, unless a watched key has changed', async () => {
    const [client, other] = clients;
    expect(await say(client, 'set a 1', 'watch a', 'multi', 'incr a', COUNT, 'get a', 'exec')).toBe(
      '+OK +OK +OK +QUEUED +QUEUED +QUEUED *3 :2 :3 $1 3',
    );
    await say(client, 'watch a');
    await say(other, 'set a 7');
    expect(await say(client, 'multi', COUNT, 'exec', 'get a')).toBe('+OK +QUEUED *-1 $1 7');
    expect(await say(client, 'multi', COUNT, 'dbsize', 'exec')).toBe(
      '+OK +QUEUED +QUEUED -ERR a transaction with a script has no command that is about all keys',
    );
  });

  it('a script with a syntax error gets the same error every time, and valid scripts still run', async () => {
    const [client] = clients;
    const wrong =
      "-ERR Error compiling script (new function): user_script:1: unexpected symbol near '<eof>'";
    for (let n = 0; n < 4; n++) expect(await say(client, ['eval', 'return 1 +', '0'])).toBe(wrong);
    for (let n = 0; n < 4; n++)
      expect(await say(client, ['eval', 'return 1 + ARGV[1]', '0', String(n)])).toBe(`:${n + 1}`);
  });

  it('a Lua script that uses a lot of memory (an 8 MiB string) does not break a script that runs after it', async () => {
    const [client] = clients;
    const slow = (word: string) =>
      say(client, ['eval', 'for _ = 1, 1e6 do end return ARGV[1]', '0', word]);
    for (const word of ['a', 'b', 'c']) expect(await slow(word)).toBe(`$1 ${word}`);
    expect(
      await say(client, [
        'eval',
        "local s = ('x'):rep(1024) for _ = 1, 13 do s = s .. s end return #s",
        '0',
      ]),
    ).toBe(':8388608');
    expect(await slow('d')).toBe('$1 d');
  });

  it('a Lua script that is moved to a worker thread for being slow takes effect exactly once', async () => {
    const [client] = clients;
    const long = [
      'for _ = 1, 1e6 do end',
      "local t = {} for n = 1, 2e5 do t[n] = 'x' .. n end",
      "('x'):rep(2e6)",
      "('x'):rep(2000):find('x*y')",
      'coroutine.wrap(function() end)()',
      "for _ = 1, 1200 do redis.call('get', 'b') end",
    ];
    for (const [n, text] of long.entries())
      expect(
        await say(client, [
          'eval',
          `redis.call('incr', 'a') local _ = ${text.startsWith('for') || text.startsWith('local') ? `nil ${text}` : text} return redis.call('incr', 'a')`,
          '0',
        ]),
      ).toBe(`:${2 * n + 2}`);
  });

  it.each([
    ['a loop', ENDLESS],
    [
      'a single pattern match',
      ['eval', "return ('a'):rep(40):find(('a?'):rep(40) .. ('a'):rep(40))", '0'],
    ],
  ])(
    'a Lua script that runs too long is stopped at the time limit (stuck in %s)',
    async (_, script) => {
      const [client, other] = clients;
      const timers = vi.spyOn(globalThis, 'setTimeout');
      onTestFinished(() => timers.mockRestore());
      const timeLimit = () => timers.mock.calls.find(([, delay]) => delay === SCRIPT_LIMIT)?.[0];
      const endless = say(client, script);
      await expect.poll(timeLimit).toBeDefined();
      expect(await say(other, 'set a 1', 'get a')).toBe('+OK $1 1');
      const waiting = say(other, COUNT);
      expect(await Promise.race([endless, waiting, sleep(100, 'no answer')])).toBe('no answer');
      timeLimit()?.();
      expect(await Promise.all([endless, waiting])).toEqual([
        '-ERR a script may run for 3600 seconds; this one was stopped',
        ':2',
      ]);
    },
  );

  it('SCRIPT KILL stops an endless script', async () => {
    const [client, other] = clients;
    const endless = say(client, ENDLESS);
    while ((await say(other, 'script kill')) !== '+OK') await new Promise(setImmediate);
    expect(await endless).toBe('-ERR Script killed by user with SCRIPT KILL...');
  });

  it('a Lua script gets an error if it allocates too much memory or writes more than 8 MiB', async () => {
    const [client] = clients;
    const long = "local s = ('x'):rep(1024) for _ = 1, 10 do s = s .. s end";
    const hoard = [
      'eval',
      `${long} redis.call('set', 'a', 1) local t = {} while true do t[#t + 1] = s .. #t end`,
      '0',
    ];
    expect(await say(client, hoard)).toMatch(/^-ERR not enough memory script: [\da-f]{40}$/);
    expect(
      await say(
        client,
        ['eval', "rawset(_G, 'x', 1) redis.call = nil return x", '0'],
        ['eval', 'return x', '0'],
      ),
    ).toMatch(/^:1 -ERR user_script:1: Script attempted to access nonexistent global variable 'x'/);
    expect(await say(client, COUNT)).toMatch(/^:\d$/);
    expect(
      await say(
        client,
        ['eval', `${long} for n = 1, 9 do redis.call('set', n, s) end`, '0'],
        'get 1',
      ),
    ).toBe('-ERR a script writes at most 8388608 bytes $-1');
  });

  it('a script is restricted to its user’s commands and keys', async () => {
    const [client] = clients;
    const read = (key: string): readonly string[] => [
      'eval',
      'return redis.pcall(unpack(ARGV))',
      '0',
      'get',
      key,
    ];
    expect(
      await say(client, 'auth reader x', read('a'), read('b'), [
        'eval',
        "return redis.pcall('set', 'a', 1)",
        '0',
      ]),
    ).toBe(
      "+OK $-1 -ERR The user executing the script can't access at least one of the keys mentioned in the command arguments " +
        "-ERR The user executing the script can't run this command or subcommand",
    );
    expect(
      await say(
        client,
        ['eval', 'return 1', '1', 'b'],
        'auth writer x',
        ['eval', 'return 1', '0'],
        'script load x',
        'auth default x',
      ),
    ).toBe(
      "-NOPERM this user has no permissions to access one of the keys used as arguments +OK -NOPERM this user has no permissions to run the 'eval' command " +
        "-NOPERM this user has no permissions to run the 'script' command +OK",
    );
  });

  it('a script returns UNKNOWN or CLUSTERDOWN if the cluster does not answer', async () => {
    const [client] = clients;
    server.failure = { type: 'unknown', message: 'late' };
    expect(await say(client, COUNT)).toBe('-UNKNOWN late');
    // A follower must read from the cluster first, so it fails before anything is written.
    server.current = {
      ...server.current,
      groups: server.current.groups.map((group) => ({ ...group, role: 'follower' })),
    };
    expect(await say(client, COUNT)).toBe('-CLUSTERDOWN late');
  });
});
