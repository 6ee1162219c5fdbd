import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

interface Started {
  readonly child: ChildProcessWithoutNullStreams;
  /** Resolves to the stdout, exit code and signal when the process ends. */
  readonly ended: Promise<{
    readonly out: string;
    readonly code: unknown;
    readonly signal: unknown;
  }>;
}

/**
 * Starts a command, and waits for its first result.
 * @param manner `heeds` ends on request, `waits` ends after a second SIGTERM, `deaf` never ends,
 *   and `lingers` ends but leaves a timer running
 */
async function start(manner: 'heeds' | 'waits' | 'deaf' | 'lingers'): Promise<Started> {
  const child = spawn(process.execPath, [
    '--import',
    'tsx',
    fileURLToPath(new URL('./supervised.ts', import.meta.url)),
    manner,
  ]);
  let out = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    out += text;
  });
  const ended = once(child, 'close').then(([code, signal]: readonly unknown[]) => ({
    out,
    code,
    signal,
  }));
  await once(child.stderr, 'data');
  return { child, ended };
}

describe.each(['SIGTERM', 'SIGINT'] as const)('a command that gets %s', (signal) => {
  it('a command that stops on a termination signal prints its partial result and exits with 21', async () => {
    const { child, ended } = await start('heeds');
    child.kill(signal);
    expect(await ended).toEqual({ out: 'what there is\n', code: 21, signal: null });
  });

  it('the CLI still exits, with code 21, if the running command ignores a termination signal', async () => {
    const { child, ended } = await start('deaf');
    child.kill(signal);
    expect(await ended).toEqual({ out: 'last words\n', code: 21, signal: null });
  });
});

describe('a command that has ended', () => {
  it('a finished command exits even if it left a timer running', async () => {
    const { ended } = await start('lingers');
    expect(await ended).toEqual({ out: 'what there is\n', code: 21, signal: null });
  });
});

describe('a second signal during shutdown', () => {
  it.each([
    // `timeout` sends SIGTERM twice, so a second SIGTERM must not force an exit.
    ['SIGTERM', 'what there is\n'],
    ['SIGINT', 'last words\n'],
  ] as const)(
    'a second SIGINT forces the CLI to exit at once, but a second SIGTERM does not (signal %s, output %j)',
    async (signal, said) => {
      const { child, ended } = await start('waits');
      child.kill(signal);
      await once(child.stderr, 'data');
      child.kill(signal);
      expect(await ended).toEqual({ out: said, code: 21, signal: null });
    },
  );
});
