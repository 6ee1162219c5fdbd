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
import type { OpenTrace, RecordedTrace } from '../../traces/index.ts';
import { type AnyBinding, titleOf } from '../compare/binding.ts';
import { type LockstepResult, stoppedResult } from '../compare/result.ts';
import { united } from '../notes/caveats.ts';
import { withPlaces } from '../project/binding-errors.ts';
import { modelOfConfig } from '../project/module-models.ts';
import { modelsOf, type Project, type Selected } from '../project/project.ts';
import { settingsOf } from '../project/subject.ts';
import { isStateful, type LiveBinding } from '../stateful/binding/binding.ts';
import { isTraceBinding } from '../stateful/binding/trace-binding.ts';
import { Steps } from '../stateful/model/steps.ts';
import { Values } from '../stateful/values/values.ts';
import { selectWithWide } from '../wide/models.ts';
import { Configs } from './configs.ts';
import type { Fit } from './follow.ts';
import type { NamedTrace, ReplayResult } from './index.ts';
import { type Configured, ReplayModel } from './model.ts';
import { needsOf } from './needs.ts';
import { PlainReplay, type PlainReplayed } from './plain.ts';
import { exceeds32Bits } from './plain-values.ts';
import { violatedIn } from './properties.ts';

/** The options that select the models. */
export interface Wanted {
  readonly project: Project;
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
  /** Set if a property is false along the trace, or cannot be evaluated. */
  readonly failsProperty?: true;
  /** The property that the trace says it violates, if none of its models has that. */
  readonly lacks?: string | undefined;
  /**
   * For a refused trace, whether the broken specification that wrote it still allows all of it.
   * Undefined if no such specification is known.
   */
  readonly fitsBroken?: boolean | undefined;
  /** How many models were tried, if none of them fits and this one is the nearest. */
  readonly tried?: number;
  /** A deliberately broken configuration that allows the trace, but was not used. */
  readonly fitsBug?: string | undefined;
}

/** The models of one binding. `others` is only loaded if no model in `listed` fits. */
interface Candidates {
  readonly configs: Configs;
  /** The names of its selected models. */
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
    const { project, model, config, cwd } = wanted;
    if (model !== undefined && config !== undefined)
      throw usageError('--model and --config both name the model; use one of them');
    if (project.bindings.some(isTraceBinding) && config !== undefined)
      throw usageError(
        '--config needs a specification, but a trace binding has none; leave it out',
      );
    const session = new Session(wanted, warn);
    // Fixed models with a module of their own start in deep states, and are tried only by name.
    const usual = modelsOf(project).filter(
      (one) => !project.hasFixedModels || one.model.spec === undefined,
    );
    const all =
      model === undefined ? defaultsFirst(usual) : selectWithWide(project, model, 'replay');
    for (const binding of project.bindings) {
      const own = all.filter((selected) => selected.binding === binding);
      const first = own.find((one) => one.model.spec === undefined) ?? own[0];
      if (first !== undefined && isReplayed(binding, all))
        session.add(await Configs.open(project, first, cwd), own);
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
   * @param owner the model for which the trace was generated
   * @throws TlaError
   */
  async replay(file: TraceInFile, owner?: string): Promise<readonly (Replayed | PlainReplayed)[]> {
    const bindings = this.bindings.filter(
      ({ names }) => owner === undefined || names.includes(owner),
    );
    const { project, model } = this.wanted;
    const plain = model === undefined ? project.bindings.filter(isTraceBinding) : [];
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
      ...(await inTurn(fitting, (candidates) => this.replayWith(candidates, file, owner))).flat(),
      ...(await inTurn(plain, (binding) =>
        new PlainReplay(binding, file, { root: project.root, warn: this.warn }).run(),
      )),
    ];
  }

  /** Ends the child processes of stateful bindings. A later replay starts them again. */
  close(): void {
    for (const model of this.loaded) model.close();
  }

