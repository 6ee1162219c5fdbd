/**
 * Runtime helpers that enumerate lazy sets. Their errors give the location of the expression that
 * is too large.
 */
import { type Loc, TlaError, withPlace } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import {
  Heap,
  K_FN,
  K_LAZY,
  K_REC,
  K_SET,
  L_FILTER,
  L_FUNCTION,
  L_SUBSET,
} from '../../values/heap.ts';

/**
 * Where each value that cannot be listed became a part of another value. Constants are evaluated by
 * other programs, so this belongs to the heap.
 */
const origins = new WeakMap<Heap, Map<number, Loc | undefined>>();

export function listing(heap: Heap, locs: readonly Loc[]): object {
  const places = getOrCompute(origins, heap, () => new Map());
  const at = (loc: Loc | undefined, work: () => number): number => withPlace(work, () => loc);
  const list = (id: number, loc: number): number => at(locs[loc], () => heap.norm(id));
  const settle = (id: number, loc: number): number => {
    const settled = at(locs[loc], () => Heap.settle(heap, id));
    if (settled === id) places.set(id, locs[loc]);
    return settled;
  };
  const listSet = (id: number, loc: number): number => {
    const set = heap.kind(id) < K_LAZY ? id : list(id, loc);
    if (heap.kind(set) === K_SET) return set;
    throw new TlaError(
      'evaluation',
      `A set that can be enumerated is expected here, but the value is ${heap.toText(id)}`,
      locs[loc],
    );
  };
  return {
    NORM: (id: number, loc: number) => (heap.kind(id) < K_LAZY ? id : list(id, loc)),
    // As `NORM`, for a value that must be a set.
    SET: (id: number, loc: number) => (heap.kind(id) === K_SET ? id : listSet(id, loc)),
    SETTLE: (id: number, loc: number) => (heap.kind(id) < K_LAZY ? id : settle(id, loc)),
    // Fails if a value of a state cannot be enumerated. TLC notices that only when it computes the
    // fingerprint, so the state is still counted.
    LISTED: (
      sink: { passed(states: number): void },
      slots: Int32Array,
      from: number,
      n: number,
    ) => {
      for (let i = from; i < from + n; i++) {
        const id = slots[i] as number;
        if (heap.isSettled(id)) continue;
        sink.passed(1);
        const lazy = lazyPart(heap, id);
        at(places.get(lazy), () => refuse(heap, lazy));
      }
    },
  };
}

/** The first lazy set in a value that contains one. */
function lazyPart(heap: Heap, id: number): number {
  const kind = heap.kind(id);
  if (kind >= K_LAZY) return id;
  const part = heap
    .parts(id)
    .slice(kind === K_REC || kind === K_FN ? 1 : 0)
    .find((one) => !heap.isSettled(one));
  return lazyPart(heap, part ?? heap.domain(id));
}

/** Throws for a lazy set that no state can contain. */
function refuse(heap: Heap, id: number): never {
  const kind = heap.kind(id);
  const operands = heap
    .parts(id)
    .slice(0, kind === L_FILTER || kind === L_FUNCTION ? 1 : undefined);
  const size = heap.sizeBound(kind === L_FUNCTION ? heap.domain(id) : id);
  if (kind === L_SUBSET && size >= 2 ** 31 && size < Infinity)
    throw new TlaError(
      'evaluation',
      `${heap.toText(id)} has too many elements to count in 32 bits`,
    );
  // This fails with the limit that the set exceeds.
  if (size < Infinity) heap.norm(id);
  const infinite = operands.find((one) => !heap.isSettled(one) && heap.sizeBound(one) === Infinity);
  if (infinite !== undefined) return refuse(heap, lazyPart(heap, infinite));
  throw new TlaError(
    'evaluation',
    `A state cannot contain ${heap.toText(id)}, because it cannot be listed`,
  );
}
