/** lockstep_raft.py: first its side of the JSON lines, and then a whole Raft in the kit. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type RaftOptions, raftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';
import { type Edits, reportOf } from './planted.ts';

beforeEach((ctx) => {
  realToolchain(ctx, 'python');
  vi.stubEnv(
    'PYTHONPATH',
    fileURLToPath(new URL('../../../../conformance/runner/adapters/python', import.meta.url)),
  );
  vi.stubEnv('PYTHONDONTWRITEBYTECODE', '1');
});

function script(text: string): string {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({ 'adapter.py': text });
  return `${folder.path}/adapter.py`;
}

/**
 * Starts a node whose hooks are the functions in `code`. The node is its world `w`, and it shows
 * the list `seen`.
 */
async function probe(code: string) {
  const file = script(`
from time import monotonic
import asyncio, concurrent.futures, gc, random, socket, threading, time, uuid
from lockstep_raft import RaftAdapter
seen = []
async def main(w): pass
def create(w):
  seen.clear()
  w.task = asyncio.create_task(main(w))
  return w
restart = lambda old, w: w
deliver = submit = lambda *_: None
read = lambda w: {"seen": seen}
async def fail(): raise KeyError("planted")
${code.replace(/^ {4}/gm, '')}
RaftAdapter(**{name: value for name, value in globals().items() if name in RaftAdapter.__annotations__}).serve()`);
  const child = spawn('python3', [file], { stdio: ['pipe', 'pipe', 'ignore'] });
  onTestFinished(() => void child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  async function ask(request: object) {
    child.stdin.write(`${JSON.stringify(request)}\n`);
    await lines.next();
    const {
      variables,
      sent = [],
      error,
      bindingError,
    } = JSON.parse((await lines.next()).value).kept ?? {};
    return { seen: variables?.seen, ...variables?.kit, sent, error, bindingError };
  }
  await ask({ lockstep: 1, constants: { peers: [] } });
  const create = (node = 'n1') => ask({ node, create: { peers: ['n2'] } });
  const step = (type: string, fields: object = {}) =>
    ask({ node: 'n1', step: { type, from: 'n2', command: 'c1', ...fields } });
  return { first: await create(), create, step };
}

it('one Tick polls until the state changes, and Wait takes 10 ms', async () => {
  const { first, step } = await probe(`
    async def main(w):
      start, wall = monotonic(), time.time()
      while monotonic() < start + 5: await asyncio.sleep(0.01)
      seen.append(round(time.time() - wall))
      await asyncio.sleep(0.015)
      seen.append("later")
      while True: await asyncio.sleep(1)`);
  expect(first).toMatchObject({ supports: ['overlap', 'clock', 'time'], due: true });
  expect(await step('Tick')).toMatchObject({ seen: [5], due: false });
  expect(await step('Wait')).toMatchObject({ seen: [5], due: true });
  expect(await step('Wait')).toMatchObject({ seen: [5, 'later'], due: false });
  expect(await step('Tick')).toMatchObject({ seen: [5, 'later'] });
});

it('`after` fires the timers before the input, and `next` is the time until the next timer', async () => {
  const { first, step } = await probe(`
    submit = lambda w, command: seen.append(command)
    async def main(w):
      await asyncio.sleep(0.1)
      seen.append("timer")`);
  expect(first.next).toBe(100);
  expect(await step('Wait', { after: 99 })).toMatchObject({ seen: [], next: 1 });
  expect(await step('Wait', { after: 0 })).toMatchObject({ seen: [], next: 1 });
  const { seen, next } = await step('Submit', { after: 1 });
  expect([seen, next]).toEqual([['timer', 'c1'], undefined]);
});

it.for([
  ['w.send("n2", ["vote", lambda: 0])', "cannot pickle and send the message ['vote', "],
  ['await w.call("n9", "vote")', "'vote' to 'n9': ValueError: the nodes are n1, n2"],
  ['w.send("n2", Unreadable())', 'cannot unpickle the message <__main__.Unreadable'],
  ['w.disk.set("log", lambda: 0)', "cannot pickle the stored value 'log'"],
  ['w.disk.set("log", Unreadable()); w.disk.get("log")', "cannot unpickle the stored value 'log'"],
])('the binding fails, although the node catches the exception, at: %s', async ([line, error]) => {
  const { step } = await probe(`
    class Unreadable:
      def __reduce__(self): return int, ("no number",)
    async def submit(w, command):
      try: ${line}
      except Exception: pass`);
  const { bindingError, sent } = await step('Submit');
  expect(bindingError ?? (await step('Deliver', sent[0])).bindingError).toContain(error);
});

it('random numbers, times and the order of sets repeat in every schedule and process', async () => {
  const code = `
    async def note(i): seen.append(i); return i
    async def main(w):
      seen.extend([random.random(), random.Random().random(), str(uuid.uuid4()), time.time(), str(hash("a"))])
      for task in asyncio.as_completed(map(note, range(20))): await task
      done, _ = await asyncio.wait([asyncio.create_task(note(i)) for i in range(20)])
      seen.extend(task.result() for task in done)`;
  const { first, create } = await probe(code);
  expect(first.seen).toHaveLength(65);
  expect((await create('n2')).seen[0]).not.toBe(first.seen[0]);
  expect(await create()).toEqual(first);
  expect((await probe(code)).first).toEqual(first);
});

it('a call gets one reply or times out, and ignores a reply from before a restart', async () => {
  const { step } = await probe(`
    deliver = lambda w, message, sender: (message, sender)
    async def submit(w, command):
      try: seen.append(await w.call("n2", command))
      except asyncio.TimeoutError: seen.append("timeout")`);
  const [reply] = (await step('Deliver', (await step('Submit')).sent[0])).sent;
  await step('Deliver', reply);
  expect(await step('Deliver', reply)).toMatchObject({ seen: [['c1', 'n2']], answers: [] });
  await step('Restart');
  await step('Submit');
  await step('Deliver', reply);
  expect((await step('Tick')).seen).toEqual([['c1', 'n2'], 'timeout']);
});

it('a crash keeps only the writes that a finished sync covers', async () => {
  const { step, create } = await probe(`
    read = lambda w: {"seen": [w.disk.get(key) for key in w.disk.keys()]}
    compact = lambda w: w.disk.delete("a")
    async def submit(w, command):
      w.disk.set(command, command)
      await w.pause()
      await w.disk.sync()`);
  expect(await step('Submit', { command: 'a', pause: 2 })).toMatchObject({ pauses: 2, paused: 1 });
  expect(await step('Submit', { command: 'b', pause: 1 })).toMatchObject({ pauses: 1, paused: 2 });
  expect(await step('Resume')).toMatchObject({ seen: ['a', 'b'], pauses: 0, paused: 1 });
  expect(await step('Restart')).toMatchObject({ seen: ['a'], paused: 0 });
  await step('Submit', { command: 'c', pause: 2 });
  await step('Submit', { command: 'd' });
  await step('Resume');
  expect((await step('Compact')).seen).toEqual(['c', 'd']);
  expect((await step('Restart')).seen).toEqual(['a', 'c', 'd']);
  expect((await create()).seen).toEqual([]);
});

it('a crashed task never runs again, even if it catches everything', async () => {
  const { step, create } = await probe(`
    def compact(w): w.task = None; gc.collect()
    async def main(w):
      gc.collect()
      while True:
        try: await asyncio.sleep(1)
        except: pass
        seen.append("alive"); w.send("n2", "alive")`);
  for (const type of ['Restart', 'Compact', 'Tick'])
    expect(await step(type)).toMatchObject({ seen: [], sent: [] });
  expect(await create()).toMatchObject({ seen: [], sent: [] });
});

it('jobs of an executor pause and stay in order, and a read may block meanwhile', async () => {
  const { step } = await probe(`
    pool, lock = concurrent.futures.ThreadPoolExecutor(1), asyncio.Lock()
    submit = lambda w, command: asyncio.get_event_loop().run_in_executor(pool, seen.append, command)
    async def compact(w):
      async with lock: await asyncio.to_thread(seen.clear)
    async def read(w):
      await w.pause()
      async with lock: return {"seen": seen}`);
  await step('Submit', { pause: 1 });
  expect(await step('Submit', { command: 'c2', pause: 1 })).toMatchObject({
    seen: [],
    pauses: 0,
    paused: 1,
  });
  expect((await step('Resume')).seen).toEqual(['c1', 'c2']);
  expect(await step('Compact', { pause: 1 })).toMatchObject({ seen: undefined, paused: 1 });
  expect((await step('Resume')).seen).toEqual([]);
});

it('an overlapping handler starts with the next step, unless the node restarts', async () => {
  const { first, step } = await probe(`
    async def main(w): w.send("n2", None)
    async def deliver(w, message, sender):
      seen.append(sender); await w.pause(); seen.append(sender)`);
  const overlapping = { ...first.sent[0], from: 'n3', overlaps: true };
  await step('Deliver', overlapping);
  await step('Restart');
  expect((await step('Deliver', overlapping)).seen).toEqual([]);
  expect((await step('Deliver', first.sent[0])).seen).toEqual(['n3', 'n2', 'n3', 'n2']);
});

it('the optional hooks get their arguments, and may answer or refuse', async () => {
  const { first, step, create } = await probe(`
    acknowledges, ended = True, []
    submit = lambda w, command: {"c1": None, "c2": False, "c3": asyncio.Future()}[command]
    async def query(w): return len(ended)
    teardown = ended.append
    tick = transfer = reconfigure = lambda w, *arguments: seen.append(arguments)
    compact = lambda w: fail()`);
  expect(first.supports).toEqual([
    'acknowledges',
    'query',
    'transfer',
    'compact',
    'reconfigure',
    'overlap',
  ]);
  expect((await step('Submit')).answers).toEqual([{ id: 'c1' }]);
  for (const command of ['c2', 'c3', 'c4'])
    expect((await step('Submit', { command })).answers).toEqual([]);
  await step('Tick');
  await step('Transfer', { to: 'n2' });
  await step('Reconfigure', { change: 'add', member: 'n2', members: ['n1', 'n2'] });
  expect((await step('Compact')).seen).toEqual([[], ['n2'], ['add', 'n2', ['n1', 'n2']]]);
  await create();
  expect((await step('Query', { id: 'r1' })).answers).toEqual([{ id: 'r1', value: 1 }]);
});

it.for([
  ['w.kept = asyncio.create_task(fail())', 'KeyError'],
  ['await asyncio.wait([asyncio.create_task(fail())])', 'KeyError'],
  ['asyncio.get_running_loop().call_soon(lambda: 1 / 0)', 'ZeroDivisionError'],
  ['w.misspelled()', 'AttributeError'],
  ['while True: await asyncio.sleep(0)', 'never becomes idle'],
  ['threading.Thread().start()', 'uses a thread'],
  ['await asyncio.start_server(print, "127.0.0.1", 0)', 'uses a real socket'],
  ['socket.socket().bind(("127.0.0.1", 0))', 'uses a real socket'],
])('the step fails at: %s', async ([line, error]) => {
  const { step } = await probe(`async def submit(w, command):\n  ${line}`);
  expect((await step('Submit')).error).toContain(error);
});

it('an exception that gather returns later, or an abandoned call, is no failure, but a task that dies of a timeout is', async () => {
  const { step } = await probe(`
    async def main(w):
      asyncio.create_task(w.call("n2", 1))
      async def ask(): await w.call("n2", 2)
      await asyncio.wait([asyncio.create_task(ask())], timeout=0)
      seen.extend(map(repr, await asyncio.gather(fail(), asyncio.sleep(2), return_exceptions=True)))
      await asyncio.sleep(1)
      await ask()`);
  expect((await step('Tick')).seen).toEqual(["KeyError('planted')", 'None']);
  expect((await step('Tick')).sent).toHaveLength(1);
  expect((await step('Tick')).error).toContain('the call from n1 to n2 got no reply');
});

function search(edits: Edits, options: RaftOptions) {
  let text = readFileSync(new URL('python/async_raft.py', import.meta.url), 'utf8');
  for (const [old, now] of Object.entries(edits)) {
    expect(text.split(old)).toHaveLength(2);
    text = text.replace(old, now);
  }
  return reportOf(
    raftBinding({
      command: ['python3', script(text)],
      level: 'steps',
      nodes: [3],
      ...options,
    }),
  );
}

it('a correct asyncio Raft passes, with the same steps each time', async () => {
  const { rules, result } = await search({}, { runs: 5 });
  const { states, transitions } = result;
  expect(rules).toEqual([]);
  expect(transitions).toBeGreaterThan(250);
  expect(await search({}, { runs: 5 })).toMatchObject({ rules, result: { states, transitions } });
});

const VOTE_RACE = {
  'async with self.lock:  # one request at a time': 'if True:',
  'self.vote = sender': 'await self.world.pause(); self.vote = sender',
};

it('an exception that needs an overlap fails unless the binding sets `overlaps: false`', async () => {
  const lock = 'async with self.lock:  # one request at a time';
  const edits = {
    [lock]: `assert not self.lock.locked()\n        ${lock}\n            await asyncio.sleep(0)`,
    'await self.world.disk.sync()': 'pass',
  };
  const options = { runs: 12, restarts: false };
  expect((await search(edits, { ...options, overlaps: false })).rules).toEqual([]);
  expect((await search(edits, options)).rules).toEqual(['NoExceptions']);
});

it.for<[string, Edits, string, string]>([
  [
    'a vote that is checked before an await and set after it',
    VOTE_RACE,
    'ElectionSafety',
    'timer n1; timer n3; deliver n1>n2 1 pause 2; deliver n3>n2 1; resume n2; deliver n2>n1 1; deliver n2>n3 1',
  ],
  [
    'a reply before the sync',
    { 'await self.save()  # before the reply': 'asyncio.create_task(self.save())' },
    'LeaderCompleteness',
    `timer n1; deliver n1>n2 1; deliver n2>n1 1; submit n1; deliver n1>n2 3 pause 1; restart n2; deliver n2>n1 2
     timer n2; deliver n2>n3 1; deliver n3>n2 1`,
  ],
])(
  'the kit reports %s, in a schedule that the correct Raft passes',
  async ([, edits, rule, steps]) => {
    const options = { runs: 0, schedules: [`nodes 3; ${steps}`] };
    expect((await search(edits, options)).rules).toContain(rule);
    expect((await search({}, options)).rules).toEqual([]);
  },
);
