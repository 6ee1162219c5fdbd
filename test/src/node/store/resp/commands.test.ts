import { beforeEach, describe, expect, it } from 'vitest';
import type { Listening } from '../../../../../src/node/store/access/port.ts';
import { serveResp } from '../../../../../src/node/store/serve-resp.ts';
import { StubServer } from '../kv/stub.ts';
import { command, RawClient } from './client.ts';

let server: StubServer;
let listening: Listening;
let client: RawClient;

const MARK = 'end-of-answer';

/**
 * Sends commands and returns the replies. `; ` separates commands, and `""` is an empty argument.
 */
async function ask(lines: string): Promise<string> {
  const requests = lines
    .split('; ')
    .map((line) => command(...line.split(' ').map((word) => (word === '""' ? '' : word))));
  client.send(requests.join('') + command('echo', MARK));
  const end = `$${MARK.length}\r\n${MARK}\r\n`;
  let text = await client.take(end.length);
  while (!text.endsWith(end)) text += await client.take(1);
  return text.slice(0, -end.length);
}

/**
 * Checks lines of the form `COMMAND -> REPLY`, in which a space represents a line break in the
 * reply.
 */
async function check(...dialogue: readonly string[]): Promise<void> {
  for (const line of dialogue) {
    const [words = '', answer = ''] = line.split(' -> ');
    expect(`${words} -> ${(await ask(words)).replaceAll('\r\n', ' ').trimEnd()}`).toBe(
      `${words} -> ${answer}`,
    );
  }
}

beforeEach(async () => {
  server = new StubServer();
  listening = await serveResp(server, { host: '127.0.0.1', port: 0, maxClients: 2 });
  client = await RawClient.to(listening.port);
  return async () => {
    client.close();
    await listening.close();
  };
});

