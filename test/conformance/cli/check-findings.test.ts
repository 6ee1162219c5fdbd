/**
 * Reports built from recorded answers of TLC, and from answers of Apalache, which leaves some
 * properties unchecked.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseConfig } from '../../../conformance/checker/index.ts';
import { checkReport } from '../../../conformance/cli/print/check-findings.ts';
import type { Answer } from '../../../conformance/engines/engine.ts';
import { verdictLine } from '../../../conformance/runner/index.ts';
import { namedSubject, type Subject } from '../../../conformance/runner/project/subject.ts';
import { type Report, wordOf } from '../../../conformance/runner/report/finding.ts';
import { answerTo, linesOf, modelOf, questionOf, RECORDED } from '../engines/tlc/recorded.ts';

/**
 * Describes the checked model. `config` is the configuration's text, or undefined if it is
 * unreadable.
 */
function subject(module: string, config: string | undefined, more: Partial<Subject> = {}): Subject {
  const files = {
    spec: { path: `${module}.tla`, text: '' },
    config: { path: 'M.cfg', text: '' },
    read: () => undefined,
    libraries: [],
  };
  const read = config === undefined ? undefined : parseConfig({ path: 'M.cfg', text: config });
  const asked = { steps: undefined, deadlock: true };
  const named = namedSubject(module, files, { config: read, model: undefined }, asked);
  return { ...named, isRandom: false, ...more };
}

const how = { bounded: false, coverageRequired: false, command: 'lockstep check' } as const;

/** The report of a recorded run of TLC. */
async function reportOf(name: string, more: Partial<Subject> = {}): Promise<Report> {
  const found = RECORDED.find((r) => r.name === name);
  if (found === undefined) throw new Error(`there is no recording ${name}`);
  const question = questionOf(found);
  const model = await modelOf(found);
  const asked = subject(found.module, readFileSync(question.config, 'utf8'), {
    config: `${found.config}.cfg`,
    steps: question.simulate?.depth,
    definitionOf: (of) => (of === undefined ? undefined : model?.module.lookup(of)?.loc),
    ...more,
  });
  return checkReport(answerTo(linesOf(found), found.exit, question, model), asked, how);
}

const cases = ({ findings }: Report): readonly string[] =>
  findings.map((finding) => `${finding.name}: ${wordOf(finding)}`);
const states = 'all reachable states';

