/**
 * The process that supervises the nodes for `lockstep cluster`. The command cannot clean up if it
 * is killed, so the keeper does. When its channel to the command closes, it kills all nodes, even
 * paused ones, removes a temporary folder, and exits.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, rmSync } from 'node:fs';
import { PRIVATE } from '../../../src/node/server/disk/files.ts';
import type { FromKeeper, Launch, ToKeeper } from './nodes.ts';

/** The folder to remove at the end, if any. */
const [temporary] = process.argv.slice(2);
const nodes = new Map<string, ChildProcess>();

function say(message: FromKeeper): void {
  // The channel may close just after the test. The callback ignores that error, because nobody is
  // listening then.
  if (process.connected) process.send?.(message, () => {});
}

function start({ name, args, log }: Launch): void {
  const output = openSync(log, 'a', PRIVATE.file);
  const node = spawn(process.execPath, args, {
    stdio: ['ignore', output, output],
    windowsHide: true,
  });
  closeSync(output);
  nodes.set(name, node);
  const ended = (how: string): void => {
    if (nodes.get(name) === node) nodes.delete(name);
    say({ k: 'ended', name, how });
  };
  node.on('error', (error) => ended(error.message));
  node.on('exit', (code, signal) => ended(signal === null ? `exit code ${code}` : signal));
  if (node.pid !== undefined) say({ k: 'started', name, pid: node.pid });
}

async function end(): Promise<void> {
  const running = [...nodes.values()];
  const gone = running.map((node) => new Promise((resolve) => node.once('exit', resolve)));
  for (const node of running) node.kill('SIGKILL');
  await Promise.all(gone);
  if (temporary !== undefined)
    rmSync(temporary, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
  process.exit(0);
}

// Ctrl-C may reach this process too, but only the command decides when the nodes stop.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
process.on('disconnect', () => void end());
process.on('message', (message: ToKeeper) => {
  if (message.k === 'start') start(message);
  else nodes.get(message.name)?.kill(message.signal);
});
// The parent may have exited before the listener for `disconnect` was added.
if (!process.connected) void end();
