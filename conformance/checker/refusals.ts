/**
 * Rejects a model that is not the one that its author meant, although TLC would check it. Every
 * command applies these rules, except `lockstep tlc`.
 */
import { formatLoc, type Source, TlaError, withHint } from './common/errors.ts';
import { isOutdated } from './pluscal/outdated.ts';
import { ambiguityIn } from './semantics/ambiguity.ts';
import { levelOf } from './semantics/levels.ts';
import type { Model } from './semantics/model.ts';
import type { CfgName, Config } from './syntax/ast.ts';
import { parseConfig } from './syntax/config.ts';

/** Writes a command of Lockstep as the user would type it. */
type CommandLine = (words: readonly string[]) => string;

const plainLine: CommandLine = (words) => ['lockstep', ...words].join(' ');

/** @throws TlaError */
export function refuseMistakes(
  model: Model,
  source: Source,
  commandLine: CommandLine = plainLine,
): void {
  for (const module of model.module.sources ?? []) refuseOutdated(module, commandLine);

  const [ignored] = model.ignoredValues ?? [];
  if (ignored !== undefined) throw ignored;

  const config = parseConfig(source);
  refuseAmbiguous(model, config);
  const [predicate] = statePredicatesIn(model, config);
  if (predicate !== undefined)
    throw withHint(
      new TlaError(
        'config',
        `The property ${predicate.name} is a state predicate, so it would cover only the initial states`,
        predicate.loc,
      ),
      () => `Write INVARIANT ${predicate.name} in its place, or put [] before its formula.`,
    );
}

/** @throws TlaError `parse` if a PlusCal translation does not belong to its algorithm */
export function refuseOutdated(source: Source, commandLine: CommandLine): void {
  if (!isOutdated(source)) return;
  const lines = source.text.split('\n');
  const line = lines.findIndex((text) => /BEGIN[ \t]+TRANSLATION/.test(text)) + 1;
  throw withHint(
    new TlaError(
      'parse',
      `The translation does not match the PlusCal algorithm. To update it: ${commandLine(['pcal', source.path])}`,
      { source, line, col: 1, endLine: line, endCol: (lines[line - 1]?.trimEnd().length ?? 0) + 1 },
    ),
    () =>
      'Put any options into the module, as in (* PlusCal options (-wf) *). ' +
      'To edit the TLA+ by hand, delete the lines BEGIN TRANSLATION and END TRANSLATION.',
  );
}

/** The entries under PROPERTY that have no temporal operator. */
export function statePredicatesIn({ module }: Model, { properties }: Config): readonly CfgName[] {
  return properties.filter(({ name }) => {
    const op = module.lookup(name);
    return op?.k === 'op' && op.body !== undefined && levelOf(op.body) === 1;
  });
}

/** Only the first definition of a name would be checked, and the author may mean the second. */
function refuseAmbiguous({ module }: Model, config: Config): void {
  const ambiguity = ambiguityIn(module, config);
  if (ambiguity === undefined) return;
  const { duplicate, first, second } = ambiguity;
  throw withHint(
    new TlaError(
      'config',
      `This introduces ${duplicate.name} a second time, but only the first definition would be checked. Rename one of them`,
      duplicate.loc,
    ),
    () =>
      first.loc === second.loc
        ? `Two instances define ${first.name}, each with its own substitutions. Give them names.`
        : `The model uses ${first.name} of ${formatLoc(first.loc)}, and not ${second.name} of ${formatLoc(second.loc)}.`,
  );
}
