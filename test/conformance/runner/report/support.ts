/** Builders of runs and findings for the reporters' tests. */
import { judge } from '../../../../conformance/runner/index.ts';
import type { Finding, Problem, Run } from '../../../../conformance/runner/report/finding.ts';

export function run(findings: readonly Finding[], what: Partial<Run> = {}): Run {
  return {
    findings,
    verdict: passWith('What was shown.'),
    command: 'lockstep check M.tla',
    title: 'lockstep check',
    version: '1.2.3',
    exitCode: 0,
    ...what,
  };
}

export function passed(suite: string, name: string, seconds = 0): Finding {
  return { suite, name, seconds, verdict: 'passed' };
}

export function failed(suite: string, name: string, problem: Partial<Problem> = {}): Finding {
  return { suite, name, seconds: 0, verdict: 'failed', problem: { ...SMALL, ...problem } };
}

export function open(suite: string, name: string, problem: Partial<Problem> = {}): Finding {
  return {
    suite,
    name,
    seconds: 0,
    verdict: 'error',
    problem: { ...SMALL, rule: 'incomplete', message: 'a limit', ...problem },
  };
}

export const SMALL: Problem = {
  rule: 'safety',
  message: 'Invariant Small is violated',
  places: [{ file: 'spec/a b/M.tla', line: 7, column: 3 }],
  trace: [
    { label: 'initial state', place: { file: 'spec/a b/M.tla', line: 4 } },
    { label: 'Up(2)', place: undefined },
  ],
  details: 'State 1\n  x = 0',
};

export function passWith(summary: string, facts: Run['verdict']['facts'] = []): Run['verdict'] {
  return judge(facts, { outcome: 'exhaustive', label: 'OK', summary });
}
