/** Finds something for Play to show, after the steps that the user has taken. */
import type { Path, Session } from '../api/types.ts';
import { questionsFor } from './questions.ts';

/** The page must not seem stuck, so each search is short. */
const MAX_STATES = 20_000;
const RANDOM_STEPS = 20;

/**
 * A shortest way to a leader, and from there to a commit. Two short searches cost far less than one
 * long one. A subject without these milestones gets random steps.
 */
export async function usualRun(session: Session, start: Path): Promise<Path> {
  const { subject } = session.about;
  const family = subject.kind === 'model' ? subject.protocol.replace(/\/.*/, '') : undefined;
  const milestones = questionsFor(family, []).filter(({ isMilestone }) => isMilestone);
  let path = start;
  for (const { expression } of milestones) {
    // A variant of a protocol may lack the variables of the question.
    const result = await session
      .search(path, expression, (states) => states < MAX_STATES)
      .catch(() => undefined);
    if (!result?.found) return session.walk(path, 1, RANDOM_STEPS);
    path = result.path;
  }
  return path.steps.length > start.steps.length ? path : session.walk(path, 1, RANDOM_STEPS);
}
