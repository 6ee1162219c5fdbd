import { gzipSync } from 'node:zlib';
import { expect } from 'vitest';

/**
 * Fails if code scanning would reject the file.
 * https://docs.github.com/en/code-security/code-scanning/troubleshooting-sarif-uploads/results-exceed-limit
 */
export function expectAcceptedByGitHub(text: string): void {
  expect(gzipSync(text).length).toBeLessThanOrEqual(10_000_000);
  const { runs } = JSON.parse(text);
  expect(runs).toHaveLength(1);
  const [{ results, tool }] = runs;
  expect(results.length).toBeLessThanOrEqual(25_000);
  expect(tool.driver.rules.length).toBeLessThanOrEqual(25_000);
  for (const { fullDescription, help } of tool.driver.rules)
    expect(fullDescription.text && help.text).toMatch(/\S/);
  for (const { message, locations, relatedLocations = [], codeFlows = [] } of results) {
    const steps = codeFlows.flatMap((flow: { threadFlows: { locations: unknown[] }[] }) =>
      flow.threadFlows.flatMap((one) => one.locations),
    );
    const all = [
      ...locations,
      ...relatedLocations,
      ...steps.map((step: { location: unknown }) => step.location),
    ];
    expect(message.text).toMatch(/\S/);
    expect(locations).toHaveLength(1);
    expect(1 + relatedLocations.length).toBeLessThanOrEqual(1000);
    expect(steps.length).toBeLessThanOrEqual(10_000);
    expect(
      all.filter(
        ({ physicalLocation: at }) => !(at?.artifactLocation.uri && at.region?.startLine > 0),
      ),
    ).toEqual([]);
    const regions = all.map(({ physicalLocation }) => physicalLocation.region);
    expect(
      regions.filter((one) => !(one.endLine >= one.startLine && one.endColumn >= one.startColumn)),
    ).toEqual([]);
  }
}
