/** Which mutants `lockstep mutate` is asked about: known bugs, generated ones, or guards that are deleted from specifications. */
import { basename, relative } from 'node:path';
import type { Equivalent } from '../../bindings/common/known.ts';
import { catalogues, known } from '../../bindings/mutants.ts';
import { usageError } from '../../checker/common/errors.ts';
import type { Model } from '../../checker/index.ts';
import { modelsNamed } from '../../crosscheck/models-node.ts';
import { makeModel } from '../../engines/embedded/load.ts';
import { type Bound, type Catalogue, type Mutant, modelsFor } from '../../mutation/catalogue.ts';
import type { GeneratedMutant } from '../../mutation/generate.ts';
import { changedLines } from '../../mutation/sources-node.ts';
import { type DeletedGuard, deletedGuards, type GuardedModel } from '../../mutation/specification.ts';
import { type Asked, type Generated, generateAll, reportOf, survey } from '../../mutation/survey-node.ts';
import type { MutantReport } from '../../mutation/verdict.ts';
import { packageRoot } from '../../project/folder.ts';
import { findSpec } from '../../project/spec-files.ts';
import { type Shard, shareOf } from '../../shards/index.ts';
import { counted } from '../../text/numbers.ts';

/** What is asked of one protocol. */
export interface Selection {
  readonly catalogue: Catalogue;
  readonly mutants: readonly Mutant[];
  models(mutant: Mutant): readonly string[];
  /** What is known without a run of its own. */
  readonly decided: readonly MutantReport[];
  /** The mutants with those that are decided. */
  readonly all?: readonly Mutant[];
}

export interface SelectionFlags {
  readonly only?: readonly string[];
  readonly model?: string;
  readonly shard?: Shard;
}

/** Hears how the mutants get on. */
export interface Watcher {
  readonly signal: AbortSignal;
  onProgress(text: string): void;
  onReport(report: MutantReport): void;
}

/** The catalogues of a protocol and of its parts. */
function cataloguesOf(protocol: string | undefined): readonly Catalogue[] {
  const chosen =
    protocol === undefined || protocol === 'all'
      ? catalogues
      : catalogues.filter((c) => c.protocol === protocol || c.protocol.startsWith(`${protocol}/`));
  if (chosen.length === 0)
    throw usageError(`There are no mutants of ${protocol}; there are of: ${catalogues.map((c) => c.protocol).join(', ')}`);
  return chosen;
}

/** The mutants of the catalogues that are asked for. */
export function select(protocol: string | undefined, flags: SelectionFlags): readonly Selection[] {
  const chosen = cataloguesOf(protocol);
  const known = chosen.flatMap((c) => c.mutants.map((m) => m.id));
  const unknown = flags.only?.filter((id) => !known.includes(id)) ?? [];
  if (unknown.length > 0) throw usageError(`There is no mutant ${unknown.join(', ')}; there are: ${known.join(', ')}`);
  const mine = new Set(shareOf(flags.only ?? known, flags.shard));
  return chosen
    .map((catalogue) => ({ catalogue, mutants: catalogue.mutants.filter((m) => mine.has(m.id)) }))
    .filter(({ mutants }) => mutants.length > 0)
    .map(({ catalogue, mutants }) => ({ catalogue, mutants, models: modelsOf(catalogue, flags.model), decided: [] }));
}

/** The one that was asked for; or the mutant's own, and then the small ones, where most bugs show at once, before the default ones. */
function modelsOf(catalogue: Catalogue, name: string | undefined): (mutant: Mutant) => readonly string[] {
  const usual = usualModels(catalogue, name);
  return name === undefined ? (mutant) => modelsFor(mutant, usual) : () => usual;
}

/** The model that was asked for, or the small ones and then the default ones. */
function usualModels({ models, protocol }: Bound, name: string | undefined): readonly string[] {
  if (name === undefined)
    return [...models.filter((m) => m.size === 'small'), ...models.filter((m) => m.size === 'default')].map((m) => m.name);
  if (models.some((m) => m.name === name)) return [name];
  throw usageError(`${protocol} has no model ${name}; it has: ${models.map((m) => m.name).join(', ')}`);
}

interface GeneratedFlags extends SelectionFlags {
  readonly since?: string;
  readonly workers?: number;
}

