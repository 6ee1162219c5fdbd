/**
 * Reads the comments in which a configuration states its expected verdict, its module and its
 * libraries, such as `\* expect: violates Agreement`.
 */
import {
  ACCEPT_COMMENT,
  acceptComments,
  acceptedNames,
  commentLines,
  type Loc,
  nearest,
  type Source,
  TlaError,
} from '../../checker/index.ts';
import { type AcceptedNames, isGapKind } from '../notes/gaps.ts';
import type { WrittenAcceptance } from '../notes/stale.ts';
import { type Limits, limitsText, parseLimits } from './limits.ts';

export type Violation = 'safety' | 'liveness' | 'assumption';

/** The verdict that a check should give. A violation may leave its kind or its property open. */
export interface Expectation {
  readonly verdict: 'holds' | 'deadlock' | 'violates';
  readonly kind?: Violation | undefined;
  readonly property?: string | undefined;
}

export const HOLDS: Expectation = { verdict: 'holds' };

/** Why `check FOLDER` leaves a configuration out, unless it is asked to include it. */
export type Mark = 'slow' | 'skip';

/** The contents of an `expect` comment. */
interface Expect {
  readonly expectation: Expectation;
  readonly mark: Mark | undefined;
  readonly limits: Limits;
}

/** A predicted violation. Unlike an expected one, it fails the model if it occurs, too. */
export interface Prediction {
  readonly expectation: Expectation;
  readonly loc: Loc | undefined;
  readonly isProse: boolean;
}

export interface Comments {
  /**
   * Set if there is no `expect` comment, but prose that may be a misspelled one. A model that has
   * lost its bug would otherwise be expected to hold.
   */
  readonly prediction?: Prediction;
  readonly expect?: Expect & { readonly loc: Loc };
  /** A module's name, or its path from the configuration's folder, without `.tla`. */
  readonly module?: { readonly name: string; readonly loc: Loc };
  /** The properties that only a bug would put to the test in this model. */
  readonly vacuous?: readonly { readonly property: string; readonly loc: Loc }[];
}

const EXPECT = /^expect\s*:\s*(.*)$/i;
const VACUOUS = /^expect\s+vacuous\s*:\s*(.*?)[.,]?$/i;
/** Only a single word counts, because a comment such as "Module: the lock service" is prose. */
const MODULE = /^module\s*:\s*([\w./-]+?)(?:\.tla)?\.?$/i;
/** The path must begin with `.` or `..`, because a comment such as "Library: books" is prose. */
const LIBRARY = /^library\s*:\s*(\.\.?(?:\/.*)?)$/i;
const PREDICTION =
  /(?:^|[.;] +)([a-z]+)(?:\s*[:=-]\s*|\s+)(violates? [\w! ]+|deadlock)\s*(?:\(.*\))?\.?$/i;
const VERDICTS: readonly string[] = ['holds', 'violates', 'deadlock', 'skip'];

/** @throws TlaError `config` if a comment is misspelled, or contradicts another one */
export function commentsOf(source: Source): Comments {
  let { expect, module, vacuous, prediction }: Comments = {};
  for (const { text, loc } of commentLines(source)) {
    const value = expectValue(text);
    const [name, properties] = [MODULE, VACUOUS].map((pattern) => pattern.exec(text)?.[1]);
    if (value !== undefined) {
      const found = { ...parseExpect(value, loc), loc };
      if (expect !== undefined && expectText(expect) !== expectText(found))
        throw new TlaError(
          'config',
          `This comment contradicts the expect comment in line ${expect.loc.line}`,
          loc,
        );
      expect = found;
    } else if (name !== undefined) {
      if (module !== undefined && module.name !== name)
        throw new TlaError(
          'config',
          `This comment contradicts the module comment in line ${module.loc.line}`,
          loc,
        );
      module = { name, loc };
    } else if (properties !== undefined) {
      if (properties === '')
        throw new TlaError('config', 'After "expect vacuous:", write the names of properties', loc);
      vacuous = [
        ...(vacuous ?? []),
        ...properties.split(/[\s,]+/).map((property) => ({ property, loc })),
      ];
    } else prediction ??= predictionIn(text, loc);
  }
  return {
    ...(expect === undefined ? prediction && { prediction } : { expect }),
    ...(module && { module }),
    ...(vacuous && { vacuous }),
  };
}

/**
 * The folders of the `library` comments, relative to the configuration. Every command reads them,
 * so a wrong `expect` comment is no error here.
 */
export function libraryComments(
  source: Source,
): readonly { readonly folder: string; readonly loc: Loc }[] {
  return commentLines(source).flatMap(({ text, loc }) => {
    const folder = LIBRARY.exec(text)?.[1];
    return folder === undefined ? [] : [{ folder, loc }];
  });
}

/** The gaps that the comments accept. A wrong `expect` comment is no error here. */
export function acceptedIn(source: Source): AcceptedNames {
  return { ...acceptComments(source), vacuous: vacuousNames(source).map(({ name }) => name) };
}

/** The same gaps, each with its line. */
export function acceptancesWrittenIn(source: Source): readonly WrittenAcceptance[] {
  return [...acceptedNames(source), ...vacuousNames(source)].flatMap(({ of, name, loc }) =>
    isGapKind(of) ? { of, name, file: source.path, line: loc.line } : [],
  );
}

function vacuousNames(source: Source): ReturnType<typeof acceptedNames> {
  return commentLines(source).flatMap(({ text, loc }) => {
    const names = VACUOUS.exec(text)?.[1]?.match(/[^\s,]+/g) ?? [];
    return names.map((name) => ({ of: 'vacuous', name, loc }));
  });
}

