import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, vi } from 'vitest';
import { CONFORM_FLAGS } from '../conformance/support/threads.ts';

// Like `conform`, the tests compile many small models. The flags are set for each file, because a command under test may change them.
for (const flag of CONFORM_FLAGS) setFlagsFromString(flag);

/** Test files share their workers. What one has put into the environment must not reach the next, which may look at it before its first test. */
afterAll(() => void vi.unstubAllEnvs());

/** So many bytes of buffers may be left behind by a test file. */
const RESERVED = 2 ** 31;

/**
 * Searches with several threads reserve gigabytes. As long as nobody has collected them, the system refuses to start another program from here: it might need as
 * much.
 */
afterAll(() => {
  // Vitest keeps the calls of a restored spy, and with them the buffers of every search that the spy has seen.
  vi.clearAllMocks();
  if (process.memoryUsage().arrayBuffers < RESERVED) return;
  setFlagsFromString('--expose-gc');
  const collect: unknown = runInNewContext('gc');
  if (typeof collect === 'function') collect();
});
