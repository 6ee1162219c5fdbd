/**
 * Prints messages in TLC's two formats: plain text, or with `-tool`, each message between two
 * marker lines that give its code and class.
 */

import { type Loc, tlcLocation } from '../../checker/index.ts';
import { CLASS } from '../../engines/index.ts';
import { CODE } from './codes.ts';
import type { TlcCommand } from './options.ts';

type Settings = Pick<TlcCommand, 'forPrograms'> & Partial<TlcCommand>;

/** Ends the run with an error message. The message code decides the exit code. */
export class Refused extends Error {
  readonly code: number;

  constructor(code: number, text: string) {
    super(text);
    this.code = code;
  }
}

/**
 * A message of the engine, followed by its location on a line of its own. Only modules have
 * locations in TLC's form.
 */
export function located({
  message,
  loc,
}: {
  readonly message: string;
  readonly loc: Loc | undefined;
}): string {
  if (loc === undefined) return message;
  return `${message}\n${loc.source.path.endsWith('.tla') ? tlcLocation(loc) : `in the configuration file at line ${loc.line}`}`;
}

export class Messages {
  readonly forPrograms: boolean;
  private readonly out: (text: string) => void;
  private readonly settings: Settings;

  constructor(out: (text: string) => void, settings: Settings) {
    this.out = out;
    this.settings = settings;
    this.forPrograms = settings.forPrograms;
  }

  private isHidden(code: number): boolean {
    return this.settings.hidden?.includes(code) === true;
  }

  /** Prints a line without a code: the output of the specification or of the parser. */
  plain(text: string): void {
    this.out(`${text}\n`);
  }

  say(code: number, text: string): void {
    if (!this.isHidden(code)) this.write(code, CLASS.none, text);
  }

  /** Prints a message only with `-tool`. */
  tell(code: number, text: string): void {
    if (this.forPrograms) this.say(code, text);
  }

  error(code: number, text: string): void {
    this.write(code, CLASS.error, this.forPrograms ? text : `Error: ${text}`);
  }

  /** @throws Refused if the command line makes this warning an error */
  warn(code: number, text: string): void {
    const { isStrict, fatal, warns } = this.settings;
    if (isStrict === true || fatal?.includes(code) === true) throw new Refused(code, text);
    if (warns && !this.isHidden(code))
      this.write(code, CLASS.warning, this.forPrograms ? text : `Warning: ${text}`);
  }

  /** Prints the n-th state of a trace. */
  state(n: number, text: string, code: number = CODE.state): void {
    this.write(code, CLASS.state, this.forPrograms ? `${n}: ${text}` : `State ${n}: ${text}`);
  }

  back(n: number, step: string): void {
    const text = this.forPrograms
      ? `${n}: Back to state: ${step}\n`
      : `Back to state ${n}: ${step}\n`;
    this.write(CODE.backToState, CLASS.state, text);
  }

  /** Formats a message that is nested in another one. */
  within(code: number, text: string): string {
    return this.forPrograms && code !== CODE.general ? enveloped(code, CLASS.none, text) : text;
  }

  private write(code: number, kind: number, text: string): void {
    this.out(`${this.forPrograms ? enveloped(code, kind, text) : text}\n`);
  }
}

function enveloped(code: number, kind: number, text: string): string {
  return `@!@!@STARTMSG ${code}:${kind} @!@!@\n${text}\n@!@!@ENDMSG ${code} @!@!@`;
}

/** The local time, as in `2024-05-17 09:30:00`. */
export function moment(): string {
  const date = new Date();
  const day = [date.getFullYear(), two(date.getMonth() + 1), two(date.getDate())].join('-');
  return `${day} ${[date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':')}`;
}

/** Formats a duration as `05s`, `02min 05s`, `01h 02min`, `1d 01h`. */
export function duration(milliseconds: number): string {
  const seconds = Math.floor(milliseconds / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(seconds / 3600);
  const days = Math.floor(seconds / 86_400);
  if (days > 0) return `${days}d ${two(hours % 24)}h`;
  if (hours > 0) return `${two(hours)}h ${two(minutes % 60)}min`;
  if (minutes > 0) return `${two(minutes)}min ${two(seconds % 60)}s`;
  return `${two(seconds)}s`;
}

function two(n: number): string {
  return String(n).padStart(2, '0');
}
