/**
 * Turns the mismatches at a pair into a `Divergence`, which records where the sides differ, what
 * each side does there, and which helper definition causes the difference.
 */

import type { Tagged } from '../../../src/core/index.ts';
import {
  compileProgram,
  formatLoc,
  loadValues,
  type OpSym,
  type Program,
  successorsOf,
} from '../../checker/index.ts';
import { attempt, listOf, messageOf } from '../../support/index.ts';
import { callText } from './action-text.ts';
import type { HelperCall } from './binding.ts';
import { calledDefinitions } from './called.ts';
import type { Described, Divergence, HelperDifference, PathStep } from './findings.ts';
import { miscalled } from './fit.ts';
import { STUTTER } from './labels.ts';
import type { PairCheck } from './pair.ts';
import type { CodeSuccessor, Pair, PairPath } from './paired-states.ts';
import { actionOf, type LeftOut, type Mismatch, type Sides } from './sides.ts';
import { explicit } from './tla.ts';

/** Converts a pair to a step of a reported path. */
export function pathStep<S, A extends Tagged>(
  sides: Sides<S, A>,
  c: Pair<S> | CodeSuccessor<S, A>,
): PathStep {
  const { values } = c;
  if (!('action' in c)) return { action: undefined, label: undefined, values };
  if (c.label === STUTTER && sides.running?.isBusy(c.state) === true)
    return { action: undefined, label: claimText(sides, c), values, isBusy: true };
  if (sides.relation === 'refines' || sides.isInferred)
    return { action: sides.action(c.label), label: claimText(sides, c), values };
  if (c.label === STUTTER)
    return {
      action: undefined,
      label: sides.running === undefined ? c.action.type : sides.actionText(c.action),
      values,
    };
  return {
    action: sides.action(c.label),
    label: sides.running?.detailedText?.(c.action) ?? sides.labelText(c.label),
    values,
  };
}

/** Like `divergenceOf`, at the end of a path. */
export function divergenceAfter<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: PairPath<S, A>,
  { mismatches, successors }: PairCheck<S, A>,
): Divergence {
  const steps = path.map((one) => pathStep(sides, one));
  const found = divergenceOf(sides, pair, steps, mismatches, successors, path.at(-2));
  return sides.running === undefined
    ? found
    : { ...found, codeActions: path.flatMap((one) => ('action' in one ? [one.action] : [])) };
}

/**
 * Builds the divergence for one pair from its most informative mismatch.
 * @param before the pair that has led here, if it is known
 * @throws BindingError if the binding is at fault
 */
export function divergenceOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: readonly PathStep[],
  mismatches: readonly Mismatch<S, A>[],
  successors: readonly CodeSuccessor<S, A>[],
  before?: Pair<S>,
): Divergence {
  sides.refuseClaims(pair, mismatches, successors);
  // An exception in the code is the most informative. Next comes a step of the specification,
  // because it shows the expected state.
  const m =
    mismatches.find((x) => x.kind === 'code-failed') ??
    mismatches.find((x) => x.kind === 'spec-only') ??
    mismatches[0];
  if (m === undefined) throw new Error('internal: there is no mismatch to report');
  const helper = helperOf(sides, pair, m);
  const report = sides.described?.(pair, m, before) ?? reportOf(sides, pair, m, successors);
  const action = actionOf(m);
  const message =
    (action && sides.running?.reworded?.(report.message, pair.state, action)) ?? report.message;
  const notes = [...(report.notes ?? []), ...adviceOn(sides, pair, m)];
  return {
    ...report,
    ...(notes.length > 0 && { notes }),
    message,
    path,
    codeState: pair.state,
    ...(helper === undefined ? {} : { helper }),
  };
}

function adviceOn<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  m: Mismatch<S, A>,
): readonly string[] {
  if (m.kind === 'spec-only' && m.departure !== undefined) {
    const name = sides.nameOf(sides.labelOfInstance[m.instance] ?? STUTTER);
    // A stub declines every step.
    return sides.unwritten.size > 0 ? [] : [sides.departures.advice(m.departure, name)];
  }
  if (m.kind === 'code-failed' && sides.isInferred)
    return [
      'if the code refuses an event by throwing, let the binding catch that and return undefined',
    ];

  const isInput = 'successor' in m && m.successor.state === pair.state;
  return isInput && sides.running === undefined
    ? [
        '`next` has returned its input, which counts as a step. For an ignored action, return undefined, or use pureBinding',
      ]
    : [];
}

function reportOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  m: Mismatch<S, A>,
  successors: readonly CodeSuccessor<S, A>[],
): Described {
  if (m.kind === 'no-sequence') return noSequence(sides, m);
  if (m.kind === 'left-out') return leftOut(sides, m);
  if (m.kind === 'broken') return brokenRule(sides, pair, m);
  const label = labelOf(sides, pair, m);
  const found = label < 0 ? [] : successorsOf(sides.program, pair.values);
  const allowed =
    m.kind === 'code-only'
      ? (m.told?.results ?? sides.running?.allowed?.(pair.state, m.successor.action))
      : undefined;
  const labelled = found
    .filter((s) => sides.labelOfInstance[s.instance] === label)
    .map((s) => s.values);
  const spec = m.kind === 'not-a-stutter' ? [pair.values] : (allowed ?? labelled);
  const isSingle = 'successor' in m && (m.kind === 'not-a-stutter' || allowed !== undefined);
  const code = (
    isSingle ? [m.successor] : successors.filter((c) => label >= 0 && c.label === label)
  ).map((c) => c.values);
  const isOwn =
    allowed !== undefined || (sides.running !== undefined && sides.relation === 'refines');
  const step = label >= 0 && !isOwn ? sides.labelText(label) : ownText(sides, m);
  const action = actionOf(m)?.type ?? boundTo(sides, pair, label);
  const isUnwritten = code.length === 0 && action !== undefined && sides.unwritten.has(action);
  const text = `${isUnwritten ? `${action} is not written yet: ` : ''}${mismatchText(m, step, spec.length, code.length)}`;
  // The error of a child process goes on with its output.
  const [message = '', output] = sides.running === undefined ? [text] : text.split(/\n(.*)/s);
  return {
    kind: m.kind,
    message,
    ...(output === undefined ? {} : { output }),
    ...(m.kind === 'code-failed' && { error: m.error }),
    step:
      step === undefined
        ? undefined
        : { label: step, action: label < 0 ? undefined : sides.action(label) },
    spec,
    code,
    source: { spec: actionLocation(sides, label), action },
  };
}

/** A mismatch that concerns a single step. The other kinds have their own report functions. */
type StepMismatch<S, A> = Exclude<
  Mismatch<S, A>,
  { readonly kind: 'left-out' | 'no-sequence' | 'broken' }
>;

function labelOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  m: StepMismatch<S, A>,
): number {
  if (m.kind === 'spec-only') return sides.labelOfInstance[m.instance] ?? STUTTER;
  if (m.kind === 'code-only') return m.successor.label;
  return m.kind === 'code-failed' ? sides.labelFor(m.action, pair.state).label : STUTTER;
}

/** Names an action of the code that is not bound to a single step. */
function ownText<S, A extends Tagged>(
  sides: Sides<S, A>,
  m: StepMismatch<S, A>,
): string | undefined {
  if (m.kind === 'no-such-step') return m.text;
  const action = actionOf(m);
  const isTold = m.kind === 'code-only' && m.told !== undefined;
  return action === undefined || (sides.running === undefined && !isTold && !sides.isInferred)
    ? action?.type
    : sides.actionText(action);
}

/** Returns the type of the code's action that is bound to a step of the specification. */
function boundTo<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  label: number,
): string | undefined {
  for (const action of sides.code.actions(pair.state))
    if (sides.labelFor(action, pair.state).label === label) return action.type;
  const name = sides.action(label)?.name;
  return name !== undefined && sides.actionTypes.includes(name) ? name : undefined;
}

/**
 * Describes a mismatch in one sentence. `spec` and `code` are the numbers of states that the step
 * leads to on each side.
 */
function mismatchText(
  m: StepMismatch<unknown, Tagged>,
  step: string | undefined,
  spec: number,
  code: number,
): string {
  if (m.kind === 'code-failed') return `the code raised an error in ${step}: ${messageOf(m.error)}`;
  if (m.kind === 'no-such-step')
    return `the code took ${step}, which is not a step of the specification`;
  if (m.kind === 'not-a-stutter')
    return `the code's action ${step} is bound to no step of the specification, but changes its variables`;
  if (m.kind === 'code-only' && m.told !== undefined && spec > 0)
    return `${step} has the result that the specification gives for another ${listOf(m.told.fields)}`;
  if (code === 0) return `the specification takes ${step} here, the code does not`;
  if (spec === 0) return `the code takes ${step} here, the specification does not`;
  return `${step} leads to different states`;
}

