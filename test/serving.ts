import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect } from 'vitest';
import { LOCKSTEP } from './processes.ts';

/** Starts a command that serves until it is stopped. `stop` returns the exit code. */
export function startServing(line: string, cwd: string) {
  const child = spawn(process.execPath, [...LOCKSTEP, ...line.split(' ')], { cwd });
  const ended = once(child, 'close');
  let stderr = '';
  child.stderr.on('data', (text) => {
    stderr += text;
  });
  const stop = async (signal: NodeJS.Signals = 'SIGTERM') => {
    child.kill(signal);
    return (await ended)[0];
  };
  const printed = once(createInterface(child.stdout), 'line');
  const firstLine = async () =>
    (await Promise.race([printed, ended.then(() => expect.fail(stderr))]))[0];
  return { firstLine, stop };
}
