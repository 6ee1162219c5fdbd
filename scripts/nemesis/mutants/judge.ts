/** Checks a trial's logs against the specification, and its history for linearizability. */
import { createHash } from 'node:crypto';
import {
  judgeHistory,
  violationText,
} from '../../../conformance/clusters/linearizability/index.ts';
import { keyValueModel } from '../../../conformance/clusters/linearizability/key-value.ts';
import { findSpec } from '../../../conformance/runner/project/spec-files.ts';
import { ProcessLog } from '../../../conformance/runner/validate/log.ts';
import { Specification } from '../../../conformance/runner/validate/specification.ts';
import { Validator } from '../../../conformance/runner/validate/validator.ts';
import type { Trial } from './trial.ts';

export function checksumOf({ logs, history }: Trial): string {
  return createHash('sha256')
    .update(JSON.stringify([[...logs], history]))
    .digest('hex');
}

export interface Judged {
  /** Why the clients' history is not linearizable. */
  readonly history: string | undefined;
  /** Why the specification rejects the logs. */
  readonly logs: string | undefined;
}

/** @param spec the trace specification @throws Error if a check could not finish */
export function judgeTrial(root: string, spec: string, { logs, history }: Trial): Judged {
  const judged = judgeHistory(keyValueModel, history);
  const open = (): readonly ProcessLog[] =>
    [...logs].map(([name, lines]) => new ProcessLog({ name, lines }, 0));
  const [first] = open();
  const specification = new Specification(findSpec(root, spec, {}), first?.header.groups[0] ?? {});
  const { verdict, at, message } = new Validator(specification, open(), 0, {
    areWhole: true,
  }).run();
  if (verdict === 'incomplete') throw new Error(`the logs could not be judged: ${message}`);
  return {
    history:
      judged.verdict === 'violation' ? judged.violations.map(violationText).join('\n') : undefined,
    logs:
      at &&
      `${at.file}:${at.line}: ${at.action}: ${at.message} ${at.differences.map((d) => d.variable).join(' ')}`.trim(),
  };
}
