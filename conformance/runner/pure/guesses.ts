/**
 * Guesses which step a wrong event was meant to take, and which event was meant to take a missing
 * step. Only reports use these guesses, and no verdict depends on them.
 */

import { scalarOf } from '../../traces/index.ts';
import { typedAs } from '../compare/cast.ts';
import type { SpecState } from '../compare/collector.ts';
import { type Labels, STUTTER } from '../compare/labels.ts';
import type { Pair } from '../compare/paired-states.ts';
import { pairKey } from '../compare/reached.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import { stateDifferences } from '../report/diff.ts';
import type { Inferring, Taken } from './inferring.ts';
import { FACTS, type Input } from './system.ts';

/** The number of states, around the initial and the present one, whose steps serve as examples. */
const EXAMPLES = 400;
const MAX_SILENT = 200;
/** The rest of a change counts as a further step if it is this much like one. */
const MIN_FURTHER = 0.9;

type Words = ReadonlySet<string>;

function wordsIn(text: string): Words {
  return new Set(text.match(/-?\w+/g));
}

/** The share of words that are in both sets. */
function likeness(a: Words, b: Words): number {
  const shared = [...a].filter((word) => b.has(word)).length;
  return shared / Math.max(1, a.size + b.size - shared);
}

/** A change, in words that are more and more particular: variables, places, and their values. */
function wordsOfChange(sides: Inferring, from: readonly number[], to: readonly number[]): Words {
  const { heap } = sides.program.model;
  const words = stateDifferences(heap, sides.variables, from, to).flatMap(({ path, right }) => {
    const value = right === undefined ? '' : heap.toText(right);
    return [...wordsIn(`${path} ${value}`), path, `${path} = ${value}`];
  });
  return new Set(words);
}

/** By convention, the first parameter of an action is the node that takes it. */
function isOfNode(sides: Labels, label: number, input: Input): boolean {
  const value = sides.action(label)?.parameters[0]?.value;
  return (
    value !== undefined && String(scalarOf(sides.program.model.heap, value)) === input[FACTS].node
  );
}

function best<T>(items: readonly T[], score: (item: T) => number): T | undefined {
  const scored = items.map((item) => ({ item, score: score(item) }));
  return scored.sort((a, b) => b.score - a.score)[0]?.item;
}

/** The share of a step's parameters that are among the words. A step without any gets a half. */
function mentioned(sides: Inferring, label: number, words: Words): number {
  const own = [...wordsIn(sides.labelText(label))].slice(1);
  return own.length === 0 ? 0.5 : own.filter((word) => words.has(word)).length / own.length;
}

/** The steps that explain a part of a wrong event, and the one that the rest is most like. */
export interface Guess {
  readonly taken: readonly SpecEdge[];
  readonly label: number | undefined;
}

/** An event that is named takes that step. For another, the rest may be a further step. */
export function likeliestSteps(sides: Inferring, from: Pair<unknown>, successor: Taken): Guess {
  const pattern = successor.meaning.patterns[0]?.labels;
  const { heap } = sides.program.model;
  const distance = (a: readonly number[], b: readonly number[]): number =>
    stateDifferences(heap, sides.variables, a, b).length;
  const { values } = successor;
  const whole = distance(from.values, values);
  const isPart = ({ label, to }: SpecEdge): boolean => {
    const own = distance(from.values, to.values);
    const rest = distance(to.values, values);
    return pattern?.includes(label) !== false && own > 0 && rest > 0 && own + rest === whole;
  };

  const first = best(
    sides.graph.stepsFrom(from).filter(isPart),
    ({ to }) => -distance(to.values, values),
  );
  const [rest, likeness] = first ? likeliestStep(sides, first.to, successor, undefined) : [];
  // Otherwise the first step has merely changed too much.
  if (first !== undefined && (likeness ?? 0) > MIN_FURTHER) return { taken: [first], label: rest };
  if (pattern?.length === 1) return { taken: [], label: pattern[0] };

  const [label, own] = likeliestStep(sides, from, successor, pattern);
  const isUsual = isUsualFor(sides, label ?? STUTTER, successor.action);
  return { taken: [], label: pattern !== undefined || isUsual || own > 0 ? label : undefined };
}

function isUsualFor(sides: Inferring, label: number, input: Input): boolean {
  return sides.experience.takers.get(sides.nameOf(label))?.has(input[FACTS].kind) === true;
}

