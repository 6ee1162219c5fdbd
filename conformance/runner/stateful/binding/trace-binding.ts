/**
 * `traceBinding`, which binds a system to traces whose model is not in TLA+, or is not at hand.
 */
import { asRecord } from '../../../../src/core/assert.ts';
import type { AnyBinding } from '../../compare/binding.ts';
import { BindingError } from '../../compare/binding-problem.ts';
import { typedAs } from '../../compare/cast.ts';
import { isTexts } from '../../compare/options.ts';
import type { Spec, SpecTypes } from '../../compare/spec-types.ts';
import type { Action, Fields } from '../contract/contract.ts';
import type { Adapter } from '../drivers/adapter.ts';
import { type LiveBinding, liveBinding } from './binding.ts';
import type { Command, LiveOptions } from './options.ts';
import type { TypedTraceOptions } from './typed.ts';

export interface TraceOptions<A, V>
  extends Pick<LiveOptions, 'protocol' | 'timeout' | 'omit' | 'accept'> {
  /**
   * Returns the action of a step, from the variables after and before it, Quint's picks, and the
   * name that the trace gives it. If the result is undefined, that name applies.
   */
  actionOf?(
    state: V,
    previous: V,
    picks: Readonly<Record<string, unknown>>,
    name?: string,
  ): A | undefined;
  /**
   * The names of each action's parameters in order, because TLC and Lockstep record only values.
   */
  readonly parameters?: Readonly<Record<string, readonly string[]>> | undefined;
}

export interface TraceBinding extends LiveBinding {
  readonly actionOf: TraceOptions<unknown, unknown>['actionOf'];
  readonly parameters?: TraceOptions<unknown, unknown>['parameters'];
}

const NEED_SPEC: readonly string[] = [
  'spec',
  'models',
  'relation',
  'source',
  'network',
  'deviations',
  'concurrency',
  'replay',
];

/**
 * Binds a system `S` to traces, with the types that `lockstep codegen --live` has written. `read`
 * must return everything that `omit` does not list.
 * @param types the generated `SPEC`
 * @throws BindingError if a field is missing or misspelled
 */
export function traceBinding<
  T extends SpecTypes,
  S,
  const Omitted extends string = never,
  const Result extends string = never,
>(types: Spec<T>, options: TypedTraceOptions<NoInfer<T>, S, Omitted, Result>): TraceBinding;
/**
 * Binds a system `S` with actions `A` to traces with the variables `V`.
 * @throws BindingError if a field is missing or misspelled
 * @example
 * import { expectReplay } from 'lockstep-consensus/vitest';
 *
 * const binding = traceBinding<{ count: number }, { type: 'Add'; k: number }, { count: number }>({
 *   create: () => ({ count: 0 }),
 *   actionOf: (state, previous) => ({ type: 'Add', k: state.count - previous.count }),
 *   handlers: {
 *     Add(counter, { k }) {
 *       counter.count += k;
 *     },
 *   },
 *   read: ({ count }) => ({ count }),
 * });
 * // In this trace, count is 0, 3 and 2.
 * const { traces } = await expectReplay(binding, 'good.itf.json');
 * console.log(traces[0]?.steps); // => 2
 */
export function traceBinding<S, A extends { readonly type: string } = Action, V = Fields>(
  options: TraceOptions<A, V> & (Omit<Adapter<S, A, V>, 'concurrency'> | Command),
): TraceBinding;
export function traceBinding(...given: readonly [object, object?]): TraceBinding {
  const [first, second] = given;
  const typed = second && { parameters: asRecord(first).parameters, ...second };
  return bindingOf(typedAs(typed ?? first));
}

function bindingOf(options: TraceOptions<Action, Fields> & Command): TraceBinding {
  const { actionOf, parameters, protocol = 'system', ...adapter } = options;
  const problems = NEED_SPEC.filter((name) => name in options).map((name) => ({
    at: [name],
    text: `${name} is only for a binding with a specification; remove it, or use liveBinding`,
  }));
  if (actionOf !== undefined && typeof actionOf !== 'function')
    problems.push({ at: ['actionOf'], text: 'actionOf must be a function' });
  if (parameters !== undefined && !Object.values(parameters ?? [0]).every(isTexts))
    problems.push({
      at: ['parameters'],
      text: "parameters must have a list of names for each action, such as { Send: ['i', 'j'] }",
    });
  const ofKeys = isTexts(options.omit)
    ? options.omit?.find((path) => /\]\??$/.test(path))
    : undefined;
  if (ofKeys !== undefined)
    problems.push({
      at: ['omit'],
      text: `omit lists ${ofKeys}, but the keys and items of a collection cannot be left out; list the collection itself`,
    });
  if (problems.length > 0) throw new BindingError(protocol, problems);
  // Nothing reads `spec`, because there is no model.
  return {
    ...liveBinding({ ...adapter, protocol, spec: protocol, models: [] }),
    actionOf: typedAs(actionOf),
    parameters,
  };
}

export function isTraceBinding(binding: AnyBinding): binding is TraceBinding {
  return 'actionOf' in binding;
}
