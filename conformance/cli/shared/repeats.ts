/**
 * Refuses a second value for an option that takes only one. Commander would keep the last value, so
 * `--config A --config B` would pass without a check of A.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import { usageError } from '../../checker/index.ts';

/** Call this before the command line is parsed. */
export function refuseRepeats(command: Command): void {
  for (const option of command.options) {
    let previous: string | undefined;
    command.on(`option:${option.name()}`, (text: string | undefined) => {
      const first = previous ?? text;
      previous = text;
      if (text === undefined || text === first) return;
      // A repeatable option still has its earlier values.
      const alone = option.parseArg?.(text, undefined) ?? text;
      if (isDeepStrictEqual(command.getOptionValue(option.attributeName()), alone))
        throw usageError(`${option.long} takes one value, but it has two: ${first} and ${text}`);
    });
  }
  for (const subcommand of command.commands) refuseRepeats(subcommand);
}
