/**
 * The mutant P1 omits the term from UpdatePosition, so it behaves like the specification with
 * PositionTerm = FALSE.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { pullRaftBinding } from '../../../../conformance/bindings/pull-raft/binding.ts';
import { pullRaftCore } from '../../../../conformance/bindings/pull-raft/core.ts';
import {
  pullRaftMutants,
  pullRaftProperties,
} from '../../../../conformance/bindings/pull-raft/mutants.ts';
import { withoutProperties, withProgram } from '../../../../conformance/checker/index.ts';
import type { Model } from '../../../../conformance/checker/published.ts';
import { consequence } from '../../../../conformance/mutation/code/consequence.ts';
import { boundsOf } from '../../../../conformance/mutation/code/judge.ts';
import { readSources, writeCopy } from '../../../../conformance/mutation/code/sources.ts';
import { CodeHash } from '../../../../conformance/runner/compare/code-hash.ts';
import { toPlain } from '../../../../conformance/runner/compare/tla.ts';
import type { Model as CodeModel } from '../../../../src/core/index.ts';
import type { CoreAction, ObservedPullRaft } from '../../../../src/pull-raft/index.ts';
import { replay } from '../../runner/compare/at-once.ts';
import {
  constantsOf,
  counterexample,
  goldenTrace,
  labelOf,
  labelsOf,
  labelText,
  loadPullRaft,
  type PullRaftBinding,
  root,
  withTerm,
} from '../../runner/replay/missing-term.ts';

/** A state, with the action and the predecessor that led to it. */
interface Way {
  readonly state: ObservedPullRaft;
  readonly label: string;
  readonly from: Way | undefined;
}

let mutant: PullRaftBinding;
/** The specification without the term, and with it, in the same bounds. */
let noTerm: Model;
let report: Model;
beforeAll(async () => {
  const P1 = pullRaftMutants.mutants.find((m) => m.id === 'P1') ?? expect.unreachable('no P1');
  const copy = writeCopy(await readSources(root, pullRaftMutants), P1);
  try {
    const mutated: typeof import('../../../../src/pull-raft/index.ts') = await import(copy.url);
    mutant = pullRaftBinding(pullRaftCore, mutated);
  } finally {
    copy.remove();
  }
  noTerm = await loadPullRaft('noterm_bug');
  report = await loadPullRaft('report');
});

/** The position of each action in Next, which is the checker's search order. */
function orderOf(model: Model): ReadonlyMap<string, number> {
  return withProgram(model, (program) => {
    const labels = program.instances.map((x) =>
      labelText(
        x.name,
        x.parameters.map((p) => toPlain(model.heap, p.value)),
      ),
    );
    return new Map(labels.map((label, index) => [label, index]));
  });
}

/** The steps from a state, in the order of the specification. */
function stepsFrom(
  code: CodeModel<ObservedPullRaft, CoreAction>,
  from: Way,
  order: ReadonlyMap<string, number>,
): readonly Way[] {
  return [...code.actions(from.state)]
    .flatMap((action) => {
      const state = code.next(from.state, action);
      return state === undefined ? [] : [{ state, label: labelOf(action), from }];
    })
    .sort((a, b) => (order.get(a.label) ?? 0) - (order.get(b.label) ?? 0));
}

/** The code's shortest path to a violation of the property. Ties follow the order of Next. */
function shortest(
  code: CodeModel<ObservedPullRaft, CoreAction>,
  model: Model,
  property: string,
): readonly string[] {
  return withProgram(withoutProperties(model), (program) =>
    search(code, model, property, boundsOf(program, pullRaftBinding(pullRaftCore))),
  );
}

function search(
  code: CodeModel<ObservedPullRaft, CoreAction>,
  model: Model,
  property: string,
  within: ((s: ObservedPullRaft) => boolean) | undefined,
): readonly string[] {
  const order = orderOf(model);
  const constant = constantsOf(model);
  const holds =
    pullRaftProperties(constant).states[property] ?? expect.unreachable(`no property ${property}`);
  const hash = new CodeHash();
  const queue: Way[] = code.init().map((state) => ({ state, label: '', from: undefined }));
  const known = new Set(queue.map((way) => hash.keyOf(way.state)));
  for (const way of queue) {
    for (const next of stepsFrom(code, way, order)) {
      const key = hash.keyOf(next.state);
      if (known.has(key)) continue;
      known.add(key);
      if (!holds(next.state)) return labelsTo(next);
      if (within?.(next.state) !== false) queue.push(next);
    }
  }
  return [];
}

function labelsTo(way: Way): readonly string[] {
  return way.from === undefined ? [] : [...labelsTo(way.from), way.label];
}

describe('the mutant P1', () => {
  it('pull-based Raft code violates LeaderCompleteness in 18 steps if followers report their log position without their term', () => {
    const { property, trace } = counterexample(noTerm);
    expect(property).toBe('LeaderCompleteness');
    const steps = shortest(mutant.code(constantsOf(report)), report, 'LeaderCompleteness');
    expect(steps).toHaveLength(18);
    expect(steps).toEqual(labelsOf(noTerm, trace));
  });

  it('a counterexample that loses a committed entry replays on the buggy pull-based Raft code, but not on the fixed code', () => {
    const verdict = (binding: PullRaftBinding): string => {
      const named = { name: 'golden', trace: goldenTrace(noTerm) };
      return withProgram(noTerm, (program) => replay(program, withTerm(binding), [named])).verdict;
    };
    expect(verdict(mutant)).toBe('identical');
    expect(verdict(pullRaftBinding(pullRaftCore))).toBe('divergent');
  });

  it('if pull-based Raft followers report their term with their log position, LeaderCompleteness holds in a search of up to 20,000 states', () => {
    const { story } =
      pullRaftMutants.mutants.find((m) => m.id === 'P1') ?? expect.unreachable('no P1');
    const bounds = (file: string): readonly string[] => {
      const text = readFileSync(join(root, file), 'utf8');
      return (
        text
          .split(/^INVARIANTS?\b/m)[0]
          ?.split('\n')
          .filter((line) => !/^\\\*/.test(line)) ?? []
      );
    };
    const wanted = bounds('spec/pull-raft/bugs/MCPullRaft_noterm_bug.cfg').map((line) =>
      line.replace('PositionTerm = FALSE', 'PositionTerm = TRUE'),
    );
    expect(bounds(story?.config ?? '')).toEqual(wanted);
    const constant = constantsOf(report);
    const code = pullRaftBinding(pullRaftCore).code(constant);
    const start = code.init().map((state) => ({ state, depth: 0 }));
    const limits = { states: 20_000, walks: 0, steps: 0 };
    const found = withProgram(withoutProperties(report), (program) => {
      const within = boundsOf(program, pullRaftBinding(pullRaftCore));
      return consequence(code, start, pullRaftProperties(constant), 'LeaderCompleteness', {
        limits,
        within,
      });
    });
    expect(found).toBeUndefined();
  });
});
