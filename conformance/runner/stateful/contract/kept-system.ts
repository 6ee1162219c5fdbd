/**
 * Makes many calls on one system. An adapter need not keep a system between requests. If it does
 * not, each call goes to a new system that first repeats all earlier calls.
 */
import { stopwatch } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { Action, Driver, Failure, Observation } from './contract.ts';

export class KeptSystem {
  /** False once the calls have to be repeated. */
  isKept = true;
  private readonly driver: Driver;
  private readonly node: string | undefined;
  private readonly path: Action[] = [];
  private readonly seconds: () => number = stopwatch();

  constructor(driver: Driver, node?: string) {
    this.driver = driver;
    this.node = node;
  }

  /** Creates the system. */
  open(): Coroutine<Observation | Failure> {
    return this.perform(undefined);
  }

  *take(action: Action): Coroutine<Observation | Failure> {
    const seen = yield* this.perform(action);
    this.path.push(action);
    return seen;
  }

  /** @param hasFailed true if there is an error, which an error of `teardown` must not hide */
  *release(hasFailed: boolean): Coroutine<void> {
    if (this.driver.release !== undefined) yield* this.driver.release(hasFailed);
  }

  private *perform(action: Action | undefined): Coroutine<Observation | Failure> {
    const { driver, node, path } = this;
    if (this.isKept) {
      const seen = driver.advance && (yield* driver.advance(node, action, true));
      if (seen !== undefined) return seen;
      this.isKept = false;
      yield* this.release(false);
    }
    const next = action === undefined ? [] : [action];
    const extraSeconds = Math.floor(this.seconds());
    const [reply] = yield* driver.run([{ node, path, next, extraSeconds }]);
    return reply?.next[0]?.seen ?? reply?.state ?? { error: 'no reply' };
  }
}
