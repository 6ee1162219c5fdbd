/** `lockstep mutate` checks that the lockstep check catches bugs planted in the code, and that a specification's properties notice changes to it. */

import type { Command } from 'commander';
import { catalogues, known } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import { type MutantReport, type MutationVerdict, overall, StaleMutant, scoreOf } from '../../mutation/index.ts';
import type { MutationResult, Request, Watcher } from '../../mutation/index-node.ts';
import { BINDING_FILES, bindingFileIn, hostedExplorer, isInLockstep, modelsOf } from '../../runner/index-node.ts';
import { counted, stopwatch } from '../../support/index.ts';
import { foundIn, inOrder, lockstepCommand, type Shares, shellLine, withAbortSignal } from '../../support/index-node.ts';
import { catalogueFor } from '../../workflows/index.ts';
import { pageStyle } from '../print/layout.ts';
import { generatedText, mutationDocument, mutationReport, mutationText } from '../print/mutation.ts';
import { statusLine } from '../print/progress.ts';
import { cacheOption, withCache } from '../shared/cache.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { type JsonFlag, jsonOption, percentage, positiveInteger } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { beginShare, reportEmptyShare, shardOption } from '../shared/shards.ts';
import { isBindingFile, runCode } from './mutate-code.ts';
import { isSpecification, mergeSpecMutation, mutateSpecificationOf, type SpecFlags, specificationOptions } from './mutate-specification.ts';

interface MutateFlags extends Omit<Request, 'catalogues' | 'known' | 'protocol' | 'cache'> {
  readonly generated?: boolean;
  readonly specification?: boolean;
  readonly minScore?: number;
  readonly json?: boolean;
}