/** Mutants of one protocol, with what was left out. */
export interface GeneratedSelection extends Selection {
  /** Those that are checked, and those about which nothing need be run. */
  readonly all: readonly GeneratedMutant[];
  readonly elsewhere: readonly GeneratedMutant[];
}

/** @throws MutationSetupError, TlaError on wrong usage */
export async function selectGenerated(
  protocol: string | undefined,
  flags: GeneratedFlags,
  watcher: Watcher,
): Promise<readonly GeneratedSelection[]> {
  const made: { readonly catalogue: Catalogue; readonly generated: Generated; readonly asked: readonly Asked[] }[] = [];
  for (const catalogue of cataloguesOf(protocol)) {
    const { protocol, beside } = catalogue;
    if (beside !== undefined) continue;
    const generated = await generateAll(packageRoot(), catalogue);
    const mutants = withReasons(
      generated.mutants,
      known[protocol]?.equivalent ?? [],
      known[protocol]?.surviving ?? [],
      'mutants of the code',
    );
    made.push({ catalogue, generated: { ...generated, mutants }, asked: askedOf(catalogue, flags.model) });
  }
  const ids = new Set(made.flatMap(({ generated }) => generated.mutants.map((m) => m.id)));
  const unknown = flags.only?.filter((id) => !ids.has(id)) ?? [];
  if (unknown.length > 0) throw usageError(`No mutant ${unknown.join(', ')} can be made from the code as it is now`);
  const changed = flags.since === undefined ? undefined : changedLines(packageRoot(), flags.since);
  const isWanted = (m: GeneratedMutant): boolean => (flags.only?.includes(m.id) ?? true) && (changed?.(m.file, m.line, m.lastLine) ?? true);
  const mine = new Set(
    shareOf(
      made.flatMap(({ generated }) => generated.mutants.filter(isWanted)),
      flags.shard,
    ),
  );
  const isChosen = (m: GeneratedMutant): boolean => mine.has(m);
  const selections: GeneratedSelection[] = [];
  for (const { catalogue, generated, asked } of made) {
    if (!generated.mutants.some(isChosen)) continue;
    const found = await survey(catalogue, generated, isChosen, asked, {
      root: packageRoot(),
      program: new URL('../mutant.ts', import.meta.url),
      signal: watcher.signal,
      ...(flags.workers === undefined ? {} : { workers: flags.workers }),
      onProgress: (run, p) =>
        watcher.onProgress(`${run.title} in the model ${p.model} of ${catalogue.protocol}, ${counted(p.states, 'state')}`),
    });
    const models = asked.flatMap((a) => a.models);
    selections.push({
      catalogue,
      mutants: [],
      models: () => [],
      decided: [...found.judged, ...found.unseen.map((mutant) => unseenReport(mutant, models))],
      all: generated.mutants,
      elsewhere: found.elsewhere,
    });
  }
  return selections;
}

/** The models of the protocol, and those of other bindings of its code; of one name, the protocol's own come first. */
function askedOf(catalogue: Catalogue, name: string | undefined): readonly Asked[] {
  const all: readonly Bound[] = [catalogue, ...(catalogue.others ?? [])];
  if (name === undefined) return all.map((bound) => ({ bound, models: usualModels(bound, undefined) }));
  const bound = all.find((b) => b.models.some((m) => m.name === name)) ?? catalogue;
  return [{ bound, models: usualModels(bound, name) }];
}

/** Of a mutant that no model comes to: it does what the original does. */
function unseenReport(mutant: GeneratedMutant, models: readonly string[]): MutantReport {
  const verdict = mutant.control === true ? 'equivalent' : 'survived';
  return { ...reportOf(mutant), verdict, by: 'no model comes here', depth: undefined, models, states: 0 };
}

/** What is asked of one specification. */
export interface Deletions {
  readonly protocol: string;
  readonly guards: readonly DeletedGuard[];
  readonly models: readonly GuardedModel[];
}

