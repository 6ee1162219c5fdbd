/**
 * Sums up a state in a few facts, such as "a process is leader, and its term is not the highest".
 * Facts name no process and hardly any number, so a large model has only some thousands of them.
 * Growing sets, such as the messages, are left out.
 */
import { nth } from '../../common/cast.ts';
import type { Program } from '../../compile/program/program.ts';
import { mixA } from '../../compile/runtime/buffers.ts';
import type { Shape } from '../../compile/runtime/layout.ts';
import {
  type Heap,
  K_BOOL,
  K_INT,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
} from '../../values/heap.ts';
import type { Place, Step } from './scout.ts';
import { keysIn } from './step-groups.ts';

/**
 * A part of the state, and the process that it belongs to. All shared parts belong to one extra
 * process.
 */
interface Cell {
  readonly slot: number;
  /** Set if the slot holds a whole function, of which the cell is this element. */
  readonly position?: number;
  readonly owner: number;
}

/** Numbers that belong to no process are told apart up to this size. */
const MAX_NUMBER = 100;
/** Sizes and counts from this one on are alike. */
const MANY = 3;

export class Abstraction {
  private readonly heap: Heap;
  private readonly processes: readonly number[];
  /** A column has the cells of one variable or one field. */
  private readonly columns: readonly (readonly Cell[])[];
  private readonly initial: Int32Array;
  /** The row that `classes` describes. */
  private row: Int32Array;
  /** For each column, the class of each process's values. It is 0 if they are the initial ones. */
  private readonly classes: number[][];

  constructor(
    { layout, model: { heap } }: Program,
    processes: readonly number[],
    initial: Int32Array,
  ) {
    this.heap = heap;
    this.processes = processes;
    this.initial = initial;
    this.row = initial;
    const shared = processes.length;
    const columns = new Map<string, Cell[]>();
    const add = (name: string, cell: Cell): unknown =>
      columns.get(name)?.push(cell) ?? columns.set(name, [cell]);
    const divide = (shape: Shape, slot: number, name: string, owner: number): void => {
      if (shape.k === 'set') return;
      if (shape.k === 'atom') {
        const owners =
          owner === shared
            ? keysIn(heap, nth(initial, slot)).map((key) => processes.indexOf(key))
            : [];
        if (owners.length === 0 || owners.includes(-1)) add(name, { slot, owner });
        else owners.forEach((p, position) => add(name, { slot, position, owner: p }));
        return;
      }
      let at = slot;
      (shape.k === 'fn' ? shape.keys : shape.fields).forEach((key, i) => {
        const part = shape.k === 'fn' ? shape.elem : nth(shape.elems, i);
        const p = processes.indexOf(key);
        divide(
          part,
          at,
          p < 0 && heap.kind(key) === K_STR ? `${name}.${i}` : name,
          owner === shared && p >= 0 ? p : owner,
        );
        at += part.size;
      });
    };
    layout.shapes.forEach((shape, v) => divide(shape, nth(layout.base, v), String(v), shared));
    this.columns = [...columns.values()];
    this.classes = this.columns.map((column) => this.classify(column));
  }

  /** The hashes of the facts that the step to this place has brought about. */
  facts({ row, step }: Place): readonly number[] {
    if (step === undefined) return [];
    const { classes, columns } = this;
    const shared = this.processes.length;
    const facts = [repetition(step)];
    this.describe(step.from.row);
    for (const [c, before] of this.describe(row))
      nth(classes, c).forEach((own, p, all) => {
        if (own === before[p]) return;
        const part = mixA(own, c);
        facts.push(mixA(part, Math.min(MANY, all.filter((other) => other === own).length)));
        // The sum makes the order of the two columns irrelevant.
        for (let d = 0; d < columns.length; d++)
          if (d !== c && (p < shared ? columns[d]?.[0]?.owner !== shared : shared === 0))
            facts.push((part + mixA(classes[d]?.[p] ?? 0, d)) | 0);
      });
    return facts;
  }

