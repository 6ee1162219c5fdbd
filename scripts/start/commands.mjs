/**
 * Runs the commands of `npm start`. Many share a process, because starting and warming up ten would
 * double the time. As a program, this file runs its arguments and prints their results as JSON. It
 * is JavaScript so that it starts without a compiler.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** @typedef {{ readonly code: number, readonly out: string }} Ended */

const self = fileURLToPath(import.meta.url);
export const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Runs a command with `--json` in this process.
 * @param {string} command
 * @returns {Promise<Ended>}
 */
export async function lockstep(command) {
  /** @type {typeof import('../../conformance/cli/run.ts')} */
  const program = await import(new URL('../../dist/conformance/cli/run.js', import.meta.url).href);
  let out = '';
  const code = await program.run([...command.split(' '), '--json', '--workers', '1'], {
    cwd: root,
    columns: 100,
    colors: false,
    live: false,
    out: (text) => {
      out += text;
    },
    err: (text) => text.startsWith('Warning') && process.stderr.write(text),
    interrupted: () => false,
    setOutputOnAbort: () => {},
  });
  return { code, out };
}

/**
 * Runs commands one after another in a second process.
 * @param {readonly string[]} commands
 * @param {readonly string[]} flags the options of Node.js
 * @returns {Promise<readonly Ended[]>}
 */
export async function inBackground(commands, flags) {
  const args = [...flags, self, ...commands];
  const ended = await promisify(execFile)(process.execPath, args, { maxBuffer: 1 << 26 });
  process.stderr.write(ended.stderr);
  return JSON.parse(ended.stdout);
}

if (process.argv[1] === self) {
  const results = [];
  for (const command of process.argv.slice(2)) results.push(await lockstep(command));
  console.log(JSON.stringify(results));
}
