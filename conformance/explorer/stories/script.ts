/**
 * How a story is written and played. A script is never told whether the rule is on, so it can only
 * report what the code did.
 */
import { labelOf } from '../api/path.ts';
import type { AboutStory, Arrow, Board, Frame, StoryRun } from '../api/story.ts';
import type { MessageScene, ServerScene, Session, Step, Value, View } from '../api/types.ts';
import { at } from '../scenes/table.ts';

export interface Story extends Omit<AboutStory, 'protocols'> {
  readonly scripts: readonly Script[];
}

export interface Script extends Pick<StoryRun, 'protocol' | 'guarantee'> {
  /** A model in models.ts that has exactly one property. */
  readonly model: string;
  /** The mutant that removes the rule. */
  readonly mutant: string;
  draw(run: Run): Board;
  arrow(message: MessageScene, run: Run): Arrow;
  /** Takes steps, and yields a caption at the end of each frame. */
  play(run: Run): AsyncIterable<string>;
}

export const fieldOf = ({ fields }: MessageScene, name: string): string =>
  fields.find(([field]) => field === name)?.[1] ?? '';

export function variableOf({ variables }: View, name: string, process: string): Value | undefined {
  return at(variables.find((variable) => variable.name === name)?.value, process);
}

export class Run {
  now: View;
  /** Every state so far. */
  readonly views: View[];
  private readonly session: Session;
  private readonly script: Script;
  /** Every message so far, the oldest first. */
  private readonly sent: MessageScene[] = [];
  private readonly arrows: Arrow[] = [];

  constructor(session: Session, script: Script, initial: View) {
    this.session = session;
    this.script = script;
    this.now = initial;
    this.views = [initial];
  }

  /**
   * Takes a step such as `Timeout(s1)` if the code allows it. If the step could handle several
   * messages, it handles the newest.
   */
  async attempt(label: string): Promise<boolean> {
    const { steps, path, scene } = this.now;
    const age = ({ message }: Step): number => this.sent.findLastIndex(({ id }) => id === message);
    const [step] = steps
      .filter((one) => one.side !== 'spec' && labelOf(one) === label)
      .sort((a, b) => age(b) - age(a));
    if (step === undefined) return false;
    this.now = await this.session.view({ ...path, steps: [...path.steps, steps.indexOf(step)] });
    this.views.push(this.now);
    const known = new Set(scene?.messages.map(({ id }) => id));
    this.sent.push(...(this.now.scene?.messages.filter(({ id }) => !known.has(id)) ?? []));
    return true;
  }

  /** @throws Error if the code does not allow one of the steps */
  async take(...labels: readonly string[]): Promise<void> {
    for (const label of labels)
      if (!(await this.attempt(label)))
        throw new Error(
          `The code of ${this.script.protocol} does not allow the story's step ${label}`,
        );
  }

  server(name: string): ServerScene {
    const found = this.now.scene?.servers.find((server) => server.name === name);
    if (found === undefined) throw new Error(`The story has no server ${name}`);
    return found;
  }

  /** The newest message of this type between two processes. */
  message(type: string, from: string, to: string): MessageScene {
    const found = this.sent.findLast((m) => m.type === type && m.from === from && m.to === to);
    if (found === undefined) throw new Error(`${from} has sent no ${type} to ${to}`);
    return found;
  }

  /** Draws that message in the current frame. */
  show(type: string, from: string, to: string, fate?: Arrow['fate']): void {
    this.arrows.push({ ...this.script.arrow(this.message(type, from, to), this), fate });
  }

  endFrame(caption: string): Frame {
    const judged = this.views.flatMap(({ properties, kept }) => [...properties, ...kept]);
    const error = judged.find((property) => property.error !== undefined)?.error;
    if (error !== undefined) throw new Error(error.sentence);
    const holds = judged.every((property) => property.holds);
    return {
      caption,
      board: this.script.draw(this),
      arrows: this.arrows.splice(0),
      holds,
      path: this.now.path,
    };
  }
}

export async function play(
  session: Session,
  script: Script,
): Promise<Pick<StoryRun, 'frames' | 'property'>> {
  const run = new Run(session, script, await session.view({ initial: 0, steps: [] }));
  const frames: Frame[] = [];
  for await (const caption of script.play(run)) frames.push(run.endFrame(caption));
  const [property, ...others] = [...run.now.properties, ...run.now.kept];
  if (property === undefined || others.length > 0)
    throw new Error(`The model ${script.model} must have exactly one property`);
  return { frames, property: property.name };
}
