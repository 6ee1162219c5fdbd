/** Simulates a seed with the trace logs of its servers, which are what `lockstep validate` reads: written to files, or held against the specification. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProtocolName } from '../../src/replica/protocols/index.ts';
import { traceSpecifications } from '../bindings/traces.ts';
import { packageRoot } from '../project/folder.ts';
import { findSpec } from '../project/spec-files.ts';
import { ProcessLog } from '../validate/log.ts';
import type { Unexplained } from '../validate/result.ts';
import { Specification } from '../validate/specification.ts';
import { Validator } from '../validate/validator.ts';
import { added, emptyTally, type Found, type RunOptions, type RunReport, simulate, type Tally, tallyOf } from './index.ts';

/** What is done with the logs. Plain data. */
export interface LogOptions {
  /** The specification has to explain the logs of every seed that is a multiple of this; 0: of none. */
  readonly validate: number;
  /** A folder for all logs, as an absolute path. */
  readonly folder?: string;
}

/** A run, and how many actions of its logs the specification explains; `undefined` where that was not asked for. */
export interface LoggedReport extends RunReport {
  readonly explained?: number;
}

type Logs = ReadonlyMap<string, string[]>;

/** So many runs share a specification that is compiled: it keeps every value that it has met. */
const SHARED = 100;

const compiled = new Map<string, { readonly specification: Specification; uses: number }>();

/** The specification of a group: groups with the same constants have the same. */
function specificationOf(protocol: ProtocolName, log: ProcessLog, group: number): Specification {
  const constants = log.header.groups[group] ?? {};
  const key = JSON.stringify([protocol, constants]);
  let found = compiled.get(key);
  if (found === undefined || found.uses >= SHARED) {
    const files = findSpec(packageRoot(), traceSpecifications[protocol] ?? '', {});
    found = { specification: new Specification(files, constants), uses: 0 };
    compiled.set(key, found);
  }
  found.uses += 1;
  return found.specification;
}

function unexplained(at: Unexplained): Found {
  const lines = [
    `${at.file}:${at.line} ${at.action}: ${at.message}`,
    ...at.differences.map(
      (d) => `  ${d.variable}: the log has ${JSON.stringify(d.log ?? 'no change')}, the specification ${d.spec ?? 'nothing'}`,
    ),
    ...at.guards.map((guard) => `  false: ${guard.text} (${guard.at})`),
  ];
  return { kind: 'divergence', property: 'Explained', message: lines.join('\n') };
}

/** Looks for a behaviour of the specification that explains the logs, for each group. */
function validated({ protocol, groups }: RunOptions, logs: Logs): Pick<LoggedReport, 'explained' | 'violation'> {
  let explained = 0;
  for (let group = 0; group < groups; group++) {
    const open = (): readonly ProcessLog[] =>
      [...logs].map(([server, lines]) => new ProcessLog({ name: `${server}.ndjson`, lines }, group));
    const [first] = open();
    if (first === undefined) throw new Error('internal: the servers have written no logs');
    const { verdict, events, at, message } = new Validator(specificationOf(protocol, first, group), open(), group, {
      areWhole: true,
    }).run();
    explained += events;
    if (at !== undefined) return { explained, violation: unexplained(at) };
    if (verdict !== 'explained') throw new Error(`internal: the logs of group ${group} were not judged: ${message}`);
  }
  return { explained, violation: undefined };
}

/** Writes what `lockstep validate` can read: a folder for each run, with a file for each server. */
function write(folder: string, { protocol, seed }: RunOptions, logs: Logs): void {
  const run = join(folder, `${protocol}-${seed}`);
  mkdirSync(run, { recursive: true });
  for (const [server, lines] of logs) writeFileSync(join(run, `${server}.ndjson`), `${lines.join('\n')}\n`);
}

/** Seeds of one protocol, one after another. Plain data. */
export interface Job {
  /** `seed`: the first one. */
  readonly options: RunOptions;
  readonly seeds: number;
  readonly logs: LogOptions;
}

/** Simulates seeds in a thread. */
export async function work({ options, seeds, logs }: Job): Promise<Tally> {
  let tally = emptyTally(options.protocol);
  for (let n = 0; n < seeds; n++) {
    const report = await simulateLogged({ ...options, seed: options.seed + n }, logs);
    tally = added(tally, tallyOf(options.protocol, report, report.explained));
  }
  return tally;
}

/** Runs one seed. What breaks a property of its own is not held against the specification any more. */
export async function simulateLogged(options: RunOptions, { validate, folder }: LogOptions): Promise<LoggedReport> {
  const isValidated = validate > 0 && options.seed % validate === 0;
  if (!isValidated && folder === undefined) return simulate(options);
  const logs = new Map<string, string[]>();
  const report = simulate({
    ...options,
    trace(server, text) {
      const lines = logs.get(server) ?? [];
      logs.set(server, lines);
      lines.push(...text.trimEnd().split('\n'));
    },
  });
  if (folder !== undefined) write(folder, options, logs);
  if (!isValidated || report.violation !== undefined) return report;
  return { ...report, ...validated(options, logs) };
}
