/** Reads the lines of a file that have something to compare, and counts the others. */
import { usageError } from '../../checker/index.ts';
import { counted } from '../../support/index.ts';
import { suggestion } from '../compare/misfit.ts';
import { unknownAt } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import type { Observation } from './mapping.ts';
import { FIRST_WORD, firstWord } from './prefixes.ts';
import { isCollection } from './shown.ts';
import { type LogSource, noteTorn, refusal } from './text/lines.ts';
import { type LoggerLine, loggerLines } from './text/logger-lines.ts';
import { valueAt } from './text/times.ts';

/** The most torn lines of one server, or of unknown ones, that may wait for a restart. */
const MAX_TORN = 100;

export interface LogEvent {
  readonly line: LoggerLine;
  readonly observed: Observation;
  /** Empty without `--server`. */
  readonly server: string;
  /** True if the line shows the initial state. */
  readonly isStart: boolean;
}

/** A line that was cut off. Its server is unknown if only its fields would tell. */
interface Torn {
  readonly line: number;
  readonly server: string | undefined;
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

  /**
   * A crash may cut a line off. It is skipped if its server's next event is a restart, before which
   * a step may be missing anyway. Any other damaged line could hide a wrong step.
   */
  private *wholeLines(log: LogSource): Generator<LoggerLine, void, void> {
    const { mapping, restarts, signatures } = this.evaluator;
    const advice =
      this.serverPath === undefined
        ? "; if several servers write to this file, name each line's server with --server"
        : '';
    const refuse = ({ line }: Torn): Error =>
      refusal(log, line, `is not a JSON object, and no restart of its server comes next${advice}`);
    /** Each torn line of a known server may hide one of its missing steps. */
    const requireAtMost = (
      limit: number,
      all: readonly Torn[],
      server: string | undefined,
    ): void => {
      const own = all.filter((torn) => server !== undefined && torn.server === server);
      if (own[0] === undefined || own.length <= limit) return;
      const text = `is not a JSON object, and is the first of ${own.length} torn lines of its server, but --unlogged allows ${counted(limit, 'missing step')} here`;
      throw refusal(log, own[0].line, text);
    };
    let pending: readonly Torn[] = [];
    for (const line of loggerLines(log, mapping.mayBeEvent, restarts.limits.size > 0)) {
      if (line.isTorn === true) {
        const server = this.serverOf({ ...line, data: {} });
        const own = pending.filter((torn) => torn.server === server);
        if (own[0] !== undefined && own.length >= MAX_TORN) throw refuse(own[0]);
        pending = [...pending, { line: line.line, server }];
      }
      const action = pending.length === 0 ? undefined : mapping.actionIn(line);
      const isEvent = action !== undefined && signatures.has(action);
      // A line with only variables is a step too.
      if (isEvent || (pending.length > 0 && !line.isTorn && mapping.showsVariable(line))) {
        const server = this.serverOf(line);
        const isRestart = restarts.limitBefore(action) > 0;
        const own = pending.filter(
          (torn) => torn.server === server || (isRestart && torn.server === undefined),
        );
        if (!isRestart && own[0] !== undefined) throw refuse(own[0]);
        requireAtMost(restarts.limitBefore(action), own, server);
        for (const torn of own) noteTorn(log, torn.line);
        pending = pending.filter((torn) => !own.includes(torn));
      }
      // The object at the end of a torn line is an inner one, unless it is an event.
      if (line.isTorn !== true || isEvent) yield line;
    }
    for (const torn of pending) {
      if (torn.server === undefined) throw refuse(torn);
      requireAtMost(1, pending, torn.server);
      noteTorn(log, torn.line);
    }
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
