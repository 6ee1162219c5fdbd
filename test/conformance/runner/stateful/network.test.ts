import { expect, test } from 'vitest';
import {
  type LiveOptions,
  liveBinding,
  type World,
} from '../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { check, module, project } from './support.ts';

const folder = project();

type Bug = 'votes twice' | 'answers once' | 'answers the wrong node' | 'hides a step' | undefined;

interface Voter {
  vote: string | null;
  readonly nodes: readonly string[];
}

function ballot(bug?: Bug) {
  const options: LiveOptions = {
    spec: 'Ballot.tla',
    network: { nodes: 'Node', variable: 'msgs' },
    deviations: ['Answer'],
    accept: { skippable: ['Ask'] },
  };
  return {
    ...options,
    create: ({ Node = [] }: Record<string, string[]>): Voter => ({ vote: null, nodes: Node }),
    actions: () => [{ type: 'Ask' }],
    read: ({ vote }: Voter) => ({ vote }),
    handlers: {
      Ask(s: Voter, _: unknown, { node: i, send, took }: World) {
        if (s.vote !== null) return took();
        s.vote = i;
        for (const to of s.nodes) if (to !== i) send(to, { type: 'ask', from: i, to });
        return took({ type: 'Ask', i });
      },
      Receive(s: Voter, action: unknown, { node: i, send, took, owes }: World) {
        const { type, from: j } = (action as { message: { type: string; from: string } }).message;
        if (type !== 'ask') return took();
        owes({ type: 'Answer', i, j });
        if (
          (s.vote !== null && s.vote !== j && bug !== 'votes twice') ||
          (s.vote === j && bug === 'answers once')
        )
          return took();
        s.vote = j;
        const to = bug === 'answers the wrong node' ? i : j;
        send(to, { type: 'yes', from: i, to });
        return bug === 'hides a step' ? took() : took({ type: 'Answer', i, j });
      },
    },
  };
}

test('a node that forgets its vote after 60 calls fails, although its key leaves out that count', async () => {
  const { create, handlers, ...options } = ballot();
  type Worn = Voter & { calls: number };
  const { divergence } = await check(folder, {
    ...options,
    create: (constants): Worn => ({ ...create(constants), calls: 0 }),
    handlers: {
      ...handlers,
      Ask(s: Worn, action: unknown, world: World) {
        if (++s.calls === 60) s.vote = null;
        handlers.Ask(s, action, world);
      },
    },
    key: ({ vote }) => [vote],
  });
  expect(divergence?.path).toHaveLength(59);
});

test('checking correct voting code over a simulated network visits as many states as model checking its specification does', async () => {
  const { claim, result } = await check(folder, ballot());
  const { distinct } = JSON.parse(
    (await folder.run(['check', 'Ballot.tla', '--json', '--no-deadlock'])).out,
  );
  expect(result).toMatchObject({ complete: true, states: distinct });
  expect(claim).toMatch(
    /^REFINES Checked every .* no required step is skipped.* Variables: vote, msgs. Deviations: Answer \d+\./,
  );
});

test('a reported step that the node ignores is a gap, even if its handler requires another step', async () => {
  const binding = ballot();
  const { gaps } = await check(folder, {
    ...binding,
    handlers: {
      ...binding.handlers,
      Receive(s, action, world) {
        const owes = () => world.owes({ type: 'Ask', i: world.node });
        if (world.node === 'n1') return world.took({ type: 'Answer', i: 'n1' });
        return binding.handlers.Receive(s, action, { ...world, owes: s.vote ? owes : () => {} });
      },
    },
  });
  expect(gaps).toEqual(['skippable Ask', 'skippable Answer']);
});

test('random walks over a network find a node that votes twice', async () => {
  const binding = liveBinding(ballot('votes twice'));
  await expect(expectLockstep(binding, { root: folder.path, walks: 5, seed: 1 })).rejects.toThrow(
    'vote[i] \\in {Nil, j}',
  );
});

