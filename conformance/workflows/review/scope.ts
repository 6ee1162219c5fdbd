/**
 * Decides which models run. A model is skipped only with evidence that the change cannot affect it.
 */
import { join } from 'node:path';
import { isRaftBinding } from '../../clusters/index.ts';
import { type AnyBinding, isDefault, titleOf } from '../../runner/index.ts';
import {
  bindingsAmong,
  expectedStates,
  hasName,
  isChild,
  type Selected,
} from '../../runner/index-node.ts';
import { isFile, pathIn } from '../../support/index-node.ts';
import {
  allModelsOf,
  type CheckChange,
  changedChecks,
  generatedIn,
  type LostProperty,
  lostProperties,
} from './checks.ts';
import { changedDependencies, ranWithInstalled } from './dependencies.ts';
import type { Evidence } from './evidence.ts';
import type { Method, ModelJob } from './job.ts';
import type { ReviewedProject } from './project.ts';
import type { Range, Repository } from './repository.ts';
import type { ReviewRequest } from './request.ts';
import type { Both, Ready } from './versions.ts';

export type ScopeOptions = ReviewRequest & {
  readonly project: ReviewedProject;
  readonly range: Range;
};

export interface PlannedJob extends ModelJob {
  /** An estimate of the model's size. */
  readonly expectedStates: number;
  readonly hasGeneratedStates: boolean;
}

/** The models of one binding. */
export interface BindingScope {
  /** The selected models that the change may affect. */
  readonly jobs: readonly PlannedJob[];
  /** The other selected models. */
  readonly spare: readonly PlannedJob[];
  /** The names of the affected models that are not selected. */
  readonly notRun: readonly string[];
  /** Whether something that the binding uses was edited, although none of its models can run. */
  readonly isLeftOut: boolean;
}

const SOURCE = /\.([cm]?[jt]sx?|tla|md)$|(^|\/)package\.json$/;

export class Scope {
  readonly checks: readonly CheckChange[];
  /** The changed files that certainly no binding runs. */
  readonly besides: readonly string[];
  /** True if the code certainly differs only in comments and types. */
  readonly isSameCode: boolean;
  private readonly before: Ready;
  private readonly after: Ready;
  private readonly hasSameModels: boolean;
  private readonly options: ScopeOptions;
  private readonly changed: readonly string[];
  private readonly common: Omit<
    ModelJob,
    'binding' | 'model' | 'method' | 'compares' | 'former' | 'isExplored' | 'isNew' | 'rigour'
  >;

  constructor(
    repository: Repository,
    { before, after, hasSameModels }: Both<Ready>,
    { isContained, isSameCode }: Evidence,
    options: ScopeOptions,
  ) {
    const { cwd, range, maxStates, timeLimit } = options;
    const { root: working } = repository;
    const both = [before, after];
    this.before = before;
    this.after = after;
    this.hasSameModels = hasSameModels;
    this.options = options;
    const changed = repository.changed(range);
    this.changed = changed;
    this.checks = [...this.lostFiles(repository), ...changedChecks(before.checks, after.checks)];
    const isClosed = isContained || after.isPure;
    this.isSameCode = isSameCode;
    const specifications = new Set(
      both.flatMap((version) =>
        [...version.checks.keys()].flatMap((name) => filesOf(version, name)),
      ),
    );
    const others = changed.filter((path) => !specifications.has(path));
    const isUnused = (path: string): boolean =>
      isClosed && /\.[cm]?[jt]s$/.test(path) && !both.some(({ texts }) => texts.has(path));
    this.besides = others.filter((path) => path.endsWith('.tla') || isUnused(path));
    const since = (base: string | undefined): readonly string[] =>
      base === undefined ? [] : repository.changed({ base, head: undefined });
    const old = since(range.base);
    const now = since(range.head);
    const dependencies = isContained
      ? []
      : [
          ...changedDependencies(before.snapshot, working, old),
          ...changedDependencies(after.snapshot, working, now),
        ];
    const isCheckedOut =
      range.head === undefined || repository.git('diff', '--name-only', range.head, '--') === '';
    const watched = {
      working,
      snapshots: both.map(({ snapshot }) => snapshot.root),
      changed: [...old, ...now],
      stale: now,
      data: [...old, ...now].filter((path) => !specifications.has(path) && !SOURCE.test(path)),
      ignored: both.flatMap(({ snapshot }) => [...snapshot.ignored]),
      dependencies,
      isEdited: others.some((path) => !path.endsWith('.md')),
    };
    this.common = {
      before: before.loaded,
      after: after.loaded,
      folder: repository.fromHere(after.home),
      checkedOut: isCheckedOut ? join(working, after.home) : undefined,
      watched: after.isPure ? undefined : watched,
      mayShareState: !isClosed && !options.quick,
      // Pure code is not watched, so every package counts.
      doubt: after.isPure ? dependencies.map(ranWithInstalled)[0] : undefined,
      cwd,
      cwdInSnapshot: join(after.snapshot.root, repository.fromRoot('.')),
      maxStates,
      milliseconds: timeLimit * 1000,
    };
  }

