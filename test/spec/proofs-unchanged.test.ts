/** The digests and the comparison behind `npm run proofs-unchanged`. */
import { describe, expect, it } from 'vitest';
import { digestOf } from '../../scripts/proofs/digest.ts';
import { differences } from '../../scripts/proofs/record.ts';
import { modulesOf } from '../../scripts/proofs/runs.ts';

describe("a module's digest", () => {
  const MODULE = `---- MODULE M ----
\\* The first rule.
A == \\/ /\\ x
        /\\ y
     \\/ z (* one (* nested *) two *)
B == /\\ \\/ x
        \\/ y
        /\\ z
Text == "(* open" \\o "close *) \\\\* rest"
Zenon == TRUE (*{ by (prover:"zenon") }*)
====
`;
  const changes = (from: string, to: string): boolean => {
    expect(MODULE).toContain(from);
    return digestOf('M', MODULE.replace(from, to)) !== digestOf('M', MODULE);
  };

  it.each([
    ['a comment line is reworded', 'The first rule.', 'Another (* text "'],
    ['a comment line is removed', '\\* The first rule.\n', ''],
    ['comments are added inside a list', '/\\ x\n', '/\\ x \\* why\n\n(* two\n   lines *)\n'],
    ['a nested comment is reworded', 'nested *) two', 'inner *) three'],
    [
      'a comment is added beside a pragma',
      '}*)\n',
      '}*)\n\\* A pragma looks like (*{ this }*).\n(* or (*{ this }*) *)\n',
    ],
    ['text is added before the module', '---- MODULE', 'A title\n---- MODULE'],
  ])("a module's digest stays the same if only its comments change (%s)", (_, from, to) => {
    expect(changes(from, to)).toBe(false);
  });

  it.each([
    ['an operand changes', '/\\ y', '/\\ w'],
    ['a conjunct moves to another list', '        /\\ z', '     /\\ z'],
    ['a comment moves a bullet', 'B == /\\', 'B == (**) /\\'],
    ['a line becomes a comment', '        /\\ y', '\\*      /\\ y'],
    ['a string changes after (*', '(* open', '(* shut'],
    ['a string changes after \\*', '* rest', '* more'],
    ['a pragma changes', '"zenon"', '"smt"'],
    ['a pragma becomes a comment', '(*{ by', '\\* (*{ by'],
  ])("a module's digest changes if its meaning for tlapm can change (%s)", (_, from, to) => {
    expect(changes(from, to)).toBe(true);
  });
});

describe('the comparison with the record', () => {
  const proof = 'PullRaft_proofs';
  const modules = modulesOf(proof);
  const digests = Object.fromEntries(
    Object.entries(modules).map(([name, text]) => [name, digestOf(name, text)]),
  );
  const record = new Map([[proof, digests]]);
  const withPullRaft = (from: string, to: string) =>
    new Map([[proof, { ...modules, PullRaft: modules.PullRaft?.replace(from, to) ?? '' }]]);
  const command = 'Run: npm run proofs -- PullRaft_proofs';

  it('a bug in PullRaft.tla makes its proof stale, and the message names the module and the command', () => {
    expect(differences(record, withPullRaft('THEN m.rollbackId = cursor[i]', 'THEN TRUE'))).toEqual(
      [`PullRaft.tla has changed since PullRaft_proofs last passed. ${command}`],
    );
  });

  it('a new comment in PullRaft.tla does not make its proof stale', () => {
    expect(differences(record, withPullRaft('\nEXTENDS', '\n\\* A remark.\nEXTENDS'))).toEqual([]);
  });

  it('a proof is stale if it uses one module more or less than its record lists', () => {
    const { PullLog: _, ...fewer } = digests;
    const current = new Map([[proof, modules]]);
    expect(differences(new Map([[proof, fewer]]), current)).toEqual([
      expect.stringMatching(/^PullLog\.tla has changed/),
    ]);
    expect(differences(new Map([[proof, { ...digests, Old: '0' }]]), current)).toEqual([
      expect.stringMatching(/^Old\.tla has changed/),
    ]);
  });

  it('a proof without a record is reported, and so is a record without a proof', () => {
    expect(differences(new Map(), new Map([[proof, modules]]))).toEqual([
      `PullRaft_proofs has no record of a pass. ${command}`,
    ]);
    expect(differences(record, new Map())).toEqual([
      expect.stringMatching(/^PullRaft_proofs has a record, but no longer exists/),
    ]);
  });
});
