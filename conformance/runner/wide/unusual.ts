/**
 * Finds the unusual steps of long random walks, where a comparison is most likely to show something
 * new. The shape of a step says which fields it changes, roughly how large they are, and roughly
 * how much they change. For example, a step that shortens a long log has another shape than one
 * that appends to it.
 */
import { asRecord } from '../../../src/core/assert.ts';
import type { Tagged } from '../../../src/core/index.ts';
import type { Random } from '../../checker/index.ts';
import { type ActionInfos, isObject, lengthOf } from './action-info.ts';
import type { Run } from './long-walk.ts';

/** Changes are followed down to this depth, which reaches the parts of a process's fields. */
const DEPTH = 4;

/** Sorts numbers into 0, 1, a few and many, with their signs. */
function roughly(n: number): number {
  const size = Math.abs(n);
  return Math.sign(n) * (size < 2 ? 1 : size < 8 ? 2 : 3);
}

function sizeOf(x: unknown): number | undefined {
  if (typeof x === 'number') return x;
  return isObject(x) ? lengthOf(x) : undefined;
}

export class Unusual {
  private readonly infos: ActionInfos;
  private readonly counts: Map<string, number> = new Map();

  constructor(infos: ActionInfos) {
    this.infos = infos;
  }

  /** Returns the positions of the states before the most unusual steps. */
  choose<S>(
    { states, actions }: Run<S, Tagged>,
    count: number,
    random: Random,
  ): ReadonlySet<number> {
    const scores = actions.map((action, at) => {
      const { kind } = this.infos.of(action);
      const changes = new Set<string>();
      this.collect(states[at], states[at + 1], '', 0, changes);
      // The first step of each kind comes first. The random factor gives every other step a chance.
      const score = Math.min(this.seen(kind), 1) + this.seen(`${kind} ${[...changes]}`);
      return { at, score: score * (1 + random.below(100)) };
    });
    const chosen = scores.sort((a, b) => a.score - b.score).slice(0, count);
    return new Set(chosen.map(({ at }) => at));
  }

  /** Counts a shape, and returns how often it was seen before. */
  private seen(shape: string): number {
    const count = this.counts.get(shape) ?? 0;
    this.counts.set(shape, count + 1);
    return count;
  }

  private collect(
    from: unknown,
    to: unknown,
    path: string,
    depth: number,
    changes: Set<string>,
  ): void {
    if (from === to) return;
    const before = sizeOf(from);
    const after = sizeOf(to);
    if (before !== undefined && after !== undefined)
      changes.add(`${path} ${roughly(before)} ${roughly(after - before)}`);
    else if (isObject(from) && isObject(to) && depth < DEPTH) {
      for (const [field, value] of Object.entries(to))
        this.collect(
          asRecord(from)[field],
          value,
          `${path}.${this.anonymous(field)}`,
          depth + 1,
          changes,
        );
    } else changes.add(`${path} ${typeof to === 'string' ? this.anonymous(to) : typeof to}`);
  }

  /** The same step of another process is not unusual. */
  private anonymous(text: string): string {
    return this.infos.names.has(text) ? '*' : text;
  }
}