  private add(configs: Configs, own: readonly Selected[]): void {
    const { model, config, coverage, project } = this.wanted;
    const load = (about: Configured): ReplayModel => {
      const loaded = new ReplayModel(about, coverage, project.root, this.wanted.audit);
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
      names: own.map(({ name }) => name),
      listed,
      others: once(() => ((model ?? config) === undefined ? configs.others().map(load) : [])),
    });
  }

  private async replayWith(
    { configs, listed: all, others }: Candidates,
    file: TraceInFile,
    owner: string | undefined,
  ): Promise<Replayed | PlainReplayed | readonly Replayed[]> {
    const listed = all().filter(
      ({ about }) => owner === undefined || about.selected.name === owner,
    );
    const run = (one: Decoded): Promise<Replayed> => this.run(configs, one, file);
    const own = decodedFor(listed, file);
    if (own.length === 0 && hasVariables(configs.base, file.trace) && hasLargeInteger(file.trace))
      throw usageError(
        `${file.name} has an integer that does not fit into 32 bits, TLC's range. To replay it without the specification, use traceBinding from lockstep-consensus/live`,
      );
    const binding = listed[0]?.about.selected.binding;
    const needsSearch = own[0] !== undefined && needsOf(own[0].trace) !== undefined;
    if (
      binding !== undefined &&
      isStateful(binding) &&
      binding.live.replay === 'recorded' &&
      !needsSearch
    ) {
      if (own.length === 0) throw unreadable(listed, file, undefined);
      return this.runRecorded(binding, own, file);
    }
    const isOnlyChoice =
      ((this.wanted.model ?? this.wanted.config) !== undefined && listed.length === 1) ||
      !hasVariables(configs.base, file.trace);
    const fitting = isOnlyChoice ? own.slice(0, 1) : fittingOf(own);
    const rest = fitting.length > 0 ? [] : decodedFor(others(), file);
    const bugs = rest.filter(({ on }) => isBug(on, this.wanted.cwd));
    const good = rest.filter((one) => !bugs.includes(one));
    // Every model that fits is compared, because a difference may show in only one of them.
    const results = await inTurn([...fitting, ...fittingOf(good)], run);
    const isPass = ({ result }: Replayed): boolean => result.verdict === 'identical';
    const worst =
      results.find(({ result }) => result.divergence !== undefined) ??
      results.find(({ result }) => result.violation !== undefined) ??
      results.find(({ failsProperty }) => failsProperty) ??
      results.find(isPass) ??
      results[0];
    const lacks = lackedProperty([...fitting, ...fittingOf(good)]);
    // Each model that the user has named gets a report.
    if (this.wanted.model !== undefined && worst !== undefined && isPass(worst))
      return results.filter(isPass).map((one) => ({ ...one, lacks }));
    const caveats = united(results.map(({ result }) => result.caveats));
    if (worst !== undefined) return { ...worst, lacks, result: { ...worst.result, caveats } };
    const broken = rest.find(
      ({ on, trace, match }) => on.followChanged?.(trace).isWhole === true && !match().isWhole,
    );
    // A broken specification may allow an outdated trace by accident.
    if (broken !== undefined && violatedIn(broken.trace) !== undefined) return run(broken);
    const tried = [...own, ...good];
    const [nearest] = tried.toSorted((a, b) => b.match().steps.length - a.match().steps.length);
    const fitsBug = (broken ?? fittingOf(bugs)[0])?.on.about.config;
    if (nearest === undefined) throw unreadable(listed, file, fitsBug);
    const refused = await run(nearest);
    return { ...refused, tried: tried.length, fitsBug, ...(fitsBug && { fitsBroken: true }) };
  }

  /** Runs only the steps of a trace, with the constants of the first model that allows it. */
  private async runRecorded(
    binding: LiveBinding,
    models: readonly Decoded[],
    file: TraceInFile,
  ): Promise<Replayed | PlainReplayed> {
    const fitting = fittingOf(models.filter(({ on }) => hasVariables(on.about.model, file.trace)));
    const [first] = fitting;
    if (first === undefined) {
      const state = Math.max(...models.map(({ match }) => match().steps.length)) + 1;
      throw usageError(
        `${file.name} does not fit the specification at state ${state}. Name its configuration with --config, or remove \`replay: 'recorded'\` to see why`,
      );
    }

    const { on, trace, match } = first;
    const values = new Values(on.about.model);
    const actions = new Steps(on.program(), values, on.labels()).all.map(({ action }) => action);
    const declared = { constants: values.constants(), actions, followed: on.plain(trace, match()) };
    const ran = await new PlainReplay(binding, file, {
      root: this.wanted.project.root,
      warn: this.warn,
      declared,
    }).run();
    if (ran.verdict === 'divergent') return ran;

    const [fault] = fitting.flatMap(
      (one) =>
        propertyFault(one, namedTrace(file, one.trace), stoppedResult({ message: '' })) ?? [],
    );
    const followed = {
      models: fitting.map((one) => one.on.about.selected),
      actions: actions.map(({ type }) => type),
      properties: on.properties().summary,
      changes: on.about.changes,
      lacks: lackedProperty(fitting),
    };
    return fault ?? { ...ran, followed };
  }

  private async run(configs: Configs, decoded: Decoded, file: TraceInFile): Promise<Replayed> {
    const { on, trace } = decoded;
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
    const named = { ...namedTrace(file, trace), actionFor: cached(actionFor), stepTo };
    try {
      const result = await on.replay(named);
      const isRefused = result.traces[0]?.failure !== undefined;
      const fitsBroken = isRefused ? on.followChanged?.(trace).isWhole : undefined;
      const fault =
        result.divergence === undefined ? propertyFault(decoded, named, result) : undefined;
      return fault ?? { on, result, fitsBroken };
    } catch (error) {
      throw withPlaces(error, selected.binding, this.wanted.cwd);
    }
  }
}

function lackedProperty(models: readonly Decoded[]): string | undefined {
  const name = models[0] && violatedIn(models[0].trace);
  // TLC makes up a name for an expression on its command line, which no model can have.
  if (name?.startsWith('__DebuggerExpr__')) return undefined;
  return name === undefined || models.some(({ on }) => on.properties().has(name))
    ? undefined
    : name;
}

function namedTrace(file: TraceInFile, trace: RecordedTrace): NamedTrace {
  return { name: file.name, trace, isItf: file.trace.isItf === true };
}

/** @param compared the result of comparing the code */
function propertyFault(
  { on, match }: Decoded,
  named: NamedTrace,
  compared: LockstepResult,
): Replayed | undefined {
  const result = on.properties().failure(named, match());
  return result && { on, result: { ...compared, ...result }, failsProperty: true };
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
function isBug({ about }: ReplayModel, cwd: string): boolean {
  return (
    isPlantedBug(about.config) ||
    about.changes.some((change) => change.includes(' <- ')) ||
    orUndefined(() => modelOfConfig(cwd, about.config).expectation.verdict) === 'violates'
  );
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
