/** Where a change stands: each function beside the definition of the specification that it is the code of, and what both say that they are from. */

import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { loadModule } from '../checker/index.ts';
import { type CfgValue, type Config, forEachChild, type OpSym, parseConfig, type ResolvedModule, type X } from '../checker/internal.ts';
import { readTextFile } from '../engines/read.ts';
import { definitionPlace } from '../explorer/api/host.ts';
import { type AnyBinding, titleOf } from '../lockstep/binding.ts';
import type { Changed } from '../mutation/sources-node.ts';
import { findSpec } from '../project/spec-files.ts';
import type { Declaration } from './declarations-node.ts';
import type { ModelReview } from './model-node.ts';

/** One side of a counterpart. */
export interface Side {
  /** From the root of the repository; where it is gone, as it was. */
  readonly file: string;
  readonly line: number;
  readonly change: 'changed' | 'added' | 'removed' | 'unchanged';
}

/** A function and the definition of its name, at least one of which has changed. */
export interface Counterpart {
  readonly name: string;
  readonly code: Side | undefined;
  readonly specification: Side | undefined;
  /** Of a function without a definition of its name: those with one that call it. */
  readonly usedBy: readonly string[];
  /** The definition as it is, without comments. */
  readonly definition: readonly string[];
  /** The sentence of the specification that names what both are from: a section, a figure. */
  readonly source: string | undefined;
  /** What a table beside the specification says of the lines that have changed. */
  readonly rules: readonly string[];
}

/** What is at a place, before and after. */
interface Piece {
  readonly file: string;
  readonly line: number;
  readonly endLine: number;
  readonly meaning: string;
  readonly comment: string;
  readonly text: readonly string[];
}

type Pieces = ReadonlyMap<string, Piece>;

/** What a specification defines. */
export interface Definitions {
  readonly pieces: Pieces;
  /** What the definitions say that decide which steps there are, by module and name: several modules may have one of the same name. */
  readonly steps: ReadonlyMap<string, string>;
  /** The constants that decide which steps there are, and not only how far they are followed. */
  readonly constants: ReadonlySet<string>;
  /** All files that it reads, from the root of the repository. */
  readonly files: ReadonlySet<string>;
}

const NOTHING: Definitions = { pieces: new Map(), steps: new Map(), constants: new Set(), files: new Set() };

/** @param path of a configuration @param folder that of `home` in the repository @returns nothing for a specification that cannot be read */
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
    // Of one name, that which steps need is meant.
    pieces: new Map(all.map((definition) => [definition.name, pieceOf(definition, folder)])),
    steps: new Map([...steps].filter(isWritten).map((one) => [`${one.module} ${one.name}`, pieceOf(one, folder).meaning])),
    files: new Set(all.map(({ loc }) => posix.join(folder, loc.source.path))),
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

/** The definitions of these names, and all that they use. */
function neededBy(module: ResolvedModule, names: readonly string[]): ReadonlySet<OpSym> {
  const found = new Set<OpSym>();
  const follow = (x: X): void => {
    if (x.k === 'call' && x.op.k === 'op') add(x.op);
    forEachChild(x, follow);
  };
  const add = (op: OpSym): void => {
    if (found.has(op)) return;
    found.add(op);
    if (op.body !== undefined) follow(op.body);
  };
  for (const name of names) {
    const sym = module.lookup(name);
    if (sym?.k === 'op') add(sym);
  }
  return found;
}

/** Has it a text of its own? What the engine computes itself has none. */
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
  return { file: posix.join(folder, path), line: loc.line, endLine, meaning, comment: comment.join(' '), text };
}

/** The declarations of a version by their names; those that modules have each for itself are one. */
export function piecesOf(declarations: Iterable<Declaration>): Pieces {
  const found = new Map<string, Piece>();
  for (const { comment, ...declaration } of declarations) {
    const known = found.get(declaration.name);
    const meaning = [declaration.meaning, ...(known === undefined ? [] : [known.meaning])].sort().join('\n');
    const text = comment.replace(/^\/\*\*?|\*\/$/g, '').replace(/\n\s*\* ?/g, ' ');
    found.set(declaration.name, { comment: text, text: [], ...declaration, ...known, meaning });
  }
  return found;
}

/** What changed on either side, with what is on the other one. */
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

/** How comments name the parts of a paper. */
const CITED = /\b(?:figure|fig\.|section|thesis|chapter|algorithm|theorem|lemma|rule|§)\s*\d+(?:\.\d+)*/gi;

/** The first sentence of a comment that names a part of a paper which the other one names, too. */
function sourceOf(specification = '', code = ''): string | undefined {
  const cited = new Set((code.match(CITED) ?? []).map((one) => one.toLowerCase()));
  return specification
    .split(/(?<=[.:])\s+(?=[A-Z(])/)
    .map((sentence) => sentence.trim())
    .find((sentence) => sentence.match(CITED)?.some((one) => cited.has(one.toLowerCase())));
}

/** As documents here link to lines: `Definition` [`what stands there`](file#L12). */
const LINK = /`(\w+)` \[`[^`]+`\]\(([^()#\s]+)#L(\d+)\)/g;

/** The first cells of rows in the README beside a specification whose links lead to lines that have changed. */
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

// What no model combines: constants that switch something on, which a change touches, and which never are on together.

/** A feature that the change touches, and those that no model has beside it. */
export interface Apart {
  readonly binding: string;
  readonly feature: string;
  /** Why it is touched: the definition that asks for it, or the action that there is only with it. */
  readonly by: string;
  readonly never: readonly string[];
}

/** Which constants each model has switched on, by its name. */
type Switched = ReadonlyMap<string, ReadonlySet<string>>;

/** `FALSE`, `{}` and `0` switch something off. */
function isOff(value: CfgValue): boolean {
  return (
    (value.k === 'bool' && !value.value) || (value.k === 'set' && value.items.length === 0) || (value.k === 'num' && value.value === 0n)
  );
}

/** @param asked constants that decide which steps there are @param reviewed the models of this binding that were run */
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

/** What of the change is about a feature: a definition that names it, or an action that no model takes without it. */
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
