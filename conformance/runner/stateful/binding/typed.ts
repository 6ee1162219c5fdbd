/** The options of a stateful binding whose types come from `lockstep codegen --live`. */
import type { DefaultWalks } from '../../compare/binding.ts';
import type { Relation } from '../../compare/sides.ts';
import type { SpecTypes } from '../../compare/spec-types.ts';
import type { Action } from '../contract/contract.ts';
import type { Adapter, Handlers } from '../drivers/adapter.ts';
import type { World } from '../scheduler/world.ts';
import type { LiveOptions } from './options.ts';

type VariableOf<T extends SpecTypes> = keyof T['read'] & string;

/** A variable, or a part of one. */
type PathOf<T extends SpecTypes> = `${VariableOf<T>}${'' | `.${string}` | `[*]${string}`}`;

type VariableIn<Path> = Path extends `${infer Start}${'.' | '[' | '?'}${string}`
  ? VariableIn<Start>
  : Path;

/** All variables but those that are left out. One that is left out in part may have any form. */
type Read<T extends SpecTypes, Left> = Omit<T['read'], VariableIn<Left> & string> & {
  readonly [V in Exclude<VariableIn<Left>, Left> & string]?: unknown;
};

/** With a network, `read` returns the entries of one node. */
type NodeRead<T extends SpecTypes, Left> = {
  readonly [V in keyof Omit<T['read'], VariableIn<Left> & string>]: unknown;
};

type Awaitable<T> = T | Promise<T>;

/**
 * The compiler first checks a call without its callbacks, and so without the system's type. If a
 * wrong name failed that check, every handler would get an error too. So a name is `Early` until
 * the system is known.
 */
type Late<S, Type, Early = string> = 0 extends 1 & S ? Type : unknown extends S ? Early : Type;

type LateHandlers<S, A extends { readonly type: string }> = Handlers<S, A> | Late<S, never, object>;

/**
 * With the relation `refines`, a step that only other calls take needs no handler. The types of the
 * parameters still come from `LateHandlers`, because `Partial<Handlers>` keeps the compiler from
 * inferring the system.
 */
type HandlersFor<R, S, A extends { readonly type: string }> =
  | LateHandlers<S, A>
  | ([R] extends ['refines'] ? Partial<Record<A['type'], unknown>> : never);

/** The same type. It keeps the compiler from widening the `type` that a callback returns. */
type Literal<A extends { readonly type: string }, Fields> = Fields & { readonly type: A['type'] };

/** A binding also lists calls that the code must refuse, with names that no model has. */
type WithAnyNames<A> = {
  readonly [Field in keyof A]: Field extends 'type'
    ? A[Field]
    : A[Field] extends string
      ? string
      : A[Field];
};

/** The options that stateful bindings and trace bindings share. */
type Shared<
  T extends SpecTypes,
  S,
  C,
  A extends { readonly type: string },
  Omitted,
  Result,
  Omittable,
> = Pick<Adapter<S, Action, C>, 'key' | 'copy' | 'teardown' | 'clock'> &
  Pick<LiveOptions, 'protocol' | 'timeout' | 'accept'> & {
    create(constants: C, world: World): Awaitable<S>;
    actions?(system: S, constants: C): readonly Literal<A, WithAnyNames<A>>[];
    readonly omit?: (readonly Omitted[] & readonly Late<S, Omittable>[]) | undefined;
    readonly returns?:
      | { readonly variable: Result & Late<S, PathOf<T>>; readonly initial: unknown }
      | undefined;
  } & (T extends { readonly hasChoices: true } ? { readonly actions: unknown } : unknown);

type Model<Name> = Omit<NonNullable<LiveOptions['models']>[number], 'walks'> & {
  readonly walks?: (Omit<DefaultWalks, 'rare'> & { readonly rare?: readonly Name[] }) | undefined;
};

/** A node handles events of its own, such as `Receive`, and reports the specification's steps. */
type EventOf<T extends SpecTypes, Messages> = [Messages] extends [never] ? T['action'] : Action;

type Pair<Name> = readonly [Name, Name];

export type TypedLiveOptions<
  T extends SpecTypes,
  S,
  Omitted,
  Result,
  Messages,
  R = Relation,
> = Shared<T, S, T['constants'], EventOf<T, NoInfer<Messages>>, Omitted, Result, VariableOf<T>> &
  Pick<LiveOptions, 'spec' | 'variants' | 'replay'> &
  Pick<Adapter<S, Action, unknown>, 'concurrency' | 'lateTimers'> & {
    readonly relation?: R | undefined;
    readonly handlers: HandlersFor<NoInfer<R>, S, EventOf<T, NoInfer<Messages>>>;
    read(
      system: S,
    ): Awaitable<
      NoInfer<
        [Messages] extends [never] ? Read<T, Omitted | Result> : NodeRead<T, Omitted | Messages>
      >
    >;
    readonly network?:
      | {
          readonly nodes: Late<S, keyof T['constants']>;
          readonly variable: Messages & Late<S, VariableOf<T>>;
        }
      | undefined;
    readonly models?: readonly Model<Late<S, T['actionName']>>[] | undefined;
    readonly source?:
      | string
      | {
          readonly [Name in Late<S, T['actionName'] | EventOf<T, Messages>['type'] | '*'>]?: string;
        }
      | undefined;
    readonly deviations?: readonly Late<S, T['actionName']>[] | undefined;
    readonly neverOverlap?: readonly Pair<Late<S, T['action']['type']>>[] | undefined;
  };

/** `create` gets the first state, and those constants that the trace records. */
export type TypedTraceOptions<T extends SpecTypes, S, Omitted, Result> = Shared<
  T,
  S,
  T['state'] & Partial<T['constants']>,
  T['action'],
  Omitted,
  Result,
  `${PathOf<T>}${'' | '?'}`
> & {
  readonly handlers: LateHandlers<S, T['action']>;
  read(system: S): Awaitable<NoInfer<Read<T, Omitted | Result>>>;
  actionOf?(
    state: T['state'],
    previous: T['state'],
    picks: Readonly<Record<string, unknown>>,
    name: string | undefined,
  ): Literal<T['action'], Partial<T['action']>> | undefined;
};
