/**
 * Reads the message of a logger that writes it before the JSON. Such a logger often writes no JSON
 * for an event without fields, so `INFO Close` is an event, whereas `failed to close` is prose.
 */

const LAST_WORD = /([\w.-]+)[\s:]*$/;
/** A word of letters, and a single space. */
const PROSE = /(?<![\w.-])([a-z]+) $/i;
const LEVEL = /^(trace|debug|info|notice|warn|warning|error|fatal|critical)$/i;
/** Only the end of a long line is searched. */
const END = 100;
/** The most words that are remembered, because a log may have new ones in every line. */
const MAX_WORDS = 1000;

/** The path of the start of a line, where docker compose and kubectl name the server. */
export const FIRST_WORD = '@first-word';

export function firstWord(prefix: string): string | undefined {
  return /^\s*\[?([^\s\]|]+)/.exec(prefix)?.[1];
}

export class Prefixes {
  private readonly holdsAction: boolean;
  /** The words that precede a message with JSON, such as a logger's name. */
  private readonly leads: Set<string> = new Set();
  /** The text that was taken for prose, by the word before its last. */
  private readonly skipped: Map<string, string> = new Map();

  /** @param holdsAction whether the user has said that the action is in the prefix */
  constructor(holdsAction: boolean) {
    this.holdsAction = holdsAction;
  }

  lastWord(prefix: string): string | undefined {
    return prefix === '' ? undefined : LAST_WORD.exec(prefix.slice(-END))?.[1];
  }

  /** Call this with the prefix of each line that has JSON. */
  learn(prefix: string): void {
    const lead = this.holdsAction ? leadOf(prefix) : undefined;
    if (lead !== undefined && this.leads.size < MAX_WORDS) this.leads.add(lead);
  }

  /** Whether plain text that ends with the name of an action is an event. */
  isEvent(text: string): boolean {
    if (!this.holdsAction) return false;
    const lead = leadOf(text);
    if (lead === undefined || this.leads.has(lead)) return true;
    if (this.skipped.size < MAX_WORDS) this.skipped.set(lead, text.slice(-END));
    return false;
  }

  /** At the end of the log: text that was skipped, although later events look the same. */
  doubt(): string | undefined {
    const [, text] = [...this.skipped].find(([lead]) => this.leads.has(lead)) ?? [];
    return (
      text &&
      `the text ${JSON.stringify(text)} was skipped, but seems to be an event; log a field with each event`
    );
  }
}

/** The word before the last one, if it could be prose. */
function leadOf(text: string): string | undefined {
  const word = PROSE.exec(text.slice(-END).replace(LAST_WORD, ''))?.[1];
  return word === undefined || LEVEL.test(word) ? undefined : word;
}
