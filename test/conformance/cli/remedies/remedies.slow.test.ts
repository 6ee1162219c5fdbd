/**
 * No advice may weaken a check in silence. A message that suggests a weaker check needs a row in
 * one of these tables.
 */
import { expect, it } from 'vitest';
import { OF_BINDINGS } from './bindings.ts';
import { OF_COMMANDS } from './commands.ts';
import { OF_RAFT_KIT } from './raft-kit.ts';

const REMEDIES = [...OF_COMMANDS, ...OF_BINDINGS, ...OF_RAFT_KIT].map(
  (remedy) => [remedy.name, remedy] as const,
);

it.each(REMEDIES)(
  'after the remedy "%s", the bug is found or the loss is named',
  async (_, remedy) => {
    if (remedy.before !== undefined) expect((await remedy.before()).text).toContain(remedy.advice);
    const [passed, text] = 'finds' in remedy ? [false, remedy.finds] : [true, remedy.loses];
    expect(await remedy.after()).toEqual({ passed, text: expect.stringContaining(text) });
  },
);
