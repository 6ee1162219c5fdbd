/** Converts the options of `lockstep check` into a task for an engine. */

import {
  countedFor,
  joinsStates,
  type Model,
  orUndefined,
  usesChance,
} from '../../checker/index.ts';
import {
  allowEffects,
  embeddedEngine,
  type ModelLoader,
  makeModel,
  whyAlone,
  whyInMemory,
  whyInOrder,
} from '../../engines/index-node.ts';
import {
  hasOverrides,
  refuseUnknownNames,
  type SpecificationFiles,
  subjectOf,
} from '../../runner/index.ts';
import {
  findModel,
  modelInputs,
  modelOfConfig,
  realPath,
  recordedStates,
} from '../../runner/index-node.ts';
import {
  buildInputs,
  checkSeries,
  checkWritable,
  type Inputs,
  inputsOf,
  randomShare,
} from '../../support/index-node.ts';
import { ITF_BEHAVIOURS, tlcBehaviours } from './behaviour-files.ts';
import {
  type CheckFlags,
  type CheckTask,
  type Invocation,
  questionOf,
  seededCommand,
} from './question.ts';

/** Finds the model and opens the engine. @throws TlaError; EngineFailure */
export async function checkTask(
  { cwd, argv }: Invocation,
  spec: string,
  flags: CheckFlags,
  load?: ModelLoader,
): Promise<CheckTask> {
  if (flags.runs !== undefined && flags.traceOut !== undefined)
    checkSeries(
      cwd,
      flags.traceOut,
      flags.engine === 'tlc' ? tlcBehaviours('behaviour') : ITF_BEHAVIOURS,
    );
  // The code for TLC and Apalache is only loaded when it is needed.
  if (flags.engine !== 'embedded')
    return (await import('./external.ts')).externalTask({ cwd, argv }, spec, flags);
  const random = randomShare(flags.runs ?? 0, flags.seed, flags.shard);
  if (flags.checkpoint !== undefined) checkWritable(cwd, flags.checkpoint);
  const files = findModel(cwd, argv, spec, flags);
  const read = await makeModel(
    cwd,
    files.spec,
    files.config,
    files.read,
    undefined,
    flags.skipJava,
    load,
  );
  const { model } = read;
  if (flags.allowIo === true) allowEffects(model, cwd);
  const isAsConfigured = !hasOverrides(flags) && isOwnModel(cwd, files);
  if (isAsConfigured) refuseUnknownNames(model);
  const question = questionOf(cwd, files, flags, random);
  const isSearch = flags.runs === undefined;
  return {
    engine: embeddedEngine(),
    question: {
      ...question,
      model: read,
      seed: random.seed,
      coverage: countedFor(flags),
      vacuity: true,
    },
    files,
    subject: subjectOf(model, files, {
      steps: question.simulate?.depth,
      deadlock: flags.deadlock,
      accept: flags.accept,
      isAsConfigured,
    }),
    command: seededCommand(argv, random.seed, !isSearch || usesChance(model)),
    warnings: [
      ...model.warnings,
      ...withoutEffect(model, flags),
      ...(isSearch ? allStatesNeeded(model) : []),
    ],
    states: isSearch ? recordedStates(cwd, files.config.path) : undefined,
  };
}

/**
 * Whether the acceptances of a configuration are meant for a search of this module. Another module
 * may need others, and so may the sample that an `expect` comment sets for the check of a folder.
 */
function isOwnModel(cwd: string, { spec, config }: SpecificationFiles): boolean {
  // Finding the module of a configuration may parse all modules of its folder.
  if (!/accept|vacuous/i.test(config.text)) return false;
  const own = orUndefined(() => modelOfConfig(cwd, config.path));
  if (own === undefined || (own.limits.simulate ?? own.limits.states) !== undefined) return false;
  return realPath(cwd, own.spec) === realPath(cwd, spec.path);
}

/** The inputs of a task of the embedded engine, with its options. */
export function taskInputs(cwd: string, { question }: CheckTask): readonly Inputs[] {
  // The libraries count by the modules that were found in them. A search uses the seed only for
  // random choices, which rule out the cache, and a simulation has its own copy of the seed.
  const { model, libraries: _, seed: __, ...options } = question;
  return [
    buildInputs(cwd),
    inputsOf(cwd, options),
    model === undefined ? 'another engine checks the model' : modelInputs(model),
  ];
}

/** Warnings about options that have no effect on this model. */
function withoutEffect(
  model: Model,
  { workers, memory, checkpoint, runs, guided, rare = [] }: CheckFlags,
): readonly string[] {
  if (runs !== undefined) {
    const inOrder =
      guided === true
        ? 'a guided behaviour builds on all earlier ones; use --shard instead'
        : whyInOrder(model);
    const why = workers > 1 ? inOrder : undefined;
    const unknown = rare.filter((name) => model.module.lookup(name) === undefined);
    return [
      ...(why === undefined
        ? []
        : [`--workers has no effect: one thread runs the behaviours, because ${why}`]),
      ...(unknown.length === 0
        ? []
        : [
            `--rare names ${unknown.join(', ')}, which module ${model.module.name} does not define`,
          ]),
    ];
  }
  const usesDisk = memory !== undefined || checkpoint !== undefined;
  const onlyStops = memory === undefined ? '' : '. So --memory can only stop the search';
  const alone = workers > 1 || usesDisk ? whyAlone(model) : undefined;
  if (alone !== undefined)
    return [
      `--workers and --checkpoint have no effect: one thread checks the model in memory, because ${alone}${onlyStops}`,
    ];
  const why = usesDisk ? whyInMemory(model) : undefined;
  return why === undefined
    ? []
    : [`--checkpoint has no effect: all states stay in memory, because ${why}${onlyStops}`];
}

/** Warns that liveness needs a second search, without SYMMETRY or VIEW. */
function allStatesNeeded(model: Model): readonly string[] {
  if (!joinsStates(model)) return [];
  const names = [
    model.symmetry && `SYMMETRY ${model.symmetry.name}`,
    model.view && `VIEW ${model.view.name}`,
  ].filter((n) => n !== undefined);
  return [
    `${names.join(' and ')} can hide violations of temporal properties, so a second search checks these properties on all states`,
  ];
}
