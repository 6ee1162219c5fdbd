/** What fails a check of the kit, and what makes it incomplete. */
import { AssertionError } from 'node:assert';
import { describe, expect, it } from 'vitest';
import { withSchedule } from '../../../../conformance/clusters/index.ts';
import { gapsIn } from '../../../../conformance/runner/index.ts';
import { byModel } from '../../../../conformance/workflows/conform/model-report.ts';
import type {
  Message,
  Raft,
} from '../../../../conformance/workflows/init/templates/raft/src/raft.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { type fullAdapter, fullBinding } from './full-planted.ts';
import { BUGS, bindingOf, type Options, reportOf, stateOf } from './planted.ts';

const SMALL = { nodes: [3], runs: 12 } as const;
const ELECTION = 'nodes 3; timer n1; deliver n1>n2 1; deliver n2>n1 1';

describe('handlers', () => {
  const busy = new Set<Raft>();
  async function deliver(node: Raft, message: Message, from: string): Promise<void> {
    if (busy.has(node)) throw new Error('the handler is busy');
    busy.add(node);
    await Promise.resolve();
    busy.delete(node);
    node.receive(from, message);
  }

  it('overlap by default', async () => {
    await expect(expectLockstep(bindingOf({}, { ...SMALL, deliver }))).rejects.toThrow(
      /NoExceptions is violated.* overlap.*set `overlaps: false`/s,
    );
  });

  it('run one at a time with `overlaps: false`, which the verdict states', async () => {
    const { claim } = await expectLockstep(bindingOf({}, { ...SMALL, deliver, overlaps: false }));
    expect(claim).toContain('one handler at a time');
  });
});

describe('a saved schedule', () => {
  // The correct Raft refuses the second vote, so n3 does not lead, and takes no command.
  const twoLeaders = `${ELECTION}; restart n2; timer n3; deliver n3>n2 1; deliver n2>n3 1; submit n3`;
  const marked = `${twoLeaders} if possible`;

  it('is incomplete if a step cannot be taken, and the message has the marked schedule', async () => {
    const run = expectLockstep(bindingOf({}), { schedule: twoLeaders });
    await expect(run).rejects.toThrow('step 8 of the saved schedule (submit n3)');
    await expect(run).rejects.toThrow(`schedule: '${marked}',`);
  });

  it('passes with the mark, and still fails if the bug returns', async () => {
    await expect(expectLockstep(bindingOf({}), { schedule: marked })).resolves.toMatchObject({
      gaps: [{ kind: 'impossible', accepted: true }],
    });
    const schedule = marked.replace('n2>n3 1', '$& if possible');
    await expect(
      expectLockstep(bindingOf(BUGS['forgets its vote in a restart']), { schedule }),
    ).rejects.toThrow('ElectionSafety is violated');
  });

  it.each([
    ['a message that was never sent', 'deliver n2>n3 9'],
    ['a pause that is not reached', 'timer n3 pause 1'],
    ['a delay in which a timer fires', 'deliver n1>n3 1 after 5000'],
  ])('is incomplete with %s, although another step is marked', async (_, step) => {
    await expect(expectLockstep(bindingOf({}), { schedule: `${marked}; ${step}` })).rejects.toThrow(
      `INCOMPLETE  Not checked: step 9 of the saved schedule (${step})`,
    );
  });

  it('of the binding is marked in the list of all schedules, also after shards are merged', async () => {
    const [merged] = byModel([
      await reportOf(bindingOf({}, { ...SMALL })),
      await reportOf(bindingOf({}, { ...SMALL, schedules: [ELECTION, twoLeaders] })),
    ]);
    expect(gapsIn(merged?.result.caveats ?? [])).toMatchObject([
      { isAccepted: false, acceptance: { line: `schedules: ['${ELECTION}', '${marked}'],` } },
    ]);
  });
});

describe('a `read` without `applied`', () => {
  const read: Options['read'] = (node) => {
    const { applied: _, ...rest } = stateOf(node);
    return rest;
  };
  const schedule = `${ELECTION}; submit n1`;

  it('is incomplete, also in a saved schedule', async () => {
    await expect(expectLockstep(bindingOf({}, { read }), { schedule })).rejects.toThrow(
      /returns no `applied`.*applied: false,/s,
    );
  });

  it.each([{ applied: false }, { commands: false }])('passes with %j', async (options) => {
    const binding = bindingOf({}, { ...SMALL, runs: 1, longRatio: 0, read, ...options });
    expect((await expectLockstep(binding)).claim).toContain('no violation');
  });
});

it('code that behaves differently in the same schedule is incomplete', async () => {
  let submits = 0;
  const submit: Options['submit'] = (node, command) => ++submits > 1 && node.submit(command);
  await expect(expectLockstep(bindingOf({}, { ...SMALL, submit }))).rejects.toThrow(
    "accept: { unrepeatable: ['my-raft'] }",
  );
});

it('a step that reaches the time limit is shown, but is no violation', async () => {
  const spin = (): unknown => setImmediate(spin);
  const binding = bindingOf({}, { submit: spin, timeout: 1 });
  const { rules, details, result } = await reportOf(
    withSchedule(binding, `${ELECTION}; submit n1; timer n1`),
  );
  expect([rules, result.verdict, result.violation]).toEqual([[], 'incomplete', undefined]);
  expect(result.message).toContain('raise `timeout`');
  expect(details).toContain('NoExceptions is undecided after 4 steps');
});

describe('a refusal', () => {
  const refusing = (error: unknown): readonly NonNullable<Options['submit']>[] => [
    (node, command) => {
      node.submit(command);
      throw error;
    },
    async (node, command) => {
      node.submit(command);
      await new Promise((resolve) => setTimeout(resolve, 5));
      throw error;
    },
  ];
  const run = (submit: NonNullable<Options['submit']>) =>
    expectLockstep(bindingOf({}, { submit }), { schedule: `${ELECTION}; submit n1; heal` });

  it.each([
    new TypeError('no route'),
    new ReferenceError('no route'),
    new RangeError('no route'),
    new AssertionError({ message: 'no route' }),
  ])('with %s fails, whether it is thrown at once or later', async (error) => {
    for (const submit of refusing(error))
      await expect(run(submit)).rejects.toThrow(
        new RegExp(
          `NoExceptions is violated.*${error.name} in .submit.: no route.*verdicts.slow`,
          's',
        ),
      );
  });

  it.each([new Error('not the leader'), 'busy', undefined])('with %s passes', async (error) => {
    for (const submit of refusing(error))
      await expect(run(submit)).resolves.toMatchObject({ outcome: 'tested' });
  });

  it('by another hook follows the same rule', async () => {
    const query: ReturnType<typeof fullAdapter>['query'] = (node) =>
      node.query().catch(() => Promise.reject(new TypeError('no route')));
    const { rules } = await reportOf(fullBinding({}, { ...SMALL, query, sharedClock: false }));
    expect(rules).toEqual(['NoExceptions']);
  });

  it('is not available to `read` and `deliver`', async () => {
    const reject = () => Promise.reject(new Error('busy'));
    const read: Options['read'] = (node) => (node.role === 'leader' ? reject() : stateOf(node));
    for (const options of [{ read }, { deliver: reject }])
      expect((await reportOf(bindingOf({}, { ...SMALL, ...options }))).rules).toEqual([
        'NoExceptions',
      ]);
  });
});
