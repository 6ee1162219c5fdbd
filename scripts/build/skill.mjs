/**
 * Makes SKILL.md, which gives the tutorial to users' coding agents
 * (https://agentskills.io/specification). It is written when npm packs the package. This is plain
 * JavaScript, because scripts/prepare.mjs imports it.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** A skill must have the name of its folder, which is the installed package. */
const HEAD = `---
name: lockstep-consensus
description: Writes a TLA+ specification for existing code, model-checks it, and checks that the code conforms to it, with Lockstep. Use it to specify or verify a state machine, lock, queue, workflow or protocol in TypeScript, JavaScript, Python, Go or Rust.
---

Links are relative to the package, which is usually in \`node_modules/lockstep-consensus\`.

`;

/** The target of a link to another file of the package. */
const RELATIVE_LINK = /(?<=\]\()[\w./-]+\.\w+(?=[#)])/g;

/**
 * @param {string} root the folder of the package
 * @returns {string}
 */
export function skill(root) {
  const page = readFileSync(join(root, 'docs/tutorial.md'), 'utf8')
    .replace(/^<!-- .* -->\n/gm, '')
    .replace(RELATIVE_LINK, (target) => posix.join('docs', target));
  return HEAD + page;
}

/**
 * @param {string} root the folder of the package
 * @returns {void}
 */
export function writeSkill(root) {
  writeFileSync(join(root, 'SKILL.md'), skill(root));
}
