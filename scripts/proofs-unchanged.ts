/**
 * Fails if a module has changed since its proof last passed `npm run proofs`. It checks no proof,
 * and needs no tlapm. See docs/proofs.md.
 */
import { relative } from 'node:path';
import { parseArgs } from 'node:util';
import { differences, RECORD, readRecord } from './proofs/record.ts';
import { modulesOf, proofs } from './proofs/runs.ts';

const { values } = parseArgs({ options: { record: { type: 'string', default: RECORD } } });
const found = differences(
  readRecord(values.record),
  new Map([...proofs.keys()].map((proof) => [proof, modulesOf(proof)])),
);
if (found.length === 0)
  console.log(
    `The modules of ${proofs.size} proofs are unchanged since tlapm last passed. No proof was checked.`,
  );
else {
  console.error(
    `${found.join('\n')}\nThen commit ${relative('.', values.record)}. docs/proofs.md explains how to install tlapm.`,
  );
  process.exitCode = 1;
}
