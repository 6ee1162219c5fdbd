/** Recognises the files in which an earlier run saved its random walks. */
import type { FileSeries } from '../../support/index-node.ts';

/** The embedded engine and Apalache write these. Some of Apalache's traces are saved unchanged. */
export const ITF_BEHAVIOURS: FileSeries = {
  includes: (name) => /^behaviour-\d+\.itf\.json$/.test(name),
  signature: /^\{\s+"#meta": \{"format":"ITF"|"Created by Apalache/,
};

/** TLC appends the numbers of the worker and of the behaviour to the prefix. */
export function tlcBehaviours(prefix: string): FileSeries {
  return {
    includes: (name) => name.startsWith(prefix) && /^_\d+_\d+$/.test(name.slice(prefix.length)),
    signature: /^-{16} MODULE .*_\d+_\d+ -{17}/,
  };
}
