/** Runs test sequences in a child process. Its calls never overlap, and it has no virtual clock. */
import type { Coroutine } from '../../compare/coroutine.ts';
import {
  type Action,
  type Driver,
  type Failure,
  isFailure,
  type Observation,
  type SequenceDriver,
  type TakenStep,
} from '../contract/contract.ts';
import { KeptSystem } from '../contract/kept-system.ts';

export class ChildSequences implements SequenceDriver {
  readonly needsSequences = false;
  readonly ticks: ReadonlySet<string> = new Set();
  private readonly driver: Driver;
  private system: KeptSystem;

  constructor(driver: Driver) {
    this.driver = driver;
    this.system = new KeptSystem(driver);
  }

  get repeatsCalls(): boolean {
    return !this.system.isKept;
  }

  *open(): Coroutine<Observation | Failure> {
    this.system = new KeptSystem(this.driver);
    return withoutKey(yield* this.system.open());
  }

  *take(action: Action): Coroutine<TakenStep> {
    const seen = withoutKey(yield* this.system.take(action));
    return { action, seen, isAsync: false, isVoid: false };
  }

  release(hasFailed: boolean): Coroutine<void> {
    return this.system.release(hasFailed);
  }
}

/** An adapter always sends its key, but test sequences count the states of the specification. */
function withoutKey(seen: Observation | Failure): Observation | Failure {
  return isFailure(seen) ? seen : { ...seen, key: undefined };
}
