/**
 * With `-difftrace`, TLC prints only the variables that changed. This module fills in the others.
 *
 * TLC versions after 1.7.4 treat the end of a breadth-first counterexample differently. They print
 * the last state in full, and compare the second-to-last state with the state two steps before it.
 */

import type { Source } from '../checker/index.ts';
import { refuse } from './itf/scanner.ts';
import type { WrittenState } from './trace.ts';
import { type TlaNode, textOfNode } from './value.ts';

export interface PrintedState extends WrittenState<TlaNode> {
  /** True if an empty line follows the state, which shows that it was not truncated. */
  readonly hasEnd: boolean;
}

type Values = ReadonlyMap<string, TlaNode>;

/**
 * Matches output in which every state was compared with its predecessor: from TLC up to 1.7.4,
 * `lockstep tlc`, a simulation or a deadlock.
 */
const COMPARES_WITH_PREDECESSOR =
  /TLC2 Version 2\.\d+ of \d|as lockstep has it|Simulation using seed|Deadlock reached/;

/**
 * Fills in the omitted variables. A damaged state is left incomplete, so that it is reported later;
 * it is recognized because it is truncated or repeats an unchanged value.
 * @throws TlaError `usage` if a value depends on which earlier state TLC compared with
 */
export function completed(
  source: Source,
  printed: readonly PrintedState[],
): readonly WrittenState<TlaNode>[] {
  const states: WrittenState<TlaNode>[] = [];
  const size = printed[0]?.values.size ?? 0;
  for (const [i, state] of printed.entries()) {
    const mayLag = i === printed.length - 2 && printed[i + 1]?.values.size === size;
    const bases =
      state.values.size < size && state.hasEnd ? states.slice(mayLag ? -2 : -1).reverse() : [];
    const [values = state.values, other] = bases.flatMap(
      (base) => changed(base.values, state.values) ?? [],
    );
    const unclear =
      other && [...values.keys()].find((name) => !isSame(values.get(name), other.get(name)));
    if (unclear !== undefined && !COMPARES_WITH_PREDECESSOR.test(source.text)) {
      const message = `with -difftrace, this version of TLC does not tell the value of ${unclear} in state ${i + 1}; run it without that option`;
      refuse(source, state, message);
    }
    states.push({ ...state, values });
  }
  return states;
}

/**
 * Applies the changes to a state. Returns undefined if one of them changes nothing, because TLC
 * would not have printed it.
 */
function changed(base: Values, changes: Values): Values | undefined {
  return [...changes].some(([name, node]) => isSame(base.get(name), node))
    ? undefined
    : new Map([...base, ...changes]);
}

function isSame(a: TlaNode | undefined, b: TlaNode | undefined): boolean {
  return a !== undefined && b !== undefined && textOfNode(a) === textOfNode(b);
}
