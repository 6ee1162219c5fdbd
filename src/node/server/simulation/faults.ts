import { type Random, randomOf } from '../../../replica/random.ts';
import type { WriteFault } from './disk.ts';
import type { Machines, Process } from './machines.ts';
import { CALM, type Conditions } from './network.ts';

/**
 * Injects faults into a simulation. Each seed enables only some kinds of faults, each with its own
 * intensity, because a run with all faults at once makes too little progress to find bugs (swarm
 * testing, Groce et al. 2012).
 */

/**
 * Faults that last for the whole run. No plan draws `slow-link`, because it needs the clients of
 * conformance/clusters/simulation.
 */
export const NOISES = [
  'loss',
  'duplication',
  'lateness',
  'slow-disk',
  'drift',
  'slow-link',
] as const;
/** Faults that start at some moment and end later. */
const EPISODES = [
  'crash',
  'crash-at-write',
  'disk-error',
  'disk-stall',
  'lost-folder',
  'pause',
  'partition',
  'one-way',
  'clock-jump',
] as const;
/** Faults that depend on the servers' states. conformance/clusters/simulation injects them. */
const TARGETED = ['old-folder', 'empty-folder', 'hold', 'replay', 'depose', 're-elect'] as const;
/** An operator's actions and choices, which conformance/clusters/simulation makes too. */
export const OPERATIONS = [
  'settings',
  'mixed-leases',
  'slow-apply',
  'upgrade',
  'move',
  'export',
  'restore',
] as const;
export const FAULT_KINDS: readonly FaultKind[] = [
  ...EPISODES,
  ...NOISES,
  ...TARGETED,
  ...OPERATIONS,
];
export type Operation = (typeof OPERATIONS)[number];
export type FaultKind =
  | (typeof NOISES)[number]
  | (typeof EPISODES)[number]
  | (typeof TARGETED)[number]
  | Operation;

/**
 * Returns false for an operation, because a cluster that only met its operator has survived no
 * fault.
 */
export function isFault(kind: FaultKind): boolean {
  return !OPERATIONS.some((operation) => operation === kind);
}

/** Returns true for a fault that begins during a run, unlike a noise. */
export function isSuddenFault(kind: FaultKind): boolean {
  return isFault(kind) && !NOISES.some((noise) => noise === kind);
}

/** A compaction and the creation of the next log make about this many changes. */
const BACKGROUND_CALLS = 12;

/** The faults of one run. */
export interface Plan {
  readonly seed: number;
  readonly kinds: readonly FaultKind[];
  readonly conditions: Conditions;
  /** The range of disk write times, in milliseconds. */
  readonly latency: readonly [least: number, most: number];
  /** The maximum relative difference between clock speeds. */
  readonly drift: number;
  /**
   * The average milliseconds between the starts of two episodes. `length` is the typical duration
   * of one.
   */
  readonly gap: number;
  readonly length: number;
}

/** Draws a number from a wide range, on a roughly logarithmic scale. */
function magnitude(random: Random, least: number, most: number): number {
  let x = least;
  while (x < most && random.chance(0.7)) x *= 2;
  return Math.min(most, x * random.between(0.7, 1.4));
}

/**
 * Derives a plan from a seed.
 * @param without kinds of faults to leave out, which does not change the rest of the plan
 */
