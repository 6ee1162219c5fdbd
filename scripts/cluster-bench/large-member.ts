/**
 * One member of `bench-large-state`, in its own process. It answers each order of its parent with a
 * report.
 */

import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Member, MemberOptions, StateMachine } from '../../src/node/library/index.ts';

const { replicate }: typeof import('../../src/node/library/index.ts') = await import(
  new URL('../../dist/src/node/library/index.js', import.meta.url).href
);

/** What the parent passes as the only argument, in JSON. */
export interface Setup
  extends Pick<MemberOptions, 'name' | 'members' | 'address' | 'data' | 'protocol'> {
  readonly state: 'json' | 'map';
  /** The length of each record's text. */
  readonly length: number;
}

export type Order =
  | { readonly type: 'fill'; readonly records: number }
  | { readonly type: 'add'; readonly name: string; readonly address: string }
  | { readonly type: 'read' | 'keepWriting' | 'stopWriting' | 'report' | 'digest' };

/** Times are in milliseconds, and cover the period since the last report. */
export interface Report {
  readonly longestPause: number;
  /**
   * The most CPU time that the main thread used in one pause, which other programs hardly affect.
   * It is 0 except on Linux.
   */
  readonly longestWork: number;
  readonly longestWrite: number;
  readonly megabytes: number;
  readonly digest?: string;
}

type Item = { readonly id: number; readonly text: string };
/** A command replaces one page of records. */
type Put = readonly [page: number, items: readonly Item[]];
const PAGE = 250;
const SCHEDULER = '/proc/thread-self/schedstat';

const pages: StateMachine<readonly (readonly Item[])[], Put> = {
  initial: [],
  apply: (all, [page, items]) => ({ state: all.toSpliced(page, 1, items) }),
};

const map: StateMachine<Map<string, string>, Put> = {
  initial: new Map(),
  apply: (texts, [, items]) => ({
    state: items.reduce((all, { id, text }) => all.set(`key:${id}`, text), texts),
  }),
  codec: {
    state: { encode: (texts) => [...texts], decode: (pairs: [string, string][]) => new Map(pairs) },
  },
};

const cpuTime = existsSync(SCHEDULER)
  ? () => Number.parseInt(readFileSync(SCHEDULER, 'utf8'), 10) / 1e6
  : () => 0;
let longest = { longestPause: 0, longestWork: 0, longestWrite: 0 };
let last = { time: performance.now(), cpu: cpuTime() };
setInterval(() => {
  const now = { time: performance.now(), cpu: cpuTime() };
  longest.longestPause = Math.max(longest.longestPause, now.time - last.time);
  longest.longestWork = Math.max(longest.longestWork, now.cpu - last.cpu);
  last = now;
}, 5);

const { state, length, ...place }: Setup = JSON.parse(process.argv[2] ?? '');
const options = {
  ...place,
  bootstrap: !existsSync(join(place.data, 'server.json')),
  timeout: 300_000,
};
const member: Pick<Member<Iterable<unknown>, Put>, 'submit' | 'read' | 'addMember'> = state ===
'map'
  ? await replicate({ ...map, ...options })
  : await replicate({ ...pages, ...options });
let isWriting = false;
let writing = Promise.resolve();

async function put(page: number): Promise<void> {
  const text = randomBytes(PAGE * length).toString('base64');
  const items = Array.from({ length: PAGE }, (_, n) => ({
    id: page * PAGE + n,
    text: text.slice(n * length, (n + 1) * length),
  }));
  const began = performance.now();
  await member.submit([page, items]);
  longest.longestWrite = Math.max(longest.longestWrite, performance.now() - began);
}

async function keepWriting(): Promise<void> {
  for (isWriting = true; isWriting; await sleep(100)) await put(0);
}

function digest(all: Iterable<unknown>): string {
  const hash = createHash('sha256');
  for (const part of all) hash.update(JSON.stringify(part));
  return hash.digest('hex');
}

async function obey(order: Order): Promise<Partial<Report>> {
  if (order.type === 'fill')
    for (let page = 0; page * PAGE < order.records; page++) await put(page);
  if (order.type === 'add') await member.addMember(order.name, order.address);
  if (order.type === 'read') await member.read(() => 0);
  if (order.type === 'keepWriting') writing = keepWriting();
  if (order.type === 'stopWriting') {
    isWriting = false;
    await writing;
  }
  if (order.type === 'digest') return { digest: await member.read(digest) };
  if (order.type !== 'report') return {};
  const report = { ...longest, megabytes: process.resourceUsage().maxRSS / 1024 };
  longest = { longestPause: 0, longestWork: 0, longestWrite: 0 };
  return report;
}

process.on('message', async (order: Order) => process.send?.(await obey(order)));
process.on('disconnect', () => process.exit());
process.send?.({});
