/**
 * One end-to-end test of each command, in a process of the built program. Options and errors are
 * tested with each part.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Ports } from '../conformance/clusters/local/nodes.ts';
import { packageRoot } from '../conformance/runner/project/folder.ts';
import { Folder, spec } from './conformance/cli/support.ts';
import { LOCKSTEP } from './processes.ts';
import { startServing } from './serving.ts';

let folder: Folder;
const stops: (() => Promise<unknown>)[] = [];
beforeEach(() => {
  folder = new Folder();
});
afterEach(async () => {
  await Promise.all(stops.splice(0).map((stop) => stop()));
  folder.remove();
});

function run(line: string, env = process.env) {
  return spawnSync(process.execPath, [...LOCKSTEP, ...line.split(' ')], {
    cwd: folder.path,
    env,
    encoding: 'utf8',
    // Vitest cannot end a synchronous call that hangs.
    timeout: 600_000,
  });
}

/** Runs a command, and checks its exit code. @returns its stdout */
function lockstep(line: string, code = 0, env = process.env): string {
  const { status, stdout, stderr } = run(line, env);
  expect(status, stdout + stderr).toBe(code);
  return stdout;
}

function serve(line: string) {
  const server = startServing(line, folder.path);
  stops.push(server.stop);
  return server;
}

async function put(port: number, value: string): Promise<void> {
  const request = {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ value }),
  };
  await expect
    .poll(async () => (await fetch(`http://127.0.0.1:${port}/kv/key`, request)).status)
    .toBe(200);
}

async function expectValue(port: number, value: string): Promise<void> {
  // Only an unavailable server is asked again, because a retry would hide a stale value.
  let response: Response | undefined;
  const status = async (): Promise<number> => {
    response = await fetch(`http://127.0.0.1:${port}/kv/key`);
    return response.status;
  };
  await expect.poll(status).toBeLessThan(500);
  expect(await response?.json()).toEqual({ value });
}

function writeClock(): void {
  folder.write(spec('Clock', "Init == x = 0\nNext == x' = (x + 1) % 3\nEarly == x < 2"));
  folder.write({ 'Early.cfg': 'INIT Init\nNEXT Next\nINVARIANT Early\n' });
}

function createProject(): void {
  lockstep('init . --example counter');
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'), 'junction');
}

function plantBug(): void {
  folder.write({ 'src/counter.ts': folder.read('src/counter.ts').replace('> limit', '>= limit') });
}

const tested: string[] = [];

function commandTest(
  commands: readonly string[],
  title: string,
  body: () => void | Promise<void>,
): void {
  tested.push(...commands);
  it(`${commands.join(', ')}: ${title}`, body);
}

it('this file has a test for every command that lockstep --help lists', () => {
  expect(tested.toSorted()).toEqual(
    lockstep('--help')
      .match(/(?<=^ {2})(?!help|lockstep)[a-z]+(?= )/gm)
      ?.toSorted(),
  );
});

commandTest(['check'], 'a correct model passes, and a violated invariant fails', () => {
  writeClock();
  expect(JSON.parse(lockstep('check Clock.tla --json'))).toMatchObject({
    verdict: 'ok',
    distinct: 3,
  });
  expect(JSON.parse(lockstep('check Clock.tla --config Early.cfg --json', 12))).toMatchObject({
    property: 'Early',
  });
});

commandTest(['tlc'], "a violation is reported in TLC's format", () => {
  writeClock();
  expect(lockstep('tlc -config Early.cfg Clock.tla', 12)).toContain(
    'Error: Invariant Early is violated.',
  );
});

commandTest(['crosscheck'], 'a result that differs from the expected verdict fails', () => {
  writeClock();
  folder.write({ 'Early.cfg': `\\* expect: holds\n${folder.read('Early.cfg')}` });
  expect(lockstep('crosscheck Clock.tla --config Early.cfg --engines embedded', 20)).toContain(
    'embedded says safety',
  );
});

// A real run needs Go, so it is among the slow tests.
commandTest(['lab'], 'a folder without a solution is refused', () => {
  expect(lockstep('lab --json', 1)).toContain('There is no solution of the Raft lab');
});

commandTest(['pcal'], 'the translation is written into the module', () => {
  folder.write({
    'Add.tla':
      '---- MODULE Add ----\nEXTENDS Naturals\n(* --algorithm Add\nvariable x = 0;\nbegin A: x := x + 1;\nend algorithm *)\n====\n',
  });
  lockstep('pcal Add.tla');
  expect(folder.read('Add.tla')).toContain("x' = x + 1");
});

commandTest(['codegen'], 'the types of the variables are written', () => {
  folder.write({
    'Typed.tla':
      "---- MODULE Typed ----\nVARIABLE\n  \\* @type: Bool;\n  on\nInit == on = TRUE\nNext == on' = ~on\n====\n",
  });
  folder.write({ 'Typed.cfg': 'INIT Init\nNEXT Next\n' });
  lockstep('codegen Typed.tla --out typed.ts');
  expect(folder.read('typed.ts')).toContain('readonly on: boolean');
});

