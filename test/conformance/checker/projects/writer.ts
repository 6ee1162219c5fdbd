/**
 * Writes terms as the text of a project. Here and there it chooses a disguise: another way to say
 * the same.
 */
import type { Tape } from '../oracle/tape.ts';
import { pick, tapeOf } from './chance.ts';
import { answerOf, changed, type Meaning } from './meaning.ts';
import { mutant } from './mutants.ts';
import { hasSteps, isStep } from './parts.ts';
import {
  applied,
  aside,
  asValue,
  bind,
  type Family,
  type Known,
  Module,
  type Part,
  type Scope,
  type Template,
} from './scope.ts';
import { format, operand, type Term, X, Y } from './terms.ts';

/** A term to be disguised. */
export interface Site {
  readonly writer: Writer;
  readonly term: Term;
  readonly scope: Scope;
  readonly tape: Tape;
}

/** @returns undefined, before it has changed anything, if it does not apply */
export type Disguise = (site: Site) => string | undefined;

export interface Style {
  readonly seed: string;
  /** Each project uses only some of the disguises, and so uses these often. */
  readonly disguises: readonly (readonly [name: string, disguise: Disguise])[];
  /** Disguises that are tried on every term, because they seldom apply. */
  readonly chances: Style['disguises'];
  /** Defines an operator with exactly these parameters. */
  readonly nameOperator: (site: Site, over: readonly Term[]) => string | undefined;
  /** Whether the level of a text may differ from that of its term. */
  readonly canOverride: boolean;
  readonly nameAction: Disguise;
  /** Whether to write what only Lockstep can check. */
  readonly isBeyondTlc: boolean;
  /** Whether to avoid what TLC 2.19 and earlier refuse. */
  readonly isForOldTlc: boolean;
  /** The sites that stay plain, to shrink a project. */
  readonly plain: ReadonlySet<string>;
}

const MAX_DEPTH = 6;

export class Writer {
  readonly style: Style;
  readonly modules: Module[] = [];
  readonly root: Module;
  /** The lines of the configuration's CONSTANTS. */
  readonly overrides: string[] = [];
  /** The modules that can be instantiated again, with the names of their parameters. */
  readonly instantiable: (Template & {
    readonly module: string;
    readonly parameters: readonly string[];
  })[] = [];
  readonly features = new Set<string>();
  /**
   * The actions that get a name, by their text. The checker treats an action specially if Next and
   * a fairness condition share it.
   */
  readonly actions = new Set<string>();
  readonly sites = new Set<string>();
  /**
   * Counts the texts that are right only for the present values of the parameters around them. They
   * must not be used again.
   */
  specifics = 0;
  /** The share of the terms that are disguised. */
  density = 0;
  private readonly meaning: Meaning | undefined;
  private names = 0;

  /** @param meaning the model, unless it is ill-formed */
  constructor(style: Style, meaning: Meaning | undefined) {
    this.style = style;
    this.meaning = meaning;
    const variables = [X, Y].map(
      (term) => [term.text, { ...asValue(term), name: term.text }] as const,
    );
    this.root = this.family(
      { isRoot: true, names: { count: 0 }, base: undefined },
      new Map(variables),
      ['VARIABLES x, y'],
      'Main',
    );
  }

  /** A name that is unique in the project. */
  unique(prefix: string): string {
    return `${prefix}${++this.names}`;
  }

  module(family: Family, declared: Known, name: string = this.unique('M')): Module {
    const module = new Module(name, family, declared);
    const tape = tapeOf(`${this.style.seed} ${name}`, 3);
    if (family.base !== undefined && declared.size > 0) module.extended.add(family.base.name);
    // The assumptions of an instance are not checked.
    if (!family.isRoot && tape.rarely(8)) module.units.push('ASSUME FALSE');
    if (this.style.disguises.length > 0 && tape.rarely(5))
      module.units.push(`${tape.of(['', 'LOCAL '])}INSTANCE Naturals`);
    else module.extended.add('Naturals');
    this.modules.push(module);
    return module;
  }

  /** Starts a family. @returns the module that extends all others in it */
  family(
    family: Family,
    declared: Known,
    declarations: readonly string[],
    name: string = this.unique('M'),
  ): Module {
    if (
      this.style.disguises.length > 0 &&
      declared.size > 0 &&
      !tapeOf(`${this.style.seed} base ${name}`, 1).rarely(3)
    ) {
      family.base = this.module(family, declared);
      family.base.units.push(...declarations);
    }
    const module = this.module(family, declared, name);
    if (family.base === undefined) module.units.push(...declarations);
    return module;
  }

  /** @param odds how likely a disguise is */
  write(
    term: Term,
    scope: Scope,
    odds: number = this.density * (term.level === 3 ? 3 : term.args.length === 0 ? 0.5 : 1),
  ): string {
    const binding = scope.known.get(term.text);
    if (binding?.term.level === 3) this.features.add('temporal operator with arguments');
    if (binding !== undefined) return applied(binding.name, this.plainly(binding.over, scope));
    if (term.op === 'variable' || term.op === 'bound')
      throw new Error(`${term.text} has no name in ${scope.module.name}`);
    const isFree = odds > 0 && !isStep(term);
    const named =
      isFree &&
      this.actions.has(term.text) &&
      this.disguised(term, scope, 0.95, [['named action', this.style.nameAction]]);
    if (named) return named;
    const again =
      isFree &&
      term.args.length > 0 &&
      this.disguised(term, scope, term.level === 3 ? 0.8 : 0.25, this.style.chances);
    return again || (isFree && this.disguised(term, scope, odds)) || this.outermost(term, scope);
  }

