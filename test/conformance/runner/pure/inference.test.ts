/** Lockstep infers the steps that follow an event's own step from the states. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Patterns } from '../../../../conformance/runner/pure/patterns.ts';
import { module, project } from '../stateful/support.ts';
import {
  type Answer,
  acquire,
  check,
  LOCK,
  type Lock,
  lock,
  release,
  SHIP,
  ship,
} from './support.ts';

const folder = project();
folder.write({ ...LOCK, ...SHIP });

describe('a reducer whose events have names of their own', () => {
  const reducer = (step: (s: Lock, kind: string, c: string) => Lock | undefined, more = {}) => ({
    spec: 'Lock.tla',
    init: lock().init,
    events: ['lock', 'unlock'].flatMap((kind) => ['c1', 'c2', 'c3'].map((c) => ({ kind, c }))),
    step: (s: Lock, { kind, c }: { kind: string; c: string }) => step(s, kind, c),
    steps: ({ kind, c }: { kind: string; c: string }) => [
      { type: kind === 'lock' ? 'Acquire' : 'Release', c },
    ],
    ...more,
  });
  const right = (s: Lock, kind: string, c: string) => (kind === 'lock' ? acquire : release)(s, c);

  test('is identical, and assumes nothing about its events', async () => {
    const { claim } = await check(folder, reducer(right));
    expect(claim).toMatch(/^IDENTICAL/);
    expect(claim).not.toContain('may stand for any step');
  });

  test('fails if one event also does the job of the other', async () => {
    const toggles = reducer((s, kind, c) => release(s, c) ?? right(s, kind, c));
    expect((await check(folder, toggles)).claim).toMatch(/^DIVERGENT The code takes Acquire\(c1\)/);
  });

  test('may take two steps at once, unless the relation is identical', async () => {
    expect((await check(folder, ship())).claim).toMatch(/^REFINES/);
    expect((await check(folder, { ...ship(), relation: 'identical' })).claim).toMatch(/^DIVERGENT/);
  });

  test('names a counter that the specification lacks, instead of searching for ever', async () => {
    const counting = reducer(
      (s, kind, c) => {
        const next = right(s, kind, c);
        return next && next !== s ? { ...next, calls: Reflect.get(s, 'calls') + 1 } : undefined;
      },
      {
        init: () => ({ ...lock().init(), calls: 0 }),
        read: ({ holder, waiting }: Lock) => ({ holder, waiting }),
      },
    );
    expect((await check(folder, counting)).claim).toMatch(
      /code has infinitely many states.*calls is/,
    );
  });
});

describe('a reducer whose events are new objects in each state', () => {
  const reducer = (clientsIn: (s: Lock) => readonly string[], Release = release) => ({
    spec: 'Lock.tla',
    init: lock().init,
    events: (s: Lock) =>
      ['Acquire', 'Release'].flatMap((type) => clientsIn(s).map((c) => ({ type, c }))),
    step: (s: Lock, { type, c }: { type: string; c: string }) =>
      (type === 'Acquire' ? acquire : Release)(s, c),
  });
  const all = ['c1', 'c2', 'c3'];

  test('has the steps of equal events looked up once', async () => {
    const lookUp = vi.spyOn(Patterns.prototype, 'of');
    onTestFinished(() => lookUp.mockRestore());
    const steady = reducer(() => all);
    expect((await check(folder, steady)).claim).toMatch(/^IDENTICAL/);
    // Each action is also looked up once without its argument, to see that the field is mapped.
    expect(lookUp).toHaveBeenCalledTimes(6 + 2);
  });

  test('is held to the event that it gets, even if the list changes its order', async () => {
    const holderFirst = ({ holder }: Lock) => [...new Set([...holder, ...all])];
    const anyone = (s: Lock) => release(s, s.holder[0] ?? '');
    expect((await check(folder, reducer(holderFirst))).claim).toMatch(/^IDENTICAL/);
    expect((await check(folder, reducer(holderFirst, anyone))).claim).toMatch(/^DIVERGENT/);
  });
});

describe('a function for each action', () => {
  test('is identical in every state, whether it refuses with its input or with undefined', async () => {
    const { claim, result } = await check(folder, lock());
    expect(claim).toMatch(/^IDENTICAL Checked every/);
    expect([result.states, result.transitions]).toEqual([16, 30]);
  });

  test('may refuse with a copy of its input', async () => {
    const Release = (s: Lock, c: string) => release(s, c) ?? { ...s };
    expect((await check(folder, lock({ Release }))).claim).toMatch(/^IDENTICAL/);
  });

  test("fails if it takes another client's step, and shows the false guard and the line", async () => {
    const Release = (s: Lock) => release(s, s.holder[0] ?? '');
    const { details } = await check(folder, lock({ Release }));
    expect(details).toContain('The code takes Release(c2) here, the specification does not');
    expect(details).toMatch(/this guard is false:\n.*c \\in holder/);
    expect(details).toMatch(/^> \d+ \| +return \{ holder: s.waiting/m);
  });

  test('fails if it takes a further step that has a handler of its own', async () => {
    const Release = (s: Lock, c: string) => {
      const once = release(s, c);
      return once && (release(once, once.holder[0] ?? '') ?? once);
    };
    const { claim, details } = await check(folder, lock({ Release }));
    expect(claim).toMatch(
      /^DIVERGENT The code also takes Release\(c2\) when it handles Release\(c1/,
    );
    expect(details).toMatch(/effect of Release\(c1\); Release\(c2\), but Release has an event/);
    expect(details).toContain("accept: { unasked: { Release: 'TRUE' } },");
  });

  test('blames the code for an exception', async () => {
    const Release = (): never => {
      throw new Error('not the holder');
    };
    expect((await check(folder, lock({ Release }))).claim).toMatch(/^DIVERGENT.*not the holder/);
  });

  test('must give the result of the choice that its call names', async () => {
    folder.write(
      module(
        'Jobs',
        "VARIABLE q\nInit == q = {1, 2}\nCancel == \\E job \\in q : q' = q \\ {job}\nNext == Cancel",
      ),
    );
    const jobs = (field: string, cancelled: (job: number, q: number[]) => number | undefined) =>
      check(folder, {
        spec: 'Jobs.tla',
        init: () => ({ q: [1, 2] }),
        events: () => [1, 2].map((job) => ({ type: 'Cancel', [field]: job })),
        handlers: {
          Cancel({ q }: { q: number[] }, { [field]: wanted = 0 }: Record<string, number>) {
            if (!q.includes(wanted)) return undefined;
            return { q: q.filter((job) => job !== cancelled(wanted, q)) };
          },
        },
      });
    const swapped = (job: number, q: number[]) => (q.length === 2 ? 3 - job : job);
    expect((await jobs('job', (job) => job)).claim).toMatch(/^IDENTICAL/);
    expect((await jobs('job', swapped)).claim).toMatch(/^DIVERGENT.*for another job/);
    expect((await jobs('id', swapped)).gaps).toEqual(['unnamed Cancel', 'unmatched Cancel']);
  });
});

describe('a reducer whose event takes several steps', () => {
  test('refines the specification in every state', async () => {
    const { claim, result } = await check(folder, ship());
    expect(claim).toMatch(/^REFINES Checked every/);
    expect(result.sequences?.map(({ steps }) => steps.join(' '))).toEqual(
      expect.arrayContaining(['Decline Cancel', 'Reserve ShipIt']),
    );
  });

  test('fails if no steps lead to its state', async () => {
    const { claim } = await check(
      folder,
      ship((now) => Object.values(now).includes('yes')),
    );
    expect(claim).toMatch(/^DIVERGENT.*handles \{site: a, yes: true\}/);
  });

  test('fails if it swaps two events', async () => {
    const correct = ship();
    const swapped = {
      ...correct,
      step: (s: Parameters<typeof correct.step>[0], { site, yes }: Answer) =>
        correct.step(s, { site, yes: !yes }),
    };
    expect((await check(folder, swapped)).verdict).toBe('divergent');
  });

  test('fails if a field of the event contradicts the parameter of that name', async () => {
    const correct = ship();
    const withSite = (siteOf: (s: string) => string) => ({
      ...correct,
      events: correct.events.map(({ site, yes }) => ({
        type: yes ? 'Reserve' : 'Decline',
        s: site,
      })),
      steps: undefined,
      step: (state: Parameters<typeof correct.step>[0], { type, s }: { type: string; s: string }) =>
        correct.step(state, { site: siteOf(s), yes: type === 'Reserve' }),
    });
    const other = (s: string) => (s === 'a' ? 'b' : 'a');
    expect((await check(folder, withSite(String))).verdict).toBe('identical');
    expect((await check(folder, withSite(other))).verdict).toBe('divergent');
  });
});

describe('an event that counts twice', () => {
  const twice = (accept = {}) =>
    check(folder, {
      spec: 'Counter.tla',
      init: () => ({ x: 0 }),
      events: ['Add', 'Reset'],
      step: ({ x }: { x: number }, event: string) =>
        event === 'Add' ? { x: Math.min(3, x + 2) } : { x: x === 3 ? 0 : x },
      accept,
    });

  test('is no pass, although it equals two steps', async () => {
    expect((await twice()).details).toContain("accept: { unasked: { Add: 'TRUE' } },");
  });

  test('passes once that is accepted', async () => {
    const { claim, gaps } = await twice({ unasked: ['Add'] });
    expect([claim.split(' ')[0], gaps]).toEqual(['REFINES', ['unasked Add']]);
  });
});

test('steps that return to an earlier value of a variable are found', async () => {
  folder.write(
    module(
      'Loop',
      String.raw`VARIABLES pc, n
Init == pc = "a" /\ n = 0
Begin == pc = "a" /\ n < 2 /\ pc' = "b" /\ UNCHANGED n
Work == pc = "b" /\ pc' = "c" /\ n' = n + 1
End == pc = "c" /\ pc' = "a" /\ UNCHANGED n
Next == Begin \/ Work \/ End`,
    ),
  );
  const step = (s: { n: number }) => (s.n < 2 ? { ...s, n: s.n + 1 } : s);
  const options = { spec: 'Loop.tla', init: () => ({ pc: 'a', n: 0 }), events: ['Begin'], step };
  expect((await check(folder, options)).result.sequences).toEqual([
    { steps: ['Begin', 'Work', 'End'], count: 2 },
  ]);
});

test('`init` gets each initial state of the specification', async () => {
  folder.write(
    module('Start', "VARIABLE x\nInit == x \\in 1..3\nDec == x > 0 /\\ x' = x - 1\nNext == Dec"),
  );
  const handlers = { Dec: ({ x }: { x: number }) => ({ x: Math.max(0, x - 1) }) };
  const init = (_: object, { x }: { x: number }) => ({ x });
  const all = await check(folder, { spec: 'Start.tla', init, handlers });
  const one = await check(folder, { spec: 'Start.tla', init: () => ({ x: 1 }), handlers });
  expect([all.result.states, all.claim.split(' ')[0]]).toEqual([4, 'IDENTICAL']);
  expect(one.claim).toMatch(/^REFINES.*2 results of Init/);
});

describe('a mistake in the binding is an error', () => {
  test.each([
    [{ handler: {} }, /handler is not a field.*did you mean handlers/],
    [{ handlers: { ...lock().handlers, Aquire: String } }, /handlers.Aquire would never be called/],
    [{ read: () => ({ holder: [], waitng: [] }) }, /read returns waitng.*did you mean waiting/],
    [{ read: () => ({ holder: [] }) }, /leaves out waiting.*omit: \['waiting'\]/s],
    [{ omit: ['waitin'] }, /omit lists waitin.*did you mean waiting/],
    [{ init: () => ({ holder: [], waiting: [], n: 0 }) }, /The binding has no `read`/],
    [{ steps: () => [{ type: 'Aquire' }] }, /steps names Aquire.*did you mean Acquire/],
    [lock({ Acquire: (s, c) => Object.assign(s, { holder: [c] }) }), /changed the state/],
  ])('%o', async (wrong, message) => {
    await expect(check(folder, { ...lock(), ...wrong })).rejects.toThrow(message);
  });
});
