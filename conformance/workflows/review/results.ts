/**
 * Compares what the calls of a stateful system return in two versions. A specification seldom
 * describes that, so equal steps say nothing about it.
 *
 * Both versions make the same calls on new systems (result-paths.ts). If a result differs, they
 * repeat the calls, because ids and times differ between any two runs (result-samples.ts).
 *
 * Tests: test/conformance/workflows/review/results.slow.test.ts and result-samples.test.ts.
 */
import { type StatefulModel, spaceTime } from '../../runner/index.ts';
import { truncate } from '../../support/index.ts';
import { answerOf, CONFORM_LIMITS, Pool } from '../../support/index-node.ts';
import type { Comparing } from './examples.ts';
import { type ModelChange, type ModelJob, rootOf } from './job.ts';
import { PairedCalls, type Path, pathTo } from './result-paths.ts';
import { type Calls, type Sampled, Sampler } from './result-sampler.ts';
import { changedParts, hasUncomparedPart, type PartChange, type Sample } from './result-samples.ts';
import { unwatched } from './watch.ts';

export interface ResultChanges {
  readonly changes: readonly ModelChange[];
  /** The actions whose results have parts that differ between runs, or that are not data. */
  readonly partlyCompared?: readonly string[];
  /** The reason why a change may have been missed. */
  readonly doubt?: string | undefined;
}

const SOME_CALLS = 'the results of only some calls were compared';

/** @param goOn returns false if the time is up */
export async function compareResults(
  job: ModelJob,
  versions: Comparing,
  [old, now]: readonly [StatefulModel | undefined, StatefulModel | undefined],
  goOn: () => boolean,
): Promise<ResultChanges> {
  const hasResults = [old, now].some((live) => live?.graph.options.driver.hasResults);
  if (old === undefined || now === undefined || !hasResults) return { changes: [] };

  const calls = new PairedCalls(old, now);
  const both = [await versionOf(job, 'before', old), await versionOf(job, 'after', now)] as const;
  const comparison = new Comparison(both, now.variables.nodes);
  try {
    for (const path of calls.paths()) {
      if (!goOn()) break;
      await comparison.compare(path);
    }
  } finally {
    await comparison.close();
  }
  return {
    changes: [...comparison.changed.values()].map((found) => shownChange(versions, found)),
    partlyCompared: [...comparison.partlyCompared],
    doubt: calls.isWhole ? undefined : SOME_CALLS,
  };
}

interface Version {
  readonly sampled: Sampled;
  readonly sampler: Sampler;
}

async function versionOf(
  job: ModelJob,
  version: Sampled['version'],
  live: StatefulModel,
): Promise<Version> {
  const { constants, description } = live;
  const { timeout } = description;
  const setting = { constants, actions: live.actionsOf(0), root: rootOf(job), timeout };
  const sampled = { job, version, setting };
  return { sampled, sampler: await Sampler.of(sampled) };
}

/** A call whose result has changed. */
interface Changed {
  readonly path: Path;
  readonly position: number;
  readonly parts: readonly PartChange[];
}

/**
 * The runs of a path, which go on while some result differs. A number is a seed of `Math.random`.
 * Another thread shows an id or a time that a module takes as it loads. There are enough runs with
 * the first seed that a fair coin separates the versions with a chance below 1 in 10^10.
 */
const RUNS: readonly (number | 'thread')[] = [
  ...[0, 0, 1, 2, 3],
  'thread',
  ...Array.from({ length: 14 }, (_, i) => [0, i + 4]).flat(),
];

class Comparison {
  /** The first change of each action. */
  readonly changed: Map<string, Changed> = new Map();
  readonly partlyCompared: Set<string> = new Set();
  private readonly versions: readonly [Version, Version];
  private readonly nodes: readonly (string | undefined)[];
  private readonly thread: Pool<Sampled & { readonly calls: Calls }, never, Sample>;

