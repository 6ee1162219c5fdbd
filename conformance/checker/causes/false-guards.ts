/**
 * Finds the guards that refuse a step in a state, and the values that make them false. The compiled
 * specification decides which guards are false, so a report agrees with the search.
 */
import { formatLoc, type Loc } from '../common/errors.ts';
import { writtenText } from '../common/source-text.ts';
import type { ActionCoverage, GuardCoverage } from '../compile/actions/guards.ts';
import { type ActionInstance, labelsOfInstance } from '../compile/actions/split.ts';
import { compileProgram, loadValues, type Program } from '../compile/program/program.ts';
import { plainLayout } from '../compile/runtime/layout.ts';
import { type Model, withoutProperties } from '../semantics/model.ts';
import type { Id } from '../values/heap.ts';
import { Accounts, type Objection, type Taken } from './accounts.ts';

export interface FalseGuard {
  /** `file:line:column`. */
  readonly at: string;
  readonly file: string;
  readonly line: number;
  /** The source text, on one line. */
  readonly text: string;
  /** If the guard is in a definition that the action calls, this is the call's `file:line`. */
  readonly usedAt?: string;
}

export interface ExplainedGuard extends FalseGuard {
  /** The lines that explain the guard's value. They are empty if it cannot be evaluated again. */
  readonly values: readonly string[];
}

/** The guards that were evaluated and were never true. */
export function refusingGuards(guards: readonly GuardCoverage[]): readonly GuardCoverage[] {
  const failed = guards.filter((guard) => guard.true === 0 && guard.false > 0);
  // A false IF condition only selects the other branch, so it is reported only if no real guard
  // failed.
  return failed.some(({ kind }) => kind === 'guard')
    ? failed.filter(({ kind }) => kind === 'guard')
    : failed;
}

/** The guards that refused the counted steps, in source order. */
export function falseGuardsIn(counted: readonly ActionCoverage[]): readonly FalseGuard[] {
  const guards = counted.flatMap((action) => action.guards);
  return refusingGuards(guards).map(({ at, text, via: [call] = [] }) => {
    const [, file = at, line] = /^(.*):(\d+):\d+$/.exec(at) ?? [];
    return {
      file,
      line: Number(line),
      text,
      at,
      ...(call === undefined ? {} : { usedAt: call.replace(/:\d+$/, '') }),
    };
  });
}

/** Evaluates guards in a program of its own, because counting guards makes a program slower. */
export class GuardCounter {
  readonly model: Model;
  private readonly program: Program;

  constructor(model: Model) {
    this.model = model;
    this.program = compileProgram(withoutProperties(model), plainLayout(model.module), {
      coverage: true,
    });
  }

  get instances(): readonly ActionInstance[] {
    return this.program.instances;
  }

  /** How often each guard is true and false when the chosen action instances run in a state. */
  count(
    state: readonly Id[],
    isChosen: (instance: ActionInstance) => boolean,
  ): readonly ActionCoverage[] {
    const { program } = this;
    program.guardCounts?.fill(0);
    program.setSink({ action: -1, steps: false, offer: () => false, take() {} });
    loadValues(program, state);
    program.instances.forEach((instance, i) => {
      if (isChosen(instance)) program.step(i);
    });
    return program.coverage() ?? [];
  }

  /** The guards that refuse a step. A step without parameters stands for the whole action. */
  falseGuards({ before, name, parameters }: Omit<Taken, 'after'>): readonly FalseGuard[] {
    const isStep = (label: Pick<ActionInstance, 'name' | 'parameters'>): boolean =>
      label.name === name &&
      (parameters.length === 0 || label.parameters.every((p, n) => p.value === parameters[n]));
    return falseGuardsIn(this.count(before, (instance) => labelsOfInstance(instance).some(isStep)));
  }
}

/**
 * Adds the values to the false guards of a step. They come from the objection that the explorer
 * shows too, for the choice below an `\E` that is nearest to the step.
 */
export function withValues(
  model: Model,
  step: Taken,
  guards: readonly FalseGuard[],
): readonly ExplainedGuard[] {
  const misses = objectionTo(model, step).filter(({ grounds }) => grounds[0]?.holds === false);

  return guards.map((guard) => {
    const miss =
      misses.find(({ loc }) => formatLoc(loc) === guard.at) ??
      misses.find(({ loc }) => contains(loc, guard));
    return { ...guard, values: miss === undefined ? [] : valueLines(guard, miss) };
  });
}

/** The step's `\E` over an empty set, which refuses the step although it is no guard. */
export function emptyChoices(model: Model, step: Taken): readonly ExplainedGuard[] {
  const misses = objectionTo(model, step).filter(({ isEmptyChoice }) => isEmptyChoice);
  return misses.map(({ loc }) => ({
    file: loc.source.path,
    line: loc.line,
    text: writtenText(loc),
    at: formatLoc(loc),
    values: ['the set is empty'],
  }));
}

function objectionTo(model: Model, step: Taken): Objection['misses'] {
  try {
    return new Accounts(model).objection(step)?.misses ?? [];
  } catch {
    // The failure must be reported even if its values cannot be evaluated.
    return [];
  }
}

/** Whether a conjunct contains the guard, or the call that leads to it. */
function contains({ source, line, endLine }: Loc, guard: FalseGuard): boolean {
  const places = [`${guard.file}:${guard.line}`, guard.usedAt];
  for (let n = line; n <= endLine; n++) if (places.includes(`${source.path}:${n}`)) return true;
  return false;
}

/** The grounds have values in place of parameters, as in `TermAt(s1, 1) = currentTerm[s1]`. */
function valueLines(
  guard: FalseGuard,
  { grounds }: Objection['misses'][number],
): readonly string[] {
  return grounds.flatMap(({ within, formula, holds, facts }) => {
    const values = facts.length === 0 ? [] : [`with ${facts.join('; ')}`];
    if (formula === guard.text) return values;
    if (holds === undefined || formula === 'FALSE') return [];
    const where = within === undefined ? '' : `in ${within}, `;
    return [`${where}${formula} is ${holds}`, ...values].join(', ');
  });
}
