/** Recognises the trace logs of an earlier cluster or simulation. */
import type { FileSeries } from '../support/index-node.ts';

export const TRACE_LOGS: FileSeries = {
  includes: (name) => /^n\d+\.ndjson$/.test(name),
  // A log that was truncated while its server ran begins with an action, and not with the header.
  signature: /^\{"(trace|g|turn)":\d/m,
};
