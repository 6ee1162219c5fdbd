/** Plans a review: decides which models run, in which order, and what each of them compares. */

import { type Changed, changedLines, loadCompiler } from '../../mutation/index-node.ts';
import { titleOf } from '../../runner/index.ts';
import { once } from '../../support/index.ts';
import { changedFunctions, compareCalls, keyOf } from './changed-functions.ts';
import type { CheckChange } from './checks.ts';
import type { Declaration, Name } from './declarations.ts';
import { evidenceOf, NO_EVIDENCE } from './evidence.ts';
import { type ModelJob, type ModelReview, nameOf } from './job.ts';
import { type Loaded, withChecks } from './load.ts';
import { type Affected, firstLooks, inOrder, quickLooks } from './order.ts';
import { pairingOf } from './pairing.ts';
import {
  apartOf,
  type Counterpart,
  counterparts,
  counterpartsFor,
  type Pairing,
  touchedSteps,
  type UntestedPairs,
} from './places.ts';
import type { Repository } from './repository.ts';
import { type BindingScope, Scope, type ScopeOptions } from './scope.ts';
import { Edits } from './unreached.ts';
import { type Usage, type Used, usageOf } from './usage.ts';
import type { Both, Compile, Ready } from './versions.ts';

export interface Plan {
  /** The titles of changed bindings that have none of the selected models. */
  readonly leftOut: readonly string[];
  /** The models that the change may affect, but that were not selected. */
  readonly notRun: readonly string[];
  readonly after: Ready;
  readonly checks: readonly CheckChange[];
  /** Quick looks at the changed actions in the property-based tests, which run before the jobs. */
  readonly looks: readonly ModelJob[];
  /** In the order in which they run. */
  readonly jobs: readonly ModelJob[];
  /** The models that the change cannot affect. They run only to show that an action is taken. */
  readonly spare: readonly ModelJob[];
  /** The changed branches of the code. Undefined if the code is certainly the same. */
  readonly edits: Edits | undefined;
  /** Adds the probes and the comparison of calls to the modules that later threads load. */
  instrument(): void;
  /** The changed functions and definitions. */
  readonly counterparts: readonly Counterpart[];
  /** An action's rule and code, and the changed helpers that they use. */
  counterpartsFor(binding: string, action: string, event?: string): readonly Counterpart[];
  apart(reviewed: readonly ModelReview[]): readonly UntestedPairs[];
  /** The changed files that certainly no binding runs. */
  readonly besides: readonly string[];
  readonly isChanged: Changed;
  /** Compiles the modules of a project that contains the engine. */
  readonly compile: Compile;
  /** The declarations and members of classes that are new or have changed. */
  readonly changed: readonly Declaration[];
}

/**
 * The checks that can start before the plan, which takes as long as a small check because it loads
 * the compiler. The plan has the same jobs, unless it shows that the code is the same.
 * @returns no jobs if some check depends on which actions were edited
 */
export function earlyJobs(
  repository: Repository,
  options: ScopeOptions,
  loaded: Both<Loaded>,
): readonly ModelJob[] {
  if (loaded.after.isPure || options.quick) return [];
  const versions = withChecks(loaded, () => true);
  const scope = new Scope(repository, versions, NO_EVIDENCE, options);
  const jobs = versions.after.bindings.flatMap((binding) => scope.modelsFor(binding, true).jobs);
  return jobs.some(({ hasGeneratedStates }) => hasGeneratedStates) ? [] : inOrder(jobs);
}

