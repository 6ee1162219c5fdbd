/** Bugs whose effect is a legal step of the specification, but the step of another event. */
import { expect, test } from 'vitest';
import { role } from '../../../../conformance/index.ts';
import { module, project } from '../adapters/support.ts';
import { check } from './support.ts';

const folder = project();

interface Sender {
  readonly sent: number;
  readonly acked: number;
}

interface Event {
  readonly type: string;
  readonly n?: number;
}

type Result = { state: Sender; messages?: object[] } | undefined;

function correct(s: Sender, { type, n = 0 }: Event): Result {
  if (type === 'ack') return n > s.acked ? { state: { ...s, acked: n } } : undefined;
  if (type !== 'write' || s.sent === 2) return undefined;
  return { state: { ...s, sent: s.sent + 1 }, messages: [{ type: 'ack', n: s.sent + 1 }] };
}

const restart = (s: Sender): Sender => ({ ...s, acked: 0 });

function run(
  step: (s: Sender, event: Event) => Result,
  {
    steps = () => undefined,
    next = 'Receive',
  }: { steps?: (event: Event) => { type: string }[] | undefined; next?: string },
) {
  folder.write(
    module(
      'Acks',
      String.raw`VARIABLES sent, acked, msgs
Init == sent = 0 /\ acked = 0 /\ msgs = {}
Write == sent < 2 /\ sent' = sent + 1 /\ msgs' = msgs \cup {sent + 1} /\ UNCHANGED acked
Record(m) == m > acked /\ acked' = m /\ UNCHANGED <<sent, msgs>>
Receive == \E m \in msgs : Record(m)
Restart == acked' = 0 /\ UNCHANGED <<sent, msgs>>
Next == Write \/ Restart \/ ${next}`,
      '',
    ),
  );
  const events = [{ type: 'write' }, { type: 'tick' }];
  const code = { init: () => ({ sent: 0, acked: 0 }), step, events, restart, steps };
  return check(folder, {
    spec: 'Acks.tla',
    roles: () => ({ sender: role('s', code) }),
    read: ({ sender }: { sender: Sender }, msgs: Event[]) => ({
      ...sender,
      msgs: msgs.map(({ n }) => n),
    }),
  });
}

const tickWrites = (s: Sender, e: Event): Result =>
  correct(s, e.type === 'tick' ? { type: 'write' } : e);
const silentTick = (e: Event): [] | undefined => (e.type === 'tick' ? [] : undefined);

test('correct code passes, also if an event must be silent', async () => {
  expect((await run(correct, {})).claim).toMatch(/^IDENTICAL/);
  expect((await run(correct, { steps: silentTick })).claim).toMatch(/^IDENTICAL/);
});

test.for<[string, (s: Sender, e: Event) => Result]>([
  [
    'ack is meant to take Restart',
    (s, e) => ((e.n ?? s.acked) < s.acked ? { state: restart(s) } : correct(s, e)),
  ],
  [
    'tick is meant to take Restart',
    (s, e) => (e.type === 'tick' ? { state: restart(s) } : correct(s, e)),
  ],
  ['tick is meant to take Write', tickWrites],
])('the check is incomplete, and asks whether %s', async ([text, step]) => {
  expect((await run(step, {})).claim).toMatch(new RegExp(`^INCOMPLETE.*${text}`));
});

test('an event with an empty list of steps fails if it changes a variable', async () => {
  expect((await run(tickWrites, { steps: silentTick })).claim).toMatch(
    /^DIVERGENT.*allows no step/,
  );
});

test('naming a definition whose steps have another name is an error of the binding', async () => {
  const steps = (e: Event) => (e.type === 'ack' ? [{ type: 'Record' }] : undefined);
  await expect(run(correct, { steps, next: '\\E m \\in msgs : Record(m)' })).rejects.toThrow(
    'steps names Record, but its steps are called Next',
  );
});
