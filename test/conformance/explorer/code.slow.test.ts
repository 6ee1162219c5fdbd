/** The code as a page loads it: what it says of its guards is what it does. */
import { describe, expect, it } from 'vitest';
import { bindings } from '../../../conformance/bindings/index.ts';
import { catalogues } from '../../../conformance/bindings/mutants.ts';
import { loadModel } from '../../../conformance/checker/index.ts';
import { constantValue } from '../../../conformance/checker/internal.ts';
import { readerOf, sourceOf } from '../../../conformance/explorer/api/host.ts';
import { Variant } from '../../../conformance/explorer/code/variant.ts';
import { librariesOf } from '../../../conformance/explorer/session/catalogue.ts';
import type { Binding } from '../../../conformance/runner/compare/binding.ts';
import { titleOf } from '../../../conformance/runner/compare/binding.ts';
import { toPlain } from '../../../conformance/runner/compare/tla.ts';
import type { Tagged } from '../../../src/core/index.ts';
import { nodeHost } from './host.ts';

const specifications = await nodeHost.specifications();
const code = await nodeHost.code();

const WALKS = 4;
const STEPS = 25;
/** A disk may lose any part of what was not synced, which is many actions. */
const ENOUGH = 4000;

/** What the history of a model refuses, as the world outside does not ask for it twice, is refused by no guard of the code. */
const REFUSED_OUTSIDE: readonly string[] = ['ClientRead', 'ConfigClientRead', 'LeaseRead'];

/** Walks through a model. @returns how often an action was asked, and where its guards said something else than it did */
function walked<S, A extends Tagged>(
  binding: Binding<S, A>,
  variant: Variant,
): { readonly asked: number; readonly wrong: readonly string[] } {
  const [first] = binding.models;
  const config = `${binding.spec.replace(/[^/]*$/, '')}${first?.config}`;
  const read = readerOf(specifications, librariesOf(specifications, binding.spec));
  const model = loadModel(sourceOf(specifications, binding.spec), sourceOf(specifications, config), read);
  const system = binding.code((name) => toPlain(model.heap, constantValue(model, name)));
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
        const found = variant.has(file) ? variant.guards(file, name).flatMap(({ id }) => seen.get(id) ?? []) : [];
        if (found.length === 0) continue;
        asked += 1;
        if (found.includes(false) !== (to === undefined) && !REFUSED_OUTSIDE.includes(action.type)) wrong.add(action.type);
      }
      random = (random * 48_271) % 2_147_483_647;
      state = next[random % Math.max(1, next.length)];
    }
  }
  return { asked, wrong: [...wrong] };
}

describe('the guards of the code', () => {
  it.each(catalogues.map((c) => [c.protocol, c] as const))(
    'of %s fail just where an action is not enabled',
    async (protocol, catalogue) => {
      const variant = new Variant(code, protocol, undefined);
      const subject = await catalogue.subject(async () => variant.load(catalogue.entry));
      const { asked, wrong } = subject.open(({ mutant }) => walked(mutant, variant));
      expect(wrong).toEqual([]);
      expect(asked).toBeGreaterThan(20);
    },
  );

  it('are not what they were in a mutant that has lost one', () => {
    const [original, mutant] = ['R1', undefined].map((id) => {
      const found = catalogues.find((c) => c.protocol === 'raft')?.mutants.find((m) => m.id === id);
      return new Variant(code, 'raft', found);
    });
    const guards = (v: Variant | undefined): readonly string[] =>
      v?.guards('src/raft/actions.ts', 'HandleRequestVoteResponse').map((g) => g.text) ?? [];
    expect(guards(original)).not.toEqual(guards(mutant));
  });
});

describe('the binding of each protocol', () => {
  it('names functions that the page can show', () => {
    const names = bindings.filter((b) => b.relation !== 'refines').map(titleOf);
    expect(catalogues.map((c) => c.protocol)).toEqual(names);
  });
});
