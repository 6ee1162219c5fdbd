/** The GitHub reporter: workflow commands and the job summary. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { github, githubSummary } from '../../../../conformance/runner/report/github.ts';
import { stoppedVerdict } from '../../../../conformance/runner/report/verdict.ts';
import { failed, open, passed, passWith, run } from './support.ts';

interface Command {
  readonly name: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly message: string;
}

/** Parses workflow commands as GitHub's runner does. */
function commands(text: string): readonly Command[] {
  expect(text.endsWith('\n')).toBe(true);
  return text
    .slice(0, -1)
    .split('\n')
    .map((line) => {
      const [, name = '', list = '', message = ''] =
        /^::([a-z]+)(?: (.*?))?::(.*)$/.exec(line) ?? [];
      expect(name, line).not.toBe('');
      const data = (s: string): string =>
        s.replaceAll('%0D', '\r').replaceAll('%0A', '\n').replaceAll('%25', '%');
      const pairs =
        list === ''
          ? []
          : list
              .split(',')
              .map(
                (pair) =>
                  [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)] as const,
              );
      const properties = Object.fromEntries(
        pairs.map(([key, value]) => [
          key,
          data(value.replaceAll('%3A', ':').replaceAll('%2C', ',')),
        ]),
      );
      return { name, properties, message: data(message) };
    });
}

describe('workflow commands', () => {
  it('a passing run prints one GitHub notice that states what was verified', () => {
    expect(github(run([passed('A', 'one')], { verdict: passWith('Checked: 100% of it.') }))).toBe(
      '::notice title=lockstep check::OK Checked: 100%25 of it.\n',
    );
  });

  it('a failure with several source locations prints a GitHub error at the first and notices at the others', () => {
    const places = [
      { file: 'src/a.ts', line: 3, role: 'code' },
      { file: 'M.tla', line: 7, column: 2, role: 'specification' },
    ];
    const found = commands(
      github(run([passed('A', 'one'), failed('B', 'two, three', { places })])),
    );
    const title = 'lockstep check: safety: B: two, three';
    expect(found).toEqual([
      {
        name: 'error',
        properties: { file: 'src/a.ts', line: '3', title },
        message:
          'Invariant Small is violated\n   1  initial state\n   2  Up(2)\nRepeat: lockstep check M.tla',
      },
      {
        name: 'notice',
        properties: { file: 'M.tla', line: '7', col: '2', title },
        message: 'The specification of this: Invariant Small is violated',
      },
    ]);
  });

  it('two checks of one model that are inconclusive for the same reason are merged into one GitHub annotation', () => {
    const found = commands(github(run([open('A', 'one'), open('A', 'two'), open('B', 'one')])));
    expect(found.map((c) => c.properties.title)).toEqual([
      'lockstep check: incomplete: A: one, two',
      'lockstep check: incomplete: B: one',
    ]);
  });

  it("annotations fit the runner's limits, keep the command, and count the ones that are left out", () => {
    const findings = Array.from({ length: 12 }, (_, i) =>
      failed(`M${i}`, 'one', { message: 'x'.repeat(5000) }),
    );
    const messages = commands(github(run(findings))).map(({ message }) => message);
    expect(messages).toHaveLength(10);
    expect(messages[0]).toHaveLength(4096);
    expect(messages[0]).toMatch(/x\.{3}\nRepeat: lockstep check M\.tla$/);
    expect(messages[9]).toContain('3 errors');
  });

  it('special characters are escaped, so each annotation is one line and decodes unchanged', () => {
    const text = fc.string({
      unit: fc.constantFrom('%', '\r', '\n', ':', ',', '::', '%0A', '%3A', '::error::', 'a', ' '),
    });
    fc.assert(
      fc.property(text, text, text, (name, message, file) => {
        const [found, ...others] = commands(
          github(run([failed('S', name, { message, trace: [], places: [{ file, line: 1 }] })])),
        );
        expect(others).toEqual([]);
        expect(found).toEqual({
          name: 'error',
          properties: { file, line: '1', title: `lockstep check: safety: S: ${name}` },
          message: `${message}\nRepeat: lockstep check M.tla`,
        });
      }),
    );
  });
});

describe('the summary', () => {
  it("the summary's heading is the label of the verdict, even if each listed check has passed", () => {
    const verdict = stoppedVerdict('interrupted');
    expect(githubSummary(run([passed('A', 'one')]))).toMatch(/^### lockstep check: OK\n/);
    expect(githubSummary(run([passed('A', 'one')], { verdict }))).toMatch(
      /^### lockstep check: INCOMPLETE\n/,
    );
  });

  it('the summary escapes Markdown and HTML in check names and details', () => {
    const text = githubSummary(
      run([failed('A', 'a|b\n<b>`*', { details: 'x = <<1>>\n\n</pre>' })]),
    );
    expect(text).toContain(
      '| A | a\\|b &lt;b&gt;\\`\\* | safety: Invariant Small is violated | 0.00 |',
    );
    expect(text).toContain('x = &lt;&lt;1&gt;&gt;\n\n&lt;/pre&gt;</pre>\n</details>');
  });
});
