/** Reports a difference of a pure binding in the user's terms: the node, the event and the step. */

import { typedAs } from '../compare/cast.ts';
import type { Described } from '../compare/findings.ts';
import { STUTTER } from '../compare/labels.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import type { Pair } from '../compare/paired-states.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import { actionLocation } from '../compare/step-report.ts';
import { stateDifferences } from '../report/diff.ts';
import type { Explanation } from './explainer.ts';
import { likeliestEvent, likeliestSteps } from './guesses.ts';
import type { Inferring, Taken } from './inferring.ts';
import { lastRead } from './last-read.ts';
import { INFERRED } from './meanings.ts';
import { NAMING_ADVICE } from './patterns.ts';
import { FACTS, type Input, valueText } from './system.ts';
import { unaskedIn } from './unasked.ts';

/** @returns undefined if the report is the same as for any other binding */
export function describeMismatch(
  sides: Inferring,
  from: Pair<unknown>,
  m: Mismatch<unknown, Input>,
  before: Pair<unknown> | undefined,
): Described | undefined {
  const found = described(sides, from, m, before);
  const { name } = sides.program.model.next ?? {};
  // The guesses cannot tell apart the steps that share this name.
  const isVague = found?.step?.action?.name === name && sides.instanceOfLabel.length > 1;
  if (found === undefined || !isVague) return found;

  const note = `this guess may be wrong, because parts of ${name} have no name. ${NAMING_ADVICE}`;
  return { ...found, notes: [...(found.notes ?? []), note] };
}

function described(
  sides: Inferring,
  from: Pair<unknown>,
  m: Mismatch<unknown, Input>,
  before: Pair<unknown> | undefined,
): Described | undefined {
  if (m.kind === 'spec-only')
    return m.ignored === undefined
      ? omitted(sides, from, m, before)
      : ignored(sides, from, m, m.ignored);
  if (m.kind !== 'code-only' || m.told !== undefined) return undefined;

  const successor = typedAs<Taken>(m.successor);
  const { action, explanation } = successor;
  const found = unexplained(sides, from, successor);
  const unasked = explanation && unaskedIn(sides, from, explanation);
  return {
    ...found,
    ...(unasked && {
      message: `the code also takes ${sides.labelText(unasked.label)} when ${whenText(sides, action, 'it')}`,
    }),
    notes: [
      ...(found.notes ?? []),
      ...meaningOf(successor),
      ...(explanation
        ? notesOn(sides, from, successor, explanation)
        : otherSteps(sides, from, successor)),
    ],
    kind: found.sequence === undefined ? 'code-only' : 'no-sequence',
    code: [successor.values],
    lastRead: lastRead(sides.system, from.state, action),
  };
}

type OfStep = Omit<Described, 'kind' | 'code'>;

function unexplained(sides: Inferring, from: Pair<unknown>, successor: Taken): OfStep {
  const { action: input, meaning, values } = successor;
  const event = sides.actionText(input);
  const mustBeSilent = meaning.isNamed && meaning.patterns.length === 0;
  const { taken = [], label } = mustBeSilent ? {} : likeliestSteps(sides, from, successor);
  const action = label === undefined ? undefined : sides.action(label);
  const source = { spec: actionLocation(sides, label ?? STUTTER), action: input.type };
  if (label === undefined) {
    const [named] = meaning.patterns;
    const fault = mustBeSilent
      ? 'the binding allows no step, but a variable changes'
      : named?.labels.length === 0
        ? `a variable changes, although the model has no ${named.name} with these arguments,`
        : 'no step of the specification fits';
    const message = `${fault} when ${whenText(sides, input)}`;
    return { message, step: { label: event, action }, spec: [], source };
  }

  const distance = (to: readonly number[]): number =>
    stateDifferences(sides.program.model.heap, sides.variables, to, values).length;
  const spec = sides.graph
    .stepsIfAny(taken.at(-1)?.to ?? from)
    .flatMap((step) => (step.label === label ? [step.to.values] : []))
    .sort((a, b) => distance(a) - distance(b));
  const step = sides.labelText(label);
  const how = spec.length === 0 ? 'is disabled' : 'has another effect';
  const [first] = taken;
  if (first !== undefined) {
    const steps = [sides.labelText(first.label), step];
    return {
      message: `the likeliest further step, ${step}, ${how} when ${whenText(sides, input)}`,
      step: { label: event, action: undefined },
      sequence:
        spec.length === 0
          ? { steps, at: 1, reached: [first.to.values], refused: action }
          : { steps, at: 2, reached: spec },
      spec,
      source,
    };
  }
  if (sides.labelFor(input, from.state).label === label || step === event) {
    const message =
      spec.length === 0
        ? `the code takes ${step} here, the specification does not`
        : `${step} leads to different states`;
    if (input[FACTS].node === undefined)
      return { message, step: { label: event, action }, spec, source };
    const notes = [`in this step, ${event}`];
    return { message, step: { label: step, action }, spec, source, notes };
  }

  const message = `the likeliest step, ${step}, ${how} when ${whenText(sides, input)}`;
  return { message, step: { label: event, action }, spec, source };
}

