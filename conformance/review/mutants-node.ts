/**
 * Tests whether the models would catch a mistake in the changed lines. It generates mutants there (called slips in the output), and finds a
 * model that kills each.
 */
import { dirname, join } from 'node:path';
import type { Tagged } from '../../src/core/index.ts';
import { isLive, type LiveBinding } from '../adapters/binding.ts';
import { isFailure, type Reply } from '../adapters/contract.ts';
import { KeptProgram, withoutProperties } from '../checker/internal.ts';
import { type Workplace, workInThreads } from '../engines/threads.ts';
import type { Binding } from '../lockstep/binding.ts';
import { lockstep } from '../lockstep/exhaustive.ts';
import { errorText } from '../lockstep/misfit.ts';
import type { LockstepProgress, LockstepResult } from '../lockstep/result.ts';
import { type GeneratedMutant, mutantsOf } from '../mutation/generate.ts';
import { differenceText } from '../mutation/judge.ts';
import { SWITCH, schemataOf } from '../mutation/schemata.ts';
import { MAX_TURNS, Shadows } from '../mutation/shadows.ts';
import { type Changed, loadCompiler } from '../mutation/sources-node.ts';
import { loadSpec } from '../project/spec-files.ts';
import type { Declaration } from './declarations-node.ts';
import { conformLive, TimeUp } from './live-node.ts';
import { bindingOf, type LoadedVersion } from './model-node.ts';
import { type Version, writeModules } from './versions-node.ts';

/** The result for one mutant. */
export interface Slip {
  readonly id: string;
  readonly title: string;
  readonly file: string;
  readonly line: number;
  /** The model that kills the mutant. */
  readonly model: string | undefined;
  /** The difference that kills the mutant, or the recorded reason why it survives. */
  readonly by: string | undefined;
  /** Whether any model executes the mutated code. */
  readonly isMet: boolean;
  /** Whether the time ran out before all models were tried. */
  readonly isOpen: boolean;
  /** The reason why a mutant that no model killed could not be tried in full. */
  readonly untried: string | undefined;
}

interface SlipJob {
  readonly version: LoadedVersion;
  readonly binding: string;
  /** The smallest model comes first. */
  readonly models: readonly string[];
  readonly sites: readonly number[];
  readonly ofMemory: readonly number[];
  /** The numbers of the mutants to try. */
  readonly mutants: readonly number[];
  readonly seconds: number;
}

/** A thread's result for one mutant. */
interface Shown extends Pick<Slip, 'model' | 'by' | 'isMet' | 'isOpen' | 'untried'> {
  readonly mutant: number;
}

/** Tries mutants in a thread. Each mutant runs in one model after another, until a model kills it. */
export async function work(
  { version, binding: title, models, seconds, ...together }: SlipJob,
  { mention, isStopped }: Workplace<string>,
): Promise<readonly Shown[]> {
  const end = performance.now() + seconds * 1000;
  const shadows = new Shadows({ ...together, alive: together.mutants });
  Reflect.set(globalThis, SWITCH, shadows.switch);
  // A mutant may reject a promise that nothing awaits. That must not end this thread.
  process.on('unhandledRejection', () => {});
  const binding = await bindingOf(version, title).catch(errorText);
  if (binding === undefined) throw new Error(`internal: there is no binding ${title}`);
  if (typeof binding === 'string') {
    const untried = `the copy of the code that contains the mutants does not load: ${binding}`;
    return together.mutants.map((mutant) => ({ mutant, model: undefined, by: undefined, isMet: false, isOpen: false, untried }));
  }
  const left = new Set(together.mutants);
  const met = new Set<number>();
  const untried = new Map(shadows.met().map((mutant) => [mutant, 'the code runs when its module loads']));
  for (const mutant of together.ofMemory) untried.set(mutant, 'the code uses a cache');
  const found: Shown[] = [];
  for (const name of models) {
    const config = binding.models.find((model) => model.name === name)?.config ?? '';
    const { model } = await loadSpec(version.home, binding.spec, { config: join(dirname(binding.spec), config) });
    const kept = KeptProgram.ofValues(withoutProperties(model));
    const onProgress = (_: LockstepProgress): void => {
      if (performance.now() > end || isStopped()) throw new TimeUp();
    };
    const run = (mutant: number): Promise<Trial> =>
      attempt(async () => {
        shadows.switch.on = mutant;
        return kept.run((program) =>
          isLive(binding)
            ? conformLive(program, withLimits(binding, shadows), version.home, { onProgress })
            : binding.open((typed) => lockstep(program, withFreshBudget(typed, shadows), { onProgress })),
        );
      });
    try {
      // A run with a number that no mutant has records which mutants this model reaches. If it fails, every mutant would seem killed.
      const { by: failure } = await run(together.sites.length);
      if (failure !== undefined) {
        for (const mutant of left) untried.set(mutant, `${title}/${name} fails even with all mutants switched off: ${failure}`);
        continue;
      }
      for (const mutant of shadows.met()) met.add(mutant);
      for (const mutant of [...left].filter((one) => met.has(one))) {
        mention(`${title}/${name}`);
        const { by, unfinished } = await run(mutant);
        if (unfinished !== undefined) untried.set(mutant, `the search did not end: ${unfinished}`);
        if (by === undefined) continue;
        found.push({ mutant, model: `${title}/${name}`, by, isMet: true, isOpen: false, untried: undefined });
        left.delete(mutant);
      }
    } catch (error) {
      if (!(error instanceof TimeUp)) throw error;
      break;
    }
  }
  const isOpen = performance.now() > end || isStopped();
  const alive = { model: undefined, by: undefined, isOpen };
  return [...found, ...[...left].map((mutant) => ({ ...alive, mutant, isMet: met.has(mutant), untried: untried.get(mutant) }))];
}

