/**
 * A switch is a definition that servers or models replace, such as `Pipelining == FALSE`. tlapm
 * knows nothing about a definition until a proof expands it, so a proof covers every value of a
 * switch only if it never expands that switch.
 */
import { nextModule, tokensOf } from '../../conformance/checker/syntax/tokens.ts';

export const SWITCHES: readonly string[] = [
  'Pipelining',
  'CheckQuorum',
  'ReturningMembers',
  'NewVoters',
  'Owner',
];

/** The switches that a module names after DEF, including the switches of instances. */
export function expandedSwitches(name: string, text: string): readonly string[] {
  const words = tokensOf({ path: `${name}.tla`, text }, nextModule(text, 0) ?? 0).map(
    (token) => token.text,
  );
  // This pragma lets tlapm expand definitions that the proof does not name.
  if (words.includes('AutoUSE')) return SWITCHES;
  const expanded = new Set<string | undefined>();
  for (const [start, word] of words.entries()) {
    if (word !== 'DEF' && word !== 'DEFS') continue;
    for (let at = start; at === start || words[at] === ',' || words[at] === '!'; at += 2)
      expanded.add(words[at + 1]);
  }
  return SWITCHES.filter((definition) => expanded.has(definition));
}
