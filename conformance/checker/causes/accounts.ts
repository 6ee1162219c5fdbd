/**
 * Gives an account of a step: its innermost action, what it read and changed, and why a model does
 * not allow it.
 */
import { nth } from '../common/cast.ts';
import type { Loc } from '../common/errors.ts';
import { bindLet, type Term } from '../reference/names.ts';
import { attempt, NoValue } from '../reference/values.ts';
import { type Expr, mappedVariables } from '../semantics/ir.ts';
import { actionProperties, type Model } from '../semantics/model.ts';
import type { Heap, Id } from '../values/heap.ts';
import { brief, type Change, changesOf, type Part } from './changes.ts';
import { type Entered, type Fit, Fitter, variablesIn } from './fit.ts';
import { type Ground, Grounds } from './grounds.ts';
import { ifPossible, Reader } from './reader.ts';

/** A step with the label that the search gave it. */
export interface Taken {
  readonly before: readonly Id[];
  readonly after: readonly Id[];
  readonly name: string;
  readonly parameters: readonly Id[];
}

export interface StepName {
  readonly action: string;
  readonly parameters: readonly string[];
}

export interface Account {
  /** The innermost action, if it says more than the label. */
  readonly name: StepName | undefined;
  readonly reads: readonly Part[];
  readonly changes: readonly Change[];
  readonly taken: readonly { readonly part: Part; readonly text: string }[];
  /** The conditions that the action tested. */
  readonly guards: readonly string[];
}

/** The action that comes nearest to a step, and its conjuncts that the step does not satisfy. */
export interface Objection {
  readonly name: StepName | undefined;
  /** The parts that the false guards read. */
  readonly reads: readonly Part[];
  readonly misses: readonly {
    readonly loc: Loc;
    readonly changes: readonly Change[];
    readonly grounds: readonly Ground[];
    /** True for an `\E` over an empty set. */
    readonly isEmptyChoice?: boolean;
  }[];
}

/**
 * A step that an instantiated specification does not allow, with the values of that specification's
 * variables.
 */
export interface Unrefined extends Objection {
  readonly mapped: readonly {
    readonly name: string;
    readonly before: string;
    readonly after: string;
  }[];
}

/** An alternative of the next-state relation, with the calls and witnesses that lead to it. */
type Way = Term & Pick<Fit, 'calls' | 'taken'>;

/** Whether a label names the whole next-state relation, and so says nothing about a step. */
export const isVague = (label: string): boolean => /Next$/.test(label);

/** The parts of `[A]_v`, which may also be written `A \/ UNCHANGED v`. */
function boxOf(x: Expr): { readonly action: Expr; readonly sub: Expr } | undefined {
  if (x.k === 'boxAction') return x;
  const [action, rest] = x.k === 'prim' && x.op === '\\/' && x.args.length === 2 ? x.args : [];
  return action !== undefined && rest?.k === 'prim' && rest.op === 'UNCHANGED'
    ? { action, sub: nth(rest.args, 0) }
    : undefined;
}

export class Accounts {
  private readonly reader: Reader;

  /** @param heap stores the steps' values */
  constructor(model: Model, heap: Heap = model.heap) {
    this.reader = new Reader(model, heap);
  }

  /** The innermost action of a step, if it says more than the label. */
  name(step: Taken): StepName | undefined {
    return this.ask(step, (fitter) => {
      const fit = this.nearest(fitter, this.labelled(fitter, step), 0);
      return fit?.cost === 0 ? this.innermost(fitter, fit, step.name) : undefined;
    });
  }

