/** External programs run within their limits, and leave no processes or files behind. */
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  CannotStart,
  runProgram,
  withScratch,
} from '../../../../conformance/engines/process/guarded.ts';
import { isAlive } from '../../../processes.ts';

/** A command that runs this JavaScript. */
const node = (text: string, ...args: readonly string[]) => ({
  program: process.execPath,
  args: ['-e', text, '--', ...args],
});
const FOREVER = 'setInterval(() => {}, 1000)';

describe('a program', () => {
  it('the process runner passes arguments without shell expansion, and returns the output and exit code', async () => {
    const args = ['$HOME', 'a b', "it's", '*', '; exit 9'];
    const ended = await runProgram(
      node(
        'console.log(JSON.stringify(process.argv.slice(1))); console.error("no"); process.exitCode = 12',
        ...args,
      ),
    );
    expect(ended).toMatchObject({ exit: 12, signal: undefined, cut: undefined, stderr: 'no\n' });
    expect(JSON.parse(ended.stdout)).toEqual(args);
  });

  it('the process runner reports the signal that ended a program', async () => {
    expect(await runProgram(node('process.kill(process.pid, "SIGTERM")'))).toMatchObject({
      exit: undefined,
      signal: 'SIGTERM',
      cut: undefined,
    });
  });

  it('the process runner reports a program that is missing or not executable', async () => {
    await expect(runProgram({ program: 'no-such-program-here', args: [] })).rejects.toThrow(
      'no-such-program-here cannot be started: there is no such program',
    );
    await expect(runProgram({ program: fileURLToPath(import.meta.url), args: [] })).rejects.toThrow(
      CannotStart,
    );
  });

  it('the process runner refuses a Windows batch file, because only a shell could start it', async () => {
    await expect(runProgram({ program: 'apalache-mc.bat', args: [] })).rejects.toThrow(
      /apalache-mc.bat cannot be started: .*WSL 2/,
    );
  });

  it('the process runner stops a program at its time limit', async () => {
    expect(await runProgram(node(FOREVER), { limits: { seconds: 0.3 } })).toMatchObject({
      exit: undefined,
      cut: 'time limit',
    });
  });

  it('the process runner stops a program at its output limit, even if the output has no newline', async () => {
    const text = 'const s = "x".repeat(1e5); (function f() { process.stdout.write(s, f) })()';
    const ended = await runProgram(node(text), { limits: { outputBytes: 1e6 } });
    expect(ended.cut).toBe('output limit');
    expect(ended.stdout.length).toBeLessThan(2e6);
  });

  it('the process runner stops a program on an interrupt', async () => {
    const before = performance.now();
    expect(
      await runProgram(node(FOREVER), { interrupted: () => performance.now() - before > 200 }),
    ).toMatchObject({ cut: 'interrupted' });
  });

  it("the process runner kills a program's child processes when the program exits", async () => {
    let started = 0;
    const text = `require("node:child_process").spawn("sleep", ["1000"], { stdio: "inherit" }).once("spawn", function () { console.log(this.pid); process.exit(3) })`;
    const ended = await withScratch((scratch) =>
      scratch.run(node(text), { onLine: (line) => (started = Number(line)) }),
    );
    expect(ended.exit).toBe(3);
    expect(started).toBeGreaterThan(0);
    await expect.poll(() => !isAlive(started)).toBe(true);
  });
});

describe('a scratch folder', () => {
  it('the temporary folder for running an external program is accessible only to its owner (mode 0700)', async () => {
    let known = '';
    const result = await withScratch(async ({ folder, run: _ }) => {
      known = folder;
      writeFileSync(join(folder, 'a.txt'), 'a');
      return statSync(folder).mode & 0o777;
    });
    expect(result).toBe(0o700);
    expect(existsSync(known)).toBe(false);
  });

  it('the temporary folder for running an external program is deleted even if the code that uses it throws', async () => {
    let known = '';
    const failing = withScratch(async ({ folder }) => {
      known = folder;
      throw new Error('no');
    });
    await expect(failing).rejects.toThrow('no');
    expect(existsSync(known)).toBe(false);
  });
});
