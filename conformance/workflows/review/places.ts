/**
 * Locates a change. It pairs each changed function with the specification's definition of the same
 * name, and finds the part of the paper that both cite.
 */

import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { kept } from '../../../src/core/index.ts';
import {
  type CfgValue,
  type Config,
  codeOf,
  type Expr,
  forEachChild,
  type OpSym,
  parseConfig,
  type ResolvedModule,
} from '../../checker/index.ts';
import { definitionPlace } from '../../explorer/index.ts';
import type { Changed } from '../../mutation/index-node.ts';
import { type AnyBinding, calledDefinitions, titleOf } from '../../runner/index.ts';
import { findSpec, loadSharedModule } from '../../runner/index-node.ts';
import { groupBy } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import type { Declaration } from './declarations.ts';
import { diffOf, excerptOf } from './excerpts.ts';
import type { ModelReview } from './job.ts';

/** The function or the definition in a counterpart. */
export interface Side {
  /** The path from the root of the repository. For a removed declaration, it is the old path. */
  readonly file: string;
  readonly line: number;
  readonly change: 'changed' | 'added' | 'removed' | 'unchanged';
  /** The source, in which `-` marks a removed line and `+` an added line. */
  readonly lines: readonly string[];
}

/** A definition of the specification, and the function that implements it. */
export interface Counterpart {
  readonly name: string;
  readonly code: Side | undefined;
  readonly specification: Side | undefined;
  /** For a helper without a definition, the definitions whose code calls it. */
  readonly usedBy: readonly string[];
  /** The lines of the definition, without comments. */
  readonly definition: readonly string[];
  /** The sentence in the specification's comment that cites a section or figure of the paper. */
  readonly source: string | undefined;
  /** The rules in the specification's README that link to the changed lines. */
  readonly rules: readonly string[];
}

/** A declaration or definition in one version. `meaning` is its normalised text, for comparison. */
type Piece = Pick<Declaration, 'name' | 'file' | 'line' | 'meaning' | 'comment' | 'text'>;

/** A name may be defined in several files. The main definition comes first. */
type Pieces = ReadonlyMap<string, readonly Piece[]>;

type Versions = readonly [before: Pieces, after: Pieces];

/** The definitions of a specification. */
export interface Definitions {
  readonly pieces: Pieces;
  /** The names of the definitions that affect the steps. */
  readonly steps: ReadonlySet<string>;
  /**
   * The constants that the steps depend on. Constants that only occur in constraints are left out.
   */
  readonly constants: ReadonlySet<string>;
}

/**
 * Reads the definitions of a specification. The result is empty if it cannot be loaded.
 * @param path the configuration
 * @param folder the path of `home` within the repository
 */
export function definitionsOf(
  home: string,
  spec: string,
  path: string,
  folder: string,
): Definitions {
  let module: ResolvedModule;
  let config: Config;
  try {
    const files = findSpec(home, spec, { config: path });
    module = loadSharedModule(files.spec, files.read);
    config = parseConfig(files.config);
  } catch {
    return { pieces: new Map(), steps: new Set(), constants: new Set() };
  }
  const {
    specification,
    init,
    next,
    constraints,
    actionConstraints,
    replacements,
    invariants,
    properties,
  } = config;
  const namesOf = (parts: readonly Config['init'][]): readonly string[] =>
    parts.flatMap((one) => one?.name ?? []);
  const named = namesOf([specification, init, next, ...constraints, ...actionConstraints]);
  const steps = neededBy(module, [...named, ...replacements.map(({ by }) => by)]);
  const others = neededBy(module, namesOf([...invariants, ...properties]));
  const all = [...new Set([...[...steps].toReversed(), ...module.definitions, ...others])].filter(
    isWritten,
  );
  // A LET definition is shown as a part of the definition around it.
  const outer = all
    .filter((inner) => !all.some((one) => encloses(one, inner)))
    .map((one) => pieceOf(one, folder));
  const behaviour = neededBy(module, namesOf([specification, init, next]));
  return {
    constants: constantNames(behaviour),
    pieces: groupBy(outer, ({ name }) => name),
    steps: new Set([...steps].filter(isWritten).map(({ name }) => name)),
  };
}

function constantNames(definitions: Iterable<OpSym>): ReadonlySet<string> {
  const found = new Set<string>();
  const visit = (x: Expr): void => {
    if (x.k === 'ref' && x.sym.k === 'const') found.add(x.sym.name);
    forEachChild(x, visit);
  };
  for (const { body } of definitions) if (body !== undefined) visit(body);
  return found;
}

/** The definitions with these names, and all definitions that they use. */
function neededBy(module: ResolvedModule, names: readonly string[]): ReadonlySet<OpSym> {
  const roots = names.map((name) => module.lookup(name)).filter((sym) => sym?.k === 'op');
  return calledDefinitions(roots.map((op) => ({ k: 'call', op, args: [], loc: op.loc })));
}

