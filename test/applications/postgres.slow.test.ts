/**
 * Test sequences for a small application on a real PostgreSQL, whose queries wait for row locks.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, type TestContext } from 'vitest';
import { once } from '../../conformance/support/index.ts';
import { Folder } from '../conformance/cli/support.ts';
import { realPostgres } from '../conformance/engines/real.ts';
import { Shop } from './support.ts';

const shop = new Shop();
const data = new Folder();
/** PostgreSQL refuses to run as root. */
const NOBODY = { uid: 65534, gid: 65534 };
let programs: string | undefined;

function run(program: string, ...words: readonly string[]): void {
  const user = process.getuid?.() === 0 ? NOBODY : {};
  execFileSync(join(programs ?? '', program), words, { cwd: data.path, stdio: 'ignore', ...user });
}

/** The server listens only on a socket in its own folder, so it needs no free port. */
const start = once(() => {
  shop.install('pg');
  chmodSync(data.path, 0o777);
  run('initdb', '--auth=trust', '--username=shop', '--no-sync', 'cluster');
  const options = `-k ${data.path} -c listen_addresses= -c fsync=off`;
  run('pg_ctl', 'start', '--pgdata=cluster', '--wait', '--log=log', '-o', options);
});

function conform(ctx: TestContext, env: NodeJS.ProcessEnv) {
  programs = realPostgres(ctx);
  start();
  const server = { PGHOST: data.path, PGPORT: '5432', PGUSER: 'shop', PGDATABASE: 'postgres' };
  return shop.conform('postgres.mjs', { ...server, ...env });
}

afterAll(() => {
  if (programs !== undefined) run('pg_ctl', 'stop', '--pgdata=cluster', '--mode=immediate');
  for (const folder of [shop, data]) folder.remove();
});

it('a lost update under READ COMMITTED is found', (ctx) => {
  expect(conform(ctx, { VARIANT: 'racy' })).toEqual({
    code: 20,
    out: expect.stringMatching(/query\('COMMIT'\).*DIVERGENT In a race, .* no serial order gives/),
  });
});

it.for([
  ['waits for a row lock', { VARIANT: 'locking' }],
  ['waits for the only connection', { VARIANT: 'locking', CONNECTIONS: '1' }],
  ['retries a serializable transaction', { VARIANT: 'serializable' }],
] as const)('correct code that %s passes', ([, env], ctx) => {
  expect(conform(ctx, env)).toEqual({
    code: 0,
    // Waiting takes scheduler steps, so the budget may leave out some pairs.
    out: expect.stringMatching(/with \d{3} of \d{3} conflicting pairs/),
  });
});
