/** Runs nodes in an adapter's process. */
import { type Fields, typedAs } from '../../runner/index.ts';
import type { ChildDriver } from '../../runner/index-node.ts';
import { type Nodes, statusOf } from './nodes.ts';

/** The network carries a child's `message` and `payload` together, and reports show only the first. */
export function childNodes(driver: ChildDriver): Nodes {
  const due = new Map<string, boolean>();
  function* ask(request: Parameters<ChildDriver['keep']>[0]): ReturnType<Nodes['step']> {
    const seen = yield* driver.keep(request);
    if ('error' in seen) return seen;
    const { kit, ...variables } = seen.variables;
    const status = statusOf(kit ?? {});
    due.set(request.node, status.due);
    return { variables, status, sent: seen.sent?.map(({ to, ...parts }) => ({ to, message: parts })) };
  }
  return {
    get pending() {
      return driver.pending;
    },
    create: (node, names) => ask({ node, create: { peers: names.filter((name) => name !== node) } }),
    step: (node, step) => ask({ node, step: step.type === 'Deliver' ? { ...step, ...typedAs<Fields>(step.message) } : step }),
    isDue: (node) => due.get(node) === true,
    content: (parts) => typedAs<Fields>(parts).message ?? typedAs<Fields>(parts).payload,
    // biome-ignore lint/correctness/useYield: only nodes in this thread must wait for their teardown
    *close() {
      driver.close();
    },
  };
}
