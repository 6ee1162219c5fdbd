/** Checks a specification that the user types into the page, like `lockstep check` with one thread and no disk. */

import { type CheckResult, checkModel, Heap, loadModel, TlaError, type Trace } from '../../checker/index.ts';
import { parseConfig } from '../../checker/internal.ts';
import { writeItfTrace } from '../../itf/index.ts';
import { messageOf } from '../../text/message.ts';
import { folderOf, readerOf, sourceOf, type Texts } from '../api/host.ts';
import type { Checked, Subject } from '../api/types.ts';

/** The maximum number of states in the page. Larger models need the command line. */
const MAX_STATES = 3_000_000;

/**
 * Model checks a specification.
 * @param progress is called with the number of distinct states so far
 * @throws TlaError if the specification cannot be checked
 */
export function check(subject: Extract<Subject, { readonly kind: 'spec' }>, progress: (states: number) => void): Checked {
  const texts: Texts = new Map(subject.files.map(({ path, text }) => [path, text]));
  const read = readerOf(texts, [...new Set(subject.files.map(({ path }) => folderOf(path)))]);
  const heap = new Heap();
  const config = sourceOf(texts, subject.config);
  const model = loadModel(sourceOf(texts, subject.module), config, read, heap);
  const printed: string[] = [];
  const result = checkModel(model, {
    maxStates: MAX_STATES,
    onProgress: ({ distinct }) => progress(distinct),
    onPrint: (text) => printed.push(text),
  });
  const { verdict, distinct, generated, depth, error, trace } = result;
  const { invariants, properties } = parseConfig(config);
  const claims = [...invariants, ...properties].map(({ name }) => name);
  return {
    verdict,
    counts: { distinct, generated, depth },
    said: [sentence(result, claims), ...(error === undefined ? [] : [error.render()])].join('\n'),
    printed,
    trace: trace === undefined ? undefined : writeItfTrace(itfOf(trace), heap),
  };
}

function itfOf({ variables, states, loop }: Trace): Parameters<typeof writeItfTrace>[0] {
  return {
    vars: variables,
    states: states.map(({ values }, index) => ({ index, values, action: undefined })),
    loop,
    description: undefined,
  };
}

function sentence({ verdict, property, message, distinct, depth, trace }: CheckResult, claims: readonly string[]): string {
  const steps = (trace?.states.length ?? 1) - 1;
  const counted = `${steps} step${steps === 1 ? '' : 's'}`;
  const after = steps === 0 ? 'in an initial state' : `after ${counted}, on a shortest path`;
  switch (verdict) {
    case 'ok': {
      const where = `in all ${distinct.toLocaleString('en')} reachable states, to depth ${depth}`;
      return claims.length === 0 ? `Explored ${where}. The configuration names no property.` : `Proved ${where}: ${claims.join(', ')}.`;
    }
    case 'assumption':
      return `The assumption ${property ?? ''} does not hold.`;
    case 'deadlock':
      return `Deadlock ${after}: no further step is possible. If the system may end there, add CHECK_DEADLOCK FALSE to the configuration.`;
    case 'safety':
      return `${property} does not hold ${after}.`;
    case 'liveness':
      return `${property} does not hold in an infinite behaviour: ${counted}, and then a cycle.`;
    case 'incomplete':
      return `Not proved: ${message ?? 'the search did not end'}. The command \`lockstep check\` has no such limit.`;
    case 'error':
      return `Not proved: an expression has no value ${after}.`;
  }
}

/** The message of an error. For an error in a specification, it includes the location, the line and a caret. */
export function errorText(error: unknown): string {
  if (error instanceof TlaError) return error.render();
  return messageOf(error);
}