  of(step: Taken): Account | undefined {
    const { reader } = this;
    const { u, variables } = reader;
    return this.ask(step, (fitter) => {
      const ways = this.labelled(fitter, step);
      const exact = this.nearest(fitter, ways, 0);
      const fit = exact?.cost === 0 ? exact : this.nearest(fitter, ways);
      if (fit === undefined) return undefined;
      const before = reader.valuesOf(fitter.step.now);
      const after = reader.valuesOf(fitter.step.next);
      const changes = variables.flatMap(({ name }, i) =>
        changesOf(u, name, nth(before, i), nth(after, i), false),
      );
      // An update of one entry mentions the whole variable, but does not depend on its other
      // entries.
      const isUpdated = ([name, key]: Part): boolean =>
        key === undefined && changes.some(({ part }) => part[0] === name && part.length > 1);
      const reads = fit.conjuncts.flatMap((term) =>
        reader
          .reads(term, fitter.step)
          .filter((part) => !(reader.isAction(term) && isUpdated(part))),
      );
      return {
        name: fit.cost === 0 ? this.innermost(fitter, fit, step.name) : undefined,
        reads: [...reads, ...fit.taken.map(({ part }) => part)],
        changes,
        taken: fit.taken.map(({ part, value }) => ({ part, text: brief(u, value) })),
        guards: fit.conjuncts.flatMap((term) => {
          const value = reader.isAction(term)
            ? undefined
            : reader.value(term.x, term.env, fitter.step);
          return value === true
            ? reader.text(term)
            : value === false
              ? `~(${reader.text(term)})`
              : [];
        }),
      };
    });
  }

  /**
   * Whether any action allows the step, or the step changes nothing. Undefined if that cannot be
   * evaluated.
   */
  allows(step: Taken): boolean | undefined {
    const { next } = this.reader.model;
    if (step.before.every((value, i) => value === step.after[i])) return true;
    return this.ask(step, (fitter) => next && this.reader.holds(next.x, undefined, fitter.step));
  }

  /** Why the action with the step's label does not allow the step. */
  objection(step: Taken): Objection | undefined {
    return this.ask(step, (fitter) =>
      this.objectionOf(fitter, this.labelled(fitter, step), step.name),
    );
  }

  /** Undefined unless the property is another module's specification, and the step violates it. */
  unrefined(step: Taken, property: string): Unrefined | undefined {
    const { reader } = this;
    return this.ask(step, (fitter) => {
      const formulas = actionProperties(reader.model).filter(({ name }) => name === property);
      const violated = this.abstractIn(
        fitter,
        formulas.map(({ x }) => ({ x, env: undefined })),
      );
      if (violated === undefined) return undefined;
      const { action, variables } = violated;
      const objection = this.objectionOf(
        fitter,
        this.ways(fitter, { ...action, calls: [], taken: [] }),
        'Next',
      );
      const mapped = variables.map((term) => {
        const text = (now: typeof fitter.step.now): string =>
          brief(reader.u, reader.value(term.x, term.env, { now, next: undefined }));
        return {
          name: reader.text(term),
          before: text(fitter.step.now),
          after: text(fitter.step.next),
        };
      });
      return objection && { ...objection, mapped };
    });
  }

  /**
   * The false `[Next]_vars` of an instance, which may stand below quantifiers, as with one instance
   * per slot.
   */
  private abstractIn(
    fitter: Fitter,
    terms: readonly Term[],
  ): { readonly action: Term; readonly variables: readonly Term[] } | undefined {
    const { reader, step } = fitter;
    const term = terms.find((one) => !reader.holds(one.x, one.env, step));
    if (term === undefined) return undefined;
    const { x, env } = reader.names.behind(term.x, term.env);
    if (x.k === 'quant' && x.q === 'A')
      return this.abstractIn(fitter, reader.instances(x, env, step));
    const box = boxOf(x);
    if (box === undefined) return undefined;
    const action = { x: box.action, env };
    const variables = variablesIn(reader, { x: box.sub, env });
    return variables.some((variable) => mappedVariables.has(variable.x))
      ? { action, variables }
      : this.abstractIn(fitter, [action]);
  }

  private ask<T>({ before, after }: Taken, question: (fitter: Fitter) => T): T | undefined {
    return this.reader.ask(before, after, (step) => question(new Fitter(this.reader, step)));
  }

