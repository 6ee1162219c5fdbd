/** `lockstep mutate`: bugs that are put into the code are caught by the lockstep check, and guards deleted from a specification by its own properties. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { catalogues } from '../../bindings/mutants.ts';
import { usageError } from '../../checker/common/errors.ts';
import { locate, StaleMutant } from '../../mutation/edit.ts';
import { runMutants } from '../../mutation/run-node.ts';
import { MutationSetupError } from '../../mutation/sources-node.ts';
import type { DeletedGuard } from '../../mutation/specification.ts';
import { type MutantReport, type MutationVerdict, overall } from '../../mutation/verdict.ts';
import { bindingFileIn, isInLockstep, packageRoot } from '../../project/folder.ts';
import type { Place } from '../../report/finding.ts';
import { foundIn, inOrder, type Kept, type Shard } from '../../shards/index.ts';
import { shellLine } from '../../text/escape.ts';
import { counted, duration } from '../../text/numbers.ts';
import { runDeletions } from '../mutants/deletions.ts';
import {
  type Deletions,
  type GeneratedSelection,
  type Selection,
  type SelectionFlags,
  select,
  selectDeletions,
  selectGenerated,
  type Watcher,
} from '../mutants/select.ts';
import { readingWidth } from '../print/layout.ts';
import { deletionsText, generatedText, mutationDocument, mutationReport, mutationText } from '../print/mutation.ts';
import { steadyLine, timeLeft } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { positiveInteger } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { keepShare, shardOption, tellIdle } from '../shared/shards.ts';

interface MutateFlags {
  readonly only?: readonly string[];
  readonly model?: string;
  readonly generated?: boolean;
  readonly specification?: boolean;
  readonly since?: string;
  readonly workers?: number;
  readonly shard?: Shard;
  readonly json?: boolean;
}

/** Milliseconds between two looks at whether the user wants to stop. */
const LOOK = 100;

export function registerMutate(program: Command, host: Host): void {
  program
    .command('mutate')
    .description(
      'Plants known bugs of real systems in a copy of the code, one at a time, and checks that conform catches each. It tries the model that shows the bug soonest, if the catalogue names one, then the small model, then the default ones. A control is a harmless change, which must pass.',
    )
    .argument('[protocol]', `the protocol: ${catalogues.map((c) => c.protocol).join(', ')}, or all (default in Lockstep's repository: all)`)
    .option('--only <ids>', 'plant only these mutants, such as X1,X2', ids)
    .option('--model <name>', 'check only this model')
    .option(
      '--generated',
      'instead of the catalogue, try every small slip in the code: a guard deleted or negated, a comparison moved by one, an operand dropped, a field left unchanged, a number off by one',
    )
    .option(
      '--specification',
      'instead of changing the code, delete each guard from the specification, and check that a model then violates one of its properties',
    )
    .option('--since <revision>', 'with --generated or --specification: mutate only lines changed since this git revision')
    .option('--workers <n>', 'mutants to check at the same time (default: one per processor)', positiveInteger('--workers'))
    .addOption(shardOption())
    .option('--json', 'print one JSON document on stdout, and everything else on stderr')
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (protocol: string | undefined, flags: MutateFlags) => host.exit(await mutate(host, protocol, flags)));
}

/** "X1,X2" as a list. */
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

/** What the answer is made of, where other machines may have other parts of it. */
interface Found {
  readonly kind: 'known' | 'generated' | 'specification';
  readonly reports: readonly MutantReport[];
  /** The generated mutants, and those that no model runs. */
  readonly generated: readonly Pick<GeneratedSelection, 'all' | 'elsewhere'>[];
  readonly guards: readonly DeletedGuard[];
  readonly places: readonly (readonly [id: string, place: Place])[];
  readonly seconds: number;
}

type Style = Pick<MutateFlags, 'json'>;

/** Which kind is asked for. @throws TlaError `usage` */
function kindOf({ generated, specification, since }: MutateFlags): Found['kind'] {
  if (specification === true && generated === true) throw usageError('--generated and --specification exclude each other');
  if (specification === true) return 'specification';
  if (since !== undefined && generated !== true) throw usageError('--since needs --generated or --specification');
  return generated === true ? 'generated' : 'known';
}

