/**
 * Release 1.7.4 ends a random walk at its first step outside the constraints, which is often
 * one of the first steps. Later versions try another step. Making the constraints part of the
 * next-state relation has the same effect.
 */
import { writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type Config, cfgTokens, parseConfig } from '../../checker/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import type { Question } from '../engine.ts';
import { ownModel } from './answer.ts';

const MODULE = 'LockstepConstrained';

/**
 * Writes the changed model to `folder`. Returns the same question if the model has no constraints,
 * or if INIT and NEXT cannot express it.
 */
export async function withinConstraints(question: Question, folder: string): Promise<Question> {
  const model = await ownModel(question);
  if (model === undefined || question.config.endsWith('.tla')) return question;
  const config = parseConfig({ path: question.config, text: readTextFile(question.config) });
  const limits = [
    ...config.actionConstraints.map(({ name }) => name),
    ...config.constraints.map(({ name }) => `${name}'`),
  ];
  const [init, next] = [model.init?.x, model.next?.x].map((x) =>
    x?.k === 'call' && x.args.length === 0 && model.module.lookup(x.op.name) === x.op
      ? x.op.name
      : undefined,
  );
  if (limits.length === 0 || init === undefined || next === undefined) return question;
  // The comparison keeps TLC from generating a successor once for each true disjunct.
  const definitions = `${MODULE}Init == ${init}\n${MODULE}Next == ${next} /\\ (${limits.join(' /\\ ')}) = TRUE`;
  const paths = { spec: join(folder, `${MODULE}.tla`), config: join(folder, `${MODULE}.cfg`) };
  writeFileSync(
    paths.spec,
    `---- MODULE ${MODULE} ----\nEXTENDS ${basename(question.spec, '.tla')}\n${definitions}\n====\n`,
  );
  writeFileSync(
    paths.config,
    `${withoutBehaviour(config)}\nINIT ${MODULE}Init\nNEXT ${MODULE}Next\n`,
  );
  return { ...question, ...paths, libraries: [dirname(question.spec), ...question.libraries] };
}

/**
 * Properties are removed too, because TLC would now check them on the successors of all actions,
 * which takes most of its time.
 */
function withoutBehaviour({ source, specification, init, next, properties }: Config): string {
  const keywords = cfgTokens(source).filter(
    ({ kind, text }) =>
      kind === 'word' && /^(SPECIFICATION|INIT|NEXT|PROPERTY|PROPERTIES)$/.test(text),
  );
  const lines = source.text.split('\n').map((line) => line.split(''));
  for (const { loc } of [...keywords, specification, init, next, ...properties].flatMap(
    (word) => word ?? [],
  ))
    lines[loc.line - 1]?.fill(' ', loc.col - 1, loc.endCol - 1);
  return lines.map((line) => line.join('')).join('\n');
}