/** Whether an operator is defined in TLA+, and not built into the engine. */
function isWritten({ body, native }: OpSym): boolean {
  return body !== undefined && native === undefined;
}

function encloses({ loc, body }: OpSym, { loc: inner }: OpSym): boolean {
  const isAfter = inner.line > loc.line || (inner.line === loc.line && inner.col > loc.col);
  return loc.source === inner.source && isAfter && inner.line <= (body?.loc.endLine ?? 0);
}

function pieceOf({ name, loc, body }: OpSym, folder: string): Piece {
  const { path, line, endLine } = definitionPlace({ loc, body });
  const lines = loc.source.text.split('\n').slice(line - 1, endLine);
  const comment = lines.flatMap((one) => /^\s*\\\*\s?(.*)/.exec(one)?.[1] ?? []);
  const code = codeOf({ ...loc, endLine, endCol: Number.POSITIVE_INFINITY });
  const text = excerptOf(`${' '.repeat(loc.col - 1)}${code}`.split('\n'));
  // Indentation counts, because it decides how conjuncts and disjuncts nest.
  return {
    name,
    file: posix.join(folder, path),
    line: loc.line,
    meaning: text.join('\n'),
    comment: comment.join(' '),
    text,
  };
}

/** Where a binding says that the code of an action is. The file is empty without a `source`. */
export type Locate = (
  action: string,
) => { readonly file: string; readonly name: string } | undefined;

const shortName = (name: string): string => name.slice(name.indexOf('.') + 1);

/**
 * Finds the functions with a name in any spelling: `TryAcquire` also finds `Lock.tryAcquire` and
 * `try_acquire`.
 */
