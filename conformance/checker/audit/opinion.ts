/**
 * Asks the reference interpreter about the states of a compiled model, and keeps a record of what
 * it could not answer.
 */
import { formatLoc, isStackOverflow } from '../common/errors.ts';
import { prefixOf } from '../common/source-text.ts';
import { Interpreter } from '../reference/interpreter.ts';
import type { State, Step } from '../reference/names.ts';
import {
  attempt,
  giveUp,
  NoValue,
  OutOfReach,
  type Reading,
  sequence,
  Universe,
  type Value,
} from '../reference/values.ts';
import type { Expr } from '../semantics/ir.ts';
import type { Model, Named } from '../semantics/model.ts';
import {
  Heap,
  K_BOOL,
  K_FN,
  K_INT,
  K_LONG,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
} from '../values/heap.ts';

/** How many states are evaluated again by the reference interpreter. */
export type AuditMode = 'sample' | 'all' | 'off';

export interface AuditSummary {
  /** The states in which the interpreter confirmed at least one formula. */
  readonly states: number;
  /** The formulas that the interpreter could not evaluate at least once, each with the obstacle. */
  readonly unevaluated: readonly { readonly name: string; readonly reason: string }[];
  /** Whether the interpreter could confirm the counterexample, if there is one. */
  readonly confirmed?: boolean;
  /** The states in which a SYMMETRY was tested, if there is one. */
  readonly permuted?: number;
  /** Set if a SYMMETRY needed no test, because no formula can tell its values apart. */
  readonly symmetricByForm?: true;
}

export function mergeAudits(audits: readonly AuditSummary[]): AuditSummary {
  const unevaluated = new Map(
    audits.flatMap((audit) => audit.unevaluated.map((entry) => [entry.name, entry])),
  );
  const permuted = audits.flatMap((audit) => audit.permuted ?? []);
  return {
    states: audits.reduce((sum, { states }) => sum + states, 0),
    unevaluated: [...unevaluated.values()],
    ...(permuted.length > 0 && { permuted: permuted.reduce((sum, states) => sum + states) }),
    ...(audits.some((audit) => audit.symmetricByForm) && { symmetricByForm: true }),
  };
}

/** The compiler and the interpreter disagree, so the run has no verdict. */
export class AuditFailure extends Error {
  override readonly name = 'AuditFailure';
}

/** The most work for one question. A unit is about one operator or comparison. */
const MAX_WORK = { sample: 400_000, all: 20_000_000 };
/** Converted values are dropped once they and their texts take about this many bytes. */
const KEPT_BYTES = 32_000_000;
const BYTES_PER_VALUE = 200;
const STATES = 'some states';
/** Longer values are cut off in a report. */
const MAX_TEXT = 400;

export class Opinion {
  readonly interpreter: Interpreter;
  readonly u: Universe;
  /** How many questions the interpreter has answered. */
  answers = 0;
  private readonly heap: Heap;
  private readonly mode: 'sample' | 'all';
  private readonly obstacles: Map<string, string> = new Map();
  /**
   * For each formula, the work that led to answers, minus the work that was wasted. Below zero, a
   * sample abandons the formula.
   */
  private readonly balances: Map<Expr, number> = new Map();
  private readonly converted: Map<number, Value> = new Map();
  private keptBytes = 0;
  private readonly texts: WeakMap<object, string> = new WeakMap();

  constructor(
    model: Model,
    mode: 'sample' | 'all',
    reading: Reading = 'lazy',
    Kind: typeof Interpreter = Interpreter,
  ) {
    const { heap, values, module } = model;
    this.heap = heap;
    this.mode = mode;
    this.u = new Universe(reading, (name) => Heap.rankOf(heap, name));
    const given = new Map([...values].map(([sym, id]) => [sym, this.value(id)]));
    this.interpreter = new Kind(this.u, given, module.variables);
  }

  get unevaluated(): AuditSummary['unevaluated'] {
    return [...this.obstacles].map(([name, reason]) => ({ name, reason }));
  }

  skip({ name }: Named, reason: string): void {
    this.obstacles.set(name, reason);
  }

  /** Runs the interpreter on a formula. @returns undefined if it gave up */
  ask<T>(formula: Named, work: () => T): T | NoValue | undefined {
    const { u } = this;
    const balance = this.balances.get(formula.x) ?? 0;
    if (balance < 0) return undefined;
    const before = u.work;
    u.limit = u.work + MAX_WORK[this.mode];
    try {
      const answer = attempt(work);
      this.answers += 1;
      this.balances.set(formula.x, balance + u.work - before);
      return answer;
    } catch (error) {
      if (!(error instanceof OutOfReach || isStackOverflow(error))) throw error;
      this.skip(formula, error instanceof OutOfReach ? error.message : 'too deep a recursion');
      // A sample cannot afford to waste that much in each state.
      const wasted = u.work - before;
      if (this.mode === 'sample' && wasted > MAX_WORK.sample / 2)
        this.balances.set(formula.x, balance - wasted);
      return undefined;
    } finally {
      u.limit = Infinity;
    }
  }

