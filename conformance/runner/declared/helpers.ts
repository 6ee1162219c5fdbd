/** Finds the helper definition whose result differs between the two sides. */

import type { Tagged } from '../../../src/core/index.ts';
import {
  compileProgram,
  formatLoc,
  loadValues,
  type OpSym,
  type Program,
} from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { callText } from '../compare/action-text.ts';
import { calledDefinitions } from '../compare/called.ts';
import type { HelperDifference } from '../compare/findings.ts';
import { miscalled } from '../compare/fit.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import type { Pair } from '../compare/paired-states.ts';
import type { HelperCall } from '../compare/refinement.ts';
import { explicit } from '../compare/tla.ts';
import type { MappedSides } from '../mapped/sides.ts';

interface WithHelpers<S, A extends Tagged> extends MappedSides<S, A> {
  actionsOf(label: number, state: S): readonly A[];
}

/** A state in which to compare helpers, with the actions that may have called them. */
interface Situation<S, A extends Tagged> {
  readonly at: Pair<S>;
  /** The code's actions that may be at fault. */
  readonly actions: readonly A[];
  /** The names of the corresponding actions in the specification. */
  readonly steps: readonly string[];
}

/**
 * Returns the states in which to compare helpers. For a skipped step, these are the states before
 * and after the code's action.
 */
function situationsOf<S, A extends Tagged>(
  sides: WithHelpers<S, A>,
  from: Pair<S>,
  m: Mismatch<S, A>,
): readonly Situation<S, A>[] {
  switch (m.kind) {
    case 'spec-only': {
      const label = sides.labelOfInstance[m.instance] ?? -1;
      return [
        {
          at: from,
          actions: sides.actionsOf(label, from.state),
          steps: [sides.action(label)?.name ?? ''],
        },
      ];
    }
    case 'code-only':
    case 'not-a-stutter':
    case 'no-sequence':
      return [
        {
          at: from,
          actions: [m.successor.action],
          steps: m.successor.claim.steps.map((s) => s.name),
        },
      ];
    case 'left-out':
      return [from, m.reached].map((at) => ({
        at,
        actions: [m.action],
        steps: [...m.taken, m.step].map((s) => s.name),
      }));
    case 'no-such-step':
    case 'code-failed':
    case 'broken':
      return [];
  }
}

/** Finds the helper that causes a mismatch, among the helpers that the binding lists. */
export function helperOf<S, A extends Tagged>(
  sides: WithHelpers<S, A>,
  from: Pair<S>,
  m: Mismatch<S, A>,
): HelperDifference | undefined {
  if (sides.refinement.helpers === undefined) return undefined;
  for (const situation of situationsOf(sides, from, m)) {
    const found = helperDifference(sides, situation);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * For each model, a program that can call the helpers with these names. It is compiled when the
 * first divergence is reported.
 */
const callables = new WeakMap<Program, { readonly names: string; readonly program: Program }>();

/**
 * Returns the innermost helper that the steps use and whose result differs between the two sides,
 * if there is one.
 */
export function helperDifference<S, A extends Tagged>(
  { program, refinement: { helpers = {} } }: WithHelpers<S, A>,
  { at, actions, steps }: Situation<S, A>,
): HelperDifference | undefined {
  const { module } = program.model;
  const definition = (name: string): readonly OpSym[] => {
    const sym = module.lookup(name);
    return sym?.k === 'op' ? [sym] : [];
  };
  const roots = steps.flatMap(definition);
  const names = Object.keys(helpers).filter((name) =>
    definition(name).some((op) => roots.some((root) => uses(root, op))),
  );
  if (names.length === 0) return undefined;
  const helperProgram = callable(program, Object.keys(helpers));
  loadValues(helperProgram, at.values);
  const found = names.flatMap((name) => {
    const calls = actions.flatMap(
      (action) => attempt(() => helpers[name]?.(at.state, action)) ?? [],
    );
    const different = calls
      .map((call) => difference(helperProgram, name, call))
      .find((d) => d !== undefined);
    return different === undefined ? [] : definition(name).map((op) => ({ op, different }));
  });
  const innermost =
    found.find(({ op }) => found.every((other) => other.op === op || !uses(op, other.op))) ??
    found[0];
  return innermost && { ...innermost.different, source: formatLoc(innermost.op.loc) };
}

function uses({ body }: OpSym, wanted: OpSym): boolean {
  return body !== undefined && calledDefinitions([body]).has(wanted);
}

function callable(program: Program, names: readonly string[]): Program {
  const known = callables.get(program);
  if (known?.names === names.join()) return known.program;
  const made = compileProgram(program.model, program.layout, {
    calls: { actions: [], values: names, next: [] },
  });
  callables.set(program, { names: names.join(), program: made });
  return made;
}

/**
 * Compares one call. A call that fails in the specification is ignored, because the action would
 * never make it.
 */
function difference(
  program: Program,
  name: string,
  call: HelperCall,
): Omit<HelperDifference, 'source'> | undefined {
  const { heap } = program.model;
  const { of, is } = call;
  if (miscalled(program, name, call) !== undefined) return undefined;
  const found = attempt(() => explicit(heap, program.value(name, ...of)));
  if (found === undefined || found === is) return undefined;
  const parameters = of.map((x) => heap.toText(x));
  return { name, call: callText(name, parameters), spec: found, code: is };
}
