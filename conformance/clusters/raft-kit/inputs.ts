/** Decides whether a step of a schedule is possible, and turns it into the input of a node. */
import type { Clients } from './clients.ts';
import type { Event, Message } from './events.ts';
import type { Feature, Input } from './nodes.ts';
import type { Step } from './schedule.ts';
import type { Tracked } from './tracked.ts';

/** The parts of a cluster that an input depends on. */
interface Run {
  readonly setup: {
    readonly names: readonly string[];
    readonly electsOnly?: boolean;
    readonly faults: { readonly isOrdered: boolean; readonly restarts: boolean };
  };
  readonly events: readonly Event[];
  readonly clients: Clients;
  supports(feature: Feature): boolean;
  isDue(name: string): boolean;
  link(from: string, to: string): readonly Message[];
  canDeliver(message: Message): boolean;
}

/**
 * A lone voter could append, commit and compact an entry in one step, and the kit would never see
 * the entry.
 */
const MIN_VOTERS = 2;

/**
 * Updates the network and the clients for a step.
 * @returns undefined if the step is not possible
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one case for each kind of step
export function prepare(run: Run, tracked: Tracked, step: Step): Input | undefined {
  const { faults, names } = run.setup;
  const { type, node, after } = step;
  const { view, paused, isOverlapping } = tracked;
  // An overlapping message may depose the leader first.
  const leads = view.state === 'Leader' && !isOverlapping;
  const voters = view.members[0];
  switch (type) {
    case 'timer':
      return { type: 'Tick' };
    case 'wait':
      return after !== undefined || run.isDue(node) || isOverlapping
        ? { type: 'Wait', after }
        : undefined;
    case 'resume':
      return paused > 0 ? { type: 'Resume' } : undefined;
    case 'submit':
      return (leads || run.supports('acknowledges')) && !run.setup.electsOnly
        ? { type: 'Submit', command: run.clients.ask(type, run.events.length) }
        : undefined;
    case 'query':
      return run.supports(type)
        ? { type: 'Query', id: run.clients.ask(type, run.events.length) }
        : undefined;
    case 'compact':
      return run.supports(type) ? { type: 'Compact' } : undefined;
    case 'transfer':
      return run.supports(type) && leads && step.other !== node && voters.includes(step.other)
        ? { type: 'Transfer', to: step.other }
        : undefined;
    case 'add':
    case 'remove': {
      const members = names.filter((name) =>
        name === step.other ? type === 'add' : voters.includes(name),
      );
      const isChange = members.length !== voters.length && members.length >= MIN_VOTERS;
      return run.supports('reconfigure') && leads && isChange
        ? { type: 'Reconfigure', change: type, member: step.other, members }
        : undefined;
    }
    case 'restart':
      if (!faults.restarts) return undefined;
      if (faults.isOrdered) for (const from of names) lose(run.link(from, node));
      return { type: 'Restart' };
    case 'deliver': {
      const received = deliveredBy(run, step);
      if (received === undefined || !run.canDeliver(received)) return undefined;
      received.status = 'delivered';
      if (faults.isOrdered) lose(run.link(received.from, node).slice(0, received.number));
      return { type: 'Deliver', from: received.from, message: received.body, after };
    }
  }
}

export function deliveredBy(run: Run, step: Step): Message | undefined {
  return step.type === 'deliver' ? run.link(step.from, step.node)[step.number - 1] : undefined;
}

function lose(messages: readonly Message[]): void {
  for (const message of messages) if (message.status === 'sent') message.status = 'lost';
}
