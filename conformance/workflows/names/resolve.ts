/**
 * Resolves the name of a model, for `check`, `conform`, `replay`, `mutate`, `explore` and
 * `codegen`. A name is a protocol, a binding, a module or a configuration. Commands that run code
 * ask `findCode`, and commands that read only a specification ask `findModels`.
 *
 * A bare word can be both a protocol and a file, as `raft` is beside raft.tla. `check` and
 * `codegen` take the file, and the other commands take the protocol, as they always have.
 */
import { parse } from 'node:path';
import { orUndefined, usageError, withHint } from '../../checker/index.ts';
import type { BoundModel } from '../../runner/index.ts';
import {
  type Caller,
  fileKindOf,
  fullName,
  isCalled,
  isInLockstep,
  isPlainModule,
  type ModelOptions,
  modelOfConfig,
  namesIn,
  nearModule,
  type Project,
  pathsOf,
  recordedFor,
  type Selected,
  selectModels,
} from '../../runner/index-node.ts';
import { uniqueBy } from '../../support/index.ts';
import { readText, shellLine } from '../../support/index-node.ts';
import { isProtocol, projectFor, protocolList } from '../conform/load.ts';
import { lookUp, noSuchModel, refuseTwoModels, refuseWithoutModels } from './choose.ts';
import { codeOfConfig, codeOfModule, noBinding } from './find-binding.ts';
import { boundTo, USUAL_WALKS } from './of-config.ts';
import { selectOfModule } from './of-module.ts';

/** The argument for `projectFor`, and the options that select the named model from it. */
export interface NamedCode extends ModelOptions {
  readonly argument: string;
}

/** The paths of a model, as the user would type them. */
export interface NamedModel {
  readonly name: string;
  readonly spec: string;
  /** Undefined for the module's default configuration. */
  readonly config: string | undefined;
  /** Set if the model is too large to search. */
  readonly walks?: BoundModel['walks'];
  /** Set if the model was found through a binding. */
  readonly code?: { readonly project: Project; readonly selected: Selected };
}

export type NamedModels = readonly [NamedModel, ...NamedModel[]];

/** Whether a command that runs code takes a name for a module or a configuration. */
export async function namesSpecification(cwd: string, name: string): Promise<boolean> {
  const kind = fileKindOf(cwd, name);
  return (kind === 'module' || kind === 'configuration') && !(await isProtocol(name));
}

function refuseSecondModel(name: string, { model, config }: ModelOptions): void {
  if ((model ?? config) !== undefined)
    throw usageError(
      `${name} is a configuration, so it names the model already; leave out ${model === undefined ? '--config' : '--model'}`,
    );
}

/** @throws TlaError `usage` if the module is missing, which is not a matter of its binding */
function modulePath(cwd: string, name: string): string {
  const path = /\.tla$/i.test(name) ? name : `${name}.tla`;
  readText(cwd, path, 'The specification');
  return path;
}

/**
 * Finds the code that a name stands for. The result's options replace the given ones.
 * @throws TlaError
 */
export async function findCode(
  caller: Caller,
  name: string,
  options: ModelOptions,
): Promise<NamedCode> {
  const { cwd } = caller;
  if (!(await namesSpecification(cwd, name))) return { argument: name };
  if (fileKindOf(cwd, name) === 'configuration') {
    refuseSecondModel(name, options);
    return { argument: await codeOfConfig(caller, name), config: name, subject: name };
  }

  const spec = modulePath(cwd, name);
  return { ...(await findModuleCode(caller, spec, options)), subject: spec };
}

async function findModuleCode(
  caller: Caller,
  spec: string,
  options: ModelOptions,
): Promise<NamedCode> {
  const { cwd } = caller;
  const found = await codeOfModule(caller, spec);
  if (found === undefined) throw noBinding(spec);
  const { argument, isExtension } = found;
  const { model, config, constant } = options;
  if (config !== undefined) return { argument, module: spec };

  const project = await projectFor(argument, cwd);
  if (isExtension)
    return {
      argument,
      model: selectOfModule(cwd, project, spec, { model, config: spec.replace(/tla$/i, 'cfg') })
        .model,
    };
  // A module stands for its whole file of bindings, as long as its own models are among those that
  // run. Constants apply to the module alone.
  if (
    model === undefined &&
    (constant === undefined || project.naming === 'protocols' || project.bindings.length === 1)
  )
    return { argument };
  const own = selectOfModule(cwd, project, spec, { model });
  return own.isListed && constant === undefined ? { argument } : { argument, model: own.model };
}

function ofConfig(cwd: string, path: string, name: string = parse(path).name): NamedModel {
  const { spec, config } = modelOfConfig(cwd, path);
  const isWalked = recordedFor(cwd, config)?.size === 'walks';
  return { name, spec, config, walks: isWalked ? USUAL_WALKS : undefined };
}