  /** Demands that a formula has the value that the compiled code gave it. @throws AuditFailure */
  expect(formula: Named, compiled: Value, step: Step): void {
    const evaluate = typeof compiled === 'boolean' ? 'holds' : 'value';
    const found = this.ask(formula, () =>
      this.u.show(this.interpreter[evaluate](formula.x, undefined, step)),
    );
    if (found !== undefined && found !== this.text(compiled))
      this.disagree(formula, this.text(compiled), found, step);
  }

  disagree(
    { name, x }: Named,
    compiled: string,
    interpreted: string | NoValue,
    { now, next }: Step,
  ): never {
    const cut = (text: string): string =>
      text.length > MAX_TEXT ? `${prefixOf(text, MAX_TEXT)} ...` : text;
    const lines = (state: State, prime: string): readonly string[] =>
      state === undefined
        ? []
        : [
            ...lines(state.rest, prime),
            `  ${state.variable.name}${prime} = ${cut(this.text(state.value))}`,
          ];
    const report = [
      `Lockstep's compiler and its reference interpreter disagree about ${name} (${formatLoc(x.loc)}), so there is no verdict.`,
      `  compiler:    ${cut(compiled)}`,
      `  interpreter: ${interpreted instanceof NoValue ? `an error, because ${interpreted.message}` : cut(interpreted)}`,
    ];
    throw new AuditFailure([...report, ...lines(now, ''), ...lines(next, "'")].join('\n'));
  }

  /** A text that identifies a complete state. */
  key(state: State): string {
    return this.interpreter
      .valuesOf(state)
      .map((value) => this.text(value))
      .join(' | ');
  }

  /**
   * Converts the values of the variables. It returns undefined, with a note, if they are too large
   * to write out.
   */
  state(ids: readonly number[]): State {
    const { u } = this;
    if (this.mode === 'sample' && this.obstacles.has(STATES)) return undefined;
    u.limit = u.work + MAX_WORK[this.mode];
    try {
      const state = this.interpreter.stateOf(ids.map((id) => this.value(id)));
      this.key(state);
      return state;
    } catch (error) {
      if (!(error instanceof OutOfReach || isStackOverflow(error))) throw error;
      this.obstacles.set(STATES, 'too large a value');
      return undefined;
    } finally {
      u.limit = Infinity;
    }
  }

  value(id: number): Value {
    let value = this.converted.get(id);
    if (value !== undefined) return value;
    if (this.keptBytes > KEPT_BYTES) {
      this.converted.clear();
      this.keptBytes = 0;
    }
    this.keptBytes += BYTES_PER_VALUE;
    value = this.convert(id);
    this.converted.set(id, value);
    return value;
  }

  private text(value: Value): string {
    if (typeof value !== 'object') return this.u.show(value);
    let text = this.texts.get(value);
    if (text === undefined) {
      text = this.u.show(value);
      this.texts.set(value, text);
      this.keptBytes += text.length;
    }
    return text;
  }

  /** Elements keep the heap's order, so that a badly ordered set differs from the interpreter's. */
  private convert(id: number): Value {
    const { heap } = this;
    const parts = (length: number, part: (i: number) => number): readonly Value[] => {
      this.u.spend(length);
      this.keptBytes += 8 * length;
      return Array.from({ length }, (_, i) => this.value(part(i)));
    };
    switch (heap.kind(id)) {
      case K_BOOL:
        return heap.boolVal(id);
      case K_INT:
        return heap.intVal(id);
      case K_STR:
        return heap.strVal(id);
      case K_MODEL:
        return { k: 'model', name: heap.modelName(id) };
      case K_SET:
        return { k: 'set', items: parts(heap.size(id), (i) => heap.elem(id, i)) };
      case K_SEQ:
      case K_LONG:
        return sequence(parts(heap.len(id), (i) => heap.at(id, i + 1)));
      case K_FN:
      case K_REC:
        return {
          k: 'table',
          keys: this.u.list(this.value(heap.domain(id))),
          values: parts(heap.fnSize(id), (i) => heap.fnValue(id, i)),
        };
      default:
        return giveUp('too large a value');
    }
  }
}
