/** The modules of a project while it is written, and what the names in them stand for. */
import type { Term } from './terms.ts';

/**
 * A term that is passed from outside. If `over` is not empty, it is passed as an operator of these
 * terms.
 */
export interface Part {
  readonly term: Term;
  readonly over: readonly Term[];
}

export interface Binding extends Part {
  readonly name: string;
}

/** The names that stand for terms, by the text of the term. */
export type Known = ReadonlyMap<string, Binding>;

/** Modules that extend each other. */
export interface Family {
  readonly isRoot: boolean;
  /**
   * Counts the definitions. Each family starts again, so that equal names mean different things.
   */
  readonly names: { count: number };
  /** The module with the declarations, if they have one of their own. */
  base: Module | undefined;
}

/** A definition that can be used again, for every term of the same shape. */
export interface Template {
  readonly name: string;
  readonly term: Term;
  readonly parts: readonly Part[];
  /** Whether it can give variables their values. */
  readonly assigns: boolean;
}

export class Module {
  readonly name: string;
  readonly family: Family;
  /** The variables and constants that the module can use. */
  readonly declared: Known;
  readonly extended = new Set<string>();
  readonly units: string[] = [];
  readonly templates: Template[] = [];
  /** The modules that were made for this one to extend. */
  readonly extensions: Module[] = [];
  /** The names of actions, by their text and parameters. */
  readonly actions = new Map<string, string>();
  private locals = 0;

  constructor(name: string, family: Family, declared: Known) {
    this.name = name;
    this.family = family;
    this.declared = declared;
  }

  fresh(prefix: string): string {
    return prefix === 'L' ? `L${++this.locals}` : `${prefix}${++this.family.names.count}`;
  }

  text(): string {
    const extended = this.extended.size > 0 ? [`EXTENDS ${[...this.extended].join(', ')}`] : [];
    return [`---- MODULE ${this.name} ----`, ...extended, ...this.units, '====', ''].join('\n');
  }
}

export interface Scope {
  readonly module: Module;
  readonly known: Known;
  /** The bound names, parameters and LET definitions around. */
  readonly taken: readonly string[];
  /** Identifies the place. It has one step for each disguise around it. */
  readonly path: readonly string[];
  /** Whether variables get their values here, as in the next-state relation and in ENABLED. */
  readonly assigns: boolean;
  /** Whether the text must be constant before the configuration is applied. */
  readonly isConstant: boolean;
  /** Whether a named instance is around. */
  readonly isInInstance: boolean;
  /** Whether the innermost disguise is that of a temporal formula. */
  readonly isTemporal?: boolean;
}

/** The scope of a new definition in a module. */
export function topOf(module: Module, scope: Scope): Scope {
  return { ...scope, module, known: module.declared, taken: [] };
}

/**
 * The scope for a term that is written away from its use, which may be under ENABLED or need a
 * constant.
 */
export function aside(scope: Scope, { level }: Term): Scope {
  return {
    ...scope,
    isConstant: scope.isConstant || level === 0,
    assigns: scope.assigns || level === 2,
  };
}

/**
 * Takes the first free name. So most definitions bind the same names, and a checker must keep them
 * apart.
 */
export function take(scope: Scope): readonly [name: string, scope: Scope] {
  const declared = [...scope.module.declared.values()].map(({ name }) => name);
  for (let i = 0; ; i++) {
    const name = `${'abcdefgh'[i % 8]}${i < 8 ? '' : i >> 3}`;
    if (!scope.taken.includes(name) && !declared.includes(name))
      return [name, { ...scope, taken: [...scope.taken, name] }];
  }
}

/** Names the parts. @returns their declarations, such as `a` and `b(_)` */
export function bind(
  outer: Scope,
  parts: readonly Part[],
): readonly [declarations: readonly string[], scope: Scope] {
  let scope = outer;
  const known = new Map(outer.known);
  const declarations = parts.map((part) => {
    const [name, inner] = take(scope);
    scope = inner;
    known.set(part.term.text, { ...part, name });
    return declaration({ ...part, name });
  });
  return [declarations, { ...scope, known }];
}

export const asValue = (term: Term): Part => ({ term, over: [] });

export function applied(name: string, args: readonly string[]): string {
  return args.length === 0 ? name : `${name}(${args.join(', ')})`;
}

export function declaration({ name, over }: Binding): string {
  return applied(
    name,
    over.map(() => '_'),
  );
}
