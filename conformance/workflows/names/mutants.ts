/** Selects the models in which `mutate` tries the mutants of Lockstep's own protocols. */
import { usageError } from '../../checker/index.ts';
import type { FaultList } from '../../mutation/index.ts';
import { faultListsOf, type Request } from '../../mutation/index-node.ts';
import {
  type Caller,
  type ModelOptions,
  modelWords,
  type Project,
  selectModels,
  withChoice,
} from '../../runner/index-node.ts';
import { Interrupted, shellLine } from '../../support/index-node.ts';
import { compare } from '../conform/job.ts';
import { projectFor } from '../conform/load.ts';
import { choiceOf, chooseModels } from './choose.ts';

type ProtocolRequest = Request & { readonly protocol: string; readonly generated?: boolean };
type Interruptible = Caller & { interrupted(): boolean };

/** The fault lists that have some of the requested mutants. */
function wantedBy(request: ProtocolRequest): readonly FaultList[] {
  const { generated, only } = request;
  return faultListsOf(request).filter(({ beside, mutants }) =>
    generated ? beside === undefined : mutants.some(({ id }) => only?.includes(id) ?? true),
  );
}

/**
 * A fault list lists its own models, and a request that names one of those stays as it
 * is. For any other model, the fault lists get the models that `conform` would select.
 * @throws TlaError `usage`
 */
export async function withChosenModels(
  io: Interruptible,
  request: ProtocolRequest,
  options: ModelOptions,
): Promise<Request & { readonly leftOut?: readonly string[] }> {
  const { protocol, generated } = request;
  const wanted = wantedBy(request);
  const lists = (one: FaultList): boolean =>
    [one, ...(generated ? (one.others ?? []) : [])].some(({ models }) =>
      models.some((model) => model.name === (options.model ?? model.name)),
    );
  if ((options.config ?? options.constant) === undefined && wanted.every(lists)) return request;

  const listed = await projectFor(protocol, io.cwd);
  const chosen = chooseModels(io, listed, options);
  const { models = [], constant } = chosen.choice?.models
    ? chosen.choice
    : choiceOf(listed, selectModels(listed, chosen.model, false), options.constant);
  const choice = {
    constant,
    models: models.filter(({ title }) => wanted.some((one) => one.protocol === title)),
  };

  const faultLists = wanted.map((one) => ({
    ...one,
    others: [],
    models: models.filter(({ title }) => title === one.protocol).map(({ model }) => model),
  }));
  const without = faultLists.filter((one) => one.models.length === 0).map((one) => one.protocol);
  if (without.length > 0 && (without.length === faultLists.length || request.only !== undefined))
    throw usageError(`The mutants belong to ${without.join(', ')}, which cannot run this model`);

  await requirePass(io, protocol, withChoice(listed, choice), options);
  return {
    ...request,
    model: undefined,
    choice,
    faultLists: faultLists.filter((one) => one.models.length > 0),
    leftOut: without.map(
      (title) => `Left out: the mutants of ${title}, which cannot run this model.`,
    ),
  };
}

/** If the original code failed in a model, every mutant would seem to be killed by it. */
async function requirePass(
  io: Interruptible,
  argument: string,
  project: Project,
  options: ModelOptions,
): Promise<void> {
  const task = { mode: 'exhaustive', maxStates: undefined } as const;
  const job = { argument, cwd: io.cwd, colors: false, coverage: false, task };
  for (const selected of selectModels(project, undefined, false)) {
    io.err(`Comparing the original code in ${selected.name}\n`);
    const { reports, cut } = await compare(project, selected, job, {
      warn: (text) => io.err(`Warning: ${text}\n`),
      progress() {
        if (io.interrupted()) throw new Interrupted();
      },
    });
    if (cut) throw new Interrupted();
    if (reports.some(({ result }) => result.verdict !== 'identical'))
      throw usageError(
        `The original code must pass before mutants are tried, but it fails in ${selected.name}. To see why: ${shellLine(['conform', argument, ...modelWords(options)])}`,
      );
  }
}
