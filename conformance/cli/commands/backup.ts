/**
 * `lockstep backup` writes all keys and values of a running cluster to one file; `lockstep restore`
 * writes them into another.
 */

import { resolve } from 'node:path';
import type { Command } from 'commander';
import { replaceBackup } from '../../../src/node/server/disk/backup-file.ts';
import { StoreError } from '../../../src/node/server/disk/identity.ts';
import {
  BackupError,
  type Head,
  isFirst,
  readBackup,
  readHead,
} from '../../../src/node/store/backup/backup.ts';
import { usageError } from '../../checker/index.ts';
import {
  commandLine,
  contents,
  nodeAt,
  Writer,
  withNode,
  writeThrough,
} from '../../clusters/index.ts';
import { bytes, counted, duration, grouped, stopwatch } from '../../support/index.ts';
import { checkOutput, Interrupted, lockstepCommand, reason } from '../../support/index-node.ts';
import { liveLine, steadyLine, timeLeft } from '../print/progress.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { jsonOption } from '../shared/options.ts';

interface Flags {
  readonly overwrite?: boolean;
  readonly out?: string;
  readonly passwordFile?: string;
  readonly json?: boolean;
}

const PASSWORD_HELP =
  'read the password from this file; put the user name in the URL, as in http://name@127.0.0.1:6480';

const BACKUP_EXAMPLE = `
Examples:
  ${lockstepCommand()} backup http://127.0.0.1:6480
  ${lockstepCommand()} backup http://127.0.0.1:6480 --out monday.ndjson.gz
  ${lockstepCommand()} restore monday.ndjson.gz http://127.0.0.1:6480

The file contains one JSON value per line. It is compressed if its name ends with .gz. Later versions of Lockstep can read it.`;

export function registerBackup(program: Command, host: Host): void {
  program
    .command('backup')
    .description(
      'Writes a consistent snapshot of all keys and values to one file. You can connect to any node, and the cluster keeps serving clients.',
    )
    .argument('<url>', 'the HTTP URL of any node')
    .option(
      '--out <file>',
      'the file to write (default: lockstep-TIME.ndjson.gz in the current folder)',
    )
    .option('--password-file <file>', PASSWORD_HELP)
    .addOption(jsonOption())
    .addHelpText('after', BACKUP_EXAMPLE)
    .action(async (url: string, flags: Flags) =>
      host.exit(await backup(host, nodeAt(host.io.cwd, url, flags.passwordFile), flags)),
    );
}

/** The current time in UTC for a file name, such as `20261221-170501`. */
function stamp(): string {
  return new Date().toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
}

async function backup(host: Host, url: URL, flags: Flags): Promise<number> {
  const { io } = host;
  const { out = `lockstep-${stamp()}.ndjson.gz`, json = false } = flags;
  checkOutput(io.cwd, out);
  const size = { bytes: 0 };
  const line = keyLine(io, () => [bytes(size.bytes)]);
  const head = await withNode(url, io.interrupted, (client) =>
    replaceBackup(resolve(io.cwd, out), async (draft) => {
      size.bytes = 0;
      const response = await client.ask('GET', '/backup');
      return writeThrough(draft, out.endsWith('.gz'), counting(response, size), (source) =>
        readBackup(source, (rows, { keys }) => line.add(rows.filter(isFirst).length, keys)),
      );
    }),
  )
    .catch((error: unknown) => {
      throw error instanceof StoreError ? usageError(error.message) : error;
    })
    .finally(() => line.end());
  const seconds = line.seconds();
  if (json)
    io.out(
      `${JSON.stringify({ verdict: 'ok', file: out, ...head, bytes: size.bytes, seconds, command: commandLine(host.argv) })}\n`,
    );
  else
    io.out(`${counted(head.keys, 'key')}, ${bytes(size.bytes)} in ${duration(seconds)}: ${out}\n`);
  return EXIT.ok;
}

