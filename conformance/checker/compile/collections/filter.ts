/**
 * Finds the messages that a formula asks for, as in
 * `\E m \in msgs : m.type = "Ack" /\ m.to = i /\ ...`. The first conjuncts read no state, so each
 * message is tested only once for each `i`. A cache then depends on the messages that pass, and not
 * on the others.
 */
import { objectAt } from '../../common/cast.ts';
import type { Model } from '../../semantics/model.ts';
import { Heap } from '../../values/heap.ts';
import { readsState } from '../generator/arguments.ts';
import type { At, Code, Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { conjunctsOf, inlinedCall } from '../generator/names.ts';
import { declare, outlineAll } from '../generator/outline.ts';
import type { Path } from '../generator/state.ts';
import type { Buffers } from '../runtime/buffers.ts';
import { Numbering } from '../runtime/numbering.ts';
import { Source } from '../runtime/reads.ts';
import type { Segment } from '../runtime/segment.ts';
import { attempt } from '../runtime/tentative.ts';
import type { Wanted } from './wanted.ts';

const MAX_ARGUMENTS = 3;
const MAX_CONJUNCTS = 8;

/** The result of a test, or 0 if it has not run yet. */
const PASSES = 1;
const FAILS = 2;

/** The messages that pass a test with certain arguments. */
interface Selection {
  readonly test: (key: number) => boolean;
  /** By the ordinal of the message. */
  results: Uint8Array;
  /** The id of the list of passing messages. It is valid for the state numbered `state`. */
  list: number;
  state: number;
}

class Filter {
  /** Set by the generated code. */
  test: (key: number, a: number, b: number, c: number) => boolean = () => true;
  private readonly model: Model;
  private readonly states: Buffers;
  private readonly segment: Segment;
  private readonly isNext: boolean;
  private readonly arity: number;
  private readonly numbers: Numbering;
  private readonly selections: Selection[] = [];
  /** The position in `selections` for each number. */
  private readonly positions: number[] = [];
  private readonly source: Source = new Source((selection) => this.list(selection));
  /** How many more results may be stored. */
  private room: number;

  constructor(model: Model, states: Buffers, segment: Segment, isNext: boolean, arity: number) {
    this.model = model;
    this.states = states;
    this.segment = segment;
    this.isNext = isNext;
    this.arity = arity;
    this.room = Heap.thresholdsOf(model.heap).filterResults;
    this.numbers = new Numbering(this.room >> 6);
  }

  /**
   * Starts a loop.
   * @returns the selection for these arguments, or -1 if the loop must visit all messages
   */
  open(a: number, b: number, c: number): number {
    const { numbers, arity } = this;
    const { reads } = this.states;
    let number = arity > 0 ? numbers.of(0, a) : 0;
    if (arity > 1) number = numbers.of(number, b);
    if (arity > 2) number = numbers.of(number, c);
    const selection = number < 0 ? -1 : (this.positions[number] ?? this.add(number, a, b, c));
    if (
      reads.isOn &&
      (selection < 0 ||
        !Heap.isListed(this.model.heap) ||
        (this.isNext && reads.isBuilding) ||
        reads.ask(this.source, selection) < 0)
    )
      reads.giveUp();
    return selection;
  }

  /** The position of the next message that may pass, or -1. */
  next(selection: number, from: number): number {
    const { segment, isNext } = this;
    const elements = segment.elements(isNext);
    const n = elements.count;
    if (selection < 0) return from < n ? from : -1;
    const ordinals = segment.ordinalsOf(elements);
    const chosen = objectAt(this.selections, selection);
    for (let i = from; i < n; i++) {
      const { results } = chosen;
      while (
        i < n &&
        (ordinals[i] as number) >>> 0 < results.length &&
        results[ordinals[i] as number] === FAILS
      )
        i++;
      if (i === n) break;
      const ordinal = ordinals[i] as number;
      if (
        (ordinal >>> 0 < results.length && results[ordinal] === PASSES) ||
        this.result(chosen, i, ordinal) === PASSES
      )
        return i;
    }
    return -1;
  }

  private add(number: number, a: number, b: number, c: number): number {
    const test = (key: number): boolean => this.test(key, a, b, c);
    const selection =
      this.selections.push({ test, results: new Uint8Array(0), list: -1, state: -1 }) - 1;
    this.positions[number] = selection;
    return selection;
  }

  private result(chosen: Selection, position: number, ordinal: number): number {
    const { segment } = this;
    const key = segment.keyOf(segment.elements(this.isNext).items[position] as number);
    // If the test is abandoned, the loop repeats it when it gets to this message.
    const result = attempt(this.model, () => chosen.test(key)) === false ? FAILS : PASSES;
    const { length } = chosen.results;
    if (ordinal >= length && 2 * ordinal < this.room) {
      const larger = new Uint8Array(2 * ordinal + 16);
      larger.set(chosen.results);
      chosen.results = larger;
      this.room -= larger.length - length;
    }
    if (ordinal >= 0 && ordinal < chosen.results.length) chosen.results[ordinal] = result;
    return result;
  }

  /** A number for the messages that pass, or -1 if numbers have run out. */
  private list(selection: number): number {
    const { segment, states, isNext } = this;
    const chosen = objectAt(this.selections, selection);
    // The numbers start again when the current state changes.
    const state = isNext ? states.currentVersion + states.nextVersion : states.currentVersion;
    if (chosen.state === state) return chosen.list;
    let list = 0;
    for (let i = this.next(selection, 0); i >= 0; i = this.next(selection, i + 1))
      list = segment.lists.of(list, segment.keyOf(segment.elements(isNext).items[i] as number));
    chosen.list = list;
    chosen.state = state;
    return list;
  }
}

/**
 * JavaScript for a loop over the wanted elements of a segment.
 * @returns undefined if the formula does not start with a test that reads no state
 */
export function filtered(
  g: Gen,
  p: Path,
  wanted: Wanted,
  position: string,
  ctx: Ctx,
): { first: string; next: string } | undefined {
  const segment = g.buffers?.segments[g.layout.sets.indexOf(p.v.index)];
  if (wanted.isImage === true) return undefined;
  if (g.buffers === undefined || segment === undefined || ctx.path !== undefined) return undefined;
  const element: Code = { js: g.name('e'), rep: 'id' };
  const start = {
    x: wanted.formula,
    ctx: g.bind({ ...ctx, env: wanted.ctx.env, mode: wanted.ctx.mode }, wanted.sym, element),
  };
  const tests: At[] = [];
  for (const at of conjunctsOf(start, wanted.isPremise === true, (call) =>
    inlinedCall(g, call.x, call.ctx),
  )) {
    if (
      tests.length === MAX_CONJUNCTS ||
      readsState(g.analysis, at.x, at.ctx.env) ||
      g.analysis.shows(at.x)
    )
      break;
    tests.push(at);
  }
  for (; tests.length > 0; tests.pop()) {
    const part = outlineAll(g, tests, start.ctx, element);
    if (part === undefined || part.names.length > MAX_ARGUMENTS || part.hasLazyValues) continue;
    if (part.borrowed.some((x) => g.analysis.shows(x) || g.analysis.varies(x))) continue;
    tests.forEach(({ x }, i) =>
      part.ctx.block.out.line(
        `if (!${g.bool(x, { ...part.ctx, env: part.envs[i] })}) return false;`,
      ),
    );
    const filter = g.ref(
      'F',
      new Filter(g.model, g.buffers, segment, p.buffer === 'T', part.names.length),
    );
    g.link.globals.line(
      `${filter}.test = ${declare(g, 'test', { ctx: part.ctx, names: [element.js, ...part.names] }, 'true')};`,
    );
    const selection = g.tmpJs(
      ctx,
      `${filter}.open(${Array.from({ length: MAX_ARGUMENTS }, (_, i) => part.values[i] ?? '0').join(', ')})`,
    );
    return {
      first: `${filter}.next(${selection}, 0)`,
      next: `${filter}.next(${selection}, ${position} + 1)`,
    };
  }
  return undefined;
}
