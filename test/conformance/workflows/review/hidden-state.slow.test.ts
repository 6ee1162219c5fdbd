/** Reviews edits that the specification allows, and that no single state's variables show. */
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { nodeArgs } from '../../../../conformance/support/threads.ts';
import { Dial, type Edit, reviewArgs } from './support.ts';

const SPEC = String.raw`---- MODULE Cache ----
EXTENDS Naturals, FiniteSets
VARIABLE held
Init == held = {}
Add(k) == /\ k \notin held
          /\ IF Cardinality(held) < 2 THEN held' = held \cup {k}
             ELSE \E old \in held : held' = (held \ {old}) \cup {k}
Drop == \E victim \in held : held' = held \ {victim}
Adding == \E k \in 1 .. 3 : Add(k)
Full == held = 1 .. 3
Small == Cardinality(held) < 3
====`;

const LIVE = `import { liveBinding } from 'lockstep-consensus/live';
export const cache = liveBinding({
  spec: 'Cache.tla',
  relation: 'refines',
  create: () => ({ keys: [] }),
  handlers: {
    Add({ keys }, { k }) {
      if (keys.includes(k)) return;
      if (keys.length === 2) keys.shift();
      keys.push(k);
    },
  },
  read: ({ keys }) => ({ held: new Set(keys) }),
});`;

const PURE = `import { anyBinding } from 'lockstep-consensus/conformance';
export const cache = anyBinding({
  protocol: 'cache',
  accept: { unmatched: ['Drop'] },
  spec: 'Cache.tla',
  models: [{ name: 'one', config: 'Cache.cfg', size: 'default' }],
  wide: {
    models: [{ name: 'wide', config: 'Cache.cfg', generated: 3 }],
    states: ({ drawn }) => drawn(() => [1, 2]),
  },
  code: () => ({
    init: () => [[1, 2, 3]],
    actions: (s) => s.map((_, at) => ({ type: 'Drop', at, from: 0 })),
    next: (s, { at }) => (at < 0 ? undefined : s.toSpliced(at, 1)),
  }),
  refinement: (t) => ({
    variables: { held: (s) => t.set(s.map(t.int)) },
    actions: { Drop: () => [{ name: 'Drop', parameters: [] }] },
    properties: { Short: (_, to) => to.length < 4 },
    strangers: (s) => [{ in: s, action: { type: 'Drop', at: -1 } }],
  }),
});`;

const cache = (binding: string, config: string) =>
  new Dial({
    'Cache.tla': SPEC,
    'Cache.cfg': `${config} CHECK_DEADLOCK FALSE`,
    'binding.js': binding,
  });
const inCode = (before: string, after: string): Edit => ['binding.js', before, after];
const review = async (project: Dial, ...more: string[]) =>
  (await project.run(reviewArgs('HEAD', ...more))).out;

const EXHAUSTIVE =
  /^UNCHANGED +No (reachable transition changed|change: 1 model checked exhaustively)/m;

