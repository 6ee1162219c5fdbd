/**
 * The proofs of spec/. The TLA+ Proof System checks them, and continuous integration does not have it. Here: that they parse, that they leave no
 * step out, and that neither they nor what they speak of has changed since they were checked.
 */
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadModule, type ModuleReader } from '../../conformance/checker/index.ts';
import { findModule } from '../../conformance/runner/project/spec-files.ts';
import { folders, root } from '../../scripts/models/manifest.ts';

/**
 * What tlapm has checked: the hash of each proof with the modules of spec/ that it speaks of. When a test fails that compares it, run tlapm
 * (spec/raft/README.md says how), and write the new hash here only if all obligations are proved.
 */
const CHECKED: Readonly<Record<string, string>> = {
  'raft/RaftLog_proofs.tla': '9fc7bac597b21c1b76476831d9a4ecece1cf2401c191deaaa00361de31a4ce4c',
};

const proofs = folders.flatMap((folder) =>
  readdirSync(join(root, folder))
    .filter((file) => file.endsWith('_proofs.tla'))
    .map((file) => `${folder}/${file}`),
);

/** The text without comments and what stands at the end of lines, which mean nothing. */
function code(text: string): string {
  return text
    .replace(/\(\*[\s\S]*?\*\)|\\\*.*/g, '')
    .replace(/[ \t]+$/gm, '')
    .replace(/\n+/g, '\n');
}

/** The proof and all modules of spec/ that it extends or has instances of, by name. */
function textsOf(proof: string): ReadonlyMap<string, string> {
  const { spec, read } = findModule(root, proof, {});
  const texts = new Map([[spec.path, code(spec.text)]]);
  const seen: ModuleReader = (name, from) => {
    const source = read(name, from);
    if (source !== undefined) texts.set(name, code(source.text));
    return source;
  };
  loadModule(spec, seen);
  return texts;
}

it('every TLAPS proof in spec/ has a stored hash of its last verified text', () => {
  expect(proofs).toEqual(Object.keys(CHECKED));
});

describe.each(proofs)('%s', (proof) => {
  const texts = textsOf(proof);

  it('each TLAPS proof has a QED step and no OMITTED step', () => {
    expect(texts.get(proof)).toMatch(/\bQED\b/);
    expect(texts.get(proof)).not.toMatch(/\bOMITTED\b/);
  });

  it('the text of each TLAPS proof still has the hash that was stored when it was last verified', () => {
    const hash = createHash('sha256');
    for (const [, text] of [...texts].sort(([a], [b]) => (a < b ? -1 : 1))) hash.update(text);
    expect(hash.digest('hex')).toBe(CHECKED[proof]);
  });
});