function whenText(sides: Inferring, input: Input, code: string = 'the code'): string {
  const text = sides.actionText(input);
  return input[FACTS].node === undefined ? `${code} handles ${text}` : text;
}

/** Several steps may explain a bug by accident, so they are only a note. */
function notesOn(
  sides: Inferring,
  from: Pair<unknown>,
  { claim }: Taken,
  explanation: Explanation,
): readonly string[] {
  const { length } = explanation.steps;
  const step = unaskedIn(sides, from, explanation);
  if (step === undefined)
    return [`this takes ${length} steps, but the relation \`identical\` demands exactly one`];

  const name = sides.departures.nameOf(step);
  return [
    `this has the effect of ${claim.text}, but ${name} has an event of its own`,
    sides.departures.advice('unasked', step),
  ];
}

/** The label of a step does not show an inner action, nor an argument of the wrong form. */
function meaningOf({ meaning: { call, patterns } }: Taken): readonly string[] {
  const isHidden = patterns[0]?.action?.isInner === true;
  return isHidden ? [`the binding says that this event means ${valueText(call)}`] : [];
}

/** Says what an own event has done in place of its step, because its entry may be too narrow. */
function otherSteps(sides: Inferring, from: Pair<unknown>, successor: Taken): readonly string[] {
  const { meaning, values } = successor;
  if (!meaning.isOwn || !meaning.isNamed) return [];

  const { explainer, graph } = sides;
  const start = graph.nodeOf(from);
  const { steps = [] } =
    explainer.single(start, values, INFERRED) ??
    explainer.several(start, values, { ...meaning, isOwn: false }, undefined) ??
    {};
  const isOfItsAction = ({ label }: SpecEdge): boolean =>
    meaning.patterns.some(({ action }) => action?.places.some((one) => one.label === label));
  // Another argument for the same action is a bug, and no entry should follow it.
  if (steps.every(isOfItsAction)) return [];

  const text = steps.map(({ label }) => sides.labelText(label)).join('; ');
  return [
    `this has the effect of ${text}. If the event is meant to do that, always or in this state, its entry in \`steps\` must say so`,
  ];
}

type Missing = Mismatch<unknown, Input> & { readonly kind: 'spec-only' };

/** The code takes the step for another event, but ignores this one. */
function ignored(
  sides: Inferring,
  from: Pair<unknown>,
  { instance, values }: Missing,
  input: Input,
): Described {
  const label = sides.labelOfInstance[instance] ?? STUTTER;
  const step = sides.labelText(label);
  const name = sides.meanings.of(input[FACTS], from.state).patterns[0]?.name;
  const meant = name === sides.nameOf(label) ? step : name;
  return {
    kind: 'spec-only',
    message: `the code does nothing when ${whenText(sides, input, 'it')}, although that means ${meant}, which is enabled`,
    step: { label: step, action: sides.action(label) },
    spec: [values],
    code: [],
    source: { spec: actionLocation(sides, label), action: input.type },
    lastRead: lastRead(sides.system, from.state, input),
    notes: [
      'the code takes this step only for another event. If this one is meant to do nothing in this state, its entry in `steps` must return [] here',
    ],
  };
}

function omitted(
  sides: Inferring,
  from: Pair<unknown>,
  { instance, values, departure }: Missing,
  before: Pair<unknown> | undefined,
): Described {
  const label = sides.labelOfInstance[instance] ?? STUTTER;
  const step = sides.labelText(label);
  const suspect = likeliestEvent(sides, from, label, values, before);
  const { input, at = from, effect = 'ignored' } = suspect ?? {};

  const isRefused = input !== undefined && effect === 'ignored' && at === from;
  const isCall = isRefused && sides.labelFor(input, at.state).label === label;
  const stub = [...sides.unwritten].find((type) => type === input?.type);
  const silently = effect !== 'last' && at !== from ? ', even after silent steps' : '';
  const message =
    departure === 'narrowed'
      ? `the specification has a result of ${step} here that the code cannot give`
      : `the specification takes ${step} here, ${isCall ? 'the code does not' : `but no event makes the code take it${silently}`}`;
  const how = effect === 'last' ? 'stops before it' : `is ${effect}`;
  return {
    kind: 'spec-only',
    message: stub === undefined ? message : `${stub} is not written yet: ${message}`,
    step: { label: step, action: sides.action(label) },
    spec: [values],
    code: [],
    source: { spec: actionLocation(sides, label), action: input?.type },
    lastRead: stub === undefined ? input && lastRead(sides.system, at.state, input) : undefined,
    notes:
      input === undefined || isCall
        ? []
        : [`the likeliest event for this step ${how}: ${sides.actionText(input)}`],
  };
}
