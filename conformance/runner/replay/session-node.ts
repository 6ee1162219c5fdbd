/**
 * Chooses the models for each trace, and replays it on them. Models stay loaded from one trace to
 * the next.
 */

import { basename } from 'node:path';
import {
  type ActionLabel,
  type AuditMode,
  type Counted,
  type Model,
  orUndefined,
  TlaError,
  usageError,
} from '../../checker/index.ts';
import type { TraceInFile } from '../../engines/index-node.ts';
import { getOrCompute, once } from '../../support/index.ts';
import type { OpenTrace, PlainTrace, RecordedTrace } from '../../traces/index.ts';
import { isLive, type LiveBinding } from '../adapters/binding/binding.ts';
import { isTraceBinding } from '../adapters/binding/trace-binding.ts';
import { labelsFor } from '../adapters/model/model.ts';
import { IN_A_RACE } from '../adapters/model/race-report.ts';
import { Steps } from '../adapters/model/steps.ts';
import { isAboutAllPaths } from '../adapters/model/stuck.ts';
import { Values } from '../adapters/values/values.ts';
import { type AnyBinding, titleOf } from '../compare/binding.ts';
import { withPlaces } from '../project/binding-errors.ts';
import { type Catalogue, isOwnCatalogue, modelsOf, type Selected } from '../project/catalogue.ts';
import { settingsOf } from '../project/subject.ts';
import { selectWithWide } from '../wide/models-node.ts';
import { Configs } from './configs-node.ts';
import type { Fit } from './follow.ts';
import type { NamedTrace, ReplayResult } from './index.ts';
import { type Configured, ReplayModel } from './model.ts';
import { PlainReplay, type PlainReplayed } from './plain-node.ts';
import { exceeds32Bits } from './plain-values.ts';

/** The options that select the models. */
export interface Wanted {
  readonly catalogue: Catalogue;
  readonly cwd: string;
  readonly model: string | undefined;
  readonly config: string | undefined;
  readonly coverage: Counted;
  readonly audit?: AuditMode | undefined;
}

/** A trace that was replayed on a model. */
export interface Replayed {
  readonly on: ReplayModel;
  readonly result: ReplayResult;
  /** How many models were tried, if none of them fits and this one is the nearest. */
  readonly tried?: number;
  /** A configuration of a known bug that the trace fits. It is only used if the user names it. */
  readonly fitsBug?: string | undefined;
}

/** The models of one binding. `others` is only loaded if no model in `listed` fits. */
interface Candidates {
  readonly configs: Configs;
  /** The names of its protocol and its selected models. */
  readonly names: readonly string[];
  readonly listed: () => readonly ReplayModel[];
  readonly others: () => readonly ReplayModel[];
}

interface Decoded {
  readonly on: ReplayModel;
  readonly trace: RecordedTrace;
  readonly match: () => Fit;
}

export class Session {
  private readonly wanted: Wanted;
  private readonly bindings: Candidates[] = [];
  private readonly loaded: ReplayModel[] = [];
  private readonly warn: (text: string) => void;

  static async open(wanted: Wanted, warn: (text: string) => void): Promise<Session> {
    const { catalogue, model, config, cwd } = wanted;
    if (model !== undefined && config !== undefined)
      throw usageError('--model and --config both name the model; use one of them');
    if (catalogue.bindings.some(isTraceBinding) && config !== undefined)
      throw usageError(
        '--config needs a specification, but a trace binding has none; leave it out',
      );
    const session = new Session(wanted, warn);
    // Our models with a module of their own start in deep states, and are tried only by name.
    const isOwn = isOwnCatalogue(catalogue);
    const usual = modelsOf(catalogue).filter((one) => !isOwn || one.model.spec === undefined);
    const all =
      model === undefined ? defaultsFirst(usual) : selectWithWide(catalogue, model, 'replay');
    for (const binding of catalogue.bindings) {
      const own = all.filter((selected) => selected.binding === binding);
      const first = own.find((one) => one.model.spec === undefined) ?? own[0];
      if (first !== undefined && isReplayed(binding, all))
        session.add(await Configs.open(catalogue, first, cwd), own);
    }
    return session;
  }

  private constructor(wanted: Wanted, warn: (text: string) => void) {
    this.wanted = wanted;
    this.warn = warn;
  }

