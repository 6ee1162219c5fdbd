/**
 * Runs the library with a large state, and prints each member's longest pause:
 * `npm run bench large-state`. One member is away while the state grows, and then returns. A new
 * member joins, and one restarts. The run fails unless all members end with the same state.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { protocolName } from '../src/replica/protocols/index.ts';
import { machineText } from './bench/process.ts';
import type { Order, Report, Setup } from './cluster-bench/large-member.ts';
import { askMember, freePorts, stopped } from './cluster-bench/systems.ts';

const { values } = parseArgs({
  options: {
    state: { type: 'string', default: 'json' },
    protocol: { type: 'string', default: 'raft' },
    records: { type: 'string', default: '1000000' },
    length: { type: 'string', default: '640' },
    port: { type: 'string' },
  },
});
const protocol = protocolName(values.protocol);
const records = Number(values.records);
const length = Number(values.length);
const state =
  values.state === 'json' || values.state === 'map'
    ? values.state
    : assert.fail('--state takes json or map');
assert(protocol !== undefined, 'there is no such protocol');
assert(
  records > 0 && Number.isInteger(length) && length > 0,
  '--records and --length take positive whole numbers',
);
const port = Number(values.port ?? (await freePorts(4)));
const addressOf = (name: string): string => `127.0.0.1:${port + 'abcd'.indexOf(name)}`;
const members = Object.fromEntries(['a', 'b', 'c'].map((name) => [name, addressOf(name)]));
const scratch = mkdtempSync(join(tmpdir(), 'lockstep-bench-large-state-'));
const children: Map<string, ChildProcess> = new Map();

function ask(name: string, order?: Order): Promise<Report> {
  return askMember(children.get(name) ?? assert.fail(`${name} is not running`), order);
}

function start(name: string): Promise<Report> {
  const setup: Setup = {
    state,
    length,
    protocol,
    name,
    members,
    address: addressOf(name),
    data: join(scratch, name),
  };
  children.set(
    name,
    fork(new URL('cluster-bench/large-member.ts', import.meta.url), [JSON.stringify(setup)]),
  );
  return ask(name);
}

async function stop(name: string): Promise<void> {
  const child = children.get(name);
  children.delete(name);
  if (child !== undefined) await stopped(child);
}

async function phase(title: string, run: () => Promise<unknown>): Promise<void> {
  const began = performance.now();
  await run();
  console.log(`${title}: ${((performance.now() - began) / 1000).toFixed(1)} s`);
  for (const name of [...children.keys()].toSorted()) {
    const { longestPause, longestWork, longestWrite, megabytes } = await ask(name, {
      type: 'report',
    });
    const write = longestWrite > 0 ? `, longest write ${longestWrite.toFixed(0)} ms` : '';
    const pause = `longest pause ${longestPause.toFixed(0)} ms, most CPU time in a pause ${longestWork.toFixed(0)} ms`;
    console.log(`  ${name}: ${pause}, peak memory ${megabytes.toFixed(0)} MB${write}`);
  }
}

try {
  console.log(
    `${machineText()}, Node ${process.version}, ${protocol}, ${state}, ${records} records of ${length} characters`,
  );
  await Promise.all(Object.keys(members).map(start));
  await stop('c');
  await ask('a', { type: 'read' });
  await phase('a and b build the state', () => ask('a', { type: 'fill', records }));
  await ask('a', { type: 'keepWriting' });
  await phase('c returns', () => start('c').then(() => ask('c', { type: 'read' })));
  await phase('d joins', async () => {
    await start('d');
    await ask('b', { type: 'add', name: 'd', address: addressOf('d') });
    await ask('d', { type: 'read' });
  });
  await stop('c');
  await phase('c restarts', () => start('c').then(() => ask('c', { type: 'read' })));
  await ask('a', { type: 'stopWriting' });
  const digests = new Set<string | undefined>();
  for (const name of children.keys()) digests.add((await ask(name, { type: 'digest' })).digest);
  assert(digests.size === 1, 'the members have different states');
  console.log('All members have the same state.');
} finally {
  await Promise.all([...children.keys()].map(stop));
  rmSync(scratch, { recursive: true, force: true });
}