function findByAnySpelling<T extends Pick<Piece, 'name'>>(
  all: readonly T[],
  wanted: string,
): readonly T[] {
  const letters = (name: string): string => name.replace(/[#_.:]/g, '').toLowerCase();
  const asked = letters(wanted);
  return all.filter(({ name }) => letters(name) === asked || letters(shortName(name)) === asked);
}

/** A method wins over a class with the same name, because it comes later. */
function located<T extends Pick<Piece, 'name' | 'file'>>(
  all: readonly T[],
  source: ReturnType<Locate>,
): T | undefined {
  return (
    source &&
    findByAnySpelling(
      all.filter(({ file }) => file === source.file),
      source.name,
    ).at(-1)
  );
}

/**
 * The code of a version, by name. A class is split into its members. A function that implements
 * exactly one definition gets that definition's name.
 * @param functions the functions that the compiler has not read
 * @param defined the names of the specification's definitions
 */
export function piecesOf(
  declarations: readonly Declaration[],
  functions: readonly Declaration[],
  defined: ReadonlySet<string>,
  locate: Locate,
): Pieces {
  const all = [...declarations.flatMap((one) => one.members ?? one), ...functions];
  const members = [...declarations.flatMap((one) => one.members?.slice(1) ?? []), ...functions];
  const topLevel = declarations.filter((one) => one.members === undefined);
  const implementation = (name: string): Declaration | undefined => {
    const source = locate(name);
    const methods = findByAnySpelling(members, name);
    const isAnywhere = methods.length === 0 && source?.file === '';
    const [only, ...others] = isAnywhere ? findByAnySpelling(topLevel, name) : methods;
    return located(all, source) ?? (others.length === 0 ? only : undefined);
  };
  const implemented = groupBy([...defined], implementation);
  const nameOf = (one: Declaration): string => {
    const [only = one.name, ...others] = implemented.get(one) ?? [];
    return others.length === 0 ? only : one.name;
  };
  const plain = (comment: string): string =>
    comment.replace(/^\/\*\*?|\*\/$/g, '').replace(/\n\s*\* ?/g, ' ');
  return new Map(
    [...groupBy(all, nameOf)].map(([name, own]) => [
      name,
      own.map((one) => ({ ...one, comment: plain(one.comment) })),
    ]),
  );
}

/** The code and the specification of one binding, in both versions. */
export interface Pairing {
  readonly code: Versions;
  readonly specification: Versions;
  readonly locate: Locate;
  readonly usersOf: (name: string) => readonly string[];
  readonly isChanged: Changed;
  readonly root: string;
}

/** Pairs each changed function or definition with its namesake on the other side. */
export function counterparts(pairing: Pairing): readonly Counterpart[] {
  const names = new Set(
    [...pairing.code, ...pairing.specification].flatMap((pieces) => [...pieces.keys()]),
  );
  const isEdited = (name: string): boolean =>
    [pairing.code, pairing.specification].some((side) => sidesOf(name, side).some(hasChanged));
  return [...names].filter(isEdited).flatMap((name) => paired(pairing, name, name));
}

/**
 * An action's rule and code, even if they are unchanged, followed by the changed helpers that they
 * use.
 * @param event the type of the event that takes the action
 */
export function counterpartsFor(
  pairing: Pairing,
  action: string,
  event?: string,
): readonly Counterpart[] {
  const { code, specification, locate } = pairing;
  const source = located([...code[1].values()].flat(), locate(action));
  const [named = reducerOf(event, action, code) ?? action] =
    [...code[1]].find(([, pieces]) => source !== undefined && pieces.includes(source)) ?? [];
  // A binding of events names one function for all actions, which calls the action's own function.
  const own = code[1].has(action) && mentionedBy(named, code[1]).has(action) ? action : named;
  const used = new Set([...mentionedBy(action, specification[1]), ...mentionedBy(own, code[1])]);
  const isHelper = ({ name, usedBy }: Counterpart): boolean =>
    name !== action && name !== own && (used.has(name) || usedBy.includes(action));
  return [...paired(pairing, action, own), ...counterparts(pairing).filter(isHelper)];
}

/** For an action without a function of its own, the only edited function that names its event. */
function reducerOf(event: string | undefined, action: string, code: Versions): string | undefined {
  if (event === undefined || code[1].has(action)) return undefined;
  const namesEvent = (line: string): boolean => line.split(/['"`]/).includes(event);
  const [only, ...others] = [...code[1].keys()].filter((name) =>
    sidesOf(name, code).some((side) => hasChanged(side) && side.lines.some(namesEvent)),
  );
  return others.length === 0 ? only : undefined;
}

/**
 * The definitions among `steps` whose rule or code has changed, or uses something that has. This is
 * a guess, to decide what to compare first.
 */
export function touchedSteps(pairing: Pairing, steps: ReadonlySet<string>): readonly string[] {
  const edited = counterparts(pairing);
  const names = new Set(edited.map(({ name }) => name));
  const users = new Set(edited.flatMap(({ usedBy }) => usedBy));
  const usesEdited = (name: string): boolean =>
    [pairing.code[1], pairing.specification[1]].some((pieces) =>
      [...mentionedBy(name, pieces)].some((used) => names.has(used)),
    );
  return [...steps].filter((name) => users.has(name) || usesEdited(name));
}

/**
 * A name and all names that its text mentions, transitively. Words are enough to choose what to
 * show, and work in every language.
 */
function mentionedBy(name: string, pieces: Pieces): ReadonlySet<string> {
  const direct = directMentions(pieces);
  const found = new Set([name]);
  for (const next of found) for (const key of direct.get(next) ?? []) found.add(key);
  return found;
}

const directMentions = kept((pieces: Pieces): ReadonlyMap<string, readonly string[]> => {
  const byWord = groupBy(pieces.keys(), (key) => shortName(pieces.get(key)?.[0]?.name ?? key));
  const namesIn = ({ meaning }: Piece): readonly string[] =>
    [...new Set(meaning.match(/[\w$#]+/g))].flatMap((word) => byWord.get(word) ?? []);
  return new Map([...pieces].map(([name, own]) => [name, own.flatMap(namesIn)]));
});

/**
 * Pairs a definition with a function. There are several pairs if the name changed in several files.
 */
function paired(
  { code, specification, usersOf, isChanged, root }: Pairing,
  name: string,
  functionName: string,
): readonly Counterpart[] {
  const functions = sidesOf(functionName, code);
  const definitions = sidesOf(name, specification);
  const main = (key: string, [before, after]: Versions): Piece | undefined =>
    (after.get(key) ?? before.get(key))?.[0];
  const definition = main(name, specification);
  return Array.from({ length: Math.max(functions.length, definitions.length) }, (_, i) => ({
    name,
    code: functions[i] ?? functions[0],
    specification: definitions[i] ?? definitions[0],
    usedBy: definition === undefined ? usersOf(name) : [],
    definition: definition?.text ?? [],
    source: sourceOf(definition?.comment, main(functionName, code)?.comment),
    rules: definition === undefined ? [] : rulesOf(root, definition.file, name, isChanged),
  }));
}

const hasChanged = ({ change }: Side): boolean => change !== 'unchanged';

/** The changed definitions of a name, or else its main definition. */
function sidesOf(name: string, [before, after]: Versions): readonly Side[] {
  const old = before.get(name) ?? [];
  const now = after.get(name) ?? [];
  const isAmong = (all: readonly Piece[], { meaning }: Piece): boolean =>
    all.some((one) => one.meaning === meaning);
  const gone = old.filter((one) => !isAmong(now, one));
  const fresh = now.filter((one) => !isAmong(old, one));
  const side = (
    { file, line }: Piece,
    change: Side['change'],
    was: Piece | undefined,
    is: Piece | undefined,
  ): Side => ({
    file,
    line,
    change,
    lines: diffOf(was?.text ?? [], is?.text ?? []),
  });
  if (gone.length + fresh.length === 0)
    return now.slice(0, 1).map((is) => side(is, 'unchanged', is, is));
  return [
    ...fresh.map((is, i) => side(is, i < gone.length ? 'changed' : 'added', gone[i], is)),
    ...gone.slice(fresh.length).map((was) => side(was, 'removed', was, undefined)),
  ];
}

/** Matches a citation such as "Figure 2" or "section 5.4". */
const CITED =
  /\b(?:figure|fig\.|section|thesis|chapter|algorithm|theorem|lemma|rule|§)\s*\d+(?:\.\d+)*/gi;

/**
 * The first sentence of the specification's comment that shares a citation with the code's comment.
 */
function sourceOf(specification = '', code = ''): string | undefined {
  const cited = new Set((code.match(CITED) ?? []).map((one) => one.toLowerCase()));
  return specification
    .split(/(?<=[.:])\s+(?=[A-Z(])/)
    .map((sentence) => sentence.trim())
    .find((sentence) => sentence.match(CITED)?.some((one) => cited.has(one.toLowerCase())));
}

/** Matches the links to source lines in a README: `Definition` [`quoted code`](file#L12). */
const LINK = /`(\w+)` \[`[^`]+`\]\(([^()#\s]+)#L(\d+)\)/g;

/**
 * Finds the table rows in a specification's README that link to changed lines, and returns their
 * first cells.
 */
function rulesOf(root: string, spec: string, name: string, isChanged: Changed): readonly string[] {
  const folder = dirname(spec);
  const readme = join(root, folder, 'README.md');
  if (!existsSync(readme)) return [];
  const rows = readTextFile(readme)
    .split('\n')
    .filter((line) => line.startsWith('| ') && line.includes(`\`${name}\` [`));
  return rows.flatMap((row) => {
    const links = [...row.matchAll(LINK)];
    const isMeant = links.some(
      ([, definition, file = '', line]) =>
        definition === name && isChanged(posix.join(folder, file), Number(line), Number(line)),
    );
    return isMeant ? [row.slice(2, row.indexOf(' |', 2)).replace(/\*\*/g, '')] : [];
  });
}

/**
 * A feature that the change touches, and the features that no model combines with it. A feature is
 * a constant that only some models switch on.
 */
export interface UntestedPairs {
  readonly binding: string;
  readonly feature: string;
  /** The changed definition that mentions the feature, or the changed action that needs it. */
  readonly by: string;
  readonly never: readonly string[];
}

/** `FALSE`, `{}` and `0` switch something off. */
function isOff(value: CfgValue): boolean {
  return (
    (value.k === 'bool' && !value.value) ||
    (value.k === 'set' && value.items.length === 0) ||
    (value.k === 'num' && value.value === 0n)
  );
}

/**
 * Finds the touched features that are never combined with some other feature.
 * @param asked the constants that the steps depend on
 */
export function apartOf(
  binding: AnyBinding,
  asked: ReadonlySet<string>,
  home: string,
  reviewed: readonly ModelReview[],
  counterparts: readonly Counterpart[],
): readonly UntestedPairs[] {
  const title = titleOf(binding);
  if (binding.relation === 'refines' || !reviewed.some((model) => model.binding === title))
    return [];
  /** The constants that each model switches on, by the model's full name. */
  const on = new Map<string, ReadonlySet<string>>();
  const off = new Set<string>();
  for (const { name, config } of binding.models.filter(({ size }) => size === 'default')) {
    const { assignments } = parseConfig(
      findSpec(home, binding.spec, { config: join(dirname(binding.spec), config) }).config,
    );
    on.set(
      `${title}/${name}`,
      new Set(assignments.flatMap((a) => (isOff(a.value) ? [] : [a.name]))),
    );
    for (const a of assignments) if (isOff(a.value)) off.add(a.name);
  }
  const features = [...off].filter(
    (name) => asked.has(name) && [...on.values()].some((one) => one.has(name)),
  );
  const areTogether = (a: string, b: string): boolean =>
    [...on.values()].some((one) => one.has(a) && one.has(b));
  return features.flatMap((feature): readonly UntestedPairs[] => {
    const mentions = (line: string): boolean => new RegExp(`\\b${feature}\\b`).test(line);
    const takes = (action: string, hasIt: boolean): boolean =>
      reviewed.some(
        ({ name, taken }) => taken.includes(action) && on.get(name)?.has(feature) === hasIt,
      );
    const by = counterparts.find(
      ({ name, definition }) =>
        definition.some(mentions) || (takes(name, true) && !takes(name, false)),
    )?.name;
    const never = features.filter((other) => other !== feature && !areTogether(feature, other));
    return by === undefined || never.length === 0 ? [] : [{ binding: title, feature, by, never }];
  });
}