export function planOf(seed: number, without: readonly FaultKind[] = []): Plan {
  const random = randomOf(seed, 'plan');
  const all: readonly FaultKind[] = [...NOISES.filter((kind) => kind !== 'slow-link'), ...EPISODES];
  const drawn = all.filter(() => random.chance(0.4));
  const chosen = drawn.some((kind) => EPISODES.some((e) => e === kind))
    ? drawn
    : [...drawn, random.pick(EPISODES)];
  const kinds = chosen.filter((kind) => !without.includes(kind));
  const force = (kind: FaultKind, least: number, most: number): number => {
    const drawnForce = magnitude(random, least, most);
    return kinds.includes(kind) ? drawnForce : 0;
  };
  const most = magnitude(random, 0.5, 30);
  const conditions: Conditions = {
    ...CALM,
    most,
    loss: force('loss', 0.002, 0.3),
    duplication: force('duplication', 0.01, 0.5),
    lateness: force('lateness', 0.002, 0.2),
    late: magnitude(random, 50, 5000),
  };
  const slow = force('slow-disk', 5, 100);
  const length = magnitude(random, 5, 3000);
  return {
    seed,
    kinds,
    conditions,
    latency: [0.1, Math.max(2, slow)],
    drift: force('drift', 0.01, 0.3),
    // If too many episodes overlapped, no majority could make progress.
    gap: Math.max(length / 2, magnitude(random, 100, 3000)),
    length,
  };
}

/** Injects the faults of a plan until `end` is called. */
export class Faults<P extends Process> {
  /** How often each kind has happened. */
  readonly counts: Map<FaultKind, number> = new Map();
  /** Called when an episode takes effect, with a test for its end. */
  onEpisode: (kind: FaultKind, isOver: () => boolean) => void = () => {};
  private readonly plan: Plan;
  private readonly machines: Machines<P>;
  private readonly leader: () => string | undefined;
  private readonly say: (text: string) => void;
  private readonly mends: (() => void)[] = [];
  private readonly restarts: Random;
  private isOver = false;
  private episodes = 0;

  /**
   * @param leader returns the current leader, which faults hit more often than other servers
   * @param say receives a description of each fault
   */
  constructor(
    plan: Plan,
    machines: Machines<P>,
    leader: () => string | undefined,
    say: (text: string) => void,
  ) {
    [this.plan, this.machines, this.leader, this.say] = [plan, machines, leader, say];
    this.restarts = randomOf(plan.seed, 'restarts');
    machines.network.conditions = plan.conditions;
    machines.latency = plan.latency;
    const random = randomOf(plan.seed, 'clocks');
    for (const name of machines.names)
      machines.setClock(name, { rate: 1 + plan.drift * random.between(-0.5, 0.5) });
    for (const kind of plan.kinds) if (NOISES.some((noise) => noise === kind)) this.count(kind);
    this.next();
  }

  /** Repairs all faults, and injects no more. */
  end(): void {
    this.isOver = true;
    this.say('the faults are over');
    const { machines } = this;
    machines.network.conditions = CALM;
    machines.latency = [0.1, 2];
    for (const mend of this.mends.splice(0)) mend();
    machines.mend();
  }