describe('commands about keys', () => {
  it('GET, SET, DEL and their variants read, write and delete keys', () =>
    check(
      'GET a -> $-1',
      'SET a 1 -> +OK',
      'get a -> $1 1',
      'SET a 2 NX -> $-1',
      'SET b 2 nx -> +OK',
      'SET c 2 XX -> $-1',
      'SET a 3 XX GET -> $1 1',
      'SET c 3 GET -> $-1',
      'GETSET a "" -> $1 3',
      'STRLEN c -> :1',
      'STRLEN none -> :0',
      'SETNX a 9 -> :0',
      'SETNX d 9 -> :1',
      'GETDEL d -> $1 9',
      'GETDEL d -> $-1',
      'EXISTS a a b none -> :3',
      'DEL a b none -> :2',
      'UNLINK c -> :1',
    ));

  it('INCR and DECR change an integer, and reject overflows and non-integers', () =>
    check(
      'INCR n -> :1',
      'INCRBY n 9007199254740990 -> :9007199254740991',
      'INCR n -> -ERR increment or decrement would overflow',
      'DECRBY n 9007199254740991 -> :0',
      'DECR n -> :-1',
      'INCRBY n -4 -> :-5',
      'INCRBY n 007 -> -ERR value is not an integer or out of range',
      'INCRBY n x -> -ERR value is not an integer or out of range',
      'INCRBY n 9007199254740993 -> -ERR value is not an integer or out of range',
      'SET n 01 -> +OK',
      'INCR n -> -ERR value is not an integer or out of range',
    ));

  it('the expiry commands set, report and clear a TTL, and keys expire on time', async () => {
    await check(
      'SET a 1 EX 10 -> +OK',
      'TTL a -> :10',
      'PTTL a -> :10000',
      'EXPIRETIME a -> :1000000010',
      'PEXPIRETIME a -> :1000000010000',
      'INCR a -> :2',
      'TTL a -> :10',
      'SET a 3 KEEPTTL -> +OK',
      'TTL a -> :10',
      'SET a 3 -> +OK',
      'TTL a -> :-1',
      'TTL none -> :-2',
      'SET b 1 NX PX 1500 GET -> $-1',
      'SETEX c 20 x -> +OK',
      'PSETEX d 20 x -> +OK',
      'GETEX c EX 30 -> $1 x',
      'TTL c -> :30',
      'GETEX c PERSIST -> $1 x',
      'TTL c -> :-1',
      'EXPIRE c 10 XX -> :0',
      'EXPIRE c 10 GT -> :0',
      'EXPIRE c 10 LT -> :1',
      'EXPIRE c 20 NX -> :0',
      'PEXPIREAT c 1000000020000 GT -> :1',
      'TTL c -> :20',
      'PERSIST c -> :1',
      'PERSIST c -> :0',
      'EXPIREAT c 1 -> :1',
      'TYPE c -> +none',
      'TYPE a -> +string',
    );
    server.time += 1499;
    await check('GET b -> $1 1', 'PTTL b -> :1', 'EXISTS a b c d -> :2');
    server.time += 1;
    await check('GET b -> $-1', 'PTTL b -> :-2', 'INCR b -> :1', 'TTL b -> :-1');
  });

  it('CAS sets a key only if it has the expected value', () =>
    check(
      'CAS a "" 1 -> :0',
      'SET a 1 -> +OK',
      'CAS a 2 3 -> :0',
      'CAS a 1 3 -> :1',
      'GET a -> $1 3',
    ));

  it('a command with several keys runs as one atomic operation in each replication group that it touches', async () => {
    await check(
      'MSET a 1 b 2 a 3 -> +OK',
      'MGET a none b -> *3 $1 3 $-1 $1 2',
      "MSET a 1 b -> -ERR wrong number of arguments for 'mset' command",
    );
    expect(server.asked.map((op) => op.type)).toEqual(['transaction', 'transaction']);
    server.boundary = 'b';
    await check('MSET a 3 b 2 -> +OK', 'MGET b a b -> *3 $1 2 $1 3 $1 2', 'DEL a b -> :2');
    expect(server.asked.slice(4)).toEqual([
      {
        type: 'transaction',
        ops: [
          { type: 'get', key: 'b' },
          { type: 'get', key: 'b' },
        ],
      },
      { type: 'get', key: 'a' },
      { type: 'delete', key: 'a' },
      { type: 'delete', key: 'b' },
    ]);
  });

  it('DBSIZE, KEYS, SCAN and FLUSHDB cover the keys of all replication groups', async () => {
    server.boundary = 'n';
    const names = Array.from({ length: 40 }, (_, n) => `${n < 20 ? 'a' : 'z'}${n}`);
    await ask(`MSET ${names.map((name) => `${name} 1`).join(' ')}`);
    await check('DBSIZE -> :40', 'KEYS ?7 -> *1 $2 a7', 'KEYS [az][36] -> *2 $2 a3 $2 a6');
    const found: string[] = [];
    let cursor = '0';
    let rounds = 0;
    do {
      const [, , next = '', , ...keys] = (await ask(`SCAN ${cursor} COUNT 7`)).split('\r\n');
      found.push(...keys.filter((line) => /^[az]/.test(line)));
      cursor = next;
      rounds += 1;
    } while (cursor !== '0');
    expect([found.sort(), rounds]).toEqual([names.toSorted(), 6]);
    await check(
      'SCAN 0 MATCH a7 COUNT 100 -> *2 $10 4294967296 *1 $2 a7',
      'SCAN 4294967296 MATCH a7 COUNT 100 -> *2 $1 0 *0',
      'SCAN 4294967296 COUNT 100 TYPE list -> *2 $1 0 *0',
      'SCAN 99999999999999 -> *2 $1 0 *0',
      'SCAN x -> -ERR invalid cursor',
      'SCAN 0 COUNT 0 -> -ERR syntax error',
      'SCAN 0 MATCH -> -ERR syntax error',
      'FLUSHALL now -> -ERR syntax error',
      'FLUSHDB ASYNC -> +OK',
      'DBSIZE -> :0',
    );
  });

  it('an unknown or malformed command gets an error and never reaches the cluster', async () => {
    await check(
      "NONSENSE a b -> -ERR unknown command 'NONSENSE', with args beginning with: 'a' 'b'",
      "GET -> -ERR wrong number of arguments for 'get' command",
      "get a b -> -ERR wrong number of arguments for 'get' command",
      'SET a 1 NX XX -> -ERR syntax error',
      'SET a 1 EX 1 KEEPTTL -> -ERR syntax error',
      'SET a 1 EX 1 PX 1 -> -ERR syntax error',
      'SET a 1 EX -> -ERR syntax error',
      "SET a 1 EX 0 -> -ERR invalid expire time in 'set' command",
      'SETEX a x 1 -> -ERR value is not an integer or out of range',
      "SETEX a -1 1 -> -ERR invalid expire time in 'setex' command",
      'GETEX a NX -> -ERR syntax error',
      'EXPIRE a 1 NX GT -> -ERR NX and XX, GT or LT options at the same time are not compatible',
      'EXPIRE a 1 LT GT -> -ERR GT and LT options at the same time are not compatible',
      'EXPIRE a 1 soon -> -ERR Unsupported option soon',
      "EXPIRE a 9007199254740991 -> -ERR invalid expire time in 'expire' command",
      `GET ${'k'.repeat(4097)} -> -ERR a key of 4097 bytes is too long: at most 4096`,
    );
    expect(server.asked).toEqual([]);
  });

  it('a command gets a CLUSTERDOWN error if it certainly did not run, and an UNKNOWN error if it may have', async () => {
    server.failure = { type: 'timeout', message: 'it was not executed' };
    await check('INCR a -> -CLUSTERDOWN it was not executed');
    server.failure = { type: 'unknown', message: 'nobody\r\nknows' };
    await check('INCR a -> -UNKNOWN nobody knows', 'MGET a b -> -UNKNOWN nobody knows');
    server.failure = { type: 'stopped', message: 'the server was stopped' };
    await check('SET a 1 -> -UNKNOWN the server was stopped');
  });
});

