/**
 * Runs an action as GitHub's runner does: with its inputs in the environment, and with files for
 * its outputs and its summary.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { type GitHub, PULL, REPOSITORY } from './github.ts';

export interface Job {
  readonly github: GitHub;
  readonly workspace: string;
  readonly temp: string;
  readonly token: 'write' | 'read' | 'personal';
  readonly env?: NodeJS.ProcessEnv;
}

export interface Step {
  readonly code: number;
  readonly log: string;
  readonly summary: string;
  readonly outputs: Readonly<Record<string, string>>;
}

export const HEAD = '0123456789abcdef0123456789abcdef01234567';

/** The child runs asynchronously, because the mock answers in this thread. */
export async function runAction(
  action: string,
  inputs: Readonly<Record<string, unknown>>,
  job: Job,
): Promise<Step> {
  const metadata = parse(readFileSync(join(action, 'action.yml'), 'utf8'));
  expect(Object.keys(metadata.inputs)).toEqual(expect.arrayContaining(Object.keys(inputs)));
  const given = Object.entries<{ default: string }>(metadata.inputs).map(([name, input]) => [
    `INPUT_${name.toUpperCase()}`,
    String(inputs[name] ?? input.default.replace(/^\$\{\{ github\.token \}\}$/, job.token)),
  ]);
  const files = mkdtempSync(join(job.temp, 'step-'));
  const [summary = '', output = '', event = ''] = ['summary', 'output', 'event.json'].map((name) =>
    join(files, name),
  );
  writeFileSync(summary, '');
  writeFileSync(output, '');
  writeFileSync(event, JSON.stringify({ pull_request: { number: PULL, head: { sha: HEAD } } }));
  const env = {
    ...runnerEnv(),
    ...Object.fromEntries(given),
    GITHUB_API_URL: job.github.url,
    GITHUB_BASE_REF: 'main',
    GITHUB_EVENT_NAME: 'pull_request',
    GITHUB_EVENT_PATH: event,
    GITHUB_JOB: 'job',
    GITHUB_OUTPUT: output,
    GITHUB_REPOSITORY: REPOSITORY,
    GITHUB_STEP_SUMMARY: summary,
    GITHUB_WORKFLOW: 'workflow',
    GITHUB_WORKSPACE: job.workspace,
    RUNNER_TEMP: job.temp,
    ...job.env,
  };
  const child = spawn(process.execPath, [join(action, metadata.runs.main)], {
    cwd: job.workspace,
    env,
  });
  const [out, err, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  const outputs = Object.fromEntries(
    [...readFileSync(output, 'utf8').matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [
      name,
      value,
    ]),
  );
  expect(Object.keys(metadata.outputs)).toEqual(expect.arrayContaining(Object.keys(outputs)));
  return { code, log: out + err, summary: readFileSync(summary, 'utf8'), outputs };
}

/** The environment without the variables that npm and the test runner add. */
export function runnerEnv(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(
    ([name]) => !/^(LOCKSTEP_|GITHUB_|npm_(command|lifecycle|package|config_local))/.test(name),
  );
  return {
    ...Object.fromEntries(kept),
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_fund: 'false',
  };
}
