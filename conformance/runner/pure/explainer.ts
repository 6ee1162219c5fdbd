/**
 * Finds the steps of the specification that lead to the code's next state.
 *
 * The shortest explanation wins: no step, then one, then a few. Longer ones are first sought among
 * the steps that touch only what the code has changed, because that is fast, and because a step of
 * another node is seldom a part of the explanation.
 *
 * Tests: test/conformance/runner/pure/inference.test.ts.
 */
import {
  type ActionInstance,
  type ActionLabel,
  elementsOf,
  type Heap,
  K_FN,
  K_REC,
  K_SET,
  type Model,
  TlaError,
} from '../../checker/index.ts';
import { attempt, getOrCompute } from '../../support/index.ts';
import { calls } from '../adapters/model/names.ts';
import { isSameState } from '../compare/collector.ts';
import type { Labels } from '../compare/labels.ts';
import { fits } from '../compare/matcher.ts';
import { suggestion } from '../compare/misfit.ts';
import type { SpecEdge, SpecGraph, SpecNode } from '../compare/spec-graph.ts';
import { toJson } from '../compare/to-json.ts';
import { fieldName } from '../compare/witnesses.ts';
import { type Facts, isObject, type Step } from './system.ts';

/** The values of the variables that the code has reached. `OMITTED` fits any value. */
export type Target = readonly number[];

export const OMITTED = -1;

/** The most further steps that Lockstep infers for one event, and the most states that it tries. */
const MAX_STEPS = 8;
const MAX_STATES = 2000;

export const NAMING_ADVICE: string =
  'Give each such part its own definition, as in `Receive(n) == \\E m \\in msgs : Handle(n, m)`';

export interface Explanation {
  readonly steps: readonly SpecEdge[];
  /** The positions of the first state's steps that the code takes with this one. */
  readonly covers: readonly number[];
}

/** The labels that fit a step which the binding or an event names. */
export type Pattern = ReadonlySet<number>;

export interface Demands {
  /** The steps that the event must take, in this order. Further ones may stand between them. */
  readonly patterns: readonly Pattern[];
  /** True if the event or the binding names their actions. */
  readonly isCall: boolean;
  /** True if the binding names an empty list of steps. */
  readonly mustBeSilent?: boolean;
}

const SILENT: Explanation = { steps: [], covers: [] };
const NO_DEMANDS: Demands = { patterns: [], isCall: false };

/** A way from the first state. */
interface Way {
  readonly at: SpecNode;
  readonly steps: readonly SpecEdge[];
  /** The number of the demanded steps that it has taken. */
  readonly met: number;
}

export function isAt({ values }: SpecNode, target: Target): boolean {
  for (let v = 0; v < target.length; v++)
    if (target[v] !== values[v] && target[v] !== OMITTED) return false;
  return true;
}

export class Explainer {
  private readonly graph: SpecGraph;
  private readonly model: Model;
  private readonly heap: Heap;
  private readonly instances: readonly ActionInstance[];
  private readonly actions: readonly ActionLabel[];
  /** The fields that have the name of any parameter. */
  private readonly parameters: ReadonlySet<string>;
  private readonly demands: WeakMap<Facts, Demands> = new WeakMap();
  private readonly patterns: Map<string, Pattern> = new Map();

  constructor(graph: SpecGraph, labels: Labels) {
    this.graph = graph;
    this.model = labels.program.model;
    this.heap = this.model.heap;
    this.instances = labels.program.instances;
    this.actions = labels.instanceOfLabel.flatMap((_, label) => labels.action(label) ?? []);
    this.parameters = new Set(
      this.actions.flatMap(({ parameters }) => parameters.map(({ name }) => fieldName(name))),
    );
  }

  /**
   * What an event says about its steps. A message says nothing, because `Prepare` as an action
   * usually sends the message of that name, and does not receive it.
   */
  demandsOf(facts: Facts): Demands {
    const { steps, cause, event } = facts;
    if (steps === undefined && cause !== 'event') return NO_DEMANDS;
    if (facts.sameAs !== undefined) return this.demandsOf(facts.sameAs);

    return getOrCompute(this.demands, facts, () => {
      if (steps !== undefined)
        return {
          patterns: steps.map((step) => this.patternOfStep(step)),
          isCall: steps.length > 0,
          mustBeSilent: steps.length === 0,
        };

      const fields = isObject(event) ? event : { type: event };
      const name = this.actions.find((action) => action.name === fields.type)?.name;
      return { patterns: [this.patternOf(name, fields)], isCall: name !== undefined };
    });
  }

  private patternOfStep(step: Step): Pattern {
    const names = this.actions.map(({ name }) => name);
    if (names.includes(step.type)) return this.patternOf(step.type, step);
    return getOrCompute(this.patterns, step.type, () => {
      const why = this.whyNoAction(step.type, names);
      if (why !== undefined) throw new TlaError('config', `steps names ${step.type}, ${why}`);
      return new Set();
    });
  }

