/**
 * Explains ordinary logs with an unchanged specification. The full search decides everything, but
 * may have too many candidates. Two cheaper searches each decide in one direction: a beam search
 * can only accept, and a search of each server apart can only reject. docs/adr/0017 has the
 * argument.
 */
import { getOrCompute } from '../../support/index.ts';
import { ServersApart } from './apart.ts';
import { summariesOf, whyNotComparable } from './comparable.ts';
import { Evaluator } from './evaluator.ts';
import {
  INTERRUPTED_CHECK,
  MAX_CANDIDATES,
  Pass,
  type PassOptions,
  type PassResult,
} from './pass.ts';
import { Reading, type Suspect, suspectText } from './reading.ts';
import type { ValidationResult } from './result.ts';
import { type Beam, Search } from './search.ts';
import type { SpecificationFiles } from './specification.ts';
import { OutOfBounds, outcomeOf } from './stops.ts';
import { inFileOrder, type Streams, surveyOf, whyNotIdle } from './survey.ts';
import type { LogSource } from './text/lines.ts';

export interface OrdinaryOptions extends PassOptions {
  /**
   * Accepts logs if one behaviour explains them and satisfies the properties, although others may
   * violate them.
   */
  readonly oneBehaviour?: boolean | undefined;
}

const WIDTHS = [10, 100, 1000];

export class OrdinaryLog {
  warnings: readonly string[] = [];
  private readonly files: SpecificationFiles;
  private readonly logs: readonly LogSource[];
  private streams: Streams;
  private isSurveyed = false;
  private readonly group: number;
  private readonly options: OrdinaryOptions;
  private onProgress: (events: number) => boolean = () => false;
  /** The suspects of the passes that explained all lines, by their text. */
  private readonly suspects: Map<string, Suspect> = new Map();
  /** The reading that new passes use. */
  private reading: Reading | undefined;

  /** @param logs the files of one run; their lines may be read several times */
  constructor(
    files: SpecificationFiles,
    logs: readonly LogSource[],
    group: number,
    options: OrdinaryOptions,
  ) {
    this.files = files;
    this.logs = logs;
    this.streams = { logs, streams: [] };
    this.group = group;
    this.options = options;
  }

  /**
   * @param onProgress called regularly with the number of explained lines; it returns true to stop
   *   the run
   * @throws TlaError if the specification or an option is invalid
   */
  run(onProgress: (events: number) => boolean = () => false): ValidationResult {
    this.onProgress = onProgress;
    const [only, ...others] = this.logs;
    const isMerged = only === undefined || others.length > 0 || this.options.merge === true;
    if (!isMerged) this.streams = inFileOrder(only);
    const refused = isMerged ? this.survey() : undefined;
    const { at, ...result } = refused ?? this.withSuspects(this.decide());
    const doubt = this.streams.hasOtherClocks ? this.otherClockDoubt(result.verdict) : undefined;
    if (doubt !== undefined)
      return { ...result, verdict: 'incomplete', message: doubt, at: undefined };
    return {
      ...result,
      at: at && { ...at, group: this.group },
      ...(isMerged && this.isSurveyed && { streams: summariesOf(this.streams) }),
    };
  }

  /** Finds the streams of a merged run. Returns a result if they cannot be checked. */
  private survey(): ValidationResult | undefined {
    const { logs, options } = this;
    const evaluator = new Evaluator(this.files, options);
    this.warnings = evaluator.actions.model.warnings;
    const outcome = outcomeOf(() => {
      this.streams = surveyOf(logs, evaluator, options, () => {
        if (this.onProgress(0)) throw new OutOfBounds(INTERRUPTED_CHECK);
      });
      this.isSurveyed = true;
      const why = whyNotComparable(this.streams, options) ?? whyNotIdle(this.streams, evaluator);
      if (why !== undefined) throw new OutOfBounds(why);
    });
    if (outcome.verdict === 'explained') return undefined;
    const omissions = {
      skippedLines: 0,
      ignoredFields: [],
      unseenVariables: [],
      untakenActions: [],
    };
    return { ...outcome, events: 0, actions: new Map(), omissions };
  }