/** Wraps a binding so that each step starts with a fresh budget of loop iterations. */
function withFreshBudget<S, A extends Tagged, V extends string>(binding: Binding<S, A, V>, shadows: Shadows): Binding<S, A, V> {
  return {
    ...binding,
    code(constant) {
      const code = binding.code(constant);
      const next = (s: S, action: A): S | undefined => {
        shadows.switch.turns = 0;
        return code.next(s, action);
      };
      return { init: () => code.init(), actions: (s) => code.actions(s), next };
    },
  };
}

/** A mutant that never returns costs the whole time limit of an action, so that limit is shortened to this many seconds. */
const MAX_TIMEOUT = 2;

/** Gives each action of a live system its budget of loop iterations. A request replays its whole path for each action. */
function withLimits(binding: LiveBinding, shadows: Shadows): LiveBinding {
  const driver: LiveBinding['live']['driver'] = (setting) => {
    const own = binding.live.driver(setting);
    return {
      *run(requests) {
        const replies: Reply[] = [];
        for (const request of requests) {
          shadows.switch.turns = -MAX_TURNS * (request.path.length + 1) * (request.next.length + 1);
          const answered = yield* own.run([request]);
          replies.push(...answered);
          // The search ends at the first failure, and each further one could cost another time limit.
          if (answered.some(({ next }) => next.some(({ seen }) => isFailure(seen)))) break;
        }
        return replies;
      },
      close: () => own.close(),
    };
  };
  return { ...binding, live: { ...binding.live, driver, timeout: Math.min(binding.live.timeout, MAX_TIMEOUT) } };
}

/** The difference that killed a mutant, or the reason why its search did not end. A survivor has neither. */
interface Trial {
  readonly by?: string;
  readonly unfinished?: string;
}

/** A mutant that makes the check throw counts as killed. */
async function attempt(run: () => Promise<LockstepResult>): Promise<Trial> {
  try {
    const { verdict, divergence, message = '' } = await run();
    if (divergence !== undefined) return { by: differenceText(divergence) };
    return verdict === 'incomplete' ? { unfinished: message } : {};
  } catch (error) {
    if (error instanceof TimeUp) throw error;
    return { by: errorText(error) };
  }
}

/** The maximum number of mutants. A longer list would not be read. */
const MAX_SLIPS = 60;

export interface SlipOptions {
  readonly version: Version & { readonly loaded: LoadedVersion };
  /** The root of the repository, from which packages are looked up. */
  readonly packages: string;
  readonly folder: string;
  readonly isChanged: Changed;
  /** The declarations that are new or have changed. */
  readonly changed: readonly Declaration[];
  /** The bindings that run the changed lines, each with its models, smallest first. */
  readonly bindings: ReadonlyMap<string, readonly string[]>;
  /** Whether a file belongs to the implementation, as opposed to the binding. */
  readonly isCode: (file: string) => boolean;
  /** The mutants that are known to survive, by id, each with the reason. */
  readonly known: ReadonlyMap<string, string>;
  readonly workers: number;
  /** The time limit for all mutants. */
  readonly seconds: number;
  interrupted(): boolean;
  onProgress(text: string): void;
}