commandTest(['merge'], 'the shards of a run are reported together', () => {
  writeClock();
  for (const shard of ['1/2', '2/2'])
    lockstep(`check Clock.tla --runs 3 --depth 5 --seed 1 --shard ${shard}`);
  expect(lockstep('merge')).toMatch(/2 random walks.*1 random walk/s);
});

commandTest(['init', 'conform'], 'a new project conforms until a bug is planted', () => {
  createProject();
  expect(lockstep('conform')).toContain('IDENTICAL  Checked every');
  plantBug();
  expect(lockstep('conform', 20)).toMatch(
    /The specification takes Add\(\d\) here, the code does not/,
  );
});

commandTest(['replay'], "the code follows the checker's traces until a bug is planted", () => {
  createProject();
  lockstep('check spec/Counter.tla --runs 3 --depth 50 --seed 1 --trace-out traces');
  expect(lockstep('replay traces')).toContain('3 traces');
  plantBug();
  expect(lockstep('replay traces', 20)).toContain('>= limit');
});

commandTest(['review'], 'a changed guard is reported with its action', () => {
  createProject();
  const git = (...args: readonly string[]) =>
    execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.org', ...args], {
      cwd: folder.path,
      stdio: 'pipe',
    });
  git('init');
  git('add', '--all');
  git('commit', '--message', 'Begin');
  plantBug();
  expect(
    lockstep('review HEAD --workers 1 --time-limit 600 --mutant-seconds 0 --exit-code', 20),
  ).toMatch(/^Add.* no longer possible/m);
});

commandTest(
  ['mutate'],
  'one mutant is killed, and another survives a model that is too small',
  () => {
    const { mutants } = JSON.parse(
      lockstep('mutate paxos --only X2,X5 --model small --verdicts-only --workers 1 --json', 22),
    );
    expect(mutants).toMatchObject([
      { id: 'X2', verdict: 'survived' },
      // --verdicts-only skips the search for the violated property.
      { id: 'X5', verdict: 'killed', depth: 3, violation: null },
    ]);
  },
);

commandTest(
  ['simulate', 'validate'],
  'the logs of a simulated cluster are valid until a term is changed',
  () => {
    lockstep('simulate raft --seed 1 --runs 1 --steps 100 --validate 0 --trace logs');
    const logs = folder.list().filter((name) => name.endsWith('.ndjson'));
    const [first = ''] = logs;
    expect(JSON.parse(lockstep(`validate ${logs.join(' ')} --json`))).toMatchObject({
      verdict: 'explained',
    });
    folder.write({ [first]: folder.read(first).replace('"currentTerm":1', '"currentTerm":7') });
    expect(lockstep(`validate ${logs.join(' ')}`, 20)).toContain('currentTerm');
  },
);

commandTest(['node'], 'an acknowledged write survives kill -9', async () => {
  const [peer, http = 0] = await new Ports().any(2);
  const line = `node --name n1 --peers n1=127.0.0.1:${peer} --data data --resp-port 0 --http-port ${http}`;
  const first = serve(`${line} --bootstrap`);
  await put(http, 'kept');
  await first.stop('SIGKILL');
  const second = serve(line);
  await expectValue(http, 'kept');
  expect(await second.stop()).toBe(0);
});

commandTest(
  ['cluster', 'backup', 'restore'],
  'a backup brings back an overwritten value',
  async () => {
    const { firstLine, stop } = serve('cluster --resp-port 0 --json');
    const [{ httpPort: one }, { httpPort: other }] = JSON.parse(await firstLine()).nodes;
    await put(one, 'old');
    lockstep(`backup 127.0.0.1:${other} --out backup.gz`);
    await put(one, 'new');
    await expectValue(other, 'new');
    lockstep(`restore backup.gz 127.0.0.1:${one} --overwrite`);
    await expectValue(other, 'old');
    expect(await stop()).toBe(0);
  },
);

// Serving must first build the page, so conformance/explorer/served.test.ts tests it.
commandTest(['explore'], 'an unknown subject is refused', () => {
  const { status, stderr } = run('explore nothing --port 0');
  expect(stderr).toContain('There is no protocol or specification nothing; protocols are: paxos');
  expect(status).toBe(1);
});

commandTest(['engines'], 'missing engines are reported', () => {
  expect(lockstep('engines doctor', 0, { LOCKSTEP_ENGINES: folder.path })).toContain(
    'Works: embedded engine. Missing: Java, TLC, Apalache.',
  );
});

commandTest(['completion'], 'the script for bash is printed', () => {
  expect(lockstep('completion bash')).toMatch(/^complete .*_lockstep lockstep$/m);
});