/** Pipelines the commands and QUIT, and returns all replies. */
async function all(...lines: readonly string[]): Promise<string> {
  client.send([...lines, 'quit'].map((line) => command(...line.split(' '))).join(''));
  return (await client.rest()).replaceAll('\r\n', ' ').trimEnd();
}

describe('transactions', () => {
  it('the commands between MULTI and EXEC run as one operation', async () => {
    const said = await all('multi', 'set a 1', 'ping', 'incr a', 'mget a b', 'exec', 'get a');
    expect(said).toBe('+OK +QUEUED +QUEUED +QUEUED +QUEUED *4 +OK +PONG :2 *2 $1 2 $-1 $1 2 +OK');
    expect(server.asked.map((op) => op.type)).toEqual(['pipeline']);
  });

  it('a transaction does not run after a malformed command or DISCARD', async () => {
    const wrong = "-ERR wrong number of arguments for 'get' command";
    const aborted = '-EXECABORT Transaction discarded because of previous errors.';
    expect(
      await all(
        'multi',
        'set a 1',
        'get',
        'exec',
        'multi',
        'set a 1',
        'discard',
        'exec',
        'multi',
        'multi',
        'exec',
      ),
    ).toBe(
      `+OK +QUEUED ${wrong} ${aborted} +OK +QUEUED +OK -ERR EXEC without MULTI +OK -ERR MULTI calls can not be nested *0 +OK`,
    );
    expect(server.asked).toEqual([]);
  });

  it('a command that fails during EXEC returns its error, and the other commands still run', async () => {
    const long = 'x'.repeat(1_048_577);
    const said = await all(
      'multi',
      'set a 1 badly',
      `set b ${long}`,
      'set c 1',
      'incrby c x',
      'exec',
      'get c',
    );
    const answers = [
      '-ERR syntax error',
      '-ERR a value of 1048577 bytes is too long: at most 1048576',
      '+OK',
      '-ERR value is not an integer or out of range',
    ];
    expect(said).toBe(`+OK +QUEUED +QUEUED +QUEUED +QUEUED *4 ${answers.join(' ')} $1 1 +OK`);
  });

  it('EXEC aborts if a watched key has changed or expired', async () => {
    const other = await RawClient.to(listening.port);
    for (const change of ['set a 3', 'set b 1', 'expire a 10', 'persist a', 'del a']) {
      await check('WATCH a b -> +OK');
      other.send(command(...change.split(' ')));
      expect(await other.take(4)).toMatch(/^(\+OK\r|:1\r\n)$/);
      if (change.startsWith('set')) await other.take(1);
      // EXEC clears the watches, so the second transaction runs.
      await check('MULTI; SET a 9; EXEC -> +OK +QUEUED *-1', 'MULTI; EXEC -> +OK *0');
    }
    other.close();
    await check('SET a 1 PX 100 -> +OK', 'WATCH a -> +OK');
    server.time += 100;
    await check('MULTI; PING; EXEC -> +OK +QUEUED *-1', 'GET a -> $-1');
    await check('WATCH a; SET a 1; UNWATCH; MULTI; EXEC -> +OK +OK +OK +OK *0');
    // WATCH also works in a pipeline.
    expect(await all('watch a b', 'get a', 'multi', 'incr a', 'exec', 'get a')).toBe(
      '+OK $1 1 +OK +QUEUED *1 :2 $1 2 +OK',
    );
  });

  it('EXEC aborts if the preceding WATCH failed', async () => {
    server.failure = { type: 'timeout', message: 'late' };
    await check('WATCH a -> -CLUSTERDOWN late');
    server.failure = undefined;
    await check('MULTI; SET a 1; EXEC -> +OK +QUEUED *-1', 'GET a -> $-1');
  });

  it('a transaction with keys in two replication groups fails with CROSSSLOT', async () => {
    server.boundary = 'b';
    const refused = '-CROSSSLOT the keys are not all in one group';
    expect(
      await all('multi', 'set a 1', 'set b 1', 'exec', 'watch b', 'multi', 'set a 1', 'exec'),
    ).toBe(`+OK +QUEUED +QUEUED ${refused} +OK +OK +QUEUED ${refused} +OK`);
    expect(server.asked).toEqual([{ type: 'mark', key: 'b' }]);
  });
});

