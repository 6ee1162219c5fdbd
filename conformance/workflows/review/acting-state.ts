/** Picks the part of a state that a reader needs in order to follow one step. */
import {
  calledBy,
  type Expr,
  elementsOf,
  forEachChild,
  type Heap,
  K_SET,
  type Model,
  type OpSym,
} from '../../checker/index.ts';
import {
  type Divergence,
  disputedCall,
  explicit,
  isKeyedByProcess,
  messageText,
  receiverOf,
} from '../../runner/index.ts';
import { functionEntries } from '../../traces/index.ts';
import type { Call } from './labels.ts';

/**
 * Describes the variables that the step's action uses. By convention, its first parameter is the
 * process that takes it. So a function of the processes shows only that entry, and a set of
 * messages shows only those for that process.
 * @param state the value of each variable, by name
 */
export function actingState(
  { heap, module }: Model,
  state: readonly (readonly [name: string, value: number])[],
  { action, parameters }: Call,
): readonly string[] {
  const definition = module.lookup(action);
  const used = definition?.k === 'op' ? variablesOf(definition) : undefined;
  const [actor, ...others] = parameters.map(unquoted);
  const isActor = (value: number | undefined): boolean =>
    value !== undefined && unquoted(heap.toText(value)) === actor;

  const shown = state.filter(([name]) => used?.has(name) !== false);
  return shown.flatMap(([name, given]) => {
    const value = explicit(heap, given);
    const own =
      isKeyedByProcess(heap, value) && functionEntries(heap, value).find(([key]) => isActor(key));
    if (own) return `${name}[${heap.toText(own[0])}] = ${heap.show(own[1])}`;

    const messages = messagesIn(heap, value);
    if (messages === undefined || actor === undefined) return `${name} = ${heap.show(value)}`;
    const texts = messages
      .filter((one) => isActor(receiverOf(heap, one)))
      .map((one) => messageText(heap, one) ?? heap.toText(one));
    // The messages that name the step's other parameters are most likely the ones that it handles.
    const relevance = (text: string): number =>
      others.filter((word) => text.includes(word)).length +
      Number(
        text
          .split(' ')
          .some((word) => word.length > 3 && [action, ...others].join().includes(word)),
      );
    const most = texts.reduce((best, one) => Math.max(best, relevance(one)), 0);
    return texts.filter((one) => relevance(one) === most).map((one) => `${name} has ${one}`);
  });
}

const unquoted = (text: string): string => text.replace(/^"(.*)"$/s, '$1');

/** The elements of a set, if it has some and all are messages. */
function messagesIn(heap: Heap, value: number): readonly number[] | undefined {
  const elements = heap.kind(value) === K_SET ? elementsOf(heap, value) : [];
  const areMessages = elements.every((one) => receiverOf(heap, one) !== undefined);
  return elements.length > 0 && areMessages ? elements : undefined;
}

/** The variables that a definition reads or changes. */
function variablesOf(definition: OpSym): ReadonlySet<string> {
  const found = new Set<string>();
  const definitions = new Set([definition]);
  const visit = (x: Expr): void => {
    if (x.k === 'prim' && x.op === 'UNCHANGED') return;
    if (x.k === 'ref' && x.sym.k === 'var') found.add(x.sym.name);
    if (x.k === 'call') for (const op of calledBy(x)) if (op.k === 'op') definitions.add(op);
    forEachChild(x, visit);
  };
  for (const { body } of definitions) if (body !== undefined) visit(body);
  return found;
}

/** The action on which code and specification differ, and the acting part of the state. */
export function disputeOf(
  model: Model,
  divergence: Divergence,
): { readonly disputedAction?: string; readonly actingState?: readonly string[] } {
  const { path, step, source } = divergence;
  if (step === undefined) return {};

  const ofCode = { action: source?.action ?? step.label, parameters: [] };
  const call = disputedCall(model.heap, divergence) ?? ofCode;
  const names = model.module.variables.map(({ name }) => name);
  const state = (path.at(-1)?.values ?? []).map((value, i) => [names[i] ?? '', value] as const);
  return { disputedAction: call.action, actingState: actingState(model, state, call) };
}
