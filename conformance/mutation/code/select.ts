/**
 * Selects and runs the mutants of the code that `lockstep mutate` asks for: bugs from the
 * fault lists, or generated mutants.
 */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { INTERRUPTION, isDefault, type Limited } from '../../runner/index.ts';
import { type ModelChoice, type Place, packageRoot } from '../../runner/index-node.ts';
import { counted } from '../../support/index.ts';
import { type Inputs, type ResultCache, type Shard, shareOf } from '../../support/index-node.ts';
import { changedLines } from '../changes.ts';
import { locate } from '../edit.ts';
import {
  type Bound,
  type FaultList,
  type KnownMutants,
  type Mutant,
  modelsFor,
} from '../fault-list.ts';
import { type MutantReport, untriedReport } from '../verdict.ts';
import { mutantCache } from './cache.ts';
import { functionOf, type GeneratedMutant } from './generate.ts';
import { runMutants } from './run.ts';
import { readSources } from './sources.ts';
import {
  type Asked,
  aliveReport,
  type Generated,
  generateAll,
  type MutatedCode,
  mutatedCodeOf,
  survey,
} from './survey.ts';

/** The options of `lockstep mutate`, and the mutants to choose from. */
export interface Request {
  /** Limits generated mutants to these files. */
  readonly files?: readonly string[] | undefined;
  readonly faultLists: readonly FaultList[];
  /** The mutants that no model catches, by protocol. */
  readonly known: Readonly<Record<string, KnownMutants>>;
  readonly protocol?: string | undefined;
  readonly only?: readonly string[];
  readonly model?: string | undefined;
  readonly choice?: ModelChoice | undefined;
  readonly since?: string;
  readonly verdictsOnly?: boolean;
  readonly trustKnown?: boolean;
  readonly shard?: Shard;
  readonly workers?: number;
  readonly cache?: ResultCache | undefined;
}

export interface MutationResult {
  readonly reports: readonly MutantReport[];
  /** For each fault list, its generated mutants and the ones in functions that no model runs. */
  readonly generated: readonly {
    readonly all: readonly GeneratedMutant[];
    readonly elsewhere: readonly GeneratedMutant[];
    /** The functions of `elsewhere` that a protocol accepts as untried. */
    readonly accepted?: readonly string[];
  }[];
  /** The ids of the generated mutants of all shards. */
  readonly selected?: readonly string[];
  /** The files that the user limited the mutants to. */
  readonly files?: readonly string[] | undefined;
  /** The titles of the bindings that run another program, whose code has no mutants. */
  readonly foreign?: readonly string[];
  /** Names the code that could not be mutated. */
  readonly notes?: readonly string[];
  /** The limits of the original code's check, if the mutants were generated. */
  readonly limited?: readonly Limited[];
  readonly places: readonly (readonly [id: string, place: Place])[];
}

/** Follows a run. */
export interface Watcher {
  readonly signal: AbortSignal;
  /** @param count the number of reports that will follow */
  onSelected(count: number): void;
  onProgress(text: string): void;
  onReport(report: MutantReport): void;
}

/** The fault lists of the requested protocol and of its parts. */
export function faultListsOf({
  faultLists,
  protocol = 'all',
}: Pick<Request, 'faultLists' | 'protocol'>): readonly FaultList[] {
  const chosen = faultLists.filter(
    (c) => protocol === 'all' || c.protocol === protocol || c.protocol.startsWith(`${protocol}/`),
  );
  if (chosen.length === 0)
    throw usageError(
      `There are no mutants of ${protocol}; these protocols have mutants: ${faultLists.map((c) => c.protocol).join(', ')}. For your own code, name a file such as ./binding.ts`,
    );
  return chosen;
}

/** Applies `--only` and `--since`. */
function chosenOf(
  all: readonly GeneratedMutant[],
  { only, since }: Request,
  root: string,
): readonly GeneratedMutant[] {
  const unknown = only?.filter((id) => !all.some((one) => one.id === id)) ?? [];
  if (unknown.length > 0)
    throw usageError(`No mutant ${unknown.join(', ')} can be generated from the current code`);
  const changed = since === undefined ? undefined : changedLines(root, since);
  return all.filter(
    ({ id, file, line, lastLine }) =>
      (only?.includes(id) ?? true) && (changed?.(file, line, lastLine) ?? true),
  );
}

/** @throws TlaError `usage` for a file without mutants, which would otherwise seem tested */
function inFiles(
  generated: readonly Generated[],
  files: Request['files'],
  root: string,
): readonly GeneratedMutant[] {
  const all = generated.flatMap(({ mutants }) => mutants);
  if (files === undefined) return all;
  const mutated = [...new Set(all.map(({ file }) => file))];
  const missing = files.find((path) => !mutated.some((file) => resolve(root, file) === path));
  if (missing !== undefined) {
    const sources = generated.flatMap(({ sources }) => [...sources.texts.keys()]);
    throw usageError(`${missing} has no mutants; the code has these files: ${sources.join(', ')}`);
  }
  return all.filter(({ file }) => files.includes(resolve(root, file)));
}

