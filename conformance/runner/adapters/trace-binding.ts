/**
 * `traceBinding`, which binds a system to ITF traces whose model is not in TLA+, or is not at hand.
 */
import type { AnyBinding } from '../compare/binding.ts';
import { typedAs } from '../compare/cast.ts';
import { BindingError } from '../compare/misfit.ts';
import type { Adapter } from './adapter.ts';
import { type Command, type LiveBinding, type LiveOptions, liveBinding } from './binding.ts';
import type { Action, Fields } from './contract.ts';

export interface TraceOptions<A, V> extends Pick<LiveOptions, 'protocol' | 'timeout'> {
  /**
   * Returns the action for a step that the trace does not name, from the variables after and before
   * it, and Quint's picks.
   */
  actionOf?(state: V, previous: V, picks: Readonly<Record<string, unknown>>): A | undefined;
}

export interface TraceBinding extends LiveBinding {
  /** Callers written for release 0.2.1 pass no picks. */
  readonly actionOf:
    | ((state: unknown, previous: unknown, picks?: Readonly<Record<string, unknown>>) => unknown)
    | undefined;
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
  'handlers',
];

/**
 * Binds a system `S` with actions `A` to traces with the variables `V`.
 * @throws BindingError if a field is missing or misspelled
 * @category Main API
 * @example
 * import { expectReplay } from 'lockstep-consensus/vitest';
 *
 * const binding = traceBinding<{ count: number }, { type: 'Add'; k: number }, { count: number }>({
 *   create: () => ({ count: 0 }),
 *   actionOf: (state, previous) => ({ type: 'Add', k: state.count - previous.count }),
 *   act(counter, { k }) {
 *     counter.count += k;
 *   },
 *   read: ({ count }) => ({ count }),
 * });
 * // In this trace, count is 0, 3 and 2.
 * const { traces } = await expectReplay(binding, 'good.itf.json');
 * console.log(traces[0]?.steps); // => 2
 */
export function traceBinding<S, A extends { readonly type: string } = Action, V = Fields>(
  options: TraceOptions<A, V> & (Omit<Adapter<S, A, V>, 'concurrency'> | Command),
): TraceBinding {
  const { actionOf, protocol = 'system', ...adapter } = options;
  const misfits = NEED_SPEC.filter((name) => name in options).map((name) => ({
    at: [name],
    text: `${name} is only for a binding with a specification; remove it, or use liveBinding`,
  }));
  if (actionOf !== undefined && typeof actionOf !== 'function')
    misfits.push({ at: ['actionOf'], text: 'actionOf must be a function' });
  if (misfits.length > 0) throw new BindingError(protocol, misfits);
  // Nothing reads `spec`, because there is no model.
  return {
    ...liveBinding<S, A, V>({ ...adapter, protocol, spec: protocol, models: [] }),
    actionOf: typedAs(actionOf),
  };
}

export function isTraceBinding(binding: AnyBinding): binding is TraceBinding {
  return 'actionOf' in binding;
}