  count(kind: FaultKind): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
  }

  /** Starts one of the plan's episodes now. */
  strike(random: Random): void {
    const [first, ...others] = EPISODES.filter((kind) => this.plan.kinds.includes(kind));
    if (first !== undefined && !this.isOver) this.happen(random.pick([first, ...others]), random);
  }

  /**
   * Schedules the next episode. Each episode has its own random stream, so it does not depend on
   * the draws of earlier ones.
   */
  private next(): void {
    const { plan, machines } = this;
    if (!EPISODES.some((kind) => plan.kinds.includes(kind))) return;
    this.episodes += 1;
    const random = randomOf(plan.seed, `episode ${this.episodes}`);
    machines.after(plan.gap * random.between(0.1, 1.9), () => {
      if (this.isOver) return;
      this.strike(random);
      this.next();
    });
  }

  private victim(random: Random): string {
    const { names } = this.machines;
    const leader = random.chance(0.4) ? this.leader() : undefined;
    return leader ?? names[random.below(names.length)] ?? '';
  }

  private happen(kind: (typeof EPISODES)[number], random: Random): void {
    const { machines, plan } = this;
    const victim = this.victim(random);
    const length = plan.length * random.between(0.1, 2);
    if (kind === 'lost-folder' && machines.process(victim) === undefined) return;
    this.count(kind);
    switch (kind) {
      case 'crash':
        this.say(`${victim} loses its power`);
        this.onEpisode(kind, machines.hasRestarted(victim));
        return machines.crash(victim);
      case 'crash-at-write':
        return this.failWrite(kind, victim, random, {
          type: random.chance(0.5) ? 'crash-before' : 'crash-after',
        });
      case 'disk-error':
        return this.failWrite(kind, victim, random, { type: 'error', isMade: random.chance(0.5) });
      case 'disk-stall':
        return this.failWrite(kind, victim, random, { type: 'stall', for: length });
      case 'lost-folder':
        return this.loseDirectory(victim, length);
      case 'pause':
        this.say(`${victim} stands still for ${Math.round(length)} ms`);
        if (machines.process(victim) !== undefined)
          this.onEpisode(kind, machines.hasPassed(length));
        return machines.pause(victim, length);
      case 'clock-jump': {
        const ahead = Math.round(random.between(-1, 1) * 10 ** random.between(1, 6));
        this.say(`the date of ${victim} is ${ahead} ms ahead`);
        this.onEpisode(kind, () => false);
        return machines.setClock(victim, { ahead });
      }
      case 'partition':
      case 'one-way':
        this.onEpisode(kind, machines.hasPassed(length));
        return this.cut(kind, victim, length, random);
    }
  }

  private failWrite(kind: FaultKind, victim: string, random: Random, fault: WriteFault): void {
    const { machines } = this;
    const inBackground = random.chance(0.5) ? random.below(BACKGROUND_CALLS) : undefined;
    const target = inBackground === undefined ? 'the next write' : 'a call in the background';
    this.say(`${target} of ${victim}: ${fault.type}`);
    const strikes = (): void =>
      this.onEpisode(
        kind,
        fault.type === 'stall' ? machines.hasPassed(fault.for) : machines.hasRestarted(victim),
      );
    machines.failWrite(victim, {
      ...fault,
      strikes,
      ...(inBackground !== undefined && { inBackground }),
    });
  }

  /**
   * The operator restarts the server with its moved data directory, unless it has stopped by
   * itself.
   */
  private loseDirectory(victim: string, length: number): void {
    const { machines } = this;
    const hasRestarted = machines.hasRestarted(victim);
    const mend = (): void => {
      if (!hasRestarted()) machines.crash(victim);
    };
    this.say(`the data directory of ${victim} is moved away`);
    machines.loseDirectory(victim);
    this.onEpisode('lost-folder', hasRestarted);
    this.mends.push(mend);
    machines.after(length, mend);
  }

  /** Restarts a process after a delay. Call it for every process that ends. */
  bootLater(name: string): void {
    this.machines.after(this.isOver ? 1 : this.plan.length * this.restarts.between(0.1, 2), () => {
      if (this.machines.process(name) !== undefined) return;
      this.say(`${name} starts`);
      this.machines.boot(name);
    });
  }

  /**
   * Partitions the victim, alone or with others, from the rest. `one-way` blocks only one
   * direction.
   */
  private cut(kind: 'partition' | 'one-way', victim: string, length: number, random: Random): void {
    const { names, network } = this.machines;
    const size = random.below(Math.ceil(names.length / 2));
    const side = [victim, ...names.filter((name) => name !== victim).slice(0, size)];
    const rest = names.filter((name) => !side.includes(name));
    const out = side.flatMap((from) => rest.map((to) => [from, to] as const));
    const back = out.map(([from, to]) => [to, from] as const);
    const arrow = kind === 'partition' ? '|' : random.pick(['-/->', '<-/-'] as const);
    const ways = { '|': [...out, ...back], '-/->': out, '<-/-': back }[arrow];
    this.say(
      `partition for ${Math.round(length)} ms: ${side.join(' ')} ${arrow} ${rest.join(' ')}`,
    );
    const mend = network.cut(ways);
    this.mends.push(mend);
    this.machines.after(length, mend);
  }
}
