/** Runs a story's scripts on the protocols' code, or on the mutants that lack the story's rule. */
import type { Texts } from '../api/host.ts';
import type { AboutStory, StoryRun } from '../api/story.ts';
import type { Session } from '../api/types.ts';
import { Variant } from '../code/variant.ts';
import { stories } from '../stories/index.ts';
import { play, type Script } from '../stories/script.ts';
import { mutantOf, protocolOf } from './catalogue.ts';

type Open = (subject: StoryRun['subject']) => Promise<Session>;

export const aboutStories: readonly AboutStory[] = stories.map(({ scripts, ...about }) => ({
  ...about,
  protocols: scripts.map(({ protocol }) => protocolOf(protocol).title),
}));

function editsOf(code: Texts, { protocol, mutant }: Script): StoryRun['edits'] {
  const variant = new Variant(code, protocol, mutantOf(protocolOf(protocol), mutant));
  const joined = (lines: readonly string[]): string => lines.map((line) => line.trim()).join('\n');
  return variant.changes().map(({ place: { path, line, endLine }, instead }) => ({
    path,
    withRule: joined(instead),
    withoutRule: joined(
      variant
        .source(path)
        .split('\n')
        .slice(line - 1, endLine),
    ),
  }));
}

export async function runStory(
  id: string,
  hasRule: boolean,
  code: Texts,
  open: Open,
): Promise<readonly StoryRun[]> {
  const story = stories.find((one) => one.id === id);
  if (story === undefined) throw new Error(`There is no story ${id}`);
  return Promise.all(
    story.scripts.map(async (script): Promise<StoryRun> => {
      const { protocol, model, mutant, guarantee } = script;
      const subject: StoryRun['subject'] = {
        kind: 'model',
        protocol,
        model,
        ...(hasRule ? {} : { mutant }),
      };
      const session = await open(subject);
      const { title, actions } = session.about;
      if (actions.every((action) => action.code === undefined))
        throw new Error(`The model ${model} is not bound to the code of ${protocol}`);
      return {
        protocol: title,
        subject,
        guarantee,
        edits: editsOf(code, script),
        ...(await play(session, script)),
      };
    }),
  );
}
