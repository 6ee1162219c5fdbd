/**
 * The keeper of a cluster's nodes: a process between `lockstep cluster` and them. The command may be killed at any moment, and then nobody in
 * it can clean up; the keeper hears that its channel is closed, kills the nodes, also those that are paused, removes the folder if it was a
 * temporary one, and ends. It is started by `nodes.ts` alone.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, rmSync } from 'node:fs';
import type { FromKeeper, Launch, ToKeeper } from './nodes.ts';

/** The folder to remove at the end, if any. */
const [temporary] = process.argv.slice(2);
const nodes = new Map<string, ChildProcess>();

function say(message: FromKeeper): void {
  // The channel may close between the test and the sending: then nobody listens any more, which is no error of ours.
  if (process.connected) process.send?.(message, () => {});
}

function start({ name, args, log }: Launch): void {
  const output = openSync(log, 'a');
  const node = spawn(process.execPath, args, { stdio: ['ignore', output, output], windowsHide: true });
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
  if (temporary !== undefined) rmSync(temporary, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
  process.exit(0);
}

// Ctrl-C in a terminal reaches the whole group; when the nodes end is decided by the command.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
process.on('disconnect', () => void end());
process.on('message', (message: ToKeeper) => {
  if (message.k === 'start') start(message);
  else nodes.get(message.name)?.kill(message.signal);
});
// Whoever started the keeper may be gone before the keeper could hear of it.
if (!process.connected) void end();
