/** Proposes the arguments with which some events take an action, and writes that step as code. */
import type { Heap } from '../../checker/index.ts';
import { attempt, propertyName, quoted } from '../../support/index.ts';
import { scalarOf } from '../../traces/index.ts';
import type { Action, Actions, Arguments } from '../compare/actions.ts';
import type { SpecState } from '../compare/collector.ts';
import { fits } from '../compare/matcher.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import { toJson } from '../compare/to-json.ts';
import { fieldName } from '../compare/witnesses.ts';
import type { Field } from './events.ts';
import { isObject } from './system.ts';

/** One event of one node. */
export interface Sample {
  readonly event: unknown;
  readonly node: string | number | undefined;
  /** The action that its name or its entry gives it. */
  readonly named: string | undefined;
  /** True for as long as the code has done nothing at all for it. */
  isIgnored: boolean;
  /** For each time that it changed a variable, the steps that may stand for that. */
  readonly effects: (readonly (readonly [from: SpecState, step: SpecEdge])[])[];
}

/** A sample with the names of the actions that may stand for each of its effects. */
export interface Seen extends Sample {
  readonly fields: readonly Field[];
  readonly actions: readonly (readonly string[])[];
}

/** A field of the events, or the node, which may be the value of a parameter. */
export interface Source {
  /** Undefined for the node. */
  readonly field: Field | undefined;
  readonly code: string;
  valueIn(seen: Seen): unknown;
}

export const NODE: Source = { field: undefined, code: 'id', valueIn: ({ node }) => node };

export interface WrittenStep {
  readonly text: string;
  readonly used: readonly Source[];
  /** The fields that no argument contains. */
  readonly left: readonly Source[];
  readonly doubts: readonly string[];
  /** The number of parameters and fields that have no partner. */
  readonly problems: number;
}

interface Pairing {
  readonly parameter: string;
  readonly source: Source;
  readonly score: number;
}

export class ProposedStep {
  private readonly heap: Heap;
  private readonly action: Action;
  private readonly seen: readonly Seen[];
  /** The parameters and the choices. */
  private readonly names: readonly string[];
  /** For each time that an event has taken the action, the arguments that fit. */
  private readonly taken: readonly { readonly by: Seen; readonly found: readonly Arguments[] }[];

  constructor(heap: Heap, actions: Actions, action: Action, seen: readonly Seen[]) {
    const choices = actions.choicesOf(action);
    this.heap = heap;
    this.action = action;
    this.seen = seen;
    this.names = [...new Set([...action.parameters, ...choices])];
    this.taken = seen
      .flatMap((by) =>
        by.effects.map((steps) => ({
          by,
          found: steps.flatMap(([from, step]) => actions.argumentsIn(action, choices, from, step)),
        })),
      )
      .filter(({ found }) => found.length > 0);
  }

  /** @param kind what the events are called */
  with(kind: string, fields: readonly Source[]): WrittenStep {
    const { name, parameters } = this.action;
    const pairings = this.pairings(fields);
    const values = new Map(
      this.names.flatMap((parameter) => {
        const paired = pairings.find((one) => one.parameter === parameter);
        const code = paired?.source.code ?? this.constantFor(parameter, kind);
        return code === undefined ? [] : [[parameter, code] as const];
      }),
    );

    const given = [...values].map(([parameter, code]) => `${propertyName(parameter)}: ${code}`);
    const unfit = pairings.filter(({ score }) => score === 0);
    const open = parameters.filter((parameter) => !values.has(parameter));
    const used = pairings.map(({ source }) => source);
    const isWhole = (one: Source): boolean =>
      fields.some((part) => part !== one && contains(one, part));
    const left = fields.filter((one) => !isWhole(one) && !used.some((all) => contains(all, one)));
    return {
      text: `{ ${[`type: ${quoted(name)}`, ...given].join(', ')} }`,
      used: [
        ...new Set([...used, ...fields.filter((one) => !isWhole(one) && !left.includes(one))]),
      ],
      left,
      doubts: [
        ...unfit.map(
          ({ parameter, source }) =>
            `${source.code} has other values than ${parameter}; convert it, or ignore the field if the code chooses ${parameter}`,
        ),
        ...open.map((parameter) => `this lets the code choose ${parameter}`),
      ],
      problems: open.length + unfit.length + left.length,
    };
  }

