/** The option `--accept`, for gaps that belong to a run and not to a binding or a configuration. */
import { Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { type AcceptedNames, checkedAcceptances } from '../../runner/index.ts';

export interface AcceptFlag {
  readonly accept?: AcceptedNames | undefined;
}

export function acceptOption(): Option {
  return new Option(
    '--accept <kind=name>',
    'let the run pass despite this gap, which an incomplete run has printed; repeatable',
  ).argParser((text: string, before: Readonly<Record<string, readonly string[]>> = {}) => {
    const [, kind, name] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (kind === undefined || name === undefined)
      throw usageError(`--accept needs a kind of gap and a name, not ${JSON.stringify(text)}`);
    checkedAcceptances({ [kind]: [name] }, 'option', '--accept');
    return { ...before, [kind]: [...(before[kind] ?? []), name] };
  });
}