/**
 * Plants the bugs of the fault lists. Without `--model`, each bug is tried in its own model, then
 * in the small models, then in the default ones.
 * @param program the process that judges mutants
 * @throws StaleMutant, MutationSetupError, TlaError `usage`
 */
export async function runSeeded(
  request: Request,
  program: URL,
  watcher: Watcher,
): Promise<MutationResult> {
  const { only, model, shard, workers, cache, choice } = request;
  const chosen = faultListsOf(request);
  const ids = chosen.flatMap((c) => c.mutants.map((m) => m.id));
  const unknown = only?.filter((id) => !ids.includes(id)) ?? [];
  if (unknown.length > 0)
    throw usageError(`There is no mutant ${unknown.join(', ')}; there are: ${ids.join(', ')}`);
  const mine = new Set(shareOf(only ?? ids, shard));
  const selections = chosen.flatMap((faultList) => {
    const mutants = faultList.mutants.filter((m) => mine.has(m.id));
    return mutants.length === 0
      ? []
      : [{ faultList, mutants, usual: usualModels(faultList, model) }];
  });
  const all = selections.flatMap(({ mutants }) => mutants);
  watcher.onSelected(all.length);
  const reports: MutantReport[] = [];
  for (const { faultList, mutants, usual } of selections) {
    if (watcher.signal.aborted) {
      reports.push(...mutants.map((mutant) => untriedReport(mutant, INTERRUPTION)));
      continue;
    }
    const sources = await readSources(packageRoot(), faultList);
    const found = await runMutants({
      protocol: faultList.protocol,
      sources,
      cache: cache && mutantCache(cache, sources, { bounds: [faultList], choice }),
      choice,
      root: packageRoot(),
      program,
      models: (mutant) => ((model ?? choice) === undefined ? modelsFor(mutant, usual) : usual),
      mutants:
        request.verdictsOnly === true
          ? mutants.map(({ story: _, ...mutant }) => ({ ...mutant, breaks: '' }))
          : mutants,
      signal: watcher.signal,
      workers,
      onProgress: (mutant, p) =>
        watcher.onProgress(
          `${mutant.id} on ${p.model}: ${counted(p.states, 'state')}, depth ${p.depth}`,
        ),
      onReport(report) {
        watcher.onProgress(`${report.id} ${report.verdict}`);
        watcher.onReport(report);
      },
    });
    reports.push(...found);
  }
  return { reports, generated: [], places: all.map((mutant) => [mutant.id, mutatedLine(mutant)]) };
}

/**
 * Code from which mutants are generated, with its models and its lists of mutants that no model
 * catches.
 */
export interface Target {
  readonly project: MutatedCode;
  readonly asked: readonly Asked[];
  readonly known: KnownMutants;
  /** For `--cache`: the bindings that `asked` names, and the inputs of a user's code. */
  readonly bounds: readonly Pick<Bound, 'protocol' | 'spec' | 'models'>[];
  readonly code?: Inputs | undefined;
  /** The files in which a function may stay untried. */
  readonly untriedFiles?: RegExp;
  /** Returns the path of a source for reports. */
  shown(file: string): string;
}

/** `conform` evaluates the specification's properties, and its models decode few messages. */
const NOT_COMPARED = /\/(decode|invariants|progress)\.ts$/;

/** The requested protocols of Lockstep. @throws TlaError `usage` */
export function protocolTargets(request: Request): readonly Target[] {
  return faultListsOf(request)
    .filter(({ beside }) => beside === undefined)
    .map((faultList) => ({
      project: mutatedCodeOf(packageRoot(), faultList),
      asked: askedOf(faultList, request.model),
      known: request.known[faultList.protocol] ?? {},
      bounds: [faultList, ...(faultList.others ?? [])],
      untriedFiles: NOT_COMPARED,
      shown: (file) => file,
    }));
}

/**
 * Generates mutants from the code, and judges them. All targets must have the same root.
 * @throws MutationSetupError, TlaError `usage`
 */
