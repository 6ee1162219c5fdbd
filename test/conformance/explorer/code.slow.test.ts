/**
 * The instrumented code that the explorer loads. Its reported guard results must match its
 * behaviour.
 */
import { describe, expect, it } from 'vitest';
import { bindings } from '../../../conformance/bindings/index.ts';
import { faultLists } from '../../../conformance/bindings/mutants.ts';
import { KeptProgram } from '../../../conformance/checker/index.ts';
import { loadModel } from '../../../conformance/checker/published.ts';
import { functionPlace, readerOf, sourceOf } from '../../../conformance/explorer/api/host.ts';
import { Variant } from '../../../conformance/explorer/code/variant.ts';
import { librariesOf } from '../../../conformance/explorer/session/catalogue.ts';
import type { Binding } from '../../../conformance/runner/compare/binding.ts';
import { titleOf } from '../../../conformance/runner/compare/binding.ts';
import { codeOf } from '../../../conformance/runner/kinds.ts';
import type { Tagged } from '../../../src/core/index.ts';
import { nodeHost } from './host.ts';

const specifications = await nodeHost.specifications();
const code = await nodeHost.code();

const WALKS = 4;
const STEPS = 25;
/** Limits the work, because a disk model has one action for each way to lose unsynced data. */
const ENOUGH = 4000;

/**
 * The model's history disables these actions to prevent repeated requests, so no guard in the code
 * fails.
 */
const REFUSED_OUTSIDE: readonly string[] = ['ClientRead', 'ConfigClientRead', 'LeaseRead'];

/** The bounds of a MultiPaxos model refuse these after the code has taken them. */
const BOUNDED: readonly string[] = ['Phase1a', 'DoPhase1a', 'DoPropose'];

/** Their events go to `step`, and not to a function with guards. */
const OF_STEP: readonly string[] = ['multi-paxos/members/step', 'raft/step'];

function contradicts(
  binding: object,
  { type }: Tagged,
  hasFalseGuard: boolean,
  isTaken: boolean,
): boolean {
  if (REFUSED_OUTSIDE.includes(type)) return false;
  // To a pure binding, a step that changes nothing looks like a refused one.
  return hasFalseGuard ? isTaken : !isTaken && !('sides' in binding) && !BOUNDED.includes(type);
}

/**
 * Takes random walks. Returns the number of actions tried, and the actions whose guard results
 * contradicted their outcome.
 */
function walked<S, A extends Tagged>(
  binding: Binding<S, A>,
  variant: Variant,
): { readonly asked: number; readonly wrong: readonly string[] } {
  const [first] = binding.models;
  const config = `${binding.spec.replace(/[^/]*$/, '')}${first?.config}`;
  const read = readerOf(specifications, librariesOf(specifications, binding.spec));
  const model = loadModel(
    sourceOf(specifications, binding.spec),
    sourceOf(specifications, config),
    read,
  );
  const system = codeOf(
    KeptProgram.ofValues(model).run((program) => program),
    binding,
  );
  const wrong = new Set<string>();
  let asked = 0;
  let random = 7;
  for (let walk = 0; walk < WALKS; walk++) {
    let [state] = system.init();
    for (let i = 0; i < STEPS && state !== undefined && asked < ENOUGH; i++) {
      const from = state;
      const next: S[] = [];
      for (const action of [...system.actions(from)]) {
        let to: S | undefined;
        const seen = variant.watch(() => {
          to = system.next(from, action);
        });
        if (to !== undefined && to !== from) next.push(to);
        const { file, name } = binding.source(action.type);
        const found = variant.has(file)
          ? variant.guards(file, name).flatMap(({ id }) => seen.get(id) ?? [])
          : [];
        if (found.length === 0) continue;
        asked += 1;
        if (contradicts(binding, action, found.includes(false), to !== undefined))
          wrong.add(action.type);
      }
      random = (random * 48_271) % 2_147_483_647;
      state = next[random % Math.max(1, next.length)];
    }
  }
  return { asked, wrong: [...wrong] };
}

describe('the guards of the code', () => {
  it.each(
    faultLists.flatMap((c) => (OF_STEP.includes(c.protocol) ? [] : [[c.protocol, c] as const])),
  )(
    "in the explorer's view of the code, a disabled action has a guard marked as false and an enabled action has none (protocol %s)",
    async (protocol, faultList) => {
      const variant = new Variant(code, protocol, undefined);
      const subject = await faultList.subject(async () => variant.load(faultList.entry));
      const { asked, wrong } = subject.open(({ mutant }) => walked(mutant, variant));
      expect(wrong).toEqual([]);
      expect(asked).toBeGreaterThan(20);
    },
  );

  it("the explorer lists the guards of the mutated code, not the original's, when a mutant is selected", () => {
    const [original, mutant] = ['R1', undefined].map((id) => {
      const found = faultLists.find((c) => c.protocol === 'raft')?.mutants.find((m) => m.id === id);
      return new Variant(code, 'raft', found);
    });
    const guards = (v: Variant | undefined): readonly string[] =>
      v?.guards('src/raft/actions.ts', 'HandleRequestVoteResponse').map((g) => g.text) ?? [];
    expect(guards(original)).not.toEqual(guards(mutant));
  });
});

describe('the binding of each protocol', () => {
  it('the explorer has a list of mutants for every binding, except most that only check refinement, and those of a part of the server', () => {
    const names = bindings
      .filter((b) => b.relation !== 'refines' || OF_STEP.includes(titleOf(b)))
      .map(titleOf);
    const ofServer = ['client/shared-reads', 'storage/records'];
    expect(faultLists.map((c) => c.protocol)).toEqual(names.filter((x) => !ofServer.includes(x)));
  });

  it('the explorer finds the code of an action, even if its function is not exported', () => {
    const path = 'src/basic/raft.ts';
    const variant = new Variant(code, 'basic-raft', undefined);
    const place = functionPlace(path, variant.source(path), 'Timeout');
    expect(variant.source(path).split('\n')[place?.line ?? -1]).toMatch(/^function Timeout\(/);
  });
});