describe('a cache that may evict any key', () => {
  const live = () => cache(LIVE, 'INIT Init NEXT Adding INVARIANT Small');
  const newestFirst = [inCode('shift', 'pop'), inCode('push', 'unshift')];

  test('changes if it evicts the newest key instead of the oldest', async () => {
    const out = await review(live().commit().edit(inCode('shift', 'pop')));
    expect(out).toMatch(/after Add\(1\), Add\(2\):.*Add\(3\).*- 1.*- 2.*^CHANGED/ms);
  });

  test.each([
    ['alone', []],
    [
      'with a new invariant',
      [
        ['Cache.cfg', 'Small', 'Small Fine'],
        ['Cache.tla', 'Small ==', 'Fine == held # {9}\nSmall =='],
      ],
    ],
  ] as const)('does not pass if a global variable hides that change, %s', async (_, more) => {
    for (const assign of ['=', '??=']) {
      const project = live().edit(
        inCode('export const', `globalThis.evict ${assign} 'shift'; export const`),
        inCode('keys.shift()', 'keys[globalThis.evict]()'),
      );
      const out = await review(project.commit().edit(inCode('shift', 'pop'), ...more));
      Reflect.deleteProperty(globalThis, 'evict');
      expect(out).toMatch(/share global state.*^INCOMPLETE/ms);
    }
  });

  test('changes if a refused call now reorders it', async () => {
    const touch = inCode('return;', 'return void (keys[0] === k && keys.reverse());');
    const out = await review(live().commit().edit(touch));
    expect(out).toMatch(/after Add\(1\), Add\(2\), Add\(1\):.*^CHANGED/ms);
  });

  describe('with a counter that exceeds the limit on variants', () => {
    const counter = [
      inCode(
        'create: () => ({ keys: [] })',
        'variants: 4, create: () => ({ keys: [], calls: [0] })',
      ),
      inCode('Add({ keys }, { k }) {', 'Add({ keys, calls }, { k }) { calls[0] += 1;'),
    ];

    test('still shows a change', async () => {
      const project = live()
        .edit(...counter)
        .commit();
      expect(await review(project.edit(inCode('shift', 'pop')))).toMatch(/^CHANGED/m);
    });

    test('is not changed by that counter', async () => {
      expect(
        await review(
          live()
            .commit()
            .edit(...counter),
        ),
      ).toMatch(/^UNCHANGED .*not exhaustive/m);
    });
  });

  test('changes if it inverts an argument that the specification lacks', async () => {
    const project = live().edit(
      inCode(
        'create:',
        "actions: () => [1, 2, 3].flatMap((k) => [true, false].map((hot) => ({ type: 'Add', k, hot }))), create:",
      ),
      inCode('{ k }', '{ k, hot }'),
      inCode('keys.push', "keys[hot ? 'push' : 'unshift']"),
    );
    expect(await review(project.commit().edit(inCode('[hot', '[!hot')))).toMatch(/^CHANGED/m);
  });

  test('is incomplete if its steps now depend on state outside the key', async () => {
    const project = live().edit(inCode('create:', 'key: ({ keys }) => keys.join(), create:'));
    const edit = inCode(
      'keys.shift()',
      '(keys.n = (keys.n ?? 0) + 1) > 1 ? keys.pop() : keys.shift()',
    );
    expect(await review(project.commit().edit(edit))).toMatch(/key leaves out.*^INCOMPLETE/ms);
  });

  test('is unchanged if it only stores its keys in the opposite order', async () => {
    expect(
      await review(
        live()
          .commit()
          .edit(...newestFirst),
      ),
    ).toMatch(EXHAUSTIVE);
  });

  test('does not pass with an invariant that was false before the edit', async () => {
    const project = live().edit(['Cache.tla', '< 3', '< 2']).commit();
    expect(await review(project.edit(...newestFirst))).toMatch(/^VIOLATED .* Small/m);
  });

  test('changes if the specification no longer names a call that the code must refuse', async () => {
    const project = live()
      .edit(
        ['Cache.tla', 'k \\notin held', 'k \\notin held \\cup {3}'],
        inCode('if (keys.includes', 'if (k === 3 || keys.includes'),
      )
      .commit()
      .edit(['Cache.tla', 'k \\in 1 .. 3', 'k \\in 1 .. 2'], inCode('k === 3 || ', ''));
    expect(await review(project)).toMatch(/The test of Add\(3\) was removed.*^CHANGED/ms);
  });

  test('shows an exception instead of a refusal', async () => {
    const out = await review(live().commit().edit(inCode('keys.shift()', 'keys.evict()')));
    expect(out).toMatch(/^Code and specification disagree on Add.*evict is not a function/);
    expect(out).toMatch(/^REFUTED/m);
  });

  test('names a parameter that the handler reads by a wrong name', async () => {
    const out = await review(live().commit().edit(inCode('{ k }', '{ key: k = 1 }')));
    expect(out).toMatch(/the binding may be at fault.*reads `key`.*^REFUTED/ms);
  });

  test('keeps its logs out of the JSON', () => {
    const project = live().commit().edit(inCode('keys.push', "console.log('added'); keys.push"));
    const main = nodeArgs(new URL('../../../../conformance/cli/main.ts', import.meta.url));
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [...main, ...reviewArgs('HEAD', '--json')],
      {
        cwd: project.path,
        encoding: 'utf8',
      },
    );
    expect(JSON.parse(stdout).verdict).toBe('unchanged');
    expect(stderr).toContain('added');
  });
});

