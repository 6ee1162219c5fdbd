/**
 * `lockstep check` with configuration options on the command line, with and without a configuration
 * file.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { verdictLine } from '../../../conformance/runner/index.ts';
import { Folder } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write({ 'M.tla': module });
});
afterEach(() => folder.remove());

const module = `---- MODULE M ----
EXTENDS Integers
CONSTANTS N, S
VARIABLE x
TypeOK == x \\in -1..N
Small == x < 2
Init == x = 0
Other == x = 1
Next == x' = (x + 1) % (N + 1)
Spec == Init /\\ [][Next]_x /\\ WF_x(Next)
Live == <>(x = N)
====
`;

/** Returns the verdict on one line. */
async function claim(...flags: readonly string[]): Promise<string> {
  const ran = await folder.run(['check', 'M.tla', '--json', ...flags]);
  const { outcome, conclusion } = JSON.parse(ran.out);
  return verdictLine({ outcome, gaps: [], ...conclusion });
}

describe('without a configuration', () => {
  const constants = ['--constant', 'N=3', '--constant', 'S={a, "b"}'];

  it('check uses Init and Next by default if there is no configuration file', async () => {
    expect(await claim(...constants, '--invariant', 'TypeOK')).toBe(
      'OK Checked every state within these bounds, and found no violation. Model: M. Bounds: N = 3, S = {a, "b"}. Checked: invariant TypeOK; no deadlock; all 4 reachable states, to depth 4. Audited: 4 states, by a second interpreter.',
    );
  });

  it('a liveness property that needs fairness holds once `check --formula` names the formula with that fairness', async () => {
    expect(await claim(...constants, '--property', 'Live')).toMatch(
      /^VIOLATED Live does not hold in an infinite behaviour/,
    );
    expect(await claim(...constants, '--property', 'Live', '--formula', 'Spec')).toMatch(
      /^OK Checked every.*: property Live; no deadlock/,
    );
  });

  it('check accepts a custom --init and a negative --constant', async () => {
    expect(await claim('--constant', 'N=-3', '--constant', 'S=s', '--init', 'Other')).toMatch(
      /Bounds: N = -3/,
    );
  });

  it('`check --workers 2` finds a violation of an invariant that is named on the command line', async () => {
    expect(await claim(...constants, '--workers', '2', '--inv', 'TypeOK,Small')).toMatch(
      /^VIOLATED Small does not hold after 2 steps/,
    );
  });

  it("without a .cfg file, `check` suggests a command line that works once the user fills in the constants' values", async () => {
    const ran = await folder.run(['check', 'M.tla', '--quiet']);
    expect([ran.code, ran.out]).toEqual([1, '']);
    const [, command = ''] = /\n {2}lockstep (.*)\n$/.exec(ran.err) ?? [];
    expect(command).toBe(
      "check M.tla --quiet --formula Spec --invariant TypeOK --constant 'N=?' --constant 'S=?'",
    );
    const unchanged = await folder.run(command.replaceAll("'", '').split(' '));
    expect(unchanged.err).toMatch(
      /^error: --constant needs NAME=VALUE, .*a value \(.*\) is expected here, not \?/,
    );
    const right = await folder.run(command.replaceAll("'", '').replaceAll('?', '2').split(' '));
    expect(right.code, right.err).toBe(0);
  });

  it('without a .cfg file, check suggests --init and --next for definitions with names like QInit and QNext', async () => {
    folder.write({
      'Q.tla':
        "---- MODULE Q ----\nVARIABLE x\nInitial == 7\nQInit == x = 0\nQNext == x' = x\nInv(a) == a\n====\n",
    });
    expect((await folder.run(['check', 'Q'])).err).toMatch(
      /\n {2}lockstep check Q --init QInit --next QNext\n$/,
    );
    folder.write({ 'E.tla': '---- MODULE E ----\n====\n' });
    expect((await folder.run(['check', 'E'])).err).toMatch(
      /^error: The configuration E\.cfg cannot be read: .* with --config\n$/,
    );
  });

  it("check lists the module's other configurations if the default configuration is missing", async () => {
    folder.write({ 'M_small.cfg': 'INIT Init', 'M_large.cfg': 'INIT Init', 'Other.cfg': '' });
    expect((await folder.run(['check', 'M.tla'])).err).toMatch(
      /M has 2 models:\n.* check M.tla --config M_large\.cfg\n.* check M.tla --config M_small\.cfg\n$/,
    );
  });
});

