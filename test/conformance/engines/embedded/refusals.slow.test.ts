/** A false SYMMETRY and an EXCEPT outside the domain, with threads, checkpoints and commands. */
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { counters } from '../../checker/explore/symmetric-counters.ts';
import { Folder } from '../../cli/support.ts';
import { loaded } from './support.ts';

const RARE = '{x[n] : n \\in Node} = {31, 40, 52}';
const ASYMMETRIC = `Jump == ${RARE} /\\ x' = [x EXCEPT ![Last] = 0]\nNext == Count \\/ Jump`;
const OUTSIDE = `Jump == ${RARE} /\\ x' = [x EXCEPT ![0] = 0]\nNext == Count \\/ Jump`;

function projectOf(definitions: string, lines = ''): Folder {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  const [body, cfg] = counters(definitions, lines, 60);
  folder.write({ 'M.tla': `---- MODULE M ----\n${body}\n====\n`, 'M.cfg': cfg });
  return folder;
}

describe.each([
  ['a false SYMMETRY', ASYMMETRIC, 'SYMMETRY Sym does not hold for the action Jump', 151],
  ['an EXCEPT outside the domain', OUTSIDE, '\\* accept outside: Jump', 75],
])('%s', (_, definitions, text, exitCode) => {
  const search = () => loaded(...counters(definitions, '', 60));

  it('is refused by several threads', () => {
    expect(search().run({ workers: 3 }).error?.render()).toContain(text);
  });

  it('is refused after a checkpoint', () => {
    const checkpoint = join(projectOf(definitions).path, 'saved');
    const onProgress = (): void => {
      throw new Error('interrupted');
    };
    expect(() => search().run({ workers: 1, checkpoint, onProgress })).toThrow('interrupted');
    expect(search().run({ workers: 2, checkpoint, resume: true }).error?.render()).toContain(text);
  });

  it('fails check, and passes lockstep tlc', async () => {
    const folder = projectOf(definitions);
    const { code, out, err } = await folder.run(['check', 'M.tla']);
    expect(out + err).toContain(text);
    expect(code).toBe(exitCode);
    expect((await folder.run(['tlc', '-workers', '2', 'M'])).code).toBe(0);
  });
});

describe('an accepted EXCEPT outside the domain', () => {
  const LINES = 'INVARIANT Fine\n\\* accept outside: Jump\n';
  const definitions = `${OUTSIDE}\nFine == Sum >= 0`;

  it('passes in every thread', () => {
    expect(loaded(...counters(definitions, LINES, 60)).run({ workers: 3 }).verdict).toBe('ok');
  });

  it('is stated, also if an option replaces the section above its comment', async () => {
    const folder = projectOf(definitions, LINES);
    const { code, out } = await folder.run(['check', 'M.tla', '--invariant', 'Fine']);
    expect(out).toMatch(/EXCEPT\s+outside\s+the\s+domain\s+in\s+Jump/);
    expect(code).toBe(0);
  });

  it('fails again without the comment, despite the cache', async () => {
    const folder = projectOf(definitions, LINES);
    const command = ['check', 'M.tla', '--cache', 'cache'];
    expect((await folder.run(command)).code).toBe(0);
    folder.write({ 'M.cfg': counters(definitions, 'INVARIANT Fine\n', 60)[1] });
    expect((await folder.run(command)).code).toBe(75);
  });
});
