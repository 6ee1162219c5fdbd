/**
 * The abstraction function at work: what the variables of the spec are in a state of the code. Variables that are functions of one
 * part of the state are computed once for each object that this part is; so a step costs what it changes.
 */
import type { Program } from '../checker/internal.ts';
import type { Abstraction } from './binding.ts';
import type { TlaValue } from './cast.ts';
import { type Misfit, misread, rawProperty } from './misfit.ts';
import { Recent } from './recent.ts';

/** So many objects are remembered for each part. */
const REMEMBERED = 1 << 17;

/** What the variables of one part are, and what they add to the fingerprint of the spec's state. */
export interface PartValue {
  readonly values: readonly TlaValue[];
  readonly a: number;
  readonly b: number;
}

/** Variables that depend on one part of a state. */
interface Group<S> {
  /** `undefined`: on the state as a whole. */
  readonly part: ((s: S) => object) | undefined;
  /** Their positions in the spec, and how each is read off a state. */
  readonly variables: readonly number[];
  readonly read: readonly ((s: S) => TlaValue)[];
  readonly known: Recent<PartValue>;
}

/** A state of the code whose variables are known, for each group. */
interface Known<S> {
  readonly state: S;
  readonly parts: readonly PartValue[];
}

/** Puts together what is known of the parts of a state. */
export interface Parts {
  /** The values of all variables, in the order of the spec. */
  values(parts: readonly PartValue[]): readonly TlaValue[];
  /** The two halves of the fingerprint of the spec's state. */
  fpA(parts: readonly PartValue[]): number;
  fpB(parts: readonly PartValue[]): number;
}

/** The abstraction function of a binding. */
export class Abstractions<S> implements Parts {
  private readonly program: Program;
  private readonly groups: readonly Group<S>[];
  /** Fingerprints are sums over the variables: what a part adds is how the fingerprint of this state changes with it. */
  private base: { readonly values: readonly number[]; readonly fpA: number; readonly fpB: number } | undefined;

  /** @param table of the variables of the spec, all of them and no other */
  constructor(program: Program, table: { readonly [name: string]: Abstraction<S> }) {
    this.program = program;
    const functions = program.model.module.variables.map(({ name }) => table[name]).filter((f) => f !== undefined);
    const parts = new Set(functions.map(partOf));
    this.groups = [...parts].map((part) => {
      const own = functions.flatMap((f, variable) => (partOf(f) === part ? [{ f, variable }] : []));
      return {
        part,
        variables: own.map(({ variable }) => variable),
        read: own.map(({ f }) => (typeof f === 'function' ? f : f.read)),
        known: new Recent(REMEMBERED),
      };
    });
  }

  /** The variables in a state; `from`: one that it shares much with. The program's next state may be overwritten. */
  parts(state: S, from?: Known<S>): readonly PartValue[] {
    this.base ??= this.hashed(this.all(state));
    const found: PartValue[] = [];
    for (const group of this.groups) {
      const before = from?.parts[found.length];
      found.push(before !== undefined && from !== undefined && isShared(group, state, from.state) ? before : this.partValue(group, state));
    }
    return found;
  }

  private partValue(group: Group<S>, state: S): PartValue {
    const object = group.part?.(state);
    const known = object && group.known.get(object);
    if (known !== undefined) return known;
    const values = group.read.map((read) => read(state));
    const value = { values, ...this.share(group, values) };
    if (object !== undefined) group.known.set(object, value);
    return value;
  }

  /** The one part of a state that these variables depend on, as its position among the parts; undefined where there are several or none. */
  soleGroup(variables: readonly number[]): number | undefined {
    const found = this.groups.flatMap((group, g) => (group.variables.some((v) => variables.includes(v)) ? [g] : []));
    const [sole, ...others] = found;
    return sole === undefined || others.length > 0 || this.groups[sole]?.part === undefined ? undefined : sole;
  }

