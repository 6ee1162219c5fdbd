/** For each verdict of `conform` and `review`, every format says what the terminal says. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Outcome, VerdictFields } from '../../../conformance/runner/report/verdict.ts';
import type { Dial, Edit } from '../workflows/review/support.ts';
import {
  BOTH_KEEP_ONE,
  BOTH_OVERDRAW,
  HARMLESS,
  NO_GUARD,
  NO_MUTANTS,
  poolProject,
  REVIEW,
  UNREACHED,
} from './pool-project.ts';

interface Case {
  readonly label: string;
  readonly outcome: Outcome;
  readonly exit: number;
  readonly argv: readonly string[];
  readonly edits?: readonly Edit[];
  /** The labelled lines that the verdict must have. */
  readonly facts?: readonly string[];
}

const conform = (...flags: readonly string[]): readonly string[] => [
  'conform',
  '--workers',
  '1',
  ...flags,
];
const review = (...flags: readonly string[]): readonly string[] => [
  ...REVIEW,
  ...NO_MUTANTS,
  ...flags,
];

const BROKEN: Edit = ['Pool.tla', 'Init ==', 'Init = ='];
const SECOND: Edit = [
  'binding.js',
  'export const pool = liveBinding({',
  'const make = (protocol) => liveBinding({ protocol,',
];
const ONE_CHOICE: Edit = ['Pool.tla', "free' = free + 1", "free' \\in {free + 1, free}"];
const UNTAKEN: readonly Edit[] = [
  ['Pool.cfg', 'Size = 2', 'Size = 2 CONSTRAINT Idle'],
  ['Pool.tla', 'Next ==', 'Idle == borrowers = {}\nNext =='],
];
const GAP = ['Bounds', 'Gaps', 'To accept'];

const CASES: readonly Case[] = [
  { label: 'IDENTICAL', outcome: 'exhaustive', exit: 0, argv: conform(), facts: ['Bounds'] },
  { label: 'REFINES', outcome: 'exhaustive', exit: 0, argv: conform(), edits: [ONE_CHOICE] },
  { label: 'TESTED', outcome: 'tested', exit: 0, argv: conform('--runs', '20', '--seed', '1') },
  { label: 'DIVERGENT', outcome: 'failed', exit: 20, argv: conform(), edits: [NO_GUARD] },
  { label: 'VIOLATED', outcome: 'failed', exit: 12, argv: conform(), edits: BOTH_OVERDRAW },
  { label: 'INCOMPLETE', outcome: 'incomplete', exit: 21, argv: conform('--max-states', '2') },
  {
    label: 'INCOMPLETE',
    outcome: 'incomplete',
    exit: 21,
    argv: conform(),
    edits: UNTAKEN,
    facts: GAP,
  },
  { label: 'ERROR', outcome: 'incomplete', exit: 150, argv: conform(), edits: [BROKEN] },

  {
    label: 'UNCHANGED',
    outcome: 'exhaustive',
    exit: 0,
    argv: review(),
    edits: [HARMLESS],
    facts: ['Bounds'],
  },
  {
    label: 'UNCHANGED',
    outcome: 'tested',
    exit: 0,
    argv: review(),
    edits: [['notes.md', 'A', 'The']],
  },
  {
    label: 'NEW',
    outcome: 'exhaustive',
    exit: 0,
    argv: review(),
    edits: [
      SECOND,
      ['binding.js', '\n});', "\n});\nexport const pool = make('Pool'), second = make('second');"],
    ],
  },
  {
    label: 'CHANGED',
    outcome: 'tested',
    exit: 0,
    argv: review(),
    edits: BOTH_KEEP_ONE,
    facts: ['Changed'],
  },
  {
    label: 'CHANGED',
    outcome: 'failed',
    exit: 20,
    argv: review('--exit-code'),
    edits: BOTH_KEEP_ONE,
  },
  {
    label: 'TESTED',
    outcome: 'tested',
    exit: 0,
    argv: [...REVIEW, '--quick'],
    edits: [HARMLESS],
    facts: ['Not checked'],
  },
  {
    label: 'TESTED',
    outcome: 'tested',
    exit: 0,
    argv: review('--accept', 'unreached=pool.js@3f82d001'),
    edits: [UNREACHED],
    facts: ['Accepted'],
  },
  {
    label: 'REFUTED',
    outcome: 'failed',
    exit: 20,
    argv: review(),
    edits: [NO_GUARD],
    facts: ['Bounds'],
  },
  { label: 'VIOLATED', outcome: 'failed', exit: 12, argv: review(), edits: BOTH_OVERDRAW },
  {
    label: 'UNREACHED',
    outcome: 'incomplete',
    exit: 21,
    argv: review(),
    edits: [UNREACHED],
    facts: GAP,
  },
  {
    label: 'INCOMPLETE',
    outcome: 'incomplete',
    exit: 21,
    argv: review('--max-states', '2'),
    edits: [HARMLESS],
  },
  {
    label: 'ERROR',
    outcome: 'incomplete',
    exit: 1,
    argv: review('--model', 'none'),
    edits: [HARMLESS],
  },
];