/** In another project, a verdict on Lockstep's own code would be taken for one on the project's. @throws TlaError `usage` */
function refuseDefault(cwd: string): never {
  const file = bindingFileIn(cwd);
  const own = file === undefined ? '' : `, not in the code of ${file}; lockstep review tries small bugs in the lines that you have changed`;
  throw usageError(
    `mutate plants bugs only in Lockstep's own protocols${own}. To mutate those protocols, name one, or run: lockstep mutate all`,
  );
}

async function mutate(host: Host, protocol: string | undefined, flags: MutateFlags): Promise<number> {
  const kind = kindOf(flags);
  // The ids of --only name Lockstep's own mutants.
  if (protocol === undefined && flags.only === undefined && !isInLockstep(host.io.cwd)) refuseDefault(host.io.cwd);
  const found = kind === 'specification' ? await withoutGuards(host, protocol, flags) : await withBugs(host, protocol, kind, flags);
  if (flags.shard !== undefined) keepShare(host, flags.shard, found);
  if (flags.shard !== undefined && found.reports.length === 0 && !host.io.interrupted()) return tellIdle(host, flags.shard);
  return CODES[tell(host, found, flags)];
}

/** The shares of several machines as one run. */
export function mergeMutation(host: Host, shares: readonly [Kept, ...Kept[]], flags: Style): number {
  const found = foundIn<Found>(shares);
  const whole: Found = {
    kind: found[0]?.kind ?? 'known',
    reports: inOrder(found.map(({ reports }) => reports)),
    generated: found.flatMap(({ generated }) => generated),
    guards: inOrder(found.map(({ guards }) => guards)),
    places: found.flatMap(({ places }) => places),
    seconds: Math.max(...found.map(({ seconds }) => seconds)),
  };
  return CODES[tell(host, whole, flags)];
}

function textOf({ io, argv }: Host, verdict: MutationVerdict, found: Found, { json }: Style): string {
  const { kind, reports, generated, guards, seconds } = found;
  const widths = { columns: io.columns, reading: readingWidth(io) };
  const options = { colors: io.colors, ...widths, seconds, command: shellLine(argv), json: json === true };
  if (kind === 'generated') return generatedText(verdict, reports, generated, options);
  if (kind === 'specification') return deletionsText(verdict, reports, guards, options);
  if (json === true) return `${JSON.stringify(mutationDocument(verdict, reports, seconds, options.command))}\n`;
  return mutationText(verdict, reports, options);
}

/** Says what was found. */
function tell(host: Host, found: Found, style: Style): MutationVerdict {
  const programs = found.reports.filter((r) => r.unloadable !== true);
  const verdict = overall(programs);
  const places = new Map(found.places);
  host.io.out(textOf(host, verdict, found, style));
  host.report(mutationReport(verdict, programs, shellLine(host.argv), (id) => places.get(id)));
  return verdict;
}

/** Bugs that are put into the code. */
async function withBugs(host: Host, protocol: string | undefined, kind: Found['kind'], flags: MutateFlags): Promise<Found> {
  const { io } = host;
  let generated: readonly GeneratedSelection[] = [];
  let selections: readonly Selection[] = kind === 'generated' ? [] : select(protocol, flags);
  const started = performance.now();
  const foundBy = (reports: readonly MutantReport[]): Found => {
    return { kind, reports, generated, guards: [], places: [], seconds: (performance.now() - started) / 1000 };
  };
  const abort = new AbortController();
  const look = setInterval(() => {
    if (io.interrupted()) abort.abort();
  }, LOOK);
  const reports: MutantReport[] = [];
  const soFar: MutantReport[] = [];
  const speak = (): void =>
    io.lastWords({ stdout: textOf(host, 'incomplete', foundBy(soFar), flags), stderr: '', exitCode: EXIT.incomplete });
  speak();
  let total = countOf(selections);
  let now = 'they are compiled';
  const left = timeLeft();
  const line = steadyLine(io, () => {
    const seconds = (performance.now() - started) / 1000;
    if (total === 0) return [now, duration(seconds)].join(' · ');
    const told = left(soFar.length / total, seconds);
    return [`${soFar.length} of ${counted(total, 'mutant')}`, ...told, now, duration(seconds)].join(' · ');
  });
  const watcher: Watcher = {
    signal: abort.signal,
    onProgress(text) {
      now = text;
      line.update();
    },
    onReport(report) {
      soFar.push(report);
      now = `${report.id} ${report.verdict}`;
      line.show();
      speak();
    },
  };
  try {
    if (kind === 'generated') {
      generated = await selectGenerated(protocol, flags, watcher);
      selections = generated;
      total = countOf(selections);
    }
    for (const selection of selections) reports.push(...selection.decided, ...(await run(selection, flags, watcher)));
  } catch (error) {
    if (error instanceof StaleMutant || error instanceof MutationSetupError) throw usageError(error.message);
    throw error;
  } finally {
    clearInterval(look);
    line.end();
  }
  const places = reports.flatMap(({ id }) => {
    const place = placeOf(selections, id);
    return place === undefined ? [] : [[id, place] as const];
  });
  return { ...foundBy(reports), places };
}

