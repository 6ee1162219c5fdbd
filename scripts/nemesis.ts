/**
 * `npm run nemesis` injects faults into real servers under load. See docs/reference/simulation.md.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type RunVerdict, worst } from './nemesis/faults/fault.ts';
import { type MutantReport, runMutants } from './nemesis/mutants/run.ts';
import { HELP, type Options, optionsOf, UsageError } from './nemesis/options.ts';
import { type PlantedReport, runPlanted } from './nemesis/planted/run.ts';
import { nemesis, type RunReport } from './nemesis/run.ts';

/** The same exit codes as `lockstep`, which uses TLC's codes for violations. */
const EXIT: Readonly<Record<RunVerdict, number>> = {
  ok: 0,
  incomplete: 21,
  liveness: 13,
  safety: 12,
};

/** One line that says what was shown, and within which bounds. */
function claimOf({
  protocol,
  verdict,
  rounds,
  seed,
  operations,
  writes,
  unanswered,
  keys,
  seconds,
  explained,
  problems,
  folder,
}: RunReport): string {
  const size = `${rounds} rounds, ${operations} operations on ${keys} keys, ${unanswered} without an answer, ${seconds.toFixed(0)} s`;
  if (verdict === 'ok') {
    const logs =
      explained === undefined
        ? ''
        : `; the specification explains all ${explained.events} actions of the servers (in ${explained.seconds.toFixed(1)} s)`;
    const kept = folder === undefined ? '' : `\nHistory, faults, logs and data are in ${folder}`;
    return `${protocol}: linearizable, and each of the ${writes} acknowledged writes was there, or overwritten, at the end${logs} (${size}; seed ${seed})${kept}`;
  }
  return `${protocol}: ${verdict} (${size}; seed ${seed})\n${problems.map(({ message }) => message).join('\n\n')}\nHistory, faults, logs and data are in ${folder}`;
}

const say = (text: string): void => void process.stderr.write(`${text}\n`);

/**
 * Plants bugs in the servers, and reports which check caught each.
 * @returns 22 if a bug that should be caught was missed
 */
async function runBugs(
  mode: Exclude<Options['mode'], 'clusters'>,
  { protocols, rounds, seed, recovery, port, json }: Options,
): Promise<number> {
  const reports: (MutantReport | PlantedReport)[] = [];
  let missed = 0;
  const tell = (report: MutantReport | PlantedReport, isMissed: boolean, text: string): void => {
    reports.push(report);
    if (isMissed) missed += 1;
    (json ? say : console.log)(`${report.id}: ${report.title}: ${text}`);
  };
  for (const protocol of protocols) {
    if (mode.bugs === 'mutants') {
      const onReport = (report: MutantReport): void =>
        tell(report, report.verdict !== 'caught' && !report.control, mutantText(report));
      await runMutants({ protocol, ids: mode.ids, seeds: rounds, onReport });
    } else {
      const options = { protocol, rounds, seed, recovery, port, say };
      await runPlanted(options, mode.ids, (report) =>
        tell(
          report,
          report.by !== undefined && report.seen[report.by] === undefined,
          plantedText(report),
        ),
      );
    }
  }
  if (json)
    console.log(JSON.stringify({ verdict: missed === 0 ? 'ok' : 'survived', bugs: reports }));
  if (reports.length === 0) throw new UsageError('there are no such bugs');
  return missed === 0 ? 0 : 22;
}

function mutantText({ verdict, finding, message }: MutantReport): string {
  if (finding === undefined) return `${verdict}: ${message}`;
  const { seen, tried, different, history, logs } = finding;
  const by = [
    ...(history === undefined ? [] : [`the clients (${history.split('\n')[0]})`]),
    ...(logs === undefined ? [] : [`the specification (${logs})`]),
  ];
  return seen === undefined
    ? `not seen; of ${tried} trials, it made a difference in ${different}`
    : `seen with ${seen.scene ?? `seed ${seen.seed}`} by ${by.join(' and ')}`;
}

function plantedText({ seen, rounds, by: expected }: PlantedReport): string {
  const by = Object.entries(seen).map(
    ([witness, round]) => `by the ${witness} within ${round} rounds`,
  );
  return by.length > 0
    ? `seen ${by.join(', ')}`
    : `not seen in ${rounds} rounds${expected === undefined ? ', as was to be expected' : ''}`;
}

async function runAll({ protocols, timeLimit, json, ...options }: Options): Promise<number> {
  const reports: RunReport[] = [];
  const began = performance.now();
  for (const [n, protocol] of protocols.entries()) {
    // The remaining protocols share the remaining time.
    const now = performance.now();
    const until = now + (began + timeLimit * 1000 - now) / (protocols.length - n);
    const folder = mkdtempSync(join(tmpdir(), `lockstep-nemesis-${protocol}-`));
    const report = await nemesis({ ...options, protocol, folder, until, say });
    reports.push(report);
    (json ? say : console.log)(claimOf(report));
    if (report.verdict !== 'ok')
      say(
        `To run the like again: npm run nemesis -- --protocol ${protocol} --faults ${options.faults.map(({ name }) => name).join(',')} --rounds ${report.rounds + 1} --seed ${options.seed}`,
      );
  }
  const verdict = worst(reports.map((report) => report.verdict));
  if (json) console.log(JSON.stringify({ verdict, runs: reports }));
  return EXIT[verdict];
}

// Exit normally, so that all servers are killed, including paused servers.
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => process.exit(130));

try {
  const options = optionsOf(process.argv.slice(2), () => Math.floor(Math.random() * 2 ** 31));
  if (options === undefined) process.stdout.write(HELP);
  else
    process.exitCode = await (options.mode === 'clusters'
      ? runAll(options)
      : runBugs(options.mode, options));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
