/**
 * Names the lines of an ordinary log that are no events, and matches those names with `--skip`. A
 * name leaves out what changes from run to run. It keeps whatever could tell a lost event from the
 * lines that the user has accepted.
 */
import { usageError } from '../../checker/index.ts';
import { type Fields, isList, type Json } from '../stateful/contract/contract.ts';
import { isLoggersOwn, MESSAGE_FIELDS } from './loggers.ts';
import type { MappedLine, Mapping } from './mapping.ts';
import { isCollection } from './shown.ts';
import { isSourceLine, type LoggerLine } from './text/logger-lines.ts';
import { ownWords, PREFIX } from './text/prefixes.ts';
import { withoutTimes } from './text/times.ts';

/** The name of all frames, because their functions and files change with every release. */
const STACK_TRACE = 'stack trace';

/** A frame of JavaScript, Java, Python or Go. */
const FRAME =
  /(?:(?: {4}|\t)at .*(?:\)|:\d+)(?: \{| ~?\[.*\])?| {2}File ".*", line \d.*|\t\S+\.go:\d+(?: \+0x\w+)?)$/;

const WILDCARD = '*';
const NUMBER = '#';
const HEX_ID =
  /\b(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|0x[\da-f]+|(?=[a-f]*\d)[\da-f]{8,})\b/gi;

const PAIR = /([\w.@-]+)=("(?:[^"\\]|\\.)*"|[^\s"]*)(?:\s+|$)/gy;

/** Takes out the times, and replaces numbers and hexadecimal IDs with `#`. */
function generalized(text: string): string {
  return spaced(withoutTimes(text))
    .replace(HEX_ID, NUMBER)
    .replace(/\d+/g, NUMBER)
    .replace(/#(?:[.,]#)+/g, NUMBER);
}

function spaced(text: string): string {
  return text.replace(/[\s\p{C}]+/gu, ' ').trim();
}

type ActionNames = Pick<Mapping, 'isAction' | 'mentionsAction' | 'isActionPath'>;

/** Names the lines of one file, in their order. */
export class MessageNames {
  private readonly mapping: ActionNames;
  private previous = '';

  constructor(mapping: ActionNames) {
    this.mapping = mapping;
  }

  /** @returns '' if the line has only a logger's own fields, and no message */
  of({ data, prefix }: LoggerLine, { logged }: Pick<MappedLine, 'logged'>): string {
    const isFrame = data === undefined && (FRAME.test(prefix) || this.isUnderFrame(prefix));
    this.previous = prefix;
    if (isFrame) return STACK_TRACE;

    const pairs = data === undefined ? logfmtFields(prefix) : undefined;
    const fields = [...leavesOf(data ?? pairs ?? {})];
    if (logged === undefined || logged.path === PREFIX) {
      const isText = data === undefined ? pairs === undefined : ownWords(prefix).length > 0;
      const text = isText ? prefix : '';
      const message = fields.find(
        ([path, value]) => MESSAGE_FIELDS.includes(path) && /\p{L}/u.test(generalized(value)),
      );
      const hasMessage = message !== undefined || logged !== undefined;
      const words = [text, message?.[1] ?? '', ...this.shown(fields, hasMessage, message?.[0])];
      return literal(generalized(words.join(' ')));
    }
    // Digits tell actions apart, as in Phase1 and Phase2.
    const action = /^\S+$/.test(logged.name) ? spaced(logged.name) : generalized(logged.name);
    const others = this.shown(fields, true, logged.path).map(generalized);
    return literal([action, ...others].join(' '));
  }

  /** Python quotes the source of a frame, and underlines a part of it. */
  private isUnderFrame(text: string): boolean {
    return isSourceLine(text, this.previous) || /^\s+[~^]+$/.test(text);
  }

  /** A message stands for the other fields of its line, unless they may hold an action. */
  private shown(
    fields: readonly Leaf[],
    hasMessage: boolean,
    messagePath: string | undefined,
  ): readonly string[] {
    const { mapping } = this;
    return fields.flatMap(([path, value]) => {
      if (path === messagePath) return [];
      const namesAction = mapping.isAction(value) || mapping.mentionsAction(path);
      const isShown = isLoggersOwn(path)
        ? MESSAGE_FIELDS.includes(path) && (namesAction || (!hasMessage && value !== ''))
        : namesAction || !hasMessage || mapping.isActionPath(path);
      return isShown ? `${path}=${value}` : [];
    });
  }
}

/** A star in a log must not become a wildcard in the printed option. */
function literal(name: string): string {
  return name.replace(/(?<=^| )\*(?= |$)/g, NUMBER);
}

type Leaf = readonly [path: string, value: string];

function* leavesOf(x: Fields | readonly Json[], start = ''): Generator<Leaf, void, void> {
  for (const [key, y] of Object.entries(x)) {
    // The length of a list must not change the name.
    const path = isList(x) ? start : `${start}${start && '.'}${key}`;
    if (!isCollection(y)) yield [path, String(y ?? '')];
    else if (Object.keys(y).length === 0) yield [path, ''];
    else yield* leavesOf(y, path);
  }
}

/** The fields of a line such as `level=INFO msg="disk full"`. Undefined for any other text. */
function logfmtFields(text: string): Fields | undefined {
  const pairs = [...text.matchAll(PAIR)];
  if (pairs.map(([whole]) => whole).join('') !== text) return undefined;
  return Object.fromEntries(pairs.map(([, key, x = '']) => [key, x.replace(/^"(.*)"$/, '$1')]));
}

/** The messages that the user has excluded. */
export class Skipped {
  private readonly names: ReadonlySet<string>;
  /** The names in which `#` also stands for the digits of an unknown action. */
  private readonly numbered: ReadonlySet<string>;
  private readonly patterns: readonly (readonly string[])[];
  private readonly mentionsAction: (word: string) => boolean;

  /** @throws TlaError `usage` if a pattern names no message */
  constructor(given: readonly string[], mentionsAction: (word: string) => boolean) {
    const patterns = given.filter((text) => spaced(text).split(' ').includes(WILDCARD));
    const nameless = patterns.find((text) => !ownWords(text).some((word) => /\p{L}/u.test(word)));
    if (nameless !== undefined)
      throw usageError(
        `${JSON.stringify(nameless)} would skip any message; write a word of the message beside the *`,
      );
    this.names = new Set(given.flatMap((text) => [spaced(text), generalized(text)]));
    this.numbered = new Set(
      given.map(spaced).filter((text) => text.includes(NUMBER) && /\p{L}/u.test(text)),
    );
    this.patterns = patterns.map((text) => generalized(text).split(' '));
    this.mentionsAction = mentionsAction;
  }

  /** The name or the pattern that excludes a message. */
  entryFor(name: string): string | undefined {
    if (this.names.has(name)) return name;
    if (this.numbered.has(generalized(name))) return generalized(name);
    const words = name.split(' ');
    return this.patterns.find((pattern) => this.fits(pattern, words))?.join(' ');
  }

  /** A wildcard stands for one or more words, but never for the name of an action. */
  private fits(pattern: readonly string[], words: readonly string[]): boolean {
    let matched: readonly number[] = [0];
    for (const word of words) {
      const next = matched.flatMap((n) => {
        if (pattern[n] !== WILDCARD) return pattern[n] === word ? n + 1 : [];
        return this.mentionsAction(word) ? [] : [n, n + 1];
      });
      if (next.length === 0) return false;
      matched = [...new Set(next)];
    }
    return matched.includes(pattern.length);
  }
}
