/**
 * Gives each part of the lab its own verdict.
 *
 * The first search tests all parts that are written. A violation belongs to the last part that its
 * run involves. It says nothing about the earlier parts, because it ends runs early, and may hide
 * another violation of its rule. So those parts get a further search. Part A gets one even after a
 * pass, because commands can hide that a leader sends no heartbeats.
 */
import type { Ingredient, RaftFinding } from '../../clusters/index.ts';
import { type Gap, gap, stopped, united } from '../../runner/index.ts';
import { counted } from '../../support/index.ts';
import type { ModelReport, PartReport } from '../conform/model-report.ts';
import { brokenRules, schedulesOf } from '../conform/verdict-kit.ts';

/** Which of the parts after A a search tests. */
export type Scope = Readonly<Record<Ingredient, boolean>>;

/** A search that has run. */
export interface Stage {
  readonly scope: Scope;
  readonly report: ModelReport;
}

interface Part extends Pick<PartReport, 'part' | 'subject'> {
  readonly needs?: Ingredient;
  /** How Lockstep knows that the part is not written. */
  readonly absence?: string;
}

const ELECTIONS: Part = { part: 'A', subject: 'elections' };

const PARTS: readonly Part[] = [
  ELECTIONS,
  { part: 'B', subject: 'the log', needs: 'commands', absence: 'Start ignores its command' },
  { part: 'C', subject: 'persistence', needs: 'restarts', absence: 'persist is empty' },
  {
    part: 'D',
    subject: 'snapshots',
    needs: 'snapshots',
    absence: 'Snapshot ignores its data, or the lab is older than 2021',
  },
];

export function commonScope(a: Scope, b: Scope): Scope {
  const commands = a.commands && b.commands;
  return {
    commands,
    restarts: a.restarts && b.restarts,
    snapshots: commands && a.snapshots && b.snapshots,
  };
}

function includes(scope: Scope, { needs }: Part): boolean {
  return needs === undefined || scope[needs];
}

function partOf({ involves = [] }: RaftFinding): Part {
  return PARTS.findLast(({ needs }) => needs && involves.includes(needs)) ?? ELECTIONS;
}

function findingsOf({ scope, report }: Stage): readonly RaftFinding[] {
  return (report.kit?.findings ?? []).map((finding) => ({
    ...finding,
    involves: (finding.involves ?? []).filter((name) => scope[name]),
  }));
}

/** The parts that a search has left without a verdict, if a further search can give them one. */
export function nextScope(stage: Stage): Scope | undefined {
  const { scope } = stage;
  const failed = findingsOf(stage).map((finding) => PARTS.indexOf(partOf(finding)));
  const afterPass = scope.commands ? 1 : 0;
  const count = failed.length === 0 ? afterPass : Math.min(...failed);
  return count === 0
    ? undefined
    : commonScope(scope, { commands: count > 1, restarts: count > 2, snapshots: false });
}

/**
 * Joins the searches into one report.
 * @param stages in the order in which they ran
 * @param asked the parts that the options include
 */
export function labReport(
  stages: readonly [Stage, ...Stage[]],
  asked: Scope,
  written: Scope,
): ModelReport {
  // A rule that an earlier part breaks too is shown there, where its schedule is simpler.
  const shown = stages
    .filter((stage, at) => {
      const known = new Set(
        stages
          .slice(at + 1)
          .flatMap(findingsOf)
          .map(({ rule }) => rule),
      );
      return findingsOf(stage).some(({ rule }) => !known.has(rule));
    })
    .toReversed();
  const findings = shown.flatMap(findingsOf);
  const parts = PARTS.map((part) => ({
    part: part.part,
    subject: part.subject,
    ...judge(part, { stages, findings, asked, written }),
  }));

  const { report } = shown[0] ?? stages[0];
  const merged = {
    ...report,
    ...(report.kit && { kit: { ...report.kit, findings, parts } }),
    details:
      shown.length === 0
        ? (stages.find((one) => one.report.details !== '') ?? stages[0]).report.details
        : shown.map((one) => one.report.details).join('\n\n'),
  };
  const caveats = united([
    missingParts(asked, written),
    ...stages.map((one) => one.report.result.caveats),
  ]);
  const result = { ...report.result, caveats };
  const message = findings.length > 0 ? violationText(findings) : earlyEnd(stages);
  return {
    ...merged,
    result: message === undefined ? result : stopped(result, { message }),
  };
}

interface Evidence {
  readonly stages: readonly Stage[];
  readonly findings: readonly RaftFinding[];
  readonly asked: Scope;
  readonly written: Scope;
}

function judge(
  part: Part,
  { stages, findings, asked, written }: Evidence,
): Pick<PartReport, 'verdict' | 'message'> {
  if (!includes(asked, part))
    return { verdict: 'skipped', message: 'not tested, because an option turns it off' };

  const earlier = PARTS.slice(0, PARTS.indexOf(part)).find((other) =>
    findings.some((finding) => partOf(finding) === other),
  );
  const own = findings.filter((finding) => partOf(finding) === part);
  const doubt = earlier === undefined ? '' : `, perhaps because of part ${earlier.part}`;
  if (own.length > 0) return { verdict: 'failed', message: `violates ${rulesText(own)}${doubt}` };
  if (!includes(written, part))
    return { verdict: 'missing', message: `not written (${part.absence})` };

  const isEvidence = (scope: Scope): boolean =>
    part === ELECTIONS ? !scope.commands : includes(scope, part);
  const pass = stages.find(
    ({ scope, report }) => isEvidence(scope) && report.result.verdict === 'identical',
  );
  if (pass === undefined) {
    const lack = stages.findLast(({ scope }) => isEvidence(scope))?.report.result.message;
    const isOwnLack = findings.length === 0 && lack !== undefined;
    const reason = isOwnLack ? `, because ${lack}` : ' until the other parts work';
    return { verdict: 'undecided', message: `no verdict${reason}` };
  }
  const { scope, report } = pass;
  const except = brokenRules(report).join(', ');
  const count = counted(schedulesOf([report]), 'schedule');
  if (part !== ELECTIONS && !scope.commands)
    return { verdict: 'undecided', message: `no violation in ${count}, but these had no log` };
  return { verdict: 'passed', message: `passed ${count}${except && `, except for ${except}`}` };
}

function rulesText(findings: readonly RaftFinding[]): string {
  return [...new Set(findings.map(({ rule }) => rule))].join(', ');
}

function violationText(findings: readonly RaftFinding[]): string {
  return `the code violates ${rulesText(findings)}`;
}

/** The reason why a search has not come to its end, or has not begun. */
function earlyEnd(stages: readonly Stage[]): string | undefined {
  const unfinished = stages.find(({ report }) => report.result.verdict !== 'identical');
  if (unfinished !== undefined) return unfinished.report.result.message;
  return stages.some(({ scope }) => !scope.commands)
    ? undefined
    : 'part A was not searched on its own';
}

function missingParts(asked: Scope, written: Scope): readonly Gap[] {
  return PARTS.filter((part) => includes(asked, part) && !includes(written, part)).map(
    ({ part, needs, absence }) =>
      gap('missing', `part ${part}`, `part ${part}, which is not written (${absence})`, {
        syntax: 'own option',
        where: 'the command',
        line: `--no-${needs}`,
        isPresent: false,
      }),
  );
}
