/**
 * A crash may cut a line off. It is skipped if its server's next event is a restart, before which a
 * step may be missing anyway. Any other damaged line could hide a wrong step, so it is refused.
 */
import { counted } from '../../support/index.ts';
import { type LogSource, noteTorn, refusal } from './text/lines.ts';

/** The most torn lines of one server, or of unknown ones, that may wait for a restart. */
const MAX_TORN = 100;

/** A line that was cut off. Its server is unknown if only its fields would tell. */
interface Torn {
  readonly line: number;
  readonly server: string | undefined;
}

/** The torn lines of one file that wait for a restart. Each method may throw a usage error. */
export class TornLines {
  private readonly log: LogSource;
  private readonly hasServerField: boolean;
  private pending: readonly Torn[] = [];

  constructor(log: LogSource, hasServerField: boolean) {
    this.log = log;
    this.hasServerField = hasServerField;
  }

  get isEmpty(): boolean {
    return this.pending.length === 0;
  }

  add(line: number, server: string | undefined): void {
    const own = this.pending.filter((torn) => torn.server === server);
    if (own[0] !== undefined && own.length >= MAX_TORN) throw this.refuse(own[0]);
    this.pending = [...this.pending, { line, server }];
  }

  /** @param mayBeMissing the steps that may be missing before this one: 0 unless it is a restart */
  stepOf(server: string | undefined, mayBeMissing: number): void {
    const isRestart = mayBeMissing > 0;
    const own = this.pending.filter(
      (torn) => torn.server === server || (isRestart && torn.server === undefined),
    );
    if (!isRestart && own[0] !== undefined) throw this.refuse(own[0]);

    this.requireAtMost(mayBeMissing, server);
    for (const torn of own) noteTorn(this.log, torn.line);
    this.pending = this.pending.filter((torn) => !own.includes(torn));
  }

  /** At the end of the file, the last line of each server may be torn. */
  end(): void {
    for (const torn of this.pending) {
      if (torn.server === undefined) throw this.refuse(torn);
      this.requireAtMost(1, torn.server);
      noteTorn(this.log, torn.line);
    }
  }

  /** Each torn line of a known server may hide one of its missing steps. */
  private requireAtMost(limit: number, server: string | undefined): void {
    const own = this.pending.filter((torn) => server !== undefined && torn.server === server);
    if (own[0] === undefined || own.length <= limit) return;
    const text = `is not a JSON object, and is the first of ${own.length} torn lines of its server, but --unlogged allows ${counted(limit, 'missing step')} here`;
    throw refusal(this.log, own[0].line, text);
  }

  private refuse({ line }: Torn): Error {
    const advice = this.hasServerField
      ? ''
      : "; if several servers write to this file, name each line's server with --server";
    const text = `is not a JSON object, and no restart of its server comes next${advice}`;
    return refusal(this.log, line, text);
  }
}