  /** The memory that the values of all models take. */
  bytes(): number {
    return this.loaded.reduce((sum, { about }) => sum + about.model.heap.bytes(), 0);
  }

  /**
   * Replays a trace with each binding that has its variables.
   * @param owner the protocol or model for which the trace was generated
   * @throws TlaError
   */
  async replay(file: TraceInFile, owner?: string): Promise<readonly (Replayed | PlainReplayed)[]> {
    const bindings = this.bindings.filter(
      ({ names }) => owner === undefined || names.includes(owner),
    );
    const { catalogue, model } = this.wanted;
    const plain = model === undefined ? catalogue.bindings.filter(isTraceBinding) : [];
    // A single binding is always tried, so that the replay can report which variables differ.
    const fitting =
      bindings.length + plain.length === 1
        ? bindings
        : bindings.filter(({ configs }) => hasVariables(configs.base, file.trace));
    if (fitting.length + plain.length === 0)
      throw usageError(
        `No specification here has the variables of the trace ${file.name}: ${file.trace.vars.join(', ')}`,
      );
    return [
      ...(await inTurn(fitting, (candidates) => this.replayWith(candidates, file))).flat(),
      ...(await inTurn(plain, (binding) =>
        new PlainReplay(binding, file, { root: catalogue.root, warn: this.warn }).run(),
      )),
    ];
  }

  /** Ends the child processes of live bindings. A later replay starts them again. */
  close(): void {
    for (const model of this.loaded) model.close();
  }

  private add(configs: Configs, own: readonly Selected[]): void {
    const { model, config, coverage, catalogue } = this.wanted;
    const load = (about: Configured): ReplayModel => {
      const loaded = new ReplayModel(about, coverage, catalogue.root, this.wanted.audit);
      this.loaded.push(loaded);
      return loaded;
    };
    const listed = once(() => {
      const found =
        config === undefined
          ? own.map((selected) => configs.listed(selected))
          : [configs.named(config)];
      for (const text of new Set(
        [configs.base, ...found.map((about) => about.model)].flatMap(({ warnings }) => warnings),
      ))
        this.warn(text);
      return found.map(load);
    });
    this.bindings.push({
      configs,
      names: own.flatMap(({ name, binding }) => [name, binding.protocol]),
      listed,
      others: once(() => ((model ?? config) === undefined ? configs.others().map(load) : [])),
    });
  }

  private async replayWith(
    { configs, listed, others }: Candidates,
    file: TraceInFile,
  ): Promise<Replayed | PlainReplayed | readonly Replayed[]> {
    const run = (one: Decoded): Promise<Replayed> => this.run(configs, one, file);
    const own = decodedFor(listed(), file);
    if (own.length === 0 && hasVariables(configs.base, file.trace) && hasLargeInteger(file.trace))
      return this.runLarge(listed(), file);
    const binding = listed()[0]?.about.selected.binding;
    // The recorded steps alone do not reproduce these findings.
    const finding = own[0]?.trace.description ?? '';
    const needsSearch = finding.startsWith(IN_A_RACE) || isAboutAllPaths(finding);
    if (
      binding !== undefined &&
      isLive(binding) &&
      binding.live.replay === 'recorded' &&
      !needsSearch
    ) {
      if (own.length === 0) throw unreadable(listed(), file, undefined);
      return this.runRecorded(binding, own, file);
    }
    const isOnlyChoice =
      ((this.wanted.model ?? this.wanted.config) !== undefined && listed().length === 1) ||
      !hasVariables(configs.base, file.trace);
    const fitting = isOnlyChoice ? own.slice(0, 1) : fittingOf(own);
    const rest = fitting.length > 0 ? [] : decodedFor(others(), file);
    const bugs = rest.filter(({ on }) => isBug(on));
    const good = rest.filter(({ on }) => !isBug(on));
    // Every model that fits is compared, because a difference may show in only one of them.
    const results = await inTurn([...fitting, ...fittingOf(good)], run);
    const worst =
      results.find(({ result }) => result.divergence !== undefined) ??
      results.find(({ result }) => result.verdict === 'identical') ??
      results[0];
    // Each model that the user has named gets a report.
    if (this.wanted.model !== undefined && worst?.result.verdict === 'identical')
      return results.filter(({ result }) => result.verdict === 'identical');
    if (worst !== undefined) return worst;
    const broken = rest.find(
      ({ on, trace, match }) => on.followChanged?.(trace).isWhole === true && !match().isWhole,
    );
    if (broken !== undefined) return run(broken);
    const tried = [...own, ...good];
    const [nearest] = tried.toSorted((a, b) => b.match().steps.length - a.match().steps.length);
    const fitsBug = fittingOf(bugs)[0]?.on.about.config;
    if (nearest === undefined) throw unreadable(listed(), file, fitsBug);
    return { ...(await run(nearest)), tried: tried.length, fitsBug };
  }

