/**
 * Runs the basic protocols in clusters that are too large to search. The guarantees are written
 * here anew, without the specification.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as pullInputs from '../../../conformance/bindings/basic/pull-raft.ts';
import * as raftInputs from '../../../conformance/bindings/basic/raft.ts';
import type { Code } from '../../../conformance/bindings/basic/server.ts';
import { Random } from '../../../conformance/checker/index.ts';
import * as pull from '../../../src/basic/pull-raft.ts';
import * as raft from '../../../src/basic/raft.ts';
import { at, mapOf, type Tagged } from '../../../src/core/index.ts';
import '../../seed.ts';

type Cluster = { size: number; seed: number };

/**
 * Takes random steps, and throws if a guarantee fails. Returns the number of terms that have a
 * committed entry.
 */
// biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
function run<S extends pull.State, M extends { from: string; to: string }, I extends Tagged>(
  code: Code<S, M, I>,
  inputs: {
    ownInputs(servers: string[], values: string[], indexes: number[]): readonly I[];
    inputsFor(m: M): readonly I[];
  },
  { size, seed }: Cluster,
): number {
  const random = new Random(seed);
  const names = Array.from({ length: size }, (_, n) => `s${n + 1}`);
  const servers = { ...mapOf(names, (i) => code.Init(i, names)) };
  const sent: M[] = [];
  const leaders = new Map<number, string>();
  const committed: { entry: pull.Entry; term: number }[] = [];
  let stalled = new Set<string>();

  function check(s: S): void {
    for (const entry of s.log.slice(committed.length, s.commitIndex))
      committed.push({ entry, term: s.currentTerm });
    const known = committed.filter(
      ({ term }, k) => k < s.commitIndex || (s.state === 'Leader' && term < s.currentTerm),
    );
    if (known.some(({ entry }, k) => entry.value !== s.log[k]?.value))
      throw new Error('a committed entry is missing');
    if (s.state !== 'Leader') return;
    if ((leaders.get(s.currentTerm) ?? s.id) !== s.id) throw new Error('a term has two leaders');
    leaders.set(s.currentTerm, s.id);
  }

  function take(i: string, input: I): void {
    const step = code.Next(at(servers, i), input);
    if (step === undefined) return;
    servers[i] = step.state;
    sent.push(...step.send);
    check(step.state);
  }

  const anyServer = () => `s${1 + random.below(size)}`;
  for (let n = 0; n < 250; n++) {
    const s = at(servers, anyServer());
    if (random.below(20) === 0)
      stalled = new Set(
        Array.from({ length: random.below(size * size) }, () => anyServer() + anyServer()),
      );
    if (random.below(100) === 0) servers[s.id] = code.Restart(s);
    for (const server of Object.values(servers)) {
      const other =
        server.state === 'Leader' || random.below(2) === 0
          ? anyServer()
          : ([...leaders.values()].at(-1) ?? server.id);
      // One in so many of these inputs is taken. A candidate that pulls gives up.
      const rarity: Record<string, number> = {
        Timeout: 25 * size,
        ClientRequest: 4,
        PullEntries: server.state === 'Candidate' ? 10 : 2,
      };
      for (const input of inputs.ownInputs(
        [other],
        [`v${n}`],
        [server.log.length - random.below(3)],
      ))
        if (random.below(rarity[input.type] ?? 1) === 0) take(server.id, input);
    }
    // Messages wait on a stalled link. Others may be lost, overtaken or duplicated.
    for (const m of sent.splice(0)) {
      const fate = random.below(12);
      if (stalled.has(m.from + m.to) || fate === 0) sent.push(m);
      else if (fate > 1) for (const input of inputs.inputsFor(m)) take(m.to, input);
      if (fate === 2 && !stalled.has(m.from + m.to)) sent.push(m);
    }
  }
  return new Set(committed.map(({ entry }) => entry.term)).size;
}

const clusters = (size: number) =>
  fc.noBias(fc.record({ size: fc.constant(size), seed: fc.nat() }));

describe.each([
  ['basic Raft', (cluster: Cluster) => run(raft, raftInputs, cluster)],
  ['basic pull-based Raft', (cluster: Cluster) => run(pull, pullInputs, cluster)],
])('%s', (_, go) => {
  it.each([3, 5, 7])(
    'keeps one leader per term and all committed entries, with %i servers',
    (size) => {
      const terms: number[] = [];
      const property = fc.property(clusters(size), (cluster) => void terms.push(go(cluster)));
      fc.assert(property, { numRuns: 15, endOnFailure: true });
      // A run proves little unless several leaders commit.
      expect(Math.max(...terms)).toBeGreaterThan(1);
    },
  );
});

it('such runs lose a committed entry if candidates claim to have the newest log', () => {
  const Next: typeof pull.Next = (s, input) => {
    const step = pull.Next(s, input);
    const boast = (m: pull.Message) =>
      m.type === 'RequestVote' ? { ...m, body: { ...m.body, lastLogTerm: m.term } } : m;
    return step && { ...step, send: step.send.map(boast) };
  };
  const property = fc.property(
    clusters(5),
    (cluster) => void run({ ...pull, Next }, pullInputs, cluster),
  );
  expect(fc.check(property, { numRuns: 30, endOnFailure: true }).errorInstance).toEqual(
    new Error('a committed entry is missing'),
  );
});
