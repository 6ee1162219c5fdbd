/** docs/library.md says that the low level runs in a browser. */
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { build } from 'rolldown';
import { expect, test } from 'vitest';
import type * as Replica from '../../src/replica/index.ts';
import { realChromium } from '../conformance/engines/real.ts';

/**
 * Runs in the page, so it uses nothing of this file.
 * @returns for each protocol, what each of three replicas has applied
 */
function runClusters({ createRawNode }: typeof Replica): Record<string, readonly string[][]> {
  const members = ['a', 'b', 'c'];
  const results = (['raft', 'pull-raft', 'multi-paxos'] as const).map((protocol) => {
    const nodes = members.map((name) => createRawNode({ name, members, protocol }));
    const applied = members.map((): string[] => []);
    let isProposed = false;
    for (let round = 0; round < 200; round++) {
      for (const [n, node] of nodes.entries()) {
        node.tick(50);
        if (!isProposed) isProposed = node.propose('milk').accepted;
        const ready = node.ready();
        if (ready === undefined) continue;
        for (const message of [...ready.sendNow, ...ready.sendAfterWrite])
          nodes[members.indexOf(message.to)]?.receive(JSON.parse(JSON.stringify(message)));
        applied[n]?.push(...ready.apply.map(({ value }) => value));
        node.advance();
      }
    }
    return [protocol, applied];
  });
  return Object.fromEntries(results);
}

test('a cluster of three replicas runs inside Chromium and reaches agreement, with each protocol', async (ctx) => {
  const executablePath = realChromium(ctx);
  const input = fileURLToPath(new URL('../../src/replica/index.ts', import.meta.url));
  const [{ code, imports }] = (
    await build({
      input,
      platform: 'browser',
      write: false,
      output: { format: 'iife', name: 'replica' },
    })
  ).output;
  expect(imports).toEqual([]);
  const browser = await chromium.launch({
    executablePath,
    args: ['--no-sandbox'],
    timeout: 120_000,
  });
  ctx.onTestFinished(() => browser.close());
  const page = await browser.newPage();
  await page.addScriptTag({ content: code });
  const all = [['milk'], ['milk'], ['milk']];
  expect(await page.evaluate(`(${runClusters})(replica)`)).toEqual({
    raft: all,
    'pull-raft': all,
    'multi-paxos': all,
  });
});
