/** Every output format escapes users' text. */

import { execFileSync } from 'node:child_process';
import fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { mutationReport, mutationText } from '../../../../conformance/cli/print/mutation.ts';
import { colorsFor } from '../../../../conformance/runner/report/colors.ts';
import type { Run } from '../../../../conformance/runner/report/finding.ts';
import { github } from '../../../../conformance/runner/report/github.ts';
import { junit } from '../../../../conformance/runner/report/junit.ts';
import { page, summary } from '../../../../conformance/runner/report/page.ts';
import { sarif } from '../../../../conformance/runner/report/sarif.ts';
import { shellLine } from '../../../../conformance/support/command-line.ts';
import { terminalText } from '../../../../conformance/support/text/escape.ts';
import { Folder, spec } from '../../cli/support.ts';
import { failed, passWith, run } from './support.ts';
import { elements, readXml } from './xml.ts';

const ATTACKS = [
  ...[
    '\n::evil::x\n',
    '\n \t::evil::x',
    '\r::evil::x',
    ' ::evil::x ',
    '##[evil]',
    '%0A::evil::',
    '\u001b[2J',
    '\u001b]0;t\u0007',
    '\u009b2J',
  ],
  ...[
    '\u202e',
    '\u2028',
    '\n\n# evil\n',
    '\n~~~\n# evil\n',
    '\n ~~~~\n<evil>',
    '\n```\n<evil>',
    '`<evil>`',
    '</pre><evil>',
    ']]><evil>',
  ],
  ...['" evil="', "' evil='", '[a](evil)', '|', '\\', '&'],
];
const hostile = fc
  .array(fc.constantFrom(...ATTACKS), { minLength: 1, maxLength: 4 })
  .map((parts) => parts.join(''));
/** Commands are too slow for many runs, so one run gets all hostile strings in random order. */
const everything = fc
  .shuffledSubarray(ATTACKS, { minLength: ATTACKS.length })
  .map((parts) => parts.join(''));

function expectNoControls(text: string): void {
  expect(text).not.toMatch(/[^\P{Cc}\t\n]|[\u2028\u202e]/u);
}

