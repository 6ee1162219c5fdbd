import { describe, expect, expectTypeOf, it } from 'vitest';
import {
  AbortError,
  createTestCluster,
  InvalidValueError,
  PROTOCOLS,
  QueryError,
  RejectedError,
  StoppedError,
  TimeoutError,
} from '../../../../src/node/library/index.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';

const list = {
  initial: [] as unknown[],
  apply: (items: unknown[], item: unknown) => ({ state: [...items, item] }),
};
const failure = (call: Promise<unknown>) =>
  call.then(
    () => expect.unreachable('the call succeeded'),
    (error) => error,
  );

describe.each(PROTOCOLS)('with %s', (protocol) => {
  it('commands whose apply() returns no result survive a restart of all members, and reach a member that was down', async () => {
    const cluster = createTestCluster({ ...list, protocol });
    cluster.crash('c');
    const items = Array.from({ length: 200 }, (_, n) => ({ n }));
    for (const item of items) expect(await cluster.member('b').submit(item)).toBeUndefined();
    for (const name of ['a', 'b']) cluster.crash(name);
    for (const name of ['a', 'b', 'c']) cluster.start(name);
    expect(await cluster.member('c').read()).toEqual(items);
    expect(await cluster.settle()).toEqual(items);
  });

  it('two of three initial members can be replaced while the third is down, and the third then rejoins', async () => {
    const cluster = createTestCluster({ ...list, protocol });
    await cluster.member('a').submit(1);
    cluster.crash('c');
    for (const name of ['d', 'e'])
      await cluster.member('b').addMember(cluster.start(name).name, '');
    await cluster.member('e').transferLeadership('a');
    await cluster.member('a').removeMember('a');
    await cluster.member('b').removeMember('b');
    for (const name of ['a', 'b']) cluster.crash(name);
    expect((await cluster.leader()).status.voters).toEqual(['c', 'd', 'e']);
    // c has never heard of d or e.
    await cluster.start('c').submit(2);
    expect(await cluster.settle()).toEqual([1, 2]);
    await cluster.member('d').transferLeadership('d');
    await cluster.member('d').submit(3);
    cluster.crash('c');
    expect(await cluster.start('c').read()).toEqual([1, 2, 3]);
  });

  it('a member that is added as a learner can read the replicated state but is not listed as a voter', async () => {
    const cluster = createTestCluster({ ...list, protocol, members: ['a'] });
    const a = cluster.member('a');
    await a.submit(1);
    await a.addMember(cluster.start('b').name, '', { learner: true });
    expect(await cluster.member('b').read()).toEqual([1]);
    expect(a.status).toMatchObject({ role: 'leader', voters: ['a'], learners: ['b'] });
    expect(await failure(a.transferLeadership('b'))).toEqual(
      new RejectedError('b is not a member with a vote'),
    );
    expect(await failure(a.removeMember('a'))).toEqual(
      new RejectedError('a is the only member with a vote'),
    );
    expect(await failure(a.addMember('x,y', ''))).toBeInstanceOf(RejectedError);
    const absent = await failure(a.addMember('c', ''));
    expect([absent.name, absent.mayHaveApplied, absent.message]).toEqual([
      'TimeoutError',
      true,
      expect.stringContaining('c has not caught up'),
    ]);
    await a.removeMember('c');
    expect(a.status.learners).toEqual(['b']);
  });
});

it('MultiPaxos refuses to add a server whose name maps to the same ballot numbers as an existing member', async () => {
  const cluster = createTestCluster({ ...list, protocol: 'multi-paxos' });
  const a = cluster.member('a');
  // Both have the same sum of characters, which decides the ballots.
  await a.addMember(cluster.start('BB').name, '');
  expect((await failure(a.addMember(cluster.start('Aa').name, ''))).message).toContain(
    'Aa would have the same ballots as BB',
  );
  await a.transferLeadership('BB');
  await a.submit(1);
  expect(await cluster.settle()).toEqual([1]);
});

