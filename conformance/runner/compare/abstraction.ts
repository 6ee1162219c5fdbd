/**
 * Applies a binding's abstraction function, which computes the specification's variables from a
 * state of the code. Variables that depend on only one part of the state are cached by that part's
 * identity, so a step recomputes only the parts that it changes.
 */
import type { Program } from '../../checker/index.ts';
import { messageOf } from '../../support/index.ts';
import {
  type BindingProblem,
  isMisspelt,
  lastMissing,
  misread,
  missingText,
  quoted,
  rawProperty,
} from './binding-problem.ts';
import { type TlaValue, tlaValue } from './cast.ts';
import type { SpecState } from './collector.ts';
import type { Duplicates } from './duplicates.ts';
import { Recent } from './recent.ts';
import type { Abstraction } from './refinement.ts';

/** The number of cached results per part. */
const CACHE_SIZE = 1 << 17;

/**
 * The cache of terms has 2^TERM_BITS entries of four words: a variable, a value, and the two halves
 * of its term.
 */
const TERM_BITS = 13;

/**
 * Stands for the result of a function that returns nothing. `unreadable` reports such a function.
 */
const NO_VALUE = tlaValue(-1);

/**
 * The values of one part's variables, and their contribution to the two halves of the
 * specification's fingerprint.
 */
export interface PartValue {
  readonly values: readonly TlaValue[];
  readonly a: number;
  readonly b: number;
}

/** The variables that depend on the same part of a state. */
interface Group<S> {
  /** Selects the part. Undefined if the variables depend on the whole state. */
  readonly part: ((s: S) => object) | undefined;
  /** The variables' indexes in the specification. `read` has the function for each of them. */
  readonly variables: readonly number[];
  readonly read: readonly ((s: S) => TlaValue)[];
  readonly known: Recent<PartValue>;
}

/** A state of the code together with its computed parts. */
interface Known<S> {
  readonly state: S;
  readonly parts: readonly PartValue[];
}

/** Combines the parts of a state into the specification's state. */
export type PartCombiner = Pick<Abstractions<unknown>, 'values' | 'fpA' | 'fpB'>;

/** The abstraction function of a binding. */
export class Abstractions<S> {
  private readonly program: Program;
  private readonly duplicates: Duplicates<S>;
  private readonly groups: readonly Group<S>[];
  /** For each variable, the position of its value among the parts. */
  private readonly places: readonly { readonly group: number; readonly index: number }[];
  /**
   * A reference state. A fingerprint is a sum over the variables, so each part's contribution is
   * measured against this state.
   */
  private base: SpecState | undefined;
  private readonly terms: Int32Array = new Int32Array(4 << TERM_BITS).fill(-1);

  /** @param table must have exactly one entry for each variable of the specification */
  constructor(
    program: Program,
    table: { readonly [name: string]: Abstraction<S> },
    duplicates: Duplicates<S>,
  ) {
    this.duplicates = duplicates;
    this.program = program;
    const functions = program.model.module.variables
      .map(({ name }) => table[name])
      .filter((f) => f !== undefined);
    const parts = new Set(functions.map(partOf));
    this.groups = [...parts].map((part) => {
      const own = functions.flatMap((f, variable) => (partOf(f) === part ? [{ f, variable }] : []));
      return {
        part,
        variables: own.map(({ variable }) => variable),
        read: own.map(({ f }) => (typeof f === 'function' ? f : f.read)),
        known: new Recent(CACHE_SIZE),
      };
    });
    this.places = functions.map((_, variable) => {
      const group = this.groups.findIndex(({ variables }) => variables.includes(variable));
      return { group, index: this.groups[group]?.variables.indexOf(variable) ?? -1 };
    });
  }

  /**
   * Computes the parts of a state, reusing any that it shares with `from`. May overwrite the
   * program's next state.
   */
  parts(state: S, from?: Known<S>): readonly PartValue[] {
    this.base ??= this.hashed(this.all(state));
    const found: PartValue[] = [];
    for (const group of this.groups) {
      const before = from?.parts[found.length];
      found.push(
        before !== undefined && from !== undefined && isShared(group, state, from.state)
          ? before
          : this.partValue(group, state),
      );
    }
    return found;
  }

  private partValue(group: Group<S>, state: S): PartValue {
    const object = group.part?.(state);
    const known = object && group.known.get(object);
    if (known !== undefined) return known;
    const value = this.converted(group, state);
    if (object !== undefined) group.known.set(object, value);
    return value;
  }

