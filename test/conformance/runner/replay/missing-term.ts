/** Helpers that find the counterexample of MCPullRaft_noterm_bug.cfg and run the code along it. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { pullRaftConfig } from '../../../../conformance/bindings/pull-raft/binding.ts';
import { constantValue } from '../../../../conformance/checker/index.ts';
import { checkModel, type Model } from '../../../../conformance/checker/published.ts';
import { itfTraceOf } from '../../../../conformance/engines/embedded/answer.ts';
import type { Binding, Plain } from '../../../../conformance/runner/compare/binding.ts';
import { toPlain } from '../../../../conformance/runner/compare/tla.ts';
import { loadSpec } from '../../../../conformance/runner/project/spec-files.ts';
import {
  type ItfTrace,
  readItfTrace,
  writeItfTrace,
} from '../../../../conformance/traces/itf/index.ts';
import { type Model as CodeModel, compare } from '../../../../src/core/index.ts';
import type {
  CoreAction,
  ObservedPullRaft,
  PullRaftModelConfig,
} from '../../../../src/pull-raft/index.ts';

/** The root of the package. */
export const root = fileURLToPath(new URL('../../../..', import.meta.url));

/**
 * The trace that was written by `lockstep check ... --config
 * MCPullRaft_noterm_bug.cfg --trace-out`.
 */
const golden = readFileSync(
  new URL('golden/pull-raft-missing-term.itf.json', import.meta.url),
  'utf8',
);

export type PullRaftBinding = Binding<ObservedPullRaft, CoreAction>;

/** A model of spec/pull-raft/MCPullRaft.tla. */
export async function loadPullRaft(name: string): Promise<Model> {
  const config = `spec/pull-raft/${name.endsWith('_bug') ? 'bugs' : 'models'}/MCPullRaft_${name}.cfg`;
  return (
    await loadSpec(root, 'spec/pull-raft/MCPullRaft.tla', { config, library: ['spec/consensus'] })
  ).model;
}

/** Looks up a model's constants by name. */
export function constantsOf(model: Model): (name: string) => Plain {
  return (name) => toPlain(model.heap, constantValue(model, name));
}

/** The constants of a model for the code. */
export function configOf(model: Model): PullRaftModelConfig {
  return pullRaftConfig(constantsOf(model));
}

/** The shortest counterexample that the engine finds, as a trace file would have it. */
export function counterexample(model: Model): {
  readonly property: string | undefined;
  readonly trace: ItfTrace;
} {
  const { property, message, trace, verdict } = checkModel(model);
  if (trace === undefined) throw new Error(`the engine finds no counterexample: ${verdict}`);
  return {
    property,
    trace: readItfTrace(writeItfTrace(itfTraceOf(trace, message), model.heap), model.heap, {
      modelValues: model.modelValues,
    }),
  };
}

/** The golden trace, in the heap of a model. */
export function goldenTrace(model: Model): ItfTrace {
  return readItfTrace(golden, model.heap, { modelValues: model.modelValues });
}

/** The step labels of a trace, such as "Timeout(s1)". */
export function labelsOf(model: Model, trace: ItfTrace): readonly string[] {
  return trace.states.flatMap(({ action }) =>
    action === undefined
      ? []
      : [
          labelText(
            action.name,
            action.parameters.map((p) => toPlain(model.heap, p)),
          ),
        ],
  );
}

export function labelText(name: string, parameters: readonly Plain[]): string {
  return `${name}(${parameters.join(', ')})`;
}

/** The specification's label for a code action. */
export function labelOf(a: CoreAction): string {
  if ('j' in a) return labelText(a.type, [a.i, a.j]);
  if (a.type === 'UpdateTerm') return labelText(a.type, [a.i, a.t]);
  if (a.type === 'ClientRequest') return labelText(a.type, [a.i, a.v]);
  return labelText(a.type, a.type === 'ClientRead' ? [a.i, a.r] : [a.i]);
}

/** The distinct new states that actions with this label lead to. */
function after(
  code: CodeModel<ObservedPullRaft, CoreAction>,
  s: ObservedPullRaft,
  label: string,
): readonly ObservedPullRaft[] {
  const found: ObservedPullRaft[] = [];
  for (const action of code.actions(s)) {
    const t = labelOf(action) === label ? code.next(s, action) : undefined;
    if (t !== undefined && ![s, ...found].some((known) => compare(known, t) === 0)) found.push(t);
  }
  return found;
}

/** Runs the code along these labels, and throws unless each leads to exactly one new state. */
export function along(
  code: CodeModel<ObservedPullRaft, CoreAction>,
  labels: readonly string[],
): readonly ObservedPullRaft[] {
  const states = [...code.init()];
  for (const label of labels) {
    const next = states.slice(-1).flatMap((s) => after(code, s, label));
    if (next.length !== 1)
      throw new Error(`step ${states.length}, ${label}, leads to ${next.length} states`);
    states.push(...next);
  }
  return states;
}

/** The same binding with PositionTerm forced to true. */
export function withTerm(binding: PullRaftBinding): PullRaftBinding {
  return {
    ...binding,
    code: (constant) => binding.code((name) => (name === 'PositionTerm' ? true : constant(name))),
  };
}