function countOf(selections: readonly Selection[]): number {
  return selections.reduce((sum, selection) => sum + selection.mutants.length, 0);
}

/** Where a mutant changes the code. */
function placeOf(selections: readonly Selection[], id: string): Place | undefined {
  const mutant = selections.flatMap((s) => s.all ?? s.mutants).find((m) => m.id === id);
  if (mutant === undefined) return undefined;
  const file = join(packageRoot(), mutant.file);
  const text = readFileSync(file, 'utf8');
  const before = text.slice(0, locate(mutant, mutant, text).start);
  return { file, line: before.split('\n').length };
}

function run({ catalogue, mutants, models }: Selection, { workers }: MutateFlags, watcher: Watcher): Promise<readonly MutantReport[]> {
  return runMutants(catalogue, {
    root: packageRoot(),
    program: new URL('../mutant.ts', import.meta.url),
    models,
    mutants,
    signal: watcher.signal,
    ...(workers === undefined ? {} : { workers }),
    onProgress: (mutant, p) => watcher.onProgress(`${mutant.id} on ${p.model}: ${counted(p.states, 'state')}, depth ${p.depth}`),
    onReport: (report) => watcher.onReport(report),
  });
}

interface Flags extends SelectionFlags {
  readonly since?: string;
  readonly json?: boolean;
  readonly workers?: number;
}

/** @returns what came of it */
export async function mutateSpecification(host: Host, protocol: string | undefined, flags: Flags): Promise<MutationVerdict> {
  return tell(host, await withoutGuards(host, protocol, flags), flags);
}

/** Guards that are deleted from specifications. */
async function withoutGuards(host: Host, protocol: string | undefined, flags: Flags): Promise<Found> {
  const { io } = host;
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  const selections = await selected(protocol, flags);
  const guards = selections.flatMap((selection) => selection.guards);
  const places = guards.map(({ id, file, line }) => [id, { file, line }] as const);
  const foundBy = (reports: readonly MutantReport[]): Found => ({
    kind: 'specification',
    reports,
    generated: [],
    guards,
    places,
    seconds: seconds(),
  });
  const soFar: MutantReport[] = [];
  const speak = (): void =>
    io.lastWords({ stdout: textOf(host, 'incomplete', foundBy(soFar), flags), stderr: '', exitCode: EXIT.incomplete });
  speak();
  let now = '';
  const left = timeLeft();
  const line = steadyLine(io, () => {
    const told = left(soFar.length / guards.length, seconds());
    return [`${soFar.length} of ${counted(guards.length, 'guard')}`, ...told, now, duration(seconds())].join(' · ');
  });
  try {
    return foundBy(
      await runDeletions(selections, {
        workers: flags.workers ?? availableParallelism(),
        model: flags.model,
        interrupted: () => io.interrupted(),
        onProgress(what, states) {
          now = `${what}: ${counted(states, 'state')}`;
          line.update();
        },
        onReport(report) {
          soFar.push(report);
          speak();
        },
      }),
    );
  } finally {
    line.end();
  }
}

async function selected(protocol: string | undefined, flags: Flags): Promise<readonly Deletions[]> {
  try {
    return await selectDeletions(protocol, flags);
  } catch (error) {
    if (error instanceof MutationSetupError) throw usageError(error.message);
    throw error;
  }
}
