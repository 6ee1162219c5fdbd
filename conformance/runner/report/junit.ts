/**
 * A run as JUnit XML for CI servers, with a test suite for each model and a test case for each
 * check.
 */
import { groupBy, xmlAttribute, xmlText } from '../../support/index.ts';
import { type Finding, type Run, seeText } from './finding.ts';
import { verdictLine } from './verdict.ts';

/** A check that ended early is an error. A skipped check always has a reason. */
export function junit(run: Run): string {
  const suites = [...groupBy(run.findings, (f) => f.suite)];
  const lines = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: run.title, ...counts(run.findings) })}>`,
    ...suites.flatMap(([suite, findings]) => suiteLines(run, suite, findings)),
    '</testsuites>',
  ];
  return `${lines.join('\n')}\n`;
}

function suiteLines(run: Run, suite: string, findings: readonly Finding[]): readonly string[] {
  const property = (name: string, value: string): string =>
    `      <property${attributes({ name, value })}/>`;
  return [
    `  <testsuite${attributes({ name: suite, ...counts(findings) })}>`,
    '    <properties>',
    property('command', run.command),
    property('claim', verdictLine(run.verdict)),
    property('outcome', run.verdict.outcome),
    property('version', run.version),
    '    </properties>',
    ...findings.map(caseText),
    '  </testsuite>',
  ];
}

function counts(findings: readonly Finding[]): Readonly<Record<string, string>> {
  const count = (verdict: Finding['verdict']): string =>
    String(findings.filter((f) => f.verdict === verdict).length);
  return {
    tests: String(findings.length),
    failures: count('failed'),
    errors: count('error'),
    skipped: count('undecided'),
    time: seconds(findings.reduce((sum, f) => sum + f.seconds, 0)),
  };
}

function caseText(finding: Finding): string {
  const { suite, name } = finding;
  // JUnit readers would treat the text before a dot as a Java package.
  const common = { name, classname: suite.replaceAll('.', '_'), time: seconds(finding.seconds) };
  const cached = finding.cached
    ? '<properties><property name="cached" value="true"/></properties>'
    : '';
  switch (finding.verdict) {
    case 'passed': {
      const body =
        cached + (finding.output ? `<system-out>${xmlText(finding.output)}</system-out>` : '');
      return `    <testcase${attributes(common)}${body === '' ? '/>' : `>${body}</testcase>`}`;
    }
    case 'undecided':
      return `    <testcase${attributes(common)}><skipped${attributes({ message: finding.message })}/></testcase>`;
    case 'noted': {
      const { message, details } = finding.problem;
      return `    <testcase${attributes(common)}>${cached}<system-out>${xmlText(`${message}\n${details}`)}</system-out></testcase>`;
    }
    case 'failed':
    case 'error': {
      const { rule, message, places, details, explorer } = finding.problem;
      const [place] = places;
      const at = { file: place?.file, line: place?.line?.toString() };
      const element = finding.verdict === 'failed' ? 'failure' : 'error';
      const text = [
        ...places.map((p) =>
          [p.file, p.line, p.column].filter((part) => part !== undefined).join(':'),
        ),
        details,
        ...(explorer !== undefined && details.includes(explorer) ? [] : seeText(explorer)),
      ]
        .filter((part) => part !== '')
        .join('\n');
      const body = `<${element}${attributes({ type: rule, message })}>${xmlText(text)}</${element}>`;
      return `    <testcase${attributes({ ...common, ...at })}>${cached}${body}</testcase>`;
    }
  }
}

function seconds(n: number): string {
  return n.toFixed(3);
}

function attributes(values: Readonly<Record<string, string | undefined>>): string {
  return Object.entries(values)
    .map(([name, value]) => (value === undefined ? '' : ` ${name}="${xmlAttribute(value)}"`))
    .join('');
}
