/** Connects the search of a model's siblings to the command that needs it. */
import type { SiblingSearch } from '../../workflows/index.ts';
import type { Io } from './host.ts';

/** @param done the configurations that the run has checked as they are written */
export function siblingSearch(
  io: Io,
  { deadlock, library, skipJava = false }: SiblingSearch['flags'],
  done: readonly string[],
): SiblingSearch {
  return {
    cwd: io.cwd,
    flags: { deadlock, library, skipJava },
    done,
    interrupted: () => io.interrupted(),
    onNotice: (text) => io.err(`${text}\n`),
    overflowed: () => io.overflowed?.(),
    ...(io.inParts === undefined ? {} : { inParts: io.inParts }),
  };
}
