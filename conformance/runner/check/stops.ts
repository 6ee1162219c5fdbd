/** Tells the errors that end a check with a partial result from those that fail it. */
import { TlaError } from '../../checker/index.ts';
import {
  Interrupted,
  outOfMemory,
  outOfMemoryText,
  stackOverflow,
} from '../../support/index-node.ts';

import { INTERRUPTION, type Stop } from '../compare/result.ts';

/** The message of a result when memory has run out. */
export const OUT_OF_MEMORY = 'out of memory';

/** Names the limit that has caused an error. Any other error is thrown again. */
export function limitOf(error: unknown): Stop {
  if (error instanceof Interrupted) return INTERRUPTION;
  if (outOfMemory(error)) return { message: outOfMemoryText(error, OUT_OF_MEMORY) };
  if (stackOverflow(error))
    throw new TlaError(
      'evaluation',
      'The stack overflowed: a recursion does not terminate, or expressions are nested too deeply',
    );
  throw error;
}
