import { describe, expect, it } from 'vitest';
import { accessBy, accessOf } from '../../../../../src/node/store/access/users.ts';
import { serveHttp } from '../../../../../src/node/store/http/index.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { StubServer } from '../kv/stub.ts';
import { RawClient } from '../resp/client.ts';

const USERS = `\uFEFF# who may come
user default on >secret ~* &* +@all
user alice on >a1 ~app:* +@read\r
user bob off >b1 ~* +@all

user ops on #${'0'.repeat(64)} >o1 -@all +info`;

const WHO = /^-NOAUTH /;
const WRONG = /^-WRONGPASS invalid username-password pair or user is disabled/;
const NO_COMMAND = /^-NOPERM this user has no permissions to run the '\w+' command/;
const NO_KEY = /^-NOPERM this user has no permissions to access one of the keys used as arguments/;

describe('a file of users', () => {
  it('the users file decides who can log in, and which commands and keys each user may use', () => {
    const access = accessOf(USERS);
    expect(access.guest).toBeUndefined();
    expect(access.enter('default', 'secret')?.isFree).toBe(true);
    expect(access.enter('default', '')).toBeUndefined();
    expect(access.enter('bob', 'b1')).toBeUndefined();
    const alice = access.enter('alice', 'a1');
    expect([
      alice?.mayRun('get'),
      alice?.mayRun('set'),
      alice?.mayUse('app:1'),
      alice?.mayUse('b'),
    ]).toEqual([true, false, true, false]);
    expect(access.enter('ops', 'o1')?.mayRun('info')).toBe(true);
  });

  it('in an ACL users file, a later rule overrides an earlier rule, so "+@string -set" allows GET but not SET', () => {
    const access = accessOf(
      'user a on >old +@all reset on sanitize-payload >one >two <one %RW~k* resetchannels &* alldbs +@string -set',
    );
    expect(['old', 'one'].map((password) => access.enter('a', password))).toEqual([
      undefined,
      undefined,
    ]);
    const user = access.enter('a', 'two');
    expect(['get', 'set', 'cas', 'del'].map((name) => user?.mayRun(name))).toEqual([
      true,
      false,
      false,
      false,
    ]);
    expect(['k1', 'x'].map((key) => user?.mayUse(key))).toEqual([true, false]);
  });

  it('clients need no login if the default user has nopass', () => {
    expect(accessOf('user default on nopass ~* +@all -flushall').guest?.mayRun('flushall')).toBe(
      false,
    );
    expect(accessOf('user default on nopass ~* +@all -flushall').guest?.isFree).toBe(false);
    expect(
      accessBy('пароль').enter('default', Buffer.from('пароль').toString('latin1'))?.isFree,
    ).toBe(true);
  });

  it.each([
    ['', /no user may connect/],
    ['user a off', /no user may connect/],
    ['{}', /line 1 of the users: it must begin with "user NAME"/],
    ['\nuser a on -@hashes', /line 2 of the users: "-@hashes" is not a rule/],
    ['user a on %R~app:* +@all', /"%R~app:\*" cannot be enforced: .* only be read/],
    ['user a on (~b resetchannels -@all +get)', /"\(~b" cannot be enforced: .* selectors/],
    ['user a on resetdbs', /"resetdbs" cannot be enforced: .* databases/],
    ['user a on >one <two', /removes a password that the user does not have$/],
    ['user a on constructor', /"constructor" is not a rule/],
    ['user a on nopass\nuser a on nopass', /line 2 of the users: a already has a line/],
  ])(
    'an invalid ACL users file is rejected with a message that names the mistake (file: %j)',
    (text, why) => {
      expect(() => accessOf(text)).toThrow(why);
    },
  );
});

/** The reply lines for these commands, sent on one connection. */
async function said(port: number, lines: readonly string[]): Promise<readonly string[]> {
  const client = await RawClient.to(port);
  client.send([...lines, 'quit', ''].join('\r\n'));
  const answers = await client.rest();
  client.close();
  return answers.split('\r\n');
}

describe('clients', () => {
  it('a Redis client must authenticate, and is then limited to its user’s commands and keys', async () => {
    const listening = await serveResp(new StubServer(), {
      host: '127.0.0.1',
      port: 0,
      access: accessOf(USERS),
    });
    try {
      const lines = [
        'get a',
        'hello 3',
        'auth bad',
        'auth secret',
        'set app:1 x',
        'auth alice a1',
        'get app:1',
        'set app:1 y',
        'get b',
      ];
      const answers = await said(listening.port, [
        ...lines,
        'mget app:1 b',
        'watch b',
        'scan 0 count x',
        'acl whoami',
        'hello 2 auth bob b1',
      ]);
      const expected = [
        WHO,
        WHO,
        WRONG,
        /OK/,
        /OK/,
        /OK/,
        /^\$1/,
        /^x$/,
        NO_COMMAND,
        NO_KEY,
        NO_KEY,
        NO_COMMAND,
        /^-ERR/,
        NO_COMMAND,
        WRONG,
        /OK/,
      ];
      for (const [n, pattern] of expected.entries()) expect(answers[n]).toMatch(pattern);
    } finally {
      await listening.close();
    }
  });

  it('HTTP requests need a user with the right permissions, except for /health', async () => {
    const server = new StubServer();
    const listening = await serveHttp(server, {
      host: '127.0.0.1',
      port: 0,
      cut: (done) => server.cut(done),
      access: accessOf(USERS),
    });
    const status = async (path: string, user?: string, method = 'GET'): Promise<number> => {
      const headers =
        user === undefined
          ? undefined
          : { authorization: `Basic ${Buffer.from(user).toString('base64')}` };
      const url = `http://127.0.0.1:${listening.port}${path}`;
      return (await fetch(url, { method, ...(headers && { headers }) })).status;
    };
    try {
      expect([
        await status('/health'),
        await status('/status'),
        await status('/status', 'ops:o1'),
      ]).toEqual([200, 401, 200]);
      expect([await status('/kv/app:1', 'alice:a1'), await status('/kv/b', 'alice:a1')]).toEqual([
        404, 403,
      ]);
      expect([
        await status('/kv/app:1', 'alice:a1', 'DELETE'),
        await status('/kv/b', 'default:secret', 'DELETE'),
      ]).toEqual([403, 404]);
      expect([
        await status('/backup', 'ops:o1'),
        await status('/backup', 'default:secret'),
        await status('/backup', 'alice:x'),
      ]).toEqual([403, 200, 401]);
    } finally {
      await listening.close();
    }
  });
});