  modelsFor(binding: AnyBinding, isDeclarationChanged: boolean): BindingScope {
    const { after, common, options } = this;
    const title = titleOf(binding);
    const mayDiffer = after.isPure
      ? isDeclarationChanged || common.doubt !== undefined
      : !this.isSameCode;
    // A child process has no old version to run. Without an edit, it only has to match the
    // specification.
    const code = isChild(binding) ? common.watched?.isEdited !== false : mayDiffer;
    const isChosen = (one: Selected): boolean =>
      !isRaftBinding(binding) &&
      (options.model === undefined
        ? isDefault(one.model) || one.wide !== undefined
        : hasName(one, options.model));
    const models = allModelsOf([binding]);
    // One of the remaining models also checks the properties of the removed ones.
    const heir = models.find((one) => isChosen(one) && one.wide === undefined);
    const all = models.map((one) => ({
      ...one,
      compares: { code, ...this.specificationOf(one.name) },
      former: [...this.lostIn(one, [one]), ...(one === heir ? this.lostWith(title, models) : [])],
    }));
    const withOtherSpec = all.filter(
      ({ compares, former }) => compares.spec || compares.checks || former.length > 0,
    );
    const affected = mayDiffer ? all : withOtherSpec;
    // With light rigour, a specification is compared only once, preferably by a binding that
    // matches it step for step.
    const isCovered =
      after.rigour === 'light' &&
      binding.relation === 'refines' &&
      after.bindings.some((one) => one.spec === binding.spec && one.relation !== 'refines');
    const isExplored = after.explored.includes(title);
    const isNew = !this.before.bindings.some((one) => titleOf(one) === title);
    const jobsFor = (some: typeof all): readonly PlannedJob[] =>
      some.filter(isChosen).map((one) => ({
        ...common,
        binding: title,
        model: one.model.name,
        method: methodOf(one),
        former: one.former,
        expectedStates: expectedStates({ root: after.loaded.home }, one),
        hasGeneratedStates: generatedIn(one) > 0,
        isExplored: isExplored && one.model.spec === undefined,
        compares: { ...one.compares, spec: one.compares.spec && !isCovered },
        rigour: isNew || withOtherSpec.includes(one) ? 'full' : after.rigour,
        isNew,
        ...(isNew && this.withoutOldVersion(one.name)),
      }));
    // The Raft kit has no specification that a change could edit.
    const hasOtherSpec = withOtherSpec.length > 0 && !isRaftBinding(binding);
    const isEdited = hasOtherSpec || (mayDiffer && this.isCodeEdited(binding));
    return {
      jobs: jobsFor(affected),
      spare: jobsFor(all.filter((one) => !affected.includes(one))),
      notRun: affected.filter((one) => !isChosen(one)).map(({ name }) => name),
      isLeftOut: isEdited && !affected.some(isChosen),
    };
  }