function expectQuietLog(text: string): void {
  expectNoControls(text);
  expect(text).not.toMatch(/^\s*::|##\[/m);
}

/** The lines that are not in a fenced block, by the rules of CommonMark. */
function outsideFences(markdown: string): string {
  let fence: string | undefined;
  const lines = markdown.split('\n').filter((line) => {
    const [, found, rest] = /^ {0,3}(~{3,}|`{3,})(.*)$/.exec(line) ?? [];
    const wasOutside = fence === undefined;
    if (fence === undefined) fence = found;
    else if (found?.startsWith(fence) === true && rest?.trim() === '') fence = undefined;
    return wasOutside;
  });
  expect(fence).toBeUndefined();
  return lines.join('\n');
}

function expectQuietMarkdown(markdown: string): void {
  expectNoControls(markdown);
  // Markdown is not read in these elements, as long as the second has no empty line.
  const withoutHtml = markdown.replace(/^<pre>[^<]*<\/pre>$|<summary>[^<\n]*<\/summary>$/gm, '');
  const active = outsideFences(withoutHtml).replace(/\\.|(`+)(?!`).*?(?<!`)\1(?!`)/g, '_');
  expect(active).not.toMatch(/<evil|^\s*# evil|\]\(evil/m);
  for (const table of active.match(/(?:^\|.*\n)+/gm) ?? [])
    expect(
      new Set(table.split('\n', table.split('\n').length - 1).map((row) => row.split('|').length))
        .size,
    ).toBe(1);
}

/** The check for each format, by output file name. */
const FORMATS: Readonly<Record<string, (text: string) => void>> = {
  github(text) {
    expectNoControls(text);
    expect(text).not.toContain('##[');
    for (const line of text.trimEnd().split('\n'))
      expect(line).toMatch(/^::(error|warning|notice) (?:,?(?:file|line|col|title)=[^:,]*)+::/);
  },
  junit(text) {
    expectQuietLog(text);
    const root = readXml(text);
    expect(elements(root, 'evil')).toEqual([]);
    for (const { attributes } of elements(root, 'testcase'))
      expect(attributes).not.toHaveProperty('evil');
  },
  sarif(text) {
    expectQuietLog(text);
    JSON.parse(text, (key, value) => {
      if (key === 'text') expect(value).not.toMatch(/(?<!\\)\]\(evil/);
      return value;
    });
  },
  'report/index.html'(text) {
    expectNoControls(text);
    expect(text).not.toMatch(/<evil|["'] evil=/);
  },
  'report/summary.md': expectQuietMarkdown,
};

function expectQuietDocuments(found: Run): void {
  const documents = {
    github,
    junit,
    sarif,
    'report/index.html': page,
    'report/summary.md': summary,
  };
  for (const [name, write] of Object.entries(documents)) FORMATS[name]?.(write(found));
}

describe('report formats', () => {
  it("every report format escapes markup and control characters in a check's result", () => {
    fc.assert(
      fc.property(
        hostile,
        hostile,
        fc.constantFrom('', 'https://example.org/'),
        (a, b, address) => {
          const places = [{ file: a, line: 1 }, { file: b }];
          const problem = {
            message: a,
            details: b,
            places,
            trace: [{ label: b, place: undefined }],
            explorer: address + a,
          };
          expectQuietDocuments(
            run([failed(a, b, problem)], {
              verdict: passWith(b, [{ label: 'Model', items: [a, b] }]),
              command: a,
            }),
          );
        },
      ),
    );
  });

  it("every report format escapes markup and control characters in a mutant's description", () => {
    fc.assert(
      fc.property(hostile, (text) => {
        const mutant = {
          id: text,
          title: text,
          message: text,
          control: false,
          verdict: 'survived',
          seconds: 0,
          models: [],
          states: 0,
          by: text,
          depth: 1,
          violation: undefined,
        } as const;
        const places = [[mutant.id, { file: text }]] as const;
        const found = {
          reports: [mutant],
          places,
          generated: [],
          noProgram: 0,
          seconds: 0,
          command: text,
        } as const;
        const report = mutationReport(found);
        expectQuietDocuments(run([], report));
        expectQuietLog(
          terminalText(
            mutationText(found, { colors: colorsFor(false), columns: Infinity, reading: 40 }),
          ),
        );
      }),
      { numRuns: 30 },
    );
  });
});

it('JSON output still parses to the same value after terminal control characters are escaped', () => {
  fc.assert(
    fc.property(hostile, (text) => JSON.parse(terminalText(JSON.stringify(text))) === text),
  );
});

it('a command that Lockstep prints is quoted so that bash passes on arguments with special characters unchanged', () => {
  const words = [...ATTACKS, "it's é\n"];
  const line = shellLine(words);
  expect(terminalText(line)).toBe(line);
  const echoed = execFileSync('bash', ['-c', `lockstep() { printf '%s\\0' "$@"; }; ${line}`], {
    encoding: 'utf8',
  });
  expect(echoed.split('\0').slice(0, -1)).toEqual(words);
});

describe('the commands', () => {
  const root = new Folder();
  afterAll(() => root.remove());
  let count = 0;
  const literal = (text: string): string =>
    `"${text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t')}"`;
  const REPORTS = [
    '--report',
    'report',
    ...['github', 'junit', 'sarif'].flatMap((name) => ['--reporter', `${name}=${name}`]),
  ];

  /** Gives each attempt a new folder, because modules are loaded once. */
  const property = (attempt: (text: string, folder: Folder) => Promise<void>): Promise<void> =>
    fc.assert(
      fc.asyncProperty(everything, (text) => attempt(text, new Folder(`${root.path}/${count++}`))),
      { numRuns: 1, endOnFailure: true },
    );

  async function expectQuiet(
    folder: Folder,
    argv: readonly string[],
    code: number,
  ): Promise<string> {
    const ran = await folder.run([...argv, ...REPORTS], { isRead: true, columns: 40 });
    expect(ran.code, ran.err).toBe(code);
    expect(ran.out + ran.err).toContain('evil');
    for (const text of [ran.out, ran.err, ran.setOutputOnAbort?.stdout ?? '']) expectQuietLog(text);
    for (const [name, check] of Object.entries(FORMATS)) check(folder.read(name));
    return ran.out;
  }

  const keyed = (text: string, next: string, more = ''): Readonly<Record<string, string>> =>
    spec(
      'M',
      `K == ${literal(text)}\nInit == x = [k \\in {K, "${'long'.repeat(30)}"} |-> 0]\nNext == ${next}\nInv == x[K] = 0\nShown == K :> K`,
      `INIT Init\nNEXT Next\n${more}`,
    );
  const SET = "x' = [x EXCEPT ![K] = 1]";

  it("`lockstep check` escapes terminal control characters when it prints a specification's strings or file name", () =>
    property(async (text, folder) => {
      folder.write(keyed(text, `PrintT(K) /\\ ${SET}`, 'INVARIANT Inv'));
      expect(await expectQuiet(folder, ['check', 'M.tla'], 12)).toContain(
        `* x[${terminalText(literal(text))}] =`,
      );
      await expectQuiet(folder, ['check', `${text.slice(0, 100)}evil.tla`], 1);
      folder.write(keyed(text, 'Assert(FALSE, K)'));
      await expectQuiet(folder, ['check', 'M.tla'], 75);
      folder.write(keyed(text, SET, 'INVARIANT Inv\nALIAS Shown'));
      await expectQuiet(folder, ['check', 'M.tla'], 12);
    }));

  it('`lockstep validate` escapes terminal control characters when it prints names from a log', () =>
    property(async (text, folder) => {
      const lines = [
        { trace: 1, protocol: text, process: text, groups: [{}] },
        { action: text, seen: { x: 0 } },
        { action: text, seen: { [text]: text } },
      ];
      folder.write(
        spec(
          'T',
          'CONSTANT Header\nInit == x = 0\nNext == UNCHANGED x\nTraceStep(i, l) == Next\nTraceSeen(i) == [x |-> x]',
        ),
      );
      folder.write({ 'a.ndjson': lines.map((line) => `${JSON.stringify(line)}\n`).join('') });
      await expectQuiet(folder, ['validate', 'a.ndjson', '--spec', 'T.tla'], 20);
    }));

  const binding = (
    text: string,
  ): string => `import { anyBinding } from '${new URL('../../../../conformance/index.ts', import.meta.url).href}';
import { step } from './code.mjs';
const keys = [${JSON.stringify(text)}, '${'long'.repeat(30)}'];
export const m = anyBinding({
  protocol: 'm', spec: 'M.tla', models: [{ name: 'm', config: 'M.cfg', size: 'default' }],
  code: () => ({ init: () => [{ n: 0 }], actions: () => [{ type: keys[0] }], next: (s, a) => step(a.type) }),
  refinement: (t) => ({
    variables: { x: (s) => t.record({ [keys[0]]: t.int(s.n), [keys[1]]: t.int(0) }) },
    actions: { [keys[0]]: () => [{ name: 'Next', parameters: [] }] },
  }),
  source: () => ({ file: 'code.mjs', name: 'step' }),
});`;

  it.each(['return { n: 2 }', 'throw new Error(text)'])(
    '`lockstep conform` and `lockstep review` escape terminal control characters in their reports (buggy code: `%s`)',
    (wrong) =>
      property(async (text, folder) => {
        const code = (body: string): string => `export function step(text) { ${body}; }\n`;
        const packaged = binding(text).replace(/'file:[^']*'/, "'lockstep-consensus/conformance'");
        folder.write({
          ...keyed(text, SET),
          'binding.mjs': packaged,
          'code.mjs': code('return { n: 1 }'),
        });
        for (const args of [
          'init',
          'add --all',
          '-c user.name=A -c user.email=a@example.org commit --message Begin',
        ])
          execFileSync('git', args.split(' '), { cwd: folder.path, stdio: 'ignore' });
        folder.write({ 'code.mjs': code(wrong) });
        await expectQuiet(
          folder,
          ['review', 'HEAD', '--workers', '1', '--mutant-seconds', '0', '--markdown', 'review.md'],
          20,
        );
        expectQuietMarkdown(folder.read('review.md'));
        folder.write({ 'binding.mjs': binding(text) });
        await expectQuiet(folder, ['conform', './binding.mjs', '--workers', '1'], 20);
      }),
  );
});
