/** An event is compared with the step that the binding says it means, and with no other. */
import { describe, expect, test } from 'vitest';
import { role } from '../../../../conformance/index.ts';
import { module, project } from '../stateful/support.ts';
import { acquire, advised, check, LOCK, type Lock, lock, release } from './support.ts';

const folder = project();
folder.write(LOCK);

const CLIENTS = ['c1', 'c2', 'c3'];
const anyoneReleases = (s: Lock) => release(s, s.holder[0] ?? '');

describe('the fields of an event', () => {
  type Event = { type: string; who: string };
  const reducer = (more: object = {}, fields: object = {}, Release = release) => ({
    spec: 'Lock.tla',
    init: lock().init,
    events: ['Acquire', 'Release'].flatMap((type) =>
      CLIENTS.map((who) => ({ type, who, ...fields })),
    ),
    step: (s: Lock, { type, who }: Event) => (type === 'Acquire' ? acquire : Release)(s, who),
    ...more,
  });
  const steps = ({ type, who }: Event) => [{ type, c: who }];

  test.for<[string, unknown]>([
    ['has no entry', undefined],
    ['is passed on under its own name', (event: Event) => [{ ...event }]],
    [
      'is read, but dropped for one action',
      ({ type, who }: Event) => [type === 'Acquire' ? { type, c: who } : { type }],
    ],
    ['is misspelled', (event: Event) => [{ type: event.type, c: Reflect.get(event, 'whom') }]],
  ])('leave the check incomplete if an argument %s', async ([, given]) => {
    for (const Release of [release, anyoneReleases]) {
      const { verdict, gaps } = await check(folder, reducer({ steps: given }, {}, Release));
      expect([verdict, gaps]).toEqual(['incomplete', expect.arrayContaining(['unnamed Release'])]);
    }
  });

  test('decide the step once they are mapped', async () => {
    expect((await check(folder, reducer({ steps }))).claim).toMatch(/^IDENTICAL/);
    expect((await check(folder, reducer({ steps }, {}, anyoneReleases))).claim).toMatch(
      /^DIVERGENT The code takes Release\(c2\)/,
    );
  });

  test('must be ignored by name if they match no parameter', async () => {
    const options = reducer({ steps }, { meta: { at: 7 } });
    const first = await check(folder, options);
    expect([first.verdict, first.gaps]).toEqual([
      'incomplete',
      ['field Acquire.meta.at', 'field Release.meta.at'],
    ]);
    expect((await check(folder, advised(options, first))).claim).toMatch(/^IDENTICAL/);
  });

  test.for<[unknown, RegExp]>([
    [({ type, who }: Event) => [{ type, client: who }], /client .* no parameter of Acquire\(c\)/],
    [({ type, who }: Event) => ({ type, c: who }), /steps must give a list/],
    [{ Acquire: 'Acquire' }, /steps must be an object with a function for each kind/],
  ])('are an error of the binding with the entry %o', async ([given, message]) => {
    await expect(check(folder, reducer({ steps: given }))).rejects.toThrow(message);
  });
});

describe('a lease that its holder may release, and that may expire', () => {
  const spec = (expire: string) =>
    folder.write(
      module(
        'Lease',
        String.raw`CONSTANTS Client, None
VARIABLE holder
Init == holder = None
Take(c) == holder = None /\ holder' = c
Release(c) == holder = c /\ holder' = None
Expire == holder # None /\ holder' = None
Next == ${expire} \E c \in Client : Take(c) \/ Release(c)`,
        'Client = {a, b} None = None',
      ),
    );
  type Lease = { holder: string | null };
  const lease = (expires: (s: Lease) => boolean, more: object = {}) =>
    check(folder, {
      spec: 'Lease.tla',
      init: () => ({ holder: null }),
      events: [
        { type: 'tick' },
        ...['Take', 'Release'].flatMap((type) => ['a', 'b'].map((c) => ({ type, c }))),
      ],
      step(s: Lease, { type, c }: { type: string; c: string }) {
        if (type === 'Take') return s.holder === null ? { holder: c } : s;
        return (type === 'tick' ? expires(s) : s.holder === c) ? { holder: null } : s;
      },
      ...more,
    });

  test('must expire, although a release has the same effect', async () => {
    spec('Expire \\/');
    const steps = { tick: [{ type: 'Expire' }] };
    expect((await lease(() => true, { steps })).claim).toMatch(/^IDENTICAL/);
    expect((await lease(() => false, { steps })).claim).toMatch(/^DIVERGENT.*takes Expire/);
  });

  describe('in a specification with one action for both', () => {
    const steps = { tick: (_: object, { holder }: Lease) => [{ type: 'Release', c: holder }] };

    test('passes with a meaning that depends on the state', async () => {
      spec('');
      expect((await lease(() => true, { steps })).claim).toMatch(/^IDENTICAL/);
    });

    test('fails if the code ignores one of the two events in some state', async () => {
      spec('');
      const expires = ({ holder }: Lease) => holder === 'a';
      expect((await lease(expires, { steps })).claim).toMatch(
        /^DIVERGENT The code does nothing when it handles tick, although that means Release\(b\)/,
      );
      const accepted = await lease(expires, { steps, accept: { declined: ['Release'] } });
      expect([accepted.verdict, accepted.gaps]).toEqual(['identical', ['declined Release']]);
    });
  });

  test('may not be taken over by an expiry that no entry names', async () => {
    spec('Expire \\/');
    const stealing = (steps: object) =>
      check(folder, {
        spec: 'Lease.tla',
        init: () => ({ holder: null }),
        events: ['a', 'b'].map((c) => ({ type: 'Take', c })),
        step: (_: Lease, { c }: { c: string }) => ({ holder: c }),
        accept: { declined: ['Release', 'Expire'], untaken: ['Release'] },
        steps,
      });
    const { claim, details } = await stealing({});
    expect(claim).toMatch(/^DIVERGENT The code takes Take\(b\)/);
    expect(details).toContain('this has the effect of Expire; Take(b)');

    const Take = (event: object, { holder }: Lease) =>
      holder === null ? [event] : [{ type: 'Expire' }, event];
    expect((await stealing({ Take })).claim).toMatch(/^REFINES/);
  });
});

