/**
 * The results that only warn: violations that need an overlap, and refusals that look like bugs.
 */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withSchedule } from '../../../../conformance/clusters/index.ts';
import {
  parseSchedule,
  scheduleText,
  withoutOverlaps,
} from '../../../../conformance/clusters/raft-kit/schedule.ts';
import { packageRoot } from '../../../../conformance/runner/index-node.ts';
import { byModel } from '../../../../conformance/workflows/conform/model-report.ts';
import type {
  Message,
  Raft,
} from '../../../../conformance/workflows/init/templates/raft/src/raft.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder } from '../../cli/support.ts';
import { type fullAdapter, fullBinding } from './full-planted.ts';
import { BUGS, bindingOf, type Edits, type Options, reportOf, stateOf } from './planted.ts';

const SMALL = { nodes: [3], runs: 12 } as const;
const fail = (): never => {
  throw new Error('the handler is busy');
};

/** An async handler that calls `onOverlap` if the node's previous handler has not finished. */
function serially(onOverlap: (node: Raft) => void) {
  const busy = new Set<Raft>();
  return async (node: Raft, message: Message, from: string) => {
    if (busy.has(node)) onOverlap(node);
    busy.add(node);
    await Promise.resolve();
    busy.delete(node);
    node.receive(from, message);
  };
}

const serial = (onOverlap: (node: Raft) => void, options: Options = {}, edits: Edits = {}) =>
  bindingOf(edits, { ...SMALL, deliver: serially(onOverlap), ...options });

function emittedWarnings(): () => string {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => spy.mockRestore());
  return () => spy.mock.calls.join('\n');
}

describe('a violation that needs an overlap', () => {
  it('is a warning without `overlaps`, fails with true, and is not tried with false', async () => {
    const unset = await reportOf(serial(fail));
    const on = await reportOf(serial(fail, { overlaps: true }));
    expect(unset).toMatchObject({
      rules: [],
      assumption: 'handlers never overlap',
      result: { verdict: 'identical' },
    });
    expect(unset.bounds).not.toContain('overlapping');
    expect(on).toMatchObject({ rules: ['NoExceptions'], warnings: [], assumption: undefined });
    expect(unset.warnings.map(({ finding }) => finding?.schedule)).toEqual([
      on.findings[0]?.schedule,
    ]);
    expect(await reportOf(serial(fail, { overlaps: false }))).toMatchObject({
      rules: [],
      warnings: [],
      assumption: undefined,
    });
  });

  it('fails if a saved schedule asks for the overlap', async () => {
    const [warning] = (await reportOf(serial(fail))).warnings;
    expect(
      (await reportOf(withSchedule(serial(fail), warning?.finding?.schedule ?? ''))).rules,
    ).toEqual(['NoExceptions']);
  });

  it('lets the assertion pass, with a process warning and the assumption in its claim', async () => {
    const emitted = emittedWarnings();
    expect((await expectLockstep(serial(fail))).claim).toMatch(
      /Assumed: handlers never overlap.* Warning: .*NoExceptions/,
    );
    expect(emitted()).toMatch(
      /NoExceptions if handlers overlap.*`overlaps: true`.*schedule: 'nodes 3;.* overlap/s,
    );
  });

  it('is a warning also if it leaves a node that cannot be read or torn down', async () => {
    const damaged = new Set<Raft>();
    const binding = serial((node) => damaged.add(node), {
      read: (node) => ({ ...stateOf(node), ...(damaged.has(node) && { commitIndex: -1 }) }),
      teardown: (node) => damaged.has(node) && fail(),
    });
    expect(await reportOf(binding)).toMatchObject({
      rules: [],
      warnings: [{ details: expect.stringContaining('commitIndex must be') }],
    });
  });

  it('is kept when shards are merged, even if the first shard missed it', async () => {
    const [merged] = byModel([
      await reportOf(serial(() => {})),
      await reportOf(serial(fail)),
      await reportOf(serial(fail)),
    ]);
    expect(merged?.kit).toMatchObject({
      assumption: 'handlers never overlap',
      warnings: [{ finding: { rule: 'NoExceptions' } }],
    });
    expect(merged?.bounds).not.toContain('overlapping');
  });

  it('appears in the text, the JSON and the reports of `conform`', async () => {
    const folder = new Folder();
    onTestFinished(() => folder.remove());
    await folder.run(['init', '--raft']);
    mkdirSync(join(folder.path, 'node_modules'));
    symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'), 'junction');
    const handler = `nodes: [3], runs: 12, async deliver(node, message, from) {
      if (node.isBusy) throw new Error('busy');
      node.isBusy = true; await 0; node.isBusy = false; node.receive(from, message);
    },`;
    folder.write({
      'binding.ts': folder
        .read('binding.ts')
        .replace(/overlaps: .*/, '')
        .replace(/deliver: .*/, handler),
    });
    const text = await folder.run(['conform', '--workers', '1', '--reporter', 'junit=junit.xml']);
    expect(text).toMatchObject({
      code: 0,
      out: expect.stringMatching(
        /^WARNING .*schedule: 'nodes 3;.*Assumed +handlers never overlap.*\nTESTED .*warning/s,
      ),
    });
    expect(folder.read('junit.xml')).toMatch(
      /<system-out>the code violates NoExceptions if handlers overlap.*nodes 3;/s,
    );
    const { models } = JSON.parse((await folder.run(['conform', '--workers', '1', '--json'])).out);
    const warnings = [{ finding: { schedule: expect.stringContaining('overlap') } }];
    expect(models).toMatchObject([
      { kit: { findings: [], assumption: 'handlers never overlap', warnings } },
    ]);
  });
});