  constructor(versions: readonly [Version, Version], nodes: readonly (string | undefined)[]) {
    this.versions = versions;
    this.nodes = nodes;
    this.thread = new Pool({
      size: 1,
      interrupted: () => false,
      module: new URL('./result-sampler.ts', import.meta.url),
      threadLimits: CONFORM_LIMITS,
    });
  }

  async compare(path: Path): Promise<void> {
    const open = [...path.entries()].flatMap(([i, { now }]) =>
      this.changed.has(now.type) ? [] : i,
    );
    for (const found of await this.changesIn(path, open)) {
      const type = path[found.position]?.now.type ?? '';
      if (!this.changed.has(type)) this.changed.set(type, await this.shortened(found));
    }
  }

  /** The earlier calls of a path may not matter. A call that waits may need the later ones. */
  private async shortened(found: Changed): Promise<Changed> {
    const { path, position } = found;
    const call = path[position];
    if (call === undefined) return found;

    for (const shorter of [[...pathTo(call.from), call], path.slice(0, position + 1)]) {
      const [change] = await this.changesIn(shorter, [shorter.length - 1]);
      if (change !== undefined) return change;
    }
    return found;
  }

  /** @param positions the calls to compare */
  private async changesIn(path: Path, positions: readonly number[]): Promise<readonly Changed[]> {
    if (positions.length === 0) return [];
    const node = this.nodes[path[0]?.from.now.node ?? 0];
    const old: Sample[] = [];
    const now: Sample[] = [];
    let changes: readonly Changed[] = positions.map((position) => ({ path, position, parts: [] }));
    for (const run of RUNS) {
      // The versions take turns, so that a real clock cannot separate them.
      old.push(await this.sample(0, { node, path: path.map((call) => call.old) }, run));
      now.push(await this.sample(1, { node, path: path.map((call) => call.now) }, run));
      const last = Math.min(old[0]?.failedAt ?? Infinity, now[0]?.failedAt ?? Infinity);
      changes = changes
        .filter(({ position }) => position <= last)
        .map((one) => ({ ...one, parts: changedParts(old, now, one.position) }))
        .filter(({ parts }) => parts.length > 0);
      if (changes.length === 0) break;
    }

    for (const [position, { now: call }] of path.entries())
      if (!this.partlyCompared.has(call.type) && hasUncomparedPart(now, position))
        this.partlyCompared.add(call.type);
    return changes;
  }

  private async sample(version: 0 | 1, calls: Calls, run: number | 'thread'): Promise<Sample> {
    const { sampled, sampler } = this.versions[version];
    if (run !== 'thread') return sampler.sample(calls, run);

    const job = { ...sampled, calls };
    const [sample] = await this.thread.run(
      [job],
      async (worker) => answerOf(await unwatched(() => worker.run(job))),
      true,
    );
    if (sample === undefined) throw new Error('internal: a thread gave no sample');
    return sample;
  }

  async close(): Promise<void> {
    for (const { sampler } of this.versions) sampler.close();
    await this.thread.close();
  }
}

const WIDTH = 200;

function shownChange(
  { now, variables }: Comparing,
  { path, position, parts }: Changed,
): ModelChange {
  const call = path[position];
  const later = path.slice(position + 1).map(({ text }) => text);
  const lines = (side: 'before' | 'after'): readonly string[] =>
    parts.map((part) => truncate(`${part.place} is ${part[side] ?? 'missing'}`, WIDTH));
  return {
    side: 'code',
    action: call?.now.type ?? '',
    kind: 'result',
    steps: 1,
    refuted: 0,
    link: undefined,
    example: {
      path: path.slice(0, position).map(({ text }) => ({ label: text, changes: [] })),
      isTested: true,
      actingState: [],
      step: truncate([call?.text, ...later].join(', then '), WIDTH),
      before: lines('before'),
      after: lines('after'),
      way: spaceTime(now.model.heap, variables, []),
    },
  };
}
