/** Reports a difference of a pure binding in the user's terms: the node, the event and the step. */

import { typedAs } from '../compare/cast.ts';
import { actionLocation } from '../compare/divergence.ts';
import type { Described } from '../compare/findings.ts';
import { STUTTER } from '../compare/labels.ts';
import type { Pair } from '../compare/paired-states.ts';
import type { Mismatch } from '../compare/sides.ts';
import { stateDifferences } from '../report/diff.ts';
import { type Explanation, furtherSteps, NAMING_ADVICE } from './explainer.ts';
import { likeliestEvent, likeliestSteps } from './guesses.ts';
import type { Inferring, Taken } from './inferring.ts';
import { lastRead } from './last-read.ts';
import { FACTS, type Input } from './system.ts';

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
  if (m.kind === 'spec-only') return omitted(sides, from, m, before);
  if (m.kind !== 'code-only' || m.told !== undefined) return undefined;

  const successor = typedAs<Taken>(m.successor);
  const { action, explanation } = successor;
  const found = unexplained(sides, from, successor);
  return {
    ...found,
    ...(explanation && {
      notes: [...(found.notes ?? []), ...notesOn(sides, successor, explanation)],
    }),
    kind: found.sequence === undefined ? 'code-only' : 'no-sequence',
    code: [successor.values],
    lastRead: lastRead(sides.system, from.state, action),
  };
}

type OfStep = Omit<Described, 'kind' | 'code'>;

function unexplained(sides: Inferring, from: Pair<unknown>, successor: Taken): OfStep {
  const { action: input, values } = successor;
  const event = sides.actionText(input);
  const { mustBeSilent } = sides.explainer.demandsOf(input[FACTS]);
  const { taken = [], label } = mustBeSilent ? {} : likeliestSteps(sides, from, successor);
  const action = label === undefined ? undefined : sides.action(label);
  const source = { spec: actionLocation(sides, label ?? STUTTER), action: input.type };
  if (label === undefined) {
    const fault = mustBeSilent
      ? 'the binding allows no step, but a variable changes'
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
    const notes = input[FACTS].node === undefined ? [] : [`in this step, ${event}`];
    return { message, step: { label: step, action }, spec, source, notes };
  }

  const message = `the likeliest step, ${step}, ${how} when ${whenText(sides, input)}`;
  return { message, step: { label: event, action }, spec, source };
}

function whenText(sides: Inferring, input: Input): string {
  const text = sides.actionText(input);
  return input[FACTS].node === undefined ? `the code handles ${text}` : text;
}

/** Several steps may explain a bug by accident, so they are only a note. */
function notesOn(
  sides: Inferring,
  { action, claim }: Taken,
  { steps }: Explanation,
): readonly string[] {
  if (sides.relation === 'identical')
    return [`this takes ${steps.length} steps, but the relation \`identical\` demands exactly one`];

  const { experience, explainer, departures } = sides;
  const demands = explainer.demandsOf(action[FACTS]);
  const further = furtherSteps(steps, demands);
  const name = further
    .map(({ label }) => sides.nameOf(label))
    .find((one) => experience.asked.has(one) && !departures.isAccepted('unasked', one));
  // Other steps that must first enable the named one are what a missing guard looks like.
  const isPrepared = demands.isCall && further[0] === steps[0];
  return [
    `this has the effect of ${claim.text}, but ${name} has an event of its own`,
    isPrepared
      ? 'if the event is meant to take all these steps, name them with `steps`'
      : departures.advice('unasked', name ?? ''),
  ];
}

function omitted(
  sides: Inferring,
  from: Pair<unknown>,
  { instance, values, departure }: Mismatch<unknown, Input> & { readonly kind: 'spec-only' },
  before: Pair<unknown> | undefined,
): Described {
  const label = sides.labelOfInstance[instance] ?? STUTTER;
  const step = sides.labelText(label);
  const suspect = likeliestEvent(sides, from, label, values, before);
  const { input, at = from, effect = 'ignored' } = suspect ?? {};

  const isCall = input !== undefined && sides.labelFor(input, at.state).label === label;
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
