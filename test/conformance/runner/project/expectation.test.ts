import { describe, expect, it } from 'vitest';
import { moduleOfConfig } from '../../../../conformance/runner/project/config-module.ts';
import {
  type Comments,
  commentsOf,
  expectationText,
} from '../../../../conformance/runner/project/expectation.ts';

const read = (text: string): Comments => commentsOf({ path: 'M.cfg', text });

function said(text: string): string | undefined {
  const { expect: found } = read(text);
  return found && [expectationText(found.expectation), found.mark].join(' ').trim();
}

describe('an expect comment', () => {
  it.each([
    ['\\* expect: violates Agreement', 'violates Agreement'],
    ['INIT Init \\*EXPECT :\tViolates   I!Safe.\r\nNEXT Next', 'violates I!Safe'],
    ['(* expect: holds *) INIT Init', 'holds'],
    [
      '(*****\n * Two (* nested *) servers.\n * Expect: deadlock (slow) *\n *****)',
      'deadlock slow',
    ],
    ['\\* expect: violates Liveness, slow', 'violates Liveness slow'],
    ['\\* expect: violates liveness property Done', 'violates liveness property Done'],
    ['\\* expect: violates the invariant Safety', 'violates safety property Safety'],
    ['\\* expect: violates property Spec', 'violates Spec'],
    ['\\* expect: violates assumption 2', 'violates assumption 2'],
    ['\\* expect: violates an assumption', 'violates an assumption'],
    ['\\* expect: skip, because it is for Apalache', 'holds skip'],
    ['\\* expect: holds\n\\* expect: holds', 'holds'],
    ['CONSTANT S = "\\\\* expect: deadlock" T = "(*"\nexpect: deadlock', undefined],
    ['\\* \\* expect: deadlock', undefined],
    ['\\* Expect deadlock if there are two servers.\n\\* Expected: 12 states', undefined],
  ])(
    'a .cfg file\'s expected verdict is read from its "expect:" comment, and text that only resembles one is ignored (%j)',
    (text, expected) => {
      expect(said(text)).toBe(expected);
    },
  );

  it.each([
    ['\\* expect: voilates Safe', /did you mean violates\?/],
    ['\\* expect:', /is not an expected verdict/],
    ['\\* expect: violates', /is not an expected verdict/],
    ['\\* expect: violates A and B', /is not an expected verdict/],
    ['\\* expect: holds (slwo)', /is not a setting/],
    ['\\* expect: holds\n\\* expect: deadlock', /contradicts the expect comment in line 1/],
    ['\\* module: A\n\\* module: B', /contradicts the module comment in line 1/],
  ])('the malformed or contradictory "expect:" comment %j is rejected', (text, message) => {
    expect(() => read(text)).toThrow(message);
  });

  it.each([
    ['\\* expected: deadlock', 'deadlock'],
    ['\\* exepct: violate Safe', 'violates Safe'],
    ['\\* expect violates Safe (slow)', 'violates Safe'],
    ['\\* A bug. Expect: violates Safe', 'violates Safe'],
    ['\\* Expected: HOLDS', undefined],
    ['\\* Expect: no deadlock', undefined],
    ['\\* Expect deadlock if there are two servers.', undefined],
    ['\\* We never expect deadlock', undefined],
    ['\\* \\* expect: deadlock', undefined],
  ])('the prose %j sets no expectation, and predicts: %s', (text, predicted) => {
    const { expect: stated, prediction } = read(text);
    expect([stated, prediction && expectationText(prediction.expectation)]).toEqual([
      undefined,
      predicted,
    ]);
  });
});

describe('the module of a configuration', () => {
  const find = (name: string, text: string, paths: readonly string[]): string =>
    moduleOfConfig(name, read(text), {
      has: (path) => paths.includes(path),
      list: (folder) =>
        paths
          .filter((path) => path.replace(/[^/]*$/, '') === folder)
          .map((path) => path.slice(folder.length)),
    });

  it.each([
    ['A_b.cfg', '', ['./A.tla', '../A_b.tla'], '../A_b.tla'],
    ['A_b_c.cfg', '', ['./A.tla', './A_b.tla'], './A_b.tla'],
    ['MCNano100Small.cfg', '', ['./MC.tla', './MCNano.tla'], './MCNano.tla'],
    ['small.cfg', '\\* Module: the lock service', ['../A.tla', '../A_TTrace_1.tla'], '../A.tla'],
    ['A.cfg', '(* Module: B.tla *)', ['./A.tla', '../../B.tla'], '../../B.tla'],
    ['A.cfg', '\\* module: ../x/B', ['../x/B.tla'], '../x/B.tla'],
  ])(
    'the TLA+ module for a .cfg file is found from the file\'s name, its location or its "Module:" comment (file %s, contents %j)',
    (name, text, paths, found) => {
      expect(find(name, text, paths)).toBe(found);
    },
  );

  it('the module lookup reports a configuration whose module is ambiguous or missing', () => {
    expect(() => find('Locks.cfg', '', ['./Lock.tla', './B.tla'])).toThrow(
      /could be any of B, Lock\. Name its module/,
    );
    expect(() => find('A.cfg', '', [])).toThrow(/has no module/);
    expect(() => find('A.cfg', '\\* module: B', ['./A.tla'])).toThrow(/There is no B.tla/);
  });
});
