import { expect, it } from 'vitest';
import type { Role } from '../../../src/replica/contract/runnable.ts';
import { Timers } from '../../../src/replica/elections.ts';

/** When server a gives up on the others, if it sees nothing but a packet of `peer` every 50 ms. */
function givesUpAt(
  role: Role,
  peer: string,
  queuedAt: (now: number) => number,
  hasSteppedDown = false,
): number {
  let now = 0;
  const view = {
    role,
    leader: role === 'leader' ? 'a' : 'b',
    term: 1,
    commit: 0,
    first: 1,
    last: 0,
    voters: [...'abc'],
    learners: [],
  };
  const timers = new Timers(
    { self: 'a', heartbeat: 100, election: 1000 },
    { now: () => now, random: () => 0 },
    view,
  );
  if (hasSteppedDown) timers.steppedDown(peer, view);
  for (; now < 10_000; now += 50) {
    timers.delayed(peer, { direction: 'in', queuedAt: queuedAt(now) }, view);
    const events = timers.due(false, 50, view);
    if (role === 'leader' ? timers.heardVoters(view)?.length === 0 : events.length > 0) return now;
  }
  return Infinity;
}

it.each(['follower', 'leader'] as const)(
  'a %s waits for one slow message, but not for endless new traffic',
  (role) => {
    expect(givesUpAt(role, 'b', () => 0)).toBe(Infinity);
    expect(givesUpAt(role, 'b', (now) => now)).toBe(1600);
  },
);

it('a follower does not wait for the packets of a leader that has stepped down', () => {
  expect(givesUpAt('follower', 'b', () => 0, true)).toBe(100);
});

it("another follower's traffic does not excuse a silent leader", () => {
  expect(givesUpAt('follower', 'c', () => 0)).toBe(1000);
});
