/**
 * Checks that a binding's `next` is a pure function: it returns no promise, and leaves the state
 * that it was given unchanged. States share their parts, so one change in place corrupts other
 * states, and correct code would be blamed for the result.
 */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import { attempt, isAnyPromise } from '../../support/index.ts';
import { BindingError } from './binding-problem.ts';
import type { CodeHash, DataKey } from './code-hash.ts';

/** A state with the fingerprint that it had when it was found. */
interface Stored<S> extends DataKey {
  readonly state: S;
}

/**
 * Every state is checked after its steps, until the checks have hashed this many objects. That
 * takes a few milliseconds.
 */
const FIRST_OBJECTS = 8000;
/** Later, one in this many states is checked. */
const SAMPLE = 128;
/** Each type of action is checked the first times that the code takes it, however late that is. */
const FIRST_STEPS = 16;

const LIVE = 'use liveBinding from lockstep-consensus/live (see docs/reference/bindings.md)';

export class Purity<S, A extends Tagged> {
  private readonly title: string;
  private readonly option: 'next' | 'step';
  private readonly code: CodeModel<S, A>;
  private readonly hash: CodeHash;
  private readonly taken: Map<string, number> = new Map();
  private states = 0;
  private isTrusted = false;
  /** After a divergence, every step is checked, including the steps that rebuild its path. */
  private isStrict = false;
  /**
   * A shallow copy of the state that is being expanded. Nested objects need none, because their
   * fingerprints are cached.
   */
  private fields: object | undefined;

  /** @param option the binding's name for the function that takes a step */
  constructor(title: string, code: CodeModel<S, A>, hash: CodeHash, option: 'next' | 'step') {
    this.option = option;
    this.title = title;
    this.code = code;
    this.hash = hash;
  }

  /** Ends the checks for changed states, for code whose purity other models have tested. */
  trust(): void {
    this.isTrusted = true;
  }

  /** Call this before the steps from a state. */
  before({ state }: Stored<S>): void {
    this.fields =
      !this.isTrusted && typeof state === 'object' && state !== null ? { ...state } : undefined;
  }

  /** Takes one step of the code. @throws BindingError */
  next(from: Stored<S>, action: A): S | undefined {
    const state = this.code.next(from.state, action);
    if (this.isStrict) this.check(from);
    if (typeof state !== 'object') return state;
    if (isAnyPromise(state)) {
      // An unhandled rejection would end the process before the message is printed.
      state.catch(() => undefined);
      throw this.error(
        `${this.option} returned a promise for ${action.type}, but a pure binding cannot wait for it. For async code, ${LIVE}`,
      );
    }
    const count = this.taken.get(action.type) ?? 0;
    if (count < FIRST_STEPS) {
      this.taken.set(action.type, count + 1);
      this.check(from);
    }
    return state;
  }

  /** Call this after the steps from a state. @throws BindingError */
  after(from: Stored<S>): void {
    this.states += 1;
    if (this.hash.rehashed < FIRST_OBJECTS || this.states % SAMPLE === 0) this.check(from);
  }

  /**
   * Checks the state that was expanded last. Call this before blaming the code.
   * @throws BindingError
   */
  verify(from: Stored<S>): void {
    this.check(from);
    if (this.isStrict || this.fields === undefined) return;
    this.isStrict = true;
    // One action may have undone the change of another, so each is repeated and checked.
    for (const action of this.code.actions(from.state)) {
      // The divergence reports any exception.
      attempt(() => this.code.next(from.state, action));
      this.check(from);
    }
  }

  private check(from: Stored<S>): void {
    if (this.fields === undefined) return;
    const changed = this.hash.changedIn(from.state, from, this.fields);
    if (changed === undefined) return;
    throw this.error(
      `${this.option} changed the state that it was given${changed === '' ? '' : `: ${changed}`}. Copy what a step changes. For objects that change in place, ${LIVE}`,
    );
  }

  private error(text: string): BindingError {
    return new BindingError(this.title, [
      { at: this.option === 'next' ? ['code', 'next'] : ['step'], text },
    ]);
  }
}
