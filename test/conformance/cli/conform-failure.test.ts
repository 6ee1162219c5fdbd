/** A failure has one name for its step, a short command, and one example for each action. */
import { describe, expect, it } from 'vitest';
import { doorProject, type Edit } from '../runner/report/door.ts';
import { NO_GUARD, shelfProject } from './shelf.ts';

const CONFORM = ['conform', 'binding.mjs'];

describe("the step's name", () => {
  it.each([
    ['a string', '{"atlas"}', '"atlas"'],
    ['a model value', '{atlas}', 'atlas'],
    ['a set', '{{"a", b}}', '{"a", b}'],
  ])('%s is written as in the specification', async (_, books, book) => {
    const folder = shelfProject(NO_GUARD, ['Shelf.cfg', '{"atlas", "my novel"}', books]);
    const { code, out } = await folder.run([...CONFORM, '--json']);
    const [{ divergence }] = JSON.parse(out).models;

    expect(code).toBe(20);
    expect(divergence.step).toBe(divergence.path[0]);
    expect(divergence.call.action).toBe('Lend');
    expect(divergence.call.parameters[0]).toHaveLength(book.length);
    expect(divergence.step).toBe(`Lend(${divergence.call.parameters[0]})`);
  });

  it('a race names its calls as the specification does', async () => {
    const folder = shelfProject(
      ['shelf.mjs', 'lend(book)', 'async lend(book)'],
      ['shelf.mjs', 'this.lent.set', 'await null; this.lent.set'],
    );
    const { out } = await folder.run(CONFORM);
    expect(out).toContain('Lend("atlas") and Lend("atlas") #2 in one tick');
    expect(out).not.toContain('(atlas)');
  });
});

describe('See it', () => {
  it("the command keeps the code's result, and a configuration of another name", async () => {
    const folder = shelfProject(['shelf.mjs', 'count += 1', 'count += 2']);
    folder.write({ 'Other.cfg': folder.read('Shelf.cfg') });
    const { out } = await folder.run([...CONFORM, '--config', 'Other.cfg']);
    expect(out).toMatch(
      /explore Shelf\.tla --config Other\.cfg .* --detail 'count: \w+ 1, code 2'/,
    );
  });
});

describe('a name that the binding was not given', () => {
  const notesOf = async (...edits: readonly Edit[]): Promise<readonly string[]> => {
    const { code, out } = await shelfProject(...edits).run(CONFORM);
    expect(code).toBe(20);
    return out.match(/^note: .*/gm) ?? [];
  };

  it.each<readonly [Edit, string]>([
    [
      ['binding.mjs', '{ b }) => shelf.takeBack(b)', '{ volume }) => shelf.takeBack(volume)'],
      'the handler of Return reads `volume`, but gets only {b: "atlas"}',
    ],
    [
      ['binding.mjs', '{ b }) => shelf.lend(b)', 'given) => shelf.lend(given.book.trim())'],
      'the handler of Lend reads `book`',
    ],
    [
      ['binding.mjs', '() => new Shelf()', '({ Books }) => Books.length && new Shelf()'],
      '`create` reads `Books`, but gets only {Book: ["atlas","my novel"]}',
    ],
  ])('the report points to the binding after the edit %j', async (edit, note) => {
    expect(await notesOf(edit)).toEqual([expect.stringContaining(note)]);
  });

  it('a bug of the code gets no note', async () => {
    expect(await notesOf(NO_GUARD)).toEqual([]);
  });
});

describe('a bug that several models find', () => {
  const BOTH = [...CONFORM, '--model', 'key,no_key'];
  const NEVER_CLOSES: Edit = ['binding.mjs', "Close: ['open', 'shut']", "Close: ['open', 'open']"];
  const told = (text: string): number => text.match(/<- the wrong step/g)?.length ?? 0;

  it('the terminal tells it once, and --verbose shows each example', async () => {
    const folder = doorProject(NEVER_CLOSES);
    const { code, out } = await folder.run(BOTH);
    expect([code, told(out)]).toEqual([20, 1]);
    expect(out).toContain('The same action differs in 1 more model');
    expect(out).toMatch(/Also failed +door\/no_key/);
    expect(told((await folder.run([...BOTH, '--verbose'])).out)).toBe(2);
  });

  it('the reports tell it once, but every model fails', async () => {
    const folder = doorProject(NEVER_CLOSES);
    const { out } = await folder.run([
      ...BOTH,
      '--json',
      '--report',
      'report',
      '--reporter',
      'junit=junit.xml',
    ]);
    expect(JSON.parse(out).models).toMatchObject([
      { verdict: 'divergent', divergence: { step: 'Close' } },
      { verdict: 'divergent', divergence: { step: 'Close' } },
    ]);
    expect(folder.read('report/summary.md').match(/the wrong step/g)).toHaveLength(1);
    expect(folder.read('junit.xml').match(/<failure/g)).toHaveLength(2);
  });

  it('bugs in two actions are both told', async () => {
    const folder = doorProject(NEVER_CLOSES, ['binding.mjs', "'locked']", "'open']"]);
    const { out } = await folder.run(BOTH);
    expect(out).toMatch(/Lock {2}<- the wrong step.*Close {2}<- the wrong step/s);
  });
});

it('if another program ignores a step, the report shows the action that it got', async () => {
  const folder = shelfProject();
  folder.write({
    'adapter.cjs': `const state = { variables: { lent: [], count: 0 } };
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { constants, next } = JSON.parse(line);
  console.log(JSON.stringify({ lockstep: 1, ...(constants ? {} : { state, next: next.map(() => state) }) }));
});`,
    'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
export const shelf = liveBinding({ spec: 'Shelf.tla', command: [process.execPath, 'adapter.cjs'] });`,
  });
  const { out } = await folder.run(CONFORM);
  expect(out).toContain('note: the program got the action {type: "Lend",b: "atlas"}');
});
