import { createHash, timingSafeEqual } from 'node:crypto';
import { OptionError } from '../../server/contract/options.ts';
import { matcher } from '../parsing/pattern.ts';
import { CATEGORIES, categoriesOf } from './categories.ts';

/**
 * Client authentication and permissions, read from a Redis ACL file (`aclfile`). Only the rules
 * that apply to this store are supported.
 */

/** A user's permissions as plain data. */
export interface Rights {
  readonly patterns: readonly string[];
  /** The last rule that matches a command decides. */
  readonly commands: readonly { readonly isAllowed: boolean; readonly of: string }[];
}

export interface User {
  readonly name: string;
  /** Another thread can rebuild the user from these. */
  readonly rights: Rights;
  /**
   * @param command in lower case
   * @param argument its first argument, which may name a subcommand
   */
  mayRun(command: string, argument?: string): boolean;
  mayUse(key: string): boolean;
  /** Whether the user may run every command on every key, as operators must. */
  readonly isFree: boolean;
}

export interface Access {
  /** The user of an unauthenticated connection. It is `undefined` if authentication is required. */
  readonly guest: User | undefined;
  /**
   * Authenticates a user. Returns `undefined` if the user is unknown or disabled, or the password
   * (as latin1 bytes) is wrong.
   */
  enter(name: string, password: string): User | undefined;
}

/** A user whose rules are being parsed. */
interface Draft extends Rights {
  readonly isOn: boolean;
  readonly needsPassword: boolean;
  /** SHA-256 hashes. */
  readonly passwords: readonly Buffer[];
}

const NEW: Draft = { isOn: false, needsPassword: true, passwords: [], patterns: [], commands: [] };

/** The effect of each single-word rule. */
const WORDS: ReadonlyMap<string, Partial<Draft>> = new Map<string, Partial<Draft>>([
  ['on', { isOn: true }],
  ['off', { isOn: false }],
  ['nopass', { needsPassword: false, passwords: [] }],
  ['resetpass', { needsPassword: true, passwords: [] }],
  ['allkeys', { patterns: ['*'] }],
  ['resetkeys', { patterns: [] }],
  ['allcommands', { commands: [{ isAllowed: true, of: '@all' }] }],
  ['nocommands', { commands: [] }],
  ['reset', NEW],
  // These change nothing, because a server has one database, and no channels, selectors or RESTORE
  // payloads.
  ...[
    'allchannels',
    'resetchannels',
    'alldbs',
    'clearselectors',
    'sanitize-payload',
    'skip-sanitize-payload',
  ].map((word) => [word, {}] as const),
]);

const RULES =
  'rules are on, off, nopass, >PASSWORD, #SHA256, ~PATTERN, allkeys, and + or - before a category, a command or COMMAND|SUBCOMMAND';

