/**
 * Plans behaviours that lead to rare situations (docs/design/checker.md). The guide
 * keeps a short path to each fact that it has seen, and makes excursions from the rarest ones. It
 * gives no verdict. The walker follows the planned route, and checks it like any other behaviour.
 */
import { nth } from '../../common/cast.ts';
import { evaluationError } from '../../common/errors.ts';
import type { Program } from '../../compile/program/program.ts';
import type { Random } from '../../values/chance.ts';
import { Abstraction } from './abstraction.ts';
import { type Arrival, type Place, Scout, type Step, stepsTo } from './scout.ts';
import { type StepGroup, StepGroups } from './step-groups.ts';

interface Fact {
  readonly hash: number;
  /** The end of the shortest known path to it. */
  place: Place;
  isShortened: boolean;
  /** The excursions that met it or started from it, and the last of them. */
  visits: number;
  excursion: number;
}

interface Score {
  tries: number;
  successes: number;
}

/** Steps that have led up to an action, and end with it. */
interface Script extends Score {
  readonly steps: readonly Step[];
}

/**
 * What the guide has learned about an action. The score says how often it could be taken without
 * preparation.
 */
interface Action extends Score {
  readonly groups: readonly StepGroup[];
  readonly scripts: Script[];
  taken: number;
}

/** Excursions before each behaviour. */
const EXCURSIONS = 16;
/** An excursion has up to this many parts, and a random part has up to this many steps. */
const PARTS = 10;
/** The scripts that are kept for one action, and their greatest length. */
const SCRIPTS = 10;
const SCRIPT_STEPS = 40;
/**
 * Only the end of a longer path is shortened, because the work grows with the square of the length.
 */
const SHORTENED_STEPS = 200;
/** Further facts are not kept, which bounds the guide's memory. */
const MAX_FACTS = 100_000;

const worth = ({ successes, tries, steps }: Script): number =>
  successes / tries / (steps.length + 5);

export class Guide {
  /** The steps whose properties the guide has checked. */
  checked = 0;
  private readonly scout: Scout;
  private readonly groups: StepGroups;
  private readonly abstraction: Abstraction;
  private readonly actions: readonly Action[];
  private readonly random: Random;
  private readonly depth: number;
  private readonly facts: Fact[] = [];
  private readonly byHash: Map<number, Fact> = new Map();
  private excursions = 0;
  /** The actions that this excursion may take at random. */
  private mix: readonly Action[] = [];
  private violation: Place | undefined;

  constructor(program: Program, initial: Place, depth: number, random: Random) {
    program.load(initial.row, 0, initial.fpA, initial.fpB);
    this.scout = new Scout(program);
    this.groups = new StepGroups(program, program.readS());
    this.depth = depth;
    this.random = random;
    this.abstraction = new Abstraction(program, this.groups.processes, initial.row);
    this.actions = this.groups.ofAction.map((groups) => ({
      groups,
      scripts: [],
      taken: 0,
      tries: 1,
      successes: 1,
    }));
  }

  /**
   * The start of the next behaviour. If an excursion has met a violation or an error, the route
   * leads there.
   * @param initial a random initial state
   */
  route(initial: Place): readonly Arrival[] {
    const end = this.destination(initial);
    return [...stepsTo(end).map(({ from }) => from), end];
  }

  private destination(initial: Place): Place {
    this.scout.begin();
    this.violation = undefined;
    try {
      const base = this.rarePlace() ?? initial;
      for (let n = 0; n < EXCURSIONS && this.violation === undefined; n++)
        this.excursion(n === 0 ? initial : base);
      return this.violation === undefined
        ? base
        : this.shortened(this.violation, (place) => place.violates === true);
    } catch (error) {
      if (evaluationError(error) === undefined) throw error;
      return this.violation ?? this.scout.at ?? initial;
    }
  }

  private rarePlace(): Place | undefined {
    const fact = this.least(this.facts, 16, ({ visits }) => visits);
    if (fact === undefined) return undefined;
    fact.visits += EXCURSIONS;
    if (fact.isShortened) return fact.place;
    const steps = stepsTo(
      this.shortened(fact.place, (place) => this.abstraction.facts(place).includes(fact.hash)),
    );
    // The shorter path is not checked yet, and may also be the shortest one to other facts.
    this.excursions += 1;
    steps.reduce(
      (at, { group, choice }) => this.visit(at, group, choice) ?? at,
      nth(steps, 0).from,
    );
    fact.isShortened = true;
    this.keepScripts(steps);
    return fact.place;
  }

  /** Leaves out each step without which the path still reaches a goal. */
  private shortened(goal: Place, isGoal: (place: Place) => boolean): Place {
    let best = goal;
    for (
      let omitted = goal.depth - 2;
      omitted >= Math.max(0, goal.depth - SHORTENED_STEPS);
      omitted--
    ) {
      const [first, ...rest] = stepsTo(best).slice(omitted);
      let at = first?.from ?? best;
      let disabled = 0;
      for (const { group, choice } of rest) {
        const next = this.scout.go(at, group, choice, goal.violates === true);
        at = next ?? at;
        if (at.violates === true || (next === undefined && ++disabled > 1)) break;
      }
      if (isGoal(at)) best = at;
    }
    return best;
  }

  /** Keeps two ends of a path: one since the previous step of its last action, and a random one. */
  private keepScripts(path: readonly Step[]): void {
    const actionsIn = (steps: readonly Step[]): readonly number[] =>
      steps.map(({ group }) => group.action);
    const { action } = nth(path, path.length - 1).group;
    const { scripts } = nth(this.actions, action);
    for (const first of [
      actionsIn(path).lastIndexOf(action, -2) + 1,
      this.random.below(path.length),
    ]) {
      const steps = path.slice(first);
      const isKnown = scripts.some(
        (script) => actionsIn(script.steps).join() === actionsIn(steps).join(),
      );
      if (!isKnown && steps.length <= SCRIPT_STEPS) scripts.push({ steps, tries: 3, successes: 1 });
    }
    scripts.sort((a, b) => worth(b) - worth(a)).splice(SCRIPTS);
  }

