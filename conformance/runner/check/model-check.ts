/**
 * The check of one model of a binding. `conform`, `review`, `mutate` and the test assertions call
 * it, so that their settings cannot drift apart. Only the mutants of Lockstep's own protocols have
 * a search of their own, which many mutants share.
 *
 * The model decides the method: a property-based test gets long random walks and generated states,
 * a model with `walks` gets those, and any other model gets a search. A caller chooses only how
 * much to spend (`Budget`) and what to watch (`Observers`). The settings of a stateful system
 * follow from both.
 *
 * A search may start more than once. The program is compiled again if a value does not fit its
 * layout, and a stateful system is searched again if its key has merged two different states. So
 * every start gets a new `Inspection` and a new `Recorder`, and the last ones count.
 *
 * Tests: test/conformance/cli/one-check.slow.test.ts.
 */
import type { Tagged } from '../../../src/core/index.ts';
import {
  type AuditMode,
  auditOf,
  type KeptProgram,
  type Model,
  type Program,
} from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import type { BoundModel, OpenBinding } from '../compare/binding.ts';
import { atOnce, type Coroutine } from '../compare/coroutine.ts';
import type { OnPair } from '../compare/exhaustive.ts';
import {
  type LockstepProgress,
  type LockstepResult,
  stopped,
  stoppedResult,
} from '../compare/result.ts';
import type { Rigour } from '../compare/rigour.ts';
import { DEFAULT_SEED, searchWaiting } from '../compare/search.ts';
import type { Sides } from '../compare/sides.ts';
import { UnfitValue } from '../compare/unfit-value.ts';
import { sidesOf } from '../kinds.ts';
import { withAcceptance } from '../notes/caveats.ts';
import type { Acceptance } from '../notes/gaps.ts';
import { acceptanceOf } from '../project/acceptance.ts';
import type { Selected } from '../project/project.ts';
import { isStateful, type LiveBinding } from '../stateful/binding/binding.ts';
import { checkStateful, type StatefulResult } from '../stateful/check/check.ts';
import { StatefulSides } from '../stateful/model/sides.ts';
import { testWide, type WideOptions } from '../wide/test.ts';
import { Inspection } from './inspection.ts';
import { limitOf } from './stops.ts';
import { withTemporalProperties } from './temporal.ts';
import { untestedGaps } from './untested-gaps.ts';

/** A model of a binding, ready to run. */
export interface LoadedModel {
  readonly selected: Omit<Selected, 'name'>;
  /** The specification with its configuration, including the properties. */
  readonly model: Model;
  /**
   * The same without the properties. A stateful system and a property-based test need the plain
   * layout. It is a function, because learning another layout may reach a limit.
   */
  program(): KeptProgram;
  /** The folder from which a gap names the binding's file. The default is the process's. */
  readonly cwd?: string;
  /** The folder in which a stateful system runs. */
  readonly root: string;
  readonly rigour: Rigour;
}

export interface Budget {
  /** Replaces the model's search or its own walks. */
  readonly walks?: BoundModel['walks'];
  /** The seed of walks, test sequences and property-based tests. */
  readonly seed?: number | undefined;
  /** The user's limit on states. It replaces the limits that a stateful system has by default. */
  readonly maxStates?: number | undefined;
  /** A limit on states that the user has not chosen, so that the default limits stay. */
  readonly ceiling?: number | undefined;
  /** Compares only these actions of a property-based test. */
  readonly only?: readonly string[] | undefined;
  /** Compares all steps of these actions in the generated states, and a sample of the others. */
  readonly inFull?: readonly string[] | undefined;
  /** The work that the caller does elsewhere, or does not need. */
  readonly skips?: readonly 'properties'[];
  readonly audit?: AuditMode | undefined;
}

/** Receives the states and the long random walks in which the sides agree. */
export interface Recorder<S, A extends Tagged> extends Pick<WideOptions<S, A>, 'onRun'> {
  readonly onPair: OnPair<S, A>;
}