describe('values that JSON cannot represent', () => {
  const circle: { self?: unknown } = {};
  circle.self = circle;

  it.each([
    [{ tags: new Map([[1, 2]]) }, 'command.tags', 'an instance of Map'],
    [{ 'a b': [1, 2n] }, 'command["a b"][1]', 'a bigint'],
    [[{ due: new Date(0) }], 'command[0].due', 'an instance of Date'],
    [{ n: Number.NaN }, 'command.n', 'NaN'],
    [[undefined], 'command[0]', 'undefined'],
    [{ f: () => 1 }, 'command.f', 'a function'],
    [undefined, 'command', 'undefined'],
    [circle, 'command', 'contains itself'],
    [{ ['x'.repeat(2 ** 22)]: 1 }, 'command', 'the limit is 4194304'],
  ])(
    "a command with a non-JSON value is refused with that value's path, and other commands still run (case %#)",
    async (bad, path, words) => {
      const cluster = createTestCluster(list);
      const a = cluster.member('a');
      const [, error] = await Promise.all([a.submit(1), failure(a.submit(bad)), a.submit(2)]);
      expect(error).toBeInstanceOf(InvalidValueError);
      expect(error).toMatchObject({
        path,
        mayHaveApplied: false,
        message: expect.stringContaining(words),
      });
      expect(await cluster.settle()).toEqual([1, 2]);
    },
  );

  it("submit() fails and names the offending value's path if apply() returns a state or result that is not JSON", async () => {
    const cluster = createTestCluster({
      initial: { n: 0 } as object,
      apply: (_, bad: string) => ({
        state: bad === 'state' ? { seen: [new Set()] } : { n: 1 },
        result: bad === 'result' ? 1n : 1,
      }),
    });
    expect(await failure(cluster.member('a').submit('state'))).toMatchObject({
      path: 'state.seen[0]',
      mayHaveApplied: false,
    });
    expect(await cluster.settle()).toEqual({ n: 0 });
    expect(await failure(cluster.member('a').submit('result'))).toMatchObject({
      path: 'result',
      mayHaveApplied: true,
    });
    expect(await cluster.settle()).toEqual({ n: 1 });
  });

  it('a non-JSON initial state is refused at startup', () => {
    expect(() =>
      createTestCluster({ initial: { m: new Map() }, apply: (state) => ({ state }) }),
    ).toThrow('initial.m is an instance of Map');
  });

  it('a command is refused once it would nest the state too deeply', async () => {
    const cluster = createTestCluster({
      members: ['a'],
      initial: null as unknown,
      apply: (next, _: 1) => ({ state: { next } }),
    });
    const outcomes = await Promise.allSettled(
      Array.from({ length: 502 }, () => cluster.member('a').submit(1)),
    );
    expect(outcomes.filter(({ status }) => status === 'rejected')).toHaveLength(2);
  });
});

it('the state that apply() returns is normalised like JSON: -0 becomes 0 and undefined fields are dropped', async () => {
  const cluster = createTestCluster({
    initial: {} as object,
    apply: (_, command: object) => ({
      state: { ...command, zero: -0, none: undefined, match: /a/.exec('a') },
    }),
  });
  const command = JSON.parse('{"__proto__":{"x":1}}');
  const call = cluster.member('a').submit(command);
  command.late = true;
  await call;
  const state = await cluster.settle();
  expect(state).toStrictEqual(JSON.parse('{"__proto__":{"x":1},"zero":0,"match":["a"]}'));
});

