import { foreignFormats } from '../../../../conformance/bindings/traces.ts';
import { findSpec } from '../../../../conformance/runner/project/spec-files.ts';
import { foreignConstants, processesIn } from '../../../../conformance/runner/validate/foreign.ts';
import type { ValidationResult } from '../../../../conformance/runner/validate/result.ts';
import { Specification } from '../../../../conformance/runner/validate/specification.ts';
import { objectLines } from '../../../../conformance/runner/validate/text/lines.ts';
import { Validator } from '../../../../conformance/runner/validate/validator.ts';

export type Validate = (lines: readonly string[]) => ValidationResult;

/** Compiles a format's specification once, for any logs of the servers that `sample` mentions. */
export function validatorOf(format: string, sample: readonly string[]): Validate {
  const name = `${format}.ndjson`;
  const files = findSpec(process.cwd(), foreignFormats[format] ?? '', {});
  const processes = processesIn(
    new Specification(files, foreignConstants([])),
    objectLines({ name, lines: sample }),
  );
  const spec = new Specification(files, foreignConstants(processes));
  const logs = processes.map((one) => ({
    name,
    header: { protocol: format, process: one, groups: [] },
    turns: () => [].values(),
  }));
  return (lines) =>
    new Validator(spec, logs, 0, { areWhole: true, foreign: { name, lines } }).run();
}
