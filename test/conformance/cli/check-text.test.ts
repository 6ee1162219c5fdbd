/** The text output of `lockstep check`: the trace, the false part of a property, and the bounds. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

describe('text output', () => {
  const ring =
    "Init == x = [i \\in 1..3 |-> {}]\nAdd(i) == x' = [x EXCEPT ![i] = @ \\cup {i}]\nNext == \\E i \\in 1..3 : Add(i)\nFew == Cardinality(x[3]) = 0 \\/ Cardinality(x[1]) = 0";

  it("check prints the shortest trace as the initial state followed by each step's changes", async () => {
    folder.write(spec('M', ring, 'INIT Init\nNEXT Next\nINVARIANT Few\n'));
    const { out } = await folder.run(['check', 'M.tla']);
    expect(out).toMatch(
      /State 1 {2}initial state\n {2}x = <<\{\}, \{\}, \{\}>>\n\nState 2 {2}Add\(1\)\n\* x = <<\{1\}, \{\}, \{\}>>\n\nState 3 {2}Add\(3\)\n\* x = <<\{1\}, \{\}, \{3\}>>\n/,
    );
    expect(out).toMatch(/Repeat +lockstep check M\.tla\n/);
  });

  it('the output for a violation says which part of the invariant is false, and for which values', async () => {
    const few = "Init == x = 0\nNext == x' = x + 1\nFew == \\A n \\in 1..3 : n > 0 /\\ x < 2 * n";
    folder.write(spec('M', few, 'INIT Init\nNEXT Next\nINVARIANT Few\n'));
    const plain = await folder.run(['check', 'M.tla']);
    expect(plain.out).toMatch(
      /\nInvariant Few is violated\nM\.tla:(\d+):33: this part is false, for\n {4,}n = 1\n\1 \| Few == \\A n \\in 1\.\.3 : n > 0 \/\\ x < 2 \* n\n {36,}\^{9}\n\n/,
    );
    const { out } = await folder.run(['check', 'M.tla', '--json']);
    expect(JSON.parse(out).reasons).toMatchObject([
      { formula: 'x < 2 * n', value: false, names: { n: '1' }, file: 'M.tla', col: 33 },
    ]);
    const github = await folder.run(['check', 'M.tla', '--reporter', 'github']);
    expect(github.out).toContain('::Invariant Few is violated: x < 2 * n is false for n = 1%0A');
  });

  it('a printed counterexample shows a sent message as an arrow from sender to receiver', async () => {
    const body = [
      'Init == x = [p \\in {"a", "b"} |-> 0] /\\ net = {}',
      'Send(p) == x\' = [x EXCEPT ![p] = 1] /\\ net\' = net \\cup {[type |-> "Vote", from |-> p, to |-> "b", term |-> 1]}',
      'Next == Send("a")',
      'Few == net = {}',
    ];
    const files = spec('M', body.join('\n'), 'INIT Init\nNEXT Next\nINVARIANT Few\n');
    folder.write(
      Object.fromEntries(
        Object.entries(files).map(([name, text]) => [
          name,
          text.replace('VARIABLE x', 'VARIABLE x, net'),
        ]),
      ),
    );
    const { out } = await folder.run(['check', 'M.tla'], { columns: 80, isRead: true });
    expect(out).toContain('* net + "a" -> "b" Vote [term |-> 1]');
    expect(out).toMatch(
      /\nBounds +none\nAudited +0 states and the counterexample.*\nVIOLATED +Few does not hold after 1 step, on a shortest path\.\n$/s,
    );
  });

  it('check prints only the changed parts of a large value, unless --whole-states is given', async () => {
    const large = [
      'Init == x = [log |-> [i \\in 1..40 |-> <<>>], sent |-> {100, 200}, seen |-> [i \\in {0} |-> 0], other |-> 1..40]',
      "Step(i) == x' = [x EXCEPT !.log[i] = Append(@, i), !.sent = (@ \\ {200}) \\cup {i}, !.seen = [j \\in {0, i} |-> j]]",
      'Next == Step(7)',
      'Few == x.log[7] = <<>>',
    ];
    folder.write(spec('M', large.join('\n'), 'INIT Init\nNEXT Next\nINVARIANT Few\n'));
    const { out } = await folder.run(['check', 'M.tla']);
    const changes = ['x.log[7][1] = 7', 'x.seen[7] = 7', 'x.sent - 200', 'x.sent + 7'];
    const [, step = ''] = /\nState 2 {2}Step\(7\)\n([\s\S]*?)\n\n/.exec(out) ?? [];
    expect(step.split('\n').sort()).toEqual(changes.map((change) => `* ${change}`).sort());
    const whole = await folder.run(['check', 'M.tla', '--whole-states']);
    expect(/\nState 2 {2}Step\(7\)\n([\s\S]*?)\n\n/.exec(whole.out)?.[1]).toMatch(
      /^\* x = [\s\S]*other \|-> /,
    );
  });

  it('a printed trace colours only the changed parts of a state', async () => {
    folder.write(spec('M', ring, 'INIT Init\nNEXT Next\nINVARIANT Few\n'));
    const { out } = await folder.run(['check', 'M.tla'], { colors: true });
    const yellow = '\u001b[33m';
    expect(out).toContain(`${yellow}1\u001b[39m`);
    expect(out).toContain(`<<{1}, {}, {`);
  });

  it('a printed trace wraps a long value between its elements', async () => {
    const long =
      'Init == x = [i \\in 1..12 |-> [name |-> "a long text", number |-> i]]\nNext == x\' = x\nNo == FALSE';
    folder.write(spec('M', long, 'INIT Init\nNEXT Next\nINVARIANT No\n'));
    const { out } = await folder.run(['check', 'M.tla'], { columns: 60 });
    for (const line of out.split('\n').filter((l) => l.includes('|->')))
      expect(line.length).toBeLessThanOrEqual(62);
    expect(out).toMatch(/x = << \[.*number \|-> 1.*\],\n {9}\[/);
  });

  it('check marks an action that was never taken, and lists it as a gap', async () => {
    folder.write(
      spec('M', "Init == x = 0\nStay == x' = x\nNever == x > 9 /\\ x' = x\nNext == Stay \\/ Never"),
    );
    const { out } = await folder.run(['check', 'M.tla']);
    expect(out).toMatch(/^Never +0 +0 +never taken$/m);
    expect(out).toMatch(/^Gaps +Never \(M.tla:6:1\), which is never taken$/m);
  });

  it('`check` says that a liveness property is not checked if the CONSTRAINT excludes every fair behaviour', async () => {
    const body =
      "Init == x = 0\nNext == x' = x + 1\nSpec == Init /\\ [][Next]_x /\\ WF_x(Next)\nAgain == []<>(x = 0)\nFew == x < 4\n";
    folder.write(
      spec(
        'S',
        body,
        'SPECIFICATION Spec\nPROPERTY Again\nCONSTRAINT Few\n\\* expect vacuous: Again\n',
      ),
    );
    const { code, out } = await folder.run(['check', 'S.tla', '--quiet']);
    expect(code).toBe(0);
    expect(out).toMatch(/^Accepted +Again, which S.cfg never tests$/m);
    expect(out).toMatch(/^Checked +no deadlock$.*^TESTED .* This is not exhaustive/ms);
  });

  it('the last line that `check` prints lists the constant values and constraints from the .cfg file', async () => {
    folder.write(
      spec(
        'M',
        "CONSTANTS N, S, Op\nThree == 3\nInit == x = 0\nNext == x' = (x + 1) % N\nSmall == x < Op",
        'CONSTANTS N = 2\nS = {a, b}\nOp <- Three\nINIT Init\nNEXT Next\nINVARIANT Small\nCONSTRAINT Small\n',
      ),
    );
    const { out } = await folder.run(['check', 'M.tla', '--quiet']);
    expect(out).toBe(
      [
        'Model    M',
        'Bounds   N = 2, S = {a, b}, Op <- Three, constraint Small',
        'Checked  invariant Small; no deadlock',
        '         all 2 reachable states, to depth 2',
        'Audited  2 states, by a second interpreter',
        '',
        'OK  Checked every state within these bounds, and found no violation.\n',
      ].join('\n'),
    );
  });
});
