/**
 * A guard process between ours and an external program. Our process may be killed before it can
 * clean up. The guard then sees its channel close, kills the program with its children, and removes
 * the scratch folder. Only `guarded.ts` starts it.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, rmSync } from 'node:fs';
import { messageOf } from '../../support/index.ts';
import { type FromGuard, STDERR, STDOUT, type ToGuard } from './messages.ts';

const [folder = ''] = process.argv.slice(2);
let program: ChildProcess | undefined;

function say(message: FromGuard): void {
  // The channel may close between the test and the send, so send errors are ignored.
  if (process.connected) process.send?.(message, () => {});
}

/** Kills the program's whole process group, because a launcher script may have started children. */
function kill(): void {
  const pid = program?.pid;
  if (pid === undefined) return;
  try {
    process.kill(process.platform === 'win32' ? pid : -pid, 'SIGKILL');
  } catch {
    // It has ended already.
  }
}

function end(): void {
  kill();
  // Removal is retried, because killed processes may still write for a moment.
  for (let attempt = 0; attempt < 50; attempt++) {
    try {
      rmSync(folder, { recursive: true, force: true, maxRetries: 3, retryDelay: 20 });
      break;
    } catch {
      kill();
    }
  }
  process.exit(0);
}

function start({ program: file, args, cwd, env }: Extract<ToGuard, { k: 'run' }>): void {
  const child = spawn(file, args, {
    cwd,
    env,
    detached: process.platform !== 'win32',
    stdio: ['ignore', STDOUT, STDERR],
    windowsHide: true,
  });
  program = child;
  // The guard must close its own copies of the pipes, or the reader would never see the end of the
  // output.
  const release = (): void => {
    for (const fd of [STDOUT, STDERR]) closeSync(fd);
  };
  child.on('error', (error) => {
    release();
    say({ k: 'failed', code: 'code' in error ? String(error.code) : '', message: error.message });
  });
  child.on('exit', (code, signal) => {
    // Surviving children would keep the pipes open.
    kill();
    release();
    say({ k: 'exit', code, signal });
  });
}

// Ctrl-C reaches the whole process group, but the guard must outlive its parent.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
process.on('disconnect', end);
process.on('message', (message: ToGuard) => {
  if (message.k === 'run') start(message);
  else kill();
});
// The parent may have exited before the handler was installed.
if (!process.connected) process.exit(0);
try {
  mkdirSync(folder, { mode: 0o700 });
  say({ k: 'ready' });
} catch (error) {
  say({ k: 'failed', code: '', message: `no folder for temporary files: ${messageOf(error)}` });
}