describe('codecs', () => {
  const entries = { encode: (map: Map<string, bigint>) => [...map].map(([k, v]) => [k, `${v}`]) };
  const big = { encode: (n: bigint) => `${n}`, decode: (text: string) => BigInt(text) };
  const options = {
    initial: new Map<string, bigint>(),
    apply: (state: Map<string, bigint>, n: bigint) => {
      state.set('sum', (state.get('sum') ?? 0n) + n);
      return { state, result: state.get('sum') ?? 0n };
    },
    codec: {
      command: big,
      result: big,
      state: {
        ...entries,
        decode: (pairs: [string, string][]) => new Map(pairs.map(([k, v]) => [k, BigInt(v)])),
      },
    },
  };

  it.each(PROTOCOLS)(
    "with a custom codec, a %s cluster's mutable Map state survives snapshots and restarts",
    async (protocol) => {
      const cluster = createTestCluster({ ...options, protocol });
      for (let n = 1n; n <= 150n; n++) {
        if (n % 40n === 0n) cluster.crash('c');
        if (n % 70n === 0n) cluster.start('c');
        expect(await cluster.member('a').submit(1n)).toBe(n);
      }
      expect(await cluster.settle()).toEqual(new Map([['sum', 150n]]));
      expect(options.initial.size).toBe(0);
    },
  );

  it('a command is refused if its codec throws or loses part of it', async () => {
    const command = {
      encode: (x: unknown) => JSON.stringify(x),
      decode: (text: string) => JSON.parse(text),
    };
    const a = createTestCluster({ ...list, codec: { command } }).member('a');
    expect(await failure(a.submit({ a: [{ due: new Date(0) }] }))).toMatchObject({
      path: 'command.a[0].due',
      mayHaveApplied: false,
    });
    expect((await failure(a.submit(1n))).message).toContain('the codec threw for the command');
    await a.submit({ optional: undefined });
  });

  it("a test cluster reports an error if the user's encode() and decode() lose part of the state", async () => {
    const cluster = createTestCluster({
      ...options,
      codec: { ...options.codec, state: { ...entries, decode: () => new Map() } },
    });
    await cluster.member('a').submit(1n);
    await expect(cluster.settle()).rejects.toThrow('state is different after encode and decode');
  });
});

describe('an application that throws', () => {
  it('a RejectedError from apply, or an exception from a query, fails only that call', async () => {
    const apply = (sum: number, n: number) => {
      if (n < 0) throw new RejectedError('negative');
      return { state: sum + n, result: sum + n };
    };
    const b = createTestCluster({ initial: 0, apply }).member('b');
    expect(await Promise.all([b.submit(1), failure(b.submit(-1)), b.submit(2)])).toEqual([
      1,
      new RejectedError('negative'),
      3,
    ]);
    const [error, sum] = await Promise.all([failure(b.read(() => JSON.parse('{'))), b.read()]);
    expect([error instanceof QueryError, error.cause.name, sum]).toEqual([true, 'SyntaxError', 3]);
  });

  it('an unexpected exception in apply stops the member, which resumes at that command once fixed', async () => {
    let isFixed = false;
    const apply = (sum: number, text: string | null) => ({
      state: sum + (isFixed ? (text?.length ?? 10) : (text as string).length),
    });
    const cluster = createTestCluster({ initial: 0, apply });
    const leader = await cluster.leader();
    await leader.submit('x');
    const errors: Error[] = [];
    leader.on('error', (error) => errors.push(error));
    const error = await failure(leader.submit(null));
    expect(error).toBeInstanceOf(StoppedError);
    expect(error).toMatchObject({
      mayHaveApplied: true,
      message: expect.stringMatching(/committed entry \d+: Cannot read properties of null/),
    });
    expect(await failure(leader.read())).toMatchObject({
      name: 'StoppedError',
      mayHaveApplied: false,
    });
    await cluster.advance(5000);
    expect(errors).toEqual([error.cause]);
    await expect(cluster.settle()).rejects.toThrow(
      'change the application so that it handles this command',
    );
    isFixed = true;
    for (const name of ['a', 'b', 'c']) cluster.start(name);
    expect(await cluster.settle()).toBe(11);
  });

  it.each([
    [
      (items: number[]) => ({ state: items, result: items.push(1) }),
      'the state is frozen: return a changed copy',
    ],
    [
      new Function('items', 'items[0] = 1; return { state: items }'),
      'the state is frozen: return a changed copy',
    ],
    [(items: number[]) => [...items, 1], 'apply must return { state }'],
  ])(
    'submit() fails with an explanation if apply() mutates the state or does not return { state } (case %#)',
    async (apply, words) => {
      const cluster = createTestCluster({
        members: ['a'],
        initial: [] as number[],
        apply: apply as never,
      });
      expect((await failure(cluster.member('a').submit(1))).message).toContain(words);
    },
  );
});

