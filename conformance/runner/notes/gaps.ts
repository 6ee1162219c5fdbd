/** The kinds of gaps, and the lines that accept them. docs/results.md has a row for each kind. */
import { TlaError } from '../../checker/index.ts';
import { groupBy, listOf, propertyName, quoted, shellWords } from '../../support/index.ts';

/**
 * Where a gap can be accepted: in the `accept` of a binding, in a comment of a configuration, or
 * with `--accept`. `own` means a setting that excludes the same thing, such as `--ignore`.
 */
type Place = 'binding' | 'config' | 'option' | 'own';

export const GAP_KINDS = {
  // check
  untaken: ['binding', 'config', 'option'],
  vacuous: ['binding', 'own', 'option'],
  mistranslated: ['config', 'option'],
  merged: ['config', 'option'],
  unchecked: ['config', 'own', 'option'],
  unsound: ['option'],
  unconfirmed: ['option'],

  // conform
  unnamed: ['own'],
  guard: ['binding'],
  unmatched: ['binding'],
  declined: ['binding'],
  narrowed: ['binding'],
  unasked: ['binding'],
  skippable: ['binding'],
  unawaited: ['binding'],
  beyond: ['binding'],
  hidden: ['binding'],
  waiting: ['binding'],
  built: ['binding'],

  // replay
  unused: ['option'],

  // validate
  field: ['binding', 'own', 'option'],
  message: ['own'],
  file: ['own'],
  order: ['own', 'option'],

  // The Raft kit and the lab
  broken: ['binding', 'option'],
  impossible: ['own'],
  missing: ['own'],
  undecided: ['binding', 'option'],
  unrepeatable: ['binding', 'option'],

  // review
  uncompared: ['option'],
  unreached: ['option'],
  weakened: ['option'],

  // mutate
  untried: ['option'],
} as const;

export type GapKind = keyof typeof GAP_KINDS;

type KindAt<P extends Place> = {
  [K in GapKind]: P extends (typeof GAP_KINDS)[K][number] ? K : never;
}[GapKind];

/**
 * - `declined`: the code does not take a step that the specification enables.
 * - `narrowed`: it takes the step, but not with each of its results.
 * - `unasked`: an event takes a further step, which has an event of its own.
 */
export type Departure = 'declined' | 'narrowed' | 'unasked';

export function isDeparture(kind: string): kind is Departure {
  return kind === 'declined' || kind === 'narrowed' || kind === 'unasked';
}

/** The condition of a name in a list. */
export const ALWAYS = 'TRUE';

/** A departure may have a TLA+ condition for each action, as in `{ Book: 'g \\in banned' }`. */
type Names<K> =
  | readonly string[]
  | (K extends Departure ? Readonly<Record<string, string>> : never);

/** The gaps that a binding accepts, such as `{ untaken: ['Cancel'] }`. */
export type Accepted = { readonly [K in KindAt<'binding'>]?: Names<K> };

export type AcceptedNames = { readonly [K in GapKind]?: Names<K> };

/** Where the user accepts a gap, and what is accepted there already. */
export type Acceptance = {
  /** Completes "add this to", as in `binding.ts` or `the command`. */
  readonly where: string;
} & (
  | {
      readonly syntax: 'binding' | 'json' | 'config' | 'option';
      readonly accepted: AcceptedNames | undefined;
    }
  | {
      /** Options are joined on one line, and the entries of a new table get their braces. */
      readonly syntax: 'own line' | 'own option' | 'new steps';
      readonly line: string;
      readonly isPresent: boolean;
    }
);

/** What Lockstep would write into the `steps` of a pure binding for one kind of event. */
export interface ProposedEntry {
  readonly role: string | undefined;
  /** The form that `steps` has now. */
  readonly steps: 'none' | 'table' | 'function';
  readonly lines: readonly string[];
}

/** @param binding names the binding, as in `the binding Lock in binding.ts` */
export function entryIn(binding: string, { role, steps, lines }: ProposedEntry): Acceptance {
  const owner = role === undefined ? binding : `the role ${role} of ${binding}`;
  const where = {
    none: owner,
    table: `\`steps\` of ${owner}, in place of any entry of the same name`,
    function: `${owner}, or make its function \`steps\` say the same`,
  }[steps];
  const syntax = steps === 'table' ? 'own line' : 'new steps';
  return { syntax, where, line: lines.join('\n'), isPresent: false };
}

interface Listed {
  readonly of: GapKind;
  readonly name: string;
  readonly condition: string;
}

export function listedAcceptances(accepted: AcceptedNames = {}): readonly Listed[] {
  return Object.entries(accepted).flatMap(([of, names]) => {
    const conditions: readonly (readonly [string, string])[] = Array.isArray(names)
      ? names.map((name) => [name, ALWAYS])
      : Object.entries(names);
    return isGapKind(of) ? conditions.map(([name, condition]) => ({ of, name, condition })) : [];
  });
}

