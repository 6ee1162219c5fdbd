/**
 * A fast-check arbitrary that is written as a function of random choices. It records the choices,
 * and shrinks them instead of the value. So a smaller value comes from the same function, and its
 * parts still fit together.
 */
import { Arbitrary, type Random, Stream, Value } from 'fast-check';
import { Random as Seeded } from '../../checker/index.ts';
import { typedAs } from '../compare/cast.ts';
import type { Draw } from '../compare/wide.ts';

/** What fast-check keeps beside a value, to shrink it later. */
interface Context {
  readonly choices: readonly number[];
  /** The number of new values that shrinking has drawn so far. */
  readonly redrawn: number;
  /**
   * The edit that led here. Shrinking goes on from there, because the edits before it have just
   * failed.
   */
  readonly attempt: Attempt | undefined;
}

/**
 * An edit changes the meaning of all later choices, so edits alone seldom get from a long log to a
 * short one. Shrinking therefore first draws this many new values with low choices, and tries those
 * that are much smaller.
 */
const REDRAWS = 300;
/** The first choices of a function usually decide the size of its value, so only those are low. */
const EARLY = 8;
const MUCH_SMALLER = 0.9;

/** An edit of the choices from `at` to `at + size`. */
interface Attempt {
  readonly at: number;
  readonly size: number;
}

function drawOf(choose: (n: number) => number): Draw {
  const below = (n: number): number => (n < 2 ? 0 : choose(Math.floor(n)));
  return {
    below,
    oneIn: (n) => below(n) === n - 1,
    pick: <T>(items: readonly T[]): T => {
      if (items.length === 0) throw new Error('pick needs at least one item');
      return typedAs(items[below(items.length)]);
    },
  };
}

/**
 * Blocks of choices, largest first. The list starts at `from` and wraps around, so that it is
 * complete.
 */
function blocks(length: number, from: Attempt | undefined): readonly Attempt[] {
  const all: Attempt[] = [];
  for (let size = 2 ** Math.ceil(Math.log2(length)); size >= 1; size /= 2)
    for (let at = 0; at < length; at += size) all.push({ at, size });
  const first = all.findIndex(
    ({ at, size }) =>
      from !== undefined && (size < from.size || (size === from.size && at >= from.at)),
  );
  return first < 0 ? all : [...all.slice(first), ...all.slice(0, first)];
}

/**
 * Smaller forms of the choices: a block is set to zero or left out, or a single choice is lowered.
 */
function* edits(choices: readonly number[], { at, size }: Attempt): Generator<readonly number[]> {
  const block = choices.slice(at, at + size);
  const replaced = (...by: readonly number[]): readonly number[] => [
    ...choices.slice(0, at),
    ...by,
    ...choices.slice(at + size),
  ];
  const [first = 0] = block;
  if (block.every((choice) => choice === 0)) return;
  yield replaced(...block.map(() => 0));
  yield replaced();
  if (size > 1) return;
  for (const lower of new Set([0, Math.floor(first / 2), first - 1])) {
    if (lower > 0) yield replaced(lower);
    // The choice may be the length of a list, whose items come next.
    yield [...choices.slice(0, at), lower, ...choices.slice(at + 1 + first - lower)];
  }
}

/**
 * The order in which shrinking moves: fewer choices, and then lower ones. It ensures that shrinking
 * ends.
 */
function isSmaller(a: readonly number[], b: readonly number[]): boolean {
  if (a.length !== b.length) return a.length < b.length;
  const at = a.findIndex((choice, i) => choice !== b[i]);
  return at >= 0 && (a[at] ?? 0) < (b[at] ?? 0);
}

class Drawn<T> extends Arbitrary<T> {
  private readonly build: (draw: Draw) => T;

  constructor(build: (draw: Draw) => T) {
    super();
    this.build = build;
  }

  generate(random: Random): Value<T> {
    const { value, choices } = this.built((n) => random.nextInt(0, n - 1));
    return new Value(value, { choices, redrawn: 0, attempt: undefined } satisfies Context);
  }

  canShrinkWithoutContext(_value: unknown): _value is T {
    return false;
  }

  shrink(_value: T, context: unknown): Stream<Value<T>> {
    return context === undefined
      ? Stream.nil()
      : new Stream(this.smaller(typedAs<Context>(context)));
  }

  private *smaller({ choices: old, redrawn, attempt: last }: Context): Generator<Value<T>> {
    for (let n = redrawn; n < REDRAWS; n++) {
      const random = Seeded.forRun(1, n);
      const limit = MUCH_SMALLER * old.length;
      const { value, choices } = this.built((count, position) =>
        Math.min(random.below(count), position < EARLY ? random.below(count) : count),
      );
      if (choices.length < limit)
        yield new Value(value, { choices, redrawn: n + 1, attempt: undefined } satisfies Context);
    }
    for (const attempt of blocks(old.length, last)) {
      for (const edited of edits(old, attempt)) {
        const { value, choices } = this.built((n, position) =>
          Math.min(edited[position] ?? 0, n - 1),
        );
        if (isSmaller(choices, old))
          yield new Value(value, { choices, redrawn: REDRAWS, attempt } satisfies Context);
      }
    }
  }

  private built(choose: (n: number, position: number) => number): {
    readonly value: T;
    readonly choices: readonly number[];
  } {
    const choices: number[] = [];
    const draw = drawOf((n) => {
      const choice = choose(n, choices.length);
      choices.push(choice);
      return choice;
    });
    return { value: this.build(draw), choices };
  }
}

export function drawn<T>(build: (draw: Draw) => T): Arbitrary<T> {
  return new Drawn(build);
}