export async function runGenerated(
  targets: readonly Target[],
  request: Request,
  program: URL,
  watcher: Watcher,
): Promise<MutationResult> {
  const { workers, cache, choice } = request;
  const root = targets[0]?.project.root ?? packageRoot();
  const made: (Target & { readonly generated: Generated })[] = [];
  for (const target of targets) {
    const generated = await generateAll(target.project);
    made.push({
      ...target,
      generated: { ...generated, mutants: withReasons(generated.mutants, target.known) },
    });
  }
  const all = made.map(({ generated }) => generated);
  const wanted = chosenOf(inFiles(all, request.files, root), request, root);
  const chosen = new Set(shareOf(wanted, request.shard));
  watcher.onSelected(chosen.size);
  const reports: MutantReport[] = [];
  const surveyed: MutationResult['generated'][number][] = [];
  const limited: Limited[] = [];
  for (const { generated, asked, bounds, code, shown, known, untriedFiles } of made) {
    if (!generated.mutants.some((mutant) => chosen.has(mutant))) continue;
    const {
      judged,
      unseen,
      elsewhere,
      limited: own,
    } = await survey(
      generated,
      (mutant) => chosen.has(mutant),
      [asked.filter((one) => !one.isFollowUp), asked.filter((one) => one.isFollowUp)],
      {
        root,
        program,
        signal: watcher.signal,
        cache: cache && mutantCache(cache, generated.sources, { bounds, code, choice }),
        choice,
        trustKnown: request.trustKnown === true,
        workers,
        onProgress: (run, p) =>
          watcher.onProgress(`${run.title} in the model ${p.model}, ${counted(p.states, 'state')}`),
        onKilled: (report) => watcher.onReport(report),
      },
    );
    limited.push(...own);
    const models = asked.flatMap((a) => a.models.map((model) => `${a.prefix}${model}`));
    reports.push(
      ...judged,
      ...unseen.map((mutant) => aliveReport(mutant, 'no model reaches this code', models)),
    );
    const located = (mutant: GeneratedMutant): GeneratedMutant => ({
      ...mutant,
      file: shown(mutant.file),
    });
    const ofFiles = elsewhere.filter(({ file }) => untriedFiles?.test(file)).map(functionOf);
    surveyed.push({
      all: generated.mutants.map(located),
      elsewhere: elsewhere.map(located),
      accepted: [...ofFiles, ...(known.untried ?? [])],
    });
  }
  const places = [...chosen].map(
    ({ id, file, line }) => [id, { file: resolve(root, file), line }] as const,
  );
  const scope = request.since === undefined ? 'code' : `code that changed since ${request.since}`;
  const notes =
    chosen.size > 0 || request.shard !== undefined
      ? []
      : [`No kind of mutant applies to the ${scope}.`];
  return {
    reports,
    generated: surveyed,
    limited,
    notes,
    places,
    selected: wanted.map(({ id }) => id),
  };
}

/** The line that a bug of a fault list changes. */
function mutatedLine(mutant: Mutant): Place {
  const file = join(packageRoot(), mutant.file);
  const text = readFileSync(file, 'utf8');
  return { file, line: text.slice(0, locate(mutant, mutant, text).start).split('\n').length };
}

/** The named model, or else the small models followed by the default ones. */
export function usualModels(
  { models, protocol }: Pick<Bound, 'models' | 'protocol'>,
  name: string | undefined,
): readonly string[] {
  if (name === undefined)
    return models
      .filter(isDefault)
      .toSorted((a, b) => Number(b.size === 'small') - Number(a.size === 'small'))
      .map((m) => m.name);
  if (models.some((m) => m.name === name)) return [name];
  throw usageError(
    `${protocol} has no model ${name}; it has: ${models.map((m) => m.name).join(', ')}`,
  );
}

/**
 * The models of a protocol, and of the other bindings of its code. If both have a model with the
 * given name, the protocol's own is used.
 */
function askedOf(faultList: FaultList, name: string | undefined): readonly Asked[] {
  const all: readonly Bound[] = [faultList, ...(faultList.others ?? [])];
  const used =
    name === undefined
      ? all
      : [all.find((b) => b.models.some((m) => m.name === name)) ?? faultList];
  return used.map((bound) => {
    const { protocol } = bound;
    return {
      protocol,
      models: usualModels(bound, name),
      prefix: protocol.includes('/step') ? `${protocol} ` : '',
    };
  });
}

/**
 * Annotates mutants from the recorded lists: an equivalent mutant becomes a control, and a known
 * survivor gets its reason.
 * @throws TlaError if a listed mutant no longer exists
 */
export function withReasons(
  mutants: readonly GeneratedMutant[],
  { equivalent = [], surviving = [] }: KnownMutants,
): readonly GeneratedMutant[] {
  const ids = new Set(mutants.map((m) => m.id));
  const gone = [...equivalent, ...surviving].map((known) => known.id).filter((id) => !ids.has(id));
  if (gone.length > 0)
    throw usageError(
      `The lists of mutants of the code are out of date: the current source does not produce ${gone.join(', ')}`,
    );
  return mutants.map((mutant) => {
    const why = equivalent.find(({ id }) => id === mutant.id)?.reason;
    const reason = surviving.find(({ id }) => id === mutant.id)?.reason;
    if (why !== undefined) return { ...mutant, why, control: true };
    return reason === undefined ? mutant : { ...mutant, reason };
  });
}
