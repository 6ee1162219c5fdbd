/**
 * The reference interpreter with what explanations need: a limit on work, texts of expressions, and
 * a record of the parts that they read.
 */
import { Opinion } from '../audit/opinion.ts';
import { isStackOverflow } from '../common/errors.ts';
import { writtenText } from '../common/source-text.ts';
import { Interpreter } from '../reference/interpreter.ts';
import type { Env, Step, Term } from '../reference/names.ts';
import { kindOf, NoValue, OutOfReach, type Value } from '../reference/values.ts';
import { type Expr, mappedVariables } from '../semantics/ir.ts';
import { levelOf } from '../semantics/levels.ts';
import type { Model } from '../semantics/model.ts';
import type { Heap, Id } from '../values/heap.ts';
import type { Part } from './changes.ts';

/**
 * The limit counts work and not time, so that a link shows the same explanation on every machine.
 */
const MAX_WORK = 2_000_000;

/**
 * Returns undefined if the interpreter finds no value or gives up, because an explanation must not
 * hide the failure that it explains.
 */
export function ifPossible<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof NoValue || error instanceof OutOfReach || isStackOverflow(error))
      return undefined;
    throw error;
  }
}

export class Reader extends Interpreter {
  readonly model: Model;
  private readonly states: Opinion;
  private record: { readonly step: Step; readonly parts: Part[] } | undefined;

  /** @param heap stores the states, which may come from another model with the same variables */
  constructor(model: Model, heap: Heap = model.heap) {
    const own = new Opinion(model, 'all');
    const states = new Opinion({ ...model, heap, values: new Map() }, 'all');
    const { u } = states;
    // Each heap has its own order of names.
    const sorted = (value: Value): Value =>
      kindOf(value) === 'set' ? u.set(u.list(value).map(sorted)) : value;
    super(
      u,
      new Map([...model.values].map(([sym, id]) => [sym, sorted(own.value(id))])),
      model.module.variables,
    );
    this.model = model;
    this.states = states;
  }

  /** Answers a question about a step, unless that takes too much work. */
  ask<T>(before: readonly Id[], after: readonly Id[], question: (step: Step) => T): T | undefined {
    this.u.limit = this.u.work + MAX_WORK;
    const state = (ids: readonly Id[]): Step['now'] =>
      this.stateOf(ids.map((id) => this.fromHeap(id)));
    return ifPossible(() => question({ now: state(before), next: state(after) }));
  }

  fromHeap(id: Id): Value {
    return this.states.value(id);
  }

  isAction({ x, env }: Term): boolean {
    return levelOf(x) > 1 || levelOf(this.names.behind(x, env).x) > 1;
  }

  /**
   * The source of an expression, in which a bound name with a short value is replaced by that
   * value.
   */
  text({ x, env }: Term): string {
    // A substituted name has the location of its INSTANCE.
    const name =
      x.k === 'ref' && x.sym.k === 'const'
        ? x.sym.name
        : x.k === 'call' && x.isRedrawn
          ? x.replaces?.name
          : mappedVariables.get(x);
    const written = name ?? writtenText(x.loc).replace(/^(\/\\|\\\/) /, '');
    return written.replace(
      /"[^"]*"|[.\\]\w+|\w+(?: \|->)?/g,
      (word) => this.boundText(word, env) ?? word,
    );
  }

  private boundText(name: string, env: Env): string | undefined {
    if (env === undefined) return undefined;
    const { sym, meaning, outer } = env;
    if (sym.name !== name) return this.boundText(name, outer);
    if ('value' in meaning)
      return /set|function|boolean/.test(kindOf(meaning.value))
        ? undefined
        : this.u.show(meaning.value);
    return 'x' in meaning && meaning.x.k === 'ref'
      ? this.boundText(meaning.x.sym.name, meaning.env)
      : undefined;
  }

  /** The part of a variable that an expression selects, if it does nothing else. */
  partOf(term: Term, step: Step): Part | undefined {
    const { x, env } = this.names.behind(term.x, term.env);
    if (x.k === 'ref' && x.sym.k === 'var') return [x.sym.name];
    if (x.k !== 'fcnApply' && x.k !== 'dot') return undefined;
    const outer = this.partOf({ x: x.k === 'dot' ? x.rec : x.fn, env }, step);
    return outer && [...outer, this.u.show(x.k === 'dot' ? x.field : this.value(x.arg, env, step))];
  }

  /** The parts of the state before the step that the evaluation of an expression reads. */
  reads({ x, env }: Term, { now, next }: Step): readonly Part[] {
    // Values are cached by state, and a cached value would hide its reads.
    const step: Step = { now: now && { ...now }, next };
    const parts: Part[] = [];
    this.record = { step, parts };
    ifPossible(() => this.value(x, env, step));
    this.record = undefined;
    return parts;
  }

  override value(x: Expr, env: Env, step: Step): Value {
    const { record } = this;
    const part =
      record !== undefined && record.step.now === step.now
        ? this.partOf({ x, env }, step)
        : undefined;
    if (part === undefined) return super.value(x, env, step);
    record?.parts.push(part);
    this.record = undefined;
    try {
      return super.value(x, env, step);
    } finally {
      this.record = record;
    }
  }
}