  /** A small number may be a duration, so it decides only if the dates give the same verdict. */
  private otherClockDoubt(verdict: ValidationResult['verdict']): string | undefined {
    if (verdict === 'incomplete') return undefined;
    const options = { ...this.options, skipsCounters: true };
    const other = new OrdinaryLog(this.files, this.logs, this.group, options).run(this.onProgress);
    if (other.verdict === verdict) return undefined;
    const fields = [summariesOf(this.streams), other.streams].map((all) => all?.[0]?.clock?.field);
    return `the lines have two times, ${fields.join(' and ')}, which give different verdicts; name the right one with --time`;
  }

  /** A pass stands only if the logs are also explained with the suspects as arguments. */
  private withSuspects(result: ValidationResult): ValidationResult {
    const suspects = [...this.suspects.values()];
    const [suspect] = suspects;
    const { verdict, message, omissions } = result;
    if (suspect === undefined || verdict === 'unexplained') return result;
    if (verdict === 'incomplete') return { ...result, message: `${message}; ${suspect.advice()}` };

    const first = new Reading(suspects);
    const refused = (why?: string): ValidationResult => {
      const [used = suspect] = first.used;
      const advice = (first.mixed ?? used).advice();
      return {
        ...result,
        verdict: 'incomplete',
        message: why === INTERRUPTED_CHECK ? why : advice,
      };
    };
    const strict = this.decideWith(first);
    const others = first.others();
    if (strict.verdict !== 'explained' || first.mixed !== undefined || others === undefined)
      return refused(strict.message);
    for (const reading of others) {
      const other = this.decideWith(reading);
      if (other.verdict !== 'explained') return refused(other.message);
    }
    // A reading reaches other states, in which a further field may resemble an argument.
    if (this.suspects.size > suspects.length) return this.withSuspects(result);

    const possibleArguments = [...first.used].map(suspectText);
    return { ...result, ...(omissions && { omissions: { ...omissions, possibleArguments } }) };
  }

  private decideWith(reading: Reading): ValidationResult {
    this.reading = reading;
    const result = this.decide();
    this.reading = undefined;
    return result;
  }

  private decide(): ValidationResult {
    const { oneBehaviour = false } = this.options;
    // The lines of one stream mostly leave few candidates, but the orders of several multiply.
    const early = this.streams.streams.length < 2 && !oneBehaviour ? this.search() : undefined;
    if (early?.isUndecided === false) return early;
    const cheap = this.cheapSearches();
    const { properties, verdict } = cheap;
    if (
      !cheap.isUndecided &&
      (verdict !== 'explained' || properties === undefined || properties.checked.length === 0)
    )
      return cheap;
    if (verdict === 'explained' && oneBehaviour && properties)
      return { ...cheap, properties: { ...properties, isOnlyBehaviour: false } };
    const full = early ?? this.search();
    if (!full.isUndecided) return full;
    const found =
      verdict === 'explained'
        ? 'One behaviour explains all lines and satisfies the properties, but others may violate them; --one-behaviour accepts that'
        : `A search for one behaviour got as far as ${cheap.unknown?.file}:${cheap.unknown?.line}`;
    return { ...full, message: `${full.message}. ${found}` };
  }

  /** If none decides, this returns the beam search that got furthest. */
  private cheapSearches(): PassResult {
    let best = this.search({ width: 1, keepsOrder: true });
    if (!best.isUndecided) return best;
    const apart = this.passOf((pass) => new ServersApart(pass).run());
    if (!apart.isUndecided) return apart;
    for (const keepsOrder of this.streams.streams.length < 2 ? [true] : [true, false]) {
      for (const width of WIDTHS.filter(
        (one) => one <= (this.options.maxStates ?? MAX_CANDIDATES),
      )) {
        const result = this.search({ width, keepsOrder });
        if (!result.isUndecided) return result;
        if (result.events > best.events) best = result;
        if (result.widest < width) break;
      }
    }
    return best;
  }

  private search(beam?: Beam): PassResult {
    return this.passOf((pass) => new Search(pass, beam).run());
  }

  private passOf(search: (pass: Pass) => void): PassResult {
    const pass = new Pass(this.files, this.streams, this.options, this.onProgress, this.reading);
    this.warnings = pass.evaluator.actions.model.warnings;
    const result = pass.resultOf(() => search(pass));
    if (result.verdict === 'explained')
      for (const suspect of pass.evaluator.mapping.doubts.suspects())
        getOrCompute(this.suspects, suspectText(suspect), () => suspect);
    return result;
  }
}
