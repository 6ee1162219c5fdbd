/** The options of `pureBinding`. */

import type { Fields } from '../compare/json-fields.ts';
import type { BindingOptions } from '../compare/options.ts';
import type { Relation } from '../compare/sides.ts';
import type { NetworkKind } from './network.ts';
import type { Owner, Step } from './system.ts';

/** The types of a specification, as `lockstep codegen` writes them, or looser ones. */
export interface Types {
  readonly action: { readonly type: string };
  readonly constants: object;
  readonly state: object;
  readonly read: object;
}

export interface Untyped<C> extends Types {
  readonly action: Fields & { readonly type: string };
  readonly constants: C & object;
  readonly state: Fields;
}

type Read<T extends Types, Omitted> = Omit<T['read'], Omitted & string>;

interface Common<Omitted> extends Omit<BindingOptions, 'omit'> {
  /** The variables that `read` leaves out, such as a history. It must return all others. */
  readonly omit?: readonly Omitted[] | undefined;
  /** With `identical`, an event takes one step unless the code returns `undefined` or its input. */
  readonly relation?: Relation | undefined;
}

/** The key of an event in the table `steps`. */
type KindOf<E> = E extends string
  ? E
  : E extends { readonly type: infer Type extends string | number }
    ? Type
    : E extends { readonly kind: infer Kind extends string | number }
      ? Kind
      : 'event' | 'message';

type OfKind<E, Kind> = E extends unknown ? (Kind extends KindOf<E> ? E : never) : never;

/**
 * Returns the steps that an event must take, unless it is silent. An empty list demands that it is
 * silent, and `undefined` says nothing. As a method, it may declare narrower parameters.
 */
type StepsOf<E, Rest extends readonly unknown[]> = {
  of(event: E, ...rest: Rest): readonly Step[] | undefined;
}['of'];

/** An entry for each kind of event, or one function for all. */
type Steps<E, Rest extends readonly unknown[], More = never> =
  | StepsOf<E, Rest>
  | {
      readonly [Kind in KindOf<E | More>]?: StepsOf<OfKind<E | More, Kind>, Rest> | readonly Step[];
    };

interface Restart {
  readonly type: 'Restart';
}

type Handlers<T extends Types, S> = {
  readonly [Name in T['action']['type']]?: (
    state: S,
    parameters: T['action'] & { readonly type: Name },
    constants: T['constants'],
  ) => S | undefined;
};

/** Either a reducer with its events, or a function for each action of the specification. */
type Code<T extends Types, S, E> =
  | {
      /** Returns its input or `undefined` if nothing happens. */
      step(state: S, event: E, constants: T['constants']): NoInfer<S> | undefined;
      readonly events: readonly E[] | ((state: S, constants: T['constants']) => readonly E[]);
      readonly handlers?: undefined;
    }
  | {
      /** Each returns its input or `undefined` if nothing happens. */
      readonly handlers: Handlers<T, NoInfer<S>>;
      /** The calls to try. The default is each action with each choice of its parameters. */
      readonly events?:
        | ((state: S, constants: T['constants']) => readonly T['action'][])
        | undefined;
      readonly step?: undefined;
    };

/** A state that has the specification's variables needs no `read`. */
type Reading<T extends Types, S, Omitted> = {
  read?(state: S, constants: T['constants']): Read<T, Omitted>;
} & ([S] extends [Read<T, Omitted>] ? unknown : unknown extends S ? unknown : { read: unknown });

export type ReducerOptions<T extends Types, S, E, Omitted> = Common<Omitted> & {
  /** @param first an initial state of the specification, which matters only if it has several */
  init(constants: T['constants'], first: T['state']): S;
  /** What each event means, unless it has the name and the parameters of its action. */
  readonly steps?: NoInfer<Steps<E, [state: S, constants: T['constants']]>> | undefined;
} & Code<T, S, E> &
  Reading<T, NoInfer<S>, NoInfer<Omitted>>;

/**
 * The code of the nodes that have one role. `Got` and `Own` are events too. As parameters of their
 * own, they keep the compiler from widening the `type` that a callback returns.
 */
export interface NodeCode<Id, S, E, Sent, Received, First, Got = E, Own = E> {
  /** @param first an initial state of the specification, which matters only if it has several */
  init(id: Id, first: First): S;
  /** Returns its input or `undefined` if nothing happens. */
  step(
    state: S,
    event: E,
  ): { readonly state: NoInfer<S>; readonly messages?: readonly Sent[] } | undefined;
  /** The events of its own that a node may get at any time, such as timeouts and requests. */
  readonly events?: readonly NoInfer<E>[] | ((state: S, id: Id) => readonly Own[]);
  /** The event for a message, or several to choose from. The default is the message itself. */
  receive?(message: Received, id: Id): Got | readonly Got[] | undefined;
  /** The state after a crash, made from what the node keeps on disk. */
  restart?(state: S, id: Id): NoInfer<S>;
  /**
   * What each own event means, unless it has the name and the parameters of its action. The steps
   * of a message without an entry are inferred.
   */
  readonly steps?: NoInfer<Steps<E, [id: Id, state: S], Restart>> | undefined;
}

export type AnyNodeCode = NodeCode<string | number, unknown, unknown, unknown, unknown, object>;

/** The result of `role`. */
export interface Role<State = unknown, Sent = unknown> {
  readonly names: string | number | readonly (string | number)[];
  readonly code: AnyNodeCode;
  /** Only the compiler reads this. */
  readonly types?: { readonly state: State; readonly sent: Sent };
}

export type Roles = Readonly<Record<string, Role>>;

type TypesOf<R extends Role> = NonNullable<R['types']>;

type SentBy<R extends Roles> = TypesOf<R[keyof R]>['sent'];

export interface ClusterOptions<T extends Types, R extends Roles, Omitted> extends Common<Omitted> {
  roles(constants: T['constants']): R;
  /** How messages travel. The default, `history`, keeps every message that was ever sent. */
  readonly network?: NetworkKind | undefined;
  /** The messages in the network at the start. With `channels`, each names its sender in `from`. */
  messages?(constants: T['constants'], first: T['state']): readonly unknown[];
  /** @param messages all messages in the network, and those of one queue in their order */
  read(
    roles: { readonly [Name in keyof R]: TypesOf<R[Name]>['state'] },
    messages: readonly SentBy<R>[],
    constants: T['constants'],
  ): Read<T, NoInfer<Omitted>>;
}

/** With overloads instead of this union, a mistake in one form would be reported for the other. */
export type Options<T extends Types, S, E, R extends Roles, Omitted> =
  | (ClusterOptions<T, R, Omitted> & { readonly init?: undefined })
  | (ReducerOptions<T, S, E, Omitted> & { readonly roles?: undefined });

export type AnyClusterOptions = ClusterOptions<Types, Roles, string>;

export interface AnyReducerOptions extends Common<string> {
  init(constants: object, first: object): unknown;
  step?(state: unknown, event: unknown, constants: object): unknown;
  readonly handlers?: Handlers<Types, unknown>;
  readonly events?: readonly unknown[] | ((state: unknown, constants: object) => Iterable<unknown>);
  readonly steps?: Owner['steps'];
  read?(state: unknown, constants: object): unknown;
}

export type AnyOptions = AnyClusterOptions | AnyReducerOptions;
