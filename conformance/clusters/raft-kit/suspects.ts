/**
 * Finds the steps at which a run probably went wrong. A violation often shows many steps after its
 * cause: a follower drops an entry, and only a later leader applies another. The search has already
 * noted the first step that broke each rule for steps, and a shrunk schedule has few others. The
 * logs may be a guess and messages are opaque, so the result is only advice.
 */
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import type { RaftRule } from './rules.ts';
import { commandsText, droppedBy, type Logs } from './step-text.ts';
import { isUpToDate } from './view.ts';

export interface Suspect {
  readonly event: Event;
  /** A phrase that follows the name of the step's node. */
  readonly reason: string;
}

/** Explains the last of the events, which has broken a rule. It may clear that step. */
type Explain = (last: Event, events: readonly Event[], run: Cluster) => readonly Suspect[];

const because =
  (reason: string): Explain =>
  (event) => [{ event, reason }];

const EXPLANATIONS: Partial<Record<RaftRule, Explain>> = {
  TermNeverDecreases: (event, events) =>
    event.step.type === 'restart'
      ? lostInRestart('term', event, events)
      : [{ event, reason: 'goes back to an older term' }],
  RestartKeepsLog: (event, events) => lostInRestart('log', event, events),
  DeletesOnlyConflicts(event) {
    const dropped = commandsText(droppedBy(event));
    const reason = `drops ${dropped}, although its leader's log has no conflict there`;
    return dropped === '' ? [] : [{ event, reason }];
  },
  FollowerCopiesLeader: because("gets a log that is no prefix of its leader's"),
  CommitsWithMajority: because('commits an entry that no majority has stored in its term'),
  CommitsOwnTerm: because('commits an entry of an older term by counting its copies'),
  // A follower may apply an entry before its leader does, so a guess needs more evidence.
  OnlyLeaderCommits: (event, events, run) =>
    run.supports('hiddenLog') && isOnMajority(event, events, run)
      ? []
      : [{ event, reason: 'commits an entry that no leader has committed' }],
  LeaderCompleteness: explainIncompleteLeader,
  ElectionSafety: explainSecondLeader,
};

/** The rules above that a run without known logs can break. */
const OF_TERMS: readonly RaftRule[] = ['TermNeverDecreases', 'ElectionSafety'];

/** @param events the run up to the violation of a safety rule */
export function suspectsOf(run: Cluster, events: readonly Event[], logs: Logs): readonly Suspect[] {
  const broken = [...run.warnings, ...run.broken]
    .filter(([, steps]) => steps <= events.length)
    .filter(([rule]) => logs !== 'hidden' || OF_TERMS.includes(rule))
    .sort(([, a], [, b]) => a - b);
  const delays = events
    .filter(({ trace }) => trace?.delayed !== undefined)
    .map((event) => ({ event, reason: 'has a goroutine that is overtaken before it goes on' }));

  for (const [rule, steps] of broken) {
    const event = events[steps - 1];
    const found = (event && EXPLANATIONS[rule]?.(event, events.slice(0, steps), run)) ?? [];
    if (found.length > 0) return [...delays, ...found];
  }
  const last = events
    .slice(-1)
    .map((event) => ({ event, reason: 'is the first to show the violation' }));
  return [...delays, ...last];
}

/** Explains how the last leader of a healthy cluster has lost its term. */
export function suspectsOfLostLeader(events: readonly Event[]): readonly Suspect[] {
  const leader = events.findLast(({ before }) => before.state === 'Leader');
  if (leader === undefined) return [];
  const { node: name } = leader.step;
  const { term } = leader.before;
  const end = events.find(({ after }) => after.term > term);
  if (end === undefined) return [{ event: leader, reason: 'stops leading' }];

  const earlier = events.slice(0, events.indexOf(end));
  const { node } = end.step;
  const own = earlier.filter(
    ({ step, after }) => step.node === name && after.state === 'Leader' && after.term === term,
  );
  const spoke = own.findLast(({ sent }) => sent.length > 0);
  const heard = earlier.findLast(
    ({ step, received }) =>
      step.node === node && own.some((e) => received && e.sent.includes(received)),
  );
  return [
    spoke
      ? { event: spoke, reason: 'sends its last message as the leader' }
      : own[0] && { event: own[0], reason: 'becomes leader, but never sends a heartbeat' },
    heard && { event: heard, reason: `hears from ${name} for the last time` },
    { event: end, reason: `starts a new term, although ${name} leads` },
  ].filter((suspect) => suspect !== undefined);
}

function lostInRestart(
  part: 'term' | 'log',
  restart: Event,
  events: readonly Event[],
): readonly Suspect[] {
  const change = events.findLast(
    ({ step, before, after }) =>
      step.node === restart.step.node && step.type !== 'restart' && before[part] !== after[part],
  );
  return [
    ...(change === undefined ? [] : [{ event: change, reason: `changes its ${part}` }]),
    { event: restart, reason: `restarts with another ${part}, so it was not saved or not loaded` },
  ];
}

function isOnMajority({ after }: Event, events: readonly Event[], { setup }: Cluster): boolean {
  const at = after.commitIndex - 1;
  const views = new Map(events.map((event) => [event.step.node, event.after]));
  const holders = [...views.values()].filter(({ log }) => log[at] === after.log[at]);
  return 2 * holders.length > setup.names.length;
}

/** The steps in which other nodes got a message from this node, while it ran for this term. */
function requestsOf({ step, after }: Event, events: readonly Event[]): readonly Event[] {
  return events.filter(
    ({ received }) =>
      received?.from === step.node &&
      received.sender.term === after.term &&
      received.sender.state !== 'Leader' &&
      events[received.cause]?.received === undefined,
  );
}

function explainIncompleteLeader(elected: Event, events: readonly Event[]): readonly Suspect[] {
  const { node } = elected.step;
  const vote = requestsOf(elected, events).find(({ after }) => !isUpToDate(elected.after, after));
  return [
    ...(vote === undefined
      ? []
      : [{ event: vote, reason: `must refuse ${node}, whose log is older` }]),
    { event: elected, reason: 'becomes leader without a committed entry' },
  ];
}

function explainSecondLeader(second: Event, events: readonly Event[]): readonly Suspect[] {
  const { term } = second.after;
  const first = events.find(({ after }) => after.state === 'Leader' && after.term === term);
  const wins = { event: second, reason: `becomes the second leader of term ${term}` };
  if (second.before.state === 'Leader')
    return [{ event: second, reason: `stays leader, although it adopts term ${term}` }];
  if (first === undefined) return [wins];

  // A candidate has voted for itself.
  const asked = new Set([first.step.node, second.step.node]);
  const requests = new Set([...requestsOf(first, events), ...requestsOf(second, events)]);
  const again = events
    .filter((event) => requests.has(event))
    .find(({ step }) => asked.has(step.node) || !asked.add(step.node));
  if (again === undefined) return [wins];

  const hasRestarted = events
    .slice(0, events.indexOf(again))
    .some(({ step }) => step.type === 'restart' && step.node === again.step.node);
  const reason = `is asked for a second vote in term ${term}${hasRestarted ? ', after a restart' : ''}`;
  return [{ event: again, reason }, wins];
}