  /** Gives each parameter the source that fits it best. */
  private pairings(fields: readonly Source[]): readonly Pairing[] {
    const sources = this.seen.some(({ node }) => node !== undefined) ? [NODE, ...fields] : fields;
    const all = this.names
      .flatMap((parameter) =>
        sources.map((source) => ({ parameter, source, score: this.score(parameter, source) })),
      )
      // A field of another form, such as an index for a name, is still the likeliest argument.
      .filter(
        ({ parameter, source, score }) =>
          score > 0 || (source !== NODE && this.action.parameters.includes(parameter)),
      )
      .sort((a, b) => b.score - a.score || Number(this.hasForm(b)) - Number(this.hasForm(a)));

    const chosen: Pairing[] = [];
    for (const next of all)
      if (
        chosen.every((one) => one.parameter !== next.parameter && !overlap(one.source, next.source))
      )
        chosen.push(next);
    return chosen;
  }

  /** True if the parameter and the source are both single values, or both not. */
  private hasForm({ parameter, source }: Pairing): boolean {
    const isScalar = this.valuesOf(parameter).every((id) => scalarOf(this.heap, id) !== undefined);
    return isScalar !== this.seen.some((one) => isObject(source.valueIn(one)));
  }

  /** The score is 0 if a source has neither the name of a parameter nor any of its values. */
  private score(parameter: string, source: Source): number {
    const own = source.field?.path.at(-1)?.toLowerCase();
    if (own === parameter.toLowerCase()) return 8;

    const has = (one: Seen, value: number | undefined): boolean => {
      const json = attempt(() => toJson(source.valueIn(one), parameter));
      return value !== undefined && fits(this.heap, json, value);
    };
    const possible = this.valuesOf(parameter);
    if (!this.seen.some((one) => possible.some((value) => has(one, value)))) return 0;

    const agreeing = this.taken.filter(({ by, found }) =>
      found.some((values) => has(by, values.get(parameter))),
    );
    const isAbbreviated = own?.startsWith(parameter.toLowerCase()) === true;
    return 1 + 2 * Number(isAbbreviated) + agreeing.length / Math.max(1, this.taken.length);
  }

  /** The values that a parameter has in the labels, or has had in the events' steps. */
  private valuesOf(parameter: string): readonly number[] {
    const inLabels = this.action.places
      .flatMap(({ parameters }) => parameters)
      .flatMap(({ name, value }) => (fieldName(name) === parameter ? value : []));
    const inSteps = this.taken.flatMap(({ found }) =>
      found.flatMap((values) => values.get(parameter) ?? []),
    );
    return [...new Set([...inLabels, ...inSteps])];
  }

  /** The value that the name of the events contains, or else the one that they have always had. */
  private constantFor(parameter: string, kind: string): string | undefined {
    const scalars = this.valuesOf(parameter).filter((id) => scalarOf(this.heap, id) !== undefined);
    const spaced = (text: string): string => ` ${wordsOf(text).join(' ')} `;
    const inName = scalars.filter((id) =>
      spaced(kind).includes(spaced(String(scalarOf(this.heap, id)))),
    );
    // Code may well make the same choice every time, so only a parameter is fixed in this way.
    const always = (this.action.parameters.includes(parameter) ? scalars : []).filter(
      (id) =>
        this.taken.length > 0 &&
        this.taken.every(({ found }) => found.some((values) => values.get(parameter) === id)),
    );
    const [only] = [inName, always].find(({ length }) => length === 1) ?? [];
    return only === undefined || scalars.length < 2
      ? undefined
      : literalText(scalarOf(this.heap, only));
  }
}

/** True if the second source is the first, or a part of it. */
function contains({ field }: Source, other: Source): boolean {
  if (field === undefined || other.field === undefined) return field === other.field;
  return field.path.every((name, i) => other.field?.path[i] === name);
}

function overlap(a: Source, b: Source): boolean {
  return contains(a, b) || contains(b, a);
}

/** `order/approve`, `ORDER_APPROVE` and `OrderApprove` have the same words. */
export function wordsOf(name: string): readonly string[] {
  return (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? []).map((word) => word.toLowerCase());
}

export function literalText(value: unknown): string {
  return typeof value === 'string' ? quoted(value) : String(value);
}
