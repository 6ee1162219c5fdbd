/** The printed table passes correct code, and does not follow the bug of wrong code. */
import { describe, expect, test } from 'vitest';
import { gapsIn } from '../../../../conformance/runner/index.ts';
import { module, project } from '../stateful/support.ts';
import { acquire, advised, check, LOCK, type Lock, lock, release, SHIP, ship } from './support.ts';

const folder = project();
folder.write({ ...LOCK, ...SHIP });

/** The lines that the first check prints, and the label of the check that has them. */
async function followed(options: object): Promise<{ lines: string; label: string }> {
  const first = await check(folder, options);
  expect(first.verdict).toBe('incomplete');
  const second = await check(folder, advised(options, first));
  const lines = gapsIn(first.result.caveats).map(({ acceptance }) =>
    Reflect.get(acceptance, 'line'),
  );
  return { lines: lines?.join('\n') ?? '', label: second.claim.split(' ')[0] ?? '' };
}

type Make = (isLock: boolean, c: string) => unknown;
type Step = (s: Lock, isLock: boolean, c: string) => Lock | undefined;

const right: Step = (s, isLock, c) => (isLock ? acquire : release)(s, c);

function reducer(make: Make, step: Step = right): object {
  const calls = [true, false].flatMap((isLock) =>
    ['c1', 'c2', 'c3'].map((c) => [make(isLock, c), [isLock, c] as const] as const),
  );
  const meant = new Map(calls);
  return {
    spec: 'Lock.tla',
    init: lock().init,
    events: [...meant.keys()],
    step: (s: Lock, event: unknown) => step(s, ...(meant.get(event) ?? expect.fail())),
  };
}

class Request {
  readonly kind: string;
  readonly id: string;

  constructor(isLock: boolean, id: string) {
    this.kind = isLock ? 'lock' : 'unlock';
    this.id = id;
  }
}

test.for<[string, Make]>([
  [
    "lock: (e) => [{ type: 'Acquire', c: e.id }],",
    (isLock, id) => ({ kind: isLock ? 'lock' : 'unlock', id }),
  ],
  ["unlock: (e) => [{ type: 'Release', c: e.id }],", (isLock, id) => new Request(isLock, id)],
  [
    "'lock/take': (e) => [{ type: 'Acquire', c: e.payload['user id'] }],",
    (isLock, id) => ({
      type: isLock ? 'lock/take' : 'lock/give',
      payload: { 'user id': id, n: 1 },
    }),
  ],
  ["'0': (e) => [{ type: 'Release', c: e.by }],", (isLock, by) => ({ type: Number(isLock), by })],
  [
    "e.op === 'in' ? [{ type: 'Acquire', c: e.by }] :",
    (isLock, by) => ({ by, op: isLock ? 'in' : 'out' }),
  ],
  ["e[0] === false ? [{ type: 'Release', c: e[1] }] :", (isLock, c) => [isLock, c]],
  [
    String.raw`'it\'s */ \n\\': (e) =>`,
    (isLock, id) => ({ type: isLock ? "it's */ \n\\" : '`x`', id }),
  ],
  [
    "'unlock c2': () => [{ type: 'Release', c: 'c2' }],",
    (isLock, c) => `${isLock ? 'lock' : 'unlock'} ${c}`,
  ],
])('%s', async ([line, make]) => {
  const { lines, label } = await followed(reducer(make));
  expect(lines).toContain(line);
  expect(label).toBe('IDENTICAL');

  const anyone: Step = (s, isLock, c) => right(s, isLock, isLock ? c : (s.holder[0] ?? ''));
  expect((await followed(reducer(make, anyone))).label).toBe('DIVERGENT');
});

test('a field that chooses the action gets a line for each value', async () => {
  const { lines, label } = await followed({ ...ship(), steps: undefined });
  expect(lines).toContain("e.yes === false ? [{ type: 'Decline', s: e.site }] :");
  expect(label).toBe('REFINES');
});

test('a parameter that the kind of event fixes gets its value', async () => {
  folder.write(
    module(
      'Verdict',
      `VARIABLE said
Init == said = "nothing"
Say(v) == said = "nothing" /\\ said' = v
Next == \\E v \\in {"yes", "no"} : Say(v)`,
    ),
  );
  const { lines, label } = await followed({
    spec: 'Verdict.tla',
    init: () => ({ said: 'nothing' }),
    events: ['approve', 'reject'],
    step: (s: { said: string }, event: string) =>
      s.said === 'nothing' ? { said: event === 'approve' ? 'yes' : 'no' } : s,
  });
  expect(lines).toContain("reject: () => [{ type: 'Say', v: 'no' }],");
  expect(label).toBe('IDENTICAL');
});

test('a name counts for more than the effect, so swapped events fail', async () => {
  const make: Make = (isLock, id) => ({ type: isLock ? 'LOCK_ACQUIRE' : 'lock/release', id });
  const { lines, label } = await followed(reducer(make, (s, isLock, c) => right(s, !isLock, c)));
  expect(lines).toContain("[{ type: 'Acquire', c: e.id }], // the code takes only Release");
  expect(label).toBe('DIVERGENT');
});

test('an event that has taken two actions gets only one of them', async () => {
  const make: Make = (isLock, id) => ({ type: isLock ? 'in' : 'out', id });
  const toggles: Step = (s, isLock, c) => release(s, c) ?? right(s, isLock, c);
  const { lines, label } = await followed(reducer(make, toggles));
  expect(lines).toContain('// the code also takes');
  expect(label).toBe('DIVERGENT');
});

