/** `lockstep pcal`: the files that it writes, its messages, and its errors. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write({ 'Count.tla': count('while x < 3 do x := x + 1; end while;') });
});
afterEach(() => folder.remove());

function count(body: string): string {
  return `---- MODULE Count ----\nEXTENDS Naturals\n(* --algorithm Count\nvariable x = 0;\nbegin\n  ${body}\nend algorithm *)\n====\n`;
}

describe('lockstep pcal', () => {
  it('pcal writes a translation and a configuration that pass lockstep check', async () => {
    const before = folder.read('Count.tla');
    const { code, out, err } = await folder.run(['pcal', 'Count']);
    expect([code, err]).toEqual([0, '']);
    expect(out).toBe(
      'Count.tla: translated; Count.cfg was written\n  label Lbl_1 was added at line 6, column 3\n',
    );
    expect(folder.list()).toEqual(['Count.cfg', 'Count.old', 'Count.tla']);
    expect(folder.read('Count.old')).toBe(before);
    const checked = await folder.run(['check', 'Count.tla']);
    expect([checked.code, checked.err]).toEqual([0, '']);
    expect(checked.out).toContain('all 5 reachable states');
  });

  it('pcal does not rewrite an up-to-date translation', async () => {
    await folder.run(['pcal', 'Count.tla', '--noold']);
    const { out } = await folder.run(['pcal', 'Count.tla']);
    expect(out).toMatch(/^Count.tla: the translation is up to date\n/);
    expect(folder.list()).toEqual(['Count.cfg', 'Count.tla']);
    expect((await folder.run(['pcal', 'Count.tla', '--check'])).code).toBe(0);
  });

  it('pcal --check detects a stale translation without changing the file', async () => {
    await folder.run(['pcal', 'Count.tla']);
    const newer = folder.read('Count.tla').replace('x := x + 1', 'x := x + 2');
    folder.write({ 'Count.tla': newer });
    const { code, out } = await folder.run(['pcal', '--check', 'Count.tla']);
    expect([code, folder.read('Count.tla')]).toEqual([20, newer]);
    expect(out).toContain('Count.tla: the translation does not match the algorithm\n');
  });

  it("pcal accepts both the Java translator's single-dash options and their double-dash forms", async () => {
    await folder.run(['pcal', '-labelRoot', 'step', '-termination', '-nocfg', 'Count.tla']);
    const one = folder.read('Count.tla');
    expect(one).toContain('\nstep1 == ');
    expect(one).toContain('/\\ WF_vars(Next)\n');
    expect(folder.list()).not.toContain('Count.cfg');
    const { code, out } = await folder.run([
      'pcal',
      '--label-root',
      'step',
      '--termination',
      '--nocfg',
      '--json',
      'Count.tla',
    ]);
    expect([code, folder.read('Count.tla')]).toEqual([0, one]);
    const labels = [{ label: 'step1', line: 6, col: 3 }];
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'ok',
      files: [{ file: 'Count.tla', changed: false, labels, renamed: [] }],
    });
  });

  it('pcal writes nothing if one of the input files has a syntax error', async () => {
    folder.write({ 'Bad.tla': count('x = 1;').replace('MODULE Count', 'MODULE Bad') });
    const before = folder.list();
    const { code, err } = await folder.run(['pcal', 'Count.tla', 'Bad.tla']);
    expect(code).toBe(1);
    expect(err).toBe('Bad.tla:6:8: Expected ":=" but found ";"\n6 |   x = 1;\n           ^\n');
    expect(folder.list()).toEqual(before);
    expect(folder.read('Count.tla')).not.toContain('TRANSLATION');
  });

  it('pcal rejects a missing file, a file that is not UTF-8, and unknown options', async () => {
    writeFileSync(join(folder.path, 'Latin.tla'), Buffer.from(count('skip; \\* \u00e9'), 'latin1'));
    expect((await folder.run(['pcal', 'Latin.tla'])).err).toContain('it is not UTF-8');
    expect(await folder.run(['pcal', 'None.tla'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('there is no such file'),
    });
    expect(await folder.run(['pcal', '-fast', 'Count.tla'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('no option -fast'),
    });
    expect(await folder.run(['pcal', '--fast', 'Count.tla'])).toMatchObject({
      code: 1,
      err: expect.stringContaining("'--fast'"),
    });
  });
});

describe('lockstep check', () => {
  it('check suggests lockstep pcal if the algorithm was never translated', async () => {
    const hint =
      'Count.tla has a PlusCal algorithm that was never translated: lockstep pcal Count.tla\n';
    expect(await folder.run(['check', 'Count.tla'])).toMatchObject({
      code: 1,
      err: expect.stringContaining(hint),
    });
    folder.write({ 'Count.cfg': 'SPECIFICATION Spec\n' });
    const { code, err } = await folder.run(['check', 'Count.tla']);
    expect(code).toBe(151);
    expect(err).toContain(hint);
  });
});

describe('an algorithm with a misleading translation', () => {
  it('`pcal` warns that an operator from the `define` block reads the old value of x after `x := 1` in the same step', async () => {
    folder.write({
      'Count.tla': count('x := 1; await Now = 0;').replace(
        'begin',
        'define Now == x end define; begin',
      ),
    });
    folder.write({
      'Root.tla': '---- MODULE Root ----\nVARIABLES pc, x\nINSTANCE Count\n====\n',
      'Root.cfg': 'SPECIFICATION Spec\n',
    });
    const warning = 'Count.tla:6:17: Now reads the old value of x';
    const { code, out, err } = await folder.run(['pcal', 'Count.tla', '--json']);
    expect([code, err]).toEqual([0, expect.stringContaining(`Warning: ${warning}`)]);
    expect(JSON.parse(out).files[0].warnings).toEqual([
      { line: 6, col: 17, message: expect.stringContaining('Now reads') },
    ]);
    const checked = await folder.run(['check', 'Root.tla', '--json']);
    expect([checked.code, checked.err]).toEqual([
      21,
      expect.stringContaining(`Warning: ${warning}`),
    ]);
    expect(JSON.parse(checked.out).gaps).toMatchObject([{ kind: 'mistranslated', name: 'Count' }]);
    expect(JSON.parse(checked.out).warnings).toEqual([expect.stringContaining(warning)]);
    expect((await folder.run(['tlc', 'Count.tla'])).out).toContain(`Warning: ${warning}`);
  });

  it('a misplaced `self` is reported at its line in the algorithm, not in the translation', async () => {
    folder.write({ 'Count.tla': count('x := self;') });
    await folder.run(['pcal', 'Count.tla']);
    const { code, out, err } = await folder.run(['check', 'Count.tla', '--json']);
    expect([code, err]).toEqual([
      150,
      expect.stringMatching(/^Count.tla:6:8: self has no meaning/),
    ]);
    expect(out).toContain('self has no meaning');
  });
});
