/** `lockstep validate` checks that logs are a behaviour of the specification. */

import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import {
  foreignFormats,
  plainTraceSpecifications,
  traceSpecifications,
} from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import {
  type Acceptances,
  type LogsRequest,
  MAX_CANDIDATES,
  type OrdinaryOptions,
  validateLogs,
} from '../../runner/index-node.ts';
import { counted, grouped, stopwatch, sumOf } from '../../support/index.ts';
import { readTextFile, reason, shellLine } from '../../support/index-node.ts';
import { statusLine } from '../print/progress.ts';
import { validateDocument, validateReport, validateText } from '../print/validate.ts';
import { validateVerdict } from '../print/validate-verdict.ts';
import { acceptOption } from '../shared/accept.ts';
import type { Host } from '../shared/host.ts';
import {
  jsonOption,
  libraryOption,
  naturalNumber,
  positiveInteger,
  repeated,
  threadCount,
} from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';

interface ValidateFlags
  extends Pick<LogsRequest, 'from' | 'spec' | 'config' | 'library' | 'merge'>,
    Acceptances,
    Omit<OrdinaryOptions, 'unlogged' | 'unloggedBefore'> {
  /** By action. The key '' stands for every line. */
  readonly unlogged?: ReadonlyMap<string, number>;
  readonly workers?: number;
  readonly json?: boolean;
}

/**
 * Collects the values `KEY=VALUE` of a repeatable option.
 * @param form matches a value, with a group for each side
 */
function pairs(
  usage: string,
  form: RegExp,
): (text: string, before?: ReadonlyMap<string, string>) => ReadonlyMap<string, string> {
  return (text, before = new Map()) => {
    const [whole, key = '', value = ''] = form.exec(text) ?? [];
    if (whole === undefined || before.has(key))
      throw usageError(`Write ${usage}, once for each name, not ${JSON.stringify(text)}`);
    return new Map(before).set(key, value);
  };
}

function milliseconds(text: string): number {
  const [, number] = /^(\d{1,12}(?:\.\d+)?)(?:ms)?$/.exec(text) ?? [];
  if (number === undefined)
    throw usageError(`--skew takes milliseconds, such as 5 or 0.5, not ${JSON.stringify(text)}`);
  return Number(number);
}

function unloggedSteps(
  text: string,
  before: ReadonlyMap<string, number> = new Map(),
): ReadonlyMap<string, number> {
  const at = text.lastIndexOf('=');
  const steps = naturalNumber('--unlogged')(text.slice(at + 1));
  return new Map(before).set(text.slice(0, Math.max(at, 0)), steps);
}

export function registerValidate(program: Command, host: Host): void {
  program
    .command('validate')
    .description(
      'Checks that the specification allows the steps recorded in a log. That is either an ordinary JSON log together with --spec (see docs/validate.md), or the trace logs that servers write when started with --trace (see docs/reference/trace-logs.md). If the check fails, the command prints the first line that the specification does not allow, and the reason.',
    )
    .argument(
      '<logs...>',
      'ordinary logs, or trace logs, one per server, or a folder with everything below it',
    )
    .option(
      '--from <format>',
      `read another implementation's log format: ${Object.keys(foreignFormats).join(', ')}, or the path of your own reader module (see docs/reference/trace-logs.md)`,
    )
    .option(
      '--spec <file>',
      'your own specification (default: the specification of the protocol named in the logs)',
    )
    .option(
      '--config <file>',
      'the configuration for --spec (default: SPEC.cfg beside the specification)',
    )
    .option(
      '--field <name=path>',
      'ordinary logs: read `action`, a parameter, a variable or a part of one from another field, such as action=event.type or role[node]=role; repeatable',
      pairs('--field NAME=PATH', /^(\w[^=]*)=(.+)$/),
    )
    .option(
      '--action <logged=name>',
      'ordinary logs: the action that a logged name stands for, or no action if the name is empty; repeatable',
      pairs('--action LOGGED=NAME', /^(.+)=([^=]*)$/),
    )
    .option(
      '--ignore <path>',
      'ordinary logs: do not compare this field, or with ACTION:PATH only in the lines of that action; repeatable',
      repeated(String),
    )
    .option(
      '--skip <message>',
      'ordinary logs and --from: the lines with this message are no events; # stands for a number, and * for words; repeatable',
      repeated(String),
    )
    .option(
      '--skip-list <file>',
      'ordinary logs and --from: a file with one message to skip in each line',
    )
    .option(
      '--exclude <path>',
      'do not read this file or subfolder of a folder; repeatable',
      repeated(String),
    )
    .addOption(acceptOption())
    .addOption(
      new Option('--separate', 'ordinary logs: each file is a run of its own').conflicts([
        'merge',
        'skew',
        'time',
        'server',
        'zone',
      ]),
    )
    .option(
      '--merge',
      'ordinary logs: the files are one run, such as one file per server, and times order their lines',
    )
    .option(
      '--skew <ms>',
      'implies --merge: lines of different servers that are this close may come in any order (default: 0)',
      milliseconds,
    )
    .option(
      '--time <path>',
      "implies --merge: the field with a line's time (default: a usual name such as time or ts, or the prefix)",
    )
    .option(
      '--server <path>',
      "implies --merge: the field with a line's server, or @first-word, if files and servers do not match (default: each file is one server's)",
    )
    .option(
      '--zone <[log=]zone>',
      'implies --merge: the zone of times that have none, such as UTC, +02:00 or Europe/Berlin, for one file or server or for all; repeatable',
      pairs('--zone ZONE or --zone LOG=ZONE', /^(?:(.+)=)?([^=]+)$/),
    )
    .option(
      '--one-behaviour',
      'check the properties in only one of the behaviours that explain the logs',
    )
    .option(
      '--unlogged <[action=]n>',
      'ordinary logs: allow up to this many unlogged steps before each line (default: 0), or only those that a crash has lost before an action, as in Restart=1; repeatable',
      unloggedSteps,
    )
    .option(
      '--max-states <n>',
      `ordinary logs: if more states than this fit the log, look for only one behaviour (default: ${MAX_CANDIDATES})`,
      positiveInteger('--max-states'),
    )
    .addOption(libraryOption())
    .option(
      '--workers <n>',
      'number of threads; each consensus group or ordinary log is checked by one thread (default: one per CPU core)',
      threadCount('--workers'),
    )
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (logs: readonly string[], flags: ValidateFlags) =>
      host.exit(await validate(host, logs, flags)),
    );
}

