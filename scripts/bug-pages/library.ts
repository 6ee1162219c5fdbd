/** Loads a built explorer's library in Node, from the same files that the page fetches. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { Texts } from '../../conformance/explorer/api/host.ts';
import type { Library } from '../../conformance/explorer/api/types.ts';
import { createLibrary } from '../../conformance/explorer/session/library.ts';

export function builtTexts(folder: string, name: 'specifications' | 'code'): Texts {
  return new Map(
    Object.entries<string>(
      JSON.parse(gunzipSync(readFileSync(join(folder, `${name}.json.gz`))).toString()),
    ),
  );
}

export function builtLibrary(folder: string): Promise<Library> {
  const code = builtTexts(folder, 'code');
  return createLibrary({
    specifications: async () => builtTexts(folder, 'specifications'),
    code: async () => code,
  });
}