async function* counting(
  source: AsyncIterable<Buffer>,
  size: { bytes: number },
): AsyncGenerator<Buffer> {
  for await (const piece of source) {
    size.bytes += piece.length;
    yield piece;
  }
}

const RESTORE_EXAMPLE = `
Example:
  ${lockstepCommand()} restore monday.ndjson.gz http://127.0.0.1:6480

The command verifies the whole file before it writes anything. The new cluster may use a different protocol, and a different number of
nodes and groups. If the command is interrupted, run it again with --overwrite.`;

export function registerRestore(program: Command, host: Host): void {
  program
    .command('restore')
    .description('Loads a backup into a running cluster, using ordinary client writes.')
    .argument('<file>', 'a file that lockstep backup wrote')
    .argument('<url>', 'the HTTP URL of any node')
    .option(
      '--overwrite',
      'allow a cluster that is not empty; keys in the backup are overwritten, and other keys are kept',
    )
    .option('--password-file <file>', PASSWORD_HELP)
    .addOption(jsonOption())
    .addHelpText('after', RESTORE_EXAMPLE)
    .action(async (file: string, url: string, flags: Flags) =>
      host.exit(await restore(host, file, nodeAt(host.io.cwd, url, flags.passwordFile), flags)),
    );
}

/** Verifies the whole file. @throws TlaError `usage` if it is not a backup, or is damaged */
async function check(io: Io, file: string): Promise<Head> {
  const line = liveLine(io);
  try {
    return await readBackup(
      contents(resolve(io.cwd, file), (part) =>
        line.show(`checks the file: ${Math.floor(part * 100)} %`),
      ),
      () => {
        if (io.interrupted()) throw new Interrupted();
      },
    );
  } catch (error) {
    if (error instanceof BackupError)
      throw usageError(`${file} cannot be restored: ${error.message}`);
    throw error instanceof Error && 'code' in error
      ? usageError(`${file} cannot be read: ${reason(error)}`)
      : error;
  } finally {
    line.clear();
  }
}

async function restore(
  host: Host,
  file: string,
  url: URL,
  { overwrite = false, json = false }: Flags,
): Promise<number> {
  const { io } = host;
  const { keys } = await check(io, file);
  const line = keyLine(io, () => []);
  await withNode(url, io.interrupted, async (client) => {
    const { keys: there } = await readHead(await client.ask('GET', '/backup'));
    if (there > 0 && !overwrite)
      throw usageError(
        `the cluster has ${counted(there, 'key')}: --overwrite replaces those that are in the backup, and leaves the others`,
      );
    const writer = new Writer(client, (count) => line.add(count, keys));
    try {
      await readBackup(
        contents(resolve(io.cwd, file), () => {}),
        (rows) => writer.add(rows),
      );
      await writer.finish();
    } catch (error) {
      line.end();
      io.err(`${writer.outcome(keys)}\n`);
      throw error;
    }
  }).finally(() => line.end());
  const seconds = line.seconds();
  if (json)
    io.out(
      `${JSON.stringify({ verdict: 'ok', file, keys, seconds, command: commandLine(host.argv) })}\n`,
    );
  else io.out(`${counted(keys, 'key')} restored in ${duration(seconds)}\n`);
  return EXIT.ok;
}

/** A progress line that counts keys. @param more further parts of the line */
function keyLine(
  io: Io,
  more: () => readonly string[],
): { add(keys: number, total: number): void; seconds(): number; end(): void } {
  const seconds = stopwatch();
  const left = timeLeft();
  let done = 0;
  let all = 0;
  const line = steadyLine(io, () =>
    all === 0
      ? 'waiting for the cluster'
      : [
          `${grouped(done)} of ${counted(all, 'key')}`,
          ...more(),
          ...left(done / all, seconds()),
        ].join(' · '),
  );
  const add = (keys: number, total: number): void => {
    done += keys;
    all = total;
    line.update();
  };
  return { add, seconds, end: line.end };
}