describe('commands about the connection', () => {
  it("PING, CLIENT, SELECT, CONFIG, COMMAND and INFO are answered in Redis's reply formats", async () => {
    await check(
      'PING -> +PONG',
      'PING hi -> $2 hi',
      'ECHO hi -> $2 hi',
      'CLIENT GETNAME -> $-1',
      'CLIENT SETNAME me -> +OK',
      'CLIENT GETNAME -> $2 me',
      'CLIENT SETINFO LIB-NAME x -> +OK',
      'CLIENT ID -> :1',
      'SELECT 0 -> +OK',
      'SELECT 1 -> -ERR DB index is out of range',
      'CONFIG GET save -> *2 $4 save $0',
      'CONFIG GET appendonly -> *2 $10 appendonly $3 yes',
      'COMMAND DOCS -> *0',
      'COMMAND INFO ping none -> *2 *10 $4 ping :-1 *1 +fast :0 :0 :0 *2 +@fast +@connection *0 *0 *0 $-1',
      'AUTH default x -> +OK',
    );
    expect(await ask('COMMAND COUNT')).toMatch(/^:\d+\r\n$/);
    expect(await ask('INFO replication')).toBe(
      '$48\r\n# Replication\r\nrole:master\r\nconnected_slaves:0\r\n\r\n',
    );
    expect(await ask('INFO')).toContain(
      'group0:role=leader,term=2,leader=n1,commit=5,applied=4,last=6\r\n',
    );
  });

  it('HELLO switches a connection to RESP3 and back', async () => {
    expect(await ask('HELLO 3 SETNAME me')).toMatch(/^%7\r\n\$6\r\nserver\r\n\$8\r\nlockstep\r\n/);
    await check(
      'GET a -> _',
      'CONFIG GET save -> %1 $4 save $0',
      'HELLO 4 -> -NOPROTO unsupported protocol version',
      'CLIENT GETNAME -> $2 me',
    );
    expect(await ask('HELLO 2')).toMatch(/^\*14\r\n/);
    await check('GET a -> $-1');
  });
});

