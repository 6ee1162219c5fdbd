/**
 * The part of `lockstep mutate` that plants bugs in code: in a user's project, or in Lockstep's
 * protocols.
 */

import { realpathSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { faultLists, known } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import { isRaftBinding } from '../../clusters/index.ts';
import { type MutantReport, StaleMutant } from '../../mutation/index.ts';
import {
  type Asked,
  codeInputs,
  type MutationResult,
  protocolTargets,
  type Request,
  runGenerated,
  runSeeded,
  usualModels,
  type Watcher,
} from '../../mutation/index-node.ts';
import { type AnyBinding, type Caveat, isGap, titleOf } from '../../runner/index.ts';
import {
  acceptanceOf,
  builtGaps,
  hostedExplorer,
  isBindingFile,
  isChild,
  type ModelOptions,
  modelsOf,
  selectWithWide,
  typedPath,
  wideModelsOf,
  withChoice,
} from '../../runner/index-node.ts';
import { counted } from '../../support/index.ts';
import { inOrder, shellLine, withAbortSignal } from '../../support/index-node.ts';
import { chooseModels, projectFor, withChosenModels } from '../../workflows/index.ts';
import { statusLine } from '../print/progress.ts';
import type { Host, Io } from '../shared/host.ts';
import type { beginShare } from '../shared/shards.ts';

const JUDGE = new URL('./mutate-process.ts', import.meta.url);

export type CodeFlags = Omit<Request, 'faultLists' | 'known' | 'protocol' | 'choice'> & {
  readonly config?: readonly string[];
  readonly constant?: readonly string[] | undefined;
  readonly generated?: boolean;
};

export type CodeResult = MutationResult & {
  readonly kind: 'known' | 'generated';
  readonly isInterrupted?: boolean;
};

/** The mutants of code or of a specification, ready to run. */
export interface MutationJob<Result> {
  readonly inputs: Parameters<typeof beginShare>[2];
  /**
   * `soFar` receives the result to print after a forced stop. `divided` is the list that the shards
   * divide.
   */
  run(
    soFar: (result: Result) => void,
  ): Promise<{ readonly result: Result; readonly divided: readonly unknown[] }>;
}

/** @throws TlaError `usage` */
export async function codeJob(
  { io }: Host,
  protocol: string,
  flags: CodeFlags,
): Promise<MutationJob<CodeResult>> {
  const { cwd } = io;
  const kind = isBindingFile(protocol) || flags.generated === true ? 'generated' : 'known';
  if (kind === 'known' && flags.since !== undefined)
    throw usageError('--since needs --generated or --specification');
  // A wrong setting is reported now, because it would otherwise look like a failure of a mutant.
  hostedExplorer(cwd);
  const [config, ...others] = flags.config ?? [];
  if (others.length > 0) throw usageError('--config can be repeated only for a specification');
  const options = { model: flags.model, config, constant: flags.constant };
  const given = { ...flags, faultLists, known, protocol };
  const { leftOut = [], ...request } = isBindingFile(protocol)
    ? { ...given, leftOut: [] }
    : await withChosenModels(io, given, options);
  const judge = (watcher: Watcher): Promise<MutationResult> => {
    if (isBindingFile(protocol)) return runBindingFile(io, protocol, request, options, watcher);
    return kind === 'known'
      ? runSeeded(request, JUDGE, watcher)
      : runGenerated(protocolTargets(request), request, JUDGE, watcher);
  };
  return {
    async inputs(find) {
      if (!isBindingFile(protocol))
        return config === undefined ? [] : [{ files: [config], unknown: [] }];
      const listed = await projectFor(protocol, cwd);
      const project = withChoice(listed, chooseModels(io, listed, options).choice);
      return [
        await find.readByCode(cwd, protocol),
        ...find.readByBindings(cwd, project, modelsOf(project)),
      ];
    },
    async run(soFar) {
      const result = await withProgress(io, judge, (reports) =>
        soFar({ kind, reports, generated: [], places: [] }),
      );
      return {
        result: {
          ...result,
          notes: [...leftOut, ...(result.notes ?? [])],
          kind,
          isInterrupted: io.interrupted(),
        },
        divided: result.selected ?? [],
      };
    },
  };
}

export function mergedCode(shards: readonly [CodeResult, ...CodeResult[]]): CodeResult {
  return {
    ...shards[0],
    reports: inOrder(shards.map(({ reports }) => reports)),
    generated: shards.flatMap(({ generated }) => generated),
    limited: shards.flatMap(({ limited = [] }) => limited),
    places: shards.flatMap(({ places }) => places),
    isInterrupted: shards.some(({ isInterrupted }) => isInterrupted),
  };
}

async function withProgress<T>(
  io: Io,
  judge: (watcher: Watcher) => Promise<T>,
  soFar: (reports: MutantReport[]) => void,
): Promise<T> {
  const reports: MutantReport[] = [];
  let total = 0;
  let activity = 'compiling';
  soFar(reports);
  const line = statusLine(io, (left) =>
    total === 0
      ? [activity]
      : [
          `${reports.length} of ${counted(total, 'mutant')}`,
          ...left(reports.length / total),
          activity,
        ],
  );
  const watcher: Omit<Watcher, 'signal'> = {
    onSelected(count) {
      total = count;
    },
    onProgress(text) {
      activity = text;
      line.update();
    },
    onReport(report) {
      reports.push(report);
      line.show();
      soFar(reports);
    },
  };
  try {
    return await withAbortSignal(io.interrupted, (signal) => judge({ ...watcher, signal }));
  } catch (error) {
    throw error instanceof StaleMutant ? usageError(error.message) : error;
  } finally {
    line.end();
  }
}

async function runBindingFile(
  io: Io,
  path: string,
  request: Request,
  options: ModelOptions,
  watcher: Watcher,
): Promise<MutationResult> {
  const { cwd } = io;
  const code = request.cache && (await codeInputs(cwd, path));
  const listed = await projectFor(path, cwd);
  const { choice, model } = chooseModels(io, listed, options);
  const { bindings } = withChoice(listed, choice);
  if (bindings.some(isRaftBinding))
    throw usageError(
      `${path} uses the Raft kit, which has no model for this command. Run: ${shellLine(['conform', path])}`,
    );
  const foreign = bindings.filter(isChild);
  const native = bindings.filter((binding) => !foreign.includes(binding));
  if (native.length === 0)
    throw usageError(
      `${path} runs its code as another program, but Lockstep mutates only the JavaScript and TypeScript that a binding imports. Use a mutation tool for the program's language, with "${shellLine(['conform', path])}" as its test command`,
    );
  const file = realpathSync(resolve(cwd, path));
  const root = dirname(file);
  const files = request.files?.map((one) => resolve(realpathSync(cwd), one));
  const target = {
    project: {
      root,
      entry: basename(file),
      isMutated: (source: string) => files?.includes(resolve(root, source)) ?? true,
      isPure: false,
      exportsBindings: true,
    },
    asked: askedOf(native, model),
    known: {},
    bounds: native.map((binding) => ({
      ...binding,
      protocol: titleOf(binding),
      models: [
        ...binding.models,
        ...wideModelsOf({ bindings: [binding] }).map(({ model }) => model),
      ],
    })),
    code,
    shown: (source: string) => typedPath(realpathSync(cwd), resolve(root, source)),
  };
  const result = await runGenerated([target], { ...request, files, choice }, JUDGE, watcher);
  const limited = (result.limited ?? []).map((one) => {
    const binding = native.find((own) => titleOf(own) === one.binding);
    return binding === undefined ? one : { ...one, caveats: ownCaveats(one.caveats, binding, cwd) };
  });
  return { ...result, limited, files: request.files, foreign: foreign.map(titleOf) };
}

/**
 * The check ran in a copy. But a gap must be accepted in the user's own file, and only the project
 * shows which code is built.
 */
function ownCaveats(
  caveats: readonly Caveat[],
  binding: AnyBinding,
  cwd: string,
): readonly Caveat[] {
  const { where } = acceptanceOf(binding, cwd);
  const moved = caveats.map((one) =>
    isGap(one) ? { ...one, acceptance: { ...one.acceptance, where } } : one,
  );
  return [...moved, ...builtGaps(binding, {}, cwd)];
}

/**
 * The models that `conform` selects. Without `--model`, the small models come first, and the
 * property-based tests get only the mutants that have survived the others.
 * @throws TlaError `usage`
 */
function askedOf(bindings: readonly AnyBinding[], name: string | undefined): readonly Asked[] {
  const selected = selectWithWide({ bindings }, name, 'exhaustive');
  return bindings.flatMap((binding) => {
    const own = selected.filter((one) => one.binding === binding);
    const names = (isWide: boolean): readonly string[] =>
      own.filter(({ wide }) => (wide !== undefined) === isWide).map(({ model }) => model.name);
    const models = name === undefined ? usualModels(binding, undefined) : names(false);
    const of = {
      protocol: titleOf(binding),
      prefix: bindings.length > 1 ? `${titleOf(binding)}/` : '',
    };
    return [
      { ...of, models },
      { ...of, models: names(true), isFollowUp: models.length > 0 },
    ].filter((one) => one.models.length > 0);
  });
}
