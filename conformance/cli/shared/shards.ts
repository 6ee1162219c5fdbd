/** The option `--shard`, and the output that all commands with this option have in common. */

import { Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import {
  bound,
  type Fact,
  judge,
  type Verdict,
  verdictFields,
  verdictText,
} from '../../runner/index.ts';
import type { Finding } from '../../runner/index-node.ts';
import {
  type Read,
  SHARDS,
  type Shard,
  type Shares,
  seenIn,
  shellLine,
  withList,
  writeShare,
} from '../../support/index-node.ts';
import type { Host } from './host.ts';
import { pageStyle } from './page-style.ts';

/**
 * The command that repeats a merged run. A random run needs the same number of shards, because the
 * seeds depend on it.
 */
export function repeatedBy({ argv }: Host, [{ shard }]: Shares, isRandom: boolean): string {
  return isRandom && shard.count > 1
    ? `${shellLine([...argv, '--shard'])} I/${shard.count}, with I from 1 to ${shard.count}`
    : shellLine(argv);
}

/**
 * Reports an empty share, which happens if there are more machines than jobs.
 * @returns the exit code
 */
export function reportEmptyShare(host: Host, { index, count }: Shard): number {
  const { io, argv } = host;
  const share = `${index} of ${count}`;
  const verdict = emptyShareVerdict(share);
  const command = shellLine(argv);
  const text = argv.includes('--json')
    ? JSON.stringify({ ...verdictFields(verdict), share, command })
    : verdictText(verdict, pageStyle(io));

  io.out(`${text}\n`);
  host.report({ findings: [emptyShareFinding(share)], verdict, command });
  return verdict.exitCode;
}

/** An empty share has shown nothing, although it must not fail its job. */
export function emptyShareVerdict(share: string): Verdict {
  const summary = `Share ${share} of this run has nothing to check.`;
  return judge([], { outcome: 'incomplete', label: 'EMPTY', summary });
}

/** Keeps a reader from taking the verdict of one share for that of the whole run. */
export function otherSharesFact(shard: Shard | undefined): Fact {
  return bound(
    'Not checked',
    shard && shard.count > 1 && `the other shares; this is share ${shard.index} of ${shard.count}`,
  );
}

export function emptyShareFinding(share: string): Finding {
  return { suite: 'shares', name: `${share}, which is empty`, seconds: 0, verdict: 'passed' };
}

/**
 * Saves this machine's result for `lockstep merge`. The list is what the shards have divided, if
 * the options do not determine it.
 */
export type KeepShare = (
  found: unknown,
  list?: { readonly of: string; readonly items: readonly unknown[] },
) => void;

type Inputs = (
  find: typeof import('./shard-inputs.ts'),
) => Promise<readonly Read[]> | readonly Read[];

/**
 * Records the inputs of a shard. Call it before the run. Without a shard, the result does nothing.
 */
export async function beginShare(
  { io, argv }: Host,
  shard: Shard | undefined,
  inputs: Inputs,
): Promise<KeepShare> {
  if (shard === undefined) return () => {};
  const seen = seenIn(io.cwd, await inputs(await import('./shard-inputs.ts')));
  return (found, list) => {
    const file = writeShare(
      io.cwd,
      argv,
      shard,
      list === undefined ? seen : withList(seen, list.of, list.items),
      found,
    );
    io.err(`Share ${shard.index} of ${shard.count} is in ${file}\n`);
  };
}

export function shardOption(
  description: string = `split the work into n shards, run shard i, and save its result in ${SHARDS}/ for lockstep merge`,
): Option {
  return new Option('--shard <i/n>', description).argParser(shardFrom);
}

/** @throws TlaError `usage` */
export function shardFrom(text: string): Shard {
  const [, index, count] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (index === undefined || count === undefined || index < 1 || index > count)
    throw usageError(
      `--shard needs the number of the share and the total, as in 2/4, not ${JSON.stringify(text)}`,
    );
  return { index, count };
}