  /** The values of all variables in a state, in the order of the spec. */
  all(state: S): readonly TlaValue[] {
    return this.inOrder(({ read }) => read.map((f) => f(state)));
  }

  /** What is wrong with the functions of the variables, as far as a state tells. `isOther`: the specification has no such state. */
  unreadable(state: S, isOther: boolean): readonly Misfit[] {
    const names = this.program.model.module.variables.map((v) => v.name);
    return this.groups.flatMap(({ read, variables }) =>
      read.flatMap((f, i) => {
        const name = names[variables[i] ?? -1] ?? '';
        const text = problemOf(f, state, isOther);
        return text === undefined ? [] : [{ at: ['refinement', 'variables', name], text: `variables.${name}${text}` }];
      }),
    );
  }

  /** Where a variable reads what is not there, though something of nearly the same name is: it may be why a state is another one. */
  misspelled(state: S): string {
    const names = this.program.model.module.variables.map((v) => v.name);
    const found = this.groups.flatMap(({ read, variables }) =>
      read.map((f, i) => ({ name: names[variables[i] ?? -1], text: misread(f, state) })),
    );
    const likely = found.find(({ text }) => text.includes('did you mean'));
    return likely === undefined ? '' : ` (variables.${likely.name}${likely.text.replace(/^; it/, '')})`;
  }

  values(parts: readonly PartValue[]): readonly TlaValue[] {
    return this.inOrder((_, g) => parts[g]?.values ?? []);
  }

  private inOrder(valuesOf: (group: Group<S>, g: number) => readonly TlaValue[]): readonly TlaValue[] {
    const out: TlaValue[] = [];
    this.groups.forEach((group, g) => {
      valuesOf(group, g).forEach((value, i) => {
        out[group.variables[i] ?? -1] = value;
      });
    });
    return out;
  }

  fpA(parts: readonly PartValue[]): number {
    let sum = this.base?.fpA ?? 0;
    for (const part of parts) sum = (sum + part.a) | 0;
    return sum;
  }

  fpB(parts: readonly PartValue[]): number {
    let sum = this.base?.fpB ?? 0;
    for (const part of parts) sum = (sum + part.b) | 0;
    return sum;
  }

  /** What the variables of a part add to the fingerprint. */
  private share(group: Group<S>, values: readonly TlaValue[]): { readonly a: number; readonly b: number } {
    const { base } = this;
    if (base === undefined) throw new Error('internal: there is no state to compare with');
    const other = [...base.values];
    group.variables.forEach((variable, i) => {
      other[variable] = values[i] ?? 0;
    });
    const { fpA, fpB } = this.hashed(other);
    return { a: (fpA - base.fpA) | 0, b: (fpB - base.fpB) | 0 };
  }

  private hashed(values: readonly number[]): { readonly values: readonly number[]; readonly fpA: number; readonly fpB: number } {
    const { program } = this;
    program.assign(values);
    program.hash();
    return { values, fpA: program.hashA(), fpB: program.hashB() };
  }
}

function partOf<S>(f: Abstraction<S>): ((s: S) => object) | undefined {
  return typeof f === 'function' ? undefined : f.part;
}

/** Is the part of both states the same object? */
function isShared<S>({ part }: Group<S>, state: S, from: S): boolean {
  return part === undefined ? state === from : part(state) === part(from);
}

/** Why a function does not give a value of the specification. */
function problemOf<S>(read: (s: S) => unknown, state: S, isOther: boolean): string | undefined {
  let value: unknown;
  try {
    value = read(state);
  } catch (error) {
    return ` cannot be read: ${error instanceof Error ? error.message : String(error)}${misread(read, state)}`;
  }
  if (typeof value === 'number' && (!isOther || rawProperty(read, '=> *') === undefined)) return undefined;
  const found = typeof value === 'object' ? 'an object' : typeof value === 'string' ? JSON.stringify(value) : String(value);
  return ` must return a value built with t, such as t.int(...) or t.set([...]); it returns ${found}${misread(read, state)}`;
}