  /**
   * Adds steps to the end of a path, or inserts them. Each excursion has its own mix of actions,
   * and aims at a few that are seldom enabled.
   */
  private excursion(base: Place): void {
    const { random, actions } = this;
    this.excursions += 1;
    this.mix = actions.filter(() => this.chance(0.7));
    const path = stepsTo(base);
    const used = [...new Set(path.map(({ group }) => nth(actions, group.action)))];
    const aims = Array.from({ length: 2 + random.below(3) }, () =>
      this.least(
        this.chance(0.6) ? used : actions,
        1 + random.below(8),
        ({ successes, tries }) => successes / tries,
      ),
    );
    const rest = this.chance(0.3) ? path.slice(random.below(path.length)) : [];
    let at = rest[0]?.from ?? base;
    for (let parts = 1 + random.below(1 + random.below(PARTS)); parts > 0; parts--) {
      const aim = random.pick(aims);
      if (this.chance(0.2)) at = this.imitate(at);
      else
        at =
          aim !== undefined && this.chance(0.6)
            ? this.reach(at, aim)
            : this.wander(at, 1 + random.below(PARTS));
    }
    this.wander(this.replay(at, rest), random.below(PARTS));
  }

  /** Lets another process repeat the recent steps of one, which is how quorums form. */
  private imitate(at: Place): Place {
    const { random } = this;
    const p = random.pick(at.step?.group.processes ?? []);
    const recent = stepsTo(at).slice(-1 - random.below(SCRIPT_STEPS));
    if (p === undefined) return this.replay(at, recent);
    const own = recent.filter(({ group }) => group.processes.includes(p));
    return this.replay(at, own, this.groups.shuffle(random, [p]));
  }

  /**
   * Takes an action after the steps that have led up to it elsewhere. If that fails, the path stays
   * as it is.
   */
  private reach(at: Place, { scripts }: Action): Place {
    for (let attempt = 0; attempt < 2; attempt++) {
      const script = this.least(scripts, 2, (one) => -worth(one));
      if (script === undefined) break;
      const end = this.replay(at, script.steps, this.groups.shuffle(this.random));
      script.tries += 1;
      if (end === at || end.step?.group.action !== script.steps.at(-1)?.group.action) continue;
      script.successes += 1;
      return end;
    }
    return at;
  }

  /** Takes those of the steps that are enabled, with a few random deviations. */
  private replay(from: Place, steps: readonly Step[], renaming?: readonly number[]): Place {
    let at = from;
    for (const step of steps) {
      if (this.chance(0.03)) at = this.wander(at, 1);
      const group = renaming === undefined ? step.group : this.groups.renamed(step.group, renaming);
      if (group !== undefined)
        at = this.visit(at, group, this.chance(0.03) ? undefined : step.choice) ?? at;
    }
    return at;
  }

  /**
   * Takes random steps. It prefers actions that were taken seldom, and the processes of the
   * previous step.
   */
  private wander(from: Place, steps: number): Place {
    const { random } = this;
    const fairShare = 1 + this.checked / this.actions.length / 4;
    let at = from;
    for (
      let tries = 100 * steps;
      tries > 0 && at.depth < Math.min(from.depth + steps, this.depth);
      tries--
    ) {
      const action = random.pick(this.mix);
      const group = random.pick(action?.groups ?? []);
      if (action === undefined || group === undefined || !this.chance(fairShare / action.taken))
        continue;
      if (at.step?.group.processes.includes(group.processes[0] ?? -1) === false && this.chance(0.6))
        continue;
      const next = this.visit(at, group, this.chance(0.5) ? 0 : undefined);
      action.tries += 1;
      if (next !== undefined) action.successes += action.groups.length;
      at = next ?? at;
    }
    return at;
  }

  /** Takes a step, checks it and records its facts. */
  private visit(
    from: Place,
    group: StepGroup,
    choice: number = this.random.below(2 ** 30),
  ): Place | undefined {
    const place =
      from.depth < this.depth && this.violation === undefined
        ? this.scout.go(from, group, choice, true)
        : undefined;
    if (place === undefined) return undefined;
    this.checked += 1;
    nth(this.actions, group.action).taken += 1;
    if (place.violates === true) this.violation = place;
    else for (const hash of this.abstraction.facts(place)) this.record(hash, place);
    return place;
  }

  private record(hash: number, place: Place): void {
    const known = this.byHash.get(hash);
    if (known === undefined && this.facts.length < MAX_FACTS) {
      const fact = { hash, place, isShortened: false, visits: 1, excursion: this.excursions };
      this.byHash.set(hash, fact);
      this.facts.push(fact);
    }
    if (known === undefined || known.excursion === this.excursions) return;
    known.excursion = this.excursions;
    known.visits += 1;
    if (place.depth < known.place.depth) [known.place, known.isShortened] = [place, false];
  }

  /** Draws some items, and returns the one with the least measure. */
  private least<T>(
    items: readonly T[],
    draws: number,
    measure: (item: T) => number,
  ): T | undefined {
    let best: T | undefined;
    for (let n = 0; n < draws; n++) {
      const item = this.random.pick(items);
      if (item !== undefined && (best === undefined || measure(item) < measure(best))) best = item;
    }
    return best;
  }

  private chance(probability: number): boolean {
    return this.random.below(1000) < 1000 * probability;
  }
}
