/** Long traces of nodes that exchange messages. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { liveBinding, type World } from '../../../../conformance/runner/stateful/index.ts';
import { expectReplay } from '../../../../conformance/workflows/vitest/index.ts';
import { module, project } from '../stateful/support.ts';

const folder = project();

// A node counts while it is awake, and goes to sleep when a message has its round.
// The CHOOSE fails in a state without messages, which the replay must not blame on anyone.
folder.write(
  module(
    'Peers',
    `CONSTANT Node
VARIABLES count, isAwake, msgs
Init == count = [i \\in Node |-> 0] /\\ isAwake = [i \\in Node |-> TRUE] /\\ msgs = {}
Count(i) == /\\ isAwake[i] /\\ count' = [count EXCEPT ![i] = @ + 1] /\\ UNCHANGED isAwake
            /\\ count[i] > 2 => (CHOOSE m \\in msgs : m.to = i).to = i
            /\\ msgs' = msgs \\cup {[to |-> j, round |-> count[i] % 3] : j \\in Node \\ {i}}
Sleep(i) == /\\ [to |-> i, round |-> count[i] % 3] \\in msgs
            /\\ isAwake' = [isAwake EXCEPT ![i] = FALSE] /\\ UNCHANGED <<count, msgs>>
Wake(i) == ~isAwake[i] /\\ isAwake' = [isAwake EXCEPT ![i] = TRUE] /\\ UNCHANGED <<count, msgs>>
Next == \\E i \\in Node : Count(i) \\/ Sleep(i) \\/ Wake(i)`,
    'Node = {"a", "b"}',
  ),
);

/** In each lap, both nodes count, and then `a` gets its message twice and wakes up. */
function trace(laps: number): string {
  const states: string[] = [];
  const state = { count: { a: 0, b: 0 }, isAwake: { a: true, b: true }, msgs: [] as object[] };
  const take = (name?: string, node?: string): void => {
    const action = name && { name, parameters: [node] };
    const meta = { index: states.length, action };
    states.push(JSON.stringify({ '#meta': meta, ...state, msgs: { '#set': state.msgs } }));
  };
  take();
  for (let lap = 0; lap < laps; lap++) {
    for (const [node, to] of [['a', 'b'] as const, ['b', 'a'] as const]) {
      if (lap < 3) state.msgs.push({ to, round: lap });
      state.count[node] += 1;
      take('Count', node);
    }
    if (lap < 2) continue;
    state.isAwake.a = false;
    take('Sleep', 'a');
    take('Sleep', 'a');
    state.isAwake.a = true;
    take('Wake', 'a');
  }
  folder.write({ 'peers.itf.json': `{"vars":["count","isAwake","msgs"],"states":[${states}]}` });
  return join(folder.path, 'peers.itf.json');
}

type Peer = { readonly i: string; count: number; isAwake: boolean; refused: number };
type Call = { type: 'Count' | 'Wake'; i: string } | { type: 'Receive'; message: { round: number } };
type Bug =
  | 'counts in its sleep'
  | 'obeys a message of another round'
  | 'sends in its sleep'
  | 'counts after 30 refusals'
  | 'owes a step that it refuses';

/** The bug shows only in node `a`, and only at one count. */
function peers(bug?: Bug, at?: number) {
  const calls = { count: 0, alive: 0 };
  const has = (one: Bug, { count }: Peer, { node }: World): boolean =>
    bug === one && count === at && node === 'a';
  const binding = liveBinding<Peer, Call>({
    spec: 'Peers.tla',
    network: { nodes: 'Node', variable: 'msgs' },
    create(_, { node }) {
      calls.alive++;
      return { i: node, count: 0, isAwake: true, refused: 0 };
    },
    teardown: () => calls.alive--,
    actions: ({ i }) => (['Count', 'Wake'] as const).map((type) => ({ type, i })),
    handlers: {
      Count(peer, _, world) {
        calls.count++;
        const to = world.node === 'a' ? 'b' : 'a';
        if (!peer.isAwake && has('sends in its sleep', peer, world))
          world.send(to, { to, round: 7 });
        if (!peer.isAwake && has('owes a step that it refuses', peer, world))
          world.owes({ type: 'Wake', i: world.node });
        if (!peer.isAwake && bug === 'counts after 30 refusals' && ++peer.refused === 30)
          peer.count += 1;
        if (peer.isAwake || has('counts in its sleep', peer, world))
          world.send(to, { to, round: peer.count++ % 3 });
      },
      Wake(peer) {
        calls.count++;
        peer.isAwake = true;
      },
      Receive(peer, { message }, world) {
        calls.count++;
        const isOfRound = message.round === peer.count % 3;
        if (!isOfRound && !has('obeys a message of another round', peer, world)) return;
        // The right message would explain the step, so the bug is in its result.
        if (!isOfRound) peer.count += 1;
        peer.isAwake = false;
        world.took({ type: 'Sleep', i: world.node });
      },
    },
    accept: { unmatched: ['Receive.message'] },
    read: ({ count, isAwake }) => ({ count, isAwake }),
  });
  return {
    calls,
    replay: (laps: number) => expectReplay(binding, trace(laps), { root: folder.path }),
  };
}

test('makes at most 15 times the calls for ten times the steps, and tears every node down', async () => {
  const short = peers();
  const long = peers();
  // These traces have 194 and 1,939 steps.
  await short.replay(40);
  await long.replay(389);
  expect(long.calls.count).toBeLessThan(15 * short.calls.count);
  expect(long.calls.alive).toBe(0);
});

test.each(
  (
    [
      'counts in its sleep',
      'obeys a message of another round',
      'sends in its sleep',
      'owes a step that it refuses',
    ] as const
  ).flatMap((bug) => [4, 61, 79].map((at) => [bug, at] as const)),
)('finds a node that %s, only at the count %i', async (bug, at) => {
  // Node `a` reaches a count with step 4 * count - 7, and keeps it before the next four steps.
  const steps = [6, 5, 4, 3].map((less) => 4 * at - less);
  await expect(peers(bug, at).replay(80)).rejects.toThrow(
    new RegExp(`> (${steps.join('|')})  a: [^\\n]*<- the wrong step.*DIVERGENT`, 's'),
  );
});

test('reports a bug that only the disabled calls together have caused', async () => {
  await expect(peers('counts after 30 refusals').replay(80)).rejects.toThrow(
    /a: Count.* <- the wrong step.*DIVERGENT/s,
  );
});
