/** The mutants of classes, and of other code that changes objects in place. */
import { expect, it } from 'vitest';
import { SWITCH, schemataOf } from '../../../../conformance/mutation/code/schemata.ts';
import { Shadows } from '../../../../conformance/mutation/code/shadows.ts';
import { loadCompiler, transpile } from '../../../../conformance/mutation/code/sources.ts';
import { mutantsOf } from './mutants-of.ts';

const ts = loadCompiler();

/** It has no semicolons, and it keeps state in a WeakMap. The schemata must break neither. */
const QUEUE = `const owners = new WeakMap()
class Queue extends Object {
  static made = 0
  items: number[] = []
  counts = [0, 0, 0]
  #next = 0
  constructor(private readonly limit: number) {
    super()
    owners.set(this, 'me')
  }
  static count() { Queue.made++ }
  get isFull() { return this.items.length >= this.limit }
  set first(item: number) { this.items[0] = item }
  #take() { return this.#next++ }
  clear = () => (this.items = [])
  async add() {
    if (this.isFull) { return }
    console.assert(true)
    const item = this.#take()
    this.counts[item]++
    await this.items.push(item)
  }
  async fill() {
    for (;;) {
      if (this.isFull) return
      await this.add()
    }
  }
}`;

const mutants = mutantsOf(ts, 'queue.ts', QUEUE, false);

it('mutation testing generates mutants in constructors, accessors, arrow fields and all kinds of methods', () => {
  expect(mutants.map(({ title }) => title)).toEqual([
    "Queue.constructor: owners.set(this, 'me') becomes nothing",
    'Queue.count: Queue.made++ becomes nothing',
    'Queue.isFull: this.items.length >= this.limit becomes this.items.length > this.limit',
    'Queue.first: this.items[0] = item becomes nothing',
    'Queue.first: this.items[0] = item becomes this.items[0 + 1] = item',
    'Queue.#take: this.#next++ becomes (this.#next)',
    'Queue.clear: this.items = [] becomes ([])',
    'Queue.add: this.isFull becomes false',
    'Queue.add: this.isFull becomes true',
    'Queue.add: this.counts[item]++ becomes nothing',
    'Queue.add: this.counts[item]++ becomes this.counts[item + 1]++',
    'Queue.add: await this.items.push(item) becomes nothing',
    'Queue.fill: if (this.isFull) return becomes nothing',
    'Queue.fill: this.isFull becomes !(this.isFull)',
    'Queue.fill: await this.add() becomes nothing',
  ]);
});

it('when all mutants of a class are compiled into one copy behind a runtime switch, each mutant takes effect once it is switched on', async () => {
  const { copy, sites, ofMemory } = schemataOf(
    ts,
    { texts: new Map([['queue.ts', QUEUE]]) },
    mutants,
    false,
  );
  const { switch: state } = new Shadows({ sites, ofMemory, alive: [] });
  const use = `return async () => {
    const queue = new Queue(2);
    Queue.made = 0; Queue.count(); await queue.fill(); await queue.add();
    const full = [...queue.items];
    queue.clear(); queue.first = 7;
    return JSON.stringify([owners.get(queue), Queue.made, full, queue.items, queue.counts]);
  };`;
  const run: () => Promise<string> = new Function(
    SWITCH,
    `${transpile(ts, 'queue.ts', copy.replace)}\n${use}`,
  )(state);
  const original = await run();
  expect(original).toBe('["me",1,[0,1],[7],[1,1,0]]');
  const results: string[] = [];
  for (const mutant of mutants.keys()) {
    Object.assign(state, { on: mutant, turns: 0 });
    results.push(await run().catch(String));
  }
  expect(results).not.toContain(original);
  expect(results.at(-1)).toBe('Error: this never ends');
});

it('mutation testing generates mutants in a JavaScript file', () => {
  const code =
    "export function ask(s, { send }) { send(s.to, { type: 'ask', from: s.id.toString() }); }";
  expect(mutantsOf(ts, 'ask.mjs', code, false).map(({ after }) => after)).toEqual(['undefined']);
});

it('instrumenting code for mutation testing does not break its destructuring assignments or optional chains', () => {
  const code = `function f(o: number[], list?: number[]) {
    let x = 0;
    [x = 1] = [];
    ({ a: o[x] } = { a: 5 });
    o[x]!++;
    return [o, list?.slice(0, 2).length, x+-x];
  }`;
  const { copy, sites } = schemataOf(
    ts,
    { texts: new Map([['f.ts', code]]) },
    mutantsOf(ts, 'f.ts', code, false),
    false,
  );
  const run = new Function(SWITCH, `${transpile(ts, 'f.ts', copy.replace)}\nreturn f([0, 0]);`);
  expect(run(new Shadows({ sites, ofMemory: [], alive: [] }).switch)).toEqual([
    [0, 6],
    undefined,
    0,
  ]);
});
