/** Each story is a valid behaviour with the stated ending, and its captions match its states. */
import { describe, expect, it } from 'vitest';
import type { View } from '../../../conformance/explorer/api/types.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from './host.ts';

const library = await createLibrary(nodeHost);

/** The terms or ballots of a state's servers, entries and messages. */
function termsOf({ scene }: View): ReadonlySet<number> {
  const servers =
    scene?.servers.flatMap(({ term, log }) => [term, ...log.map((entry) => entry.term)]) ?? [];
  const messages = scene?.messages.flatMap(({ fields }) =>
    fields.filter(([name]) => name === 'term' || name === 'bal').map(([, text]) => Number(text)),
  );
  return new Set([...servers, ...(messages ?? [])].filter((term) => term !== undefined));
}

/** The servers, terms and values that a caption mentions but the state lacks. */
function unknownIn(text: string, view: View): readonly string[] {
  const names = new Set(view.scene?.servers.map((s) => s.name));
  const terms = termsOf(view);
  const servers = [...text.matchAll(/\b[aps]\d\b/g)]
    .map(([name]) => name)
    .filter((name) => !names.has(name));
  const numbers = [...text.matchAll(/\b(?:term|ballot) (\d+)/g)]
    .filter(([, n]) => !terms.has(Number(n)))
    .map(([found]) => found);
  const logged = new Set(view.scene?.servers.flatMap(({ log }) => log.map((entry) => entry.text)));
  const values = [...text.matchAll(/\bv\d\b/g)]
    .map(([value]) => value)
    .filter((value) => !logged.has(value));
  return [...servers, ...numbers, ...values];
}

const HEADLINES: Readonly<Record<string, string>> = {
  'missing-term': 's1 committed the entry at index 1, although s2 had won term 2 without it',
  'figure-8': 'The committed entry v1 is gone from s3, and the leader s2 lacks it',
  duel: 'No value is ever chosen: p1 and p2 keep outbidding each other',
  'missing-sync': 'Transaction 1 was acknowledged, but the store has lost it',
  'stale-read': 'Stale read: s1 answered v1, but v2 was already committed',
};

