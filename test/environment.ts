import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, vi } from 'vitest';
import { CONFORM_FLAGS } from '../conformance/support/v8-flags.ts';

// Like `conform`, the tests compile many small models. The flags are set for each file, because a
// command under test may change them.
for (const flag of CONFORM_FLAGS) setFlagsFromString(flag);

/**
 * Test files share workers, so one file's environment variables must not leak into the next file.
 */
afterAll(() => void vi.unstubAllEnvs());

/** The bytes of buffers that a test file may leave behind. */
const RESERVED = 2 ** 31;

/**
 * Searches with several threads reserve gigabytes. Until those are garbage collected, the system
 * may refuse to fork this process.
 */
afterAll(() => {
  // Vitest keeps the calls of a restored spy, and with them the buffers of every search that the
  // spy has seen.
  vi.clearAllMocks();
  if (process.memoryUsage().arrayBuffers < RESERVED) return;
  setFlagsFromString('--expose-gc');
  const collect: unknown = runInNewContext('gc');
  if (typeof collect === 'function') collect();
});
