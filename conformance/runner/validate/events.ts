/** Reads the lines of a file that have something to compare, and passes over the others. */
import { usageError } from '../../checker/index.ts';
import { unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import type { Inventory } from './inventory.ts';
import type { Observation } from './mapping.ts';
import { isCollection } from './shown.ts';
import type { LogSource } from './text/lines.ts';
import { type LoggerLine, loggerLines } from './text/logger-lines.ts';
import { FIRST_WORD, firstWord } from './text/prefixes.ts';
import { valueAt } from './text/times.ts';
import { TornLines } from './torn-lines.ts';

export interface LogEvent {
  readonly line: LoggerLine;
  readonly observed: Observation;
  /** Empty without `--server`. */
  readonly server: string;
  /** True if the line shows the initial state. */
  readonly isStart: boolean;
}

const HIDDEN =
  'which a line cannot name, because Next also uses it below \\A or =>, in a recursive operator, or as an argument';

export class EventReader {
  private readonly evaluator: Evaluator;
  private readonly serverPath: string | undefined;
  private readonly inventory: Inventory | undefined;

  /** @param inventory receives whatever is not compared */
  constructor(evaluator: Evaluator, serverPath: string | undefined, inventory?: Inventory) {
    this.inventory = inventory;
    this.evaluator = evaluator;
    this.serverPath = serverPath;
  }

  /** @throws Unknown, TlaError `usage` */
  *eventsOf(log: LogSource): Generator<LogEvent, void, void> {
    const { mapping, signatures, initName } = this.evaluator;
    const begun = new Set<string | undefined>();
    for (const line of this.wholeLines(log)) {
      const place = { file: log.name, line: line.line };
      const observed = mapping.read(line);
      const { action, seen, problem } = observed;
      if (problem !== undefined) throw unknownAt(place, problem);

      const isInit = action === initName && !signatures.has(action);
      if (action !== undefined && mapping.isHidden(action) && !signatures.has(action))
        throw unknownAt(place, `has the action ${JSON.stringify(action)}, ${HIDDEN}`, action);
      if (!isInit && !signatures.has(action ?? '') && seen.length === 0) {
        this.inventory?.addOtherLine(log.name, line, observed);
        continue;
      }
      this.inventory?.addEvent(log.name, line, observed);

      const server = this.serverOf(line);
      if (isInit && begun.has(server))
        throw unknownAt(place, 'shows the initial state after other steps', action);
      if (isInit && seen.length === 0) continue;
      if (server === undefined)
        throw usageError(
          `${log.name}:${line.line}: --server ${this.serverPath} names no server here`,
        );
      begun.add(server);
      yield { line, observed, server, isStart: isInit };
    }
  }

  /** Leaves out the lines that a crash has cut off (see `TornLines`). */
  private *wholeLines(log: LogSource): Generator<LoggerLine, void, void> {
    const { mapping, restarts, signatures } = this.evaluator;
    const torn = new TornLines(log, this.serverPath !== undefined);
    const hasCrashes = restarts.limits.size > 0;
    const onTorn = (line: number): void => this.inventory?.addCutOff(log.name, line);
    const source = hasCrashes ? log : { name: log.name, lines: log.lines, onTorn };
    for (const line of loggerLines(source, mapping.mayBeEvent, hasCrashes)) {
      if (line.isTorn === true) torn.add(line.line, this.serverOf({ ...line, data: {} }));

      const action = torn.isEmpty ? undefined : mapping.actionIn(line);
      const isEvent = action !== undefined && signatures.has(action);
      // A line with only variables is a step too.
      if (isEvent || (!torn.isEmpty && !line.isTorn && mapping.showsVariable(line)))
        torn.stepOf(this.serverOf(line), restarts.limitBefore(action));

      // The object at the end of a torn line is an inner one, unless it is an event.
      if (line.isTorn !== true || isEvent) yield line;
    }
    torn.end();
  }

  private serverOf({ data, prefix }: LoggerLine): string | undefined {
    if (this.serverPath === undefined) return '';
    for (const path of this.serverPath.split('|')) {
      const name = (path === FIRST_WORD ? firstWord(prefix) : valueAt(data, path)) ?? '';
      if (name !== '' && !isCollection(name)) return String(name);
    }
    return undefined;
  }
}