  /**
   * Replays a trace that the evaluator cannot hold. The model supplies only the constants and the
   * actions.
   */
  private runLarge([on, other]: readonly ReplayModel[], file: TraceInFile): Promise<PlainReplayed> {
    const cause = `${file.name} has an integer that does not fit into 32 bits, TLC's range`;
    const binding = on?.about.selected.binding;
    if (
      on === undefined ||
      binding === undefined ||
      !isLive(binding) ||
      binding.relation === 'refines'
    )
      throw usageError(
        `${cause}. To replay it without the specification, use traceBinding from lockstep-consensus/live`,
      );
    if (other !== undefined)
      throw usageError(
        `${cause}, so its model cannot be inferred; name it with --model or --config`,
      );
    this.warn(
      `${cause}, so the code is compared with the trace alone, and not with ${on.about.spec}`,
    );
    return this.runPlain(binding, on, file, undefined);
  }

  /** Runs only the steps of a trace, on the first model that allows it. */
  private runRecorded(
    binding: LiveBinding,
    models: readonly Decoded[],
    file: TraceInFile,
  ): Promise<PlainReplayed> {
    const [one] = fittingOf(models.filter(({ on }) => hasVariables(on.about.model, file.trace)));
    if (one !== undefined)
      return this.runPlain(binding, one.on, file, one.on.plain(one.trace, one.match()));
    const state = Math.max(...models.map(({ match }) => match().steps.length)) + 1;
    throw usageError(
      `${file.name} does not fit the specification at state ${state}. Name its configuration with --config, or remove \`replay: 'recorded'\` to see why`,
    );
  }

  private runPlain(
    binding: LiveBinding,
    on: ReplayModel,
    file: TraceInFile,
    followed: PlainTrace | undefined,
  ): Promise<PlainReplayed> {
    const values = new Values(on.about.model);
    const actions = new Steps(on.program(), values, labelsFor(on.program(), binding.live)).all.map(
      ({ action }) => action,
    );
    const declared = { constants: values.constants(), actions, followed };
    return new PlainReplay(binding, file, {
      root: this.wanted.catalogue.root,
      declared,
      warn: this.warn,
    }).run();
  }

  private async run(
    configs: Configs,
    { on, trace }: Decoded,
    file: TraceInFile,
  ): Promise<Replayed> {
    const { selected, config, changed } = on.about;
    const actions = once(() => new Set(on.program().instances.map(({ name }) => name)));
    const actionFor = (name: string): string | undefined => {
      // Quint's name for its next-state relation says only that some step was taken.
      if (name === 'step' && !actions().has(name)) return undefined;
      const replaced = configs.replacedBy(name, config);
      if (replaced !== undefined && actions().has(replaced)) return replaced;
      return changed?.module.lookup(name) === undefined ? name : undefined;
    };
    const stepTo = (position: number): ActionLabel | undefined => {
      const step = on.followChanged?.(trace).steps[position];
      if (step === undefined || actions().has(step.name)) return step;
      // A broken action that replaces nothing is usually named after the right one, as PutEagerly
      // is after Put.
      const [prefix] = [...actions()]
        .filter((name) => step.name.startsWith(name))
        .sort((a, b) => b.length - a.length);
      return { ...step, name: actionFor(step.name) ?? prefix ?? step.name };
    };
    const named: NamedTrace = {
      name: file.name,
      trace,
      isItf: file.trace.isItf === true,
      actionFor: cached(actionFor),
      stepTo,
    };
    try {
      return { on, result: await on.replay(named) };
    } catch (error) {
      throw withPlaces(error, selected.binding, this.wanted.cwd);
    }
  }
}