/** Rules of Redis and Valkey that a server cannot enforce. */
const UNSUPPORTED: readonly (readonly [rule: RegExp, what: string])[] = [
  [/^%[rw]~/i, 'keys that may only be read or only be written'],
  [/^\(/, 'selectors'],
  [/^(resetdbs$|db=)/i, 'permissions for databases'],
];

function whyRefused(rule: string): string {
  if (/^[<!]/.test(rule))
    return `a rule with ${rule.charAt(0)} removes a password that the user does not have`;
  const [, what] = UNSUPPORTED.find(([pattern]) => pattern.test(rule)) ?? [];
  return `${JSON.stringify(rule)} ${what === undefined ? `is not a rule; ${RULES}` : `cannot be enforced: lockstep does not support ${what}`}`;
}

/** The hash of the password that a rule adds (`>`, `#`) or removes (`<`, `!`). */
function passwordIn(rule: string): Buffer | undefined {
  if (/^[<>]/.test(rule)) return hashOf(Buffer.from(rule.slice(1)));
  return /^[#!][\da-f]{64}$/i.test(rule) ? Buffer.from(rule.slice(1), 'hex') : undefined;
}

/** Applies a rule. Returns `undefined` if it is invalid. */
function ruled(draft: Draft, rule: string): Draft | undefined {
  const word = WORDS.get(rule.toLowerCase());
  if (word !== undefined) return { ...draft, ...word };
  const sign = rule.charAt(0);
  const of = rule.slice(1).toLowerCase();
  const hash = passwordIn(rule);
  if (hash !== undefined) {
    const others = draft.passwords.filter((known) => !known.equals(hash));
    if (sign === '>' || sign === '#')
      return { ...draft, needsPassword: true, passwords: [...others, hash] };
    return others.length < draft.passwords.length ? { ...draft, passwords: others } : undefined;
  }
  const [, pattern] = /^(?:%rw|%wr)?~(.*)$/is.exec(rule) ?? [];
  if (pattern !== undefined)
    return { ...draft, patterns: [...draft.patterns, Buffer.from(pattern).toString('latin1')] };
  if (sign === '&') return draft;
  const isKnown = of === '@all' || CATEGORIES.includes(of) || /^[a-z][\w.-]*(\|[!-{]+)?$/.test(of);
  if ((sign !== '+' && sign !== '-') || !isKnown) return undefined;
  return { ...draft, commands: [...draft.commands, { isAllowed: sign === '+', of }] };
}

function hashOf(password: Buffer): Buffer {
  return createHash('sha256').update(password).digest();
}

export function userOf(name: string, { patterns, commands }: Rights): User {
  const matches = patterns.map(matcher);
  const mayRun = (command: string, argument = ''): boolean => {
    const full = `${command}|${argument.toLowerCase()}`;
    const names = ['@all', command, full, ...(categoriesOf(full) ?? categoriesOf(command) ?? [])];
    // Redis has no CAS command, so a rule that forbids SET also forbids CAS.
    const isAbout = ({ of, isAllowed }: Rights['commands'][number]): boolean =>
      names.includes(of) || (command === 'cas' && of === 'set' && !isAllowed);
    return commands.findLast(isAbout)?.isAllowed === true;
  };
  const last = commands.findLastIndex(({ of }) => of === '@all');
  const isFree =
    patterns.includes('*') && last >= 0 && commands.slice(last).every(({ isAllowed }) => isAllowed);
  return {
    name,
    rights: { patterns, commands },
    mayRun,
    mayUse: (key) => matches.some((test) => test(key)),
    isFree,
  };
}

/**
 * Parses an ACL file, whose lines have the form `user NAME RULE...`.
 * @throws OptionError if a line is invalid
 */
export function accessOf(text: string): Access {
  const drafts = new Map<string, Draft>();
  for (const [n, line] of text
    .replace(/^\uFEFF/, '')
    .split(/\r\n|\r|\n/)
    .entries()) {
    const [first = '', named, ...rules] = line.trim().split(/\s+/);
    const name = named && Buffer.from(named).toString('latin1');
    if (first === '' || first.startsWith('#')) continue;
    const wrong = (why: string): OptionError =>
      new OptionError(`line ${n + 1} of the users: ${why}`);
    if (first.toLowerCase() !== 'user' || name === undefined)
      throw wrong('it must begin with "user NAME"');
    if (drafts.has(name)) throw wrong(`${name} already has a line`);
    const draft = rules.reduce((before, rule) => {
      const after = ruled(before, rule);
      if (after === undefined) throw wrong(whyRefused(rule));
      return after;
    }, NEW);
    drafts.set(name, draft);
  }
  const users = new Map(
    [...drafts]
      .filter(([, { isOn }]) => isOn)
      .map(([name, draft]) => [name, { draft, user: userOf(name, draft) }]),
  );
  if (users.size === 0)
    throw new OptionError(
      'no user may connect: the users need a line such as "user default on >PASSWORD ~* +@all"',
    );
  const guest = users.get('default');
  return {
    guest: guest?.draft.needsPassword === false ? guest.user : undefined,
    enter: (name, password) => {
      const found = users.get(name);
      const given = hashOf(Buffer.from(password, 'latin1'));
      if (found === undefined) return undefined;
      return !found.draft.needsPassword ||
        found.draft.passwords.some((known) => timingSafeEqual(known, given))
        ? found.user
        : undefined;
    },
  };
}

/** Grants all permissions to any client that knows the password. */
export function accessBy(password: string): Access {
  return accessOf(`user default on #${hashOf(Buffer.from(password)).toString('hex')} ~* +@all`);
}