/** The step whose changes, in any state, are most like those of the code, and that likeness. */
function likeliestStep(
  sides: Inferring,
  from: SpecState,
  { action, values }: Taken,
  pattern: readonly number[] | undefined,
): readonly [label: number | undefined, likeness: number] {
  const change = wordsOfChange(sides, from.values, values);
  const nearest = new Map<number, number>();
  const starts = sides.code.init().map((state) => sides.pair(state));
  for (const start of [[from], starts])
    for (const [before, { label, to }] of sides.graph.around(start, EXAMPLES)) {
      const like = likeness(change, wordsOfChange(sides, before.values, to.values));
      nearest.set(label, Math.max(like, nearest.get(label) ?? 0));
    }

  const words = new Set([...change, ...wordsIn(action[FACTS].text())]);
  const enabled = new Set(sides.graph.stepsIfAny(from).map(({ label }) => label));
  const hints = (label: number): number =>
    2 * Number(isUsualFor(sides, label, action)) +
    Number(isOfNode(sides, label, action) || sides.action(label)?.parameters.length === 0) +
    Number(enabled.has(label)) / 2 +
    mentioned(sides, label, words);
  const labels = [...sides.instanceOfLabel.keys()].filter(
    (label) => pattern?.includes(label) !== false,
  );
  const found = best(labels, (label) => (nearest.get(label) ?? 0) + hints(label) / 8);
  return [found, nearest.get(found ?? STUTTER) ?? 0];
}

export interface Suspect {
  readonly input: Input;
  /** The state in which the code gets the input. */
  readonly at: Pair<unknown>;
  /** `last` is the event that has enabled the step, and could have taken it too. */
  readonly effect: 'silent' | 'ignored' | 'last';
  /** The number of silent steps before it. */
  readonly depth: number;
}

/**
 * The event that has most to do with a missing step.
 * @param before the state before the last event
 */
export function likeliestEvent(
  sides: Inferring,
  from: Pair<unknown>,
  label: number,
  values: readonly number[],
  before: Pair<unknown> | undefined,
): Suspect | undefined {
  const { meanings, experience } = sides;
  const takers = experience.takers.get(sides.nameOf(label));
  const otherTakers = new Set([...experience.takers.values()].flatMap((kinds) => [...kinds]));
  const words = new Set([
    ...wordsIn(sides.labelText(label)),
    ...wordsOfChange(sides, from.values, values),
  ]);

  const scoreOf = ({ input, at, effect, depth }: Suspect): number => {
    const isSilent = effect === 'silent';
    const facts = input[FACTS];
    const { patterns, isNamed } = meanings.of(facts, at.state);
    const isCall = patterns.some(({ labels }) => labels.includes(label));
    if (isNamed && !isCall && effect !== 'last') return -1;

    const own = wordsIn(facts.text());
    const isUsual = takers?.has(facts.kind) === true;
    const isForeign = !isUsual && otherTakers.has(facts.kind);
    const isRelated = isOfNode(sides, label, input) ? 1 : 0;
    if (effect === 'last')
      return (isUsual && !experience.asked.has(sides.nameOf(label)) ? 9 : 2) + isRelated;
    return (
      isRelated +
      8 * Number(isCall) +
      4 * Number(isUsual) +
      2 * Number(isSilent) +
      Number(!isForeign) +
      mentioned(sides, label, own) +
      likeness(own, words) +
      (isSilent ? depth : -depth) / 100
    );
  };
  const isNew = before && !sides.graph.stepsFrom(before).some((step) => step.label === label);
  const last: readonly Suspect[] =
    isNew && 'action' in from
      ? [{ input: typedAs<Taken>(from).action, at: before, depth: 0, effect: 'last' }]
      : [];
  const found = best([...suspectsAt(sides, from), ...last], scoreOf);
  return found !== undefined && scoreOf(found) >= 0 ? found : undefined;
}

function suspectsAt(sides: Inferring, from: Pair<unknown>): readonly Suspect[] {
  const suspects: Suspect[] = [];
  const reached = new Map([[pairKey(from), { at: from, depth: 0 }]]);
  for (const { at, depth } of reached.values()) {
    const taken: Taken[] = [];
    const ignored: Input[] = [];
    sides.codeSuccessors(at, taken, [], ignored);
    for (const input of ignored) suspects.push({ input, at, depth, effect: 'ignored' });

    for (const to of taken.filter(({ label }) => label === STUTTER)) {
      suspects.push({ input: to.action, at, depth, effect: 'silent' });
      if (reached.size < MAX_SILENT && !reached.has(pairKey(to)))
        reached.set(pairKey(to), { at: to, depth: depth + 1 });
    }
  }
  return suspects.filter(({ input }) => ['event', 'message'].includes(input[FACTS].cause));
}
