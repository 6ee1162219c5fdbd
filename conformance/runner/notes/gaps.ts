/** The kinds of gaps, and the lines that accept them. docs/results.md has a row for each kind. */
import { TlaError } from '../../checker/index.ts';
import { groupBy, listOf, quoted, shellWords } from '../../support/index.ts';

/**
 * Where a gap can be accepted: in the `accept` of a binding, in a comment of a configuration, or
 * with `--accept`. `own` means a setting that excludes the same thing, such as `--ignore`.
 */
type Place = 'binding' | 'config' | 'option' | 'own';

export const GAP_KINDS = {
  // check
  untaken: ['binding', 'config', 'option'],
  vacuous: ['own', 'option'],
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

/** The gaps that a binding accepts, such as `{ untaken: ['Cancel'] }`. */
export type Accepted = { readonly [K in KindAt<'binding'>]?: readonly string[] };

export type AcceptedNames = { readonly [K in GapKind]?: readonly string[] };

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

export function isAccepted(acceptance: Acceptance, kind: GapKind, name: string): boolean {
  return 'line' in acceptance
    ? acceptance.isPresent
    : acceptance.accepted?.[kind]?.includes(name) === true;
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
  const present = Object.entries((isObject && place.accepted) || {}).flatMap(([of, names]) =>
    names.map((name) => ({ of, name })),
  );
  const kinds = [...groupBy([...present, ...gaps], ({ of }) => of)].map(
    ([kind, own]) => [kind, [...new Set(own.map(({ name }) => name))]] as const,
  );
  const fields = (key: typeof quoted, value: typeof quoted): string =>
    kinds.map(([kind, names]) => `${key(kind)}: [${names.map(value).join(', ')}]`).join(', ');
  const inJson = (text: string): string => JSON.stringify(text);

  switch (place.syntax) {
    case 'binding':
      return [`accept: { ${fields(String, quoted)} },`];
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
 * Checks what a user has written as `accept`. A wrong name needs no error, because its gap stays.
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
    if (!Array.isArray(names) || names.some((name) => typeof name !== 'string'))
      throw refuse(`needs a list of names for ${kind}, because each gap is accepted by its name`);
  }
  return given;
}
