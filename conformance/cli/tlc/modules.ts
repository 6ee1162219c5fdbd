/** The modules of a specification, in the order in which SANY, TLC's parser, reads them. */
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { orUndefined, TlaError } from '../../checker/common/errors.ts';
import type { Loc, Source } from '../../checker/index.ts';
import {
  NATIVE_MODULES,
  nextModule,
  parseModule,
  parseModules,
  STANDARD_SOURCES,
  type Token,
  tokensOf,
  translationState,
} from '../../checker/internal.ts';
import type { ModelSources } from '../../engines/engine.ts';
import { placeInStandard, placeOf } from './wording.ts';

/** Thrown where SANY reads no further. */
export class Unreadable extends Error {
  /** The module that it speaks of; undefined: none in particular. */
  readonly module: string | undefined;
  /** What is wrong with a text that is no module. */
  readonly slip: string | undefined;

  constructor(message: string, module: string | undefined, slip?: string) {
    super(message);
    this.module = module;
    this.slip = slip;
  }
}

/** A module as far as others matter to it. */
interface Reads {
  readonly name: string;
  readonly extends: readonly string[];
  readonly instances: readonly string[];
  readonly inner: readonly Reads[];
}

/** A file that is read for one module. */
export interface Unit {
  readonly module: Linked;
  readonly source: Source | undefined;
  /** What SANY says of where it is. */
  readonly path: string;
  readonly extends: Unit[];
  readonly instances: Unit[];
}

/** A module with what the names of others mean in it. */
export interface Linked extends Omit<Reads, 'inner'> {
  readonly inner: readonly Linked[];
  readonly known: Map<string, Linked>;
  readonly unit: () => Unit;
}

/** What TLC's own modules read, and the community's as TLC has them: the name, what it extends, and after a bar what it instantiates. */
const STANDARD: ReadonlyMap<string, Pick<Reads, 'extends' | 'instances'>> = new Map(
  `Naturals
Integers Naturals
Reals Integers
RealTime Reals
Sequences | Naturals
FiniteSets | Naturals Sequences
Bags TLC | Naturals
Randomization | Naturals FiniteSets
TLC | Naturals Sequences FiniteSets
TLCExt | TLC Integers
Toolbox | Naturals FiniteSets TLC
Json | Sequences FiniteSets TLC
_Possible | TLC TLCExt Naturals Sequences
_TLCTrace | TLC TLCExt Sequences Naturals
_JsonTrace | TLC TLCExt Json Sequences Naturals
BagsExt | Bags Integers Folds
Bitwise | Integers
CSV | TLC Integers
Combinatorics Naturals
DifferentialEquations | Reals Sequences
DyadicRationals | FiniteSets Integers Sequences FiniteSetsExt TLC
FiniteSetsExt Folds Functions | Naturals FiniteSets
Folds
Functions | Folds
GraphViz
Graphs | Naturals Sequences SequencesExt FiniteSets
HTML | Sequences SequencesExt
IOUtils | TLC Integers
Relation | Naturals FiniteSets
SVG | Naturals Sequences Integers TLC FiniteSets
SequencesExt | Sequences Naturals FiniteSets FiniteSetsExt Functions Folds TLC
ShiViz | Integers Json TLC Toolbox
Statistics Naturals
UndirectedGraphs | Naturals Sequences SequencesExt FiniteSets Folds
VectorClocks Naturals Sequences Functions`
    .split('\n')
    .map((line) => {
      const [before = '', after = ''] = line.split(' |');
      const [name = '', ...extended] = before.split(' ');
      return [name, { extends: extended, instances: after.split(' ').filter((one) => one !== '') }];
    }),
);

/** Reads modules in SANY's order: first all that are extended anywhere, then the next one that is instantiated, and so on. */
export class Reader {
  private readonly cwd: string;
  private readonly sources: Pick<ModelSources, 'spec' | 'modules'>;
  private readonly more: readonly string[];
  private readonly read: Map<string, Unit> = new Map();
  private readonly linked: Linked[] = [];

  constructor(cwd: string, sources: Pick<ModelSources, 'spec' | 'modules'>, more: readonly string[]) {
    [this.cwd, this.sources, this.more] = [cwd, sources, more];
  }

  /** Those that were read. */
  units(): readonly Unit[] {
    return [...this.read.values()];
  }

