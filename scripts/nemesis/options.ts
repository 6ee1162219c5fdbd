/** The command line of `npm run nemesis`. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { PROTOCOLS, type ProtocolName, protocolName } from '../../src/replica/protocols/index.ts';
import { corrupt, diskFull } from './faults/disks.ts';
import type { Fault } from './faults/fault.ts';
import { absent, members } from './faults/members.ts';
import { drift, partition } from './faults/network.ts';
import { kill, pause } from './faults/processes.ts';

/** The faults, which are defined in `faults/`. */
const FAULTS: readonly Fault[] = [
  kill,
  pause,
  partition,
  drift,
  diskFull,
  corrupt,
  absent,
  members,
];

const PROGRAM = fileURLToPath(new URL('../../dist/conformance/cli/main.js', import.meta.url));

export const HELP = `Usage: npm run nemesis -- [options]

Runs a cluster of three servers on this machine, does to it what breaks clusters, and judges what its clients saw.

  --protocol NAME   ${PROTOCOLS.join(', ')} or all (default: all)
  --rounds N        faults for each protocol, one after another (default: 20; with --time-limit alone: as many as there is time for)
  --faults LIST     some of ${FAULTS.map(({ name }) => name).join(', ')} (default: all but disk-full, which leaves gaps in the trace logs)
  --seed N          chooses the faults and what clients do; the servers' timing is not repeated (default: any)
  --time-limit S    seconds for everything together, after which no other round begins
  --recovery S      seconds in which all servers have to serve again after a fault (default: 180)
  --port N          the first of the ports that are used, on 127.0.0.1 (default: 24000)
  --program FILE    the command whose servers are run (default: dist/conformance/cli/main.js)
  --keep            leaves the servers' data and logs, and the history, also where nothing went wrong
  --mutants [ID...] instead: the bugs that \`lockstep mutate\` has of a protocol, in simulated servers; are they seen? --rounds: seeds for each
  --planted [ID...] instead: bugs of servers, in real clusters; after how many rounds are they seen?
  --json            one JSON document on stdout
  --help

Exit codes: 0; 12 something happened that must not; 13 the cluster did not come back; 21 incomplete; 22 a bug was not seen; 1 wrong usage.
`;

export interface Options {
  readonly protocols: readonly ProtocolName[];
  /** Infinity if only the time limit ends the run. */
  readonly rounds: number;
  readonly faults: readonly Fault[];
  readonly seed: number;
  /** Seconds. */
  readonly timeLimit: number;
  /** Seconds. */
  readonly recovery: number;
  readonly port: number;
  readonly program: string;
  readonly keep: boolean;
  readonly json: boolean;
  /** Runs the unmodified servers, or the bugs with these ids (all if empty). */
  readonly mode:
    | 'clusters'
    | { readonly bugs: 'mutants' | 'planted'; readonly ids: readonly string[] };
}

export class UsageError extends Error {}

function numberOf(name: string, text: string, least: number, most: number): number {
  const n = Number(text);
  if (!/^\d+$/.test(text) || n < least || n > most)
    throw new UsageError(`--${name} is a whole number from ${least} to ${most}, not ${text}`);
  return n;
}

/** Parses a comma-separated list of faults. */
function faultsOf(list: string): readonly Fault[] {
  const names = FAULTS.map(({ name }) => name);
  const wanted = list.split(',').map((name) => oneOf('faults', name, names));
  return FAULTS.filter(({ name }) => wanted.includes(name));
}

function oneOf<T extends string>(name: string, text: string, known: readonly T[]): T {
  const found = known.find((one) => one === text);
  if (found === undefined)
    throw new UsageError(`--${name}: there is no ${JSON.stringify(text)}, but ${known.join(', ')}`);
  return found;
}

/** @returns undefined for --help @throws UsageError */
export function optionsOf(args: readonly string[], anySeed: () => number): Options | undefined {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean', default: false } as const;
  const options = {
    protocol: text,
    rounds: text,
    faults: text,
    seed: text,
    'time-limit': text,
    port: text,
    program: text,
    recovery: text,
    keep: flag,
    json: flag,
    mutants: flag,
    planted: flag,
    help: flag,
  };
  const { values, positionals } = parsed(() =>
    parseArgs({ args: [...args], options, allowPositionals: true }),
  );
  if (values.help) return undefined;
  const bugs = values.mutants ? 'mutants' : values.planted ? 'planted' : undefined;
  if (bugs === undefined && positionals.length > 0)
    throw new UsageError(`unexpected: ${positionals.join(' ')}`);
  const faults =
    values.faults === undefined
      ? FAULTS.filter(({ leavesGaps }) => !leavesGaps)
      : faultsOf(values.faults);
  const { protocol = 'all', rounds, seed, port = '24000', 'time-limit': timeLimit } = values;
  return {
    protocols:
      protocol === 'all'
        ? PROTOCOLS
        : [protocolName(protocol) ?? oneOf('protocol', protocol, PROTOCOLS)],
    rounds:
      rounds === undefined
        ? timeLimit === undefined
          ? 20
          : Number.POSITIVE_INFINITY
        : numberOf('rounds', rounds, 1, 1e6),
    faults,
    seed: seed === undefined ? anySeed() : numberOf('seed', seed, 0, 2 ** 31 - 1),
    timeLimit:
      timeLimit === undefined
        ? Number.POSITIVE_INFINITY
        : numberOf('time-limit', timeLimit, 1, 1e6),
    recovery: numberOf('recovery', values.recovery ?? '180', 1, 1e6),
    port: numberOf('port', port, 1024, 65_000),
    program: resolve(values.program ?? PROGRAM),
    keep: values.keep,
    json: values.json,
    mode:
      bugs === undefined ? 'clusters' : { bugs, ids: positionals.flatMap((ids) => ids.split(',')) },
  };
}

/** Converts Node's argument errors to a UsageError. */
function parsed<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}