export interface Slips {
  readonly slips: readonly Slip[];
  /** The number of mutants beyond the maximum. */
  readonly others: number;
  /** Notes about the changed code that has no mutants. */
  readonly notes: readonly string[];
}

export const NO_SLIPS: Slips = { slips: [], others: 0, notes: [] };

/** Generates mutants in the changed lines, and tries them. */
export async function slipsOf(options: SlipOptions): Promise<Slips> {
  const { version, isChanged, isCode, bindings, workers, folder } = options;
  const compiler = await loadCompiler().catch(() => undefined);
  if (compiler === undefined || bindings.size === 0) return NO_SLIPS;
  // Only Lockstep's own protocols are known to be pure.
  const isPure = version.home === '';
  const all = [...version.texts]
    .filter(([path]) => isCode(path) && !path.endsWith('.json'))
    .flatMap(([path, text]) => mutantsOf(compiler, path, text, isPure))
    .filter(({ file, line, lastLine }) => isChanged(file, line, lastLine));
  const mutants = spreadOut(all, MAX_SLIPS);
  const notes = withoutMutants(options, all);
  if (mutants.length === 0) return { ...NO_SLIPS, notes };
  const { copy, sites, ofMemory } = schemataOf(compiler, version, mutants, isPure);
  const texts = new Map([...version.texts, ...[copy, ...copy.also].map(({ file, replace }) => [file, replace] as const)]);
  const url = await writeModules({ ...version, texts }, options.packages, join(folder, 'slips'));
  const parts = Array.from({ length: Math.min(workers, mutants.length) }, (_, part) =>
    mutants.flatMap((_, n) => (n % workers === part ? [n] : [])),
  );
  const found = new Map<number, Shown>();
  const started = performance.now();
  for (const [binding, models] of bindings) {
    const seconds = options.seconds - (performance.now() - started) / 1000;
    const open = parts.map((part) => part.filter((n) => found.get(n)?.model === undefined)).filter((part) => part.length > 0);
    const jobs = open.map(
      (part): SlipJob => ({ version: { ...version.loaded, url }, binding, models, sites, ofMemory, mutants: part, seconds }),
    );
    const answers = await workInThreads<SlipJob, string, readonly Shown[]>(jobs, {
      module: new URL('./mutants-node.ts', import.meta.url),
      size: workers,
      interrupted: () => options.interrupted(),
      hear: (text) => options.onProgress(text),
    });
    for (const shown of answers.flatMap((answer) => answer ?? [])) {
      const { isOpen, isMet, untried } = found.get(shown.mutant) ?? shown;
      found.set(shown.mutant, { ...shown, isOpen: shown.isOpen || isOpen, isMet: shown.isMet || isMet, untried: shown.untried ?? untried });
    }
  }
  return { slips: mutants.map((mutant, n) => slipOf(mutant, found.get(n), options.known)), others: all.length - mutants.length, notes };
}

/** Names the changed declarations for which there is no mutant. */
function withoutMutants({ changed, isCode }: SlipOptions, mutants: readonly GeneratedMutant[]): readonly string[] {
  const hasMutant = ({ file, line, endLine }: Declaration): boolean =>
    mutants.some((mutant) => mutant.file === file && line <= mutant.line && mutant.line <= endLine);
  const names = changed.filter((one) => isCode(one.file) && !hasMutant(one)).map(({ name }) => name);
  const files = changed.map(({ file }) => file).filter((file) => !isCode(file));
  const note = (before: string, all: readonly string[], after: string): readonly string[] =>
    all.length === 0 ? [] : [`${before} ${[...new Set(all)].join(', ')}${after}`];
  return [
    ...note('No kind of mutant applies to the changed lines of', names, '.'),
    ...note('No mutants were made in', files, ', because bindings are not mutated.'),
  ];
}

/** Picks at most `most` items, evenly spaced. */
function spreadOut<T>(all: readonly T[], most: number): readonly T[] {
  return all.length <= most ? all : all.filter((_, i) => Math.floor((i * most) / all.length) !== Math.floor(((i - 1) * most) / all.length));
}

function slipOf({ id, title, file, line }: GeneratedMutant, shown: Shown | undefined, reasons: SlipOptions['known']): Slip {
  const known = shown?.model === undefined ? reasons.get(id) : undefined;
  const { model, by = known, isMet = false, isOpen = true } = shown ?? {};
  const isAlive = known === undefined && model === undefined;
  const untried = isAlive ? shown?.untried : undefined;
  return { id, title, file, line, model, by, isMet, isOpen: isOpen && isAlive && untried === undefined, untried };
}