export function registerMutate(program: Command, host: Host): void {
  const forSpecifications = specificationOptions();
  const command: Command = program
    .command('mutate')
    .description(
      "Checks that a bug would be noticed. For a specification, it makes one small change at a time, such as a deleted guard, and checks that a property is then violated. For code, it plants bugs in a copy, one at a time, and checks that conform kills each mutant. For a file of bindings, the mutants are generated from the code that it imports. For one of Lockstep's protocols, they are known bugs from a catalogue, which also contains controls: harmless changes that must pass. The model that the catalogue names for a mutant runs first, then the small models, then the default models.",
    )
    .argument(
      '[target]',
      `a specification, SPEC.tla; a file that exports bindings (default: binding.ts, .mts, .js or .mjs in the current folder), or one of Lockstep's protocols: ${catalogues.map((c) => c.protocol).join(', ')}, or all (the default in Lockstep's repository)`,
    )
    .option('--only <ids>', 'plant only these mutants, such as X1,X2', ids)
    .option('--model <name>', 'check only this model')
    .option(
      '--generated',
      'use generated mutants instead of the catalogue, which is the default for a file of bindings; each makes one small change, such as a deleted guard, an index that is off by one, swapped arguments, or a field that is not updated',
    )
    .option('--specification', 'mutate the specification of a binding or protocol instead of its code')
    .option('--since <revision>', "mutate only lines changed since this git revision; it does not apply to a protocol's catalogue")
    .option('--trust-known', 'with --generated: save time by checking the listed equivalent mutants and known survivors less thoroughly')
    .option(
      '--verdicts-only',
      'save time by not searching for the property that each bug of the catalogue violates, or for the further properties that a mutant of a specification violates',
    )
    .option(
      '--min-score <percent>',
      `exit with 0 if at least this share of the mutants is killed, and with ${EXIT.survived} otherwise; equivalent mutants are not counted, and undecided mutants count as not killed`,
      percentage('--min-score'),
    )
    .option('--workers <n>', 'number of mutants to check in parallel (default: one per CPU core)', positiveInteger('--workers'))
    .addOption(cacheOption())
    .addOption(shardOption())
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(
      async (
        subject: string | undefined,
        { cache: folder, ...flags }: Omit<MutateFlags & SpecFlags, 'cache'> & { readonly cache?: string },
      ) => {
        const target = subject ?? defaultTarget(host.io.cwd, flags);
        if (flags.specification === true && flags.generated === true)
          throw usageError('--generated and --specification cannot be used together');
        if (flags.trustKnown === true && flags.generated !== true) throw usageError('--trust-known needs --generated');
        if (flags.specification === true || isSpecification(host.io.cwd, target))
          return host.exit(await withCache(host.io, folder, (cache) => mutateSpecificationOf(host, target, { ...flags, cache })));
        const misplaced = forSpecifications.find((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
        if (misplaced !== undefined)
          throw usageError(`${misplaced.long} applies only to a specification: name one, or add --specification`);
        host.exit(await withCache(host.io, folder, (cache) => mutateCode(host, target, flags, cache)));
      },
    );
  for (const option of forSpecifications) command.addOption(option);
}

/** Parses a list such as "X1,X2". */
function ids(text: string): readonly string[] {
  const found = text.split(/[\s,]+/).filter((id) => id !== '');
  if (found.length === 0) throw usageError('--only needs the ids of mutants, such as X1,X2');
  return found;
}

const CODES: Readonly<Record<MutationVerdict, number>> = {
  ok: EXIT.ok,
  survived: EXIT.survived,
  'false-alarm': EXIT.divergence,
  incomplete: EXIT.incomplete,
};

/** The result of a run, or of one shard of it. */
interface Found extends MutationResult {
  readonly kind: 'known' | 'generated';
  readonly seconds: number;
  readonly minScore?: number | undefined;
  readonly isInterrupted?: boolean;
}

/** The kind of mutants that the options select. @throws TlaError `usage` */
function kindOf({ generated, since }: MutateFlags, isFile: boolean): Found['kind'] {
  if (isFile) return 'generated';
  if (since !== undefined && generated !== true) throw usageError('--since needs --generated or --specification');
  return generated === true ? 'generated' : 'known';
}

/** In a user's project the default is never Lockstep's own code, because its verdict could be mistaken for the project's. @throws TlaError `usage` */
function defaultTarget(cwd: string, { only }: MutateFlags): string {
  const file = bindingFileIn(cwd);
  if (file !== undefined) return `./${file}`;
  // Without a binding, the ids of --only can only name Lockstep's own mutants.
  if (only !== undefined || isInLockstep(cwd)) return 'all';
  throw usageError(
    `There is no ${BINDING_FILES.join(', ')} here. Name a specification, or the file that exports your bindings: ${lockstepCommand()} mutate FILE. To mutate Lockstep's own protocols: ${lockstepCommand()} mutate all`,
  );
}

async function mutateCode(host: Host, protocol: string, flags: MutateFlags, cache: Request['cache']): Promise<number> {
  const kind = kindOf(flags, isBindingFile(protocol));
  // A wrong setting is reported now, because it would otherwise look like a failure of a mutant.
  hostedExplorer(host.io.cwd);
  const { cwd } = host.io;
  const keepShare = await beginShare(host, flags.shard, async (find) => {
    if (!isBindingFile(protocol)) return [];
    const catalogue = await catalogueFor(protocol, cwd);
    return [await find.readByCode(cwd, protocol), ...find.readByBindings(cwd, catalogue, modelsOf(catalogue))];
  });
  const result = await run(host, kind, { ...flags, catalogues, known, protocol, cache }, flags);
  const found: Found = { ...result, minScore: flags.minScore, isInterrupted: host.io.interrupted() };
  keepShare(found, { of: 'mutants', items: found.selected ?? [] });
  if (flags.shard !== undefined && found.reports.length === 0 && !host.io.interrupted()) return reportEmptyShare(host, flags.shard);
  return printResult(host, found, flags);
}

/** Prints the shards as one run. */
export function mergeMutation(host: Host, shares: Shares, flags: JsonFlag): number {
  if (foundIn<{ readonly kind: string }>(shares)[0]?.kind === 'specification') return mergeSpecMutation(host, shares, flags);
  const found = foundIn<Found>(shares);
  const whole: Found = {
    ...found[0],
    reports: inOrder(found.map(({ reports }) => reports)),
    generated: found.flatMap(({ generated }) => generated),
    places: found.flatMap(({ places }) => places),
    seconds: Math.max(...found.map(({ seconds }) => seconds)),
    isInterrupted: found.some(({ isInterrupted }) => isInterrupted),
  };
  return printResult(host, whole, flags);
}

function textOf({ io, argv }: Host, verdict: MutationVerdict, found: Found, { json }: JsonFlag): string {
  const { kind, reports, generated, seconds, minScore } = found;
  const options = { ...pageStyle(io), seconds, command: shellLine(argv), json: json === true, minScore };
  if (kind === 'generated') return generatedText(verdict, reports, generated, { ...options, notes: found.notes });
  if (json === true) return `${JSON.stringify(mutationDocument(verdict, reports, options))}\n`;
  return mutationText(verdict, reports, options);
}

/** Prints the result, and returns the exit code. */
function printResult(host: Host, found: Found, style: JsonFlag): number {
  const programs = found.reports.filter((r) => r.unloadable !== true);
  const verdict = overall(programs);
  const places = new Map(found.places);
  host.io.out(textOf(host, verdict, found, style));
  host.report(mutationReport(verdict, programs, shellLine(host.argv), (id) => places.get(id)));
  if (found.minScore === undefined || verdict === 'false-alarm') return CODES[verdict];
  const score = scoreOf(programs);
  if (score === undefined || found.isInterrupted === true) return EXIT.incomplete;
  return score >= found.minScore ? EXIT.ok : EXIT.survived;
}

/** Runs the mutants, and shows the progress. */
async function run(host: Host, kind: Found['kind'], request: Request, style: JsonFlag): Promise<Found> {
  const { io } = host;
  const seconds = stopwatch();
  const reports: MutantReport[] = [];
  let [total, activity] = [0, 'compiling'];
  const setLastWords = (): void => {
    const soFar = { kind, reports, generated: [], places: [], seconds: seconds() };
    io.lastWords({ stdout: textOf(host, 'incomplete', soFar, style), stderr: '', exitCode: EXIT.incomplete });
  };
  setLastWords();
  const line = statusLine(io, (left) =>
    total === 0 ? [activity] : [`${reports.length} of ${counted(total, 'mutant')}`, ...left(reports.length / total), activity],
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
      setLastWords();
    },
  };
  try {
    const result = await withAbortSignal(io.interrupted, (signal) => runCode(io.cwd, kind, request, { ...watcher, signal }));
    return { ...result, kind, seconds: seconds() };
  } catch (error) {
    throw error instanceof StaleMutant ? usageError(error.message) : error;
  } finally {
    line.end();
  }
}
