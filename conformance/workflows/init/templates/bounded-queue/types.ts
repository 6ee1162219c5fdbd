/**
 * The variables, messages and actions of module BoundedQueue as types. Generated, do not edit:
 *
 *     lockstep codegen spec/BoundedQueue.tla --live --out types.ts
 *
 * Names, and the order of parameters, are those of the specification. The shapes of values are those that occur in all
 * 219 reachable states of that model.
 */

/** An element of Producer; in this model p1, p2. */
export type Producer = string;

/** The constants of a model. */
export interface Constants {
  readonly Producer: readonly Producer[];
  readonly Capacity: number;
  readonly Count: number;
}

/** The variables, in the order of the specification. */
export const VARIABLES = ['queue', 'sent', 'received'] as const;

export type Variable = (typeof VARIABLES)[number];

/** A state of the specification. */
export interface State {
  readonly queue: readonly { readonly from: Producer; readonly number: number }[];
  readonly sent: Readonly<Record<Producer, number>>;
  readonly received: Readonly<Record<Producer, number>>;
}

/** The actions in the order of the next-state relation, with the names of their parameters in order. */
export const ACTIONS = {
  Put: ['p'],
  Take: [],
} as const;

/** A step's label: an action with its parameters. */
export type Action = { readonly type: 'Put'; readonly p: Producer } | { readonly type: 'Take' };

/** The first argument of `liveBinding` or `traceBinding`, which gives the binding its types. */
export const SPEC: {
  readonly parameters: typeof ACTIONS;
  readonly types?: {
    readonly action: Action;
    readonly actionName: Action['type'];
    readonly constants: Constants;
    readonly state: State;
    readonly read: {
      readonly queue: $Sequence<{ readonly from: string; readonly number: number | bigint } | Iterable<readonly [string, unknown]>>;
      readonly sent: $Function<string, number | bigint>;
      readonly received: $Function<string, number | bigint>;
    };
  };
} = { parameters: ACTIONS };

// The forms in which `read` may return a collection.
type $Sequence<T> = (Iterable<T> & object) | ReadonlyMap<number, T> | Readonly<Record<number, T>> | null | undefined;
type $Function<K, V> = Iterable<readonly [K, V]> | Readonly<Partial<Record<string, V>>>;