describe('stories', () => {
  it('the explorer offers five guided stories in a fixed order', () => {
    expect(library.guidedStories.map((s) => s.id)).toEqual([
      'missing-term',
      'figure-8',
      'duel',
      'missing-sync',
      'stale-read',
    ]);
  });

  it.each(library.guidedStories.map((s) => [s.id, s] as const))(
    'the last step of the guided story "%s" shows the failure that the story is about',
    async (id, { subject, path, texts }) => {
      const session = await library.open(subject);
      const views = await Promise.all(
        [...path.steps, 0].map((_, n) => session.view({ ...path, steps: path.steps.slice(0, n) })),
      );
      const last = views.at(-1);
      expect(texts).toHaveLength(views.length);
      if (id === 'duel') {
        expect(views.slice(0, -1).map((v) => v.fingerprint)).toContain(last?.fingerprint);
        expect(texts.at(-1)).toContain('This state occurred before');
      } else {
        const broken = last?.properties.filter((p) => !p.holds).map((p) => p.name);
        expect(broken).toHaveLength(1);
        expect(texts.at(-1)).toContain(`${broken?.[0]} is violated`);
        // The captions name the violation where it begins, and not before.
        const first = views.findIndex((v) => v.properties.some((p) => !p.holds));
        expect(texts.findIndex((text) => text.includes(`${broken?.[0]} is violated`))).toBe(first);
      }
      expect(last?.failure?.sentence).toBe(HEADLINES[id]);
      for (const [n, text] of texts.entries()) {
        const view = views[n];
        const step = views[n - 1]?.steps[path.steps[n - 1] ?? -1];
        if (view?.scene !== undefined) expect(unknownIn(text, view), text).toEqual([]);
        if (step?.server !== undefined) expect(text).toContain(step.server);
      }
    },
  );

  it.each(library.guidedStories.map((s) => [s.id, s.cure] as const))(
    'the guided story "%s" violates no property when it is replayed with its bug fixed',
    async (id, { subject, path, texts, rule }) => {
      const session = await library.open(subject);
      const views = await Promise.all(
        [...path.steps, 0].map((_, n) => session.view({ ...path, steps: path.steps.slice(0, n) })),
      );
      expect(views.flatMap((v) => v.properties.filter((p) => !p.holds))).toEqual([]);
      expect(views.flatMap((v) => v.failure ?? [])).toEqual([]);
      for (const [n, text] of texts.entries()) {
        const view = views[views.length - texts.length + n];
        if (view?.scene !== undefined) expect(unknownIn(text, view), text).toEqual([]);
      }
      const last = views.at(-1);
      const isEnabled = last?.steps.some(
        (s) => s.action === rule.action && s.parameters.join() === rule.parameters.join(),
      );
      // The duel's fix is a leader rather than a guard, so its rule is an enabled action.
      expect(isEnabled).toBe(id === 'duel');
      const action = session.about.actions.find((a) => a.name === rule.action);
      expect(await session.text(action?.spec.path ?? '')).toContain(rule.text);
      if (rule.code !== undefined) {
        const files = ['actions.ts', 'log.ts'].map((name) =>
          (action?.code?.path ?? '').replace('actions.ts', name),
        );
        const code = await Promise.all(files.map((file) => session.text(file).catch(() => '')));
        expect(code.join()).toContain(rule.code);
      }
    },
  );

  it("the explorer's demo of a working cluster ends with two entries committed on all three servers", async () => {
    const { subject, path } = library.running;
    const last = await (await library.open(subject)).view(path);
    expect(
      last.scene?.servers.map(({ log, commitIndex }) => [log.map(({ term }) => term), commitIndex]),
    ).toEqual(Array.from({ length: 3 }, () => [[1, 2], 2]));
  });

  it('the test helper that checks captions flags servers, terms and values that do not occur in the state', async () => {
    const session = await library.open({ kind: 'model', protocol: 'raft', model: 'replication' });
    const view = await session.view({ initial: 0, steps: [0] });
    expect(unknownIn('s1 stands in term 1 and s9 leads term 7 with v3.', view)).toEqual([
      's9',
      'term 7',
      'v3',
    ]);
  });

  it('the guided story of two Paxos proposers that keep outbidding each other ends in a loop of six steps', async () => {
    const story = library.guidedStories.find((s) => s.id === 'duel');
    if (story === undefined) return expect.unreachable();
    const { failure } = await (await library.open(story.subject)).view(story.path);
    expect(failure?.loop?.map(({ actor, text }) => `${actor} ${text}`)).toEqual([
      'Acceptors promise ballot n+1 to p2',
      'p1 proposes v1 in ballot n: rejected as too low',
      'p1 tries again with ballot n+2',
      'Acceptors promise ballot n+2 to p1',
      'p2 proposes v2 in ballot n+1: rejected as too low',
      'p2 tries again with ballot n+3',
    ]);
  });

  it("the guided story of Raft's Figure 8 points out the step where the buggy code commits an entry of an old term", async () => {
    const story = library.guidedStories.find((s) => s.id === 'figure-8');
    if (story === undefined) return expect.unreachable();
    const session = await library.open(story.subject);
    const at = story.texts.findIndex((text) => text.includes('This is the bug'));
    const before = await session.view({ ...story.path, steps: story.path.steps.slice(0, at - 1) });
    const after = await session.view({ ...story.path, steps: story.path.steps.slice(0, at) });
    expect(after.failure).toMatchObject({
      diverges: true,
      sentence: 'The code lets s1 commit the entry v1, which the specification does not allow',
      detail: expect.stringContaining('A leader counts replicas only for entries of its own term.'),
      servers: ['s1'],
      entries: [{ server: 's1', text: 'v1', wrong: true }],
      notes: [
        { server: 's1', text: 'leads term 3, but v1 is from the older term 1' },
        { server: 's2', text: 'can still win an election and replace v1 with its v2' },
      ],
      excerpt: { lines: [['', 'Committable(i) # {}', '']] },
    });
    expect(before.steps.filter((s) => s.side !== 'both').map((s) => [s.action, s.side])).toEqual([
      ['AdvanceCommitIndex', 'code'],
    ]);
  });
});
