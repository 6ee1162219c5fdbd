/**
 * Keeps account of everything in ordinary logs that is not compared. It sees every line before the
 * search starts, so that one run can print all the options that are missing.
 */
import { nearest } from '../../checker/index.ts';
import { getOrCompute } from '../../support/index.ts';
import type { Json } from '../stateful/contract/contract.ts';
import { isLoggersOwn, MESSAGE_FIELDS } from './loggers.ts';
import { type MappedLine, type Mapping, type MappingOptions, scoped } from './mapping.ts';
import { MessageNames, Skipped } from './messages.ts';
import type { Uncompared } from './result.ts';
import { isCollection } from './shown.ts';
import type { LoggerLine } from './text/logger-lines.ts';

export interface InventoryOptions extends MappingOptions {
  /** The messages of the lines that are no events. */
  readonly skip?: readonly string[] | undefined;
}

/** A log may have a new field or message in every line. */
export const MAX_UNCOMPARED = 1000;
const EXAMPLES = 5;

/** The name of a line that has lost its end. */
const CUT_OFF = 'cut-off line';

export class Inventory {
  skippedLines = 0;
  /** True if more than `MAX_UNCOMPARED` fields and messages were neither compared nor excluded. */
  isFull = false;
  private readonly mapping: Mapping;
  private readonly skipped: Skipped;
  private readonly timePaths: readonly string[];
  private readonly names: Map<string, MessageNames> = new Map();
  private readonly found: Map<string, Uncompared> = new Map();
  private open = 0;

  /** @throws TlaError `usage` */
  constructor(mapping: Mapping, options: InventoryOptions) {
    this.mapping = mapping;
    this.skipped = new Skipped(options.skip ?? [], mapping.mentionsAction);
    this.timePaths = options.time?.split('|') ?? [];
  }

  get uncompared(): readonly Uncompared[] {
    const all = [...this.found.values()];
    // The last ones are the likeliest to show which message keeps changing.
    return this.isFull ? all.slice(-EXAMPLES) : all;
  }

  addEvent(file: string, { line }: LoggerLine, mapped: MappedLine): void {
    const { action, left, omitted } = mapped;
    for (const [path, x] of left) {
      if (this.needsNoOption(path, x, action)) continue;
      // Ignoring the field in all lines would weaken the comparison of the other actions.
      const name = this.mapping.isRead(path) ? scoped(action, path) : path;
      const entry = this.mapping.entryIgnoring(action, path);
      this.add('field', entry ?? name, entry !== undefined, () => ({
        file,
        line,
        remark: omitted.length === 0 ? undefined : `in a line without ${omitted.join(', ')}`,
      }));
    }
  }

  addOtherLine(file: string, line: LoggerLine, mapped: MappedLine): void {
    this.skippedLines += 1;
    const { action, logged } = mapped;
    const name = getOrCompute(this.names, file, () => new MessageNames(this.mapping)).of(
      line,
      mapped,
    );
    if (name === '') return;

    // An empty name after --action has said that the line is no event.
    const entry = action === undefined && logged ? name : this.skipped.entryFor(name);
    this.add('message', entry ?? name, entry !== undefined, () => ({
      file,
      line: line.line,
      remark: this.remarkOn(name, line),
      ...(action !== undefined && { action }),
    }));
  }

  addCutOff(file: string, line: number): void {
    const isExcluded = this.skipped.entryFor(CUT_OFF) !== undefined;
    this.add('message', CUT_OFF, isExcluded, () => ({ file, line, remark: undefined }));
  }

  private needsNoOption(path: string, x: Json, action: string | undefined): boolean {
    const { mapping } = this;
    if (this.timePaths.includes(path)) return true;
    if (!isLoggersOwn(path) || isCollection(x) || mapping.chooses(action, path)) return false;
    // Without its action, the line could be explained by any other step.
    return !(action === undefined && MESSAGE_FIELDS.includes(path) && mapping.isAction(String(x)));
  }

  /** Points out a likely event among hundreds of messages. It has no effect on the verdict. */
  private remarkOn(name: string, { data = {} }: LoggerLine): string | undefined {
    const { mapping } = this;
    if (mapping.mentionsAction(name)) return 'which names an action';
    const near = nearest(name, mapping.actionNames);
    if (near !== undefined) return `which may mean ${near}`;
    const field = Object.keys(data).find(
      (path) => mapping.isRead(path) && !mapping.isActionPath(path) && !isLoggersOwn(path),
    );
    return field && `which has the field ${field}`;
  }

  private add(
    kind: Uncompared['kind'],
    name: string,
    isExcluded: boolean,
    first: () => Omit<Uncompared, 'kind' | 'name' | 'isExcluded'>,
  ): void {
    const key = `${kind} ${name}`;
    if (this.found.has(key)) return;
    if (!isExcluded && this.open >= MAX_UNCOMPARED) this.isFull = true;
    else {
      this.open += Number(!isExcluded);
      this.found.set(key, { kind, name, isExcluded, ...first() });
    }
  }
}
