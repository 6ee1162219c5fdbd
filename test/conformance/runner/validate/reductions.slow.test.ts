/**
 * The optimized definitions in the trace configurations accept the same logs as the original
 * definitions.
 */
import { describe, expect, it } from 'vitest';
import { traceSpecifications } from '../../../../conformance/bindings/traces.ts';
import { findSpec } from '../../../../conformance/runner/project/spec-files.ts';
import { commonHeader, ProcessLog } from '../../../../conformance/runner/validate/log.ts';
import type { ValidationResult } from '../../../../conformance/runner/validate/result.ts';
import {
  Specification,
  type SpecificationFiles,
} from '../../../../conformance/runner/validate/specification.ts';
import type { Limits } from '../../../../conformance/runner/validate/stops.ts';
import { Validator } from '../../../../conformance/runner/validate/validator.ts';
import { PROTOCOLS } from '../../../../src/replica/protocols/index.ts';
import { EVENTFUL, type Logs, tracedRun } from './traced-run.ts';

/**
 * Matches the optimizing overrides. The overrides of model bounds stay, because real servers are
 * unbounded.
 */
const REPLACED =
  /^ +(Committable|CommittedBy|Votes|Put|Learned|DecidedByVoters|Electorates|LastAgain) <- .*\n/gm;

function validated(
  logs: Logs,
  files: SpecificationFiles,
  limits: Partial<Limits> = {},
): ValidationResult {
  const sources = () => [...logs].map(([name, lines]) => new ProcessLog({ name, lines }, 0));
  return new Validator(
    new Specification(files, commonHeader(sources()).groups[0] ?? {}),
    sources(),
    0,
    limits,
  ).run();
}

describe.each(PROTOCOLS)('logs of %s', (protocol) => {
  const files = findSpec(process.cwd(), traceSpecifications[protocol] ?? '', {});

  it('log validation gives the same result whether or not the .cfg file overrides TLA+ definitions with faster versions', async () => {
    const logs = await tracedRun({ protocol, seed: 2, steps: 200 });
    const plain = {
      ...files,
      config: { ...files.config, text: files.config.text.replace(REPLACED, '') },
    };
    expect(plain.config.text).not.toBe(files.config.text);
    const results = [files, plain].map((some) => validated(logs, some));
    expect(results[0]).toMatchObject({ verdict: 'explained', at: undefined });
    expect(results[1]).toEqual(results[0]);
    expect(results[0]?.events).toBeGreaterThan(300);
  });

  it("a correct cluster's logs are still accepted if the validator frequently discards old values and messages to save memory", async () => {
    const logs = await tracedRun({ protocol, seed: 2, steps: 1400, mix: EVENTFUL });
    expect(
      [...logs.values()].flat().filter((line) => line.includes('"TakeSnapshot"')).length,
    ).toBeGreaterThan(20);
    expect(validated(logs, files, { garbage: 3000, messages: 300 })).toMatchObject({
      verdict: 'explained',
      at: undefined,
    });
  });
});
