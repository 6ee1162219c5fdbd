/** Reviews edits of Lockstep's own protocols, in a copy of the repository. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { Dial, type Edit, reviewArgs } from './support.ts';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const COPIED = ['package.json', 'tsconfig.json', 'src', 'spec', 'conformance/bindings'];

function repository(): Dial {
  const project = new Dial({}, { node_modules: join(ROOT, 'node_modules') });
  for (const path of COPIED)
    cpSync(join(ROOT, path), join(project.path, path), { recursive: true });
  project.write({ '.gitignore': 'node_modules' });
  return project;
}

async function review(project: Dial, ...more: readonly string[]) {
  const { code, out, err } = await project.run(reviewArgs('HEAD', ...more));
  expect(out.trimEnd().split('\n').length, out).toBeLessThanOrEqual(50);
  return { code, out, err };
}

describe('an edit of Paxos', () => {
  const file = 'src/paxos/actions.ts';
  const bug: Edit = [file, 'm.bal < s.maxBal', 's.maxBal >= m.bal'];
  const harmless: Edit = [file, 'm.bal < s.maxBal', 's.maxBal > m.bal'];
  const SMALL = ['--model', 'paxos/flexible'];

  test('that is wrong names its action first, although some models then fail to start', async () => {
    const { code, out, err } = await review(repository().commit().edit(bug));
    expect(code).toBe(20);
    expect(err).toContain('code and specification differ in Phase2b');
    expect(out).toMatch(/^.*Phase2b.*\n {2}specification: spec\/paxos\/Paxos.tla/);
  });

  test('that is harmless is unchanged', async () => {
    const { out } = await review(repository().commit().edit(harmless), ...SMALL);
    expect(out).toMatch(/^UNCHANGED {2}No reachable transition changed/m);
  });

  // No run has two values in one ballot, and the model of the first look has only one acceptor.
  test('that only a generated state of a later model shows is refuted', async () => {
    const firstVote: Edit = [file, 'votes.map((m)', 'votes.slice(0, 1).map((m)'];
    const { out } = await review(repository().commit().edit(firstVote));
    expect(out).toMatch(
      /disagree on Phase2a.*wide_4, in a state that may be unreachable.*^REFUTED/ms,
    );
  });

  test.each(['flexible', 'wide_4'])('that mends a bug is a change in %s', async (model) => {
    const project = repository().edit(bug).commit().edit([file, bug[2], bug[1]]);
    const { out } = await review(project, '--model', `paxos/${model}`);
    expect(out).toMatch(/^Phase2b is possible where it was not before.*^CHANGED/ms);
  });

  test('in a helper shows the helper once, and names the actions', async () => {
    const { out } = await review(
      repository()
        .commit()
        .edit([
          'src/paxos/log.ts',
          'c.quorums).some((Q) => Q.every',
          'c.quorums).some((Q) => Q.some',
        ]),
    );
    expect(out.match(/code of HasPrepareQuorum/g)).toHaveLength(1);
    expect(out).toMatch(/^Changed +Phase2a, ReceivePromise$.*^REFUTED/ms);
  });

  test('that mends a helper in another module is a change', async () => {
    const helper = 'src/paxos/messages.ts';
    const right = "'1a', bal: b";
    const wrong = "'1a', bal: b > 100 ? 0 : b";
    const project = repository().edit([helper, right, wrong]).commit().edit([helper, wrong, right]);
    const { out } = await review(project, '--max-states', '200');
    expect(out).toMatch(/^Changed +Phase1a.*^CHANGED/ms);
  });

  test('that only swaps two imports is refuted', async () => {
    const swap: Edit = [
      file,
      '{ AcceptedBy, HasPrepareQuorum, HasQuorum }',
      '{ AcceptedBy, HasQuorum as HasPrepareQuorum, HasPrepareQuorum as HasQuorum }',
    ];
    expect((await review(repository().commit().edit(swap))).out).toMatch(/^REFUTED/m);
  });

  test('gets a quick test', async () => {
    const wrong = await review(repository().commit().edit(bug), '--quick');
    const right = await review(repository().commit().edit(harmless), '--quick');
    expect([wrong.code, right.code]).toEqual([20, 0]);
    expect(right.out).toMatch(/^Not run +paxos\/.*^TESTED/ms);
  });
});

describe('a guard of Raft that both sides have changed', () => {
  const edited = () =>
    repository()
      .commit()
      .edit(
        ['src/raft/leadership.ts', 's.transferee !== undefined', 's.transferee === j'],
        [
          'spec/raft/Raft.tla',
          "transferee[i] = Nil\n    /\\ transferee' = [transferee EXCEPT ![i] = j]",
          "transferee[i] # j\n    /\\ transferee' = [transferee EXCEPT ![i] = j]",
        ],
      );

  test('is shown with its own function by a binding of events', async () => {
    const { out } = await review(edited(), '--model', 'raft/step/wide_4');
    expect(out).toMatch(
      /code: src\/raft\/leadership.ts:\d+ \(changed\)\n +export function Transfer/,
    );
    expect(out).toMatch(/^CHANGED/m);
  });

  test('keeps TypeOK on walks with many membership changes', async () => {
    const { out } = await review(edited(), '--model', 'raft/late_walks');
    expect(out).toMatch(/^CHANGED/m);
  });
});

describe('an edit outside the protocols', () => {
  const readers = 'src/replica/readers.ts';

  test('that loses a reader while many reads are open is refuted', async () => {
    const bug: Edit = [readers, 'this.arrived.push', 'if (this.open.size < 4) this.arrived.push'];
    expect((await review(repository().commit().edit(bug))).out).toMatch(/Arrive.*^REFUTED/ms);
  });

  test('is unreached if no model runs it, but not if it is a comment', async () => {
    const project = repository()
      .commit()
      .edit(
        [readers, 'this.open.size > 0', 'this.open.size > 1'],
        ['src/replica/loop.ts', 'this.readers.startOver();', 'void 0;'],
        ['src/replica/records.ts', 'Identifies a record', 'Names a record'],
      );
    const { code, out } = await review(project, '--json');
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'unreached',
      gaps: ['src/replica/loop.ts', readers].map((file) => ({
        name: expect.stringMatching(`^${file}@[0-9a-f]{8}$`),
      })),
    });
    expect(code).toBe(21);
  });
});
