/** `SPEC` types a whole binding, so a renamed part of the specification shows at the right line. */
import { expect, onTestFinished, test } from 'vitest';
import { compiled } from '../../cli/compile.ts';
import { Folder } from '../../cli/support.ts';

const SPEC = String.raw`---- MODULE Shop ----
EXTENDS Integers, Sequences
CONSTANTS Client, Stock, Nil
VARIABLES holder, queue, paid, seen, slots, reply, history, msgs
vars == <<holder, queue, paid, seen, slots, reply, history, msgs>>
Init == /\ holder = Nil /\ queue = <<>> /\ paid = [c \in Client |-> 0] /\ seen = {} /\ msgs = {}
        /\ slots = [n \in 0 .. 1 |-> "free"] /\ reply = [ok |-> TRUE, n |-> 0] /\ history = 0
Enter(who) == /\ Len(queue) < Stock /\ queue' = Append(queue, [client |-> who, size |-> 1])
              /\ seen' = seen \cup {who} /\ holder' = who
              /\ UNCHANGED <<paid, slots, reply, history, msgs>>
Leave == \E gone \in seen : /\ seen' = seen \ {gone}
                            /\ UNCHANGED <<holder, queue, paid, slots, reply, history, msgs>>
Next == Leave \/ \E c \in Client : Enter(c)
====
`;
const CONFIG = 'CONSTANTS Client = {a, b} Stock = 2 Nil = Nil INIT Init NEXT Next';

/** A comment lists the names whose renaming must give an error in its line. */
const BINDING = `import { liveBinding, traceBinding } from 'lockstep-consensus/live';
import { SPEC, SPEC_WITH_CHOICES } from './types.ts';

interface Order { client: string; size: number }
class Shop {
  holder: string | undefined;
  queue: Order[] = [];
  paid = new Map<string, bigint>();
  seen = new Set<string>();
  slots = ['free', 'free'];
  stock: number;
  constructor(stock: number) { this.stock = stock; }
}

export const live = liveBinding(SPEC, {
  spec: 'Shop.tla',
  create: ({ Stock }) => new Shop(Stock), // Stock
  handlers: {
    Enter: (shop, { who }) => shop.seen.add(who), // Enter who
    Leave: async (shop) => shop.seen.clear(),
  },
  read: ({ holder, queue, paid, seen, slots }) => ({ holder, queue, paid, seen, slots, msgs: null, reply: { ok: true } }), // paid history reply msgs
  omit: ['history'], // history
  returns: { variable: 'reply.n', initial: 0 }, // reply
  source: { Enter: 'shop.ts', '*': 'shop.ts' }, // Enter
  deviations: ['Enter'], // Enter
  neverOverlap: [['Enter', 'Leave']], // Enter
  models: [{ name: 'walks', config: 'Shop.cfg', walks: { count: 1, depth: 9, rare: ['Enter'] } }], // Enter
});

export const choosing = liveBinding(SPEC_WITH_CHOICES, {
  spec: 'Shop.tla',
  create: async () => new Shop(1),
  actions: (shop) => [...shop.seen].map((gone) => ({ type: 'Leave', gone })), // gone
  handlers: {
    Enter() {}, // Enter
    Leave: (shop, { gone }) => shop.seen.delete(gone), // gone
  },
  read: async (shop) => ({ holder: null, queue: shop.queue.values(), seen: shop.paid.keys(), slots: new Map([[0, 'free']]), paid: { a: 1 } }), // paid history reply msgs
  omit: ['history', 'reply', 'msgs'], // history reply msgs
});

export const joining = liveBinding(SPEC, {
  spec: 'Shop.tla',
  relation: 'refines',
  create: () => ({ paid: new Map<string, number>() }),
  handlers: { Enter: (shop, { who }) => shop.paid.set(who, 1) }, // Enter who
  read: ({ paid }) => ({ paid }), // paid history reply msgs
  omit: ['holder', 'queue', 'seen', 'slots', 'reply', 'history', 'msgs'], // history reply msgs
});

export const nodes = liveBinding(SPEC, {
  spec: 'Shop.tla',
  network: { nodes: 'Client', variable: 'msgs' }, // Client msgs
  create: () => ({ paid: 0 }),
  handlers: { Receive: (node, { message }) => [node.paid, message] },
  read: ({ paid }) => ({ paid }), // paid history reply msgs
  omit: ['holder', 'queue', 'seen', 'slots', 'reply', 'history'], // history reply
});

export const traces = traceBinding(SPEC, {
  create: ({ Stock = 2, queue }) => new Shop(Stock - queue.length), // Stock
  actions: () => [{ type: 'Leave' }],
  actionOf: ({ holder }) => ({ type: 'Enter', who: holder }), // Enter who
  handlers: {
    Enter: (shop, { who }) => shop.seen.add(who), // Enter who
    Leave: (shop) => shop.seen.clear(),
  },
  read: ({ holder, paid, seen, slots }) => ({ holder, queue: [{ client: 'a' }], paid: [...paid], seen: [...seen], slots }), // paid history reply msgs
  omit: ['queue[*].size', 'reply', 'history', 'msgs'], // history reply msgs
});
`;

async function errorLines(binding: string, rename = (text: string) => text): Promise<number[]> {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({
    'Shop.tla': rename(SPEC),
    'Shop.cfg': rename(CONFIG),
    'binding.ts': binding,
    'package.json': '{"type":"module"}',
  });
  const generated = await folder.run(['codegen', 'Shop.tla', '--live', '--out', 'types.ts']);
  expect(generated).toMatchObject({ code: 0 });
  const { complaints } = compiled(folder.path);
  expect(complaints.filter((line) => !line.startsWith('binding.ts('))).toEqual([]);
  return [...new Set(complaints.map((line) => Number(/\((\d+),/.exec(line)?.[1])))];
}

test('a binding may return null, maps, sets, iterators and bigints', async () => {
  expect(await errorLines(BINDING)).toEqual([]);
});

test.each(['Enter', 'who', 'gone', 'Stock', 'Client', 'paid', 'history', 'reply', 'msgs'])(
  'renaming %s gives errors only in the lines that depend on it',
  async (name) => {
    const marked = BINDING.split('\n').flatMap((line, n) =>
      line.split('// ')[1]?.split(' ').includes(name) ? n + 1 : [],
    );
    const found = await errorLines(BINDING, (text) => text.replaceAll(name, `${name}2`));
    // The compiler may stop at the first error of a call.
    const calls = (lines: number[]) =>
      new Set(lines.map((n) => BINDING.split('\n').slice(0, n).join().split('export').length));
    expect(marked).toEqual(expect.arrayContaining(found));
    expect(calls(found)).toEqual(calls(marked));
  },
);

test.each([
  ['a string for a set', 'seen: [...seen]', "seen: 'ab'"],
  ['a number for a name', 'holder: null', 'holder: 1'],
  ['a misspelled field', 'interface Order { client', 'interface Order { clients'],
  ['a variable that is not listed in omit', "  omit: ['history'], // history\n", ''],
  ['a missing handler without the relation refines', "  relation: 'refines',\n", ''],
  ['choices without actions', /.*actions: \(shop\).*\n/, ''],
])('%s does not compile', async (_, old, wrong) => {
  expect(await errorLines(BINDING.replace(old, wrong))).not.toEqual([]);
});
