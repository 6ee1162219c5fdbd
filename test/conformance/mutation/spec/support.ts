/** Judges the mutants of a specification in this thread. */
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';
import { remembering } from '../../../../conformance/engines/embedded/load.ts';
import { work } from '../../../../conformance/mutation/spec/judge.ts';
import { Mutants, type SpecMutant } from '../../../../conformance/mutation/spec/mutants.ts';
import {
  type CheckedModel,
  filesOf,
  loadSetup,
  type ModelSetup,
} from '../../../../conformance/mutation/spec/original.ts';
import type { SpecReport } from '../../../../conformance/mutation/spec/report.ts';

/** Module texts by name. The first is the specification. */
export type Modules = Readonly<Record<string, string>>;

export function tla(name: string, body: string): Modules {
  return {
    [name]: `---- MODULE ${name} ----\nEXTENDS Integers, Sequences, FiniteSets, TLC\n${body}\n====\n`,
  };
}

export function setupOf(modules: Modules, config: string, name = 'model'): ModelSetup {
  const sourceOf = (module: string) =>
    modules[module] === undefined ? undefined : { path: `${module}.tla`, text: modules[module] };
  const spec = sourceOf(Object.keys(modules)[0] ?? '') ?? { path: '', text: '' };
  const { sources, read } = remembering(spec, { path: `${name}.cfg`, text: config }, sourceOf);
  loadModel(sources.spec, sources.config, read);
  return { name, sources: { ...sources, cwd: '.' }, deadlock: true, allowIo: false, seed: 0 };
}

export function mutantsOf(setup: ModelSetup): readonly SpecMutant[] {
  return new Mutants(loadSetup(setup), filesOf(setup.sources)).all;
}

function checked(setup: ModelSetup): CheckedModel {
  const { verdict, message, distinct, depth } = checkModel(loadSetup(setup));
  if (verdict !== 'ok') throw new Error(message);
  // So many seconds keep a busy machine from stopping a search.
  return {
    ...setup,
    distinct,
    depth,
    seconds: 100,
    valueBytes: 0,
    mutants: new Set(mutantsOf(setup).map(({ id }) => id)),
  };
}

export function judged(
  setups: readonly ModelSetup[],
  { maxStates, only = /./ }: { readonly maxStates?: number; readonly only?: RegExp } = {},
): readonly (SpecMutant & SpecReport)[] {
  const mutants = [
    ...new Map(setups.flatMap(mutantsOf).map((mutant) => [mutant.id, mutant])).values(),
  ].filter(({ title }) => only.test(title));
  const reports = new Map<string, SpecReport>();
  work(
    { models: setups.map(checked), mutants, maxStates, verdictsOnly: false },
    { send: (report) => reports.set(report.id, report) },
  );
  return mutants.flatMap((mutant) =>
    [reports.get(mutant.id)].flatMap((report) =>
      report === undefined ? [] : [{ ...mutant, ...report }],
    ),
  );
}
