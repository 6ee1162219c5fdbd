/** A divergence as `--json` prints it. It contains everything that the text report shows. */

import { formatLoc, type Heap, type Model } from '../../checker/index.ts';
import type { Divergence } from '../compare/findings.ts';
import { stateDifferences } from './diff.ts';
import type { SourceExcerpt } from './excerpt.ts';
import { closestOutcomes, reportModel } from './text.ts';

/** The variables of a state, with values in TLA+ notation. */
type StateDocument = Readonly<Record<string, string>>;

/**
 * The changes that a step makes. A set has an entry for each element that it gains (`before` is
 * null) or loses (`after` is null).
 */
export type Changes = readonly {
  readonly path: string;
  readonly before: string | null;
  readonly after: string | null;
}[];

export interface DivergenceDocument {
  readonly kind: string;
  readonly message: string;
  /** What a stateful system printed before it failed. */
  readonly output?: string;
  /** The labels of the steps from an initial state to the state where the sides differ. */
  readonly path: readonly (string | null)[];
  /** Set if no path to the state is known, as for a generated state. */
  readonly mayBeUnreachable?: true;
  /** The code's steps from a generated state to that state. */
  readonly earlierSteps?: readonly string[];
  /** For each step of the path, the location of its action in the specification. */
  readonly pathSources: readonly (string | null)[];
  /** For each step of the path, the changes that it makes. */
  readonly pathChanges: readonly Changes[];
  /** The state at the end of the path, or null if the initial states differ. */
  readonly state: StateDocument | null;
  readonly step: string | null;
  /** They help to read the difference, or say how to accept it. */
  readonly notes?: readonly string[];
  /** The specification's step that is in dispute. `step` may describe it in the code's terms. */
  readonly call?: { readonly action: string; readonly parameters: readonly string[] };
  /** The next state on each side, or null for a side that does not take the step. */
  readonly next: { readonly spec: StateDocument | null; readonly code: StateDocument | null };
  /**
   * The number of states that the step can lead to on each side. `next` contains the two that are
   * most alike.
   */
  readonly outcomes: { readonly spec: number; readonly code: number };
  /**
   * The specification steps that the binding claims for the code's step, the position of the
   * impossible one, and the changes made before it.
   */
  readonly sequence?: {
    readonly steps: readonly string[];
    readonly at: number;
    readonly outcomes: number;
    readonly changes: Changes;
  };
  /** The specification step that the code skipped, the steps that it took, and their changes. */
  readonly omitted?: {
    readonly step: string;
    readonly taken: readonly string[];
    readonly changes: Changes;
  };
  /** The rule of the binding that the code breaks. */
  readonly rule?: string;
  /**
   * The helper definition in which the difference arises, with the result on each side and its
   * location in the specification.
   */
  readonly helper?: {
    readonly name: string;
    readonly call: string;
    readonly spec: string;
    readonly code: string;
    readonly source: string;
  };
  /** How the sides differ after the step. A side that does not take the step stays in `state`. */
  readonly differences: readonly {
    readonly path: string;
    readonly spec: string | null;
    readonly code: string | null;
  }[];
  readonly specSource: string | null;
  readonly codeSource: string | null;
  /** The file with the trace. */
  readonly trace: string | null;
  readonly replay: string | null;
  /**
   * The false guards of the specification, with their locations, if only the code takes the step.
   */
  readonly guards?: readonly string[];
  /** For each false guard, the lines that explain its value. */
  readonly guardValues?: readonly (readonly string[])[];
  /** The user's frames of an exception, innermost first. `codeSource` is then the first frame. */
  readonly stack?: readonly string[];
  /** The lines of the action on each side. */
  readonly specExcerpt?: SourceExcerpt | undefined;
  readonly codeExcerpt?: SourceExcerpt | undefined;
  /**
   * The guard of the code that refuses a step of the specification, with its location. It is only
   * set in a replay.
   */
  readonly codeGuard?: string;
  /** A URL or a command that opens the state in the explorer. */
  readonly explorer?: string;
}

export type StateValues = readonly number[] | undefined;

export function changesOf({ heap, module }: Model, from: StateValues, to: StateValues): Changes {
  if (from === undefined || to === undefined) return [];
  const text = (id: number | undefined): string | null =>
    id === undefined ? null : heap.toText(id);
  const names = module.variables.map((v) => v.name);
  return stateDifferences(heap, names, from, to).map(({ path, left, right }) => ({
    path,
    before: text(left),
    after: text(right),
  }));
}

function stateOf({ heap, module }: Model, values: StateValues): StateDocument | null {
  return values === undefined
    ? null
    : Object.fromEntries(values.map((value, i) => [module.variables[i]?.name, heap.toText(value)]));
}

/** @param codeSource the location of the action in the code */
export function divergenceDocument(
  model: Model,
  divergence: Divergence,
  codeSource: string | undefined,
): DivergenceDocument {
  const { kind, message, path, step, source, sequence, omitted, rule, helper } = divergence;
  const here = path.at(-1)?.values;
  const [spec, code] = closestOutcomes(reportModel(model), divergence);
  const call = disputedCall(model.heap, divergence);
  const reached = sequence && {
    outcomes: sequence.reached.length,
    changes: changesOf(model, here, sequence.reached[0]),
  };
  return {
    kind: omitted !== undefined ? 'left-out' : rule !== undefined ? 'broken' : kind,
    message,
    path: path.slice(1).map((p) => p.label ?? null),
    ...(divergence.mayBeUnreachable && { mayBeUnreachable: true }),
    ...(divergence.earlierSteps && { earlierSteps: divergence.earlierSteps }),
    pathSources: path.slice(1).map((p) => definitionOf(model, p.action?.name)),
    pathChanges: path.slice(1).map((p, i) => changesOf(model, path[i]?.values, p.values)),
    state: stateOf(model, here),
    step: step?.label ?? null,
    ...(call && { call }),
    next: { spec: stateOf(model, spec), code: stateOf(model, code) },
    outcomes: { spec: divergence.spec.length, code: divergence.code.length },
    ...(sequence &&
      reached && { sequence: { steps: sequence.steps, at: sequence.at, ...reached } }),
    ...(omitted && {
      omitted: {
        step: omitted.step,
        taken: omitted.taken,
        changes: changesOf(model, here, omitted.reached),
      },
    }),
    ...(rule === undefined ? {} : { rule }),
    ...(divergence.notes?.length && { notes: divergence.notes }),
    ...(helper && {
      helper: {
        ...helper,
        spec: model.heap.toText(helper.spec),
        code: model.heap.toText(helper.code),
      },
    }),
    differences: changesOf(model, spec ?? here, code ?? here).map((d) => ({
      path: d.path,
      spec: d.before,
      code: d.after,
    })),
    specSource: source?.spec ?? null,
    codeSource: codeSource ?? null,
    trace: null,
    replay: null,
  };
}

/** The specification's step that is in dispute, if the divergence has one. */
export function disputedCall(
  heap: Heap,
  { step, disputed }: Divergence,
): DivergenceDocument['call'] {
  const action = step?.action ?? disputed;
  return (
    action && {
      action: action.name,
      parameters: action.parameters.map(({ value }) => heap.toText(value)),
    }
  );
}

/** The location of an action in the specification. */
function definitionOf(model: Model, action: string | undefined): string | null {
  const symbol = action === undefined ? undefined : model.module.lookup(action);
  return symbol === undefined ? null : formatLoc(symbol.loc);
}
