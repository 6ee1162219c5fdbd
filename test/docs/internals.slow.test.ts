/** The explanations for maintainers quote code, figures and tests, which must stay real. */
import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { NATIVES } from '../../conformance/checker/compile/natives/natives.ts';
import { value } from '../../conformance/checker/compile/natives/support.ts';
import { StepRecorder } from '../../conformance/checker/compile/runtime/step-recorder.ts';
import { learnLayout } from '../../conformance/checker/explore/sampling.ts';
import { compileProgram } from '../../conformance/checker/index.ts';
import { checkModel, loadModel, type Model } from '../../conformance/checker/published.ts';

function read(path: string): string {
  return readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
}

/** The first group of each match. There must be at least one match. */
function captures(text: string, pattern: RegExp): readonly string[] {
  const found = [...text.matchAll(pattern)].map(([, group = '']) => group);
  expect(found, String(pattern)).not.toEqual([]);
  return found;
}

describe('the page on the internals of the checker', () => {
  const page = read('docs/design/checker.md');

  function counters(): Model {
    const [spec = '', config = ''] = captures(page, /<!-- file: \S+ -->\n```\w+\n(.*?)```/gs);
    return loadModel(
      { path: 'Counters.tla', text: spec },
      { path: 'Counters.cfg', text: config },
      () => undefined,
    );
  }

  it('quotes the generated code, apart from comments, spaces and the numbers in names', () => {
    const bare = (code: string): string => code.replace(/\/\/.*|\s|_\d+/g, '');
    const model = counters();
    const generated = bare(compileProgram(model, learnLayout(model)).text);

    for (const block of captures(page, /```js\n(.*?)```/gs))
      expect(generated).toContain(bare(block));
  });

  it('gives the numbers of states, steps and recordings', () => {
    const record = vi.spyOn(StepRecorder.prototype, 'record');
    onTestFinished(() => record.mockRestore());

    const { distinct, generated } = checkModel(counters());

    const prose = page.replaceAll(',', '').replaceAll('\n', ' ');
    expect(prose).toContain(`with ${distinct} states and ${generated - 1} steps`);
    expect(prose).toContain(`records ${record.mock.calls.length} evaluations`);
  });

  it('shows what the audit reports if the compiler gets addition wrong', () => {
    const right = NATIVES['Naturals!+'];
    const wrong: typeof right = (g, args, ctx) => g.gen(value(args, 0), ctx);
    Object.assign(NATIVES, { 'Naturals!+': wrong });
    onTestFinished(() => void Object.assign(NATIVES, { 'Naturals!+': right }));
    const [report] = captures(page, /```text\n(Lockstep's compiler.*?)\n```/gs);

    expect(checkModel(counters(), { audit: 'off' })).toMatchObject({ verdict: 'ok', distinct: 1 });
    expect(() => checkModel(counters())).toThrow(report);
  });
});

it('each mechanism of the architecture page names tests that exist', () => {
  for (const file of captures(read('docs/architecture.md'), /\| `(\S+\.ts)` \|/g)) {
    const [paragraph = ''] = captures(read(file).replaceAll('\n * ', ' '), / Tests: (.*)/g);
    const tests = captures(paragraph, /(test\/\S+\.ts)/g)
      .map(read)
      .join();

    for (const [, title] of paragraph.matchAll(/"(.*?)"/g))
      expect(tests, file).toContain(`describe('${title}'`);
  }
});
