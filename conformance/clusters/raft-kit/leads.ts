/** Remembers a short way to each fact that a run has shown, and proposes the least visited ones as the starts of new runs. */
import type { Random } from '../../checker/index.ts';
import type { Cluster, Event } from './cluster.ts';
import type { View } from './nodes.ts';
import { isStepRule } from './rules.ts';
import { parseSchedule, type Schedule, scheduleText } from './schedule.ts';

interface Lead {
  /** The text takes less memory than the steps, which refer to their messages. */
  way: string;
  length: number;
  visits: number;
}

/** Each choice compares this many random leads. */
const DRAWS = 12;

export class Leads {
  private readonly maxLength: number;
  private readonly byFact: Map<string, Lead> = new Map();
  private readonly situations: Lead[] = [];
  /** The leads that break a rule of the second level, for each rule. */
  private readonly warnings: Map<string, Lead[]> = new Map();

  constructor(maxLength: number) {
    this.maxLength = maxLength;
  }

  /** Undefined means a run from the initial state. */
  choose(random: Random): Schedule | undefined {
    const kind = random.below(10);
    if (kind < 3) return undefined;
    const leads = (kind < 6 ? random.pick([...this.warnings.values()]) : undefined) ?? this.situations;
    const drawn = Array.from({ length: DRAWS }, () => random.pick(leads) ?? []).flat();
    const [rarest] = drawn.sort((a, b) => a.visits - b.visits);
    if (rarest === undefined) return undefined;
    rarest.visits += 1;
    return parseSchedule(rarest.way);
  }

  learn({ events, initial, broken, isOver }: Cluster): void {
    const views = new Map(initial);
    const seen = new Set<string>();
    const note = (fact: string, length: number, list: Lead[]): void => {
      const lead = this.byFact.get(fact) ?? { way: '', length: Number.POSITIVE_INFINITY, visits: 0 };
      if (!this.byFact.has(fact)) list.push(lead);
      this.byFact.set(fact, lead);
      if (!seen.has(fact)) lead.visits += 1;
      seen.add(fact);
      if (length >= lead.length) return;
      lead.length = length;
      lead.way = scheduleText({ size: views.size, steps: events.slice(0, length).map(({ step }) => step), heals: false });
    };
    for (const [position, event] of events.slice(0, Math.min(this.maxLength, events.length - Number(isOver))).entries()) {
      views.set(event.step.node, event.after);
      if (event.after === event.before) continue;
      const fact = factOf(event, [...views.values()]);
      note(fact, position + 1, this.situations);
      for (const [rule, length] of broken) {
        if (length !== position + 1 || !isStepRule(rule)) continue;
        const list = this.warnings.get(rule) ?? [];
        this.warnings.set(rule, list);
        note(`${rule} ${fact}`, length, list);
      }
    }
  }
}

/** Describes a step without names and numbers, so that there are few facts. */
function factOf({ before, after }: Event, views: readonly View[]): string {
  const others = views.filter((view) => view !== after).map((view) => relation(after, view));
  const lastIsOwn = after.log.at(-1)?.term === after.term;
  const hasUncommitted = after.state === 'Leader' && after.commitIndex < after.log.length;
  return [views.length, after.state, relation(after, before), lastIsOwn, hasUncommitted, ...new Set(others.sort())].join(' ');
}

/** How one log relates to another. */
function relation({ log: a }: View, { log: b }: View): string {
  const shared = Math.min(a.length, b.length);
  if (a[shared - 1]?.term === b[shared - 1]?.term) return a.length === b.length ? 'equal' : a.length > b.length ? 'ahead' : 'behind';
  return (a.at(-1)?.term ?? 0) > (b.at(-1)?.term ?? 0) ? 'newer fork' : 'older fork';
}
