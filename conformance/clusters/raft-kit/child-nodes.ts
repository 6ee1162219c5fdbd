/** Runs nodes in an adapter's process. */
import { type Failure, type Fields, typedAs } from '../../runner/index.ts';
import type { ChildDriver } from '../../runner/index-node.ts';
import { type Input, type Nodes, type Output, statusOf } from './nodes.ts';
import { type Mode, PackedProtocol } from './packed.ts';

type Protocol = Required<Pick<Nodes, 'create' | 'stepAll' | 'content'>>;
type Request = Parameters<ChildDriver['keep']>[0];

function requestOf(node: string, step: Input): Request {
  return {
    node,
    step: step.type === 'Deliver' ? { ...step, ...typedAs<Fields>(step.message) } : step,
  };
}

/**
 * The protocol of docs/raft-kit.md. The network carries `message` and `payload` together,
 * and reports show only the first.
 */
function jsonProtocol(driver: ChildDriver): Protocol {
  const states = new Map<string, { readonly text: string; readonly variables: Fields }>();
  function outputOf(
    node: string,
    seen: Pick<Output, 'variables' | 'sent'> | Failure,
  ): Output | Failure {
    if ('error' in seen) return seen;
    const { kit, ...variables } = seen.variables;
    const text = JSON.stringify(variables);
    const old = states.get(node);
    // The kit does no work for an object that it has seen.
    const state = old?.text === text ? old : { text, variables };
    states.set(node, state);
    return {
      variables: state.variables,
      status: statusOf(kit ?? {}),
      sent: seen.sent?.map(({ to, ...parts }) => ({ to, message: parts })),
    };
  }
  return {
    *create(node, names) {
      states.delete(node);
      return outputOf(
        node,
        yield* driver.keep({ node, create: { peers: names.filter((name) => name !== node) } }),
      );
    },
    *stepAll(steps) {
      const results = yield* driver.keepAll(steps.map(({ name, input }) => requestOf(name, input)));
      return results.map((seen, i) => outputOf(steps[i]?.name ?? '', seen));
    },
    content: (parts) => typedAs<Fields>(parts).message ?? typedAs<Fields>(parts).payload,
  };
}

/** @param stallsHandlers whether a handler may be stalled, so that later inputs overlap with it */
export function childNodes(driver: ChildDriver, stallsHandlers: boolean): Nodes {
  const due = new Map<string, boolean>();
  let protocol = jsonProtocol(driver);
  const mode: Mode = { isTracing: false, isLate: false };
  function noted(name: string | undefined, result: Output | Failure | undefined): Output | Failure {
    if (name === undefined || result === undefined)
      throw new Error('internal: the results do not match the steps');
    if (!('error' in result)) due.set(name, result.status.due);
    return result;
  }
  return {
    get unawaited() {
      return driver.unawaited;
    },
    setTracing(isOn) {
      mode.isTracing = isOn;
    },
    get hasLateTimers() {
      return protocol instanceof PackedProtocol;
    },
    setLateTimers(isOn) {
      mode.isLate = isOn;
    },
    *create(name, names) {
      const version = yield* driver.packedVersion();
      if (version !== undefined && !(protocol instanceof PackedProtocol))
        protocol = new PackedProtocol(driver, version, stallsHandlers, mode);
      return noted(name, yield* protocol.create(name, names));
    },
    *step(name, input) {
      const results = yield* protocol.stepAll([{ name, input }]);
      return noted(name, results[0]);
    },
    *stepAll(steps) {
      const results = steps.length === 0 ? [] : yield* protocol.stepAll(steps);
      return results.map((result, i) => noted(steps[i]?.name, result));
    },
    isDue: (name) => due.get(name) === true,
    content: (message) => protocol.content(message),
    // biome-ignore lint/correctness/useYield: only nodes in this thread must wait for their teardown
    *close() {
      driver.close();
    },
  };
}
