/** An acceptance of a departure covers only the steps for which its condition holds. */
import { describe, expect, test } from 'vitest';
import { module, project } from '../stateful/support.ts';
import { acquire, check, LOCK, type Lock, lock, SHIP, ship } from './support.ts';

const folder = project();
folder.write({
  ...LOCK,
  ...SHIP,
  ...module('Dice', "VARIABLE x\nInit == x = 0\nRoll == x = 0 /\\ x' \\in 1..3\nNext == Roll"),
  ...module('Tags', "VARIABLE x\nInit == x = 0\nTag == \\E k \\in 1..3 : x' = k\nNext == Tag"),
  ...module(
    'Inbox',
    String.raw`VARIABLES inbox, seen
Init == inbox = 1..4 /\ seen = {}
Keep(m) == m <= 2 /\ inbox' = inbox \ {m} /\ seen' = seen \cup {m}
Drop(m) == m > 2 /\ inbox' = inbox \ {m} /\ UNCHANGED seen
Next == \E m \in inbox : Keep(m) \/ Drop(m)`,
  ),
  ...module(
    'Pool',
    String.raw`CONSTANT Limit
VARIABLE free
Three == 3
I(n) == INSTANCE Naturals
Init == free = 1..Limit
Take == \E type \in free : free' = free \ {type}
Next == Take`,
    'Limit <- Three',
  ),
});

