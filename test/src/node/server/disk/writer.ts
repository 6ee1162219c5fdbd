/**
 * Writes numbers to a disk until the process is killed, and prints each number once it is durable.
 */
import { Files } from '../../../../../src/node/server/disk/files.ts';
import { LogDisk } from '../../../../../src/node/server/disk/log-disk.ts';

const [folder = ''] = process.argv.slice(2);
// A small file size forces many log files.
const disk = new LogDisk(new Files(folder), 'a store', 100_000);
await disk.begin();
disk.read();
const next = (n: number): void =>
  disk.write([{ key: { group: 0, part: 'log', index: n % 10 }, value: `${n}` }], (error) => {
    if (error !== undefined) throw error;
    process.stdout.write(`${n}\n`);
    next(n + 1);
  });
next(1);
