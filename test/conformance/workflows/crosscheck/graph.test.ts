/**
 * Compares our checker's state graph with a graph recorded from TLC, and with altered copies of
 * that graph.
 */
import { describe, expect, it } from 'vitest';
import type { Model } from '../../../../conformance/checker/published.ts';
import { embeddedEngine } from '../../../../conformance/engines/embedded/engine.ts';
import type { DotEdge, StateGraph } from '../../../../conformance/engines/engine.ts';
import { ownModel } from '../../../../conformance/engines/tlc/answer.ts';
import { readDot } from '../../../../conformance/engines/tlc/trace.ts';
import {
  compareGraph,
  crosscheck,
  graphObstacle,
} from '../../../../conformance/workflows/crosscheck/run.ts';
import { GRAPH, questionOf, RECORDED } from '../../engines/tlc/recorded.ts';
import { fake } from './fakes.ts';

const recorded = RECORDED.find(({ name }) => name === 'live') ?? expect.fail('no such recording');
const question = questionOf(recorded);
const modelOf = async (): Promise<Model> => (await ownModel(question)) ?? expect.fail('no model');
const graph = await readDot(GRAPH);

const withEdges = (edges: readonly DotEdge[]): StateGraph => ({ ...graph, edges });

describe('the graph of a model', () => {
  it("our checker's state graph equals the graph recorded from TLC", async () => {
    const found = compareGraph(await modelOf(), graph);
    expect(found).toEqual({
      states: 79,
      steps: new Set(graph.edges.map((e) => `${e.from} ${e.to} ${e.action?.replace(/\(.*/, '')}`))
        .size,
    });
  });

  const [first, ...rest] = graph.edges;
  if (first === undefined) throw new Error('no edges');
  const [origin] = [...graph.nodes.values()].filter(({ initial }) => initial);
  if (origin === undefined) throw new Error('no initial state');
  const other =
    graph.edges.find((e) => e.from === first.from && e.action !== first.action)?.to ?? '';
  const wrong: readonly (readonly [what: string, StateGraph, tlc: RegExp])[] = [
    ['lacks a step', withEdges(rest), /no step that the other has not/],
    [
      'has one more step',
      withEdges([...graph.edges, { from: first.from, to: first.from, action: 'Step(p1,1)' }]),
      /^Step beside/,
    ],
    [
      'has a step of another action',
      withEdges([{ ...first, action: 'Leap' }, ...rest]),
      /^Leap beside/,
    ],
    [
      'has a step to another state',
      withEdges([{ ...first, to: first.from }, ...rest]),
      /^Step beside/,
    ],
    [
      'has another initial state',
      {
        ...graph,
        nodes: new Map(
          [...graph.nodes].map(([id, node]) => [id, { ...node, initial: id === other }]),
        ),
      },
      /^1 initial states, 0 of them the same$/,
    ],
  ];
  it.each(wrong)(
    "a cross-check reports how TLC's state graph differs from the built-in checker's (for example, TLC's graph %s)",
    async (_, changed, tlc) => {
      expect(compareGraph(await modelOf(), changed).difference?.tlc).toMatch(tlc);
    },
  );

  it('graphs are not compared for a model with action constraints or no initial predicate', async () => {
    const model = await modelOf();
    expect(graphObstacle(model)).toBeUndefined();
    const [property] = model.liveness;
    expect(
      graphObstacle({ ...model, actionConstraints: property === undefined ? [] : [property] }),
    ).toBe('it has action constraints');
    expect(graphObstacle({ ...model, init: undefined })).toBe('it has no behaviour');
  });
});

describe('crosscheck with graphs', () => {
  const ask = async (told: StateGraph | undefined, graphs = true) => {
    const tlc = fake('tlc', ({ graph: wanted }) => ({
      ...(wanted === true && told !== undefined ? { graph: told } : {}),
      generated: 137,
      distinct: 79,
      depth: 7,
    }));
    const subject = { name: 'live', ...question };
    const [report] = await crosscheck([subject], [embeddedEngine(), tlc], {
      workers: 1,
      length: 8,
      graphs,
    });
    return report ?? expect.fail('no report');
  };

  it('crosscheck passes on equal graphs and reports their size', async () => {
    expect(await ask(graph)).toMatchObject({
      verdict: 'agree',
      graph: { states: 79 },
      differences: [],
    });
    expect((await ask(graph, false)).graph).toBeUndefined();
  });
  it('crosscheck fails if the graphs differ although the counts are equal', async () => {
    const report = await ask(
      withEdges(graph.edges.map((e, i) => (i === 0 ? { ...e, to: e.from } : e))),
    );
    expect(report).toMatchObject({ verdict: 'disagree', differences: [{ field: 'graph' }] });
  });
  it('crosscheck notes when TLC wrote no graph', async () => {
    expect((await ask(undefined)).graph).toEqual({ why: 'TLC wrote none' });
  });
});
