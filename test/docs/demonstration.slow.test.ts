/**
 * The README's demonstration, run as printed in a copy of the sources: start, delete a guard,
 * review, compare, and open the difference in a browser.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readFileSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { afterAll, expect, test } from 'vitest';
import { pageCommands } from '../../scripts/site/commands.ts';
import { Folder } from '../conformance/cli/support.ts';
import { Terminal } from '../conformance/cli/terminal.ts';
import { realChromium } from '../conformance/engines/real.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const readme = readFileSync(join(root, 'README.md'), 'utf8');
const clone = new Folder();
const env = {
  ...process.env,
  LOCKSTEP_COMMAND: '',
  PATH: `${join(clone.path, 'programs')}${delimiter}${process.env.PATH}`,
  TMPDIR: clone.path,
};
afterAll(() => clone.remove());

function inReadme(pattern: RegExp): string {
  return pattern.exec(readme)?.[1] ?? expect.fail(`The README does not contain ${pattern}`);
}

function expectExcerpt(output: string, excerpt: string, maxLines: number): void {
  for (const part of excerpt.split('  ...\n')) expect(output).toContain(part);
  const withoutNpmBanner = output.replace(/^\n(> .*\n)+\n/, '');
  expect(withoutNpmBanner.trimEnd().split('\n').length).toBeLessThanOrEqual(maxLines);
}

function copySources(): void {
  for (const path of [
    'bin',
    'conformance',
    'scripts',
    'spec',
    'src',
    'package.json',
    'package-lock.json',
    'tsconfig.json',
    '.gitignore',
  ])
    cpSync(join(root, path), join(clone.path, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(clone.path, 'node_modules'));
  // --open must not start the developer's browser.
  for (const opener of ['programs/open', 'programs/xdg-open']) {
    clone.write({ [opener]: '#!/bin/sh\n' });
    chmodSync(join(clone.path, opener), 0o755);
  }
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  for (const words of [['init'], ['add', '.'], ['commit', '-m', 'sources']])
    execFileSync('git', [...identity, ...words], { cwd: clone.path, stdio: 'ignore' });
}

test("following the README's demo, which deletes a guard from Raft's code, shows the forbidden step in the browser", async (ctx) => {
  copySources();
  const run = (command: string) =>
    spawnSync(inReadme(new RegExp(`^(npm run lockstep -- ${command} .*)$`, 'm')), {
      shell: true,
      cwd: clone.path,
      env,
      encoding: 'utf8',
    });
  const start = () => spawnSync('npm', ['start'], { cwd: clone.path, env, encoding: 'utf8' });
  expectExcerpt(start().stdout, inReadme(/```text\n(.*?)```/s), 30);
  const file = inReadme(/Delete the last guard from `(.*?)`/);
  clone.write({ [file]: clone.read(file).replace(`  ${inReadme(/^(if .*)\n```/m)}\n`, '') });
  const reviewed = run('review');
  expectExcerpt(
    reviewed.stdout,
    inReadme(/^npm run lockstep -- review .*?```text\n(.*?)```/ms),
    50,
  );
  expect(reviewed.status).toBe(20);
  // The fault list has a mutant that deletes this guard, and the page must say that it no longer
  // fits.
  const paxos = 'src/paxos/actions.ts';
  clone.write({
    [paxos]: clone.read(paxos).replace('  if (m.bal !== s.bal) return undefined;\n', ''),
  });
  expect(start()).toMatchObject({
    status: 20,
    stdout: expect.stringMatching(/DIVERGENT.*FAILED/s),
  });
  const compared = run('conform');
  expectExcerpt(
    compared.stdout,
    inReadme(/^npm run lockstep -- conform .*?```text\n(.*?)```/ms),
    50,
  );
  const see = inReadme(/^See it: (.*)$/m);
  expect(compared.stdout).toContain(`\nSee it: ${see}\n`);
  expect(compared.status).toBe(20);

  const terminal = new Terminal(ctx, `${see} --port 0`, { cwd: clone.path, env });
  await terminal.shows(/Building the explorer's page|http:/);
  expect(
    terminal.screen,
    'the first explore says that it builds, before it has a URL',
  ).not.toContain('http:');
  await terminal.shows(/Press Ctrl-C/);
  const [address = ''] =
    /http:\S+/.exec(terminal.screen.replace(/\nPress Ctrl-C.*/s, '').replaceAll('\n', '')) ?? [];
  const browser = await chromium.launch({
    executablePath: realChromium(ctx),
    args: ['--no-sandbox'],
    timeout: 120_000,
  });
  ctx.onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const shown = () => expect.poll(() => page.locator('body').textContent());
  await page.goto(address);
  await shown().toContain('18 of 18 HandleAppendEntriesResponse(s1, s2)');
  await shown().toMatch(/AdvanceCommitIndex s1\s*code only/);
  await shown().toContain(
    'The code takes the step AdvanceCommitIndex(s1), which the specification does not allow',
  );
  await page.goto(new URL('/#paxos/small/X8', address).href);
  await shown().toContain('does not fit src/paxos/actions.ts');
  // The commands on the page must work in a clone too.
  await page.goto(new URL('/#file/subject.json', address).href);
  await shown().toContain('"npm run lockstep -- explore SPEC.tla"');
});

test("the README's reducer passes, and fails after the change that the README suggests", async (ctx) => {
  const { files } = pageCommands(readme);
  const passing = new Folder();
  const failing = new Folder();
  for (const folder of [passing, failing]) {
    ctx.onTestFinished(() => folder.remove());
    folder.write(files);
  }
  failing.write({ 'seats.mjs': failing.read('seats.mjs').replace('>=', '>') });
  expect(await passing.run(['conform', './seats.mjs'])).toMatchObject({ code: 0 });
  expect(await failing.run(['conform', './seats.mjs'])).toMatchObject({ code: 20 });
});
