/** Locates a change. It pairs each changed function with the specification's definition of the same name, and finds the part of the paper that both cite. */

import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import {
  type CfgValue,
  type Config,
  forEachChild,
  loadModule,
  type OpSym,
  parseConfig,
  type ResolvedModule,
  type X,
} from '../../checker/index.ts';
import { definitionPlace } from '../../explorer/index.ts';
import type { Changed } from '../../mutation/index-node.ts';
import { type AnyBinding, calledDefinitions, titleOf } from '../../runner/index.ts';
import { findSpec } from '../../runner/index-node.ts';
import { readTextFile } from '../../support/index-node.ts';
import type { Declaration } from './declarations-node.ts';
import type { ModelReview } from './model-node.ts';

/** The function or the definition in a counterpart. */
export interface Side {
  /** The path from the root of the repository. For a removed declaration, it is the old path. */
  readonly file: string;
  readonly line: number;
  readonly change: 'changed' | 'added' | 'removed' | 'unchanged';
}

/** A function and the definition with the same name. At least one of them has changed. */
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
interface Piece {
  readonly file: string;
  readonly line: number;
  readonly meaning: string;
  readonly comment: string;
  readonly text: readonly string[];
}

type Pieces = ReadonlyMap<string, Piece>;

/** The definitions of a specification. */
export interface Definitions {
  readonly pieces: Pieces;
  /** The normalised text of each definition that affects the steps. The key is the module and the name, because names may repeat across modules. */
  readonly steps: ReadonlyMap<string, string>;
  /** The constants that the steps depend on. Constants that only occur in constraints are left out. */
  readonly constants: ReadonlySet<string>;
}

const NOTHING: Definitions = { pieces: new Map(), steps: new Map(), constants: new Set() };

/**
 * Reads the definitions of a specification. The result is empty if it cannot be loaded.
 * @param path the configuration
 * @param folder the path of `home` within the repository
 */
export function definitionsOf(home: string, spec: string, path: string, folder: string): Definitions {
  let module: ResolvedModule;
  let config: Config;
  try {
    const files = findSpec(home, spec, { config: path });
    module = loadModule(files.spec, files.read);
    config = parseConfig(files.config);
  } catch {
    return NOTHING;
  }
  const { specification, init, next, constraints, actionConstraints, replacements, invariants, properties } = config;
  const namesOf = (parts: readonly Config['init'][]): readonly string[] => parts.flatMap((one) => one?.name ?? []);
  const named = namesOf([specification, init, next, ...constraints, ...actionConstraints]);
  const steps = neededBy(module, [...named, ...replacements.map(({ by }) => by)]);
  const others = neededBy(module, namesOf([...invariants, ...properties]));
  const all = [...others, ...module.definitions, ...steps].filter(isWritten);
  const behaviour = neededBy(module, namesOf([specification, init, next]));
  return {
    constants: constantsIn(behaviour),
    // If a name is defined twice, the definition that the steps use wins, because it comes last.
    pieces: new Map(all.map((definition) => [definition.name, pieceOf(definition, folder)])),
    steps: new Map([...steps].filter(isWritten).map((one) => [`${one.module} ${one.name}`, pieceOf(one, folder).meaning])),
  };
}

