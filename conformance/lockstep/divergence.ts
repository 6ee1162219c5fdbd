/** How a difference is put into a form that can be read: where it is, what each side does there, and in which definition it arises. */
import { match, P } from 'ts-pattern';
import type { Tagged } from '../../src/core/index.ts';
import { formatLoc, type Heap } from '../checker/index.ts';
import { compileProgram, loadValues, type OpSym, type Program, successorsOf } from '../checker/internal.ts';
import type { HelperCall } from './binding.ts';
import { mentions, miscalled } from './fit.ts';
import type { Divergence, HelperDifference, PathStep } from './result.ts';
import { type CodeSuccessor, callText, type LeftOut, type Mismatch, type Pair, type Sides, STUTTER } from './sides.ts';

/** One state of a path, by the code's step that led to it. */
export function pathStep<S, A extends Tagged>(sides: Sides<S, A>, c: Pair<S> | CodeSuccessor<S, A>): PathStep {
  const { values } = c;
  if (!('action' in c)) return { action: undefined, label: undefined, values };
  if (sides.relation === 'refines') return { action: sides.action(c.label), label: claimText(c), values };
  if (c.label === STUTTER) return { action: undefined, label: c.action.type, values };
  return { action: sides.action(c.label), label: sides.labelText(c.label), values };
}

/** Makes a report of the mismatches of one pair; the first one counts, the others on the same label complete it. @throws BindingError where they are the binding's */
export function divergenceOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: readonly PathStep[],
  mismatches: readonly Mismatch<S, A>[],
  successors: readonly CodeSuccessor<S, A>[],
): Divergence {
  sides.refuseClaims(pair, mismatches, successors);
  // A spec step says more than a missing match: it has the values that the code should have come to. An error of the code says most.
  const m = mismatches.find((x) => x.kind === 'code-failed') ?? mismatches.find((x) => x.kind === 'spec-only') ?? mismatches[0];
  if (m === undefined) throw new Error('internal: there is no mismatch to report');
  const helper = helperOf(sides, pair, m);
  return { ...reportOf(sides, pair, path, m, successors), ...(helper === undefined ? {} : { helper }) };
}

function reportOf<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: readonly PathStep[],
  m: Mismatch<S, A>,
  successors: readonly CodeSuccessor<S, A>[],
): Divergence {
  if (m.kind === 'no-sequence') return noSequence(sides, pair, path, m);
  if (m.kind === 'left-out') return leftOut(sides, pair, path, m);
  if (m.kind === 'broken') return brokenRule(pair, path, m);
  const label = labelOf(sides, pair, m);
  const found = label < 0 ? [] : successorsOf(sides.program, pair.values);
  const spec =
    m.kind === 'not-a-stutter' ? [pair.values] : found.filter((s) => sides.labelOfInstance[s.instance] === label).map((s) => s.values);
  const code = successors
    .filter((c) => (m.kind === 'not-a-stutter' ? c === m.successor : label >= 0 && c.label === label))
    .map((c) => c.values);
  const step = label >= 0 ? sides.labelText(label) : m.kind === 'no-such-step' ? m.text : typeOf(m);
  const action = typeOf(m) ?? boundTo(sides, pair, label);
  const isOpen = code.length === 0 && action !== undefined && sides.unwritten.has(action);
  return {
    kind: m.kind,
    message: `${isOpen ? `${action} is not written yet: ` : ''}${messageOf(m, step, spec.length, code.length)}`,
    path,
    step: step === undefined ? undefined : { label: step, action: label < 0 ? undefined : sides.action(label) },
    spec,
    code,
    codeState: pair.state,
    source: { spec: placeOf(sides, label), action },
  };
}

/** A mismatch of one step: the others have reports of their own. */
type StepMismatch<S, A> = Exclude<Mismatch<S, A>, { readonly kind: 'left-out' | 'no-sequence' | 'broken' }>;

function labelOf<S, A extends Tagged>(sides: Sides<S, A>, pair: Pair<S>, m: StepMismatch<S, A>): number {
  switch (m.kind) {
    case 'spec-only':
      return sides.labelOfInstance[m.instance] ?? STUTTER;
    case 'code-only':
      return m.successor.label;
    case 'code-failed':
      return sides.labelFor(m.action, pair.state).label;
    case 'not-a-stutter':
    case 'no-such-step':
      return STUTTER;
  }
}

/** The code's action that is at fault, where it is known. */
function typeOf(m: StepMismatch<unknown, Tagged>): string | undefined {
  switch (m.kind) {
    case 'spec-only':
      return undefined;
    case 'code-only':
    case 'not-a-stutter':
      return m.successor.action.type;
    case 'code-failed':
    case 'no-such-step':
      return m.action.type;
  }
}

/** The action of the code that should have taken a step of the spec. */
function boundTo<S, A extends Tagged>(sides: Sides<S, A>, pair: Pair<S>, label: number): string | undefined {
  for (const action of sides.code.actions(pair.state)) if (sides.labelFor(action, pair.state).label === label) return action.type;
  const name = sides.action(label)?.name;
  return name !== undefined && sides.actionTypes.includes(name) ? name : undefined;
}