/** @throws TlaError `usage` */
function linesOf(cwd: string, file: string): readonly string[] {
  try {
    return readTextFile(resolve(cwd, file))
      .split('\n')
      .filter((line) => line.trim() !== '');
  } catch (error) {
    throw usageError(`The list ${file} cannot be read: ${reason(error)}`);
  }
}

function ordinaryOptions(cwd: string, flags: ValidateFlags): OrdinaryOptions {
  const { field, action, ignore, maxStates, skipList, oneBehaviour } = flags;
  const skip =
    skipList === undefined ? flags.skip : [...(flags.skip ?? []), ...linesOf(cwd, skipList)];
  const { skew, time, server, zone } = flags;
  const named = [...(flags.unlogged ?? [])].filter(([name]) => name !== '');
  return {
    ...{ field, action, ignore, maxStates, skip, oneBehaviour },
    ...{ skew, time, server, zone },
    unlogged: flags.unlogged?.get(''),
    unloggedBefore: named.length === 0 ? undefined : new Map(named),
  };
}

async function validate(
  host: Host,
  paths: readonly string[],
  flags: ValidateFlags,
): Promise<number> {
  const { io } = host;
  if (flags.from !== undefined && flags.spec !== undefined && flags.from !== flags.spec)
    throw usageError(
      '--from and --spec both name the specification; give your own module to --from',
    );
  const seconds = stopwatch();
  const explained: number[] = [];
  const line = statusLine(io, () => {
    const total = sumOf(explained, Number);
    return [counted(total, 'action'), `${grouped(total / Math.max(seconds(), 0.001))}/s`];
  });
  const ordinary = ordinaryOptions(io.cwd, flags);
  const { accept, exclude, skipList, separate, oneBehaviour, time } = flags;
  const result = await validateLogs({
    ...flags,
    ordinary,
    acceptances: { accept, exclude, skipList, separate, oneBehaviour, time },
    cwd: io.cwd,
    paths,
    traceSpecifications:
      flags.config === undefined ? traceSpecifications : plainTraceSpecifications,
    foreignFormats,
    workers: flags.workers ?? availableParallelism(),
    onProgress(events, group) {
      explained[group] = events;
      line.update();
    },
    interrupted: () => io.interrupted(),
  }).finally(line.end);
  const isShown =
    result.groups.some(({ at }) => at !== undefined) &&
    flags.spec === undefined &&
    flags.from === undefined;
  const explorer = isShown ? shellLine(['explore', ...paths, '--open']) : undefined;
  const events = sumOf(result.groups, (g) => g.events);
  const report = {
    ...result,
    events,
    seconds: seconds(),
    unlogged: ordinary.unlogged ?? 0,
    skew: ordinary.skew,
    explorer,
    command: shellLine(host.argv),
  };
  host.report(validateReport(report));
  io.out(
    flags.json === true
      ? `${JSON.stringify(validateDocument(report))}\n`
      : validateText(report, pageStyle(io)),
  );
  return validateVerdict(report).exitCode;
}
