/**
 * The variables, messages and actions of module Pool as types. Generated, do not edit:
 *
 *     lockstep codegen spec/Pool.tla --live --out types.ts
 *
 * Names, and the order of parameters, are those of the specification. The shapes of values are those that occur in all
 * 7 reachable states of that model.
 */

/** An element of Worker; in this model w1, w2, w3. */
export type Worker = string;

/** The constants of a model. */
export interface Constants {
  readonly Worker: readonly Worker[];
  readonly Size: number;
}

/** The variables, in the order of the specification. */
export const VARIABLES = ['borrowers', 'free'] as const;

export type Variable = (typeof VARIABLES)[number];

/** A state of the specification. */
export interface State {
  readonly borrowers: readonly Worker[];
  readonly free: number;
}

/** The actions in the order of the next-state relation, with the names of their parameters in order. */
export const ACTIONS = {
  Borrow: ['w'],
  GiveBack: ['w'],
} as const;

/** A step's label: an action with its parameters. */
export type Action = { readonly type: 'Borrow'; readonly w: Worker } | { readonly type: 'GiveBack'; readonly w: Worker };

/** The first argument of `liveBinding` or `traceBinding`, which gives the binding its types. */
export const SPEC: {
  readonly parameters: typeof ACTIONS;
  readonly types?: {
    readonly action: Action;
    readonly actionName: Action['type'];
    readonly constants: Constants;
    readonly state: State;
    readonly read: {
      readonly borrowers: $Set<string>;
      readonly free: number | bigint;
    };
  };
} = { parameters: ACTIONS };

// The forms in which `read` may return a collection.
type $Set<T> = (Iterable<T> & object) | Readonly<Record<string, never>> | null | undefined;