/** The place of a gap that an acceptance of its name does not cover. */
export function withoutName(acceptance: Acceptance, kind: GapKind, name: string): Acceptance {
  if ('line' in acceptance) return acceptance;
  const others = listedAcceptances(acceptance.accepted)
    .filter((one) => one.of === kind && one.name !== name)
    .map((one) => [one.name, one.condition]);
  return {
    ...acceptance,
    accepted: { ...acceptance.accepted, [kind]: Object.fromEntries(others) },
  };
}

export function isGapKind(word: string): word is GapKind {
  return Object.hasOwn(GAP_KINDS, word);
}

export function isAccepted(acceptance: Acceptance, kind: GapKind, name: string): boolean {
  return 'line' in acceptance
    ? acceptance.isPresent
    : listedAcceptances(acceptance.accepted).some((one) => one.of === kind && one.name === name);
}

interface Open {
  readonly of: GapKind;
  readonly name: string;
  readonly acceptance: Acceptance;
}

interface Remedy {
  readonly where: string;
  readonly lines: readonly string[];
  readonly condition: string;
}

/** Completes "if", before the lines for a gap. Proposed entries follow from what the code did. */
export function conditionFor(kind: string): string {
  if (isDeparture(kind)) return `that is intended under a TLA+ condition, which replaces ${ALWAYS}`;
  return kind === 'unnamed' ? 'these guesses are what the events should do' : 'that is intended';
}

/** The lines that accept some gaps, for each place. */
export function acceptingLines(gaps: readonly Open[]): readonly Remedy[] {
  const places = groupBy(gaps, ({ acceptance }) => `${acceptance.syntax} ${acceptance.where}`);
  return [...places.values()].map((own) => ({
    where: own[0].acceptance.where,
    lines: linesAt(own[0].acceptance, own),
    condition: conditionFor(own[0].of),
  }));
}

function linesAt(place: Acceptance, gaps: readonly Open[]): readonly string[] {
  if ('line' in place) {
    const lines = new Set(gaps.flatMap(({ acceptance: a }) => ('line' in a ? a.line : [])));
    if (place.syntax === 'own option') return [[...lines].join(' ')];

    const all = [...lines].flatMap((line) => line.split('\n'));
    return place.syntax === 'own line'
      ? all
      : ['steps: {', ...all.map((line) => `  ${line}`), '},'];
  }

  // An object can have only one `accept`, so the line must be able to replace the present one.
  const isObject = place.syntax === 'binding' || place.syntax === 'json';
  const present = isObject ? listedAcceptances(place.accepted) : [];
  const kinds = [...groupBy([...present, ...gaps], ({ of }) => of)].map(
    ([kind, own]) => [kind, [...new Set(own.map(({ name }) => name))]] as const,
  );
  const conditionOf = (kind: GapKind, name: string): string =>
    present.find((one) => one.of === kind && one.name === name)?.condition ?? ALWAYS;
  const fields = (key: typeof quoted, value: typeof quoted): string =>
    kinds
      .map(([kind, names]) => {
        if (!isDeparture(kind)) return `${key(kind)}: [${names.map(value).join(', ')}]`;
        const entries = names.map((name) => `${key(name)}: ${value(conditionOf(kind, name))}`);
        return `${key(kind)}: { ${entries.join(', ')} }`;
      })
      .join(', ');
  const inJson = (text: string): string => JSON.stringify(text);

  switch (place.syntax) {
    case 'binding':
      return [`accept: { ${fields(propertyName, quoted)} },`];
    case 'json':
      return [`"accept": { ${fields(inJson, inJson)} },`];
    case 'config':
      return kinds.map(([kind, names]) => `\\* accept ${kind}: ${names.join(', ')}`);
    case 'option':
      return [
        shellWords(
          kinds.flatMap(([kind, names]) =>
            names.flatMap((name) => ['--accept', `${kind}=${name}`]),
          ),
        ),
      ];
  }
}

/**
 * Checks the form of what a user has written as `accept`. Only a run can check the names.
 * @param subject names the setting in an error, as in "`accept` of the binding pool"
 * @throws TlaError
 */
export function checkedAcceptances(
  given: unknown,
  place: Exclude<Place, 'own'>,
  subject: string,
): AcceptedNames {
  const refuse = (problem: string): TlaError =>
    new TlaError(place === 'option' ? 'usage' : 'config', `${subject} ${problem}`);
  const kinds = Object.entries(GAP_KINDS).flatMap(([kind, places]: [string, readonly Place[]]) =>
    places.includes(place) ? kind : [],
  );
  if (given === undefined) return {};
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw refuse(`must list names for each kind of gap, as in { ${kinds[0]}: ['Name'] }`);

  for (const [kind, names] of Object.entries(given)) {
    if (!kinds.includes(kind))
      throw refuse(`has the unknown kind of gap ${kind}. The kinds are ${listOf(kinds)}`);
    if (isDeparture(kind) && typeof names === 'object' && names !== null) {
      if (Object.values(names).every((text) => typeof text === 'string' && text.trim() !== ''))
        continue;
      throw refuse(`needs a TLA+ condition as a string for each action in ${kind}`);
    }
    if (!Array.isArray(names) || names.some((name) => typeof name !== 'string'))
      throw refuse(`needs a list of names for ${kind}, because each gap is accepted by its name`);
  }
  return given;
}
