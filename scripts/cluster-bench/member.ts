/**
 * One member of the library's benchmark, in its own process. It answers each order of its parent
 * with a number.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { StateMachine } from '../../src/node/library/index.ts';
import { type Load, pairsOf, run } from './load.ts';

/** The built library, because `lockstep cluster` is measured as built, too. */
const { replicate, SortedMap }: typeof import('../../src/node/library/index.ts') = await import(
  new URL('../../dist/src/node/library/index.js', import.meta.url).href
);

/** What the parent passes as the only argument, in JSON. */
export interface Setup {
  readonly state: 'sorted' | 'plain';
  readonly name: string;
  readonly members: Readonly<Record<string, string>>;
  readonly data: string;
}

/** The answers are the number of keys, the commands per second, and the peak memory in bytes. */
export type Order =
  | { readonly type: 'fill' | 'rate'; readonly load: Load }
  | { readonly type: 'peak' };

type Pairs = readonly (readonly [key: string, value: string])[];

const { state, ...place }: Setup = JSON.parse(process.argv[2] ?? '');

/** @param group the number of keys in each command that fills the state */
async function serve<S>(
  machine: StateMachine<S, Pairs>,
  sizeOf: (state: S) => number,
  group: number,
): Promise<void> {
  const bootstrap = !existsSync(join(place.data, 'server.json'));
  const member = await replicate({ ...machine, ...place, bootstrap, timeout: 60_000 });
  const client = {
    put: (key: string, value: string) => member.submit([[key, value]]),
    get: () => member.read(() => undefined),
    close: () => {},
  };
  const obey = async (order: Order): Promise<number> => {
    if (order.type === 'peak') return 1024 * process.resourceUsage().maxRSS;
    if (order.type === 'rate') return (await run(order.load, async () => client, 1)).rate;
    for (const pairs of pairsOf(order.load, group)) await member.submit(pairs);
    return member.read(sizeOf);
  };
  await client.get();
  process.on('message', async (order: Order) => process.send?.(await obey(order)));
  process.send?.(0);
}

const initial = new SortedMap<string>();
const sorted: StateMachine<typeof initial, Pairs> = {
  initial,
  apply: (values, pairs) => ({
    state: pairs.reduce((map, [key, value]) => map.with(key, value), values),
  }),
};
const plain: StateMachine<Readonly<Record<string, string>>, Pairs> = {
  initial: {},
  apply: (values, pairs) => ({ state: { ...values, ...Object.fromEntries(pairs) } }),
};

process.on('disconnect', () => process.exit());
if (state === 'sorted') await serve(sorted, ({ size }) => size, 4000);
else await serve(plain, (values) => Object.keys(values).length, 20_000);