  private objectionOf(fitter: Fitter, ways: readonly Way[], label: string): Objection | undefined {
    const fit = this.nearest(fitter, ways);
    if (fit === undefined || fit.misses.length === 0) return undefined;
    const misses = fit.misses.map((miss) => ({
      loc: miss.term.x.loc,
      changes: miss.changes ?? [],
      grounds: new Grounds(fitter, miss).all(),
      isEmptyChoice: this.isEmptyChoice(fitter, miss.term),
    }));
    const reads = fit.misses.flatMap(({ term, changes }) =>
      changes === undefined ? this.reader.reads(term, fitter.step) : [],
    );
    return { name: this.innermost(fitter, fit, label), reads, misses };
  }

  private isEmptyChoice({ reader, step }: Fitter, { x, env }: Term): boolean {
    if (x.k !== 'quant' || x.q !== 'E') return false;
    return ifPossible(() => reader.instances(x, env, step))?.length === 0;
  }

  private nearest(fitter: Fitter, ways: readonly Way[], limit?: number): Fit | undefined {
    const { term, fit } = fitter.nearest(ways, limit) ?? {};
    return (
      term &&
      fit && { ...fit, calls: [...term.calls, ...fit.calls], taken: [...term.taken, ...fit.taken] }
    );
  }

  /** The alternatives of Next that have the step's label, or all if none has it. */
  private labelled(fitter: Fitter, { name, parameters }: Taken): readonly Way[] {
    const { reader } = this;
    const { next } = reader.model;
    const ways =
      next === undefined
        ? []
        : this.ways(fitter, { x: next.x, env: undefined, calls: [], taken: [] });
    const wanted = parameters.map((id) => brief(reader.u, reader.fromHeap(id))).join();
    const isIt = (call: Entered): boolean =>
      this.isCalled(call, name) &&
      (wanted === '' || this.nameOf(fitter, call).parameters.join() === wanted);
    const own = ways.filter(({ calls }) => calls.some(isIt));
    return own.length > 0 ? own : ways;
  }

  private isCalled({ x }: Entered, name: string): boolean {
    return x.op.name === name || x.replaces?.name === name;
  }

  private ways(fitter: Fitter, way: Way, isChosen = false): readonly Way[] {
    const { x, env, calls, taken } = way;
    const { reader } = this;
    reader.u.spend();
    if (x.k === 'prim' && x.op === '\\/')
      return x.args.flatMap((arg) => this.ways(fitter, { ...way, x: arg }, true));
    if (x.k === 'let')
      return this.ways(fitter, { ...way, x: x.body, env: bindLet(x, env) }, isChosen);
    if (x.k === 'quant' && x.q === 'E') {
      const bodies = attempt(() => reader.instances(x, env, fitter.step));
      if (bodies instanceof NoValue || bodies.length === 0) return [way];
      return bodies.flatMap((body) =>
        this.ways(
          fitter,
          { ...body, calls, taken: [...taken, ...fitter.takenBy(x, env, body)] },
          isChosen,
        ),
      );
    }
    const body = reader.names.unfold(x, env);
    if (x.k !== 'call' || body === undefined) return [way];
    return this.ways(fitter, {
      x: body.x,
      env: body.env,
      taken,
      calls: [...calls, { x, env, isChosen, isPartial: false }],
    });
  }

  /** A helper such as `Send(m)` is only a part of a step, so it does not name the step. */
  private innermost(fitter: Fitter, { calls }: Fit, label: string): StepName | undefined {
    const below = calls
      .slice(calls.findIndex((call) => this.isCalled(call, label)) + 1)
      .filter(({ x }) => !isVague(x.op.name));
    const isUnnamed = isVague(label) || label === this.reader.model.next?.name;
    const call =
      below.findLast(({ isChosen, isPartial }) => isChosen && !isPartial) ??
      below.find(({ isChosen, isPartial }) => isUnnamed && (isChosen || !isPartial));
    return call && this.nameOf(fitter, call);
  }

  private nameOf({ reader, step }: Fitter, { x: { op, args }, env }: Entered): StepName {
    const parameters = args
      .slice(op.k === 'op' ? op.instanceParams : 0)
      .map((arg) =>
        arg.k === 'opArg'
          ? arg.op.name
          : (ifPossible(() => brief(reader.u, reader.value(arg, env, step))) ?? '?'),
      );
    return { action: op.name, parameters };
  }
}
