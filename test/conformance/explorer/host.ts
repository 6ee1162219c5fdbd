/** The host of the explorer's tests: files come from the disk. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { faultLists } from '../../../conformance/bindings/mutants.ts';
import type { Host, Texts } from '../../../conformance/explorer/api/host.ts';
import { codeTexts } from '../../../conformance/explorer/code/texts.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
let code: Promise<Texts> | undefined;

/** Only these mutants are compiled, because compiling all of them is slow. */
const MUTANTS: readonly string[] = ['R1', 'R16', 'S11'];
const some = faultLists.map((c) => ({
  ...c,
  mutants: c.mutants.filter((m) => MUTANTS.includes(m.id)),
}));

export const nodeHost: Host = {
  specifications: async () => {
    const paths = readdirSync(join(root, 'spec'), { recursive: true, encoding: 'utf8' }).filter(
      (path) => /\.(tla|cfg|json)$/.test(path),
    );
    return new Map(
      paths.map((path) => [`spec/${path}`, readFileSync(join(root, 'spec', path), 'utf8')]),
    );
  },
  code: () => {
    code ??= codeTexts(root, some);
    return code;
  },
};
