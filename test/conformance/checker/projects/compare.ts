/** Checks a series of generated projects. */
import { isRight, OF_LOCKSTEP, OF_TLC, tolerated } from './differences.ts';
import { lockstepAnswer, type Mode } from './lockstep.ts';
import type { Answer } from './meaning.ts';
import { type Project, projectOf } from './project.ts';
import { tlcAnswers } from './tlc.ts';

export interface Tlc {
  readonly jar: string;
  readonly cache?: string | undefined;
}

export interface Compared {
  readonly project: Project;
  readonly ours: Answer;
  readonly tlc: Answer | undefined;
  /** Undefined for a fault. */
  readonly outcome: string | undefined;
}

function modesFor({ expected, files }: Project): readonly Mode[] {
  if (expected.verdict === 'liveness') return ['late', 'early'];
  return expected.verdict === 'ok' && files['Main.cfg']?.includes('PROPERTY') ? ['early'] : [];
}

/** The first wrong answer in any mode, or else the usual one. */
function ourAnswer(project: Project): Answer {
  const usual = lockstepAnswer(project);
  if (!isRight(project, usual)) return usual;
  const others = modesFor(project).map((mode) => lockstepAnswer(project, mode));
  return others.find((answer) => !isRight(project, answer)) ?? usual;
}

function outcomeOf(project: Project, ours: Answer, tlc: Answer | undefined): string | undefined {
  if (!isRight(project, ours)) return tolerated(OF_LOCKSTEP, project, ours);
  if (tlc !== undefined && !isRight(project, tlc)) return tolerated(OF_TLC, project, tlc);
  if (tlc !== undefined && tlc.generated !== ours.generated) return undefined;
  return `agreed: ${project.expected.verdict}`;
}

export function compared(projects: readonly Project[], tlc?: Tlc): readonly Compared[] {
  const files = projects.map((project) => project.files);
  const answers = tlc && tlcAnswers(tlc.jar, files, tlc.cache);
  return projects.map((project, i) => {
    const ours = ourAnswer(project);
    return { project, ours, tlc: answers?.[i], outcome: outcomeOf(project, ours, answers?.[i]) };
  });
}

/** The projects with the numbers from `first` on. */
export function series(seed: number, count: number, first = 0): readonly Project[] {
  return Array.from({ length: count }, (_, i) => projectOf(`${seed}.${first + i}`));
}

export function described({ project, ours, tlc }: Compared): string {
  const answers = Object.entries({
    Expected: project.expected,
    Lockstep: ours,
    ...(tlc && { TLC: tlc }),
  });
  return [
    `Project ${project.seed}`,
    ...answers.map(([who, answer]) => `  ${who}: ${JSON.stringify(answer)}`),
    '',
  ].join('\n');
}

/** How often each outcome occurs. */
export function tally(results: readonly Compared[]): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { outcome = 'DIFFERENT' } of results) counts[outcome] = (counts[outcome] ?? 0) + 1;
  return counts;
}
