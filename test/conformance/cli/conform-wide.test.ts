/**
 * `lockstep conform` with property-based tests, and beyond the constraints of a binding that has
 * none.
 */
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { FILES } from '../runner/wide/mail.ts';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());
folder.write(FILES);

const MAIL = JSON.stringify(fileURLToPath(new URL('../runner/wide/mail.ts', import.meta.url)));
let files = 0;

/** Writes a binding file, and returns a function that checks it. */
function project(bugs: string, wide = 'undefined') {
  const file = `binding${++files}.ts`;
  folder.write({
    [file]: `import { mail, voters } from ${MAIL};
const typed = mail(${bugs}, ${wide});
export const binding = { ...typed, open: (use) => use(typed) };`,
  });
  return (...options: readonly string[]) =>
    folder.run(['conform', file, '--workers', '1', ...options]);
}

const WIDE =
  "{ models: [{ name: 'seven', config: 'Mail.cfg', constants: [voters(7)], far: { count: 2, depth: 100 } }] }";
const AT_MOST_THREE = '{ isMajority: (count, of) => 2 * count > Math.min(of, 5) }';
const FROM_ROUND_FOUR = '{ isMajority: (count, of, s) => 2 * count > of || s.round > 3 }';

test('a property-based test runs by default, and the trace of its difference can be replayed', async () => {
  const conform = project(AT_MOST_THREE, WIDE);
  const { code, out } = await conform('--json', '--trace-out', 'far.itf.json');
  const [small, wide] = JSON.parse(out).models;
  expect([code, small.verdict, wide.verdict, wide.divergence.path.length]).toEqual([
    20,
    'identical',
    'divergent',
    6,
  ]);
  expect(wide.divergence.replay).toContain(
    '--model mail/seven --mode replay --traces far.itf.json',
  );
  const replayed = await conform(
    '--model',
    'mail/seven',
    '--mode',
    'replay',
    '--traces',
    'far.itf.json',
  );
  expect([replayed.code, replayed.out]).toEqual([
    20,
    expect.stringContaining('The code takes Close here'),
  ]);
  expect((await project('{}', WIDE)('--model', 'seven', '--traces', 'far.itf.json')).code).toBe(0);
});

test('--mode wide runs only the property-based tests, and its seed is fixed unless one is given', async () => {
  const conform = project('{}', WIDE);
  const run = async (...options: readonly string[]) => {
    const { models } = JSON.parse((await conform('--mode', 'wide', '--json', ...options)).out);
    return models.map(({ name, complete, wide, actions }: Record<string, unknown>) => ({
      name,
      complete,
      wide,
      actions,
    }));
  };
  const first = await run();
  expect(first).toMatchObject([
    { name: 'mail/seven', complete: false, wide: { seed: 1, runs: 2, steps: 200 } },
  ]);
  expect(await run()).toEqual(first);
  expect((await run('--seed', '2'))[0].actions).not.toEqual(first[0].actions);
});

test('guards are counted only in the models that are searched', async () => {
  const coverage = async (wide?: string) =>
    JSON.parse((await project('{}', wide)('--coverage', '--json')).out).coverage;
  expect(await coverage(WIDE)).toEqual(await coverage());
  expect((await project('{}', WIDE)('--mode', 'wide', '--require-coverage')).code).toBe(1);
});

test('a binding without property-based tests fails for a difference beyond its constraints', async () => {
  const conform = project(FROM_ROUND_FOUR);
  const { code, out } = await conform();
  expect(code).toBe(20);
  expect(out).toMatch(/The path there, 15 steps.*note: this difference is beyond the constraints/s);
  expect(JSON.parse((await conform('--json')).out)).toMatchObject({
    verdict: 'divergent',
    models: [{ looksBeyond: true, divergence: { step: 'Close' } }],
  });
  expect((await conform('--mode', 'wide')).code).toBe(20);
});

test('correct code passes the runs beyond its constraints', async () => {
  const { code, out, err } = await project('{}')();
  expect([code, err]).toEqual([0, '']);
  expect(out).toMatch(/^Tested +short runs without the constraints$/m);
});
