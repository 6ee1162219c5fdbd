/**
 * A process with one member of either release, and writers that report each acknowledged command to
 * the parent.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Library from '../../src/node/library/index.ts';

export interface Setup extends Library.MemberOptions {
  /** The built clone whose library runs. */
  readonly clone: string;
  /** The state machine's version. Version 2 encodes commands differently. */
  readonly version: number;
}

export interface State {
  /** The number of commands of each writer. */
  readonly counts: Readonly<Record<string, number>>;
  /** How many commands did not directly follow their writer's previous one. */
  readonly misplaced: number;
  /** Depends on the order of all commands. */
  readonly hash: number;
}

interface Command {
  readonly writer: string;
  readonly n: number;
  readonly padding: string;
}

export interface Answer {
  readonly state: State;
  readonly version: number;
  readonly clusterId: string | undefined;
}

export type Request = 'lead' | 'finish' | 'read';
export type Report = Answer | { readonly writer: string; readonly n: number };

const WRITERS = 8;
/** Long commands cause snapshots during the upgrade. */
const PADDING = 'x'.repeat(2000);

const { clone, version, ...options }: Setup = JSON.parse(process.argv[2] ?? '');
const { replicate }: typeof Library = await import(
  pathToFileURL(resolve(clone, 'dist/src/node/library/index.js')).href
);
const report = (message: Report): void => void process.send?.(message);
const initial: State = { counts: {}, misplaced: 0, hash: 0 };
process.on('disconnect', () => process.exit());
const first = {
  initial,
  apply: ({ counts, misplaced, hash }: State, { writer, n }: Command) => {
    const count = (counts[writer] ?? 0) + 1;
    return {
      state: {
        counts: { ...counts, [writer]: count },
        misplaced: misplaced + Number(count !== n),
        hash: (31 * hash + n) % 1_000_003,
      },
    };
  },
};
const negated = (command: Command): Command => ({ ...command, n: -command.n });
const changes =
  version === 1
    ? {}
    : { version, previous: first, codec: { command: { encode: negated, decode: negated } } };
const member = await replicate({
  ...options,
  ...first,
  ...changes,
  timeout: 60_000,
  log: () => {},
});

let isOver = false;
const writers = Array.from({ length: WRITERS }, async (_, k) => {
  const writer = `${process.pid}.${k}`;
  for (let n = 1; !isOver; n++) {
    await member.submit({ writer, n, padding: PADDING });
    report({ writer, n });
  }
});

process.on('SIGTERM', () => {
  isOver = true;
  void Promise.allSettled([...writers, member.stop()]).then(() => process.exit());
});
process.on('message', async (request: Request) => {
  if (request === 'lead') await member.transferLeadership(member.name);
  isOver ||= request === 'finish';
  if (isOver) await Promise.all(writers);
  report({ state: await member.read(), version: member.version, clusterId: member.clusterId });
});