it("waiting for a test cluster's members to agree throws an error if apply() is nondeterministic", async () => {
  let calls = 0;
  const cluster = createTestCluster({
    initial: { id: 0 },
    apply: (_, __: null) => ({ state: { id: ++calls } }),
  });
  await cluster.member('a').submit(null);
  await expect(cluster.settle()).rejects.toThrow('differ at state.id');
});

describe('timeouts and aborted calls', () => {
  it('a command that times out or is aborted before it is sent to the leader is never applied', async () => {
    const cluster = createTestCluster(list);
    const a = cluster.member('a');
    const controller = new AbortController();
    const calls = [
      a.submit(1),
      failure(a.submit(2, { timeout: 50 })),
      failure(a.submit(3, { signal: controller.signal })),
      a.submit(4),
    ];
    await cluster.advance(100);
    controller.abort('enough');
    const [, late, aborted] = await Promise.all(calls);
    expect([late instanceof TimeoutError, late.mayHaveApplied, late.message]).toEqual([
      true,
      false,
      expect.stringContaining('knows no leader'),
    ]);
    expect([aborted instanceof AbortError, aborted.mayHaveApplied, aborted.cause]).toEqual([
      true,
      false,
      'enough',
    ]);
    expect(await failure(a.submit(5, { signal: controller.signal }))).toBeInstanceOf(AbortError);
    expect(await cluster.settle()).toEqual([1, 4]);
  });

  it('a command that times out after it was sent reports mayHaveApplied, and is applied only once', async () => {
    const cluster = createTestCluster(list);
    const leader = await cluster.leader();
    await leader.submit(1);
    cluster.partition(leader.name);
    const errors = await Promise.all([failure(leader.submit(2)), failure(leader.read())]);
    expect(errors.map(({ name, mayHaveApplied }) => [name, mayHaveApplied])).toEqual([
      ['TimeoutError', true],
      ['TimeoutError', false],
    ]);
    cluster.heal();
    await leader.submit(3);
    expect(await cluster.settle()).toEqual([1, 2, 3]);
  });

  it('a call with its own timeout can wait longer than the default', async () => {
    const cluster = createTestCluster(list);
    cluster.partition('a');
    const calls = Promise.all([
      cluster.member('a').submit(1, { timeout: Number.POSITIVE_INFINITY }),
      cluster.member('a').read({ timeout: 60_000 }),
    ]);
    await cluster.advance(30_000);
    cluster.heal();
    await calls;
    expect(await cluster.settle()).toEqual([1]);
  });
});

it("a listener for a member's state changes is called after a command, but not once it has unsubscribed", async () => {
  const cluster = createTestCluster(list);
  await cluster.member('b').transferLeadership('b');
  await cluster.settle();
  const a = cluster.member('a');
  const roles: string[] = [];
  const states: unknown[] = [];
  a.on('role', ({ role, leader }) => roles.push(`${role} ${leader}`));
  const off = a.on('state', (state) => states.push(state));
  await a.transferLeadership('a');
  await a.submit(1);
  await cluster.settle();
  off();
  await a.submit(2);
  await cluster.settle();
  expect([roles.at(-1), states]).toEqual(['leader a', [[1]]]);
});

it('20,000 concurrent calls are applied in order', async () => {
  const cluster = createTestCluster({
    initial: 0,
    apply: (last, n: number) => ({ state: n, result: n - last }),
  });
  const steps = await Promise.all(
    Array.from({ length: 20_000 }, (_, n) => cluster.member('a').submit(n + 1)),
  );
  expect(new Set(steps)).toEqual(new Set([1]));
});

