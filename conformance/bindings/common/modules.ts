/**
 * A full protocol has two bindings, one of actions and one of steps, and a stack of TLA+ modules
 * that each extend the last. A binding takes the module as an argument, and compares the code with
 * it in that module's models.
 */
import { asGiven } from '../../../src/core/assert.ts';
import { kept, type Model, type Tagged } from '../../../src/core/index.ts';
import type {
  Abstraction,
  Binding,
  Draw,
  Plain,
  Refinement,
  SpecStep,
  Tla,
  Wide,
} from '../../index.ts';
import type { Naming } from './actions.ts';
import { type DeepModel, type Run, withDeepModels } from './deep.ts';

/** Reads a constant of a model. */
export type Constants = (name: string) => Plain;

/**
 * What is particular to one module, for code with the configuration `C` and the states `S`. `A` is
 * the type of the actions under the module's names.
 */
export interface SpecModule<C, S, A extends Tagged = Tagged> {
  /** The module of its models, relative to the root of the package. */
  readonly spec: string;
  readonly config: (constant: Constants) => C;
  readonly variables: (t: Tla, c: C) => Readonly<Record<string, Abstraction<S>>>;
  readonly names: Naming<A>;
}

/** Property-based tests, with the generator of their states. */
export interface WideModels<C, S> extends Required<Pick<Wide<S, Tagged>, 'models' | 'lose'>> {
  state(draw: Draw, c: C, code: Model<S, Tagged>): S;
  isPossible(state: S, c: C): boolean;
}

/** The models of one module for one binding. `part` is their name on the command line. */
export interface ModelGroup<C, S> extends Pick<Binding<S, Tagged>, 'part' | 'accept' | 'models'> {
  readonly deep?: {
    readonly runs: Readonly<Record<string, Run>>;
    readonly models: readonly DeepModel[];
  };
  /** The explorer's build leaves it out. */
  readonly wide?: WideModels<C, S>;
}

/** The table has rows only for the actions of one module. The runner reports a missing row. */
export interface Rules<S, A extends Tagged>
  extends Omit<Refinement<S, A, string>, 'variables' | 'actions'> {
  readonly actions: Readonly<Record<string, (a: never, from: S) => readonly SpecStep[]>>;
}

/** What is particular to one binding. */
interface BoundCode<C, S, A extends Tagged>
  extends Pick<Binding<S, Tagged>, 'protocol' | 'relation' | 'source'> {
  code(c: C, constant: Constants): Model<S, A>;
  rules(t: Tla, c: C): Omit<Rules<S, never>, 'strangers'> & Pick<Rules<S, Tagged>, 'strangers'>;
}

/** Applies a binding to a group of models of one module. */
export function bindingOf<C extends object, S, A extends Tagged>(
  { spec, config, variables }: SpecModule<C, NoInfer<S>>,
  { part, accept, models, deep, wide }: ModelGroup<C, S>,
  { code, rules, ...binding }: BoundCode<C, S, A>,
): Binding<S, A> {
  const keptConfig = kept(config);
  const bound: Binding<S, A> = {
    ...binding,
    part,
    accept,
    spec,
    models,
    code: (constant) => code(config(constant), constant),
    refinement: (t, constant) => {
      const c = config(constant);
      return asGiven({ variables: variables(t, c), ...rules(t, c) });
    },
    ...(wide && {
      wide: {
        models: wide.models,
        lose: wide.lose,
        isPossible: (state, constant) => wide.isPossible(state, keptConfig(constant)),
        states: ({ constant, code: system, drawn }) => {
          const c = config(constant);
          return drawn((draw) => wide.state(draw, c, system));
        },
      },
    }),
  };
  return deep === undefined ? bound : withDeepModels(bound, deep.runs, deep.models);
}
