import { execFile, spawn } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { run } from '../../../../conformance/cli/run.ts';
import { PROTOCOLS } from '../../../../src/replica/protocols/index.ts';
import { isAlive } from '../../../processes.ts';
import { command, RawClient } from '../../../src/node/store/resp/client.ts';
import { Folder } from '../../cli/support.ts';
import { realRedisTools } from '../../engines/real.ts';

/** The output of `--json` once the nodes are ready. */
interface Ready {
  readonly data: string;
  readonly nodes: readonly {
    readonly name: string;
    readonly pid: number;
    readonly respPort: number;
    readonly httpPort: number;
  }[];
  readonly down: readonly { readonly name: string; readonly why: string; readonly said: string }[];
}

/** Runs `lockstep cluster` in this process until `end` is called. */
class Running {
  err = '';
  private out = '';
  private isOver = false;
  private readonly code: Promise<number>;

  constructor(...argv: readonly string[]) {
    this.code = run(['cluster', '--resp-port', '0', '--json', ...argv], {
      cwd: tmpdir(),
      columns: 100,
      colors: false,
      live: false,
      out: (text) => {
        this.out += text;
      },
      err: (text) => {
        this.err += text;
      },
      interrupted: () => this.isOver,
      setOutputOnAbort: () => {},
    });
  }

  async ready(): Promise<Ready> {
    const ended = this.code.then((code) => `ended with ${code}: ${this.err}`);
    while (this.out === '') {
      const why = await Promise.race([ended, sleep(50)]);
      if (why !== undefined) throw new Error(why);
    }
    return JSON.parse(this.out) as Ready;
  }

  end(): Promise<number> {
    this.isOver = true;
    return this.code;
  }
}

async function ask(
  port: number | undefined,
  words: readonly string[],
  answer: string,
): Promise<void> {
  const client = await RawClient.to(port ?? 0);
  client.send(command(...words));
  expect(await client.take(answer.length)).toBe(answer);
  client.close();
}

describe.each(PROTOCOLS)('a cluster of processes with %s', (protocol) => {
  let cluster: Running;
  let ready: Ready;

  beforeAll(async () => {
    cluster = new Running('--protocol', protocol);
    ready = await cluster.ready();
  });
  afterAll(() => cluster.end());

  it('a write through one node is visible through the others, over Redis and HTTP', async () => {
    const [first, second, third] = ready.nodes;
    await ask(first?.respPort, ['set', 'a', '1'], '+OK\r\n');
    await ask(second?.respPort, ['incr', 'a'], ':2\r\n');
    const response = await fetch(`http://127.0.0.1:${third?.httpPort}/kv/a`);
    expect(await response.json()).toEqual({ value: '2' });
  });

  it('redis-cli and redis-benchmark work against the cluster', async (ctx) => {
    realRedisTools(ctx);
    const port = String(ready.nodes[1]?.respPort);
    const said = async (program: string, ...args: readonly string[]): Promise<string> =>
      (await promisify(execFile)(program, ['-p', port, ...args])).stdout;
    expect(await said('redis-cli', 'set', 'b', 'two words')).toBe('OK\n');
    expect(await said('redis-cli', '-3', 'mget', 'b', 'none')).toBe('two words\n\n');
    const report = await said(
      'redis-benchmark',
      '-t',
      'ping,set,get,incr,mset',
      '-n',
      '200',
      '-c',
      '10',
      '-P',
      '4',
      '--csv',
    );
    expect(report.trimEnd().split('\n')).toHaveLength(7);
  });

  it('keys deleted from a running cluster are restored from a backup', async () => {
    const folder = new Folder();
    const [first, second] = ready.nodes;
    const keys = Array.from({ length: 20 }, (_, n) => `bytes ${n}`);
    await ask(
      first?.respPort,
      ['mset', ...keys.flatMap((key) => [key, `\0\xff${key}`])],
      '+OK\r\n',
    );
    const { err, out } = await folder.run([
      'backup',
      `http://127.0.0.1:${second?.httpPort}`,
      '--out',
      'b.gz',
      '--json',
    ]);
    expect(err).toBe('');
    const { keys: count } = JSON.parse(out) as { readonly keys: number };
    expect(count).toBeGreaterThanOrEqual(keys.length);
    await ask(second?.respPort, ['del', ...keys], ':20\r\n');
    const back = await folder.run([
      'restore',
      'b.gz',
      `127.0.0.1:${first?.httpPort}`,
      '--overwrite',
    ]);
    expect([back.err, back.out]).toEqual([
      '',
      expect.stringMatching(`^${count} keys restored in `),
    ]);
    await ask(second?.respPort, ['get', 'bytes 7'], '$9\r\n\0\xffbytes 7\r\n');
    folder.remove();
  });

  it('stopping the cluster ends all nodes and removes its temporary folder', async () => {
    expect(ready.nodes.every(({ pid }) => isAlive(pid)) && existsSync(ready.data)).toBe(true);
    expect(await cluster.end()).toBe(0);
    expect(cluster.err).toContain(`all nodes have stopped; ${ready.data} was removed\n`);
    expect(ready.nodes.some(({ pid }) => isAlive(pid)) || existsSync(ready.data)).toBe(false);
  });
});

