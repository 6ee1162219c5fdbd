/**
 * Explains ordinary logs with an unchanged specification. The full search decides everything, but
 * may have too many candidates. Two cheaper searches each decide in one direction: a beam search
 * can only accept, and a search of each server apart can only reject. docs/design/runner.md has the
 * argument.
 */
import { grouped } from '../../support/index.ts';
import { ServersApart } from './apart.ts';
import { summariesOf, whyNotComparable } from './comparable.ts';
import { Evaluator } from './evaluator.ts';
import { EventReader } from './events.ts';
import { Inventory, type InventoryOptions, MAX_UNCOMPARED } from './inventory.ts';
import {
  INTERRUPTED_CHECK,
  MAX_CANDIDATES,
  Pass,
  type PassOptions,
  type PassResult,
} from './pass.ts';
import type { Uncompared, ValidationResult } from './result.ts';
import { type Beam, Search } from './search.ts';
import type { SpecificationFiles } from './specification.ts';
import { OutOfBounds, outcomeOf } from './stops.ts';
import { inFileOrder, type Streams, surveyOf } from './survey.ts';
import type { LogSource } from './text/lines.ts';

export interface OrdinaryOptions extends PassOptions, InventoryOptions {
  /**
   * Accepts logs if one behaviour explains them and satisfies the properties, although others may
   * violate them.
   */
  readonly oneBehaviour?: boolean | undefined;
}

interface Surveyed extends Pick<Inventory, 'skippedLines' | 'uncompared'> {
  readonly surveyed: ReturnType<typeof outcomeOf>;
}

const TOO_MANY = `more than ${grouped(MAX_UNCOMPARED)} different fields and messages are not compared; in --skip, * stands for the words that change`;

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
    const isMerged = this.logs.length !== 1 || this.options.merge === true;
    const { surveyed, skippedLines, uncompared } = this.survey(isMerged);
    const { at, ...result } =
      surveyed.verdict === 'explained'
        ? afterSkipped(this.decide(), uncompared, isMerged)
        : { ...surveyed, events: 0, actions: new Map() };
    return {
      ...result,
      at: at && { ...at, group: this.group },
      remainder: { skippedLines, uncompared, timeGoesBackAt: this.streams.timeGoesBackAt },
      ...(isMerged && this.isSurveyed && { streams: summariesOf(this.streams) }),
    };
  }

  /** Reads all lines once. Its evaluator must not outlive it, or its heap could never be freed. */
  private survey(isMerged: boolean): Surveyed {
    const { files, logs, options, onProgress } = this;
    const [only] = logs;
    const evaluator = new Evaluator(files, options);
    this.warnings = evaluator.actions.model.warnings;

    const inventory = new Inventory(evaluator.mapping, options);
    const reader = new EventReader(evaluator, options.server, inventory);
    const onLine = (): void => {
      if (onProgress(0)) throw new OutOfBounds(INTERRUPTED_CHECK);
    };
    const surveyed = outcomeOf(() => {
      this.streams =
        isMerged || only === undefined
          ? surveyOf(logs, reader, options, onLine)
          : inFileOrder(only, reader, onLine);
      this.isSurveyed = true;
      const why = inventory.isFull ? TOO_MANY : whyNotComparable(this.streams, options);
      if (why !== undefined) throw new OutOfBounds(why);
    });
    return { surveyed, skippedLines: inventory.skippedLines, uncompared: inventory.uncompared };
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
    const pass = new Pass(this.files, this.streams, this.options, this.onProgress);
    return pass.resultOf(() => search(pass));
  }
}

/** A step may be missing from a rejected run, because its line was not recognized. */
function afterSkipped(
  result: ValidationResult,
  uncompared: readonly Uncompared[],
  isMerged: boolean,
): ValidationResult {
  const { at } = result;
  if (at === undefined) return result;
  const earlier = uncompared.filter(
    ({ kind, isExcluded, line }) =>
      kind === 'message' && !isExcluded && (isMerged || line < at.line),
  );

  const first = earlier.find(({ remark }) => remark !== undefined) ?? earlier[0];
  if (first === undefined) return result;
  if (earlier.some(({ action }) => action !== undefined)) {
    const message = `${at.file}:${at.line} fails, but lines with unknown actions were skipped`;
    return { ...result, verdict: 'incomplete', message, at: undefined };
  }
  const advice = `lines such as ${first.file}:${first.line} were skipped; if they are events, --field maps their fields`;
  return { ...result, at: { advice, ...at } };
}