/**
 * Returns the location of the action's definition in the specification, or of its conjunction if it
 * has no definition.
 */
export function actionLocation<S, A extends Tagged>(
  sides: Sides<S, A>,
  label: number,
): string | undefined {
  const { program } = sides;
  const inst = program.instances[sides.instanceOfLabel[label] ?? -1];
  if (inst === undefined) return undefined;
  return formatLoc(program.model.module.lookup(sides.action(label)?.name ?? '')?.loc ?? inst.loc);
}

/** Reports a step of the code that does not match the sequence of steps that it is bound to. */
function noSequence<S, A extends Tagged>(
  sides: Sides<S, A>,
  m: Extract<Mismatch<S, A>, { readonly kind: 'no-sequence' }>,
): Described {
  const { successor, at } = m;
  const { steps } = successor.claim;
  const distance = (values: readonly number[]): number =>
    values.filter((x, v) => x !== successor.values[v]).length;
  const reached = m.reached.map((s) => s.values).sort((a, b) => distance(a) - distance(b));
  const all = at === steps.length;
  return {
    kind: m.kind,
    message: sequenceMessage(sides, successor, at),
    step: { label: sides.actionText(successor.action), action: undefined },
    spec: all ? reached : [],
    code: [successor.values],
    sequence: {
      steps: steps.map((s) => s.text),
      at,
      reached,
      refused: sides.action(steps[at]?.label ?? STUTTER),
    },
    // A later step of the sequence would begin in another state.
    disputed: at === 0 || steps.length === 1 ? sides.action(steps[0]?.label ?? STUTTER) : undefined,
    source: {
      spec: actionLocation(sides, (steps[at] ?? steps.at(-1))?.label ?? STUTTER),
      action: successor.action.type,
    },
  };
}

/** Reports a required step that the code skipped. */
function leftOut<S, A extends Tagged>(sides: Sides<S, A>, m: LeftOut<S, A>): Described {
  const { action, step, taken, reached, judged, leads } = m;
  const label = sides.actionText(action);
  return {
    kind: 'no-sequence',
    message: `the code must take ${step.text} after ${label}, but skips it: the specification can still take it`,
    step: { label, action: undefined },
    spec: leads.map((s) => s.values),
    code: [judged.values],
    omitted: { step: step.text, taken: taken.map((s) => s.text), reached: reached.values },
    source: { spec: actionLocation(sides, step.label), action: action.type },
  };
}

/**
 * Reports an action that violates one of the binding's `properties` or reacts to one of its
 * `strangers`.
 */
function brokenRule<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  { action, rule, text, to }: Extract<Mismatch<S, A>, { readonly kind: 'broken' }>,
): Described {
  const label = sides.actionText(action);
  return {
    kind: 'not-a-stutter',
    message: `${text} after ${label}`,
    step: { label, action: undefined },
    spec: to === pair ? [] : [pair.values],
    code: to === pair ? [] : [to.values],
    rule,
    source: { spec: undefined, action: action.type },
  };
}

/** Says at which step the specification fails to follow the sequence that an action is bound to. */
function sequenceMessage<S, A extends Tagged>(
  sides: Sides<S, A>,
  c: CodeSuccessor<S, A>,
  at: number,
): string {
  const { steps, text } = c.claim;
  const action = sides.actionText(c.action);
  const claim =
    sides.running === undefined
      ? `the code's ${action} is bound to ${text}`
      : `the code takes ${text}`;
  const step = steps[at];
  if (step === undefined)
    return `${claim}: the specification can take ${steps.length === 1 ? 'it' : 'them all'}, but reaches another state`;
  if (step.label < 0) return `${claim}: the specification has no step ${step.text}`;
  if (steps.length === 1) return `${claim}, which the specification cannot take here`;
  return `${claim}: the specification cannot take ${step.text}, step ${at + 1} of ${steps.length}${at === 0 ? '' : ', after the earlier steps'}`;
}

/**
 * Formats a step of the code with the steps that it is bound to:
 * `Vote(n1) = RaiseTerm(n1, 2); Grant(n1)`.
 */
function claimText<S, A extends Tagged>(sides: Sides<S, A>, c: CodeSuccessor<S, A>): string {
  // With one step for each event, the step says enough.
  if (sides.isInferred && sides.relation === 'identical' && c.label >= 0) return c.claim.text;

  const action = sides.actionText(c.action);
  return c.label === STUTTER ||
    ((sides.running !== undefined || sides.isInferred) && action === c.claim.text)
    ? action
    : `${action} = ${c.claim.text}`;
}