describe('an action without a label of its own', () => {
  const orders = (next: string, shipped: (o: number, open: number[]) => number | undefined) => {
    folder.write(
      module(
        'Orders',
        String.raw`VARIABLES open, last
Init == open = {1, 2} /\ last = 0
Close(o) == open' = open \ {o}
Ship(o) == Close(o) /\ last' = o
Drop(o) == Close(o) /\ UNCHANGED last
Reopen == open = {} /\ open' = {1, 2} /\ UNCHANGED last
Next == Reopen \/ ${next}`,
      ),
    );
    return check(folder, {
      spec: 'Orders.tla',
      init: () => ({ open: [1, 2], last: 0 }),
      events: ['Reopen', ...['Ship', 'Drop'].flatMap((type) => [1, 2].map((o) => ({ type, o })))],
      step(s: { open: number[]; last: number }, event: 'Reopen' | { type: string; o: number }) {
        if (event === 'Reopen') return s.open.length === 0 ? { ...s, open: [1, 2] } : s;
        const isShip = event.type === 'Ship';
        const o = isShip ? shipped(event.o, s.open) : event.o;
        if (o === undefined || !s.open.includes(o)) return s;
        return { open: s.open.filter((one) => one !== o), last: isShip ? o : s.last };
      },
    });
  };

  test.for([
    String.raw`\E o \in open : Ship(o) \/ Drop(o)`,
    String.raw`(open # {} /\ \E o \in open : Ship(o) \/ Drop(o))`,
  ])('is found by its name in %s', async (next) => {
    expect((await orders(next, (o) => o)).claim).toMatch(/^IDENTICAL/);
    const another = (o: number, open: number[]) => (open.includes(o) ? o : open[0]);
    expect((await orders(next, another)).verdict).toBe('divergent');
    expect((await orders(next, (o) => 3 - o)).verdict).toBe('divergent');
  });
});

test('a choice is matched even if further steps follow', async () => {
  folder.write(
    module(
      'Turn',
      String.raw`VARIABLES at, free
Init == at = 1 /\ free = FALSE
Pass == \E n \in {at} : ~free /\ free' = TRUE /\ UNCHANGED at
Grant == free /\ free' = FALSE /\ at' = 3 - at
Next == Pass \/ Grant`,
    ),
  );
  const turn = (mayPass: (n: number, at: number) => boolean) =>
    check(folder, {
      spec: 'Turn.tla',
      init: () => ({ at: 1, free: false }),
      events: [1, 2].map((n) => ({ type: 'Pass', n })),
      step: (s: { at: number }, { n }: { n: number }) =>
        mayPass(n, s.at) ? { ...s, at: 3 - s.at } : s,
    });
  expect((await turn((n, at) => n === at)).claim).toMatch(/^REFINES/);
  expect((await turn(() => true)).verdict).toBe('divergent');
});

