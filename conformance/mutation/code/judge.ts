/** Checks one mutant on one model, and finds the property that its bug violates. */
import type { Model as CodeModel, Tagged } from '../../../src/core/index.ts';
import { KeptProgram, type Model, type Program, TlaError } from '../../checker/index.ts';
import {
  type Binding,
  CodeHash,
  codeOf,
  constantReader,
  type Divergence,
  isTimeout,
  type LockstepResult,
  type SearchOptions,
  search,
  sidesOf,
  statedCaveats,
  typedAs,
} from '../../runner/index.ts';
import { messageOf } from '../../support/index.ts';
import type { AnySubject, Subject } from '../fault-list.ts';
import type { MutantReport, Violation } from '../verdict.ts';
import { consequence, type Start } from './consequence.ts';

/** The result of one model for one mutant. */
export interface Finding
  extends Pick<
    MutantReport,
    | 'by'
    | 'depth'
    | 'states'
    | 'violation'
    | 'message'
    | 'shared'
    | 'explorer'
    | 'caveats'
    | 'cause'
  > {
  /** `blind` means that the check found a difference, but the original code has it too. */
  readonly verdict: 'killed' | 'identical' | 'incomplete' | 'blind';
  /**
   * The states on the path to the difference. Each is a list of variable values in the program's
   * heap.
   */
  readonly way?: readonly (readonly number[])[];
}

interface JudgeOptions extends SearchOptions {
  /**
   * The property that the bug is known to violate. An empty string turns the search for a violation
   * off.
   */
  readonly breaks: string;
  /** The model in which to search for the violation. The default is the model that is checked. */
  readonly story?: Model | undefined;
}

/** Checks a mutant on a model. All mutants share the model's compiled program. @throws TlaError */
export function judge(kept: KeptProgram, subject: AnySubject, options: JudgeOptions): Finding {
  return subject.open((typed) => judgeTyped(kept, typed, options));
}

function judgeTyped<S, A extends Tagged>(
  kept: KeptProgram,
  subject: Subject<S, A>,
  options: JudgeOptions,
): Finding {
  const result = kept.run((program) => search(program, subject.mutant, options));
  const { divergence } = result;
  if (divergence === undefined) return findingOf(result);
  const way = divergence.path.map(({ values }) => values);
  const found = { ...findingOf(result), way };
  // If the initial states differ, there is no state of the code to start from.
  const start =
    divergence.kind === 'initial'
      ? undefined
      : { state: typedAs<S>(divergence.codeState), depth: divergence.path.length - 1 };
  // The mutant may have damaged state that the specification does not see. The original then fails
  // from that state, but never reaches it.
  const originalDiffers = (): boolean =>
    !hasPassed(kept.run((program) => search(program, subject.original, options)));
  const isAlike = kept.run((program) =>
    behavesAlike(codeOf(program, subject.mutant), codeOf(program, subject.original), start?.state),
  );
  if (isAlike && originalDiffers()) {
    return {
      ...found,
      verdict: 'blind',
      message: 'the original code differs from the specification here, too',
    };
  }
  const { breaks, story } = options;
  if (breaks === '') return found;
  // The state of the divergence belongs to the model that was checked, so a story starts only in
  // its initial states.
  if (story !== undefined)
    return {
      ...found,
      violation: findViolation(KeptProgram.ofBounds(story), subject, options, undefined),
    };
  return { ...found, violation: findViolation(kept, subject, options, start) };
}

/** The finding of a search, before a violated property is looked for. */
export function findingOf(result: LockstepResult): Finding {
  const { states, depth, message, divergence } = result;
  const cause = isTimeout(divergence?.error) ? 'timeout' : result.cause;
  const common = { states, cause, violation: undefined } as const;
  if (divergence === undefined)
    return {
      ...common,
      verdict: hasPassed(result) ? 'identical' : 'incomplete',
      by: undefined,
      depth,
      message,
      caveats: statedCaveats(result),
    };
  const by = `lockstep: ${differenceText(divergence)}`;
  return {
    ...common,
    verdict: 'killed',
    by,
    depth: divergence.path.length,
    message: divergence.message,
  };
}

/**
 * True if the search or the walks ran to their end, compared something, and found no difference.
 */
function hasPassed(result: LockstepResult): boolean {
  return result.verdict === 'identical' && result.states > 0 && result.transitions > 0;
}

/**
 * Returns whether both versions take the same steps from `at`, or have the same initial states if
 * `at` is undefined.
 */
function behavesAlike<S, A extends Tagged>(
  mutant: CodeModel<S, A>,
  original: CodeModel<S, A>,
  at: S | undefined,
): boolean {
  const hash = new CodeHash();
  const behaviour = (code: CodeModel<S, A>): string =>
    at === undefined
      ? hash.keyOf(resultOrMessage(() => code.init()))
      : hash.keyOf(
          [...code.actions(at)].map((action) => [
            action,
            resultOrMessage(() => code.next(at, action)),
          ]),
        );
  return behaviour(mutant) === behaviour(original);
}

/** Turns an exception into a value, so that it can be compared like any other result. */
function resultOrMessage<T>(f: () => T): T | string {
  try {
    return f();
  } catch (error) {
    return `error: ${messageOf(error)}`;
  }
}

/**
 * Searches for a property that the mutant violates within the bounds of a model, from `start` and
 * from the initial states.
 */
function findViolation<S, A extends Tagged>(
  kept: KeptProgram,
  subject: Subject<S, A>,
  { breaks, story }: JudgeOptions,
  start: Start<S> | undefined,
): Violation | undefined {
  const constant = constantReader(kept.model);
  return kept.run((program) => {
    const mutant = codeOf(program, subject.mutant);
    const initial = resultOrMessage(() => mutant.init());
    const starts = typeof initial === 'string' ? [] : initial.map((state) => ({ state, depth: 0 }));
    if (start !== undefined) starts.unshift(start);

    const within = boundsOf(program, subject.original);
    return consequence(mutant, starts, subject.properties(constant), breaks, {
      limits: subject.limits,
      within,
      alone: story !== undefined,
    });
  });
}

/** Describes a divergence in one phrase that names the step and the side that takes it. */
export function differenceText(divergence: Divergence): string {
  const { kind, spec, code, message } = divergence;
  const step = divergence.step?.label ?? '';
  if (kind !== 'spec-only' && kind !== 'code-only') return message;
  if (code.length === 0) return `spec-only ${step}`;
  return spec.length === 0 ? `code-only ${step}` : `${step} leads elsewhere`;
}

/**
 * Turns the constraints of a model into a predicate on states of the code, to bound a search of the
 * code alone.
 */
export function boundsOf<S, A extends Tagged>(
  program: Program,
  binding: Binding<S, A>,
): ((s: S) => boolean) | undefined {
  if (program.constraints.length === 0) return undefined;
  const sides = sidesOf(program, binding);
  return (s) => {
    try {
      sides.project(sides.pair(s));
    } catch (error) {
      // A bug may lead to a state that cannot be mapped to the specification.
      if (error instanceof TlaError) return false;
      throw error;
    }
    return program.constraints.every((constraint) => constraint.holds());
  };
}