/** Everything that an `expect` comment states, in a canonical form. */
export function expectText({ expectation, mark, limits }: Expect): string {
  return mark === 'skip'
    ? mark
    : expectationText(expectation) + limitsText(limits, mark === 'slow');
}

/**
 * Whether the text of a comment is an `expect:`, `expect vacuous:`, `accept KIND:`, `library:` or
 * `module:` comment, and not prose.
 */
export function isDirective(text: string): boolean {
  const trimmed = text.trim();
  return (
    expectValue(trimmed) !== undefined ||
    [MODULE, VACUOUS, ACCEPT_COMMENT, LIBRARY].some((pattern) => pattern.test(trimmed))
  );
}

/** The expectation as it is written after `expect:`. */
export function expectationText({ verdict, kind, property }: Expectation): string {
  if (verdict !== 'violates') return verdict;
  if (kind === undefined) return `violates ${property}`;
  if (kind === 'assumption')
    return `violates ${property === undefined ? 'an assumption' : `assumption ${property.replace('assumption ', '')}`}`;
  return property === undefined
    ? `violates a ${kind} property`
    : `violates ${kind} property ${property}`;
}

/**
 * The expectation that only this result meets. Returns undefined for any other result, such as an
 * error.
 */
export function expectationOf(
  result: string,
  property: string | undefined,
): Expectation | undefined {
  if (result === 'ok') return HOLDS;
  if (result === 'deadlock') return { verdict: 'deadlock' };
  const kind = (['safety', 'liveness', 'assumption'] as const).find((known) => known === result);
  return kind && { verdict: 'violates', kind, property };
}

/** Whether two expectations agree on everything that both state. */
export function agree(a: Expectation, b: Expectation): boolean {
  return (['verdict', 'kind', 'property'] as const).every(
    (key) => a[key] === undefined || b[key] === undefined || a[key] === b[key],
  );
}

const KINDS: Readonly<Record<string, Violation>> = {
  invariant: 'safety',
  safety: 'safety',
  liveness: 'liveness',
  assumption: 'assumption',
  // As in TLC, a false postcondition has the verdict of a false assumption.
  postcondition: 'assumption',
};

const ANY_OF_KIND = /^violates an? (assumption|invariant|safety|liveness)(?: property)?$/i;
const NAMED =
  /^violates (?:(?:the )?(?:(invariant|safety|liveness|assumption|postcondition) )?(?:property )?)([\w!]+)$/i;

function parseExpect(value: string, loc: Loc): Expect {
  if (/^skip\b/i.test(value)) return { expectation: HOLDS, mark: 'skip', limits: {} };
  const words = value.replace(/\s+/g, ' ').replace(/ ?\.$/, '');
  const [, verdict = words, list] =
    /^(.*?) ?\(([^()]*)\)$/.exec(words) ?? /^(.*?) ?, ?(slow)$/i.exec(words) ?? [];
  const expectation = parseVerdict(verdict);
  if (expectation !== undefined) {
    const items = list?.split(',').map((item) => item.trim()) ?? [];
    const others = items.filter((item) => !/^slow$/i.test(item));
    const limits = parseLimits(others, loc);
    if (expectation.verdict === 'deadlock' && (limits.simulate ?? limits.timeLimit) !== undefined)
      throw new TlaError(
        'config',
        'An expected deadlock needs a search, so only slow and states N may follow it',
        loc,
      );
    return { expectation, mark: others.length < items.length ? 'slow' : undefined, limits };
  }
  const [first = ''] = verdict.split(' ');
  const near = nearest(first, VERDICTS);
  const hint = near === undefined || near === first.toLowerCase() ? '' : ` (did you mean ${near}?)`;
  const forms =
    'holds, violates NAME or deadlock, optionally followed by (slow); or skip and a reason';
  throw new TlaError(
    'config',
    `${JSON.stringify(value)} is not an expected verdict${hint}. After expect:, write ${forms}`,
    loc,
  );
}

function parseVerdict(text: string): Expectation | undefined {
  if (/^holds$/i.test(text)) return HOLDS;
  if (/^deadlock$/i.test(text)) return { verdict: 'deadlock' };
  const [, any] = ANY_OF_KIND.exec(text) ?? [];
  if (any !== undefined) return { verdict: 'violates', kind: KINDS[any.toLowerCase()] };
  const [, word = '', name] = NAMED.exec(text) ?? [];
  if (name === undefined) return undefined;
  if (name === 'assumption') return { verdict: 'violates', kind: 'assumption' };
  const kind = KINDS[word.toLowerCase()];
  // The checker calls an assumption without a name `assumption 1`.
  return {
    verdict: 'violates',
    kind,
    property: kind === 'assumption' && /^\d+$/.test(name) ? `assumption ${name}` : name,
  };
}

/** A comment such as "Expect: no errors" is prose, but `expect: voilates Safe` is a mistake. */
function expectValue(text: string): string | undefined {
  const value = EXPECT.exec(text)?.[1];
  if (value === undefined || text.startsWith('expect')) return value;
  const [first = ''] = value.split(/\W/);
  return nearest(first, VERDICTS) === undefined ? undefined : value;
}

/** Prose that ends like an `expect` comment for a violation, such as "Expected: deadlock". */
function predictionIn(text: string, loc: Loc): Prediction | undefined {
  const [, key = '', verdict = ''] = PREDICTION.exec(text) ?? [];
  // A comment inside a comment has been turned off on purpose.
  if (/^[\\(]\*/.test(text) || nearest(key, ['expect', 'expectation']) === undefined)
    return undefined;
  const expectation = parseVerdict(verdict.trim().replace(/^violate /i, 'violates '));
  return expectation && { expectation, loc, isProse: true };
}