  /**
   * Returns the index of the only part that these variables depend on, or undefined if there is not
   * exactly one such part.
   */
  soleGroup(variables: readonly number[]): number | undefined {
    const found = this.groups.flatMap((group, g) =>
      group.variables.some((v) => variables.includes(v)) ? [g] : [],
    );
    const [sole, ...others] = found;
    return sole === undefined || others.length > 0 || this.groups[sole]?.part === undefined
      ? undefined
      : sole;
  }

  /** The values of all variables in a state, in the order of the spec. */
  all(state: S): readonly TlaValue[] {
    return this.values(
      this.groups.map(({ read }) => ({ values: read.map((f) => this.duplicates.read(f, state)) })),
    );
  }

  /**
   * Reports the variables whose functions fail in this state.
   * @param isUnknownToSpec true if the specification has no such state
   */
  unreadable(state: S, isUnknownToSpec: boolean): readonly BindingProblem[] {
    const names = this.program.model.module.variables.map((v) => v.name);
    return this.groups.flatMap(({ read, variables }) =>
      read.flatMap((f, i) => {
        const name = names[variables[i] ?? -1] ?? '';
        const found = readError(f, state, isUnknownToSpec);
        return found === undefined
          ? []
          : [
              {
                ...found,
                at: ['refinement', 'variables', name],
                text: `variables.${name}${found.text}`,
              },
            ];
      }),
    );
  }

  /**
   * Returns a hint if a variable's function reads a missing property whose name is close to an
   * existing one.
   */
  misspelled(state: S): string {
    const names = this.program.model.module.variables.map((v) => v.name);
    const [likely] = this.groups.flatMap(({ read, variables }) =>
      read.flatMap((f, i) => {
        const missing = lastMissing(f, state);
        return missing && isMisspelt(missing) ? { name: names[variables[i] ?? -1], missing } : [];
      }),
    );
    return likely === undefined ? '' : ` (variables.${likely.name} ${missingText(likely.missing)})`;
  }

  values(parts: readonly Pick<PartValue, 'values'>[]): readonly TlaValue[] {
    const out: TlaValue[] = [];
    for (const { group, index } of this.places) out.push(parts[group]?.values[index] ?? NO_VALUE);
    return out;
  }

  /** The two halves of the fingerprint of the spec's state. */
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

  private converted({ read, variables }: Group<S>, state: S): PartValue {
    const { terms } = this;
    const values = read.map((f) => this.duplicates.read(f, state));
    let a = 0;
    let b = 0;
    for (let i = 0; i < values.length; i++) {
      const at = this.term(variables[i] ?? 0, values[i] ?? 0);
      a = (a + (terms[at + 2] ?? 0)) | 0;
      b = (b + (terms[at + 3] ?? 0)) | 0;
    }
    return { values, a, b };
  }

  /**
   * Finds how much one variable's value changes the fingerprint of the reference state. The key is
   * an immutable TLA+ value, so the code cannot make an entry stale.
   * @returns the entry's position in `terms`
   */
  private term(variable: number, value: number): number {
    const { base, terms } = this;
    const at =
      4 * (Math.imul(Math.imul(variable, 0x2c1b3c6d) + value, 0x9e3779b1) >>> (32 - TERM_BITS));
    if (terms[at] === variable && terms[at + 1] === value) return at;
    if (base === undefined) throw new Error('internal: there is no state to compare with');
    const { fpA, fpB } = this.hashed(base.values.with(variable, value));
    terms[at] = variable;
    terms[at + 1] = value;
    terms[at + 2] = fpA - base.fpA;
    terms[at + 3] = fpB - base.fpB;
    return at;
  }

  private hashed(values: readonly number[]): SpecState {
    const { program } = this;
    program.assign(values);
    program.hash();
    return { values, fpA: program.hashA(), fpB: program.hashB() };
  }
}

function partOf<S>(f: Abstraction<S>): ((s: S) => object) | undefined {
  return typeof f === 'function' ? undefined : f.part;
}

/** Returns true if both states have the same object for this part. */
function isShared<S>({ part }: Group<S>, state: S, from: S): boolean {
  return part === undefined ? state === from : part(state) === part(from);
}

/** Returns an error message if a variable's function throws or does not return a TLA+ value. */
function readError<S>(
  read: (s: S) => unknown,
  state: S,
  isUnknownToSpec: boolean,
): Omit<BindingProblem, 'at'> | undefined {
  let value: unknown;
  try {
    value = read(state);
  } catch (error) {
    return { text: ` cannot be read: ${messageOf(error)}${misread(read, state)}`, cause: error };
  }
  if (typeof value === 'number' && (!isUnknownToSpec || rawProperty(read, '=> *') === undefined))
    return undefined;
  const found = typeof value === 'object' ? 'an object' : quoted(value);
  return {
    text: ` must return a value built with t, such as t.int(...) or t.set([...]); it returns ${found}${misread(read, state)}`,
  };
}