/** A verdict as one format shows it. */
interface Shown {
  readonly label: string | undefined;
  readonly summary: string;
  readonly facts: Readonly<Record<string, string>>;
}

/** The formats wrap lines and separate items differently. */
function words(text: string): string {
  return text.replace(/[\s;]+/g, ' ').trim();
}

/** These lines depend on the command line and the clock. */
const OF_THE_RUN: readonly string[] = ['Repeat', 'Time', 'In full'];

function shown(
  label: string | undefined,
  summary: string,
  rows: readonly (readonly [label: string, text: string])[],
): Shown {
  const facts = rows.filter(([name]) => !OF_THE_RUN.includes(name));
  return {
    label,
    summary: words(summary),
    facts: Object.fromEntries(facts.map(([name, text]) => [name, words(text)])),
  };
}

function inTerminal(out: string): Shown {
  const [last = '', block = ''] = out.trimEnd().split('\n\n').reverse();
  const [, label, summary = ''] = /^(\w+) {2}(.*)$/.exec(last) ?? [];
  const rows = [...block.matchAll(/^(\S.*?) {2,}(.*(?:\n .*)*)/gm)].map(
    ([, name = '', text = '']) => [name, text] as const,
  );
  return shown(label, rows.find(([name]) => name === 'In full')?.[1] ?? summary, rows);
}

function inJson({ conclusion: { label, summary, facts } }: VerdictFields): Shown {
  return shown(
    label,
    summary,
    facts.map((one) => [one.label, one.items.join(' ')]),
  );
}