function constantsIn(definitions: Iterable<OpSym>): ReadonlySet<string> {
  const found = new Set<string>();
  const visit = (x: X): void => {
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

function pieceOf({ loc, body }: OpSym, folder: string): Piece {
  const { path, line, endLine } = definitionPlace({ loc, body });
  const lines = loc.source.text.split('\n').slice(line - 1, endLine);
  const isComment = (text: string): boolean => /^\s*\\\*/.test(text);
  const text = lines.filter((one) => !isComment(one)).map((one) => one.replace(/\s*\\\*.*$/, ''));
  const comment = lines.filter(isComment).map((one) => one.replace(/^\s*\\\*\s?/, ''));
  const meaning = text.join(' ').replace(/\s+/g, ' ').trim();
  return { file: posix.join(folder, path), line: loc.line, meaning, comment: comment.join(' '), text };
}

/**
 * The declarations of a version, by name. Declarations with the same name in several modules are merged. A class is split into its members.
 * @param defined the names of the specification's definitions. The method `Lock.acquire` gets the name `Acquire` if that is one of them.
 */
export function piecesOf(declarations: readonly Declaration[], defined: readonly string[]): Pieces {
  const all = declarations.flatMap((one) => one.members ?? one);
  const members = declarations.flatMap((one) => one.members?.slice(1) ?? []);
  const shortName = ({ name }: Declaration): string => name.slice(name.indexOf('.') + 1).toLowerCase();
  const paired = new Map(
    defined.flatMap((name) => {
      const [only, ...others] = members.filter((member) => shortName(member) === name.toLowerCase());
      return only !== undefined && others.length === 0 ? [[only.name, name] as const] : [];
    }),
  );
  const found = new Map<string, Piece>();
  for (const { comment, ...declaration } of all) {
    const name = paired.get(declaration.name) ?? declaration.name;
    const known = found.get(name);
    const meaning = [declaration.meaning, ...(known === undefined ? [] : [known.meaning])].sort().join('\n');
    const text = comment.replace(/^\/\*\*?|\*\/$/g, '').replace(/\n\s*\* ?/g, ' ');
    found.set(name, { comment: text, text: [], ...declaration, ...known, meaning });
  }
  return found;
}

/** Pairs each changed function or definition with its namesake on the other side. */
export function counterparts(
  code: readonly [before: Pieces, after: Pieces],
  specification: readonly [before: Pieces, after: Pieces],
  usersOf: (name: string) => readonly string[],
  isChanged: Changed,
  root: string,
): readonly Counterpart[] {
  const names = new Set([...code, ...specification].flatMap((pieces) => [...pieces.keys()]));
  return [...names].flatMap((name): readonly Counterpart[] => {
    const [own, said] = [sideOf(name, code), sideOf(name, specification)];
    if ((own?.change ?? 'unchanged') === 'unchanged' && (said?.change ?? 'unchanged') === 'unchanged') return [];
    const [before, after] = specification.map((pieces) => pieces.get(name));
    const definition = after ?? before;
    return [
      {
        name,
        code: own,
        specification: said,
        usedBy: said === undefined ? usersOf(name) : [],
        definition: definition?.text ?? [],
        source: sourceOf(definition?.comment, (code[1].get(name) ?? code[0].get(name))?.comment),
        rules: definition === undefined ? [] : rulesOf(root, definition.file, name, isChanged),
      },
    ];
  });
}

function sideOf(name: string, [before, after]: readonly [Pieces, Pieces]): Side | undefined {
  const [was, is] = [before.get(name), after.get(name)];
  const piece = is ?? was;
  if (piece === undefined) return undefined;
  const change = was === undefined ? 'added' : is === undefined ? 'removed' : was.meaning === is.meaning ? 'unchanged' : 'changed';
  return { file: piece.file, line: piece.line, change };
}

/** Matches a citation such as "Figure 2" or "section 5.4". */
const CITED = /\b(?:figure|fig\.|section|thesis|chapter|algorithm|theorem|lemma|rule|§)\s*\d+(?:\.\d+)*/gi;

/** The first sentence of the specification's comment that shares a citation with the code's comment. */
function sourceOf(specification = '', code = ''): string | undefined {
  const cited = new Set((code.match(CITED) ?? []).map((one) => one.toLowerCase()));
  return specification
    .split(/(?<=[.:])\s+(?=[A-Z(])/)
    .map((sentence) => sentence.trim())
    .find((sentence) => sentence.match(CITED)?.some((one) => cited.has(one.toLowerCase())));
}

/** Matches the links to source lines in a README: `Definition` [`quoted code`](file#L12). */
const LINK = /`(\w+)` \[`[^`]+`\]\(([^()#\s]+)#L(\d+)\)/g;

/** Finds the table rows in a specification's README that link to changed lines, and returns their first cells. */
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
      ([, definition, file = '', line]) => definition === name && isChanged(posix.join(folder, file), Number(line), Number(line)),
    );
    return isMeant ? [row.slice(2, row.indexOf(' |', 2)).replace(/\*\*/g, '')] : [];
  });
}

/** A feature that the change touches, and the features that no model combines with it. A feature is a constant that only some models switch on. */
export interface Apart {
  readonly binding: string;
  readonly feature: string;
  /** The changed definition that mentions the feature, or the changed action that needs it. */
  readonly by: string;
  readonly never: readonly string[];
}

/** The constants that each model switches on, by the model's name. */
type Switched = ReadonlyMap<string, ReadonlySet<string>>;

/** `FALSE`, `{}` and `0` switch something off. */
function isOff(value: CfgValue): boolean {
  return (
    (value.k === 'bool' && !value.value) || (value.k === 'set' && value.items.length === 0) || (value.k === 'num' && value.value === 0n)
  );
}

/**
 * Finds the touched features that are never combined with some other feature.
 * @param asked the constants that the steps depend on
 * @param reviewed the models of this binding that were run
 */
export function apartOf(
  binding: AnyBinding,
  asked: ReadonlySet<string>,
  home: string,
  reviewed: readonly ModelReview[],
  counterparts: readonly Counterpart[],
): readonly Apart[] {
  const configs = binding.models.flatMap(({ name, config, size }) => {
    if (size !== 'default') return [];
    const { assignments } = parseConfig(findSpec(home, binding.spec, { config: join(dirname(binding.spec), config) }).config);
    return [{ name, assignments }];
  });
  const on: Switched = new Map(
    configs.map(({ name, assignments }) => [name, new Set(assignments.flatMap((a) => (isOff(a.value) ? [] : [a.name])))]),
  );
  const off = new Set(configs.flatMap(({ assignments }) => assignments.flatMap((a) => (isOff(a.value) ? [a.name] : []))));
  const features = [...off].filter((name) => asked.has(name) && [...on.values()].some((one) => one.has(name)));
  const areTogether = (a: string, b: string): boolean => [...on.values()].some((one) => one.has(a) && one.has(b));
  return features.flatMap((feature): readonly Apart[] => {
    const by = touchedBy(feature, on, binding, reviewed, counterparts);
    const never = features.filter((other) => other !== feature && !areTogether(feature, other));
    return by === undefined || never.length === 0 ? [] : [{ binding: titleOf(binding), feature, by, never }];
  });
}

/** The changed definition that mentions a feature, or the changed action that only models with the feature take. */
function touchedBy(
  feature: string,
  on: Switched,
  binding: AnyBinding,
  reviewed: readonly ModelReview[],
  counterparts: readonly Counterpart[],
): string | undefined {
  const name = new RegExp(`\\b${feature}\\b`);
  const takes = (action: string, hasIt: boolean): boolean =>
    reviewed.some((model) => model.taken.includes(action) && on.get(model.name.slice(titleOf(binding).length + 1))?.has(feature) === hasIt);
  return counterparts.find((one) => one.definition.some((line) => name.test(line)) || (takes(one.name, true) && !takes(one.name, false)))
    ?.name;
}
