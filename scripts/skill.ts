/**
 * Writes SKILL.md, which gives a page of the manual to users' coding agents
 * (https://agentskills.io/specification). A test checks that it is current.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const PAGE = 'docs/tutorial.md';

/** A skill must have the name of its folder, which is the installed package. */
const HEAD = `---
name: lockstep-consensus
description: Writes a TLA+ specification for existing code, model-checks it, and compares it with the code on every transition, with Lockstep. Use it to specify or verify a state machine, lock, queue, workflow or protocol in TypeScript, JavaScript, Python, Go or Rust.
---

<!-- Generated from ${PAGE} by \`npm run generate skill\`. Do not edit. -->

Links are relative to the package, which is usually in \`node_modules/lockstep-consensus\`.

`;

export function skill(): string {
  const page = readFileSync(new URL(`../${PAGE}`, import.meta.url), 'utf8');
  return HEAD + page.replace(/^<!-- .* -->\n/gm, '').replace(/\]\((?=[\w/-]+\.md)/g, '](docs/');
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  writeFileSync(new URL('../SKILL.md', import.meta.url), skill());
