/**
 * Mutant schemata are one copy of the code that contains all its mutants, with a switch to select
 * one. The copy records which sites it reaches, so that a mutant is tried only where it can have an
 * effect.
 */

import type { Node } from 'typescript';
import { getOrCompute } from '../../support/index.ts';
import type { Span, TextEdit } from '../edit.ts';
import type { GeneratedMutant } from './generate.ts';
import { descendants } from './operator.ts';
import type { Compiler, Sources } from './sources.ts';

/**
 * The name of the global variable that holds the switch. It must be set before the copy is loaded.
 */
export const SWITCH = 'lockstepMutants';

/**
 * The edits that make the copy, and the site number of each mutant. Several mutants may share a
 * site.
 */
interface Schemata {
  readonly copy: TextEdit & { readonly also: readonly TextEdit[] };
  readonly sites: readonly number[];
  /**
   * The mutants of code that uses a cache. The copy has its caches disabled, so it cannot test
   * them.
   */
  readonly ofMemory: readonly number[];
}

interface Site extends Span {
  readonly file: string;
  readonly number: number;
  readonly isBlock: boolean;
  /** The mutants at this site, each with its version of the site's code. */
  readonly variants: { readonly mutant: number; readonly text: string }[];
}

/**
 * Builds the schemata. A mutant's number is its index in `mutants`.
 * @param isShadowed whether the copy is for shadow calls, which need every `WeakMap` to be a cache.
 *   Other code may keep its state in one.
 */
export function schemataOf(
  ts: Compiler,
  sources: Pick<Sources, 'texts'>,
  mutants: readonly GeneratedMutant[],
  isShadowed: boolean = true,
): Schemata {
  const found = new Map<string, Site>();
  const sites = mutants.map((mutant, n) => {
    const { start, end } = mutant.site;
    const key = `${mutant.file} ${start} ${end}`;
    const site = getOrCompute(found, key, () => ({
      ...mutant.site,
      file: mutant.file,
      number: found.size,
      variants: [],
    }));
    site.variants.push({
      mutant: n,
      text: variantOf(sources.texts.get(mutant.file) ?? '', mutant),
    });
    return site.number;
  });
  // Caches are also disabled in files without mutants, because they may store results of the
  // mutated code.
  const withCaches = [...sources.texts]
    .filter(([, text]) => isShadowed && text.includes('new WeakMap'))
    .map(([file]) => file);
  const files = [...new Set([...mutants.map((m) => m.file), ...withCaches])];
  const [first, ...also] = files.map((file): TextEdit => {
    const find = sources.texts.get(file) ?? '';
    const here = [...found.values()].filter((s) => s.file === file);
    const prelude = isShadowed
      ? `const ${SWITCH} = globalThis.${SWITCH};\n${DISABLE_CACHES}\n`
      : '';
    return { file, find, at: 0, replace: prelude + withSwitches(ts, file, find, here) };
  });
  if (mutants.length === 0 || first === undefined)
    throw new Error('without mutants there are no schemata');
  const cacheUses = new Map(
    withCaches.map((file) => [file, cacheUsesIn(ts, file, sources.texts.get(file) ?? '')]),
  );
  const ofMemory = mutants.flatMap(({ file, site }, n) =>
    cacheUses.get(file)?.some(({ start, end }) => start < site.end && site.start < end) ? [n] : [],
  );
  return { copy: { ...first, also }, sites, ofMemory };
}

/** Disables caches, because a cached result of the original would hide the result of a mutant. */
const DISABLE_CACHES =
  'const WeakMap = class { has() { return false; } get() { return undefined; } set() { return this; } };';

/**
 * Returns the statements that read or write a cache of their module. All code in them may compute
 * or use a cached value.
 */
function cacheUsesIn(ts: Compiler, file: string, text: string): readonly Span[] {
  const names = [...text.matchAll(/(\w+) = new WeakMap/g)].map(([, name]) => name);
  return descendants(ts.createSourceFile(file, text, ts.ScriptTarget.ES2023, true))
    .filter(
      (node) => ts.isPropertyAccessExpression(node) && names.includes(node.expression.getText()),
    )
    .flatMap((use) => ts.findAncestor(use, ts.isStatement) ?? [])
    .map((statement) => ({ start: statement.getStart(), end: statement.end }));
}