it('two test clusters with the same seed behave identically', async () => {
  const run = async (seed: number) => {
    const cluster = createTestCluster({
      seed,
      initial: 0,
      apply: (_, __: null, { time }) => ({ state: time }),
    });
    await cluster.member('a').submit(null);
    return [await cluster.settle(), cluster.now];
  };
  expect(await run(5)).toEqual(await run(5));
  expect(await run(5)).not.toEqual(await run(6));
});

it('submit() returns results of 1.5 MB, but fails if apply() returns a result of 4 MiB', async () => {
  const cluster = createTestCluster({
    initial: 0,
    apply: (n, length: number) => ({ state: n + 1, result: `${n}`.padEnd(length) }),
  });
  const a = cluster.member('a');
  const results = await Promise.all(Array.from({ length: 12 }, () => a.submit(1_500_000)));
  expect(results.map(Number)).toEqual([...results.keys()]);
  expect(await failure(a.submit(2 ** 22))).toMatchObject({ path: 'result', mayHaveApplied: true });
  expect(await cluster.settle()).toBe(13);
  const { app } = prepare({
    initial: 0,
    apply: (state: number) => ({ state, result: 'x'.repeat(1_500_000) }),
  });
  expect(app.machine.execute(app.machine.init, ['0', 1, 2, 3, 4, 5]).response).toHaveLength(3);
});

it('a caller can mutate a result without affecting the member', async () => {
  const cluster = createTestCluster({
    members: ['a'],
    initial: 0,
    apply: (state, _: string) => ({ state, result: { self: {} } }),
  });
  for (let n = 0; n < 5; n++) {
    const result = await cluster.member('a').submit('x'.repeat(3000));
    result.self = result;
  }
  expect(await cluster.settle()).toBe(0);
});

it('members with different initial states agree on one of them, even after restarts', async () => {
  let starts = 0;
  const cluster = createTestCluster({
    get initial() {
      return [++starts];
    },
    apply: (items: number[], item: number) => ({ state: [...items, item] }),
  });
  await cluster.member('b').submit(0);
  for (const name of ['a', 'b', 'c']) cluster.crash(name);
  for (const name of ['a', 'b', 'c']) cluster.start(name);
  await cluster.member('c').submit(0);
  expect(await cluster.settle()).toEqual([2, 0, 0]);
});

it('createTestCluster accepts a class instance as the state machine, and throws on a misspelt option', async () => {
  class Steps {
    readonly initial = 0;
    readonly step = 2;
    apply(state: number, n: number) {
      return { state: state + n * this.step, result: state };
    }
  }
  const cluster = createTestCluster<number, number, number>(new Steps());
  await cluster.member('a').submit(2);
  expect(await cluster.settle()).toBe(4);
  expect(() => createTestCluster({ ...list, protcol: 'raft' } as never)).toThrow(
    'there is no option protcol',
  );
  expect(() =>
    createTestCluster({ ...list, codec: { encode: String, decode: String } as never }),
  ).toThrow('codec.encode is wrong');
});

it("TypeScript infers submit()'s result type as the union of the results of all branches of apply()", async () => {
  const a = createTestCluster({
    initial: [],
    apply(items: readonly string[], verb: 'add' | 'has' | 'clear') {
      if (verb === 'add') return { state: [...items, 'x'], result: items.length };
      return verb === 'has' ? { state: items, result: items.length > 0 } : { state: [] };
    },
  }).member('a');
  const results = [await a.submit('add'), await a.submit('has'), await a.submit('clear')];
  expectTypeOf(results).toEqualTypeOf<(number | boolean | undefined)[]>();
  expect(results).toEqual([0, true, undefined]);
});

it("TypeScript keeps a union of string literals in the state's type instead of widening it to string", async () => {
  const initial = { light: 'red' } as { light: 'red' | 'green' };
  const cluster = createTestCluster({
    initial,
    apply: (state, _: null) => ({ state: { ...state, light: 'green' } }),
  });
  await cluster.member('a').submit(null);
  const state = await cluster.settle();
  expectTypeOf(state).toEqualTypeOf(initial);
  expect(state).toEqual({ light: 'green' });
});
