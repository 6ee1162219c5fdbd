/** The options of a stateful binding, apart from its adapter. */

import type { BindingOptions } from '../../compare/options.ts';
import type { Relation } from '../../compare/sides.ts';
import type { Network } from '../model/variables.ts';

/** What every stateful binding has, in any language. */
export interface LiveOptions extends BindingOptions {
  /** `refines` lets an action report the steps that it takes. It is implied by `network`. */
  readonly relation?: Relation | undefined;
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
  /** The number of seconds after which an action counts as stuck. The default is 10. */
  readonly timeout?: number | undefined;
}

/** A system in another language. */
export interface Command {
  /** The program that serves the adapter, and its arguments. It runs in the binding's folder. */
  readonly command: readonly string[];
}
