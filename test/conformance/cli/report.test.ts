/**
 * `--report` writes an HTML page and a Markdown summary. Both are accurate from the start of the
 * run, and escape users' text.
 */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { MutantReport } from '../../../conformance/mutation/verdict.ts';
import {
  type Exhibits,
  NO_EXHIBITS,
  type Run,
} from '../../../conformance/runner/report/finding.ts';
import { page, summary } from '../../../conformance/runner/report/page.ts';
import { passWith } from '../runner/report/support.ts';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const COUNTER = spec(
  'Up',
  "Init == x = 0\nUp == x < 3 /\\ x < 9 /\\ x' = x + 1\nDown == x > 5 /\\ x' = 0\nNext == Up \\/ Down\nSmall == x < 9",
  'INIT Init\nNEXT Next\nINVARIANT Small\nCHECK_DEADLOCK FALSE\n',
);

/** The text of a page, without its markup. */
function shown(html: string): string {
  return html
    .replace(/<style>.*<\/style>/s, '')
    .replace(/<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ');
}

test('the HTML report of check shows what was checked, the coverage gaps and the number of states per depth', async () => {
  folder.write(COUNTER);
  const { code, out } = await folder.run([
    'check',
    'Up.tla',
    '--report',
    'made/for/it',
    '--accept',
    'untaken=Down',
  ]);
  expect(code).toBe(0);
  // --report collects coverage without printing it.
  expect(out).not.toContain('seen both true and false');
  const html = folder.read('made/for/it/index.html');
  const text = shown(html);
  expect(text).toMatch(/lockstep check: OK Checked every .* all 4 reachable states/);
  expect(text).toContain('4 levels; most states at depth 1: 1');
  expect(text).toMatch(/x &lt; 9 Up\.tla:\d+:\d+ 3 0 never false/);
  expect(text).toMatch(/Down 0 never taken/);
  const markdown = folder.read('made/for/it/summary.md');
  expect(markdown).toContain('### lockstep check: OK');
  expect(markdown).toContain('- Down was never taken');
});

test('the HTML report is self-contained, with no scripts or external URLs', async () => {
  folder.write(COUNTER);
  await folder.run(['check', 'Up.tla', '--report', 'r']);
  const html = folder.read('r/index.html');
  expect(html).not.toMatch(/<script|<link|<img|https?:|@import|\son\w+=/i);
  expect(html.startsWith('<!doctype html>\n<html lang="en">')).toBe(true);
});

test('the report of a violation shows its trace', async () => {
  folder.write(
    spec(
      'Two',
      'Init == x = [p \\in {"a", "b"} |-> 0]\nStep(p) == x\' = [x EXCEPT ![p] = 1]\nNext == \\E p \\in {"a", "b"} : Step(p)\nNever == x["a"] + x["b"] < 2',
      'INIT Init\nNEXT Next\nINVARIANT Never\n',
    ),
  );
  expect((await folder.run(['check', 'Two.tla', '--report', 'r'])).code).toBe(12);
  const html = folder.read('r/index.html');
  expect(html).toContain('lockstep check: <span class="verdict bad">VIOLATED</span>');
  expect(html.match(/<circle class="last"/g)).toHaveLength(1);
  expect(shown(html)).toMatch(/1 Step\(.*2 Step\(/);
});

test('while `conform` is still running, its HTML report marks the run as unfinished', async () => {
  folder.write({
    ...COUNTER,
    'binding.mjs': `import { readFileSync, writeFileSync } from 'node:fs';
const here = (name) => new URL(name, import.meta.url);
for (const name of ['index.html', 'summary.md']) writeFileSync(here('during-' + name), readFileSync(here('r/' + name)));
const binding = {
  protocol: '<img src=x onerror=alert(1)>', spec: 'Up.tla', models: [{ name: 'default', config: 'Up.cfg', size: 'default' }],
  code: () => ({ init: () => [{ x: 0 }], actions: () => [{ type: 'Up' }, { type: 'Down' }],
    next: (s, a) => (a.type === 'Up' && s.x < 2 ? { x: s.x + 1 } : undefined) }),
  refinement: (t) => ({ variables: { x: (s) => t.int(s.x) },
    actions: { Up: () => [{ name: 'Up', parameters: [] }], Down: () => [{ name: 'Down', parameters: [] }] } }),
  source: (name) => ({ file: 'binding.mjs', name }),
};
export const up = { ...binding, open: (use) => use(binding) };
`,
  });
  const { code } = await folder.run([
    'conform',
    './binding.mjs',
    '--report',
    'r',
    '--trace-out',
    't.itf.json',
  ]);
  expect(code).toBe(20);
  expect(shown(folder.read('during-index.html'))).toMatch(
    /lockstep conform: INCOMPLETE Inconclusive: the run did not end\./,
  );
  expect(folder.read('during-summary.md')).toContain('### lockstep conform: INCOMPLETE');
  const html = folder.read('r/index.html');
  expect(shown(html)).toContain('The specification takes Up, but the code does not');
  // The protocol's name must be escaped everywhere.
  expect(html).toContain('&lt;img src=x onerror=alert(1)&gt;/default');
  expect(html).not.toContain('<img');
  expect(folder.read('r/summary.md')).not.toContain('<img');
});

test('the report shows evaluation errors and missing files', async () => {
  folder.write(spec('Odd', 'Init == x = 0\nNext == x\' = "a" + 1'));
  expect((await folder.run(['check', 'Odd.tla', '--report', 'r'])).code).toBe(75);
  expect(shown(folder.read('r/index.html'))).toContain('lockstep check: ERROR');
  expect((await folder.run(['check', 'None.tla', '--report=r'])).code).toBe(1);
  expect(shown(folder.read('r/index.html'))).toContain('None.tla cannot be read');
});

test('a report folder that cannot be created is rejected before the check starts', async () => {
  folder.write({ ...COUNTER, r: 'a file' });
  const { code, err, out } = await folder.run(['check', 'Up.tla', '--report', 'r']);
  expect([code, out]).toEqual([1, '']);
  expect(err).toContain('The folder r cannot be made');
});

describe('the scoreboard', () => {
  const mutant = (id: string, verdict: MutantReport['verdict'], control = false): MutantReport => ({
    id,
    title: `bug & <b>${id}</b>`,
    control,
    verdict,
    by: undefined,
    depth: 3,
    models: ['small'],
    states: 10,
    violation: undefined,
    seconds: 1,
    message: undefined,
  });
  const run = (exhibits: Partial<Exhibits>): Run => ({
    findings: [{ suite: 'mutants', name: 'M1', seconds: 1, verdict: 'passed' }],
    verdict: passWith('Shown.'),
    command: 'lockstep mutate',
    title: 'lockstep mutate',
    version: '1',
    exitCode: 0,
    exhibits: () => ({ ...NO_EXHIBITS, ...exhibits }),
  });

  test('the mutation report does not count deliberately harmless mutants in its total number of bugs', () => {
    const mutants = [
      mutant('M1', 'killed'),
      mutant('M2', 'survived'),
      mutant('C1', 'equivalent', true),
    ];
    const html = page(run({ mutants }));
    expect(html).toContain('<p class="bad">1 of 2 bugs caught; 1 of 1 control (harmless changes)');
    expect(html).toContain('bug &amp; &lt;b&gt;M2&lt;/b&gt;');
    expect(summary(run({ mutants }))).toContain('1 of 2 bugs caught');
  });
});