describe("a node's own event", () => {
  const alarm = (mayRing: (id: string) => boolean, steps?: object) => {
    folder.write(
      module(
        'Alarm',
        String.raw`CONSTANTS Node, Chief
VARIABLE msgs
Init == msgs = {}
Ring(n) == n = Chief /\ msgs' = {[type |-> "bell"]}
Next == \E n \in Node : Ring(n)`,
        'Node = {a, b} Chief = a',
      ),
    );
    const code = {
      init: (id: string) => id,
      events: [{ type: 'Ring' }],
      step: (id: string, { type }: { type: string }) =>
        type === 'Ring' && mayRing(id) ? { state: id, messages: [{ type: 'bell' }] } : undefined,
      steps,
    };
    return check(folder, {
      spec: 'Alarm.tla',
      roles: () => ({ nodes: Reflect.apply(role, undefined, [['a', 'b'], code]) }),
      read: (_: object, msgs: []) => ({ msgs }),
    });
  };

  test("cannot take another node's step", async () => {
    expect((await alarm((id) => id === 'a')).claim).toMatch(/^IDENTICAL/);
    expect((await alarm(() => true)).claim).toMatch(/^DIVERGENT The code takes Ring\(b\)/);
  });

  test('can if its entry leaves the parameter to the code', async () => {
    const steps = { Ring: [{ type: 'Ring', n: undefined }] };
    expect((await alarm(() => true, steps)).claim).toMatch(/^IDENTICAL/);
  });

  test('has an entry that gets the name and the state of its node', async () => {
    const Ring = (_: object, id: string, state: string) =>
      id === state && id === 'a' ? [{ type: 'Ring' }] : [];
    expect((await alarm((id) => id === 'a', { Ring })).claim).toMatch(/^IDENTICAL/);
    expect((await alarm(() => true, { Ring })).claim).toMatch(/^DIVERGENT.*allows no step/);
  });
});

test('a retry timer that sends nothing is a gap, although a history shows no change', async () => {
  folder.write(
    module(
      'Retry',
      String.raw`VARIABLES sent, msgs
Init == sent = FALSE /\ msgs = {}
Send == ~sent /\ sent' = TRUE /\ msgs' = {[type |-> "data"]}
Resend == sent /\ msgs' = msgs \cup {[type |-> "data"]} /\ UNCHANGED sent
Read == UNCHANGED <<sent, msgs>>
Restart == sent' = (msgs # {}) /\ UNCHANGED msgs
Next == Send \/ Resend \/ Read \/ Restart`,
    ),
  );
  const sender = (retries: boolean) =>
    check(folder, {
      spec: 'Retry.tla',
      roles: () => ({
        sent: role('a', {
          init: () => false,
          events: [{ type: 'Send' }, { type: 'Resend' }, { type: 'Read' }],
          restart: (sent) => sent,
          step: (sent, { type }: { type: string }) =>
            type === (sent ? retries && 'Resend' : 'Send')
              ? { state: true, messages: [{ type: 'data' }] }
              : undefined,
        }),
      }),
      read: (nodes: object, msgs: []) => ({ ...nodes, msgs }),
    });
  expect((await sender(true)).claim).toMatch(/^IDENTICAL/);
  const { verdict, gaps } = await sender(false);
  expect([verdict, gaps]).toEqual(['incomplete', ['declined Resend']]);
});

describe('a list of events that depends on the state', () => {
  const calls = (type: string, clients: readonly string[]) => clients.map((c) => ({ type, c }));
  const listing = (releasers: (s: Lock) => readonly string[]) =>
    check(folder, {
      ...lock({ Release: anyoneReleases }),
      events: (s: Lock) => [...calls('Acquire', CLIENTS), ...calls('Release', releasers(s))],
    });

  test.for<[string, (s: Lock) => readonly string[]]>([
    ['only where it is enabled', ({ holder }) => holder],
    ['where only another guard fails', ({ holder }) => (holder.length > 0 ? holder : CLIENTS)],
  ])('is a gap if it has an event %s', async ([, releasers]) => {
    const { verdict, gaps } = await listing(releasers);
    expect([verdict, gaps]).toEqual(['incomplete', ['guard Release']]);
  });

  test('shows the missing guard once it has the event everywhere', async () => {
    expect((await listing(() => CLIENTS)).verdict).toBe('divergent');
  });

  test('is a gap if it has only the choices that the specification has', async () => {
    folder.write(
      module(
        'Jobs',
        "VARIABLE q\nInit == q = {1, 2}\nNext == \\E job \\in q : q' = {1, 2} \\ {job}",
      ),
    );
    const jobs = (listed: (q: number[]) => number[]) =>
      check(folder, {
        spec: 'Jobs.tla',
        init: () => ({ q: [1, 2] }),
        events: ({ q }: { q: number[] }) => listed(q).map((job) => ({ type: 'Next', job })),
        step: (s: { q: number[] }, { job }: { job: number }) =>
          s.q.includes(job) ? { q: [3 - job] } : s,
      });
    expect((await jobs((q) => q)).gaps).toEqual(['guard Next']);
    expect((await jobs((q) => [...q, 3])).gaps).toEqual([]);
  });

  test('is no gap if only the meanings of its events depend on the state', async () => {
    const { claim } = await check(folder, {
      spec: 'Lock.tla',
      init: lock().init,
      events: () => calls('toggle', CLIENTS),
      step: (s: Lock, { c }: { c: string }) => release(s, c) ?? acquire(s, c),
      steps: {
        toggle: ({ c }: { c: string }, { holder }: Lock) => [
          { type: holder.includes(c) ? 'Release' : 'Acquire', c },
        ],
      },
    });
    expect(claim).toMatch(/^IDENTICAL/);
  });
});
