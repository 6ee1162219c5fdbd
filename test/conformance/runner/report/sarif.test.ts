/**
 * The SARIF 2.1.0 reporter meets the requirements of the schema and of code scanning. A run without
 * a verdict is never a success.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { RULES } from '../../../../conformance/runner/report/finding.ts';
import { sarif } from '../../../../conformance/runner/report/sarif.ts';
import { expectAcceptedByGitHub } from './sarif-limits.ts';
import { failed, open, passed, run } from './support.ts';

interface Location {
  readonly physicalLocation?: {
    readonly artifactLocation: { readonly uri: string; readonly uriBaseId?: string };
    readonly region?: { readonly startLine: number; readonly startColumn?: number };
  };
  readonly message?: { readonly text: string };
}

interface Result {
  readonly ruleId: string;
  readonly ruleIndex: number;
  readonly level: string;
  readonly message: { readonly text: string };
  readonly locations: readonly Location[];
  readonly relatedLocations?: readonly (Location & { readonly id: number })[];
  readonly codeFlows?: readonly {
    readonly threadFlows: readonly {
      readonly locations: readonly { readonly location: Location }[];
    }[];
  }[];
  readonly partialFingerprints: Readonly<Record<string, string>>;
}

interface Document {
  readonly version: string;
  readonly $schema: string;
  readonly runs: readonly {
    readonly tool: {
      readonly driver: {
        readonly name: string;
        readonly version: string;
        readonly rules: readonly { readonly id: string }[];
      };
    };
    readonly originalUriBaseIds: Readonly<Record<string, unknown>>;
    readonly invocations: readonly {
      readonly executionSuccessful: boolean;
      readonly exitCode: number;
      readonly toolExecutionNotifications: readonly {
        readonly message: { readonly text: string };
        readonly associatedRule: { readonly id: string };
      }[];
    }[];
    readonly results: readonly Result[];
  }[];
}

/** Parses a report, and checks the fields that the schema requires. */
function read(text: string): Document['runs'][number] {
  expectAcceptedByGitHub(text);
  const document: Document = JSON.parse(text);
  expect(document.version).toBe('2.1.0');
  expect(document.$schema).toMatch(/sarif-schema-2\.1\.0\.json$/);
  const [one, ...others] = document.runs;
  expect(others).toEqual([]);
  if (one === undefined) throw new Error('there is no run');
  expect(one.tool.driver.rules.map((r) => r.id)).toEqual(Object.keys(RULES));
  for (const result of one.results) {
    expect(one.tool.driver.rules[result.ruleIndex]?.id).toBe(result.ruleId);
    expect(result.message.text).not.toBe('');
    const flow = (result.codeFlows ?? []).flatMap((f) =>
      f.threadFlows.flatMap((t) => t.locations.map((l) => l.location)),
    );
    // GitHub's code scanning requires a physicalLocation in every location, including steps.
    for (const { physicalLocation } of [
      ...result.locations,
      ...(result.relatedLocations ?? []),
      ...flow,
    ]) {
      if (physicalLocation === undefined)
        throw new Error(`a location has no place: ${result.message.text}`);
      const { artifactLocation, region } = physicalLocation;
      expect(artifactLocation.uri).not.toMatch(/[ \\]/);
      if (artifactLocation.uriBaseId === undefined)
        expect(artifactLocation.uri).toMatch(/^file:\/\//);
      else expect(one.originalUriBaseIds).toHaveProperty([artifactLocation.uriBaseId]);
      if (region !== undefined) expect(region.startLine).toBeGreaterThan(0);
    }
  }
  return one;
}

describe('a SARIF document', () => {
  it('a passing run has no results and a successful invocation', () => {
    const { results, invocations, tool } = read(sarif(run([passed('A', 'one')])));
    expect(results).toEqual([]);
    expect(invocations).toMatchObject([
      { executionSuccessful: true, exitCode: 0, toolExecutionNotifications: [] },
    ]);
    expect(tool.driver).toMatchObject({ name: 'lockstep', version: '1.2.3' });
  });

  it('a violation becomes a result with its location and its trace as a code flow', () => {
    const { results, invocations } = read(sarif(run([failed('A', 'one')], { exitCode: 12 })));
    const file = { artifactLocation: { uri: 'spec/a%20b/M.tla', uriBaseId: '%SRCROOT%' } };
    expect(results).toMatchObject([
      {
        ruleId: 'safety',
        level: 'error',
        locations: [{ physicalLocation: { ...file, region: { startLine: 7, startColumn: 3 } } }],
        codeFlows: [
          {
            threadFlows: [
              {
                locations: [
                  {
                    location: {
                      message: { text: 'initial state' },
                      physicalLocation: { ...file, region: { startLine: 4 } },
                    },
                  },
                  { location: { message: { text: 'Up(2)' } } },
                ],
              },
            ],
          },
        ],
      },
    ]);
    const [, up] = results[0]?.codeFlows?.[0]?.threadFlows[0]?.locations ?? [];
    // A step without a location points to the result's file.
    expect(up?.location.physicalLocation).toMatchObject({ ...file, region: { startLine: 1 } });
    // Finding a violation counts as a successful execution.
    expect(invocations).toMatchObject([{ executionSuccessful: true, exitCode: 12 }]);
  });

  it("a divergence's SARIF result locates both code and specification, with an absolute URI for a file outside the project", () => {
    const outside = resolve('/elsewhere/a b.ts');
    const places = [
      { file: outside, line: 3, role: 'code' },
      { file: 'M.tla', line: 7, role: 'specification' },
    ];
    const [result] = read(sarif(run([failed('A', 'one', { rule: 'divergence', places })]))).results;
    expect(result?.locations).toMatchObject([
      { physicalLocation: { artifactLocation: { uri: pathToFileURL(outside).href } } },
    ]);
    expect(result?.relatedLocations).toMatchObject([
      { id: 1, message: { text: 'specification' }, physicalLocation: { region: { startLine: 7 } } },
    ]);
  });

  it.each([
    'incomplete',
    'parse',
    'config',
    'evaluation',
    'unsupported',
    'usage',
    'engine',
    'internal',
  ] as const)(
    'the SARIF report sets executionSuccessful to false if a check could not reach a verdict (reason: %s)',
    (rule) => {
      const of = (places: readonly { readonly file: string }[]): Document['runs'][number] =>
        read(sarif(run([passed('A', 'one'), open('A', 'two', { rule, places })])));
      for (const places of [[], [{ file: 'M.tla' }]])
        expect(of(places).invocations).toMatchObject([
          {
            executionSuccessful: false,
            toolExecutionNotifications: [{ associatedRule: { id: rule } }],
          },
        ]);
      // Code scanning rejects the whole upload if one result has no location.
      expect(of([]).results).toEqual([]);
      const ofTheRun = rule === 'usage' || rule === 'engine' || rule === 'internal';
      expect(of([{ file: 'M.tla' }]).results.map((r) => r.ruleId)).toEqual(ofTheRun ? [] : [rule]);
    },
  );

  it('a violation without a location is a notification of a failed run, because code scanning would reject it as a result', () => {
    expect(read(sarif(run([failed('A', 'one', { places: [] })])))).toMatchObject({
      results: [],
      invocations: [
        {
          executionSuccessful: false,
          toolExecutionNotifications: [{ associatedRule: { id: 'safety' } }],
        },
      ],
    });
  });

  it("a result's fingerprint depends on its check and rule, not on its line or message", () => {
    const fingerprint = (...args: Parameters<typeof failed>): unknown =>
      read(sarif(run([failed(...args)]))).results[0]?.partialFingerprints[
        'primaryLocationLineHash'
      ];
    const one = fingerprint('A', 'one');
    expect(one).toMatch(/^[0-9a-f]{16}:1$/);
    expect(
      fingerprint('A', 'one', {
        message: 'other',
        places: [{ file: 'M.tla', line: 99 }],
        details: '',
      }),
    ).toEqual(one);
    expect(fingerprint('A', 'two')).not.toEqual(one);
    expect(fingerprint('A', 'one', { rule: 'liveness' })).not.toEqual(one);
  });
});