describe('a cluster', () => {
  it('a cluster restarted with --data keeps its settings and keys', async () => {
    const folder = new Folder();
    const data = join(folder.path, 'data');
    folder.write({
      'data/log': '',
      'data/nohup.out': 'an earlier attempt',
      'data/lost+found/file': '',
    });
    const first = new Running(
      '--nodes',
      '2',
      '--groups',
      '2',
      '--data',
      data,
      '--trace',
      join(data, 'traces'),
    );
    await ask((await first.ready()).nodes[0]?.respPort, ['mset', 'a', '1', 'z', '2'], '+OK\r\n');
    expect(await first.end()).toBe(0);
    expect(first.err).toContain(`--data ${data} continues with their data`);
    const again = new Running('--data', data);
    const ready = await again.ready();
    expect(ready).toMatchObject({ groups: 2, data, temporary: false, nodes: { length: 2 } });
    await ask(ready.nodes[1]?.respPort, ['mget', 'a', 'z'], '*2\r\n$1\r\n1\r\n$1\r\n2\r\n');
    expect(await again.end()).toBe(0);
    folder.remove();
  });

  it('all nodes exit when their parent process is killed, even a paused node', async () => {
    const folder = new Folder();
    const owner = spawn(process.execPath, [
      '--import',
      'tsx',
      fileURLToPath(new URL('./cluster-owner.ts', import.meta.url)),
      folder.path,
    ]);
    let out = '';
    owner.stdout.setEncoding('utf8').on('data', (text: string) => {
      out += text;
    });
    while (!out.endsWith('\n')) await sleep(20);
    const pids = JSON.parse(out) as readonly number[];
    expect([pids.length, pids.every(isAlive), existsSync(folder.path)]).toEqual([2, true, true]);
    process.kill(pids[1] ?? 0, 'SIGSTOP');
    owner.kill('SIGKILL');
    while (pids.some(isAlive) || existsSync(folder.path)) await sleep(20);
  });

  it.each(['raft', 'pull-raft'])(
    '`lockstep cluster --replace n2` brings in a new voting node after n2 loses its data directory (%s)',
    async (protocol) => {
      const folder = new Folder();
      const first = new Running('--data', folder.path, '--protocol', protocol);
      await first.ready();
      await first.end();
      // The log of a killed node ends with an event, which is not part of the next error.
      folder.write({
        'n2.log': `${folder.read('n2.log')}${/^\{.*\n/m.exec(folder.read('n2.log'))?.[0] ?? expect.fail('no event')}`,
      });
      rmSync(join(folder.path, 'n2'), { recursive: true });
      const second = new Running('--data', folder.path);
      const { nodes, down } = await second.ready();
      expect(nodes.map(({ name, pid }) => [name, typeof pid])).toEqual([
        ['n1', 'number'],
        ['n2', 'undefined'],
        ['n3', 'number'],
      ]);
      const said = expect.stringMatching(/^error: \S+n2 contains no cluster/);
      expect(down).toEqual([{ name: 'n2', why: 'exit code 1', said }]);
      expect(second.err).toContain('--replace n2 replaces it with a new node');
      await ask(nodes[0]?.respPort, ['set', 'a', '1'], '+OK\r\n');
      await second.end();
      const third = new Running('--data', folder.path, '--replace', 'n2');
      const [, fourth] = (await third.ready()).nodes;
      expect(fourth?.name).toBe('n4');
      for (let voters = ''; voters !== 'n1,n3,n4'; await sleep(50)) {
        const response = await fetch(`http://127.0.0.1:${fourth?.httpPort}/status`);
        const status = (await response.json()) as {
          readonly groups: readonly { readonly voters: readonly string[] }[];
        };
        voters = status.groups[0]?.voters.join() ?? '';
      }
      await ask(fourth?.respPort, ['get', 'a'], '$1\r\n1\r\n');
      await third.end();
      // Once the new node is a voter, it is no longer marked as fresh.
      expect(JSON.parse(folder.read('cluster.json'))).toMatchObject({
        names: ['n1', 'n4', 'n3'],
        fresh: [],
      });
      folder.remove();
    },
  );

  it('`lockstep cluster` exits with a usage error if an option or the --data folder is invalid', async () => {
    const folder = new Folder();
    vi.stubEnv('TMPDIR', folder.path);
    const usage = async (...argv: readonly string[]): Promise<string> => {
      const { code, err } = await folder.run(['cluster', ...argv]);
      expect(code).toBe(1);
      return err;
    };
    expect(await usage('--nodes', '10')).toContain('--nodes 10: at most 9');
    expect(await usage('--resp-port', '65535')).toContain(
      '--resp-port 65535 leaves no ports for 3 nodes',
    );
    expect(folder.list()).toEqual([]);
    vi.unstubAllEnvs();
    folder.write({
      'other/file': '',
      'damaged/cluster.json': '{}',
      'three/cluster.json': '{"nodes":3,"protocol":"raft","groups":1}',
    });
    expect(await usage('--data', 'other')).toContain('has no cluster, but is not empty');
    expect(await usage('--data', 'damaged')).toContain(
      'does not describe the cluster in this folder',
    );
    expect(await usage('--data', 'three', '--nodes', '5')).toContain(
      'has a different cluster (3 nodes, raft, groups: 1)',
    );
    expect(await usage('--data', 'three', '--replace', 'n4')).toContain(
      '--replace n4: the nodes are n1, n2, n3',
    );
    folder.write({ 'two/cluster.json': '{"nodes":2,"protocol":"raft","groups":1}' });
    expect(await usage('--data', 'two', '--replace', 'n2')).toContain(
      'the other nodes are no majority',
    );
    rmSync(join(folder.path, 'two'), { recursive: true });
    expect(folder.list()).toEqual([
      'damaged',
      'damaged/cluster.json',
      'other',
      'other/file',
      'three',
      'three/cluster.json',
    ]);
    folder.remove();
  });
});