  /** The old properties of a model that these new models lack. */
  private lostIn({ name, model }: Selected, models: readonly Selected[]): readonly LostProperty[] {
    const old = this.before.checks.get(name);
    const now = models.flatMap((one) => this.after.checks.get(one.name) ?? []);
    if (old === undefined || now.length === 0) return [];
    return lostProperties(old, now).map((one) => ({ ...one, model: model.name }));
  }

  /** The properties that a binding has lost together with their default models. */
  private lostWith(title: string, models: readonly Selected[]): readonly LostProperty[] {
    return allModelsOf(this.before.bindings.filter((one) => titleOf(one) === title))
      .filter(({ name, model }) => isDefault(model) && !this.after.checks.has(name))
      .flatMap((removed) => this.lostIn(removed, models));
  }

  /** Nothing shows which files another program uses, so for it every file counts. */
  private isCodeEdited(binding: AnyBinding): boolean {
    const { before, after, changed, common } = this;
    if (isChild(binding) || (isRaftBinding(binding) && binding.kit.command !== undefined))
      return common.watched?.isEdited !== false;
    return changed.some((path) => before.texts.has(path) || after.texts.has(path));
  }

  /** @param named matches further files that count as bindings, whatever they contain */
  private removedBindings(named?: RegExp): readonly string[] {
    const filesIn = ({ snapshot: { root } }: Ready): readonly string[] => {
      const present = this.changed.filter((path) => isFile(root, path));
      const found = bindingsAmong(root, present).bindings.map(({ file }) => file);
      return present.filter((path) => found.includes(path) || named?.test(path));
    };
    const kept = filesIn(this.after);
    return filesIn(this.before).filter((path) => !kept.includes(path));
  }

  /** No run of this command loads these files of bindings any longer. */
  private lostFiles(repository: Repository): readonly CheckChange[] {
    const { isOfProject, binding } = this.options;
    return (isOfProject || binding === undefined ? this.removedBindings() : [])
      .map((file) => repository.fromHere(file))
      .filter((file) => !file.startsWith('..'))
      .map((file) => ({
        subject: `The check of ${file}`,
        change: 'removed',
        before: null,
        after: null,
        mayWeaken: true,
        models: [],
      }));
  }

  /**
   * A new binding is compared only with its specification. That must not hide an edit of a model or
   * a binding that existed before.
   */
  private withoutOldVersion(model: string): Pick<ModelJob, 'before' | 'compares' | 'doubt'> {
    const { before, after, changed } = this;
    const removed = this.removedBindings(/binding[^/]*\.([cm]?[jt]s|json)$/i);
    const edited = filesOf(after, model).filter(
      (path) => changed.includes(path) && before.snapshot.files.has(path),
    );
    const [doubt] = [
      ...removed.map(
        (path) => `the binding is new, and was not compared with the removed binding in ${path}`,
      ),
      ...edited.map(
        (path) => `the binding is new, so ${path} was not compared with its earlier version`,
      ),
    ];
    return {
      before: after.loaded,
      compares: { code: false, spec: false, checks: true },
      doubt,
    };
  }

  private specificationOf(name: string): Omit<ModelJob['compares'], 'code'> {
    const { before, after } = this;
    const isKnown = (this.hasSameModels ? [after] : [before, after]).every(
      (version) =>
        version.checks.get(name)?.readsData === false &&
        filesOf(version, name).every((path) => version.snapshot.files.has(path)),
    );
    const checks = !isKnown || this.checks.some(({ models }) => models.includes(name));
    // An operator that replaces a constant is among the checks, and it can change the steps too.
    return {
      spec: checks || before.checks.get(name)?.steps !== after.checks.get(name)?.steps,
      checks,
    };
  }
}

function methodOf({ model, wide }: Selected): Method {
  if (wide !== undefined) return 'wide';
  return model.walks === undefined ? 'search' : 'walks';
}

/**
 * The modules and the configuration of a model, relative to the root if they are in the snapshot.
 */
function filesOf({ checks, snapshot }: Ready, model: string): readonly string[] {
  return (checks.get(model)?.files ?? []).map((file) => pathIn(snapshot.root, file) ?? file);
}
