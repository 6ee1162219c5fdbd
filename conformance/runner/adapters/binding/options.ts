/** The options of a live binding, apart from its adapter. */
import type { BoundModel, Relation } from '../../compare/binding.ts';
import type { Accepted } from '../../notes/gaps.ts';
import type { Network } from '../model/variables.ts';

/** What every live binding has, in any language. */
export interface LiveOptions {
  /** The path of the specification. */
  readonly spec: string;
  /** The name in reports. The default is the name of the specification. */
  readonly protocol?: string | undefined;
  /**
   * The default is one model, with the `.cfg` file that is named after the specification. A model's
   * default size is `default`.
   */
  readonly models?:
    | readonly (Omit<BoundModel, 'size'> & Partial<Pick<BoundModel, 'size'>>)[]
    | undefined;
  /** `refines` lets an action report the steps that it takes. It is implied by `network`. */
  readonly relation?: Relation | undefined;
  /**
   * Where the code is, for reports: `file` or `file#function`, or one of these for each action,
   * with `*` for the others.
   */
  readonly source?: string | { readonly [action: string]: string } | undefined;
  /**
   * Makes the binding describe a single node. The runner creates all nodes, and delivers their
   * messages.
   */
  readonly network?: Network | undefined;
  /**
   * Actions of the specification that the report counts, because they are known departures from the
   * protocol.
   */
  readonly deviations?: readonly string[] | undefined;
  /**
   * The most states of the code to explore for each state of the specification. It makes the
   * verdict "tested", and lets keys contain counters and ids. The default is 8 if handlers are
   * async or use the clock. Otherwise it is all.
   */
  readonly variants?: number | undefined;
  /**
   * `recorded` makes a replay run only the steps of its traces. That takes linear time, but cannot
   * find a missing guard.
   */
  readonly replay?: 'recorded' | undefined;
  /**
   * The variables that `read` leaves out. It must return all others. A trace binding may also list
   * fields, such as `accounts[*].history`.
   */
  readonly omit?: readonly string[] | undefined;
  /** The gaps that do not make a check incomplete. A check prints the names to list. */
  readonly accept?: Accepted | undefined;
  /** The number of seconds after which an action counts as stuck. The default is 10. */
  readonly timeout?: number | undefined;
}

/** A system in another language. */
export interface Command {
  /** The program that serves the adapter, and its arguments. It runs in the binding's folder. */
  readonly command: readonly string[];
}
