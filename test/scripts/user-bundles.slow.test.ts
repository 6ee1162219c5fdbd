/** Programs that users bundle with the built package, for Node and for a browser. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BuildOptions, build } from 'esbuild';
import { chromium } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { Ports } from '../../conformance/clusters/local/nodes.ts';
import manifest from '../../package.json' with { type: 'json' };
import { realChromium } from '../conformance/engines/real.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), 'lockstep-bundles-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

async function bundled(contents: string, options: BuildOptions): Promise<string> {
  const stdin = { contents, resolveDir: root };
  const { outputFiles } = await build({
    ...options,
    stdin,
    bundle: true,
    write: false,
    tsconfigRaw: {},
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}

const SERVERS = `
  import { once } from 'node:events';
  import { connect } from 'node:net';
  import { replicate } from 'lockstep-consensus';
  import { startNode } from 'lockstep-consensus/node';
  async function main(a, data) {
    for (const word of ['one', 'two']) {
      const member = await replicate({ name: 'a', members: { a }, data, bootstrap: true, initial: '', apply: (text, more) => ({ state: text + more }), log() {} });
      await member.submit(word);
      console.log(await member.read());
      await member.stop();
    }
    const node = await startNode({ self: 'a', peers: { a }, data: data + '-store', bootstrap: true, respPort: 0, httpPort: 0 });
    const socket = connect(node.respPort, '127.0.0.1');
    for (const command of ['EVAL return 0', 'INCR n']) {
      socket.write(command + '\\r\\n');
      console.log(String(await once(socket, 'data')).trim());
    }
    socket.destroy();
    await node.stop();
  }
  main(...process.argv.slice(2));`;

it.each([
  ['cjs', 'program.cjs'],
  ['esm', 'program.mjs'],
] as const)(
  "a user's program can still run a cluster member and the key-value store after it is bundled and minified (format %s)",
  async (format, file) => {
    writeFileSync(
      join(scratch, file),
      await bundled(SERVERS, { platform: 'node', format, minify: true }),
    );
    const [port] = await new Ports().any(1);
    const out = execFileSync(process.execPath, [file, `127.0.0.1:${port}`, format], {
      cwd: scratch,
      encoding: 'utf8',
    });
    expect(out.trim().split('\n')).toEqual([
      'one',
      'onetwo',
      expect.stringContaining('mark that package as external'),
      ':1',
    ]);
  },
);

const NEED_NODE = [
  '.',
  './node',
  './live',
  './raft-kit',
  './vitest',
  './apalache',
  './package.json',
];
const PORTABLE = Object.keys(manifest.exports).filter((path) => !NEED_NODE.includes(path));

const PAGE = `
  ${PORTABLE.map((path, n) => `import * as entry${n} from 'lockstep-consensus${path.slice(1)}';`).join('\n')}
  import { createRawNode } from 'lockstep-consensus/replica';
  globalThis.loaded = [${PORTABLE.map((_, n) => `entry${n}`)}].filter((entry) => Object.keys(entry).length > 0).length;
  globalThis.applied = ['raft', 'pull-raft', 'multi-paxos'].map((protocol) => {
    const [members, applied] = [['a', 'b', 'c'], {}];
    const nodes = new Map(members.map((name) => [name, createRawNode({ name, members, protocol, trace() {} })]));
    for (let step = 0; step < 100; step++)
      for (const [name, node] of nodes) {
        node.tick(50);
        if (step === 80) node.propose(protocol);
        for (let ready = node.ready(); ready; ready = node.ready()) {
          for (const message of [...ready.sendNow, ...ready.sendAfterWrite]) nodes.get(message.to).receive(message);
          for (const { value } of ready.apply) applied[name] = value;
          node.advance();
        }
      }
    return applied;
  });`;

it("the package's browser-compatible entry points load in Chromium, where three replicas of each protocol commit a value", async (ctx) => {
  const script = await bundled(PAGE, { platform: 'browser' });
  const browser = await chromium.launch({
    executablePath: realChromium(ctx),
    args: ['--no-sandbox'],
  });
  try {
    const page = await browser.newPage();
    const applied = ['raft', 'pull-raft', 'multi-paxos'].map((value) => ({
      a: value,
      b: value,
      c: value,
    }));
    expect(await page.evaluate(`${script}; [loaded, applied]`)).toEqual([PORTABLE.length, applied]);
  } finally {
    await browser.close();
  }
});