test('a field with values of another form is proposed, and not ignored', async () => {
  const make: Make = (isLock, c) => ({ type: isLock ? 'Acquire' : 'Release', at: Number(c[1]) });
  const options = reducer(make);
  const first = await check(folder, options);
  expect(first.gaps).toEqual(['unnamed Acquire', 'unnamed Release']);
  expect((await followed(options)).lines).toContain('e.at has other values than c');
  expect((await check(folder, advised(options, first))).claim).toMatch(
    /^DIVERGENT.*the model has no Acquire with these arguments/,
  );
});

test.for([
  [true, 'ping: () => [], // it has never changed a variable', 'REFINES'],
  [false, 'ping: () => undefined, // the code always ignores it', 'INCOMPLETE'],
] as const)('a silent event that is handled: %s', async ([isHandled, line, expected]) => {
  type Counter = { x: number; pinged: boolean };
  const { lines, label } = await followed({
    spec: 'Counter.tla',
    init: () => ({ x: 0, pinged: false }),
    events: ['up', 'clear', 'ping'],
    step: (s: Counter, event: string) =>
      event === 'ping'
        ? { ...s, pinged: isHandled }
        : { ...s, x: event === 'up' ? Math.min(3, s.x + 1) : s.x % 3 },
    read: ({ x }: Counter) => ({ x }),
  });
  expect(lines).toContain(line);
  expect(label).toBe(expected);
});

test('a guess from the effect alone names the actions that it may have been swapped with', async () => {
  const { lines } = await followed(reducer((isLock, id) => ({ type: isLock ? 'in' : 'out', id })));
  expect(lines).toContain(
    "[{ type: 'Acquire', c: e.id }], // or Release? Only the code says which",
  );
});

describe('an event that carries a whole message', () => {
  type Packet = { what: string; n: number };
  const mail = (form: (packet: Packet) => object, steps?: object) => {
    folder.write(
      module(
        'Mail',
        String.raw`VARIABLE box
Init == box = {[what |-> "ask", n |-> 1], [what |-> "tell", n |-> 1]}
Answer(m) == m.what = "ask" /\ box' = box \ {m}
File(m) == m.what = "tell" /\ box' = box \ {m}
Next == \E m \in box : Answer(m) \/ File(m)`,
      ),
    );
    const all = ['ask', 'tell'].map((what) => ({ what, n: 1 }));
    const events = all.map((packet) => ({ type: 'got', packet: form(packet) }));
    return {
      spec: 'Mail.tla',
      init: () => ({ box: all }),
      events,
      step: ({ box }: { box: Packet[] }, event: (typeof events)[0]) => ({
        box: box.filter((one) => one !== all[events.indexOf(event)]),
      }),
      steps,
    };
  };

  test('gets it as one argument', async () => {
    const { lines, label } = await followed(mail((packet) => packet));
    expect(lines).toContain("e.packet.what === 'ask' ? [{ type: 'Answer', m: e.packet }] :");
    expect(label).toBe('IDENTICAL');
  });

  test('is told to convert one of another form, and not to ignore its fields', async () => {
    const options = mail(({ what, n }) => ({ sort: what, number: n }));
    expect((await check(folder, options)).gaps).toEqual(['unnamed got']);
    expect((await followed(options)).lines).toContain('e.packet has other values than m');
  });

  test('has its tag mapped by an entry whose last branch does not test it', async () => {
    const got = ({ packet: { what, n } }: { packet: Packet }) => [
      what === 'ask'
        ? { type: 'Answer', m: { what, n } }
        : { type: 'File', m: { what: 'tell', n } },
    ];
    expect(
      (
        await check(
          folder,
          mail((packet) => packet, { got }),
        )
      ).claim,
    ).toMatch(/^IDENTICAL/);
  });
});

test('the actions and choices below a set that depends on the state are proposed by name', async () => {
  folder.write(
    module(
      'Queue',
      String.raw`VARIABLE q
Init == q = {}
Put == \E job \in {1, 2} \ q : q' = q \cup {job}
Take(j) == q' = q \ {j}
Next == Put \/ \E j \in q : Take(j)`,
    ),
  );
  const { lines, label } = await followed({
    spec: 'Queue.tla',
    init: () => ({ q: [] }),
    events: ['in', 'out'].flatMap((type) => [1, 2].map((id) => ({ type, id }))),
    step: ({ q }: { q: number[] }, { type, id }: { type: string; id: number }) => ({
      q: [1, 2].filter((job) => (job === id ? type === 'in' : q.includes(job))),
    }),
  });
  expect(lines).toContain("in: (e) => [{ type: 'Put', job: e.id }],");
  expect(lines).toContain("out: (e) => [{ type: 'Take', j: e.id }],");
  expect(label).toBe('IDENTICAL');
});

test('an entry that gives undefined is not called missing', async () => {
  const options = reducer((isLock, id) => ({ type: isLock ? 'in' : 'out', id }));
  const steps = {
    in: ({ id }: { id: string }) => [{ type: 'Acquire', c: id }],
    out: () => undefined,
  };
  const { result } = await check(folder, { ...options, steps });
  expect(gapsIn(result.caveats).map(({ text }) => text)).toEqual([
    'the event out, whose entry in `steps` gives undefined',
  ]);
});
