/** The versions of TLC and Apalache whose verdicts cannot be trusted. */
import type { Answer } from './engine.ts';

/** Marks an answer with the reason why its engine cannot be trusted, if there is one. */
export function withUnsoundness(answer: Answer, unsound: string | undefined): Answer {
  return unsound === undefined
    ? answer
    : { ...answer, unsound, warnings: [...(answer.warnings ?? []), unsound] };
}

/** Apalache's change log lists the fixes under 0.58.3 and 0.59.0. */
export function apalacheUnsoundness(version: string | undefined): string | undefined {
  const [number, minor] = /^0\.(\d+)\.\d+/.exec(version ?? '') ?? [];
  if (minor === undefined || Number(minor) >= 59) return undefined;
  return `Apalache ${number} can give a wrong verdict, because it treats some sets as empty when it folds over them. Use 0.59.0 or later`;
}

/**
 * TLC fixed the last of these faults in March 2026. Its version cannot tell, because it is the date
 * of the build, or even today's date, whatever the source. So the test is an option that TLC's help
 * has listed since 6 April 2026.
 */
export function tlcUnsoundness(version: string, help: string): string | undefined {
  if (help.includes('-suppressMessages')) return undefined;
  return (
    `TLC ${version} can give a wrong verdict, because older builds evaluate some uses of EXCEPT and ENABLED wrongly. ` +
    'Use a build of 1.8.0 from 7 April 2026 or later: set TLA2TOOLS_JAR to it, or see "engines install --help"'
  );
}