  /** Updates `classes`. @returns the columns that have changed, with their former classes */
  private describe(row: Int32Array): readonly (readonly [number, readonly number[]])[] {
    const changed: [number, readonly number[]][] = [];
    const former = this.row;
    if (former === row) return changed;
    this.row = row;
    this.columns.forEach((column, c) => {
      if (column.every(({ slot }) => row[slot] === former[slot])) return;
      changed.push([c, nth(this.classes, c)]);
      this.classes[c] = this.classify(column);
    });
    return changed;
  }

  private classify(column: readonly Cell[]): number[] {
    const classes = new Array<number>(this.processes.length + 1).fill(0);
    const values = column.map((cell) => this.valueOf(cell, this.row));
    // If a process has several cells, their ranks would give too many classes.
    const rivals = column[0]?.owner === column[1]?.owner ? [] : values;
    column.forEach((cell, i) => {
      const value = nth(values, i);
      const { owner } = cell;
      if (value !== this.valueOf(cell, this.initial))
        classes[owner] = (nth(classes, owner) + mixA(this.classOf(value, owner, rivals), 0)) | 0;
    });
    return classes;
  }

  /** @param rivals the values of all processes in the same column */
  private classOf(value: number, owner: number, rivals: readonly number[]): number {
    const { heap } = this;
    const kind = heap.kind(value);
    if (kind !== K_INT && this.processes.includes(value))
      return value === this.processes[owner] ? -2 : -3;
    if (kind === K_STR || kind === K_BOOL || kind === K_MODEL) return heap.hashOfA(value);
    const size = this.sizeOf(value);
    if (kind === K_SET || rivals.length === 1)
      return Math.min(
        Math.abs(size),
        kind === K_INT || this.processes.length === 0 ? MAX_NUMBER : MANY,
      );
    return rivals.reduce(
      (bits, rival) => bits | Number(this.sizeOf(rival) > size) | this.conflict(value, rival),
      0,
    );
  }

  /**
   * 0 unless the values are sequences that have diverged. Otherwise it tells whether `a` has the
   * smaller last element.
   */
  private conflict(a: number, b: number): number {
    const { heap } = this;
    const common =
      heap.kind(a) === K_SEQ && heap.kind(b) === K_SEQ ? Math.min(heap.len(a), heap.len(b)) : 0;
    if (common === 0 || heap.at(a, common) === heap.at(b, common)) return 0;
    return this.sizeOf(heap.at(a, heap.len(a))) < this.sizeOf(heap.at(b, heap.len(b))) ? 2 : 4;
  }

  private sizeOf(value: number): number {
    const { heap } = this;
    const kind = heap.kind(value);
    if (kind === K_INT) return heap.intVal(value);
    if (kind === K_SEQ) return heap.len(value);
    if (kind === K_SET) return heap.size(value);
    let sum = 0;
    for (let i = 0; kind === K_REC && i < heap.fnSize(value); i++)
      sum += this.sizeOf(heap.fnValue(value, i));
    return sum;
  }

  private valueOf({ slot, position }: Cell, row: Int32Array): number {
    const { heap } = this;
    const value = nth(row, slot);
    const hasElement =
      position !== undefined &&
      heap.kind(value) === heap.kind(nth(this.initial, slot)) &&
      position < heap.fnSize(value);
    return hasElement ? heap.fnValue(value, position) : value;
  }
}

/** The fact that a path has taken its last action so many times, and by so many processes. */
function repetition(last: Step): number {
  const { action } = last.group;
  const actors: (number | undefined)[] = [];
  for (
    let step: Step | undefined = last;
    step !== undefined && actors.length <= MANY;
    step = step.from.step
  )
    if (step.group.action === action) actors.push(step.group.processes[0]);
  return mixA(mixA(actors.length, new Set(actors).size), action);
}
