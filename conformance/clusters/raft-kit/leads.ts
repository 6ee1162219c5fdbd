/**
 * Remembers a short way to each fact that a run has shown, and proposes the least visited ones as
 * the starts of new runs.
 */
import type { Random } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Cluster } from './cluster.ts';
import type { Event } from './events.ts';
import { parseSchedule, type Schedule, scheduleText } from './schedule.ts';
import { isFork, type View } from './view.ts';

interface Lead {
  /** The text takes less memory than the steps, which refer to their messages. */
  way: string;
  length: number;
  visits: number;
}

/** Each choice compares this many random leads. */
const DRAWS = 12;

const groupOf = (groups: Map<string, Lead[]>, name: string): Lead[] =>
  getOrCompute(groups, name, () => []);

export class Leads {
  private readonly maxLength: number;
  private readonly byFact: Map<string, Lead> = new Map();
  private readonly situations: Lead[] = [];
  /** The leads that break a rule of the second level, for each rule. */
  private readonly warnings: Map<string, Lead[]> = new Map();
  private readonly hazards: Map<string, Lead[]> = new Map();

  constructor(maxLength: number) {
    this.maxLength = maxLength;
  }

  /** Undefined means a run from the initial state. */
  choose(random: Random): Schedule | undefined {
    const kind = random.below(10);
    if (kind < 3) return undefined;
    const groups = kind < 6 && this.warnings.size > 0 ? this.warnings : this.hazards;
    const leads = (kind < 8 ? random.pick([...groups.values()]) : undefined) ?? this.situations;
    const drawn = Array.from({ length: DRAWS }, () => random.pick(leads) ?? []).flat();
    const [rarest] = drawn.sort((a, b) => a.visits - b.visits);
    if (rarest === undefined) return undefined;
    rarest.visits += 1;
    return parseSchedule(rarest.way);
  }

  /**
   * Learning all facts of a long run would take longer than the run. A rule that it breaks may be
   * the only trace of a bug, though.
   */
  learnWarnings(run: Cluster): void {
    for (const [rule, length] of run.isOver ? [] : run.warnings) {
      const event = run.events[length - 1];
      if (event === undefined) continue;
      this.note(
        `${rule} ${run.initial.size} ${factOf(event, [])}`,
        run,
        length,
        groupOf(this.warnings, rule),
      );
    }
  }

  private note(fact: string, { events, initial }: Cluster, length: number, list: Lead[]): Lead {
    let lead = this.byFact.get(fact);
    if (lead === undefined) {
      lead = { way: '', length: Number.POSITIVE_INFINITY, visits: 0 };
      list.push(lead);
      this.byFact.set(fact, lead);
    }
    if (length < lead.length) {
      lead.length = length;
      lead.way = scheduleText({
        size: initial.size,
        steps: events.slice(0, length).map(({ step }) => step),
      });
    }
    return lead;
  }

  learn(run: Cluster): void {
    const { events, initial, warnings, isOver } = run;
    const views = new Map(initial);
    const seen = new Set<string>();
    let hasRace = false;
    const note = (fact: string, length: number, list: Lead[]): void => {
      const lead = this.note(fact, run, length, list);
      if (!seen.has(fact)) lead.visits += 1;
      seen.add(fact);
    };
    for (const [position, event] of events
      .slice(0, Math.min(this.maxLength, events.length - Number(isOver)))
      .entries()) {
      views.set(event.step.node, event.after);
      hasRace ||= event.step.hold !== undefined;
      const rules =
        warnings.size === 0
          ? []
          : [...warnings].flatMap(([rule, length]) => (length === position + 1 ? [rule] : []));
      if (mayHaveForgotten(events[position - 1], event))
        note(
          `forgot ${factOf(event, [...views.values()])}`,
          position + 1,
          groupOf(this.hazards, 'forgot'),
        );
      // A run that starts with a race cannot be judged at the second level.
      if (event.observation === undefined || (hasRace && rules.length === 0)) continue;
      const fact = factOf(event, [...views.values()]);
      note(fact, position + 1, this.situations);
      for (const name of [...rules, ...hazardsOf(event, [...views.values()])])
        note(
          `${name} ${fact}`,
          position + 1,
          groupOf(rules.length > 0 ? this.warnings : this.hazards, name),
        );
    }
  }
}

/** Whether a follower has crashed after a reply, and before its write. */
function mayHaveForgotten(previous: Event | undefined, { step, before }: Event): boolean {
  const hasReplied =
    previous?.step.node === step.node &&
    previous.step.hold !== undefined &&
    previous.sent.length > 0;
  return hasReplied && step.type === 'restart' && before.state === 'Follower';
}

/** Legal situations in which implementations often go wrong. */
function hazardsOf(
  { before, after, replicated }: Event,
  views: readonly View[],
): readonly string[] {
  const isElected = after.state === 'Leader' && before.state !== 'Leader';
  const forks = isElected ? views.filter((view) => isFork(after, view)) : [];
  const isOverwritten =
    after.log.length < replicated && (isElected || after.log.length < before.log.length);
  const isUniform = views.every(({ members }) => members === before.members);
  const configurations = isUniform
    ? 1
    : new Set(views.map(({ members }) => members.join(' '))).size;
  const hasNewMembers = after.members !== before.members;
  const needSnapshot =
    after.state === 'Leader' && after.snapshotIndex > 0
      ? views.filter(
          (view) =>
            view.log[after.snapshotIndex - 1]?.term !== after.log[after.snapshotIndex - 1]?.term,
        )
      : [];
  return [
    ...forks.map((view) => relation(after, view)),
    ...(isOverwritten ? [`overwritten ${after.state}`] : []),
    ...(configurations > 1 && (isElected || hasNewMembers)
      ? [`${Math.min(configurations, 3)} configurations`]
      : []),
    ...needSnapshot.map(
      (view) =>
        `snapshot for a ${view.log.length > after.snapshotIndex ? 'longer' : 'shorter'} log`,
    ),
  ];
}

/** Describes a step without names and numbers, so that there are few facts. */
function factOf({ before, after, replicated }: Event, views: readonly View[]): string {
  const others = views.filter((view) => view !== after).map((view) => relation(after, view));
  const lastIsOwn = after.log.at(-1)?.term === after.term;
  const hasUncommitted = after.state === 'Leader' && after.commitIndex < after.log.length;
  const isOverwritten = after.log.length < replicated;
  return [
    views.length,
    after.members[0].length,
    isOverwritten,
    after.state,
    relation(after, before),
    lastIsOwn,
    hasUncommitted,
    ...new Set(others.sort()),
  ].join(' ');
}

/** How one log relates to another. */
function relation(one: View, other: View): string {
  const a = one.log;
  const b = other.log;
  if (!isFork(one, other))
    return a.length === b.length ? 'equal' : a.length > b.length ? 'ahead' : 'behind';
  return (a.at(-1)?.term ?? 0) > (b.at(-1)?.term ?? 0) ? 'newer fork' : 'older fork';
}