export function planReview(
  repository: Repository,
  options: ScopeOptions,
  loaded: Both<Loaded> & { readonly compile: Compile },
): Plan {
  const { range } = options;
  const { root } = repository;
  const changedFiles = repository.changed(range);
  // Most refuted reviews never ask for the lines.
  const lines = once(() => changedLines(root, range.base, range.head));
  const isChanged: Changed = (...place) => lines()(...place);
  const ts = loadCompiler();

  const isOnlyCode =
    loaded.after.isPure &&
    range.head === undefined &&
    changedFiles.every((file) => /\.(ts|md)$/.test(file));
  const { versions, usage } = usageOf(ts, loaded, isOnlyCode ? changedFiles : undefined);
  const { before, after } = versions;

  const scope = new Scope(repository, versions, evidenceOf(ts, versions, changedFiles), options);
  // The bindings of a protocol share functions, which only one specification may name.
  const defined = new Set(usage.flatMap(({ now }) => [...now.pieces.keys()]));
  const found = usage.map((one) =>
    planBinding(one, { ...pairingOf(one, changedFiles), isChanged, root }, scope, defined),
  );

  const edits = scope.isSameCode ? undefined : new Edits(ts, repository, range, versions, usage);
  const compared = found.flatMap(({ functions = [] }) => functions);

  const all = inOrder(found.flatMap(({ jobs }) => jobs));
  const jobs = options.quick ? quickLooks(found) : all;
  const skipped = all.map(nameOf).filter((name) => !jobs.some((job) => nameOf(job) === name));
  const edited = distinct(found.flatMap(({ pairing }) => counterparts(pairing)));
  return {
    leftOut: found.filter(({ isLeftOut }) => isLeftOut).map(({ title }) => title),
    notRun: [...skipped, ...found.flatMap(({ notRun }) => notRun)],
    after,
    checks: scope.checks,
    looks: options.quick ? [] : firstLooks(found),
    jobs,
    spare: found.flatMap(({ spare }) => spare),
    edits,
    instrument() {
      edits?.addProbes(loaded.compile);
      if (!options.quick) compareCalls(before, after, compared);
    },
    apart: (reviewed) =>
      found.flatMap(({ binding, now }) =>
        apartOf(binding, now.constants, after.loaded.home, reviewed, edited),
      ),
    counterparts: edited,
    counterpartsFor: (binding, action, event) =>
      found.flatMap(({ title, pairing }) =>
        title === binding ? counterpartsFor(pairing, action, event) : [],
      ),
    besides: scope.besides,
    isChanged,
    compile: loaded.compile,
    changed: found.flatMap(({ old, now }) => changedIn(old.code, now.code)),
  };
}

interface BindingPlan extends Usage, Affected, BindingScope {
  readonly title: string;
  readonly pairing: Pairing;
  /** The functions whose calls are compared, if the code differs only through them. */
  readonly functions: readonly Name[] | undefined;
}

/** @param defined the names of the definitions in all affected specifications */
function planBinding(
  usage: Usage,
  pairing: Pairing,
  scope: Scope,
  defined: ReadonlySet<string>,
): BindingPlan {
  const { binding, old, now, isCodeChanged } = usage;
  const { jobs, ...others } = scope.modelsFor(binding, isCodeChanged);
  const functions = jobs.some(isOnlyPureCode)
    ? changedFunctions(now.version, old, now, defined)
    : undefined;
  const calls = functions?.map(keyOf);

  // The actions of a binding that only refines its specification are events, whose names do not
  // tell which code they run.
  const touched =
    binding.relation !== 'refines' && jobs.some((job) => job.hasGeneratedStates)
      ? touchedSteps(pairing, now.steps)
      : [];
  const isConfined = functions?.every(({ name }) => touched.includes(name)) === true;

  return {
    ...usage,
    title: titleOf(binding),
    pairing,
    functions,
    jobs: jobs.map((job) => ({
      ...job,
      ...(isOnlyPureCode(job) && { calls, isConfined }),
      touched: job.hasGeneratedStates && touched.length > 0 ? touched : undefined,
    })),
    ...others,
  };
}

/** Whether a job has the same specification and packages in both versions of pure code. */
function isOnlyPureCode({ rigour, doubt }: ModelJob): boolean {
  return rigour === 'light' && doubt === undefined;
}

function changedIn(before: Used['code'], after: Used['code']): readonly Declaration[] {
  return [...after].flatMap(([key, now]) => {
    const old = before.get(key);
    const known = old?.members ?? [old];
    return (now.members ?? [now]).filter(
      ({ name, meaning }) => !known.some((one) => one?.name === name && one.meaning === meaning),
    );
  });
}

/**
 * Removes duplicates, which arise because the bindings of one protocol share most of their code.
 */
function distinct(all: readonly Counterpart[]): readonly Counterpart[] {
  const keyOf = ({ name, code, specification }: Counterpart): string =>
    `${name} ${code?.file} ${specification?.file}`;
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}
