/** The explorer's view of a cluster's trace logs. */
import { describe, expect, it } from 'vitest';
import { traceSpecifications } from '../../../conformance/bindings/traces.ts';
import { readerOf, sourceOf } from '../../../conformance/explorer/api/host.ts';
import type { Path, Session, TextFile } from '../../../conformance/explorer/api/types.ts';
import { librariesOf } from '../../../conformance/explorer/session/catalogue.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { behaviourOf } from '../../../conformance/explorer/session/log-session.ts';
import type { ProtocolName } from '../../../src/replica/protocols/index.ts';
import { tracedRun } from '../runner/validate/traced-run.ts';
import { nodeHost } from './host.ts';

const library = await createLibrary(nodeHost);
const pathTo = (length: number): Path => ({ initial: 0, steps: Array.from({ length }, () => 0) });

async function logsOf(
  protocol: ProtocolName,
  change: (line: string) => string = (line) => line,
): Promise<readonly TextFile[]> {
  return [...(await tracedRun({ protocol, seed: 1, steps: 600 }))].map(([path, lines]) => ({
    path: `${path}.ndjson`,
    text: lines.map(change).join('\n'),
  }));
}

const open = async (files: readonly TextFile[]): Promise<Session> =>
  library.open({ kind: 'logs', files });

describe.each(['raft', 'pull-raft', 'multi-paxos'] as const)('logs of %s', (protocol) => {
  it("the explorer shows each line of a cluster's event logs as one step of the specification", async () => {
    const files = await logsOf(protocol);
    const session = await open(files);
    const { recording, variables } = session.about;
    expect(recording).toMatchObject({
      at: 0,
      summary: expect.stringMatching(/explains all [\d,]+ lines/),
    });
    expect(recording?.steps).toBeGreaterThan(100);
    expect(variables).not.toContain('msgs');
    const logged = new Map(files.map(({ path, text }) => [path, text.split('\n')]));
    const received = new Set<string>();
    for (let n = 0; n < 100; n++) {
      const { steps, scene } = await session.view(pathTo(n));
      expect(steps).toHaveLength(1);
      const [file = '', line] = steps[0]?.logged?.split(':') ?? [];
      expect(JSON.parse(logged.get(file)?.[Number(line) - 1] ?? '{}')).toMatchObject({
        action: steps[0]?.action,
      });
      expect(scene?.servers.map(({ name }) => name)).toEqual(['n1', 'n2', 'n3']);
      const message = scene?.messages.find(({ id }) => id === steps[0]?.message);
      if (message !== undefined)
        received.add(`${message.type} to ${message.to === steps[0]?.server}`);
    }
    expect(received.size).toBeGreaterThan(1);
    expect([...received].every((one) => one.endsWith('to true'))).toBe(true);
  });
});

describe('a log line that the specification rejects', async () => {
  let planted = '';
  const session = await open(
    await logsOf('raft', (text) => {
      const line = JSON.parse(text);
      if (planted !== '' || line.action !== 'BecomeLeader') return text;
      planted = line.seen.state;
      return JSON.stringify({ ...line, seen: { ...line.seen, currentTerm: 70 } });
    }),
  );
  const { at = 0, steps, summary } = session.about.recording ?? {};

  it('for a log that fails validation, the explorer opens at the rejected line and shows the differing value', async () => {
    expect(planted).toBe('Leader');
    expect(summary).toMatch(
      /^n\d\.ndjson:\d+: the specification and the log disagree on currentTerm after this action/,
    );
    expect(at).toBe(steps);
    const { steps: next, path } = await session.view(pathTo(at));
    expect(next).toMatchObject([
      {
        action: 'BecomeLeader',
        side: 'code',
        difference: expect.stringContaining('currentTerm: the log has 70'),
      },
    ]);
    expect((await session.view(path)).failure).toMatchObject({
      servers: [next[0]?.server],
      variables: ['currentTerm'],
    });
    await expect(session.view(pathTo(at + 1))).rejects.toThrow('disagree on currentTerm');
    expect(await session.guards(path, 'BecomeLeader', [])).toEqual([]);
  });

  it('if the specification rejects a line of a log, the explorer can still search and step through the lines before it', async () => {
    const before = await session.view(pathTo(at - 1));
    const guards = await session.guards(before.path, before.steps[0]?.action ?? '', []);
    expect(guards.length).toBeGreaterThan(0);
    expect(guards.map(({ result }) => result)).not.toContain('fails');
    const found = await session.search(
      pathTo(0),
      '\\E i \\in Server : state[i] = "Candidate"',
      () => true,
    );
    expect(found).toMatchObject({ found: true });
    if (found.found)
      expect((await session.view(found.path)).scene?.servers.map(({ role }) => role)).toContain(
        'Candidate',
      );
    expect(await session.walk(pathTo(at - 3), 1, 10)).toEqual(pathTo(at));
  });
});

describe('logs with more lines than the page keeps', async () => {
  const texts = await nodeHost.specifications();
  const path = traceSpecifications.raft ?? '';
  const spec = sourceOf(texts, path);
  const config = sourceOf(texts, path.replace(/tla$/, 'cfg'));
  const limited = (files: readonly TextFile[]) =>
    behaviourOf(
      { files },
      { spec, config, read: readerOf(texts, librariesOf(texts, path)) },
      () => {},
      10,
    );

  it('if the explorer shows only the first 10 lines of a log, it says how many more lines follow', async () => {
    const { events, summary, end } = limited(await logsOf('raft'));
    expect(events).toHaveLength(10);
    expect(summary).toMatch(/explains all [\d,]+ lines.* shows only the first 10 lines/);
    expect(end).toMatch(/The logs continue for [\d,]+ lines/);
  });

  it('for a long log that fails validation, the explorer shows only the lines just before the rejected one', async () => {
    const files = await logsOf('raft', (line) =>
      line.replace('"AdvanceCommitIndex","seen":{"commitIndex":', '$&9'),
    );
    const whole = await open(files);
    const { events, summary } = limited(files);
    const first = (whole.about.recording?.steps ?? 0) - 10;
    const last = await Promise.all(events.map((_, n) => whole.view(pathTo(first + n))));
    expect(events).toHaveLength(10);
    expect(events.map(({ event }) => event.action)).toEqual(
      last.map(({ steps }) => steps[0]?.action),
    );
    expect(summary).toContain('only the last 10 lines before this line');
  });
});

it('the explorer rejects logs from different clusters, and files that are not logs', async () => {
  const [first, second] = await logsOf('raft');
  const [other] = await logsOf('multi-paxos');
  if (first === undefined || second === undefined || other === undefined)
    throw new Error('there are no logs');
  await expect(open([first, { ...other, path: 'other.ndjson' }])).rejects.toThrow(
    /n1\.ndjson and other\.ndjson are/,
  );
  await expect(open([second, { path: 'x.ndjson', text: 'no log' }])).rejects.toThrow(
    'x.ndjson is not a trace log',
  );
});
