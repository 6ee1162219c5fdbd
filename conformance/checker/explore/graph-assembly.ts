/**
 * Joins the pieces of a graph that several threads have recorded. The threads number states in any
 * order, so the states are numbered again, breadth first. The result is the graph that one thread
 * would record, and it grows in the same order.
 */
import { CapacityError } from '../common/capacity.ts';
import { withRoom } from '../values/storage.ts';
import type { BehaviourGraph, GraphPiece } from './behaviour-graph.ts';

export class GraphAssembly {
  private readonly graph: BehaviourGraph;
  /**
   * By the threads' number of a state: its number in the graph plus one, or 0 if no edge of the
   * graph leads to it yet.
   */
  private numbers: Int32Array = new Int32Array(0);
  /** The inverse of `numbers`, for the `found` states that have a number in the graph. */
  private originals: Int32Array = new Int32Array(0);
  private found = 0;
  /**
   * Two words by the threads' number of a state: the key of its piece, or 0 until that arrives, and
   * its position in the piece.
   */
  private places: Int32Array = new Int32Array(0);
  /** The pieces with states that are not in the graph yet. */
  private readonly pieces: Map<number, { readonly piece: GraphPiece; left: number }> = new Map();
  private lastKey = 0;

  /** @param roots the number of initial states, which have the first numbers */
  constructor(graph: BehaviourGraph, roots: number) {
    this.graph = graph;
    for (let n = 0; n < roots; n++) this.numberOf(n);
  }

  /** Takes over a piece. Pieces may arrive in any order. */
  receive(piece: GraphPiece): void {
    const { first, to } = piece;
    // A state on disk has no number, so a step to it cannot be recorded.
    if (to.includes(-1))
      throw new CapacityError(
        'the states of the graph do not fit into memory, where several workers can keep about 2^27 states',
      );
    const key = ++this.lastKey;
    this.pieces.set(key, { piece, left: first.length - 1 });
    for (let i = 0; i < first.length - 1; i++) {
      const at = 2 * (to[first[i] ?? 0] ?? 0);
      this.places = withRoom(this.places, at + 1);
      this.places[at] = key;
      this.places[at + 1] = i;
    }
  }

  /**
   * Adds the next state to the graph.
   * @returns false if there is none, or if its piece has not arrived
   */
  advance(): boolean {
    const { graph, places, pieces } = this;
    if (graph.states === this.found) return false;
    const at = 2 * this.original(graph.states);
    const key = places[at] ?? 0;
    const waiting = pieces.get(key);
    if (waiting === undefined) return false;
    const { first, to } = waiting.piece;
    const i = places[at + 1] ?? 0;
    for (let edge = first[i] ?? 0; edge < (first[i + 1] ?? 0); edge++)
      to[edge] = this.numberOf(to[edge] ?? 0);
    graph.append(waiting.piece, i);
    if (--waiting.left === 0) pieces.delete(key);
    return true;
  }

  /** The threads' number of a state of the graph. */
  original(n: number): number {
    return this.originals[n] ?? 0;
  }

  private numberOf(original: number): number {
    if (original >= this.numbers.length) this.numbers = withRoom(this.numbers, original);
    const known = this.numbers[original] ?? 0;
    if (known > 0) return known - 1;
    this.originals = withRoom(this.originals, this.found);
    this.originals[this.found] = original;
    this.numbers[original] = this.found + 1;
    return this.found++;
  }
}