describe('a report of TLC', () => {
  it.each<[name: string, found: readonly string[]]>([
    ['ok', [`${states}: passed`]],
    ['live', [`${states}: passed`, 'property Empties: passed']],
    ['none', [`${states}: incomplete`, 'no deadlock: incomplete']],
    [
      'safety',
      [
        'invariant Few: safety',
        `${states}: undecided`,
        'invariant Short: undecided',
        'no deadlock: undecided',
      ],
    ],
    [
      'action',
      [
        'property Never: safety',
        `${states}: undecided`,
        'property Grows: undecided',
        'no deadlock: undecided',
      ],
    ],
    ['deadlock', ['no deadlock: deadlock', `${states}: undecided`]],
    ['lasso', ['property Settles: liveness', `${states}: undecided`, 'no deadlock: undecided']],
    ['post', ['postcondition Finally: assumption', `${states}: undecided`]],
    ['Assumes', ['assumption Wrong: assumption', 'evaluation: undecided']],
    ['Constant', ['evaluation: passed']],
    ['evaluation', [`${states}: evaluation`, 'no deadlock: undecided']],
    ['Syntax', [`${states}: parse`, 'no deadlock: undecided']],
    ['simulate', ['random walks: passed', 'invariant Short: passed']],
    ['simulate-deadlock', ['no deadlock: deadlock', 'random walks: undecided']],
  ])(
    'the report of a TLC run has a separate result for each invariant and property in the .cfg file (case: %s)',
    async (name, found) => {
      expect(cases(await reportOf(name))).toEqual(found);
    },
  );

  it("each result in a check's report names the engine, module and configuration", async () => {
    const { findings, verdict } = await reportOf('live');
    expect(findings.map(({ suite, seconds }) => [suite, seconds])).toEqual([
      ['MCSmall (live.cfg) by TLC', 1],
      ['MCSmall (live.cfg) by TLC', 0],
    ]);
    expect(verdictLine(verdict)).toBe(
      'OK Checked every state within these bounds, and found no violation. Model: MCSmall, checked by TLC. Checked: property Empties; all 79 reachable states, to depth 7. Not checked: deadlock.',
    );
  });

  it('for a model without Init and Next, the report says only that its ASSUME statements hold', async () => {
    expect(verdictLine((await reportOf('Constant')).verdict)).toBe(
      'OK Checked every assumption within these bounds. All hold, and there is no behaviour to explore. Model: Constant, checked by TLC. Checked: its assumptions.',
    );
  });

  it('the report of a successful TLC run does not say "Checked every" if Lockstep cannot read which properties the .cfg file lists', async () => {
    expect(
      verdictLine((await reportOf('ok', { wanted: undefined, deadlock: true })).verdict),
    ).not.toMatch(/Checked every|no deadlock/);
  });

  it('the report\'s "Bounds" line names the CONSTRAINT and VIEW that limit the search', () => {
    expect(subject('M', 'INIT I NEXT N CONSTRAINT Few VIEW V').bounds).toBe(
      'Bounds: the configured constants, constraint Few, up to view V.',
    );
  });

  it("a failed check's report contains the full trace of a violation, or the location of an evaluation error", async () => {
    const [lasso] = (await reportOf('lasso')).findings;
    expect(lasso).toMatchObject({
      problem: {
        trace: [{ label: 'initial state' }, { label: 'FlipNext', place: { line: 12 } }],
        details: expect.stringMatching(
          /^State 1 {2}initial state\n[\s\S]*\nBack to state 1 {2}FlipNext$/,
        ),
      },
    });
    const [evaluation] = (await reportOf('evaluation')).findings;
    expect(evaluation).toMatchObject({
      problem: {
        places: [{ file: expect.stringMatching(/MCSmall\.tla$/), line: 16, column: 23 }],
        details: expect.stringMatching(/\^{6}/),
      },
    });
  });

  it('a report places a violation at line 1 of the module if the line of the violated invariant is unknown', async () => {
    expect(cases(await reportOf('safety', { wanted: undefined }))).toEqual([
      'Few: safety',
      'the searched states: undecided',
    ]);
    const failed = (await reportOf('safety', { definitionOf: () => undefined })).findings.find(
      (f) => f.verdict === 'failed',
    );
    if (failed?.verdict !== 'failed') throw new Error('nothing failed');
    const { places, trace } = failed.problem;
    expect(places).toEqual([{ file: 'MCSmall.tla', line: 1 }]);
    expect(trace.map(({ place }) => place)).toEqual(trace.map(() => undefined));
  });
});

describe('a report of Apalache', () => {
  const answer: Answer = {
    engine: 'apalache',
    version: '1',
    verdict: 'ok',
    property: undefined,
    message: undefined,
    error: undefined,
    generated: undefined,
    distinct: undefined,
    depth: 4,
    complete: false,
    unchecked: ['property Live', 'postcondition Post', 'deadlock'],
    bound: 4,
    seconds: 2,
    trace: undefined,
  };
  const asked = subject(
    'M',
    'INIT Init NEXT Next INVARIANT Inv PROPERTY Live POSTCONDITION Post\n',
  );
  const reported = (said: Answer): Report => checkReport(said, asked, { ...how, bounded: true });

  it('properties that Apalache did not check are reported as undecided', () => {
    expect(cases(reported(answer))).toEqual([
      'all behaviours up to a length: passed',
      'invariant Inv: passed',
      'property Live: undecided',
      'no deadlock: undecided',
      'postcondition Post: undecided',
    ]);
    expect(reported(answer).findings.at(-1)).toMatchObject({
      message: 'Apalache did not check it',
    });
  });

  it('the report marks every check as an error if Apalache reached its time limit', () => {
    const { bound: _, ...unbounded } = answer;
    const found = reported({
      ...unbounded,
      verdict: 'incomplete',
      message: 'time limit reached',
    }).findings;
    expect(found.map((f) => f.verdict)).toEqual(['error', 'error', 'error', 'error', 'error']);
    expect(found[0]).toMatchObject({
      problem: { rule: 'incomplete', message: 'time limit reached' },
    });
  });
});