async function inTurn<T, R>(
  items: readonly T[],
  f: (item: T) => Promise<R>,
): Promise<readonly R[]> {
  const results: R[] = [];
  for (const item of items) results.push(await f(item));
  return results;
}

/** Default models come first, because the report is named after the first model that fits. */
function defaultsFirst(models: readonly Selected[]): readonly Selected[] {
  return models.toSorted(
    (a, b) => Number(b.model.size === 'default') - Number(a.model.size === 'default'),
  );
}

/**
 * Traces contain single steps, so a binding whose code takes several steps at once is only used if
 * its protocol has no other selected binding.
 */
export function isReplayed(
  { protocol, relation }: AnyBinding,
  selected: readonly Selected[],
): boolean {
  return (
    relation !== 'refines' ||
    selected.every(({ binding }) => binding.protocol !== protocol || binding.relation === 'refines')
  );
}

/** Whether a trace has exactly the variables of a model, apart from those that tools add. */
function hasVariables({ module }: Model, { vars, extras }: OpenTrace): boolean {
  const names = module.variables.map((v) => v.name);
  return (
    names.every((name) => vars.includes(name)) &&
    vars.every((name) => names.includes(name) || extras.includes(name))
  );
}

function hasLargeInteger({ plain }: OpenTrace): boolean {
  return plain?.().states.some(({ variables }) => exceeds32Bits(variables)) === true;
}

/** Decodes the trace for each model that can read its values. */
function decodedFor(models: readonly ReplayModel[], file: TraceInFile): readonly Decoded[] {
  return models.flatMap((on) => {
    const trace = orUndefined(() => on.decode(file.trace));
    return trace === undefined ? [] : { on, trace, match: once(() => on.follow(trace)) };
  });
}

/**
 * The models that can follow the whole trace. A model whose constraints the trace exceeds is a last
 * resort, because the code may differ there.
 */
function fittingOf(models: readonly Decoded[]): readonly Decoded[] {
  const whole = models.filter(({ match }) => match().isWhole);
  const within = whole.filter(({ match }) => match().isWithin);
  return within.length > 0 ? within : whole.slice(0, 1);
}

/**
 * Whether a model describes a known bug. Such a model is never chosen automatically, because a
 * trace that shows the bug would pass in it.
 */
function isBug({ about }: ReplayModel): boolean {
  return isPlantedBug(about.config) || about.changes.some((change) => change.includes(' <- '));
}

/** Whether the name of a configuration says that it has a bug. */
export function isPlantedBug(config: string): boolean {
  return /(^|[^a-z])bug|Bug/.test(basename(config));
}

/**
 * The first error in decoding the trace. For an unknown model value, it adds the constants that
 * lack the value.
 */
function unreadable(
  models: readonly ReplayModel[],
  file: TraceInFile,
  fitsBug: string | undefined,
): unknown {
  try {
    for (const on of models) on.decode(file.trace);
  } catch (error) {
    const stem =
      error instanceof TlaError
        ? /(\w+?)\d* is not a model value of this model/.exec(error.message)?.[1]
        : undefined;
    if (!(error instanceof TlaError) || stem === undefined || models[0] === undefined) return error;
    const { model, selected } = models[0].about;
    const settings = settingsOf(model);
    const sets = settings.filter((text) =>
      [...model.modelValues].some((name) => new RegExp(`[{ ]${name}[,}]`).test(text)),
    );
    const alike = sets.filter((text) => new RegExp(`[{ ]${stem}\\d*[,}]`).test(text));
    const has = `${selected.name} has ${(alike.length > 0 ? alike : sets).join(', ') || 'no set of model values'}`;
    const others =
      models.length > 1 ? `, and no other model of ${titleOf(selected.binding)} fits` : '';
    const advice = `Name the configuration of the trace with --config ${fitsBug ?? 'FILE.cfg, or its model with --model'}`;
    return new TlaError('usage', `${error.message}: ${has}${others}. ${advice}`, error.loc);
  }
  return new Error('internal: every model reads the trace');
}

function cached<T>(f: (name: string) => T): (name: string) => T {
  const known = new Map<string, () => T>();
  return (name) => getOrCompute(known, name, () => once(() => f(name)))();
}
