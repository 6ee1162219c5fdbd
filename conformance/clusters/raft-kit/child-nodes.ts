/** Runs nodes in an adapter's process. */
import { type Failure, type Fields, typedAs } from '../../runner/index.ts';
import type { ChildDriver } from '../../runner/index-node.ts';
import { type Input, type Nodes, type Output, statusOf } from './nodes.ts';

type Request = Parameters<ChildDriver['keep']>[0];

function requestOf(node: string, step: Input): Request {
  return { node, step: step.type === 'Deliver' ? { ...step, ...typedAs<Fields>(step.message) } : step };
}

/** The network carries a child's `message` and `payload` together, and reports show only the first. */
export function childNodes(driver: ChildDriver): Nodes {
  const due = new Map<string, boolean>();
  function* ask(request: Request): ReturnType<Nodes['step']> {
    return outputOf(request.node, yield* driver.keep(request));
  }
  function outputOf(node: string, seen: Pick<Output, 'variables' | 'sent'> | Failure): Output | Failure {
    if ('error' in seen) return seen;
    const { kit, ...variables } = seen.variables;
    const status = statusOf(kit ?? {});
    due.set(node, status.due);
    return { variables, status, sent: seen.sent?.map(({ to, ...parts }) => ({ to, message: parts })) };
  }
  return {
    get pending() {
      return driver.pending;
    },
    create: (node, names) => ask({ node, create: { peers: names.filter((name) => name !== node) } }),
    step: (node, step) => ask(requestOf(node, step)),
    *stepAll(steps) {
      if (steps.length === 0) return [];
      const results = yield* driver.keepAll(steps.map(({ name, input }) => requestOf(name, input)));
      return results.map((seen, i) => outputOf(steps[i]?.name ?? '', seen));
    },
    isDue: (node) => due.get(node) === true,
    content: (parts) => typedAs<Fields>(parts).message ?? typedAs<Fields>(parts).payload,
    // biome-ignore lint/correctness/useYield: only nodes in this thread must wait for their teardown
    *close() {
      driver.close();
    },
  };
}