export interface Observers {
  /** It may throw to end the check. After `Interrupted`, the check returns a partial result. */
  readonly onProgress: (p: LockstepProgress) => void;
  /** Reports a likely mistake in the binding that did not cause a divergence. */
  readonly onWarning?: (text: string) => void;
  /** Called when a property-based test has found a difference, before that is shrunk. */
  readonly onDifference?: ((action: string | undefined) => void) | undefined;
  /** Called at the start of each search, except for those of races and long runs. */
  readonly record?: <S, A extends Tagged>() => Recorder<S, A>;
  /** The name of the model, if the paths of a stateful system are to be exported. */
  readonly exportAs?: string | undefined;
}

/** The result is incomplete if memory runs out, or if the user interrupts it. @throws TlaError */
export function checkBinding(
  loaded: LoadedModel,
  budget: Budget,
  observers: Observers,
): Promise<StatefulResult> {
  return new ModelCheck(loaded, budget, observers).run();
}

const NOT_STARTED: LockstepProgress = { states: 0, transitions: 0, depth: 0, queue: 0, seconds: 0 };

class ModelCheck {
  private readonly loaded: LoadedModel;
  private readonly budget: Budget;
  private readonly observers: Observers;
  private readonly walks: BoundModel['walks'];
  private last: LockstepProgress = NOT_STARTED;
  private program: Program | undefined;
  /** The code's values that ended earlier attempts, and that have not been compared since. */
  private readonly uncompared: Set<UnfitValue> = new Set();

  constructor(loaded: LoadedModel, budget: Budget, observers: Observers) {
    const own = loaded.selected.model.walks;
    this.loaded = loaded;
    this.budget = budget;
    this.observers = observers;
    this.walks = budget.walks === undefined ? own : { ...own, ...budget.walks };
  }

  async run(): Promise<StatefulResult> {
    const { result, paths } = await this.check().catch((error: unknown) => ({
      result: stoppedResult(limitOf(error), this.last),
      paths: undefined,
    }));
    const { selected, cwd = process.cwd() } = this.loaded;
    const coverage = this.program?.coverage();
    const inBinding = (): Acceptance => acceptanceOf(selected.binding, cwd);
    const caveats = [
      ...withAcceptance(result.caveats, inBinding),
      // If the code only refines, a state that only the specification reaches may test it.
      ...(selected.binding.relation === 'refines' && !result.inferred?.isOneToOne
        ? []
        : untestedGaps(result.properties, this.loaded.model, cwd, result.choices && inBinding())),
    ];
    return { result: { ...result, caveats, ...(coverage && { coverage }) }, paths };
  }

  private async check(): Promise<StatefulResult> {
    const { model, selected } = this.loaded;
    const compared = await this.compare();
    // A property-based test has constants that are too large for a search.
    if (selected.wide !== undefined) return compared;
    const goOn = (): void => this.onProgress(this.last);
    return { ...compared, result: withTemporalProperties(compared.result, model, goOn) };
  }

  private async compare(): Promise<StatefulResult> {
    const { binding, wide } = this.loaded.selected;
    const kept = this.loaded.program();
    if (isStateful(binding)) return kept.run((program) => this.live(program, binding));

    const all = { isRecorded: true, walks: this.walks };
    const result =
      wide === undefined
        ? kept.run((program) =>
            binding.open((typed) =>
              atOnce(this.search(program, () => sidesOf(program, typed), all)),
            ),
          )
        : await kept.run((program) => binding.open((typed) => this.wide(program, typed)));
    return { result, paths: undefined };
  }

  private readonly onWarning = (text: string): void => this.observers.onWarning?.(text);

  private readonly onProgress = (p: LockstepProgress): void => {
    this.last = p;
    this.observers.onProgress(p);
  };

