/** The explorer's suggested searches must be valid formulas of their specifications. */
import { expect, it } from 'vitest';
import { questionsFor } from '../../../conformance/explorer/page/questions.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { nodeHost } from './host.ts';

const library = await createLibrary(nodeHost);

it.each(['raft', 'pull-raft', 'paxos', 'multi-paxos', 'client'])(
  'every search expression that the explorer suggests for protocol %s evaluates without an error',
  async (protocol) => {
    const model = library.protocols.find(({ name }) => name === protocol)?.models[0]?.name ?? '';
    const session = await library.open({ kind: 'model', protocol, model });
    const questions = questionsFor(protocol, session.about.properties);
    expect(questions.length).toBeGreaterThan(2);
    // A few hundred states are enough to evaluate every part of the formula.
    for (const { expression } of questions)
      await session.search({ initial: 0, steps: [] }, expression, (states) => states < 1000);
  },
);
