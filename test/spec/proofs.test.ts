/**
 * `npm run proofs` checks the proofs with tlapm. These tests cover the parts of that check that
 * need no tlapm.
 */
import { describe, expect, it } from 'vitest';
import { REMOVALS } from '../../scripts/proofs/removals.ts';
import { proofs, runsOf, summaryIfExpected } from '../../scripts/proofs/runs.ts';
import { expandedSwitches, SWITCHES } from '../../scripts/proofs/switches.ts';

const runs = new Map([...proofs.keys()].map((proof) => [proof, runsOf(proof)]));
const modules = new Map(
  [...runs.values()].flatMap(([whole]) => Object.entries(whole?.modules ?? {})),
);

describe('the proofs', () => {
  it('no proof omits a step or uses an axiom', () => {
    for (const [name, text] of modules) expect(/\b(OMITTED|AXIOM)\b/.test(text), name).toBe(false);
  });

  it('TLAPS is set to check every proof module that states a lemma, except SetFacts.tla, whose proofs are in another module', () => {
    const withLemmas = [...modules]
      .filter(([, text]) => /\b(LEMMA|THEOREM|COROLLARY|PROPOSITION)\b/.test(text))
      .map(([name]) => name);
    expect(withLemmas.toSorted()).toEqual([...proofs.keys(), 'SetFacts'].toSorted());
  });

  it('SetFacts.tla states exactly the lemmas that SetFacts_proofs.tla proves', () => {
    const body = (name: string) => modules.get(name)?.split(/^EXTENDS .*/m)[1];
    expect(body('SetFacts')).toContain('LEMMA');
    expect(body('SetFacts')).toBe(body('SetFacts_proofs')?.replace(/^(<1>| {2}BY).*\n/gm, ''));
  });

  it("each protocol's TLAPS proof has a negative control, in which a guard is removed from the specification", () => {
    const ofProtocols = [...proofs]
      .filter(([, path]) => !path.startsWith('consensus'))
      .map(([name]) => name);
    expect(Object.keys(REMOVALS).toSorted()).toEqual(ofProtocols.toSorted());
    for (const [whole, ...removals] of runs.values())
      for (const run of removals) expect(run.modules).not.toEqual(whole?.modules);
  });

  it('asking to run a proof that does not exist gives an error that lists the existing proofs', () => {
    expect(() => runsOf('Paxos')).toThrow(/no proof Paxos\. .*Paxos_proofs/);
  });
});

describe('the switches', () => {
  it('no proof expands a switch, because it would then hold only for the default value', () => {
    for (const proof of proofs.keys())
      expect(expandedSwitches(proof, modules.get(proof) ?? ''), proof).toEqual([]);
  });

  it('every switch exists, and every definition of a proved specification that is only TRUE, FALSE or {} is a switch', () => {
    const specifications = [...modules]
      .flatMap(([name, text]) => (proofs.has(name) ? [] : [text]))
      .join('\n');
    for (const name of SWITCHES)
      expect(new RegExp(`^${name}(\\(.*\\))? ==`, 'm').test(specifications), name).toBe(true);
    for (const [, name] of specifications.matchAll(/^([A-Za-z]+) ==\s+(TRUE|FALSE|\{\})/gm))
      expect(SWITCHES).toContain(name);
  });

  it.each([
    ['BY DEF Pipelining', ['Pipelining']],
    ['USE DEFS Next, \\* why\n  L!Next, L!CheckQuorum', ['CheckQuorum']],
    ['BY AutoUSE', SWITCHES],
    ['BY DEF Next \\* DEF Pipelining\n<1>2. Owner(b) = i', []],
  ])('a switch counts as expanded wherever tlapm may expand it (%j)', (proof, expected) => {
    expect(expandedSwitches('M', `---- MODULE M ----\n${proof}\n====`)).toEqual(expected);
  });
});

describe('the verdict on a run of tlapm', () => {
  const PROVED = '[INFO]: All 30 obligations proved.';
  const FAILED = '[ERROR]: 1/16 obligations failed.';

  it.each([
    ['a complete proof passes', 'proved', 0, PROVED, true],
    ['a proof with an unproved step fails', 'proved', 10, FAILED, false],
    ['a proof with an omitted step fails', 'proved', 11, PROVED, false],
    ['a proof without obligations fails', 'proved', 0, '[INFO]: All 0 obligation proved.', false],
    ['an interrupted proof fails', 'proved', 0, '', false],
    ['a removed guard passes if a step is unproved', 'unproved', 10, FAILED, true],
    ['a removed guard fails if the lemma is still proved', 'unproved', 0, PROVED, false],
    [
      'a removed guard fails if it causes a syntax error',
      'unproved',
      3,
      'tlapm ending abnormally',
      false,
    ],
  ] as const)(
    'the proof runner requires TLAPS to prove every step for a correct specification, and to fail a step for a broken one (%s)',
    (_, expected, exitCode, output, passes) => {
      expect(summaryIfExpected(expected, exitCode, output) !== undefined).toBe(passes);
    },
  );
});