  private live(program: Program, binding: LiveBinding): Promise<StatefulResult> {
    const { seed = DEFAULT_SEED, maxStates, ceiling } = this.budget;
    const { walks } = this;
    const seconds = stopwatch();
    return checkStateful(program, binding, {
      root: this.loaded.root,
      exportAs: this.observers.exportAs,
      seed,
      walks,
      maxStates,
      ceiling,
      search: (started, over) =>
        this.search(program, () => new StatefulSides(program, binding.protocol, started), {
          isRecorded: over !== 'second stage',
          walks: over === 'system' ? walks : undefined,
        }),
      stopped: (why) => stoppedResult(why, this.last),
      onProgress: (counts) =>
        this.onProgress({ ...this.last, ...(counts && { ...counts, seconds: seconds() }) }),
    });
  }

  private *search<S, A extends Tagged>(
    program: Program,
    open: () => Sides<S, A>,
    { isRecorded, walks }: Pick<Budget, 'walks'> & { readonly isRecorded: boolean },
  ): Coroutine<LockstepResult> {
    const { model, rigour } = this.loaded;
    const { seed, maxStates, ceiling, skips = [], audit } = this.budget;
    this.program = program;
    const inspection = new Inspection<S, A>(model, {
      properties: rigour === 'full' && !skips.includes('properties'),
      audit: auditOf(program, audit, false),
    });
    const recorder = isRecorded ? this.observers.record?.<S, A>() : undefined;
    const onPair: OnPair<S, A> = (pair, path, around) => {
      for (const unfit of this.uncompared)
        if (
          [pair, ...around.successors].some(({ values }) => values[unfit.variable] === unfit.value)
        )
          this.uncompared.delete(unfit);
      inspection.visit({ pair, path, ...around });
      recorder?.onPair(pair, path, around);
    };

    const options = {
      walks,
      seed,
      // Walks end by themselves, and so does the search of what they have recorded.
      maxStates: this.walks === undefined ? (maxStates ?? ceiling) : undefined,
      rigour,
      onProgress: this.onProgress,
      onWarning: this.onWarning,
    };
    try {
      const found = yield* searchWaiting(open(), options, onPair);
      return this.unlessUncompared(inspection.judged(found));
    } catch (error) {
      if (error instanceof UnfitValue) this.uncompared.add(error);
      throw error;
    }
  }

  private unlessUncompared(result: LockstepResult): LockstepResult {
    const [unfit] = this.uncompared;
    if (unfit === undefined || result.verdict !== 'identical') return result;
    const name = this.loaded.model.module.variables[unfit.variable]?.name;
    const message = `the code is not deterministic: it gave ${name} a value that did not occur when the same steps were repeated`;
    return stopped(result, { message });
  }

  private async wide<S, A extends Tagged>(
    program: Program,
    binding: OpenBinding<S, A>,
  ): Promise<LockstepResult> {
    const { model, selected, rigour } = this.loaded;
    const { seed = DEFAULT_SEED, only, inFull, skips = [], audit: mode } = this.budget;
    const audit = auditOf(program, mode, false);
    const isInspected = mode === 'all' || rigour === 'full';
    const inspection = new Inspection<S, A>(model, {
      properties: !skips.includes('properties'),
      audit: isInspected ? audit : undefined,
    });
    const recorder = this.observers.record?.<S, A>();
    const onPair: OnPair<S, A> = (pair, path, around) => {
      // The inspection also checks the assumptions, in the first state.
      if (isInspected || around.depth === 1) inspection.visit({ pair, path, ...around });
      recorder?.onPair(pair, path, around);
    };

    const options = {
      far: selected.wide?.far,
      generated: selected.wide?.generated,
      steps: selected.wide?.steps,
      seed,
      only,
      inFull,
      rigour,
      onProgress: this.onProgress,
      onWarning: this.onWarning,
      onDifference: this.observers.onDifference,
      onRun: recorder?.onRun,
    };
    const found = await testWide(program, binding, options, onPair);
    // A difference is always audited.
    if (!isInspected) for (const { values } of found.divergence?.path ?? []) audit?.state(values);
    return inspection.judged(found);
  }
}