describe('a lock that declines a second waiter', () => {
  const declining = (isDeclined: (s: Lock, c: string) => boolean, condition: unknown) =>
    check(folder, {
      ...lock({ Acquire: (s, c) => (isDeclined(s, c) ? s : acquire(s, c)) }),
      accept: { declined: { Acquire: condition } },
    });
  const isFull = (s: Lock): boolean => s.waiting.length > 0;

  test('passes with that condition, which the verdict states', async () => {
    const { claim } = await declining(isFull, 'Len(waiting) > 0');
    expect(claim).toMatch(/^REFINES.*Accepted: .*Acquire .*\(only if Len\(waiting\) > 0\)/);
  });

  test('fails if it also declines a step that comes after the accepted example', async () => {
    expect((await declining((_, c) => c === 'c3', 'c = c3')).claim).toMatch(/^REFINES/);

    const { verdict, details } = await declining(
      (s, c) => c === 'c3' || (c === 'c2' && s.holder.length > 0),
      'c = c3',
    );
    expect(verdict).toBe('divergent');
    expect(details).toContain('accepts Acquire only if c = c3, which is false with c = c2 here');
    expect(details).not.toMatch(/^ +accept: /m);
  });

  test.each([
    ['Len(waiting) >', /is invalid/],
    ['Len(wating) > 0', /is invalid. Unknown operator: `wating'. It may use c and the names/],
    ['c in holder', /write each backslash twice/],
    ['TRUE\nOther == 1', /more than one expression/],
    ['<>(c = c1)', /temporal formula/],
    ['Len(waiting)', /cannot be evaluated. Its value is 1, not a Boolean/],
    ['waiting[7] = c', /cannot be evaluated/],
    ['', /needs a TLA\+ condition/],
    [true, /needs a TLA\+ condition/],
  ])('refuses the condition %j', async (condition, message) => {
    await expect(declining(isFull, condition)).rejects.toThrow(message);
  });

  test('refuses an invalid condition even if no step needs it', async () => {
    await expect(declining(() => false, 'nothing')).rejects.toThrow(/Unknown operator/);
  });
});

test('a condition on a result uses primed variables', async () => {
  const rolling = (condition: string) =>
    check(folder, {
      spec: 'Dice.tla',
      init: () => ({ x: 0 }),
      handlers: { Roll: ({ x }: { x: number }) => (x === 0 ? { x: 1 } : undefined) },
      accept: { narrowed: { Roll: condition } },
    });
  expect((await rolling("x' > 1")).claim).toMatch(/^REFINES/);
  expect((await rolling("x' = 3")).details).toContain("only if x' = 3, which is false here");
});

test('a condition may use a choice, an instance and a replaced constant', async () => {
  const taking = (condition: string) =>
    check(folder, {
      spec: 'Pool.tla',
      init: () => ({ free: [1, 2, 3] }),
      handlers: { Take: ({ free }: { free: number[] }) => free[0] && { free: free.slice(1) } },
      accept: { narrowed: { Take: condition } },
    });
  const isNotLeast = String.raw`type \in I(0)!Nat /\ \E n \in 1..Limit : n \in free /\ n < type`;
  expect((await taking(isNotLeast)).claim).toMatch(/^REFINES/);
  expect((await taking('type = Limit')).details).toContain('false with type = 2 here');
});

describe('the actions below a quantifier of Next', () => {
  const ignoring = (ignored: readonly number[], accept: object = {}) =>
    check(folder, {
      spec: 'Inbox.tla',
      init: () => ({ inbox: [1, 2, 3, 4], seen: [] }),
      events: [1, 2, 3, 4].filter((m) => !ignored.includes(m)),
      steps: (m: number) => [{ type: m > 2 ? 'Drop' : 'Keep', m }],
      step: (s: { inbox: number[]; seen: number[] }, m: number) =>
        s.inbox.includes(m)
          ? { inbox: s.inbox.filter((n) => n !== m), seen: m > 2 ? s.seen : [...s.seen, m] }
          : s,
      accept,
    });

  test('are accepted by their own names, and not as Next', async () => {
    expect((await ignoring([4])).details).toContain("accept: { narrowed: { Drop: 'TRUE' } },");
    expect((await ignoring([4], { declined: ['Next'] })).verdict).toBe('divergent');
    expect((await ignoring([4], { declined: { Drop: 'm = 4' } })).claim).toMatch(/^REFINES/);
  });

  test('do not cover each other', async () => {
    const { details } = await ignoring([2, 4], { declined: ['Drop'] });
    expect(details).toContain(
      "accept: { declined: { Drop: 'TRUE' }, narrowed: { Keep: 'TRUE' } },",
    );
  });
});

describe('a further step that has an event of its own', () => {
  const plain = ship();
  const cancelling = (condition: string, isListedAtOnce: boolean = true) =>
    check(folder, {
      ...plain,
      events: (s: { order: string }) =>
        isListedAtOnce || s.order === 'shipped' ? [...plain.events, 'cancel'] : plain.events,
      steps: (e: Parameters<typeof plain.steps>[0] | 'cancel') =>
        e === 'cancel' ? [{ type: 'Cancel' }] : plain.steps(e),
      step: (...[s, e]: Parameters<typeof plain.step>) => (e.site ? plain.step(s, e) : s),
      accept: { unasked: { Cancel: condition } },
    });

  test('is judged in the state in which it starts', async () => {
    const isRefused = String.raw`\E s \in Site : answer[s] = "no"`;
    expect((await cancelling(isRefused)).claim).toMatch(/^REFINES/);
    expect((await cancelling('answer[a] = "no"')).verdict).toBe('divergent');
  });

  test('is an open gap if the search meets its event only later', async () => {
    const { verdict, claim } = await cancelling('answer[a] = "no"', false);
    expect(verdict).toBe('incomplete');
    expect(claim).toMatch(/Gaps: .*only if answer\[a\] = "no", which is false in some step/);
  });
});

describe('code that always makes the same choice, which changes nothing the second time', () => {
  const tagging = (accept: object) =>
    check(folder, {
      spec: 'Tags.tla',
      init: () => ({ x: 0 }),
      events: [{ type: 'Tag' }],
      step: () => ({ x: 1 }),
      accept,
    });

  test('needs only the acceptance `narrowed`', async () => {
    expect((await tagging({ narrowed: { Tag: 'k > 1' } })).claim).toMatch(/^REFINES/);
    expect((await tagging({ narrowed: { Tag: 'k = 2' } })).verdict).toBe('divergent');
  });

  test('is told of a misspelt name in that acceptance', async () => {
    const { verdict, details } = await tagging({ narrowed: { Tagg: 'k > 1' } });
    expect(verdict).toBe('divergent');
    expect(details).toMatch(/`narrowed` lists Tagg, which this model does not have.*Tag\b/);
  });
});