/** What differs, in one sentence: by the kind of mismatch, and by how many states each side has for the label. */
function messageOf(m: StepMismatch<unknown, Tagged>, step: string | undefined, spec: number, code: number): string {
  return match({ m, spec, code })
    .with({ m: { kind: 'code-failed' } }, ({ m: { action, error } }) => {
      const text = error instanceof Error ? error.message : String(error);
      return `the code raised an error in ${step ?? action.type}: ${text}`;
    })
    .with({ m: { kind: 'no-such-step' } }, () => `the code took ${step}, which is no step of the specification`)
    .with(
      { m: { kind: 'not-a-stutter' } },
      ({ m: { successor } }) =>
        `the code's action ${successor.action.type} is bound to no step of the specification, but changes its variables`,
    )
    .with({ code: 0 }, () => `the specification takes ${step} here, the code does not`)
    .with({ spec: 0 }, () => `the code takes ${step} here, the specification does not`)
    .with({ m: { kind: P.union('spec-only', 'code-only') } }, () => `${step} leads to different states`)
    .exhaustive();
}

/** Where the spec defines the action: the definition rather than the conjunction that the step was read from. */
function placeOf<S, A extends Tagged>(sides: Sides<S, A>, label: number): string | undefined {
  const { program } = sides;
  const inst = program.instances[sides.instanceOfLabel[label] ?? -1];
  if (inst === undefined) return undefined;
  return formatLoc(program.model.module.lookup(inst.name)?.loc ?? inst.loc);
}

/** A step of the code that is not the steps that it was said to be. */
function noSequence<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  path: readonly PathStep[],
  m: Extract<Mismatch<S, A>, { readonly kind: 'no-sequence' }>,
): Divergence {
  const { successor, at } = m;
  const { steps } = successor.claim;
  const far = (values: readonly number[]): number => values.filter((x, v) => x !== successor.values[v]).length;
  const reached = m.reached.map((s) => s.values).sort((a, b) => far(a) - far(b));
  const all = at === steps.length;
  return {
    kind: m.kind,
    message: sequenceMessage(successor, at),
    path,
    step: { label: actionText(successor.action), action: undefined },
    spec: all ? reached : [],
    code: [successor.values],
    sequence: { steps: steps.map((s) => s.text), at, reached },
    codeState: pair.state,
    source: { spec: placeOf(sides, (steps[at] ?? steps.at(-1))?.label ?? STUTTER), action: successor.action.type },
  };
}

/** A step of the code that is not all that it owed. */
function leftOut<S, A extends Tagged>(sides: Sides<S, A>, pair: Pair<S>, path: readonly PathStep[], m: LeftOut<S, A>): Divergence {
  const { action, step, taken, reached, judged, leads } = m;
  const label = actionText(action);
  return {
    kind: 'no-sequence',
    message: `the code owes ${step.text} after ${label}, but skips it: the specification can still take it`,
    path,
    step: { label, action: undefined },
    spec: leads.map((s) => s.values),
    code: [judged.values],
    omitted: { step: step.text, taken: taken.map((s) => s.text), reached: reached.values },
    codeState: pair.state,
    source: { spec: placeOf(sides, step.label), action: action.type },
  };
}

/** A step by which the code breaks a rule of its binding. What a stranger asks for has no values in the spec. */
function brokenRule<S, A extends Tagged>(
  pair: Pair<S>,
  path: readonly PathStep[],
  { action, rule, text, to }: Extract<Mismatch<S, A>, { readonly kind: 'broken' }>,
): Divergence {
  const label = actionText(action);
  return {
    kind: 'not-a-stutter',
    message: `${text} after ${label}`,
    path,
    step: { label, action: undefined },
    spec: to === pair ? [] : [pair.values],
    code: to === pair ? [] : [to.values],
    rule,
    codeState: pair.state,
    source: { spec: undefined, action: action.type },
  };
}

/** At which step the sequence ends that an action of the code was said to be. */
function sequenceMessage(c: CodeSuccessor<unknown, Tagged>, at: number): string {
  const { steps, text } = c.claim;
  const claim = `the code's ${actionText(c.action)} is bound to ${text}`;
  const step = steps[at];
  if (step === undefined)
    return `${claim}: the specification can take ${steps.length === 1 ? 'it' : 'them all'}, but reaches another state`;
  if (step.label < 0) return `${claim}: the specification has no step ${step.text}`;
  if (steps.length === 1) return `${claim}, which the specification cannot take here`;
  return `${claim}: the specification cannot take ${step.text}, step ${at + 1} of ${steps.length}${at === 0 ? '' : ', after those before it'}`;
}

/** A step of the code and what it is in the spec: `Vote(n1) = RaiseTerm(n1, 2); Grant(n1)`. */
function claimText(c: CodeSuccessor<unknown, Tagged>): string {
  return c.label === STUTTER ? actionText(c.action) : `${actionText(c.action)} = ${c.claim.text}`;
}

/** Texts of an action's fields that are longer than this are cut. */
const FIELD_LENGTH = 60;