/** @throws TlaError on wrong usage, MutationSetupError */
export async function selectDeletions(
  protocol: string | undefined,
  flags: SelectionFlags & { readonly since?: string },
): Promise<readonly Deletions[]> {
  const all: Deletions[] = [];
  for (const catalogue of cataloguesOf(protocol)) {
    const models = modelsWithGuards(catalogue, flags.model);
    const [first] = models;
    if (first === undefined) continue;
    const { protocol } = catalogue;
    const found = deletedGuards(await first.load(), moduleOf(catalogue));
    const guards = withReasons(found, known[protocol]?.implied ?? [], known[protocol]?.unnoticed ?? [], 'guards');
    all.push({ protocol, models, guards });
  }
  const ids = new Set(all.flatMap(({ guards }) => guards.map((guard) => guard.id)));
  const unknown = flags.only?.filter((id) => !ids.has(id)) ?? [];
  if (unknown.length > 0) throw usageError(`The specifications have no guard ${unknown.join(', ')} as they are now`);
  const changed = flags.since === undefined ? undefined : changedLines(packageRoot(), flags.since);
  const isChosen = ({ id, file, line, lastLine }: DeletedGuard): boolean =>
    (flags.only?.includes(id) ?? true) && (changed?.(file, line, lastLine) ?? true);
  const mine = new Set(
    shareOf(
      all.flatMap(({ guards }) => guards.filter(isChosen)),
      flags.shard,
    ),
  );
  return all.map((one) => ({ ...one, guards: one.guards.filter((guard) => mine.has(guard)) })).filter(({ guards }) => guards.length > 0);
}

/** `spec/raft/MCRaft.tla` is a model of the module Raft. */
function moduleOf({ spec }: Pick<Catalogue, 'spec'>): string {
  return basename(spec, '.tla').replace(/^MC/, '');
}

/** Larger models are left out: they take most of the time, and few guards are noticed only there. */
const MOST_STATES = 6_600;

/** The models that `check` is to find correct, the smallest first and not the large ones; or the one that was asked for. */
function modelsWithGuards(catalogue: Catalogue, name: string | undefined): readonly GuardedModel[] {
  const [folder = ''] = catalogue.protocol.split('/');
  const module = moduleOf(catalogue);
  const subjects = modelsNamed(packageRoot(), [folder], {}).filter(
    ({ run, expected, spec }) => run === undefined && expected?.verdict === 'ok' && moduleOf({ spec }).replace(/Bug$/, '') === module,
  );
  const nameOf = (subject: { readonly name: string }): string => subject.name.slice(folder.length + 1);
  const states = ({ expected }: (typeof subjects)[number]): number => expected?.distinct ?? 0;
  const chosen = subjects.filter((subject) => (name === undefined ? states(subject) <= MOST_STATES : nameOf(subject) === name));
  if (chosen.length === 0) throw usageError(`${catalogue.protocol} has no model ${name}; it has: ${subjects.map(nameOf).join(', ')}`);
  return [...chosen].sort((a, b) => states(a) - states(b)).map((subject) => ({ name: nameOf(subject), load: () => load(subject) }));
}

/** From the root of the package, so that places have the same names wherever the command is called. */
async function load({ spec, config, libraries }: ReturnType<typeof modelsNamed>[number]): Promise<Model> {
  const root = packageRoot();
  const here = (path: string): string => relative(root, path);
  const files = findSpec(root, here(spec), { config: here(config), library: libraries.map(here) });
  return (await makeModel(root, files.spec, files.config, files.read)).model;
}

type Known = Pick<DeletedGuard, 'control' | 'why' | 'reason'>;

/**
 * The mutants, with what is known of them: those that are equivalent are controls, and of others nobody wonders that they survive. `kind`: the
 * mutants, as a message names them.
 * @throws TlaError where one of these cannot be made any more
 */
export function withReasons<T extends { readonly id: string }>(
  mutants: readonly T[],
  equivalent: readonly Equivalent[],
  surviving: readonly Equivalent[],
  kind: string,
): readonly (T & Known)[] {
  const ids = new Set(mutants.map((m) => m.id));
  const gone = [...equivalent, ...surviving].map((known) => known.id).filter((id) => !ids.has(id));
  if (gone.length > 0)
    throw usageError(`The lists of ${kind} are out of date: from the text as it is now, nobody can make ${gone.join(', ')}`);
  const reasons = (known: readonly Equivalent[]): ReadonlyMap<string, string> => new Map(known.map(({ id, reason }) => [id, reason]));
  const [equal, beyond] = [reasons(equivalent), reasons(surviving)];
  return mutants.map((mutant) => {
    const [why, reason] = [equal.get(mutant.id), beyond.get(mutant.id)];
    if (why !== undefined) return { ...mutant, why, control: true };
    return reason === undefined ? mutant : { ...mutant, reason };
  });
}