  /** Writes the body of a definition, which is often disguised again. */
  body(term: Term, scope: Scope): string {
    return this.write(term, scope, 0.3);
  }

  /** Writes the operator of a term itself, and may disguise its operands. */
  outermost(term: Term, scope: Scope): string {
    return this.operation(term, scope, (t, at) => this.write(t, at));
  }

  /** Writes terms without disguises. */
  plainly(terms: readonly Term[], scope: Scope): readonly string[] {
    const plain = (term: Term, at: Scope): string =>
      at.known.has(term.text) || term.args.length === 0
        ? this.write(term, at, 0)
        : this.operation(term, at, plain);
    return terms.map((term) => plain(term, scope));
  }

  private operation(term: Term, outer: Scope, write: (term: Term, scope: Scope) => string): string {
    if (term.op === 'literal') return term.text;
    const scope = ['enabled', 'WF', 'SF'].includes(term.op) ? { ...outer, assigns: true } : outer;
    if (scope !== outer && scope.isInInstance) this.features.add('ENABLED in an instance');
    if (term.binds === undefined)
      return format(
        term.op,
        term.args.map((arg) => write(arg, scope)),
      );
    const [names, inner] = bind(scope, [asValue(term.binds)]);
    return format(term.op, [
      write(operand(term, 0), { ...scope, isConstant: true }),
      write(operand(term, 1), inner),
      ...names,
    ]);
  }

  /** Tries the disguises on a term, unless the site must stay plain. */
  disguised(
    term: Term,
    scope: Scope,
    odds: number,
    disguises: Style['disguises'] = this.style.disguises,
  ): string | undefined {
    const id = `${scope.path.join(' ')} ${disguises[0]?.[0]} ${term.text}`;
    if (disguises.length === 0 || scope.path.length > MAX_DEPTH || this.style.plain.has(id))
      return undefined;
    if (tapeOf(`${this.style.seed} whether ${id}`, 1).below(1000) >= 1000 * odds) return undefined;
    const tape = tapeOf(`${this.style.seed} ${id}`, 400);
    for (let tries = 0; tries < 4; tries++) {
      const [name, disguise] = pick(tape, disguises);
      const text = disguise({
        writer: this,
        term,
        tape,
        scope: {
          ...scope,
          isTemporal: term.level === 3,
          path: [...scope.path, `${name}${tape.below(100)}`],
        },
      });
      if (text === undefined) continue;
      this.features.add(name);
      if (hasSteps(term) && (scope.isInInstance || /instan|subexpression|exchanged/.test(name)))
        this.features.add('hidden [][A]_v');
      if (term.level === 3 && scope.path[0] === 'PROPERTY')
        this.features.add('split in a disguise');
      if (term.level === 3 && name.includes('LET')) this.features.add('temporal LET');
      this.sites.add(id);
      return text;
    }
    return undefined;
  }

  /** Writes an argument. An operator is a LAMBDA or the name of a definition. */
  argument({ term, over }: Part, outer: Scope): string {
    const scope = aside(outer, term);
    if (term.level > 1)
      this.features.add(
        term.level === 2 ? 'action as an argument' : 'temporal formula as an argument',
      );
    if (over.length > 0)
      this.features.add(
        term.type === 'tuple' ? 'subscript as an operator' : 'operator as an argument',
      );
    if (term.level === 3) this.features.add('temporal operator with arguments');
    if (over.length === 0) return this.write(term, scope);
    const binding = scope.known.get(term.text);
    if (binding?.over.map(({ text }) => text).join() === over.map(({ text }) => text).join())
      return binding.name;
    const named = this.disguised(term, scope, term.binds ? 0.3 : 0.7, [
      ['operator by name', (site) => this.style.nameOperator(site, over)],
    ]);
    if (named !== undefined) return named;
    const [names, inner] = bind(scope, over.map(asValue));
    this.features.add('LAMBDA');
    return `LAMBDA ${names.join(', ')} : ${this.body(term, inner)}`;
  }

  call(name: string, parts: readonly Part[], scope: Scope): string {
    if (parts.length > 0 && scope.isTemporal) this.features.add('temporal operator with arguments');
    return applied(
      name,
      parts.map((part) => this.argument(part, scope)),
    );
  }

  /**
   * A wrong body for a term, if possible one that changes the answer.
   * @param others further candidates
   */
  decoy({ term, tape }: Site, scope: Scope, others: readonly Term[] = []): string {
    const { meaning } = this;
    const mutants = Array.from({ length: 5 }, () =>
      mutant(term, tape, ({ text }) => scope.known.has(text)),
    );
    const isWritable = (t: Term, inner: readonly Term[]): boolean =>
      scope.known.has(t.text) ||
      (t.op === 'variable' || t.op === 'bound'
        ? inner.includes(t)
        : t.args.every((arg) => isWritable(arg, t.binds ? [...inner, t.binds] : inner)));
    const candidates = [...others, ...mutants.filter(({ level }) => level <= term.level)].filter(
      (t) => isWritable(t, []),
    );
    const answer = (model: Meaning): string => JSON.stringify(answerOf(model));
    const telling =
      meaning && candidates.find((t) => answer(changed(meaning, term, t)) !== answer(meaning));
    return this.plainly([telling ?? candidates[0] ?? term], scope).join();
  }
}
