import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

interface Started {
  readonly child: ChildProcessWithoutNullStreams;
  /** Everything on stdout, how it ended, when it has. */
  readonly ended: Promise<{ readonly out: string; readonly code: unknown; readonly signal: unknown }>;
}

/**
 * Starts a command, and waits for its first result.
 * @param manner `heeds` ends on request, `waits` ends after a second SIGTERM, `deaf` never ends, and `lingers` ends but leaves a timer running
 */
async function start(manner: 'heeds' | 'waits' | 'deaf' | 'lingers'): Promise<Started> {
  const child = spawn(process.execPath, ['--import', 'tsx', fileURLToPath(new URL('./supervised.ts', import.meta.url)), manner]);
  let out = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    out += text;
  });
  const ended = once(child, 'close').then(([code, signal]: readonly unknown[]) => ({ out, code, signal }));
  await once(child.stderr, 'data');
  return { child, ended };
}

describe.each(['SIGTERM', 'SIGINT'] as const)('a command that gets %s', (signal) => {
  it('ends in its own way, with what it has', async () => {
    const { child, ended } = await start('heeds');
    child.kill(signal);
    expect(await ended).toEqual({ out: 'what there is\n', code: 21, signal: null });
  });

  it('and does not end has its last words said', async () => {
    const { child, ended } = await start('deaf');
    child.kill(signal);
    expect(await ended).toEqual({ out: 'last words\n', code: 21, signal: null });
  });
});

describe('a command that has ended', () => {
  it('is not kept by what is left of it', async () => {
    const { ended } = await start('lingers');
    expect(await ended).toEqual({ out: 'what there is\n', code: 21, signal: null });
  });
});

describe('a command that is asked a second time, while it ends', () => {
  it.each([
    // `timeout` sends it twice, and nobody is in a hurry.
    ['SIGTERM', 'what there is\n'],
    ['SIGINT', 'last words\n'],
  ] as const)('by %s says %j', async (signal, said) => {
    const { child, ended } = await start('waits');
    child.kill(signal);
    await once(child.stderr, 'data');
    child.kill(signal);
    expect(await ended).toEqual({ out: said, code: 21, signal: null });
  });
});
