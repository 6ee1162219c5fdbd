import { expect, it } from 'vitest';
import { LateCommits } from '../../../src/replica/late-commits.ts';

const NEVER = undefined;

interface Load {
  /** The length of the command that arrives at this time, if any. */
  readonly command?: (now: number) => number | undefined;
  /** How long each commit takes. */
  readonly wait?: number;
  /** Replaces `wait` with the time at which a command is committed. */
  readonly committedAt?: (arrivedAt: number) => number;
  /** How long the data to a voter waits for its receipt, if the voter gets any. */
  readonly linkWait?: (voter: string, now: number) => number | undefined;
  readonly beforeBeat?: (lateCommits: LateCommits, now: number) => void;
}

const every = (period: number) => (now: number) => (now % period === 0 ? 1000 : undefined);

/** A message blocks the links for 30 s, and the commands behind it are committed within 1 s. */
const BEHIND_ONE_MESSAGE: Load = {
  committedAt: (at) => Math.max(at, 30_000 + at / 30),
  linkWait: (_, now) => (now < 30_000 ? now : Math.max(0, 30 * (31_000 - now))),
};

/** When a leader with an election timeout of 1 s first wants to make way. */
function makesWayAt(load: Load): number | undefined {
  const { command = every(1000), wait = 3000, linkWait = () => wait, beforeBeat } = load;
  const { committedAt = (at) => at + wait } = load;
  const lateCommits = new LateCommits(1000);
  const arrivals: number[] = [];
  for (let now = 0; now < 120_000; now += 100) {
    const length = command(now);
    if (length !== undefined) lateCommits.proposed(arrivals.push(now), length, now);
    for (const voter of 'bc') {
      const waited = linkWait(voter, now);
      if (waited !== undefined)
        lateCommits.delayed(voter, { direction: 'out', queuedAt: now - waited }, now);
    }
    beforeBeat?.(lateCommits, now);
    lateCommits.beat(arrivals.filter((at) => committedAt(at) <= now).length, now);
    if (lateCommits.shouldMakeWay(['b', 'c'], now)) return now;
  }
  return NEVER;
}

it('a leader makes way after ten election timeouts of late commits on slow links', () => {
  expect(makesWayAt({})).toBe(10_000);
});

it('a leader stays if its commits take less than two election timeouts', () => {
  expect(makesWayAt({ wait: 1900 })).toBe(NEVER);
});

it('a leader stays if its commits are late although a link is fast', () => {
  expect(makesWayAt({ linkWait: () => 100 })).toBe(NEVER);
  expect(makesWayAt({ linkWait: () => undefined })).toBe(NEVER);
  expect(makesWayAt({ linkWait: (voter) => (voter === 'b' ? 100 : 3000) })).toBe(NEVER);
});

it('a voter that gets its entries from another member does not count as a fast link', () => {
  expect(makesWayAt({ linkWait: (voter) => (voter === 'b' ? undefined : 3000) })).toBe(10_000);
});

it('a leader stays if small commands wait behind a large one', () => {
  const command = (now: number) => (now === 0 ? 4_000_000 : now < 30_000 ? 1000 : undefined);
  expect(makesWayAt({ command, ...BEHIND_ONE_MESSAGE })).toBe(NEVER);
});

it('a leader stays if its commands wait behind a large command of another group', () => {
  expect(makesWayAt(BEHIND_ONE_MESSAGE)).toBe(NEVER);
});

it('a leader with a single late entry makes way if other data keeps its links slow', () => {
  const command = (now: number) => (now === 0 ? 100 : undefined);
  expect(makesWayAt({ command, wait: Infinity, linkWait: () => 3000 })).toBe(22_100);
});

it('a large command is no excuse for the late commits that follow it', () => {
  const command = (now: number) => (now === 0 ? 4_000_000 : every(1000)(now));
  expect(makesWayAt({ command })).toBe(11_000);
});

it('slow commands add up if each follows the answer to the last, but not after a pause', () => {
  expect(makesWayAt({ command: every(3000) })).toBe(11_000);
  expect(makesWayAt({ command: every(6000) })).toBe(NEVER);
});

it('the time in which a large message arrives is no pause', () => {
  const receiving = (queuedAt: (now: number) => number): Load => ({
    command: every(6000),
    beforeBeat: (lateCommits, now) =>
      lateCommits.delayed('b', { direction: 'in', queuedAt: queuedAt(now) }, now),
  });
  expect(makesWayAt(receiving((now) => now - (now % 6000)))).toBe(20_000);
  expect(makesWayAt(receiving((now) => now))).toBe(NEVER);
});

it('a successor makes way only after 30 election timeouts without a late commit', () => {
  const loadFrom = (start: number): Load => ({
    command: (now) => (now >= start ? every(1000)(now) : undefined),
    beforeBeat: (lateCommits, now) => now === 0 && lateCommits.beginProbation(now),
  });
  expect(makesWayAt(loadFrom(20_000))).toBe(NEVER);
  expect(makesWayAt(loadFrom(30_000))).toBe(40_000);
});

it('a former leader abstains until its backlog has arrived, but not for later traffic', () => {
  const lateCommits = new LateCommits(1000);
  expect(lateCommits.abstains(0)).toBe(false);
  lateCommits.madeWay(10_000);
  lateCommits.delayed('b', { direction: 'out', queuedAt: 9000 }, 14_000);
  lateCommits.delayed('b', { direction: 'out', queuedAt: 11_000 }, 18_000);
  expect([18_999, 19_000].map((now) => lateCommits.abstains(now))).toEqual([true, false]);
});
