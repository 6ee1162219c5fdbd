/** Converts Apalache's refusal of a model to an error in the user's own files. */
import { basename, dirname, join } from 'node:path';
import { type ErrorClass, TlaError } from '../../checker/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import type { Question } from '../engine.ts';
import { shippedFolders } from '../shipped.ts';
import type { Complaint, Refusal } from './outcome.ts';

/** The error class for each kind of refusal. */
const CLASSES: Readonly<Record<Refusal, ErrorClass>> = {
  parse: 'parse',
  config: 'config',
  // The other engines may accept these models, because they need no types and can evaluate more.
  type: 'unsupported',
  evaluation: 'unsupported',
  other: 'unsupported',
};

/** Converts Apalache's first complaint to an error located in the user's own file. */
export function refusalError(
  refusal: Refusal,
  complaints: readonly Complaint[],
  { spec, libraries }: Pick<Question, 'spec' | 'libraries'>,
): TlaError {
  const [first] = complaints;
  const words = refusal === 'type' ? 'Apalache finds no types: ' : 'Apalache: ';
  const message = `${words}${first?.message ?? 'it is refused without a reason'}`;
  const feature = CLASSES[refusal] === 'unsupported' ? `Apalache: ${refusal}` : undefined;
  if (first?.file === undefined || first.line === undefined || first.col === undefined)
    return new TlaError(CLASSES[refusal], message, undefined, feature);
  const { line, col, endLine = line, endCol = col } = first;
  const name = basename(first.file);
  for (const folder of [dirname(spec), ...libraries, ...shippedFolders()]) {
    try {
      const path = join(folder, name);
      const source = { path, text: readTextFile(path) };
      return new TlaError(
        CLASSES[refusal],
        message,
        { source, line, col, endLine, endCol: endCol + 1 },
        feature,
      );
    } catch {
      // The module may be in the next folder.
    }
  }
  return new TlaError(CLASSES[refusal], `${name}:${line}:${col}: ${message}`, undefined, feature);
}