describe('without `overlaps`', () => {
  it('a Raft that tolerates overlaps passes with them, and needs no assumption', async () => {
    const report = await reportOf(serial(() => {}));
    expect(report).toMatchObject({
      rules: [],
      warnings: [],
      assumption: undefined,
      bounds: expect.stringContaining('overlapping handlers'),
    });
  });

  it('synchronous handlers are searched only once', async () => {
    expect((await reportOf(bindingOf({}, SMALL))).result.actions.get('schedules')).toBe(SMALL.runs);
  });

  it('a bug that needs no overlap is found exactly as with `overlaps: false`, although overlaps would end the runs', async () => {
    const run = (options: Options) =>
      reportOf(
        serial(fail, { level: 'steps', ...options }, BUGS['loses its last entry in a restart']),
      );
    const unset = await run({});
    const off = await run({ overlaps: false });
    expect(unset.rules).toContain('RestartKeepsLog');
    expect([unset.rules, unset.result.actions]).toEqual([off.rules, off.result.actions]);
  });

  it('a bug that needs no overlap fails if it first shows after an overlap, and after a warning for the same rule', async () => {
    // The bug depends on the exact messages of the first leader that gets an overlap, so no other
    // schedule finds it.
    const overlapped = new Set<Raft>();
    const heard = new Map<Raft, readonly string[]>();
    let hasWarned = false;
    let trigger: string | undefined;
    const onOverlap = (node: Raft): void => {
      overlapped.add(node);
      if (hasWarned && node.role === 'leader') return;
      hasWarned = true;
      fail();
    };
    const handler = serially(onOverlap);
    const deliver: Options['deliver'] = async (node, message, from) => {
      await handler(node, message, from);
      const all = [...(heard.get(node) ?? []), JSON.stringify([from, message])];
      heard.set(node, all);
      if (overlapped.has(node) && all.length > 8) trigger ??= all.join();
      if (all.join() === trigger) throw new Error('a rare bug');
    };
    const { findings, details, warnings } = await reportOf(
      bindingOf({}, { ...SMALL, deliver, runs: 40 }),
    );
    expect(findings).toMatchObject([
      { rule: 'NoExceptions', schedule: expect.not.stringContaining('overlap') },
    ]);
    expect([details, warnings]).toEqual([expect.stringContaining('a rare bug'), []]);
  });
});

it('a schedule without its overlaps loses the deliveries that a restart prevented', () => {
  const schedule = parseSchedule(
    'nodes 3; deliver n1>n2 1 overlap; deliver n1>n3 1 overlap; restart n2; timer n3 pause 1; heal',
  );
  expect(scheduleText(withoutOverlaps(schedule))).toBe(
    'nodes 3; deliver n1>n3 1; restart n2; timer n3 pause 1; heal',
  );
});

describe('a refusal', () => {
  const rejecting = (error: unknown) =>
    bindingOf(
      {},
      {
        ...SMALL,
        submit: (node, command) =>
          Promise.resolve(node.submit(command)).then(() => Promise.reject(error)),
      },
    );

  it.each([new TypeError('no route'), new ReferenceError('no route'), new RangeError('no route')])(
    'with %s is a warning',
    async (error) => {
      const emitted = emittedWarnings();
      const { claim } = await expectLockstep(rejecting(error));
      expect(claim).toContain(
        `\`submit\` refused a request with an error that looks like a bug (${error.name}: no route)`,
      );
      expect(claim).not.toContain('Assumed');
      expect(emitted()).toContain('warnings.slow.test.ts');
    },
  );

  it.each([new Error('not the leader'), 'busy', undefined])(
    'with %s is no warning',
    async (error) => {
      expect(await reportOf(rejecting(error))).toMatchObject({
        warnings: [],
        result: { verdict: 'identical' },
      });
    },
  );

  it('by another hook follows the same rule', async () => {
    const query: ReturnType<typeof fullAdapter>['query'] = (node) =>
      node.query().catch(() => Promise.reject(new TypeError('no route')));
    const report = await reportOf(fullBinding({}, { ...SMALL, query, sharedClock: false }));
    expect(report).toMatchObject({
      rules: [],
      warnings: [{ message: expect.stringContaining('`query` refused') }],
    });
  });

  it('of every command makes the check incomplete, and the message quotes the error', async () => {
    const binding = bindingOf(
      {},
      { ...SMALL, submit: () => Promise.reject(new TypeError('a typo')) },
    );
    await expect(expectLockstep(binding)).rejects.toThrow(
      /no log showed a submitted command \(the last one was rejected: a typo\)/,
    );
  });

  it('is not available to `read` and `deliver`', async () => {
    const reject = () => Promise.reject(new TypeError('a typo'));
    const read: Options['read'] = (node) => (node.role === 'leader' ? reject() : stateOf(node));
    for (const options of [{ read }, { deliver: reject }])
      expect((await reportOf(bindingOf({}, { ...SMALL, ...options }))).rules).toEqual([
        'NoExceptions',
      ]);
  });
});