  /** @returns undefined if this model does not use the definition, because another model may */
  private whyNoAction(name: string, names: readonly string[]): string | undefined {
    if (this.model.module.lookup(name) === undefined)
      return `which is no action of the specification${suggestion(String(name), names)}`;
    const outer = this.instances.find((instance) => calls([instance], name));
    return (
      outer &&
      `but its steps are called ${outer.name}. ${name} is used under a condition, or with a value that depends on the state. ${NAMING_ADVICE}`
    );
  }

  private patternOf(name: string | undefined, fields: Partial<Step>): Pattern {
    const given = Object.entries(fields).flatMap(([field, value]) =>
      field === 'type' || value === undefined || !this.parameters.has(field)
        ? []
        : [[field, attempt(() => toJson(value, field))] as const],
    );
    const agrees = ({ parameters }: ActionLabel): boolean =>
      parameters.every((one) =>
        given.every(
          ([field, json]) => field !== fieldName(one.name) || fits(this.heap, json, one.value),
        ),
      );
    const fitting = (action: ActionLabel, label: number): readonly number[] =>
      (name ?? action.name) === action.name && agrees(action) ? [label] : [];
    return getOrCompute(
      this.patterns,
      JSON.stringify([name, given]),
      () => new Set(this.actions.flatMap(fitting)),
    );
  }

  /** An explanation with at most one step. It covers all steps that have the same effect. */
  single(
    from: SpecNode,
    target: Target,
    { patterns, mustBeSilent }: Demands,
  ): Explanation | undefined {
    if (isAt(from, target)) return SILENT;
    if (patterns.length > 1 || mustBeSilent) return undefined;

    const [pattern] = patterns;
    const all = this.graph.stepsFrom(from);
    const covers: number[] = [];
    all.forEach(({ label, to }, i) => {
      if (isAt(to, target) && pattern?.has(label) !== false) covers.push(i);
    });
    const first = all[covers[0] ?? -1];
    return first && { steps: [first], covers };
  }

  /** @param onState receives each state of the wider search, which is left out without it */
  several(
    from: SpecNode,
    target: Target,
    demands: Demands,
    onState: ((node: SpecNode) => void) | undefined,
  ): Explanation | undefined {
    if (demands.mustBeSilent) return undefined;

    const isDirect = ({ values }: SpecNode): boolean =>
      target.every(
        (end, v) =>
          end === OMITTED || !isDetour(this.heap, from.values[v] ?? end, values[v] ?? end, end),
      );
    const anywhere = (node: SpecNode): boolean => {
      onState?.(node);
      return true;
    };
    const steps =
      this.search(from, target, demands, isDirect) ??
      (onState && this.search(from, target, demands, anywhere));
    if (steps === undefined) return undefined;

    const labels = steps.map(({ label }) => label);
    return { steps, covers: this.graph.positionsOf(from, labels, steps[0]?.to) };
  }

  private search(
    from: SpecNode,
    target: Target,
    { patterns }: Demands,
    isAllowed: (node: SpecNode) => boolean,
  ): readonly SpecEdge[] | undefined {
    const ways: Way[] = [{ at: from, steps: [], met: 0 }];
    const seen = new Set<string>();
    // The loop also visits the ways that it adds.
    for (const way of ways) {
      if (way.steps.length - way.met >= MAX_STEPS || ways.length > MAX_STATES) return undefined;

      for (const next of this.continued(way, patterns[way.met])) {
        if (next.met === patterns.length && isAt(next.at, target)) return next.steps;

        const key = `${next.at.fpA} ${next.at.fpB} ${next.met}`;
        if (seen.size < seen.add(key).size && isAllowed(next.at)) ways.push(next);
      }
    }
    return undefined;
  }

  /** A step that changes nothing counts only if it is the demanded one. */
  private continued({ at, steps, met }: Way, wanted: Pattern | undefined): readonly Way[] {
    return this.graph.stepsIfAny(at).flatMap((step) => {
      const isWanted = wanted?.has(step.label) === true;
      if (!isWanted && isSameState(step.to, at)) return [];
      return { at: step.to, steps: [...steps, step], met: met + Number(isWanted) };
    });
  }
}

/** The steps that no pattern has demanded. */
export function furtherSteps(
  steps: readonly SpecEdge[],
  { patterns }: Demands,
): readonly SpecEdge[] {
  let met = 0;
  return steps.filter(({ label }) => {
    const isWanted = patterns[met]?.has(label) === true;
    met += Number(isWanted);
    return !isWanted;
  });
}

/** True if a value on the way changes a part that is the same at both ends. */
function isDetour(heap: Heap, start: number, middle: number, end: number): boolean {
  if (middle === start || middle === end) return false;
  if (start === end) return true;

  const all = [start, middle, end];
  if (all.every((value) => heap.kind(value) === K_SET)) {
    const ends = new Set([start, end].flatMap((set) => elementsOf(heap, set)));
    return elementsOf(heap, middle).some((element) => !ends.has(element));
  }

  const isFunction = (value: number): boolean => [K_FN, K_REC].includes(heap.kind(value));
  if (!all.every((value) => isFunction(value) && heap.domain(value) === heap.domain(start)))
    return false;
  for (let i = 0; i < heap.fnSize(start); i++)
    if (isDetour(heap, heap.fnValue(start, i), heap.fnValue(middle, i), heap.fnValue(end, i)))
      return true;
  return false;
}
