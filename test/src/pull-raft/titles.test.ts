/**
 * Every test of the core must cite a topic of the paper, a ticket, or a section of the Raft paper
 * or thesis.
 */
import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { actions } from '../../../src/pull-raft/index.ts';
import { exported, read } from '../specification.ts';
import { testsIn, titles, uncalled, unnamed } from '../titles.ts';

/** The test files that need no citation, with their subjects. */
const BESIDE: Readonly<Record<string, string>> = {
  'decode.test.ts': 'what comes from the network',
  'decode-mutants.slow.test.ts': 'what comes from the network, with something wrong inside',
  'history.test.ts': 'the history variables of the specification',
  'members.test.ts': 'members that change, of which another paper speaks',
  'names.test.ts': 'code and specification side by side',
  'replica-set.test.ts': 'the order of the names that a model starts with',
  'titles.test.ts': 'these titles',
  'typeok.test.ts': 'the values of the variables in a model',
};

const folder = new URL('./', import.meta.url);
const texts = testsIn(folder, Object.keys(BESIDE));
const files = [...texts.keys()];

/** The paper's topics. The specification also cites them by name instead of by section number. */
const SUBJECTS: readonly string[] = [
  'elections',
  'dry run',
  'writing',
  'catch-up',
  'pulling',
  'chaining',
  'sync source',
  'rollback',
  'positions',
  'commit',
  'heartbeats',
  'handover',
  'why a query is not enough',
];

/** Raft has sections 1 to 12 and figures to 16; the dissertation has chapters to 12. */
const RAFT = String.raw`Raft,? (sections? (1[0-2]|[2-9])\b|Figures? (1[0-6]|[1-9])\b)|thesis ([3-9]|1[01])\b`;
const NAMED = new RegExp(String.raw`\b(the paper, (${SUBJECTS.join('|')})\b|SERVER-\d+\b|${RAFT})`);

/** MongoDB tickets about commit points and a late vote, which the specification does not cite. */
const TICKETS: readonly string[] = ['SERVER-39367', 'SERVER-78813', 'SERVER-114780'];

const ticketsIn = (text: string): readonly string[] => text.match(/\bSERVER-\d+\b/g) ?? [];

describe('the tests of the core', () => {
  it.each(files)(
    'every test title in the file %s cites a topic of the MongoDB paper, a MongoDB ticket or a section of Raft',
    (name) => {
      const text = texts.get(name) ?? '';
      expect(titles(text).length).toBeGreaterThan(0);
      expect(unnamed(text, NAMED)).toEqual([]);
    },
  );

  it('every MongoDB ticket that a test title cites appears in the specification or in the list of known tickets', () => {
    const known = [...ticketsIn(read('spec/pull-raft/PullRaft.tla')), ...TICKETS];
    const named = [...texts.values()].flatMap((text) => titles(text)).flatMap(ticketsIn);
    expect(named.length).toBeGreaterThan(0);
    expect(named.filter((ticket) => !known.includes(ticket))).toEqual([]);
  });

  it('each main topic of the MongoDB replication paper, such as elections or rollback, is cited by at least one test title', () => {
    const all = [...texts.values()].flatMap((text) => titles(text)).join('\n');
    expect(SUBJECTS.filter((subject) => !all.includes(`the paper, ${subject}`))).toEqual([]);
  });

  it('every pull-based Raft action, apart from membership changes, is called by at least one test', () => {
    const members = exported(read('src/pull-raft/members.ts'));
    const others = Object.keys(actions).filter((name) => !members.includes(name));
    expect(uncalled(others, texts)).toEqual([]);
  });

  it('the list of test files whose titles need not cite a paper names only files that exist', () => {
    expect(files.length).toBeGreaterThan(10);
    expect(readdirSync(folder)).toEqual(expect.arrayContaining(Object.keys(BESIDE)));
  });
});

describe('the citation check', () => {
  it('the check of test titles reports each title that cites no paper topic, ticket or Raft section', () => {
    const text =
      "describe('a', () => { it('b', f); }); it('section 5.2', f); it('the paper', f); it('the paper, weather', f); it(`SERVER`, f);";
    expect(unnamed(text, NAMED)).toEqual([
      'a: b',
      'section 5.2',
      'the paper',
      'the paper, weather',
      'SERVER',
    ]);
  });

  it('a test counts as citing a paper or ticket if the citation is in its own title or in the title of its `describe` block', () => {
    const text =
      "describe('the paper, commit', () => { it('b', f); }); it('c (thesis 4.1)', f); it('Raft Figure 2', f); it('SERVER-22136', f);";
    expect(titles(text)).toHaveLength(4);
    expect(unnamed(text, NAMED)).toEqual([]);
  });
});