describe('pure code with several actions for one step', () => {
  const pure = (more = '') => cache(PURE, `INIT Full NEXT Drop ${more}`).commit();
  const reordered = inCode('at, from: 0', 'from: 0, at');

  test('changes if two actions swap their results', async () => {
    const out = await review(pure().edit(inCode('toSpliced(at', 'toSpliced(-1 - at')));
    expect(out).toMatch(/Drop with \{at: 0, from: 0\}.*- 1.*- 3.*--differs \S*:Drop .*^CHANGED/ms);
  });

  test('changes if two initial states swap their behaviours', async () => {
    const project = pure().edit(inCode('[[1, 2, 3]]', '[[1, 2, 3], [3, 2, 1]]')).commit();
    const out = await review(project.edit(inCode('toSpliced(at', 'toSpliced(-1 - at')));
    expect(out).toMatch(/^CHANGED/m);
  });

  test.each([
    ['reorders', reordered],
    ['renames', inCode('from: 0', 'start: 0')],
  ])('is unchanged if an edit %s the fields of the actions', async (_, edit) => {
    expect(await review(pure().edit(edit))).toMatch(EXHAUSTIVE);
  });

  test('does not pass with an invariant that was false before the edit', async () => {
    expect(await review(pure('INVARIANT Small').edit(reordered))).toMatch(/^VIOLATED .* Small/m);
  });

  test.each([
    ['properties', 'properties.Short'],
    ['strangers', 'strangers'],
  ])('changes if the binding loses its %s', async (field, subject) => {
    const out = await review(pure().edit(inCode(field, `// ${field}`)));
    expect(out).toContain(`${subject} was removed in cache/wide, cache/one`);
    expect(out).toMatch(/^CHANGED/m);
  });

  test('fails a quick review if it now reacts to an invalid input', async () => {
    const out = await review(pure().edit(inCode('at < 0', 'false')), '--quick');
    expect(out).toMatch(/^REFUTED/m);
    expect(out).not.toContain('only the specification has');
  });
});

describe('a server that receives a request again', () => {
  const spec = String.raw`---- MODULE Desk ----
Node == {"a", "b"}
VARIABLES heard, served, msgs
Request(i) == [from |-> i, to |-> "a"]
Init == heard = [i \in Node |-> {}] /\ served = heard /\ msgs = {}
Ask(i) == msgs' = msgs \cup {Request(i)} /\ UNCHANGED <<heard, served>>
Hear(j) == Request(j) \in msgs /\ heard' = [heard EXCEPT !.a = @ \cup {j}] /\ UNCHANGED <<served, msgs>>
Serve(i) == \E j \in heard[i] : served' = [served EXCEPT ![i] = {j}] /\ UNCHANGED <<heard, msgs>>
Next == \E i \in Node : Ask(i) \/ Hear(i) \/ Serve(i)
====`;
  const binding = `import { liveBinding } from 'lockstep-consensus/live';
export const desk = liveBinding({
  spec: 'Desk.tla',
  accept: { skippable: ['Receive'] },
  network: { nodes: 'Node', variable: 'msgs' },
  create: (_, world) => ({ i: world.node, queue: [], served: [] }),
  actions: ({ i }) => [{ type: 'Ask', i }, { type: 'Serve', i }],
  handlers: {
    Ask: ({ i }, _, world) => world.send('a', { from: i, to: 'a' }),
    Serve(desk) { desk.served = desk.queue.slice(0, 1); },
    Receive(desk, { message: { from } }, world) {
      world.took({ type: 'Hear', j: from });
      if (!desk.queue.includes(from)) desk.queue.push(from);
    },
  },
  read: ({ queue, served }) => ({ heard: new Set(queue), served: new Set(served) }),
});`;
  const onRepeat = (code: string) =>
    new Dial({ 'Desk.tla': spec, 'Desk.cfg': 'INIT Init NEXT Next', 'binding.js': binding })
      .commit()
      .edit(inCode('push(from);', `push(from); else ${code};`));

  test('is unchanged if it only notes that in a field', async () => {
    expect(await review(onRepeat('desk.last = from'))).toMatch(EXHAUSTIVE);
  });

  test('changes in a later step if it reorders its queue', async () => {
    expect(await review(onRepeat('desk.queue.reverse()'))).toMatch(/^Changed +Serve$.*^CHANGED/ms);
  });
});
