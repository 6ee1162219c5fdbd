/**
 * Deep initial states. A search from the empty state never gets to a log of eleven entries, so
 * these models start at the end of a scripted run. `npm run generate deep-starts` checks each run
 * against the specification, and records its last state in a TLA+ module.
 */
import { compare, type Model, type Tagged } from '../../../src/core/index.ts';
import type { Binding, Plain } from '../../index.ts';
import { type ListedModel, modelsOf } from './models.ts';

/** Matches the actions that have these fields. A nested object matches in the same way. */
export type ActionPattern = { readonly type: string; readonly [field: string]: unknown };

/**
 * A pattern takes the first matching action that changes the state. A list of patterns takes such
 * actions until none is left.
 */
export type Run = readonly (ActionPattern | readonly ActionPattern[])[];

/**
 * A default model that starts after a run. Its configuration has `INIT DeepInit`, and
 * `Start = "NAME"` with the name of the run.
 */
export type DeepModel = Pick<ListedModel, 'name' | 'config' | 'walks'>;

/** The code of a deep model. */
export interface DeepCode<S, A extends Tagged> extends Model<S, A> {
  /** The states of the run, from the ordinary initial state to the deep one. */
  run(): readonly S[];
}

/** A list of patterns that takes more steps than this is assumed never to end. */
const MAX_REPEATS = 1000;

function matches(pattern: unknown, value: unknown): boolean {
  if (
    typeof pattern !== 'object' ||
    pattern === null ||
    typeof value !== 'object' ||
    value === null
  )
    return pattern === value;
  return Object.entries(pattern).every(([key, part]) => matches(part, Reflect.get(value, key)));
}

function after<S, A extends Tagged>(
  code: Model<S, A>,
  state: S,
  patterns: readonly ActionPattern[],
): S | undefined {
  for (const pattern of patterns)
    for (const action of code.actions(state)) {
      const next = matches(pattern, action) ? code.next(state, action) : undefined;
      if (next !== undefined && compare(next, state) !== 0) return next;
    }
  return undefined;
}

function statesOf<S, A extends Tagged>(code: Model<S, A>, run: Run): readonly S[] {
  const states = code.init().slice(0, 1);
  const take = (patterns: readonly ActionPattern[]): boolean => {
    const last = states.at(-1);
    const next = last === undefined ? undefined : after(code, last, patterns);
    return next !== undefined && states.push(next) > 0;
  };
  for (const [i, step] of run.entries()) {
    const fail = (why: string): Error =>
      new Error(`step ${i + 1} of the run ${why}: ${JSON.stringify(step)}`);
    if (!take('type' in step ? [step] : step)) throw fail('is not enabled');
    for (let n = 0; !('type' in step) && take(step); n++)
      if (n > MAX_REPEATS) throw fail('does not end');
  }
  return states;
}

/**
 * The name of the run that a model starts after. Only the modules of deep models declare `Start`.
 */
export function startOf(constant: (name: string) => Plain): string | undefined {
  try {
    return String(constant('Start'));
  } catch {
    return undefined;
  }
}

/**
 * Adds deep models to a binding. Their module is the binding's, with `Deep` at the end of its name.
 */
export function withDeepModels<S, A extends Tagged, V extends string>(
  binding: Binding<S, A, V>,
  runs: Readonly<Record<string, Run>>,
  models: readonly DeepModel[],
): Binding<S, A, V> {
  const spec = binding.spec.replace(/\.tla$/, 'Deep.tla');
  const module = spec.replace(/^.*\/|\.tla$/g, '');
  return {
    ...binding,
    models: [...binding.models, ...modelsOf(module, models).map((model) => ({ ...model, spec }))],
    // The code of a `pureBinding` takes a further argument.
    code: (constant, ...more): Model<S, A> | DeepCode<S, A> => {
      const code = binding.code(constant, ...more);
      const start = startOf(constant);
      if (start === undefined) return code;
      const steps = runs[start];
      if (steps === undefined) throw new Error(`the binding has no run named ${start}`);
      const run = (): readonly S[] => statesOf(code, steps);
      return {
        run,
        init: () => run().slice(-1),
        actions: (s) => code.actions(s),
        next: (s, action) => code.next(s, action),
      };
    },
  };
}