describe('with a configuration file', () => {
  const config = `CONSTANTS N = 3 \\* the greatest
  S = {a}
INIT Init NEXT Next
INVARIANT TypeOK
  Small
`;
  beforeEach(() => folder.write({ 'M.cfg': config }));

  it('an option such as --invariant replaces the matching entry of the .cfg file and keeps the other entries', async () => {
    expect(await claim()).toMatch(/Small does not hold/);
    expect(await claim('--invariant', 'TypeOK')).toMatch(
      /Bounds: N = 3, S = \{a\}\. Checked: invariant TypeOK; no deadlock/,
    );
    expect(await claim('--constant', 'N=1')).toMatch(
      /: invariants TypeOK, Small; no deadlock; all 2 reachable states/,
    );
    expect(await claim('--constant', 'N=1', '--init', 'Other')).toMatch(/all 2 reachable states/);
    expect(await claim('--constant', 'N=1', '--formula', 'Spec', '--property', 'Live')).toMatch(
      /: invariants TypeOK, Small; property Live;/,
    );
  });

  it('--constant overrides a constant of the .cfg file, whether it is written as `N = 1` or as `N <- Three`', async () => {
    folder.write({
      'M.tla': module.replace('====', 'Three == 3\n===='),
      'M.cfg': config.replace('N = 3', 'N <- Three'),
    });
    expect(await claim('--constant', 'N=1')).toMatch(
      /Bounds: S = \{a\}, N = 1\. Checked.* all 2 reachable states/,
    );
    expect(await claim('--constant', 'S <- Three', '--inv', 'TypeOK')).toMatch(
      /Bounds: N <- Three, S <- Three\. Checked/,
    );
  });

  it('`check` quotes an invalid configuration entry, whether the entry is in the .cfg file or on the command line', async () => {
    const ran = await folder.run(['check', 'M.tla', '--invariant', 'Nope']);
    expect([ran.code, ran.err]).toEqual([
      151,
      expect.stringMatching(/^M\.cfg:6:11: .*\n6 \| INVARIANT Nope \\\* on the command line\n/),
    ]);
    folder.write({ 'M.cfg': `${config}VIEW Nope\n` });
    expect((await folder.run(['check', 'M.tla', '--constant', 'N=1'])).err).toMatch(
      /^M\.cfg:6:6: .*\n6 \| VIEW Nope\n/,
    );
  });

  const refused: readonly (readonly [flags: readonly string[], message: RegExp])[] = [
    [['--formula', 'Spec', '--init', 'Init'], /^error: --formula names a whole specification/],
    [['--constant', 'N'], /^error: --constant needs NAME=VALUE/],
    [['--constant', 'N=1 INVARIANT Small'], /^error: --constant needs NAME=VALUE/],
    [['--constant', 'N=1 S=2'], /^error: --constant needs NAME=VALUE/],
    [['--invariant', 'x < 3'], /^error: --invariant needs the name of an operator/],
  ];
  it.each(refused)(
    'check rejects the invalid configuration options %j as a usage error',
    async (flags, message) => {
      const ran = await folder.run(['check', 'M.tla', ...flags]);
      expect([ran.code, ran.err]).toEqual([1, expect.stringMatching(message)]);
    },
  );

  it('`check` rejects --init without --next if the .cfg file has a SPECIFICATION', async () => {
    folder.write({ 'M.cfg': 'SPECIFICATION Spec CONSTANTS N = 3 S = 1' });
    expect((await folder.run(['check', 'M.tla', '--init', 'Other'])).err).toMatch(
      /^error: --init and --next are needed together here/,
    );
    expect(await claim('--init', 'Other', '--next', 'Next')).toMatch(/all 4 reachable states/);
  });
});
