/**
 * A vitest reporter that writes the number of unhandled errors to the file CI_ERRORS, because the
 * JSON report leaves them out.
 */
import { writeFileSync } from 'node:fs';
import type { Reporter } from 'vitest/node';

export default class ErrorReporter implements Reporter {
  onTestRunEnd(_: unknown, errors: readonly unknown[]): void {
    writeFileSync(process.env.CI_ERRORS ?? '', String(errors.length));
  }
}
