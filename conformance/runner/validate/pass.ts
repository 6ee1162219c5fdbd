/** One pass of a search over ordinary logs, with the counts for its report. */
import type { Entry } from './entry.ts';
import { Evaluator, type EvaluatorOptions } from './evaluator.ts';
import { MissingSteps } from './missing-steps.ts';
import type { ValidationResult } from './result.ts';
import type { SpecificationFiles, State } from './specification.ts';
import { OutOfBounds, outcomeOf, Undecided } from './stops.ts';
import type { Streams, TimeOptions } from './survey.ts';
import { Timeline } from './timeline.ts';

export interface PassOptions extends EvaluatorOptions, TimeOptions {
  /** The number of steps that may be missing before each line. */
  readonly unlogged?: number | undefined;
  /** A full search stops if there are more candidates. */
  readonly maxStates?: number | undefined;
  /** A beam search sets messages aside once they are this many lines old. */
  readonly messageAge?: number | undefined;
}

export const MAX_CANDIDATES = 10_000;
export const INTERRUPTED_CHECK = 'the check was interrupted';
const MESSAGE_AGE = 250;

export interface PassResult extends ValidationResult {
  /** True if another kind of search may still decide. */
  readonly isUndecided: boolean;
  /** The most candidates after any line. */
  readonly widest: number;
}

export class Pass {
  readonly evaluator: Evaluator;
  readonly missingSteps: MissingSteps;
  readonly timeline: Timeline;
  readonly unlogged: number;
  readonly maxStates: number;
  readonly messageAge: number;
  readonly isMerged: boolean;
  /** The number of explained lines. */
  events = 0;
  widest = 0;
  private readonly onProgress: (events: number) => boolean;
  private readonly counts: Map<string, number> = new Map();
  /** The last line of each stream that has fitted. */
  private readonly fitted: Map<number, number> = new Map();

  constructor(
    files: SpecificationFiles,
    streams: Streams,
    options: PassOptions,
    onProgress: (events: number) => boolean,
  ) {
    this.evaluator = new Evaluator(files, options);
    this.missingSteps = new MissingSteps(this.evaluator);
    this.timeline = new Timeline(streams, this.evaluator, options);
    this.unlogged = options.unlogged ?? 0;
    this.maxStates = options.maxStates ?? MAX_CANDIDATES;
    this.messageAge = options.messageAge ?? MESSAGE_AGE;
    this.isMerged = streams.streams.length > 1;
    this.onProgress = onProgress;
  }

  /** @throws OutOfBounds if the user has interrupted the check */
  reportProgress(): void {
    if (this.onProgress(this.events)) throw new OutOfBounds(INTERRUPTED_CHECK);
  }

  /** The states to which a line can lead. @throws Unknown */
  after(entry: Entry, state: State): readonly State[] {
    const { action = '(not named)' } = entry;
    const states = this.evaluator.after(entry, state);
    const isFirstFit = states.length > 0 && advanced(this.fitted, entry);
    if (isFirstFit) this.counts.set(action, (this.counts.get(action) ?? 0) + 1);
    return states;
  }

  resultOf(search: () => void): PassResult {
    const { evaluator, timeline } = this;
    let isUndecided = false;
    const outcome = outcomeOf(() => {
      try {
        search();
        // The survey has fixed the lines of one file, so its program may go on writing.
        if (this.isMerged) timeline.finish();
      } catch (error) {
        isUndecided = error instanceof Undecided;
        throw error;
      } finally {
        timeline.close();
      }
      this.requireComparison();
    });
    return {
      ...outcome,
      isUndecided,
      widest: this.widest,
      events: this.events,
      actions: this.counts,
      omissions: evaluator.omissions(),
      properties: { ...evaluator.checks.summary(), isOnlyBehaviour: true },
    };
  }

  private requireComparison(): void {
    if (this.events === 0)
      throw new OutOfBounds(
        'nothing was compared, because no line has an action or a variable; --field maps other field names',
      );
    const path = this.evaluator.mapping.unusedPath();
    if (path !== undefined)
      throw new OutOfBounds(
        `--field names ${path}, but no line has that field where it would be compared`,
      );
  }
}

/** Records a line if it is beyond the last one of its stream. @returns true if it is */
function advanced(last: Map<number, number>, { stream, index }: Entry): boolean {
  if (index <= (last.get(stream) ?? -1)) return false;
  last.set(stream, index);
  return true;
}