/** An action of the code with its fields: `Vote(n1, 2)`. */
function actionText(action: Tagged): string {
  const fields = Object.entries(action).filter(([name]) => name !== 'type');
  return callText(
    action.type,
    fields.map(([, value]) => {
      const text = typeof value === 'object' ? JSON.stringify(value, (_, x) => (typeof x === 'bigint' ? String(x) : x)) : String(value);
      return text.length > FIELD_LENGTH ? `${text.slice(0, FIELD_LENGTH - 3)}...` : text;
    }),
  );
}

// Where a difference arises: in a definition of the specification that the code has as a function, and that gives another result there.

/** A state in which the two sides differ, and what they do there. */
interface Situation<S, A extends Tagged> {
  readonly at: Pair<S>;
  /** Actions of the code that may be at fault. */
  readonly actions: readonly A[];
  /** The specification's actions that may be, by their names. */
  readonly steps: readonly string[];
}

/** Where the two sides differ by a mismatch. A step that was left out was possible in the state that the code had reached. */
function situationsOf<S, A extends Tagged>(sides: Sides<S, A>, from: Pair<S>, m: Mismatch<S, A>): readonly Situation<S, A>[] {
  switch (m.kind) {
    case 'spec-only': {
      const label = sides.labelOfInstance[m.instance] ?? -1;
      return [{ at: from, actions: sides.actionsOf(label, from.state), steps: [sides.action(label)?.name ?? ''] }];
    }
    case 'code-only':
    case 'not-a-stutter':
    case 'no-sequence':
      return [{ at: from, actions: [m.successor.action], steps: m.successor.claim.steps.map((s) => s.name) }];
    case 'left-out':
      return [from, m.reached].map((at) => ({ at, actions: [m.action], steps: [...m.taken, m.step].map((s) => s.name) }));
    case 'no-such-step':
    case 'code-failed':
    case 'broken':
      return [];
  }
}

/** The helper in which a mismatch arises, if the binding names it. */
function helperOf<S, A extends Tagged>(sides: Sides<S, A>, from: Pair<S>, m: Mismatch<S, A>): HelperDifference | undefined {
  if (sides.helpers === undefined) return undefined;
  for (const situation of situationsOf(sides, from, m)) {
    const found = helperDifference(sides, situation);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A program in which helpers can be called, and which ones. */
interface Callable {
  readonly names: string;
  readonly program: Program;
}

/** They are made when a difference is told, and serve all that are told of a model. */
const callables = new WeakMap<Program, Callable>();

/** The innermost helper of the steps in question that gives different results; undefined where the binding names none that does. */
export function helperDifference<S, A extends Tagged>(
  { program, helpers = {} }: Sides<S, A>,
  { at, actions, steps }: Situation<S, A>,
): HelperDifference | undefined {
  const { module } = program.model;
  const definition = (name: string): readonly OpSym[] => {
    const sym = module.lookup(name);
    return sym?.k === 'op' ? [sym] : [];
  };
  const roots = steps.flatMap(definition);
  const names = Object.keys(helpers).filter((name) => definition(name).some((op) => roots.some((root) => uses(root, op))));
  if (names.length === 0) return undefined;
  const asked = callable(program, Object.keys(helpers));
  loadValues(asked, at.values);
  const found = names.flatMap((name) => {
    const calls = actions.flatMap((action) => attempt(() => helpers[name]?.(at.state, action)) ?? []);
    const different = calls.map((call) => difference(asked, name, call)).find((d) => d !== undefined);
    return different === undefined ? [] : definition(name).map((op) => ({ op, ...different, source: formatLoc(op.loc) }));
  });
  const innermost = found.find(({ op }) => found.every((other) => other.op === op || !uses(op, other.op))) ?? found[0];
  if (innermost === undefined) return undefined;
  const { op: _, ...told } = innermost;
  return told;
}

function uses({ body }: OpSym, wanted: OpSym): boolean {
  return body !== undefined && mentions(body, wanted);
}

function callable(program: Program, names: readonly string[]): Program {
  const known = callables.get(program);
  if (known?.names === names.join()) return known.program;
  const made = compileProgram(program.model, program.layout, { calls: { actions: [], values: names, next: [] } });
  callables.set(program, { names: names.join(), program: made });
  return made;
}

/** Where one side has no result, nothing is said: the arguments are none that it is ever asked. */
function difference(program: Program, name: string, call: HelperCall): Omit<HelperDifference, 'source'> | undefined {
  const { heap } = program.model;
  const { of, is } = call;
  if (miscalled(program, name, call) !== undefined) return undefined;
  const found = attempt(() => explicit(heap, program.value(name, ...of)));
  if (found === undefined || found === is) return undefined;
  const parameters = of.map((x) => heap.toText(x));
  return { name, call: callText(name, parameters), spec: found, code: is };
}

function explicit(heap: Heap, id: number): number {
  return heap.isSet(id) && heap.isEnumerable(id) ? heap.norm(id) : id;
}

function attempt<T>(f: () => T): T | undefined {
  try {
    return f();
  } catch {
    return undefined;
  }
}
