/**
 * Both generators must find the same types for every typed specification, after the widening in
 * structure.ts. Apalache's types are recorded in test/fixtures/apalache/declared.json, and are
 * checked against Apalache if it is installed.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadModel, type Model } from '../../../../conformance/checker/published.ts';
import { loadModule } from '../../../../conformance/checker/semantics/modules.ts';
import { apalache } from '../../../../conformance/engines/apalache/index.ts';
import { declaredTypes } from '../../../../conformance/engines/apalache/types.ts';
import { moduleReader } from '../../../../conformance/engines/embedded/load.ts';
import {
  type Learned,
  learn,
  learnFromTypes,
  type TypeTexts,
} from '../../../../conformance/workflows/tla-to-ts/learn.ts';
import { realApalache } from '../../engines/real.ts';
import { recordedTypes, SPEC, TYPED_SPECS, type TypedSpec } from './specs.ts';
import { type Structures, sortsOfModel, sortsOfNameSets, structuresOf } from './structure.ts';

const all = Object.entries(TYPED_SPECS);
const folders = (folder: string): readonly string[] => [
  join(SPEC, folder),
  join(SPEC, 'consensus'),
];
const found = new Map<string, { readonly model: Model; readonly learned: Learned }>();

/** The types learned from the model's states. */
function ours(name: string, { folder, rows, model: { spec, config } }: TypedSpec): Structures {
  const known = found.get(name);
  const model = known?.model ?? loadModel(spec, config, moduleReader(SPEC, folders(folder)));
  const learned = known?.learned ?? learn(model, { maxStates: 100_000 });
  found.set(name, { model, learned });
  return structuresOf(learned, sortsOfModel(model, recordedTypes(name).constants), rows);
}

const modules = new Map<string, ReturnType<typeof loadModule>>();

/** The types generated from these Apalache types. */
function theirs(name: string, { folder, rows, next }: TypedSpec, types: TypeTexts): Structures {
  const path = join(SPEC, folder, `${name}.tla`);
  const module =
    modules.get(name) ??
    loadModule({ path, text: readFileSync(path, 'utf8') }, moduleReader(SPEC, folders(folder)));
  modules.set(name, module);
  return structuresOf(learnFromTypes(module, next, types), sortsOfNameSets(types.constants), rows);
}

describe.each(all)('the types of %s', (name, spec) => {
  it("types inferred from a model's reachable states equal the types that Apalache infers", () => {
    expect(theirs(name, spec, recordedTypes(name))).toEqual(ours(name, spec));
  });

  it("the comparison of our inferred types with Apalache's detects each deliberately altered type", () => {
    const types = recordedTypes(name);
    const unchanged = ours(name, spec);
    let changes = 0;
    for (const kind of ['variables', 'operators'] as const)
      for (const [declared, text] of types[kind])
        for (const changed of changesOf(text)) {
          changes++;
          const planted = { ...types, [kind]: new Map(types[kind]).set(declared, changed) };
          expect(theirs(name, spec, planted), `${declared}: ${changed}`).not.toEqual(unchanged);
        }
    expect(changes).toBeGreaterThan(0);
  });

  it('an installed Apalache infers the same types as those saved in the fixtures', async (ctx) => {
    const { folder, rows } = spec;
    const { outcome } = await apalache(realApalache(ctx)).typecheck(
      join(SPEC, folder, `${name}.tla`),
      {
        ...(rows ? {} : { features: ['no-rows'] }),
        libraries: folders(folder),
      },
    );
    const told = declaredTypes(
      outcome.kind === 'ok' ? outcome.json : expect.fail(JSON.stringify(outcome)),
    );
    const recorded = recordedTypes(name);
    const operators = new Map(
      [...told.operators].filter(([operator]) => recorded.operators.has(operator)),
    );
    expect({ ...told, operators }).toEqual(recorded);
  });
});

it('every Apalache module in spec/ is included in the comparison of inferred types', () => {
  const modules = readdirSync(SPEC, { recursive: true, encoding: 'utf8' }).flatMap(
    (file) => /(AP\w+)\.tla$/.exec(file)?.[1] ?? [],
  );
  expect(Object.keys(TYPED_SPECS).sort()).toEqual(modules.sort());
});

/** Variants of a type with one change each: a replaced type, a renamed field or a removed field. */
function changesOf(text: string): readonly string[] {
  const other = (word: string): string =>
    word === 'Int' ? 'Str' : word === 'Seq' ? 'Set' : word === 'Set' ? 'Seq' : 'Int';
  const result = text.lastIndexOf(' => ');
  const part = result < 0 ? text : text.slice(0, result);
  const rest = text.slice(part.length);
  const words = [...part.matchAll(/\b(Seq|Set|[A-Z]\w*)\b/g)].map(
    (m) => [m.index, m[0], other(m[0])] as const,
  );
  const fields = [...part.matchAll(/\w+(?=:)/g)].map((m) => [m.index, m[0], `${m[0]}x`] as const);
  const dropped = [...part.matchAll(/\w+: \w+, /g)].map((m) => [m.index, m[0], ''] as const);
  return [...words, ...fields, ...dropped].map(
    ([at, old, by]) => `${part.slice(0, at)}${by}${part.slice(at + old.length)}${rest}`,
  );
}
