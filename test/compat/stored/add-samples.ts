/**
 * Packs each subfolder of FOLDER as a sample of the release with this commit:
 *
 *     npx tsx test/compat/stored/add-samples.ts COMMIT FOLDER
 */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pack } from './pack.ts';

const [, , release, folder] = process.argv;
if (release === undefined || folder === undefined)
  throw new Error('usage: add-samples.ts COMMIT FOLDER');

const target = new URL(`${release}/`, import.meta.url);
mkdirSync(target, { recursive: true });
// An existing sample is never replaced, because it is the record of what its release wrote.
for (const name of readdirSync(folder))
  writeFileSync(new URL(`${name}.gz`, target), pack(join(folder, name)), { flag: 'wx' });
