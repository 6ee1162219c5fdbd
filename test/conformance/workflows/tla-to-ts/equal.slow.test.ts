/**
 * Both generators must find the same types for every typed specification, after the widening in
 * structure.ts.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ResolvedModule } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import { loadModule } from '../../../../conformance/checker/semantics/modules.ts';
import { apalache } from '../../../../conformance/engines/apalache/index.ts';
import { declaredTypes } from '../../../../conformance/engines/apalache/types.ts';
import { moduleReader } from '../../../../conformance/engines/embedded/load.ts';
import {
  actionsOf,
  learn,
  learnFromTypes,
  parametersOf,
  type TypeTexts,
} from '../../../../conformance/workflows/tla-to-ts/learn.ts';
import { recordedApalache } from '../../engines/apalache/recorded.ts';
import { SPEC, TYPED_SPECS, type TypedSpec } from './specs.ts';
import { type Structures, sortsOfModel, sortsOfNameSets, structuresOf } from './structure.ts';

const all = Object.entries(TYPED_SPECS);
const folders = (folder: string): readonly string[] => [
  join(SPEC, folder),
  join(SPEC, 'consensus'),
];

/** The types that Apalache infers for the whole module. */
async function inferred(name: string, { folder, rows }: TypedSpec): Promise<TypeTexts> {
  const { outcome } = await apalache(recordedApalache()).typecheck(
    join(SPEC, folder, `${name}.tla`),
    { ...(rows ? {} : { features: ['no-rows'] }), libraries: folders(folder) },
  );
  return declaredTypes(outcome.kind === 'ok' ? outcome.json : expect.fail(JSON.stringify(outcome)));
}

/** The types learned from the model's states. */
function ours({ folder, rows, model: files }: TypedSpec, { constants }: TypeTexts): Structures {
  const model = loadModel(files.spec, files.config, moduleReader(SPEC, folders(folder)));
  return structuresOf(learn(model, { maxStates: 100_000 }), sortsOfModel(model, constants), rows);
}

/** The types generated from these Apalache types. */
function theirs(module: ResolvedModule, { rows, next }: TypedSpec, types: TypeTexts): Structures {
  return structuresOf(learnFromTypes(module, next, types), sortsOfNameSets(types.constants), rows);
}

/** Copies of the types, each with one change to a variable or to the parameters of an action. */
function altered(
  module: ResolvedModule,
  { next }: TypedSpec,
  types: TypeTexts,
): readonly (readonly [change: string, types: TypeTexts])[] {
  const relation = module.lookup(next);
  const actions = (relation?.k === 'op' ? actionsOf(relation) : [])
    .filter((action) => parametersOf(action).length > 0)
    .map(({ name }) => name);
  const declarations = [
    ...[...types.variables.keys()].map((name) => ['variables', name] as const),
    ...actions.map((name) => ['operators', name] as const),
  ];
  return declarations.flatMap(([kind, name]) =>
    changesOf(types[kind].get(name) ?? '').map(
      (changed) =>
        [
          `${name}: ${changed}`,
          { ...types, [kind]: new Map(types[kind]).set(name, changed) },
        ] as const,
    ),
  );
}

it.each(all)(
  "the types learned from the states of %s equal Apalache's, and differ from each altered copy",
  async (name, spec) => {
    const path = join(SPEC, spec.folder, `${name}.tla`);
    const read = moduleReader(SPEC, folders(spec.folder));
    const module = loadModule({ path, text: readFileSync(path, 'utf8') }, read);
    const types = await inferred(name, spec);
    const learned = ours(spec, types);
    expect(theirs(module, spec, types)).toEqual(learned);

    const copies = altered(module, spec, types);
    expect(copies.length).toBeGreaterThan(0);
    for (const [change, copy] of copies)
      expect(theirs(module, spec, copy), change).not.toEqual(learned);
  },
);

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
