/** The steps and the picture that the stories of Paxos share. */
import type { Arrow, Board, Cell } from '../api/story.ts';
import type { MessageScene } from '../api/types.ts';
import { numberOf, unless } from '../scenes/table.ts';
import { fieldOf, type Run, type Script, variableOf } from './script.ts';

const ownerOf = (ballot: number): string => (ballot % 2 === 1 ? 'p1' : 'p2');

export async function prepare(
  run: Run,
  ballot: number,
  ...acceptors: readonly string[]
): Promise<void> {
  await run.take(
    `Phase1a(${ownerOf(ballot)}, ${ballot})`,
    ...acceptors.map((a) => `Phase1b(${a}, ${ballot})`),
  );
}

/**
 * The ballot's owner receives the promises, and proposes.
 * @returns the value that the code allowed
 */
export async function propose(
  run: Run,
  ballot: number,
  ...acceptors: readonly string[]
): Promise<string> {
  const proposer = ownerOf(ballot);
  for (const a of acceptors) {
    await run.take(`ReceivePromise(${proposer}, ${a}, ${ballot})`);
    run.show('1b', a, proposer);
  }
  if (await run.attempt(`Phase2a(${proposer}, v2)`)) return 'v2';
  await run.take(`Phase2a(${proposer}, v1)`);
  return 'v1';
}

export async function accept(
  run: Run,
  ballot: number,
  value: string,
  ...acceptors: readonly string[]
): Promise<void> {
  for (const a of acceptors) {
    await run.take(`Phase2b(${a}, ${ballot}, ${value})`);
    run.show('2a', ownerOf(ballot), a);
  }
}

function arrow(message: MessageScene): Arrow {
  const { type, from, to } = message;
  const vote = fieldOf(message, 'maxVal');
  const texts: Readonly<Record<string, string>> = {
    '1a': 'prepare',
    '1b': vote === 'None' ? 'promise' : `promise: ${vote} in ballot ${fieldOf(message, 'maxVBal')}`,
    '2a': `accept ${fieldOf(message, 'val')}`,
  };
  return { from, to, text: texts[type] ?? type, term: Number(fieldOf(message, 'bal')) };
}

function draw(run: Run): Board {
  const { now, views } = run;
  const processes = ['p1', 'a1', 'a2', 'a3', 'p2'].map((name) => run.server(name));
  const latest = Math.max(...processes.map(({ term = 0 }) => term));
  const learned = views.flatMap((view) => unless('None', variableOf(view, 'learned', 'l1')) ?? []);
  const promise = (name: string): Cell | undefined => {
    const term = numberOf(variableOf(now, 'maxBal', name));
    return term > 0 ? { text: String(term), term } : undefined;
  };
  const vote = (name: string): Cell | undefined => {
    const text = unless('None', variableOf(now, 'maxVal', name));
    const term = numberOf(variableOf(now, 'maxVBal', name));
    const isChosen = now.scene?.decided?.entries.some((entry) => entry.term === term);
    return text === undefined
      ? undefined
      : { text, term, note: `ballot ${term}`, mark: isChosen ? 'decided' : undefined };
  };
  return {
    columns: processes.map(({ name, role, term }) =>
      role === 'Acceptor'
        ? { name, role: 'acceptor', leads: false }
        : { name, role: 'proposer', leads: term === latest },
    ),
    rows: [
      { label: 'promised', kind: 'number', cells: processes.map(({ name }) => promise(name)) },
      { label: 'accepted', kind: 'entry', cells: processes.map(({ name }) => vote(name)) },
    ],
    announced: {
      label: 'Learned',
      cells: [...new Set(learned)].map((text) => ({
        text,
        mark: text === learned.at(-1) ? 'decided' : 'lost',
      })),
    },
  };
}

export const PAXOS: Omit<Script, 'mutant' | 'play'> = {
  protocol: 'paxos',
  model: 'Rivals_story',
  guarantee: 'A learned value never changes',
  draw,
  arrow,
};
