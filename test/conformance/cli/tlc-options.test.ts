/** `lockstep check` rejects TLC's options, and suggests an equivalent command. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeAll(() => {
  folder = new Folder();
  folder.write({
    ...spec(
      'M',
      "Init == x = 0\nNext == x < 2 /\\ x' = x + 1\nFew == x < 9\nSome == x >= 0",
      'INIT Init\nNEXT Next\nINVARIANT Some\n',
    ),
    'sub/Other.cfg': 'INIT Init\nNEXT Next\n',
  });
  folder.write({
    'sub/N.tla': "---- MODULE N ----\nVARIABLE x\nInit == x = 0\nNext == x' = x\n====\n",
  });
});
afterAll(() => folder.remove());

/** The arguments of the command that the error message suggests. */
function commandIn(err: string): readonly string[] {
  const [, command = ''] = /The full command:\n {2}lockstep (.*)\n$/.exec(err) ?? [];
  return command.split(' ');
}

// The values follow TLC's usage text.
const options: readonly (readonly string[])[] = [
  ['-aril', '1'],
  ['-checkpoint', '0'],
  ['-cleanup'],
  ['-config', 'M.cfg'],
  ['-continue'],
  ['-coverage', '1'],
  ['-deadlock'],
  ['-debug'],
  ['-debugger'],
  ['-debugger', 'nosuspend'],
  ['-depth', '20'],
  ['-dfid', '4'],
  ['-difftrace'],
  ['-dump', 'states'],
  ['-dump', 'dot,colorize', 'states'],
  ['-dumpTrace', 'json', 'trace.json'],
  ['-fp', '3'],
  ['-fpbits', '1'],
  ['-fpmem', '.5'],
  ['-generateSpecTE'],
  ['-generateSpecTE', 'nomonolith'],
  ['-gzip'],
  ['-help'],
  ['-inv', 'Few'],
  ['-inv', 'x < 3'],
  ['-invlevel', '3'],
  ['-lncheck', 'final'],
  ['-loadTrace', 'json', 'trace.json'],
  ['-maxSetSize', '100'],
  ['-messagesAsErrors', '1'],
  ['-metadir', 'states'],
  ['-modelcheck'],
  ['-noGenerateSpecTE'],
  ['-nowarning'],
  ['-postCondition', 'M!Init'],
  ['-recover', 'states/1'],
  ['-seed', '7'],
  ['-simulate'],
  ['-simulate', 'num=5'],
  ['-suppressMessages', '1'],
  ['-teSpecOutDir', 'traces'],
  ['-terse'],
  ['-tool'],
  ['-userFile', 'out'],
  ['-view'],
  ['-workers', 'auto'],
];

describe('an option of TLC', () => {
  it.each(options)(
    'given a TLC-style option (%s %s %s), check fails and suggests an equivalent command that works',
    async (...typed) => {
      const given = typed.filter((word) => word !== undefined);
      const ran = await folder.run(['check', ...given, 'M.tla']);
      expect([ran.code, ran.out]).toEqual([1, '']);
      expect(ran.err).toContain(`  ${given.join(' ')}  is `);
      const right = commandIn(ran.err);
      expect(right).toContain('M.tla');
      // The model deadlocks, unless the option turns off that check.
      const again = await folder.run(right);
      expect([0, 11], again.err).toContain(again.code);
    },
  );

  it("given TLC's option -deadlock, check suggests --no-deadlock", async () => {
    const ran = await folder.run(['check', 'M.tla', '-deadlock']);
    expect(commandIn(ran.err)).toEqual(['check', 'M.tla', '--no-deadlock']);
    expect((await folder.run(commandIn(ran.err))).code).toBe(0);
  });

  it("check suggests an equivalent for TLC's option -depth only if -simulate is given too", async () => {
    expect(
      commandIn((await folder.run(['check', 'M.tla', '-depth', '5', '-simulate', 'num=3'])).err),
    ).toEqual('check M.tla --depth 5 --runs 3'.split(' '));
    expect(commandIn((await folder.run(['check', 'M.tla', '-depth', '5'])).err)).toEqual([
      'check',
      'M.tla',
    ]);
  });

  it("when `check` suggests --config in place of TLC's -config, it prefixes the file name with the specification's folder", async () => {
    const ran = await folder.run(['check', 'sub/N', '-config', 'Other']);
    expect(commandIn(ran.err)).toEqual('check sub/N --config sub/Other'.split(' '));
    expect((await folder.run(commandIn(ran.err))).code).toBe(0);
  });

  it('check suggests two dashes for a Lockstep option typed with one, and keeps the other arguments', async () => {
    const ran = await folder.run(['check', 'M.tla', '-max-states', '5', '--quiet', '-no-deadlock']);
    expect(commandIn(ran.err)).toEqual(
      'check M.tla --max-states 5 --quiet --no-deadlock'.split(' '),
    );
  });

  it('with --json, a TLC option gives a usage error in JSON', async () => {
    const ran = await folder.run(['check', 'M.tla', '-workers', '2', '--json']);
    expect(JSON.parse(ran.out)).toMatchObject({ verdict: 'error', error: { class: 'usage' } });
  });
});
