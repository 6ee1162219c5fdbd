/** Explorer sessions for a model with its code, and for a specification alone. */
import { describe, expect, it } from 'vitest';
import type { Path, Place, Session, Step } from '../../../conformance/explorer/api/types.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from './host.ts';

const library = await createLibrary(nodeHost);
const START: Path = { initial: 0, steps: [] };

const textOf = ({ action, parameters }: Step): string => `${action}(${parameters.join(', ')})`;

/** Takes the steps with these labels, in order. */
async function follow(session: Session, names: readonly string[]): Promise<Path> {
  let path = START;
  for (const name of names) {
    const { steps } = await session.view(path);
    const step = steps.findIndex((s) => textOf(s) === name);
    expect(step, `${name} among ${steps.map(textOf).join(' ')}`).toBeGreaterThanOrEqual(0);
    path = { ...path, steps: [...path.steps, step] };
  }
  return path;
}

const ELECTION = [
  'Timeout(s1)',
  'UpdateTerm(s2, 1)',
  'HandleRequestVoteRequest(s2, s1)',
  'HandleRequestVoteResponse(s1, s2)',
  'BecomeLeader(s1)',
];

describe('a model with its code', async () => {
  const session = await library.open({ kind: 'model', protocol: 'raft', model: 'replication' });
  const elected = await follow(session, ELECTION);

  it('after a Raft election is stepped through in the explorer, specification and code offer the same next steps', async () => {
    const view = await session.view(elected);
    expect(view.steps.map(textOf)).toContain('AppendEntries(s1, s2)');
    expect(view.steps.every((s) => s.side === 'both')).toBe(true);
    expect(view.variables.find((v) => v.name === 'state')?.value).toEqual({
      kind: 'function',
      entries: ['Leader', 'Follower', 'Follower'].map((role, i) => [
        { kind: 'atom', text: `s${i + 1}` },
        { kind: 'atom', text: `"${role}"` },
      ]),
    });
    expect(view.properties).toContainEqual({ name: 'ElectionSafety', holds: true });
  });

  it("the explorer shows an action's full source in both the specification and the code", async () => {
    const action = session.about.actions.find((a) => a.name === 'AdvanceCommitIndex');
    const shown = async (place: Place | undefined): Promise<readonly string[]> =>
      place === undefined
        ? []
        : (await session.text(place.path)).split('\n').slice(place.line - 1, place.endLine);
    const spec = await shown(action?.spec);
    const code = await shown(action?.code);
    expect([spec[0], code[0]]).toEqual([
      expect.stringMatching(/^\\\* /),
      expect.stringMatching(/^\/\*\* Raft!AdvanceCommitIndex/),
    ]);
    expect([spec.at(-1), code.at(-1)]).toEqual([expect.stringContaining('UNCHANGED'), '}']);
  });

  it('the explorer reports the failing guard of a disabled action', async () => {
    const guards = await session.guards(elected, 'Timeout', ['s1']);
    expect(guards.map((g) => [g.text, g.result])).toContainEqual([
      'i \\in Electable[currentTerm[i] + 1]',
      'fails',
    ]);
  });

  it("the explorer's search finds a path from the current state to a state that satisfies the user's TLA+ expression", async () => {
    const { path } = await session.view(elected);
    const found = await session
      .search(path, 'state["s1"] = 1 \\/ \\E i \\in Server : commitIndex[i] > 0', () => true)
      .catch(String);
    expect(found).toMatch(/line 1, column/);
    const result = await session.search(
      path,
      '\\E i \\in Server \\ {s1} : state[i] = "Candidate"',
      () => true,
    );
    expect(result).toMatchObject({ found: true });
    if (result.found) expect(result.path.steps).toHaveLength(ELECTION.length + 1);
  });

  it('a random walk is determined by its seed', async () => {
    const walked = await session.walk(START, 7, 12);
    expect(walked.steps).toHaveLength(12);
    expect(await session.walk(START, 7, 12)).toEqual(walked);
    expect(await session.walk(START, 8, 12)).not.toEqual(walked);
  });

  it('the explorer rejects a path with a step that does not exist', async () => {
    await expect(session.view({ initial: 0, steps: [0, 99] })).rejects.toThrow(
      'state 2 has no possible step 100',
    );
  });
});

describe('a specification alone', () => {
  it('the explorer can load traces and search states for a specification that has no implementation', async () => {
    const spec = [
      '---- MODULE Count ----',
      'EXTENDS Integers',
      'VARIABLE x',
      'Init == x \\in {0, 5}',
      "Up == x < 6 /\\ x' = x + 1",
      'Small == x < 6',
      '====',
    ];
    const files = [
      { path: 'Count.tla', text: spec.join('\n') },
      { path: 'Count.cfg', text: 'INIT Init\nNEXT Up\nINVARIANT Small\n' },
    ];
    const session = await library.open({
      kind: 'spec',
      files,
      module: 'Count.tla',
      config: 'Count.cfg',
    });
    expect(await session.initial()).toHaveLength(2);
    const states = [5, 6].map((x) => ({ x: { '#bigint': String(x) } }));
    const { path } = await session.load({
      path: 'up.itf.json',
      text: JSON.stringify({ vars: ['x'], states }),
    });
    expect((await session.view(path)).variables).toEqual([
      { name: 'x', value: { kind: 'atom', text: '6' } },
    ]);
    const down = JSON.stringify({ vars: ['x'], states: states.toReversed() });
    await expect(session.load({ path: 'down.itf.json', text: down })).rejects.toThrow(
      'not an initial state',
    );
    const result = await session.search(START, '~ Small', () => true);
    expect(result).toMatchObject({ found: true });
    if (!result.found) return;
    const view = await session.view(result.path);
    expect(view.steps).toEqual([]);
    expect(view.properties).toEqual([{ name: 'Small', holds: false }]);
  });
});

it.each([
  ['1', true],
  ['RandomElement(1..9)', false],
])('a search from x = %s that finds nothing reports complete: %s', async (value, complete) => {
  const body = `EXTENDS Integers, TLC\nVARIABLE x\nInit == x = ${value}\nNext == x' = x`;
  const files = [
    { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====` },
    { path: 'M.cfg', text: 'INIT Init\nNEXT Next\n' },
  ];
  const session = await library.open({ kind: 'spec', files, module: 'M.tla', config: 'M.cfg' });
  const result = await session.search(START, 'x = 0', () => true);
  expect(result).toEqual({ found: false, states: 1, complete });
});
