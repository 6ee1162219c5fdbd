/**
 * Shrinks a run that ends in a state where the sides differ, by leaving out blocks of steps. That
 * changes the messages of later steps: without one request, a later batch has one entry fewer. So a
 * step that is no longer offered is replaced by the most similar one, or skipped.
 */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import { attempt, sumOf } from '../../support/index.ts';
import { type ActionInfo, type ActionInfos, hasChanged } from './action-info.ts';
import type { Run } from './long-walk.ts';

/**
 * Shrinking stops after the code has taken this many steps, so that the result is the same on every
 * host.
 */
const MAX_STEPS = 60_000;

/** A comparison costs about as much as this many steps. */
const STEPS_PER_COMPARISON = 30;

function isAlike(a: ActionInfo, b: ActionInfo): boolean {
  return (
    a.kind === b.kind &&
    a.names.length === b.names.length &&
    a.names.every((name, i) => name === b.names[i])
  );
}

function distance(a: ActionInfo, b: ActionInfo): number {
  return a === b
    ? -1
    : sumOf([...a.numbers.keys()], (i) => Math.abs((a.numbers[i] ?? 0) - (b.numbers[i] ?? 0)));
}

export class RunShrinker<S, A extends Tagged> {
  private readonly code: CodeModel<S, A>;
  private readonly infos: ActionInfos;
  private readonly fails: (state: S) => boolean;
  private steps = 0;

  constructor(code: CodeModel<S, A>, infos: ActionInfos, fails: (state: S) => boolean) {
    this.code = code;
    this.infos = infos;
    this.fails = fails;
  }

  /**
   * Repeats a run with all messages kept, and shrinks it. Returns undefined if it then no longer
   * fails.
   */
  shrunk({ states, actions }: Run<S, A>): Run<S, A> | undefined {
    const whole = this.failing({ states: states.slice(0, 1), actions: [] }, actions);
    if (whole === undefined) return undefined;
    let run = whole;
    // One success can make room for another, so the passes repeat until nothing changes.
    for (let before = Number.POSITIVE_INFINITY; run.actions.length < before; ) {
      before = run.actions.length;
      run = this.withoutNames(run);
      for (let size = Math.ceil(run.actions.length / 2); size > 0; size = Math.floor(size / 2))
        run = this.withoutBlocks(run, size);
    }
    return run;
  }

  /**
   * Tries to leave out all steps that involve one process, or all steps of one kind. Such steps are
   * spread over the whole run.
   */
  private withoutNames(given: Run<S, A>): Run<S, A> {
    let run = given;
    const labelsOf = (action: A): readonly string[] => [
      this.infos.of(action).kind,
      ...this.infos.of(action).names,
    ];
    for (const label of new Set(given.actions.flatMap(labelsOf))) {
      if (this.steps >= MAX_STEPS) break;
      const rest = run.actions.filter((action) => !labelsOf(action).includes(label));
      run = this.failing({ states: run.states.slice(0, 1), actions: [] }, rest) ?? run;
    }
    return run;
  }

  /** Works from the end, where leaving out a block disturbs the fewest steps. */
  private withoutBlocks(given: Run<S, A>, size: number): Run<S, A> {
    let run = given;
    for (
      let end = run.actions.length;
      end > 0 && this.steps < MAX_STEPS;
      end = Math.min(end - size, run.actions.length)
    ) {
      const start = Math.max(0, end - size);
      const kept = { states: run.states.slice(0, start + 1), actions: run.actions.slice(0, start) };
      run = this.failing(kept, run.actions.slice(end)) ?? run;
    }
    return run;
  }

  /**
   * Continues a run with steps like the wanted ones. Returns it if the sides differ in its last
   * state.
   */
  private failing(start: Run<S, A>, wanted: readonly A[]): Run<S, A> | undefined {
    const states = [...start.states];
    const actions = [...start.actions];
    let state = states.at(-1);
    if (state === undefined) return undefined;
    for (const like of wanted) {
      const step: ReturnType<typeof this.stepLike> = this.stepLike(state, this.infos.of(like));
      if (step === undefined) continue;
      state = step.state;
      states.push(state);
      actions.push(step.action);
    }
    this.steps += wanted.length + STEPS_PER_COMPARISON;
    return this.fails(state) ? { states, actions } : undefined;
  }

  /** Only offered actions count, because the code may accept a message that nobody has sent. */
  private stepLike(
    from: S,
    wanted: ActionInfo,
  ): { readonly action: A; readonly state: S } | undefined {
    let best: { readonly action: A; readonly distance: number } | undefined;
    for (const action of this.code.actions(from)) {
      if (action.type !== wanted.types[0]) continue;
      const info = this.infos.of(action);
      if (!isAlike(info, wanted)) continue;
      const found = { action, distance: distance(info, wanted) };
      if (best === undefined || found.distance < best.distance) best = found;
    }
    const action = best?.action;
    const state = action && attempt(() => this.code.next(from, action));
    return action !== undefined && state !== undefined && hasChanged(from, state)
      ? { action, state }
      : undefined;
  }
}
