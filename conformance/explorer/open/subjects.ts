/** Finds the protocols and trace logs that `lockstep explore` opens. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join, posix, resolve } from 'node:path';
import { bindings, faultLists } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import { titleOf } from '../../runner/index.ts';
import { isFolder, readTextFile } from '../../support/index-node.ts';
import { joinNames } from '../api/link.ts';
import { formatStoryLink } from '../api/story.ts';
import type { LogsSubject, SpecSubject } from '../api/types.ts';
import { protocolOfLogs } from '../session/log-session.ts';
import { modelOf, specTexts } from '../session/spec.ts';
import { stories } from '../stories/index.ts';

export const storyNames = (): readonly string[] => stories.map(({ id }) => id);

/** The URL fragment for the start of a story. @throws TlaError `usage` for an unknown story */
export function storyLink(id: string, hasRule: boolean): string {
  if (!storyNames().includes(id))
    throw usageError(`There is no story ${id}; there are: ${storyNames().join(', ')}`);
  return formatStoryLink({ id, hasRule, at: 0 });
}

export function protocolNames(): readonly string[] {
  return faultLists.map(({ protocol }) => protocol);
}

/**
 * The URL fragment for a protocol, with an optional model and mutant. Undefined if the page has no
 * such protocol or model.
 * @throws TlaError `usage` for an unknown mutant
 */
export function protocolLink(
  name: string,
  model: string | undefined,
  mutant: string | undefined,
): string | undefined {
  // A model's full name begins with the title of its binding, which may be a part of the protocol.
  if (model?.startsWith(`${name}/`))
    return protocolLink(posix.dirname(model), posix.basename(model), mutant);
  const binding = bindings.find((b) => titleOf(b) === name);
  if (binding === undefined) return undefined;
  const faultList = faultLists.find(({ protocol }) => protocol === name);
  const models = [...new Set([...binding.models, ...(faultList?.models ?? [])].map((m) => m.name))];
  const ids = faultList?.mutants.map(({ id }) => id) ?? [];
  if (mutant !== undefined && !ids.includes(mutant))
    throw usageError(`${name} has no mutant ${mutant}; there are: ${ids.join(', ')}`);
  if (model === undefined && mutant === undefined) return `#${encodeURIComponent(name)}`;
  const chosen = model ?? models[0] ?? '';
  if (!models.includes(chosen)) return undefined;
  return `#${joinNames(name, chosen, mutant)}`;
}

/** The suffix of trace logs. */
export const LOG = '.ndjson';

export function logsIn(cwd: string, folder: string): readonly string[] {
  return readdirSync(resolve(cwd, folder))
    .filter((name) => name.endsWith(LOG))
    .sort()
    .map((name) => join(folder, name));
}

export function logsSubject(cwd: string, paths: readonly string[]): LogsSubject {
  const logs = paths.flatMap((path) => (isFolder(cwd, path) ? logsIn(cwd, path) : [path]));
  const missing = logs.find((path) => !existsSync(resolve(cwd, path)));
  if (missing !== undefined)
    throw usageError(`The log ${missing} cannot be read: there is no such file`);
  return {
    kind: 'logs',
    files: logs.map((path) => ({ path, text: readTextFile(resolve(cwd, path)) })),
  };
}

/** @throws TlaError if the page could not open the subject, as for a syntax error */
export function checkSubject(subject: SpecSubject | LogsSubject): void {
  if (subject.kind === 'spec') modelOf(specTexts(subject));
  else protocolOfLogs(subject.files);
}

/** The name under which the start page lists a subject. */
export function subjectTitle(subject: SpecSubject | LogsSubject): string {
  return subject.kind === 'spec'
    ? `${basename(subject.module)} with ${basename(subject.config)}`
    : `The logs ${subject.files.map(({ path }) => basename(path)).join(', ')}`;
}
