/**
 * Encodes the scheduler's moves as actions, and selects the moves that a search for races tries in
 * each state.
 */
import { Random } from '../../../checker/index.ts';
import { typedAs } from '../../compare/cast.ts';
import type { Action } from '../contract.ts';
import type { Local } from '../model/graph.ts';

/**
 * The field that marks an action as a completion. Its value is the position of the wrapped call.
 */
export const PENDING = '#pending';
/** The kind of a completion: `run` or `return` for a wrapped call, and `fire` for a timer. */
export const PHASE = '#phase';
/** The field with the two calls that start in one tick. */
const PAIR = '#pair';

/** The one or two calls that a move starts. */
export function callsOf(move: Action): readonly [Action, Action?] {
  return PAIR in move ? typedAs(move[PAIR]) : [move];
}

/**
 * A search of races that nobody has asked for must end soon, so it starts no call after this many
 * moves.
 */
export const MAX_MOVES = 20_000;
/**
 * Pairs are by far the most moves. So that deep states get some of the budget, all pairs are tried
 * only within these shares of it.
 */
const ALL_PAIRS_UNTIL = { first: 0.5, variant: 0.15 } as const;
/** The mean size of a sample of pairs. */
const SAMPLED_PAIRS = 8;

export class MovePlan {
  /** The depth of the first state in which the budget has left out moves. */
  cutAt: number | undefined;
  private readonly budget: number;
  private readonly isWalk: boolean;
  private readonly random: Random = Random.forRun(1, 0);

  /** @param isWalk true to try only a sample of the pairs */
  constructor(budget: number, isWalk: boolean) {
    this.budget = budget;
    this.isWalk = isWalk;
  }

  /** @param spent the number of moves that have run so far */
  select(
    { seen, apart, depth, isVariant }: Local,
    moves: readonly Action[],
    spent: number,
  ): readonly Action[] {
    // A state that is kept apart is on the path of a known surprise, which must not be cut.
    if (spent >= this.budget && apart < 0) {
      this.cutAt ??= depth;
      // The races that have begun still run to their end in one order, because only the end is
      // compared.
      return seen.isBusy === true ? moves.filter((move) => PENDING in move).slice(0, 1) : [];
    }
    if (seen.hasRoomForPair !== true) return moves;
    const calls = moves.filter((move) => !(PENDING in move));
    const pair = (first: Action, second: Action): Action => ({
      type: first.type,
      [PAIR]: [first, second],
    });
    // A race between different calls is easier to read, so it comes first.
    const different = calls.flatMap((first) =>
      calls.filter((second) => second !== first).map((second) => pair(first, second)),
    );
    const pairs = [...different, ...calls.map((call) => pair(call, call))];
    const isShort = spent >= this.budget * ALL_PAIRS_UNTIL[isVariant ? 'variant' : 'first'];
    if (apart >= 0 || pairs.length <= SAMPLED_PAIRS || !(isShort || this.isWalk))
      return [...moves, ...pairs];
    if (isShort) this.cutAt ??= depth;
    return [...moves, ...pairs.filter(() => this.random.below(pairs.length) < SAMPLED_PAIRS)];
  }
}
