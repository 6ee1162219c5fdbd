/**
 * `lockstep mutate` checks that the lockstep check catches bugs planted in the code, and that a
 * specification's properties notice changes to it.
 */

import { type Command, Option } from 'commander';
import { faultLists } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import {
  BINDING_FILES,
  bindingFileIn,
  type FoundBinding,
  isBindingFile,
  isInLockstep,
  type Report,
} from '../../runner/index-node.ts';
import { stopwatch } from '../../support/index.ts';
import { foundIn, lockstepCommand, type Shares, shellLine } from '../../support/index-node.ts';
import { namesSpecification, onlyBinding } from '../../workflows/index.ts';
import {
  generatedDocument,
  generatedText,
  mutationDocument,
  mutationReport,
  mutationText,
} from '../print/mutation.ts';
import { specDocument, specReport, specText } from '../print/spec-mutation.ts';
import { type AcceptFlag, acceptOption } from '../shared/accept.ts';
import { cacheOption, withCache } from '../shared/cache.ts';
import { forEachBinding, severalBindings } from '../shared/each-binding.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { configOption, constantOption, MODEL_NAMES, modelOption } from '../shared/model-options.ts';
import {
  type JsonFlag,
  jsonOption,
  percentage,
  positiveInteger,
  repeated,
} from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { beginShare, reportEmptyShare, shardOption } from '../shared/shards.ts';
import { type CodeFlags, type CodeResult, codeJob, mergedCode } from './mutate-code.ts';
import {
  mergedSpecification,
  type SpecFlags,
  type SpecificationResult,
  specificationJob,
  specificationOptions,
} from './mutate-specification.ts';

type MutateFlags = CodeFlags &
  SpecFlags &
  AcceptFlag &
  JsonFlag & { readonly specification?: boolean; readonly minScore?: number };

export function registerMutate(program: Command, host: Host): void {
  const forSpecifications = specificationOptions();
  const command: Command = program
    .command('mutate')
    .description(
      "Checks that a bug would be noticed. For a specification, it makes one small change at a time, such as a deleted guard, and checks that a property is then violated. For code, it plants bugs in a copy, one at a time, and checks that conform kills each mutant. For a file of bindings, the mutants are generated from the code that it imports. For one of Lockstep's protocols, they are seeded faults from a catalogue, which also contains controls: harmless changes that must pass. The model that the catalogue names for a mutant runs first, then the small models, then the default models.",
    )
    .argument(
      '[target]',
      `${MODEL_NAMES} (${faultLists.map((c) => c.protocol).join(', ')}); or all. For a module or a configuration, the specification is mutated (default: the project's bindings; in Lockstep's repository, all)`,
    )
    .addOption(
      new Option('--only <ids>', 'plant only these mutants, such as X1,X2')
        .argParser(ids)
        .conflicts(['kinds', 'modules']),
    )
    .option(
      '--files <paths>',
      'for a binding: mutate only these files, with commas between them (default: the binding and all code that it imports)',
      repeated((text) => text.split(',')),
    )
    .addOption(modelOption())
    .addOption(
      configOption(
        '; for a specification it is repeatable, and any of them may kill a mutant',
      ).argParser(repeated(String)),
    )
    .addOption(constantOption())
    .option(
      '--generated',
      'use generated mutants instead of the catalogue, which is the default for a file of bindings; each makes one small change, such as a deleted guard, an index that is off by one, swapped arguments, or a field that is not updated',
    )
    .option(
      '--specification',
      'mutate the specification of a binding or protocol instead of its code',
    )
    .option(
      '--since <revision>',
      "mutate only lines changed since this git revision; it does not apply to a protocol's catalogue",
    )
    .option(
      '--trust-known',
      'with --generated: save time by checking the listed equivalent mutants and known survivors less thoroughly',
    )
    .option(
      '--verdicts-only',
      'save time by not searching for the property that each bug of the catalogue violates, or for the further properties that a mutant of a specification violates',
    )
    .option(
      '--min-score <percent>',
      `exit with 0 if at least this share of the mutants is killed, and with ${EXIT.survived} otherwise; equivalent mutants are not counted, and mutants that are undecided or that no model runs count as not killed`,
      percentage('--min-score'),
    )
    .addOption(acceptOption())
    .option(
      '--workers <n>',
      'number of mutants to check in parallel (default: one per CPU core)',
      positiveInteger('--workers'),
    )
    .addOption(cacheOption())
    .addOption(shardOption())
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (subject: string | undefined, flags: TypedFlags) => {
      const misplaced = forSpecifications.find(
        (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
      );
      const run = (one: Host, target: string): Promise<number> =>
        checkedMutate(one, target, flags, misplaced);
      const isPlain = (subject ?? flags.only ?? flags.files) === undefined;
      const isSupported = ({ file, isKit }: FoundBinding): boolean =>
        !isKit && (flags.specification === true || !file.endsWith('.json'));
      const files = isPlain ? await severalBindings(host, isSupported) : undefined;
      host.exit(
        await (files === undefined
          ? run(host, subject ?? (await defaultTarget(host.io, flags)))
          : forEachBinding(host, files, [], run)),
      );
    });
  for (const option of forSpecifications) command.addOption(option);
}

type TypedFlags = Omit<MutateFlags, 'cache'> & { readonly cache?: string };

/**
 * Refuses the options that do not suit the target, and then mutates it.
 * @param misplaced a given option that applies only to specifications
 */
