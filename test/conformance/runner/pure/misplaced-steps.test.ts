/** Bugs whose effect is a legal step of the specification, but the step of another event. */
import { expect, test } from 'vitest';
import { role } from '../../../../conformance/index.ts';
import { module, project } from '../stateful/support.ts';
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
  { steps = {}, next = 'Receive' }: { steps?: object; next?: string } = {},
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
  const code = {
    init: () => ({ sent: 0, acked: 0 }),
    step,
    events,
    restart,
    steps: { write: [{ type: 'Write' }], tick: [], ...steps },
  };
  return check(folder, {
    spec: 'Acks.tla',
    roles: () => ({ sender: role('s', code) }),
    read: ({ sender }: { sender: Sender }, msgs: Event[]) => ({
      ...sender,
      msgs: msgs.map(({ n }) => n),
    }),
  });
}

const ackRestarts = (s: Sender, e: Event): Result =>
  (e.n ?? s.acked) < s.acked ? { state: restart(s) } : correct(s, e);

test('correct code passes, with an event that must be silent', async () => {
  expect((await run(correct)).claim).toMatch(/^IDENTICAL.*a message that `steps` does not name/);
});

test('the check is incomplete if a message takes the step of an own event', async () => {
  expect((await run(ackRestarts)).claim).toMatch(/^INCOMPLETE.*ack is meant to take Restart/);
});

test.for(['Receive', '\\E m \\in msgs : Record(m)'])(
  'an entry decides that question, below %s',
  async (next) => {
    const steps = { ack: ({ n }: Event) => [{ type: 'Record', m: n }] };
    expect((await run(correct, { steps, next })).claim).toMatch(/^IDENTICAL/);
    expect((await run(ackRestarts, { steps, next })).verdict).toBe('divergent');
  },
);

test.for<[string, (s: Sender) => Result]>([
  ['Restart', (s) => ({ state: restart(s) })],
  ['Write', (s) => correct(s, { type: 'write' })],
])('an event with an empty list of steps fails if it takes %s', async ([name, tick]) => {
  const { claim, details } = await run((s, e) => (e.type === 'tick' ? tick(s) : correct(s, e)));
  expect(claim).toMatch(/^DIVERGENT.*allows no step/);
  expect(details).toContain(`this has the effect of ${name}.`);
});

test('naming a part of an action is an error of the binding', async () => {
  const steps = { ack: [{ type: 'Record' }] };
  const next = 'LET Any == sent > 0 /\\ \\E m \\in msgs : Record(m) IN Any';
  await expect(run(correct, { steps, next })).rejects.toThrow(
    'steps names Record, but its steps are called Next',
  );
});