test.each<[Bug, string]>([
  ['votes twice', 'guard is false:\n  Ballot.tla:9: vote[i] \\in {Nil, j}'],
  // The first answer is still in the network, so only the required step shows that the second is
  // missing.
  ['answers once', 'The code must take Answer(n2, n1) after n2: Receive('],
  ['answers the wrong node', 'the specification can take it, but reaches another state'],
  ['hides a step', 'is bound to no step of the specification, but changes its variables'],
])(
  'a buggy node on a simulated network is reported as a divergence (the node %s)',
  async (bug, text) => {
    const { details, paths } = await check(folder, ballot(bug));
    expect(details).toContain(text);
    expect(paths).toHaveLength(1);
    expect(paths?.[0].steps.at(-1)).toMatchObject({ action: { type: 'Receive' }, wrong: true });
  },
);

test('test cases exported from a simulated network list the messages that a node must send in each step', async () => {
  const { paths = [] } = await check(folder, ballot());
  expect(new Set(paths.map(({ node }) => node))).toEqual(new Set(['n1', 'n2', 'n3']));
  expect(paths.flatMap(({ steps }) => steps)).toContainEqual({
    action: { type: 'Receive', message: { type: 'ask', from: 'n1', to: 'n2' } },
    changes: { vote: 'n1' },
    sent: { '#set': [{ type: 'yes', from: 'n2', to: 'n1' }] },
  });
});

test('a node that votes twice fails the check even if its code never says which TLA+ action it performs', async () => {
  const silent = (bug: Bug) => {
    const binding = ballot(bug);
    const { Ask, Receive } = binding.handlers;
    const muted = (world: World): World => ({ ...world, took() {}, owes() {} });
    return check(folder, {
      ...binding,
      handlers: {
        Ask: (s, a, world) => Ask(s, a, muted(world)),
        Receive: (s, a, world) => Receive(s, a, muted(world)),
      },
      actions: (s) => (s.vote ? [] : [{ type: 'Ask' }]),
    });
  };
  expect(await silent(undefined)).toMatchObject({
    verdict: 'incomplete',
    gaps: ['unmatched Receive.message', 'skippable Receive'],
  });
  expect((await silent('votes twice')).verdict).toBe('divergent');
});

const asking = (Ask: (s: Voter, world: World) => unknown): object => ({
  handlers: { ...ballot().handlers, Ask: (s: Voter, _: unknown, world: World) => Ask(s, world) },
});

test.each<[object, string]>([
  [
    { network: { nodes: 'Node', variable: 'msg' } },
    '`network.variable` is msg, which is not a variable of the specification; did you mean msgs?',
  ],
  [{ read: () => ({ vote: null, msgs: [] }) }, '`read` must not return msgs'],
  [asking((_, world) => world.send('n4', 0)), 'to "n4", but the nodes are n1, n2, n3'],
  [
    asking((s, world) => [Object.assign(s, { vote: 'n1' }), world.took({ type: 'Aks' })]),
    'did you mean Ask?',
  ],
  [
    asking((s, world) => [Object.assign(s, { vote: 'n1' }), world.took({ type: 'Ask', n: 1 })]),
    'unknown parameter n',
  ],
])(
  'a mistake in the setup of a simulated network, such as a misspelled variable, throws an error that names it (case %#)',
  async (more, message) => {
    await expect(check(folder, { ...ballot(), ...more })).rejects.toThrow(message);
  },
);

test("a node's variable may be a negative number", async () => {
  folder.write(
    module(
      'Signs',
      `CONSTANT Node
VARIABLES x, msgs
Init == x = [i \\in Node |-> -1] /\\ msgs = {}
Lower(i) == x[i] = -1 /\\ x' = [x EXCEPT ![i] = -2] /\\ UNCHANGED msgs
Next == \\E i \\in Node : Lower(i)`,
      'Node = {n1, n2}',
    ),
  );
  const { verdict } = await check(folder, {
    spec: 'Signs.tla',
    network: { nodes: 'Node', variable: 'msgs' },
    create: () => ({ x: -1 }),
    handlers: { Lower: (s) => void Object.assign(s, { x: -2 }) },
    read: (s) => s,
  });
  expect(verdict).toBe('identical');
});
