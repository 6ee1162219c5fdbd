/** One member of the library's benchmark, in its own process. It runs each load that its parent sends, and answers with the figures. */
import type { StateMachine } from '../../src/node/library/index.ts';
import { keyOf, type Load, run } from './load.ts';

/** The built library, because `lockstep cluster` is measured as built, too. */
const { replicate }: typeof import('../../src/node/library/index.ts') = await import(
  new URL('../../dist/src/node/library/index.js', import.meta.url).href
);

/** What the parent passes as the only argument, in JSON. The state begins with all keys, so that it is as large as it gets. */
export interface Setup extends Pick<Load, 'keys' | 'valueLength'> {
  readonly state: 'map' | 'tree' | 'nested' | 'flat';
  readonly name: string;
  readonly members: Readonly<Record<string, string>>;
  readonly data: string;
}

type Put = readonly [key: string, value: string];
type Values = Readonly<Record<string, string>>;

const { state, keys, valueLength, ...place }: Setup = JSON.parse(process.argv[2] ?? '');
const pairs = Array.from({ length: keys }, (_, n): Put => [keyOf(n), 'x'.repeat(valueLength)]);

function mapMachine(): StateMachine<Map<string, string>, Put> {
  return {
    initial: new Map(pairs),
    apply: (values, [key, value]) => ({ state: values.set(key, value) }),
    codec: { state: { encode: (values) => [...values], decode: (all: readonly Put[]) => new Map(all) } },
  };
}

interface Tree {
  readonly [digit: string]: Tree | string;
}

/** Each of the last four digits of a key chooses one of ten branches. */
function treeMachine(): StateMachine<Tree, Put> {
  const put = (tree: Tree | string | undefined, [key, value]: Put, level = 4): Tree => {
    const [branches, digit] = [typeof tree === 'object' ? tree : {}, `d${key.at(-level)}`];
    return { ...branches, [digit]: level === 1 ? value : put(branches[digit], [key, value], level - 1) };
  };
  return { initial: pairs.reduce<Tree>((tree, pair) => put(tree, pair), {}), apply: (tree, command) => ({ state: put(tree, command) }) };
}

/** The last two digits of a key choose one of 100 objects. */
function nestedMachine(): StateMachine<Readonly<Record<string, Values>>, Put> {
  const put = (parts: Readonly<Record<string, Values>>, [key, value]: Put): Readonly<Record<string, Values>> => {
    const part = `p${key.slice(-2)}`;
    return { ...parts, [part]: { ...parts[part], [key]: value } };
  };
  return { initial: pairs.reduce(put, {}), apply: (parts, command) => ({ state: put(parts, command) }) };
}

function flatMachine(): StateMachine<Values, Put> {
  return { initial: Object.fromEntries(pairs), apply: (values, [key, value]) => ({ state: { ...values, [key]: value } }) };
}

async function serve<S>(machine: StateMachine<S, Put>): Promise<void> {
  const member = await replicate({ ...machine, ...place, timeout: 60_000 });
  const client = {
    put: (key: string, value: string) => member.submit([key, value]),
    get: () => member.read(() => undefined),
    close: () => {},
  };
  await client.get();
  process.on('message', async (load: Load) => process.send?.(await run(load, async () => client, 1)));
  process.on('disconnect', () => process.exit());
  process.send?.('ready');
}

await {
  map: () => serve(mapMachine()),
  tree: () => serve(treeMachine()),
  nested: () => serve(nestedMachine()),
  flat: () => serve(flatMachine()),
}[state]();