/** A state in which to compare helpers, with the actions that may have called them. */
interface Situation<S, A extends Tagged> {
  readonly at: Pair<S>;
  /** The code's actions that may be at fault. */
  readonly actions: readonly A[];
  /** The names of the corresponding actions in the specification. */
  readonly steps: readonly string[];
}

/**
 * Returns the states in which to compare helpers. For a skipped step, these are the states before
 * and after the code's action.
 */
function situationsOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  from: Pair<S>,
  m: Mismatch<S, A>,
): readonly Situation<S, A>[] {
  switch (m.kind) {
    case 'spec-only': {
      const label = sides.labelOfInstance[m.instance] ?? -1;
      return [
        {
          at: from,
          actions: sides.actionsOf(label, from.state),
          steps: [sides.action(label)?.name ?? ''],
        },
      ];
    }
    case 'code-only':
    case 'not-a-stutter':
    case 'no-sequence':
      return [
        {
          at: from,
          actions: [m.successor.action],
          steps: m.successor.claim.steps.map((s) => s.name),
        },
      ];
    case 'left-out':
      return [from, m.reached].map((at) => ({
        at,
        actions: [m.action],
        steps: [...m.taken, m.step].map((s) => s.name),
      }));
    case 'no-such-step':
    case 'code-failed':
    case 'broken':
      return [];
  }
}

/** Finds the helper that causes a mismatch, among the helpers that the binding lists. */
function helperOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  from: Pair<S>,
  m: Mismatch<S, A>,
): HelperDifference | undefined {
  if (sides.refinement.helpers === undefined) return undefined;
  for (const situation of situationsOf(sides, from, m)) {
    const found = helperDifference(sides, situation);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * For each model, a program that can call the helpers with these names. It is compiled when the
 * first divergence is reported.
 */
const callables = new WeakMap<Program, { readonly names: string; readonly program: Program }>();

/**
 * Returns the innermost helper that the steps use and whose result differs between the two sides,
 * if there is one.
 */
export function helperDifference<S, A extends Tagged>(
  { program, refinement: { helpers = {} } }: Sides<S, A>,
  { at, actions, steps }: Situation<S, A>,
): HelperDifference | undefined {
  const { module } = program.model;
  const definition = (name: string): readonly OpSym[] => {
    const sym = module.lookup(name);
    return sym?.k === 'op' ? [sym] : [];
  };
  const roots = steps.flatMap(definition);
  const names = Object.keys(helpers).filter((name) =>
    definition(name).some((op) => roots.some((root) => uses(root, op))),
  );
  if (names.length === 0) return undefined;
  const helperProgram = callable(program, Object.keys(helpers));
  loadValues(helperProgram, at.values);
  const found = names.flatMap((name) => {
    const calls = actions.flatMap(
      (action) => attempt(() => helpers[name]?.(at.state, action)) ?? [],
    );
    const different = calls
      .map((call) => difference(helperProgram, name, call))
      .find((d) => d !== undefined);
    return different === undefined ? [] : definition(name).map((op) => ({ op, different }));
  });
  const innermost =
    found.find(({ op }) => found.every((other) => other.op === op || !uses(op, other.op))) ??
    found[0];
  return innermost && { ...innermost.different, source: formatLoc(innermost.op.loc) };
}

function uses({ body }: OpSym, wanted: OpSym): boolean {
  return body !== undefined && calledDefinitions([body]).has(wanted);
}

function callable(program: Program, names: readonly string[]): Program {
  const known = callables.get(program);
  if (known?.names === names.join()) return known.program;
  const made = compileProgram(program.model, program.layout, {
    calls: { actions: [], values: names, next: [] },
  });
  callables.set(program, { names: names.join(), program: made });
  return made;
}

/**
 * Compares one call. A call that fails in the specification is ignored, because the action would
 * never make it.
 */
function difference(
  program: Program,
  name: string,
  call: HelperCall,
): Omit<HelperDifference, 'source'> | undefined {
  const { heap } = program.model;
  const { of, is } = call;
  if (miscalled(program, name, call) !== undefined) return undefined;
  const found = attempt(() => explicit(heap, program.value(name, ...of)));
  if (found === undefined || found === is) return undefined;
  const parameters = of.map((x) => heap.toText(x));
  return { name, call: callText(name, parameters), spec: found, code: is };
}
