/** Reads the lines of a file that have something to compare, and counts the others. */
import { usageError } from '../../checker/index.ts';
import { suggestion } from '../compare/misfit.ts';
import { unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import type { Observation } from './mapping.ts';
import { FIRST_WORD, firstWord } from './prefixes.ts';
import { isCollection } from './shown.ts';
import type { LogSource } from './text/lines.ts';
import { type LoggerLine, loggerLines } from './text/logger-lines.ts';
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

export class EventReader {
  skippedLines = 0;
  private readonly evaluator: Evaluator;
  private readonly serverPath: string | undefined;

  constructor(evaluator: Evaluator, serverPath: string | undefined) {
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

      const server = this.serverOf(line);
      const isStart = action === initName && !signatures.has(action) && !begun.has(server);
      if ((action === undefined || isStart) && seen.length === 0) {
        this.skippedLines += 1;
        continue;
      }
      if (action !== undefined && !isStart && !signatures.has(action))
        throw unknownAt(place, this.unknownAction(action), action);
      if (server === undefined)
        throw usageError(
          `${log.name}:${line.line}: --server ${this.serverPath} names no server here`,
        );
      begun.add(server);
      yield { line, observed, server, isStart };
    }
  }

  /** Leaves out the lines that a crash has cut off (see `TornLines`). */
  private *wholeLines(log: LogSource): Generator<LoggerLine, void, void> {
    const { mapping, restarts, signatures } = this.evaluator;
    const torn = new TornLines(log, this.serverPath !== undefined);
    for (const line of loggerLines(log, mapping.mayBeEvent, restarts.limits.size > 0)) {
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

  private unknownAction(action: string): string {
    const { signatures, files, mapping } = this.evaluator;
    if (mapping.isHidden(action))
      return `has the action ${JSON.stringify(action)}, which a line cannot name, because Next also uses it below \\A or =>, in a recursive operator, or as an argument`;
    const meant = suggestion(action, [...signatures.keys()].slice(1));
    const advice = '--action maps other names, and --skip-other-messages skips such lines';
    return `has the action ${JSON.stringify(action)}, which ${files.spec.path} does not know${meant} (${advice})`;
  }
}