  /** Reads them all. @throws Unreadable */
  root(): Unit {
    const { spec } = this.sources;
    const name = basename(spec.path, '.tla');
    const reads = readsIn(spec, name) ?? { name, extends: [], instances: [], inner: [] };
    const root = this.unit(
      { ...reads, extends: [...reads.extends, ...this.more.filter((one) => one !== name)] },
      spec,
      resolve(this.cwd, spec.path),
    );
    for (;;) {
      const extended = this.next(root.module, 'extends', new Set());
      const found = extended ?? this.next(root.module, 'instances', new Set());
      if (found === undefined) return root;
      const { from, name: wanted } = found;
      const unit = this.read.get(wanted) ?? this.find(wanted, from.unit().source, from.name);
      from.known.set(wanted, unit.module);
      from.unit()[extended === undefined ? 'instances' : 'extends'].push(unit);
      refuseCycle(unit);
      if (extended !== undefined) this.offer(from, unit.module.inner);
    }
  }

  /** A name that means nothing yet in the module that extends or instantiates it. */
  private next(
    module: Linked,
    how: 'extends' | 'instances',
    seen: Set<Linked>,
  ): { readonly from: Linked; readonly name: string } | undefined {
    if (seen.has(module)) return undefined;
    seen.add(module);
    const name = module[how].find((one) => !module.known.has(one));
    if (name !== undefined) return { from: module, name };
    const uses = [...module.extends, ...module.instances].map((one) => module.known.get(one));
    for (const one of [...uses, ...module.inner]) {
      const found = one && this.next(one, how, seen);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Who extends a module knows the modules within it, and so do those who extend them. */
  private offer(to: Linked, modules: readonly Linked[]): void {
    const news = modules.filter(({ name }) => !to.known.has(name));
    if (news.length === 0) return;
    for (const one of news) to.known.set(one.name, one);
    for (const one of to.inner) this.offer(one, news);
    for (const one of this.linked) if (one.extends.some((name) => one.known.get(name) === to)) this.offer(one, news);
  }

  private find(name: string, from: Source | undefined, importer: string): Unit {
    const { spec, modules } = this.sources;
    const isNamed = ([key, found]: readonly [string, Source | undefined]): boolean => found !== undefined && key.endsWith(`\n${name}`);
    // The engine asks once for what several modules use.
    const source = modules.get(`${(from ?? spec).path}\n${name}`) ?? [...modules].find(isNamed)?.[1];
    const beside = source === undefined && !STANDARD.has(name) ? readsIn(spec, name) : undefined;
    if (beside !== undefined) return this.unit(beside, spec, `${join(tmpdir(), `${name}.tla`)} (${resolve(this.cwd, spec.path)})`);
    if (source !== undefined) return this.unit(readsIn(source, name) ?? ownReads(name), source, resolve(this.cwd, source.path));
    if (!STANDARD.has(name) && !STANDARD_SOURCES.has(name) && !NATIVE_MODULES.has(name))
      throw new Unreadable(`Cannot find source file for module ${name} imported in module ${importer}.`, importer);
    return this.unit(ownReads(name), undefined, `lockstep:/StandardModules/${name}.tla`);
  }

  private unit(reads: Reads, source: Source | undefined, path: string): Unit {
    const unit: Unit = { module: this.link(reads, new Map(), () => unit), source, path, extends: [], instances: [] };
    this.read.set(reads.name, unit);
    if (source !== undefined) this.parse(source, reads.name);
    return unit;
  }

  private parse(source: Source, name: string): void {
    let modules: ReturnType<typeof parseModules>;
    try {
      modules = parseModules(source);
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      throw new Unreadable(`Could not parse module ${name} from file ${name}.tla`, name, slipOf(error));
    }
    if (modules.some((module) => module.name === name)) return;
    const text = `File name '${name}' does not match the name '${modules[0]?.name}' of the top level module it contains.`;
    throw new Unreadable(text, undefined);
  }

  private link({ inner, ...reads }: Reads, outer: ReadonlyMap<string, Linked>, unit: () => Unit): Linked {
    const known = new Map(outer);
    const modules = inner.map((one) => {
      const module = this.link(one, known, unit);
      known.set(one.name, module);
      return module;
    });
    const linked = { ...reads, inner: modules, known, unit };
    this.linked.push(linked);
    return linked;
  }
}

/** @throws Unreadable if a file extends or instantiates itself, directly or through others */
function refuseCycle(start: Unit): void {
  const seen = new Set<Unit>();
  const visit = (unit: Unit, path: readonly Unit[]): void => {
    for (const next of [...unit.extends, ...unit.instances]) {
      if (next === start) {
        const files = [...path, next].map(({ module }) => `${module.name}.tla`);
        throw new Unreadable(`Circular dependency among modules: ${files.join(' --> ')}`, undefined);
      }
      if (seen.has(next)) continue;
      seen.add(next);
      visit(next, [...path, next]);
    }
  };
  visit(start, [start]);
}

/** Where the text is none of a module: in SANY's form, so that programs find the place, and with the parser's own sentence, which says what was expected there. */
function slipOf({ message, loc }: TlaError): string {
  const place = loc === undefined ? '' : `Encountered at line ${loc.line}, column ${loc.col}\n`;
  return `***Parse Error***\n${message}\n${place}`;
}

/** The specification and what is extended, in the order in which they were read. Their algorithms are translated once more, to see whether they have changed. */
export function extendedOf(units: readonly Unit[]): ReadonlySet<Unit> {
  const extended = new Set([...units.slice(0, 1), ...units.flatMap((unit) => unit.extends)]);
  return new Set(units.filter((unit) => extended.has(unit)));
}

export function translatorLines({ source }: Unit): readonly string[] {
  if (source === undefined) return [];
  const { isLabelled, isRenamed } = translationState(source.text);
  return [...(isLabelled ? ['Labels added.'] : []), ...(isRenamed ? ['Warning: symbols were renamed.'] : [])];
}

/** Of algorithms and translations that have changed since they were made to fit: in the specification, and in what is extended. */
export function warnings(name: string, units: readonly Unit[], isHidden: (code: number) => boolean): readonly string[] {
  const found = [...extendedOf(units)].flatMap(({ module, source }) => {
    const changed = source === undefined ? undefined : translationState(source.text).changed;
    if (changed === undefined || isHidden(CHANGED[changed].code)) return [];
    return [`In module ${module.name}\n\n${CHANGED[changed].text(module.name)}\n\n\n`];
  });
  return found.length === 0 ? [] : [`Warnings (${found.length}) during syntax parsing of ${name}:\n\n`, ...found];
}

type Change = NonNullable<ReturnType<typeof translationState>['changed']>;

const CHANGED: Readonly<Record<Change, { readonly code: number; readonly text: (module: string) => string }>> = {
  'the algorithm': { code: 4804, text: (module) => `The PlusCal algorithm in module ${module} has changed since its last translation.` },
  'the translation': { code: 4805, text: (module) => `The TLA+ translation in module ${module} has changed since its last translation.` },
  'the algorithm and its translation': {
    code: 4803,
    text: (module) => `Both the PlusCal algorithm and its TLA+ translation in module ${module} have changed since the last translation.`,
  },
};

/** A name that a module has, and where it is from. */
interface Called {
  readonly name: string;
  readonly place: string;
  /** The module that defines or declares it. */
  readonly from: string;
  readonly what: 'definition' | 'declaration';
  readonly arity: number;
  readonly isLocal: boolean;
}

/** The names of a module that the engine has itself. */
function standard(module: string): readonly Called[] {
  const { operators, extends: others } = NATIVE_MODULES.get(module) ?? { operators: [], extends: [] };
  const own = operators.map(({ name, params }): Called => {
    return { name, place: placeInStandard(module, name), from: module, what: 'definition', arity: params.length, isLocal: false };
  });
  return [...others.flatMap(standard), ...own];
}

/** What SANY warns of in the names of modules: something else that is called the same. */
export class Duplicates {
  private readonly known: Map<Unit, readonly Called[]> = new Map();
  private readonly isHidden: (code: number) => boolean;
  private found: string[] = [];

  constructor(isHidden: (code: number) => boolean) {
    this.isHidden = isHidden;
  }

  /** The warnings of one module. Those that it reads come first. */
  warnings(unit: Unit): readonly string[] {
    this.found = [];
    this.of(unit);
    return this.found;
  }

  private of(unit: Unit): readonly Called[] {
    const known = this.known.get(unit);
    if (known !== undefined) return known;
    const { source } = unit;
    const first = source && orUndefined(() => parseModule(source));
    const isNamed = ({ name }: { readonly name: string }): boolean => name === unit.module.name;
    // A text with one module has been parsed before.
    const module = first === undefined || isNamed(first) ? first : orUndefined(() => parseModules(first.source))?.find(isNamed);
    const names = new Map<string, Called>();
    this.known.set(unit, []);
    const others = (name: string): readonly Called[] => {
      const other = [...unit.extends, ...unit.instances].find((one) => one.module.name === name);
      return other === undefined ? [] : other.source === undefined ? standard(name) : this.of(other).filter(({ isLocal }) => !isLocal);
    };
    for (const { name } of module?.extends ?? []) for (const symbol of others(name)) this.add(symbol, names, 4800);
    for (const one of module?.units ?? []) {
      const own = (name: string, loc: Loc, what: Called['what'], arity: number, isLocal = false): void =>
        this.add({ name, place: placeOf(loc), from: unit.module.name, what, arity, isLocal }, names, 4801, true);
      if (one.k === 'constants') for (const { name, loc, arity } of one.decls) own(name, loc, 'declaration', arity);
      else if (one.k === 'variables') for (const { name, loc } of one.decls) own(name, loc, 'declaration', -1);
      else if (one.k === 'opDef') own(one.name, one.loc, 'definition', one.params.length, one.local);
      // SANY enters the name of a function only where it is new.
      else if (one.k === 'fcnDef' && !names.has(one.name)) own(one.name, one.loc, 'definition', 0, one.local);
      else if (one.k === 'instance') {
        const symbols = others(one.instance.module);
        // With something to put in the place of declared names, all definitions are new ones.
        const place = symbols.some(({ what }) => what === 'declaration') ? placeOf(one.loc) : undefined;
        for (const symbol of symbols)
          if (symbol.what === 'definition') this.add({ ...symbol, place: place ?? symbol.place, isLocal: one.local }, names, 4801);
      }
    }
    const all = [...names.values()];
    this.known.set(unit, all);
    return all;
  }

  private add(symbol: Called, to: Map<string, Called>, code: number, isOwn = false): void {
    const { name, place, from, what, arity } = symbol;
    const old = to.get(name);
    if (old === undefined) return void to.set(name, symbol);
    const isSame = old.place === place || (what === 'definition' && old.from === from && !isOwn);
    if (isSame || old.what !== what || (code === 4801 && old.arity !== arity) || this.isHidden(code)) return;
    const text =
      code === 4800
        ? `Warning: the ${what} of '${name}' conflicts with \nits ${what} at ${old.place}.`
        : `Multiple declarations or definitions for symbol ${name}.  \nThis duplicates the one at ${old.place}.`;
    this.found.push(`${place}\n\n${text}\n\n\n`);
  }
}

/** What a module reads that the engine has itself. */
function ownReads(name: string): Reads {
  const known = STANDARD.get(name);
  const text = STANDARD_SOURCES.get(name);
  const none: Reads = { name, extends: [], instances: [], inner: [] };
  if (known !== undefined || text === undefined) return { ...none, ...known };
  return readsIn({ path: `${name}.tla`, text }, name) ?? none;
}

/** What a module of a file reads; undefined without such a module. */
function readsIn(source: Source, name: string): Reads | undefined {
  const tokens = tokensIn(source, name);
  return tokens.length === 0 ? undefined : readsOf(tokens);
}

/** The tokens of a module in a file that may have several; none without such a module. */
export function tokensIn(source: Source, name: string): readonly Token[] {
  for (let start = nextModule(source.text, 0); start !== undefined; ) {
    const tokens = tokensOf(source, start);
    // The line of dashes, MODULE, and its name.
    if (tokens[2]?.text === name) return tokens;
    const last = tokens.at(-1);
    start = last === undefined ? undefined : nextModule(source.text, last.start + last.length);
  }
  return [];
}

function readsOf(tokens: readonly Token[]): Reads | undefined {
  interface Draft extends Reads {
    readonly instances: string[];
    readonly inner: Draft[];
  }
  const open: Draft[] = [];
  for (const [i, { kind, text }] of tokens.entries()) {
    const module = open.at(-1);
    const name = tokens[i + 1]?.text ?? '';
    if (kind === 'word' && text === 'MODULE') {
      // After the name comes the end of the line of dashes.
      const draft = { name, extends: listAt(tokens, i + 3), instances: [], inner: [] };
      module?.inner.push(draft);
      open.push(draft);
    } else if (kind === 'word' && text === 'INSTANCE') {
      if (tokens[i + 1]?.kind === 'word') module?.instances.push(name);
    } else if (kind === 'end' && open.length === 1) return module;
    else if (kind === 'end') open.pop();
  }
  return open[0];
}

/** `EXTENDS A, B`, if it stands there. */
function listAt(tokens: readonly Token[], at: number): readonly string[] {
  if (tokens[at]?.text !== 'EXTENDS') return [];
  const names: string[] = [];
  for (let i = at + 1; i === at + 1 || tokens[i - 1]?.text === ','; i += 2) names.push(tokens[i]?.text ?? '');
  return names;
}