async function checkedMutate(
  host: Host,
  target: string,
  flags: TypedFlags,
  misplaced: Option | undefined,
): Promise<number> {
  if (flags.specification === true && flags.generated === true)
    throw usageError('--generated and --specification cannot be used together');
  if (flags.trustKnown === true && (flags.generated !== true || isBindingFile(target)))
    throw usageError("--trust-known needs --generated, and one of Lockstep's protocols");
  const specification =
    flags.specification === true || (await namesSpecification(host.io.cwd, target));
  if (specification && flags.generated === true)
    throw usageError('--generated applies only to code');
  const isGenerated = !specification && (flags.generated === true || isBindingFile(target));
  if (isGenerated && flags.verdictsOnly === true)
    throw usageError('--verdicts-only does not apply to generated mutants of code');
  if (flags.files !== undefined && (specification || !isBindingFile(target)))
    throw usageError(
      '--files applies only to the code of a binding; a specification has --modules',
    );
  if (!specification && misplaced !== undefined)
    throw usageError(
      `${misplaced.long} applies only to a specification: name one, or add --specification`,
    );
  return withCache(host.io, flags.cache, (cache) =>
    mutate(host, target, { ...flags, specification, cache }),
  );
}

/** Parses a list such as "X1,X2". */
function ids(text: string): readonly string[] {
  const found = text.split(/[\s,]+/).filter((id) => id !== '');
  if (found.length === 0) throw usageError('--only needs the ids of mutants, such as X1,X2');
  return found;
}

/** The result of a run, or of one shard of it. */
type Found = (CodeResult | SpecificationResult) &
  AcceptFlag & {
    readonly isInterrupted?: boolean;
    readonly seconds: number;
    readonly minScore: number | undefined;
  };

/**
 * In a user's project the default is never Lockstep's own code, because its verdict could be
 * mistaken for the project's.
 * @throws TlaError `usage`
 */
async function defaultTarget(
  io: Io,
  { only, generated }: Pick<MutateFlags, 'only' | 'generated'>,
): Promise<string> {
  const { cwd } = io;
  const file = bindingFileIn(cwd);
  if (file !== undefined) return `./${file}`;
  const isSeeded = faultLists.some(({ mutants }) => mutants.some(({ id }) => only?.includes(id)));
  // A binding's mutants need no --generated, so with it the ids name those of a protocol.
  if (isSeeded || (only !== undefined && generated === true) || isInLockstep(cwd)) return 'all';

  const found = await onlyBinding(io);
  if (found !== undefined) return found;
  // Without a binding, the ids of --only can only name Lockstep's own mutants.
  if (only !== undefined) return 'all';
  throw usageError(
    `There is no ${BINDING_FILES.join(', ')} here. Name a specification, or the file that exports your bindings: ${lockstepCommand()} mutate FILE. To mutate Lockstep's own protocols: ${lockstepCommand()} mutate all`,
  );
}

async function mutate(host: Host, target: string, flags: MutateFlags): Promise<number> {
  const { shard, minScore, accept } = flags;

  const elapsed = stopwatch();
  const job =
    flags.specification === true
      ? await specificationJob(host, target, flags)
      : await codeJob(host, target, flags);
  const keepShare = await beginShare(host, shard, job.inputs);
  const { result, divided } = await job.run((soFar: CodeResult | SpecificationResult) => {
    const { text } = outputOf(
      host,
      { ...soFar, seconds: elapsed(), minScore, isInterrupted: true },
      flags,
    );
    host.io.setOutputOnAbort({ stdout: text, stderr: '', exitCode: EXIT.incomplete });
  });
  const found = { ...result, seconds: elapsed(), minScore, accept };
  keepShare(found, { of: 'mutants', items: divided });
  if (shard !== undefined && found.reports.length === 0 && !isInterrupted(found))
    return reportEmptyShare(host, shard);
  return print(host, found, flags);
}

/** Prints the shards as one run. */
export function mergeMutation(host: Host, shares: Shares, flags: JsonFlag): number {
  const all = foundIn<Found>(shares);
  const whole =
    all[0].kind === 'specification'
      ? mergedSpecification(foundIn(shares))
      : mergedCode(foundIn(shares));
  const found = {
    ...whole,
    minScore: all[0].minScore,
    accept: all[0].accept,
    seconds: Math.max(...all.map(({ seconds }) => seconds)),
  };
  return print(host, found, { ...flags, wholeStates: host.argv.includes('--whole-states') });
}

function isInterrupted(found: Found): boolean {
  return found.kind === 'specification'
    ? found.stop?.k === 'interrupted'
    : found.isInterrupted === true;
}

type Style = Pick<MutateFlags, 'json' | 'wholeStates' | 'shard'>;

function outputOf(
  { io, argv }: Host,
  found: Found,
  flags: Style,
): { readonly text: string; report(): Report } {
  const style = { ...pageStyle(io), wholeStates: flags.wholeStates === true };
  const judged = { command: shellLine(argv), shard: flags.shard };
  const shown = <Run>(
    run: Run,
    asJson: (run: Run) => object,
    asText: (run: Run, page: typeof style) => string,
  ): string => (flags.json === true ? `${JSON.stringify(asJson(run))}\n` : asText(run, style));
  if (found.kind === 'specification') {
    const run = { ...found, ...judged };
    return { text: shown(run, specDocument, specText), report: () => specReport(run) };
  }
  // A bug of a fault list that does not load is a mistake in the fault list, so it stays undecided.
  const reports = found.reports.filter((r) => found.kind === 'known' || r.unloadable !== true);
  const run = { ...found, ...judged, reports, noProgram: found.reports.length - reports.length };
  const text =
    found.kind === 'known'
      ? shown(run, mutationDocument, mutationText)
      : shown(run, generatedDocument, generatedText);
  return { text, report: () => mutationReport(run) };
}

/** Prints the result, and returns the exit code. */
function print(host: Host, found: Found, style: Style): number {
  const { text, report } = outputOf(host, found, style);
  host.io.out(text);
  const judged = report();
  host.report(judged);
  return judged.verdict.exitCode;
}