function modelsNear(cwd: string, spec: string, asked: string): readonly NamedModel[] {
  const all = nearModule(cwd, spec);
  return namesIn(asked, []).flatMap((name) => {
    const found = all.filter((one) => isCalled(one, name));
    if (found.length === 0)
      throw noSuchModel(
        name,
        all.map((one) => one.name),
      );
    return found.map((one) => ofConfig(cwd, one.config, one.name));
  });
}

/**
 * The models of a protocol or a file of bindings. Property-based tests have nothing to check but
 * code.
 */
async function modelsOfCode(
  caller: Caller,
  argument: string,
  options: ModelOptions,
): Promise<readonly NamedModel[]> {
  const { cwd } = caller;
  const project = await projectFor(argument, cwd);
  refuseWithoutModels(project, options);
  const named = (selected: Selected): NamedModel => ({
    name: selected.name,
    ...pathsOf(project, selected, cwd),
    walks: selected.model.walks ?? (selected.model.size === 'walks' ? USUAL_WALKS : undefined),
    code: { project, selected },
  });
  if (options.config !== undefined)
    return boundTo(cwd, project, { config: options.config }).map(named);
  if (options.model === undefined) return selectModels(project, undefined, false).map(named);

  const { listed, unlisted } = lookUp(caller, project, options.model);
  const wide = listed.filter((one) => one.wide !== undefined).map(({ name }) => name);
  if (wide.length === 0)
    return [
      ...listed.map(named),
      ...unlisted.map((one) => ofConfig(cwd, one.config, fullName(one))),
    ];
  throw usageError(
    `${wide[0]} is a property-based test, which only tests code: ${shellLine(['conform', argument, '--model', wide.join(',')])}`,
  );
}

/** A binding's names come first. Its errors matter only if no configuration has the name. */
async function modelsOfModule(
  caller: Caller,
  spec: string,
  asked: string,
): Promise<readonly NamedModel[]> {
  const { cwd } = caller;
  try {
    const found = await codeOfModule(caller, spec);
    if (found !== undefined) {
      const project = await projectFor(found.argument, cwd);
      const { model } = selectOfModule(cwd, project, spec, { model: asked });
      return await modelsOfCode(caller, found.argument, { model });
    }
  } catch (error) {
    if (orUndefined(() => modelsNear(cwd, spec, asked)) === undefined) throw error;
  }
  return modelsNear(cwd, spec, asked);
}

async function modelsOfName(
  caller: Caller,
  name: string,
  options: ModelOptions,
): Promise<readonly NamedModel[]> {
  const { cwd } = caller;
  if (isPlainModule(cwd, name, options)) return [{ name, spec: name, config: options.config }];

  const kind = fileKindOf(cwd, name);
  if (kind === 'configuration') {
    refuseSecondModel(name, options);
    const model = ofConfig(cwd, name);
    if (modelOfConfig(cwd, name).isGuessed)
      caller.err(`Taking ${name} for a model of ${model.spec}\n`);
    return [model];
  }
  if (kind === 'module' && options.model !== undefined) {
    const spec = modulePath(cwd, name);
    return modelsOfModule(caller, spec, options.model);
  }
  if (kind === 'binding') return modelsOfCode(caller, name, options);

  if (await isProtocol(name)) {
    // The user may have meant a module or a folder that is missing.
    if (!isInLockstep(cwd)) caller.err(`Using Lockstep's own specifications for "${name}"\n`);
    return modelsOfCode(caller, name, options);
  }
  if (kind === 'folder')
    throw usageError(`${name} is a folder. Name a module or a configuration in it`);
  const protocols = await protocolList();
  throw withHint(
    usageError(`The specification ${name}.tla cannot be read: there is no such file or folder`),
    () => `Name a module, a configuration, a binding, or one of the protocols: ${protocols}`,
  );
}

/**
 * Finds the models that a name stands for: one, unless a binding has several defaults or `--model`
 * selects several. The caller applies `--constant`.
 * @param isCode whether the command has taken the name for a protocol or a binding
 * @throws TlaError
 */
export async function findModels(
  caller: Caller,
  name: string,
  options: ModelOptions,
  isCode: boolean = false,
): Promise<NamedModels> {
  refuseTwoModels(options);
  const all = await (isCode ? modelsOfCode : modelsOfName)(caller, name, options);
  const [first, ...others] = uniqueBy(all, ({ spec, config }) => `${spec}\n${config}`);
  if (first === undefined) throw usageError(`${name} has no model ${options.model}`);
  return [first, ...others];
}

const MAX_OTHERS = 8;

/** Tells which of several models a command uses. @param verb such as `Opening` */
export function noteChoice(
  caller: Caller,
  verb: string,
  chosen: NamedModel,
  all: NamedModels,
): void {
  const others = all.filter((one) => one !== chosen).map(({ name }) => name);
  const more = others.length > MAX_OTHERS ? ` and ${others.length - MAX_OTHERS} more` : '';
  if (others.length > 0)
    caller.err(
      `${verb} ${chosen.name}. --model selects another: ${others.slice(0, MAX_OTHERS).join(', ')}${more}\n`,
    );
}
