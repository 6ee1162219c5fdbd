/** `lockstep --help`: the list of commands and their examples. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

let folder: Folder;
beforeAll(() => {
  folder = new Folder();
});
afterAll(() => folder.remove());

describe('lockstep --help', () => {
  it('--help shows an example for each command, using only options that exist', async () => {
    const { out, code } = await folder.run(['--help'], { columns: 100 });
    expect(code).toBe(0);
    const names = [...out.matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name]) => name);
    const examples = [...out.matchAll(/\$ lockstep (.*)/g)].map(([, line = '']) => line.split(' '));
    expect(examples.map(([name]) => name)).toEqual(names);
    expect(names.length).toBeGreaterThan(10);
    for (const [name = '', ...words] of examples) {
      const help = await folder.run([name, '--help']);
      expect(help.out).toMatch(new RegExp(`^Usage: lockstep ${name} `));
      expect(help.out).toMatch(/^Example/m);
      expect(help.out, 'an option has no group').not.toMatch(/^Other options:\n +--/m);
      for (const option of words.filter((word) => word.startsWith('--')))
        expect(help.out).toContain(` ${option} `);
    }
  });

  it('--help fits a terminal of 80 columns', async () => {
    const { out } = await folder.run(['--help'], { columns: 80 });
    expect(out.split('\n').filter((line) => line.length > 80)).toEqual([]);
  });

  it("the CLI helps with a command's usage: `help check` prints it, and `check` without a file suggests `check --help`", async () => {
    expect((await folder.run(['help', 'check'])).out).toMatch(/^Usage: lockstep check /);
    expect((await folder.run(['check'])).err).toMatch(
      /missing required argument 'spec'\n\(lockstep check --help /,
    );
  });
});
