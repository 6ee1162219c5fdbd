/** Tells the failures of a Raft in Go from those of its adapter, which say nothing about it. */
import type { Failure } from '../../runner/index.ts';
import { adapterError } from '../../runner/index-node.ts';

/** The runtime's words for something that two bubbles share. */
const SHARED = /(^|\n|: )(fatal error|panic): .*\bsynctest\b/;
/**
 * The library catches each panic of a node, so the process ends in these ways only if the library
 * or the patched runtime has failed, or if something else has killed it.
 */
const CRASH = /^the adapter was killed|\n(panic|fatal error|signal): /;
const EXHAUSTED = /\bstack (overflow|exceeds)|\bout of memory/;

/**
 * @returns the same failure
 * @throws TlaError if the code is not to blame
 */
export function ofCode(failure: Failure): Failure {
  const { error } = failure;
  if (SHARED.test(error))
    throw adapterError(
      `the nodes share a timer, a channel or a WaitGroup, perhaps through a global variable of a dependency. That is a limit of the kit, which runs them in one process.\n${error}`,
    );
  if (error.startsWith('the adapter ') && CRASH.test(error) && !EXHAUSTED.test(error))
    throw adapterError(error);
  return failure;
}