describe('a connection', () => {
  it('pipelined commands are answered in order, and a read sees the writes before it', async () => {
    expect(
      await all('set a 1', 'get a', 'ping', 'incr a', 'get b', 'get a', 'del a', 'get a'),
    ).toBe('+OK $1 1 +PONG :2 $-1 $1 2 :1 $-1 +OK');
    // The whole pipeline was submitted as one operation.
    expect(server.asked).toHaveLength(1);
  });

  it('commands that arrive while an earlier one is being replicated are submitted as one batch after it completes', async () => {
    server.hold();
    client.send(command('set', 'a', '1'));
    while (server.asked.length === 0) await new Promise(setImmediate);
    client.send(command('incr', 'a') + command('get', 'a'));
    const other = await RawClient.to(listening.port);
    other.send(command('ping'));
    expect(await other.take(7)).toBe('+PONG\r\n');
    expect(server.asked).toHaveLength(1);
    server.release();
    expect(await client.take(16)).toBe('+OK\r\n:2\r\n$1\r\n2\r\n');
    expect(server.asked.map((op) => op.type)).toEqual(['set', 'pipeline']);
    other.close();
  });

  it('a pipeline whose replies exceed the size limit is split into several batches, and every command is answered', async () => {
    const value = 'v'.repeat(1_000_000);
    client.send(
      command('set', 'a', value) +
        command('get', 'a').repeat(10) +
        command('incr', 'n') +
        command('quit'),
    );
    expect(await client.rest()).toBe(
      `+OK\r\n${`$1000000\r\n${value}\r\n`.repeat(10)}:1\r\n+OK\r\n`,
    );
    expect(server.asked.length).toBeGreaterThan(2);
  });

  it('a client that half-closes its connection still gets all replies', async () => {
    client.socket.end(command('set', 'a', '1') + command('get', 'a'), 'latin1');
    expect(await client.rest()).toBe('+OK\r\n$1\r\n1\r\n');
  });

  it('a protocol error closes the connection after the earlier commands are answered', async () => {
    client.send(`${command('set', 'a', '1')}*1\r\n!\r\n${command('set', 'a', '2')}`);
    expect(await client.rest()).toBe("+OK\r\n-ERR Protocol error: expected '$', got '!'\r\n");
    expect(server.store.get('a')).toBe('1');
  });

  it('an HTTP request on the Redis port closes the connection and runs nothing', async () => {
    client.send('POST / HTTP/1.1\r\nHost: localhost\r\n\r\nset a 1\r\n');
    expect(await client.rest()).toBe('');
    expect(server.asked).toEqual([]);
  });

  it('a connection beyond maxClients is refused until another closes', async () => {
    const second = await RawClient.to(listening.port);
    const third = await RawClient.to(listening.port);
    expect(await third.rest()).toBe('-ERR max number of clients reached\r\n');
    second.close();
    // Retries until the server has noticed the closed connection.
    for (let said = ''; said !== '+PONG\r\n'; ) {
      const next = await RawClient.to(listening.port);
      next.send(command('ping'));
      said = await next.take(7);
      next.close();
    }
  });

  it('the server does only bounded work for a client that stops reading, and sends all replies when it resumes', async () => {
    const value = 'v'.repeat(1_000_000);
    client.send(command('set', 'a', value));
    expect(await client.take(5)).toBe('+OK\r\n');
    client.socket.pause();
    const get = command('get', 'a');
    for (let n = 0; n < 100; n++) client.send(get);
    let asked = -1;
    // Waits until the server submits no more operations.
    while (asked !== server.asked.length) {
      asked = server.asked.length;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    expect(server.asked.flatMap((op) => ('ops' in op ? op.ops : [op])).length).toBeLessThan(300);
    client.socket.resume();
    expect((await client.take(100 * (value.length + 12))).length).toBe(100 * (value.length + 12));
  });
});