/** Returns the code of a site with the mutant applied. */
function variantOf(text: string, { at, find, replace, site }: GeneratedMutant): string {
  // Deleting a guard is the same as making its condition false.
  if (at < site.start || at + find.length > site.end) return 'false';
  return `${text.slice(site.start, at)}${replace}${text.slice(at + find.length, site.end)}`;
}

/**
 * Returns the text of a file with a switch at each site. Two sites are either nested or disjoint.
 */
function withSwitches(ts: Compiler, file: string, text: string, unsorted: readonly Site[]): string {
  const sites = [...unsorted].sort((a, b) => a.start - b.start || b.end - a.end);
  const nodes = descendants(ts.createSourceFile(file, text, ts.ScriptTarget.ES2023, true));
  const turns = turnsOf(ts, nodes);
  const statements = new Set(
    nodes.filter(ts.isExpressionStatement).map((statement) => statement.getStart()),
  );
  let next = 0;
  let turn = 0;
  const plain = (from: number, to: number): string => {
    let out = '';
    let at = from;
    for (let place = turns[turn]; place !== undefined && place.at <= to; place = turns[turn]) {
      out += `${text.slice(at, place.at)}${SWITCH}.turn()${place.then} `;
      at = place.at;
      turn += 1;
    }
    return `${out}${text.slice(at, to)}`;
  };
  const write = (from: number, to: number): string => {
    let out = '';
    let at = from;
    for (let site = sites[next]; site !== undefined && site.start < to; site = sites[next]) {
      next += 1;
      out += plain(at, site.start);
      // In code without semicolons, a statement that starts with a parenthesis would continue the
      // previous line.
      if (statements.has(site.start) && !site.isBlock) out += '0, ';
      out += switchAt(site, write(site.start, site.end));
      at = site.end;
    }
    return `${out}${plain(at, to)}`;
  };
  return write(0, text.length);
}

/**
 * Returns code that records that a site was reached, and then runs the version of the active
 * mutant.
 */
function switchAt({ number, variants, isBlock }: Site, original: string): string {
  const reached = `${SWITCH}.reached[${number}] = ${SWITCH}.call`;
  if (isBlock)
    return `{ ${reached}; ${variants.map((v) => `if (${SWITCH}.on === ${v.mutant}) ${v.text} else `).join('')}${original} }`;
  return `(${reached}, ${variants.map((v) => `${SWITCH}.on === ${v.mutant} ? (${v.text}) : `).join('')}(${original}))`;
}

interface Turn {
  readonly at: number;
  /** Separates the inserted call from the code that follows. */
  readonly then: ',' | ';';
}

/**
 * Finds the loops and the bodies of recursive functions. A counter is inserted there, because a
 * mutant may not terminate.
 */
function turnsOf(ts: Compiler, nodes: readonly Node[]): readonly Turn[] {
  const inside = (body: Node): readonly Turn[] =>
    ts.isBlock(body) ? [{ at: body.getStart() + 1, then: ';' }] : [];
  const found = nodes.flatMap((node): readonly Turn[] => {
    if (ts.isWhileStatement(node) || ts.isDoStatement(node))
      return [{ at: node.expression.getStart(), then: ',' }];
    if (ts.isForStatement(node))
      return node.condition === undefined
        ? inside(node.statement)
        : [{ at: node.condition.getStart(), then: ',' }];
    if (
      !(ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node)) ||
      node.body === undefined ||
      node.name === undefined
    )
      return [];
    const call = ts.isMethodDeclaration(node) ? `this.${node.name.getText()}` : node.name.getText();
    const callsItself = descendants(node.body).some(
      (below) => ts.isCallExpression(below) && below.expression.getText() === call,
    );
    return callsItself ? inside(node.body) : [];
  });
  return found.toSorted((a, b) => a.at - b.at);
}