function withoutEntities(text: string): string {
  const characters: Readonly<Record<string, string>> = {
    lt: '<',
    gt: '>',
    quot: '"',
    '#39': "'",
    amp: '&',
  };
  return text.replace(/&(#?\w+);/g, (whole, name: string) => characters[name] ?? whole);
}

function inPage(html: string): Shown {
  const text = (markup: string = ''): string => withoutEntities(markup.replace(/<[^>]*>/g, ' '));
  const rows = [...html.matchAll(/<dt>(.*?)<\/dt>(.*)/g)];
  return shown(
    /<h1>.*?>(\w+)</.exec(html)?.[1],
    text(/<p class="summary">(.*)/.exec(html)?.[1]),
    rows.map(([, name, items]) => [text(name), text(items)]),
  );
}

function inMarkdown(markdown: string): Shown {
  const text = (escaped: string = ''): string => withoutEntities(escaped.replace(/\\(.)/g, '$1'));
  const [, label, summary] = /^### (?:lockstep \w+: )?(\w+)\s+(.*)/m.exec(markdown) ?? [];
  const items = [...markdown.matchAll(/^- \*\*(.*?):\*\* (.*)/gm)];
  const blocks = [...markdown.matchAll(/^\*\*([\w ]*):\*\*\n\n~~~text\n(.*?)\n~~~/gms)];
  return shown(label, text(summary), [
    ...items.map(([, name = '', item]) => [name, text(item)] as const),
    ...blocks.map(([, name = '', block = '']) => [name, block] as const),
  ]);
}

const TONES: Readonly<Record<Outcome, string>> = {
  exhaustive: 'good',
  tested: 'good',
  failed: 'bad',
  incomplete: 'open',
};

/** The formats for CI have no heading, so they must fail exactly if the command does. */
function expectReportersAgree(project: Dial, { label, outcome, exit }: Case): void {
  const junit = project.read('made/junit.xml');
  expect(junit).toContain(`name="claim" value="${label} `);
  expect(/<(failure|error) /.test(junit)).toBe(exit !== 0);
  expect(/<failure /.test(junit)).toBe(outcome === 'failed');
  expect(/^::error/m.test(project.read('made/github'))).toBe(exit !== 0);
  expect(
    /^ {10,12}("level": "error"|"executionSuccessful": false)/m.test(project.read('made/sarif')),
  ).toBe(exit !== 0);

  // The project has one model, so the failure is that model's.
  if (outcome === 'failed' && label !== 'CHANGED') {
    expect(project.read('made/summary.md')).not.toMatch(/Pool\/default \| passed/);
    expect(junit).not.toMatch(/<testcase name="Pool\/default"[^>]*\/>/);
  }
}

test.for(CASES.map((one) => [one.argv[0], one.label, one.outcome, one] as const))(
  '%s says %s (%s) in the terminal, the JSON, the Markdown and the page',
  async ([command, , , expected]) => {
    const { label, outcome, exit, argv, edits = [], facts = [] } = expected;
    const project = poolProject(...edits);
    project.write({ 'made/comment.md': '### UNCHANGED An earlier run.' });
    const { code, out, err } = await project.run([
      ...argv,
      ...['--report', 'made'],
      ...['junit=made/junit.xml', 'github=made/github', 'sarif=made/sarif'].flatMap((one) => [
        '--reporter',
        one,
      ]),
      ...(command === 'review' ? ['--markdown', 'made/comment.md'] : []),
    ]);
    const json = await project.run([...argv, '--json']);
    const document: VerdictFields = JSON.parse(json.out);
    expect([document.conclusion.label, document.outcome, code, json.code], out + err).toEqual([
      label,
      outcome,
      exit,
      exit,
    ]);

    // An error has only its message in the terminal.
    const terminal = label === 'ERROR' ? inJson(document) : inTerminal(out);
    if (label === 'ERROR')
      expect(words(err)).toContain(terminal.summary.replace(/^No result: |\.$/g, ''));
    expect(Object.keys(terminal.facts)).toEqual(expect.arrayContaining([...facts]));

    const page = project.read('made/index.html');
    expect(inPage(page)).toEqual(terminal);
    expect(page).toContain(`<span class="verdict ${TONES[outcome]}">`);
    expect(page.includes('>The check passes')).toBe(exit === 0);
    expect(inMarkdown(project.read('made/summary.md'))).toEqual(terminal);
    if (command === 'review') expect(inMarkdown(project.read('made/comment.md'))).toEqual(terminal);

    // The JSON has fields of its own for the lines to copy.
    const { 'To accept': toAccept = '', 'To check': _, ...others } = terminal.facts;
    expect(inJson(document)).toEqual({ ...terminal, facts: others });
    const open = document.gaps?.filter(({ accepted }) => !accepted) ?? [];
    expect(toAccept).toBe(
      words(
        open
          .map(({ where, line }) => `if that is intended, add this to ${where}: ${line}`)
          .join(' '),
      ),
    );
    expectReportersAgree(project, expected);
  },
);

/** The labels that begin those rows of a page's tables whose second cell matches. */
function labelsIn(page: string, secondCell: RegExp): readonly string[] {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  return [...text.matchAll(/^\| (`[A-Z`, ]+`) \| (.*?) \|/gm)]
    .filter(([, , cell = '']) => secondCell.test(cell))
    .flatMap(([, labels = '']) => labels.match(/[A-Z]+/g) ?? []);
}

test('the cases cover each verdict of conform and review that the manual lists', () => {
  const casesOf = (command: string): ReadonlySet<string> =>
    new Set(CASES.filter(({ argv }) => argv[0] === command).map(({ label }) => label));
  expect(casesOf('conform')).toEqual(new Set(labelsIn('results.md', /conform|most|all/)));
  expect(casesOf('review')).toEqual(
    new Set([...labelsIn('review.md', /\d/), ...labelsIn('results.md', /all/)]),
  );
});
