/**
 * Checks that the code and the specification use the same names in the same order. `conform` checks
 * their behaviour.
 */
import { describe, expect, it } from 'vitest';
import {
  type ClientAction,
  client,
  invariants,
  stepProperties,
} from '../../../src/client/index.ts';
import { exported, properties, read, specification } from '../specification.ts';
import { config, run } from './models.ts';

const spec = read('spec/client/ClientSessions.tla');
const code = read('src/client/actions.ts');
const { parameters, position } = specification('client/ClientSessions');
/** The actions of Next, including actions without parameters. */
const next = [
  ...(/^Next ==\n((?: {4}\\\/ .*\n)+)/m.exec(spec)?.[1] ?? '').matchAll(/(\w+)(?:\([^()]*\))?$/gm),
].map((m) => m[1] ?? '');

describe('ClientSessions.tla and src/client', () => {
  it('the code defines the TLA+ specification’s actions in the same order, except the action that loses a message', () => {
    expect(next).toHaveLength(18);
    expect([...exported(code), 'Lose']).toEqual(next);
    expect([...next].sort((a, b) => position(a) - position(b))).toEqual(next);
  });

  it('each client-session action has the same parameter names in code and TLA+, apart from the received message', () => {
    const c = config({ clients: ['c1'], reads: { c1: [2] }, forgetful: ['c1'] });
    const sent = run(
      c,
      { type: 'Register' },
      { type: 'AppendEntry' },
      { type: 'Commit' },
      { type: 'Apply', s: 's1' },
    ).network;
    const messages: typeof sent = [
      ...sent,
      { type: 'RegisterRequest', client: 'c1' },
      { type: 'ReadRequest', client: 'c1', serial: 2, op: { client: 'c1', number: 2 } },
      { type: 'Answer', client: 'c1', serial: 2, response: 0 },
      { type: 'SessionExpired', client: 'c1', session: 1 },
    ];
    const all: readonly ClientAction[] = [
      ...client.actions(c),
      ...messages.flatMap((m) => client.deliveries?.(c, m) ?? []),
    ];
    for (const name of next) {
      const action = all.find(({ type }) => type === name);
      const keys = Object.keys(action ?? {}).filter((key) => key !== 'm');
      expect(keys).toEqual(['type', ...parameters(name)]);
    }
  });

  it('the code defines the TLA+ specification’s safety properties, in the same order', () => {
    const inCode = properties('client/models/MCClientSessions_refuses').filter(
      (name) => position(name) < position('EventualReply'),
    );
    expect(inCode).toEqual([...Object.keys(invariants), ...Object.keys(stepProperties)]);
  });

  it('each action’s comment cites its TLA+ operator', () => {
    for (const name of next.filter((n) => n !== 'Lose'))
      expect(code).toMatch(new RegExp(`ClientSessions!${name}[.,]`));
  });

  it('every operator that the session code cites exists in the specification', () => {
    for (const file of ['sessions', 'history', 'protocol', 'messages']) {
      const named = [...read(`src/client/${file}.ts`).matchAll(/ClientSessions!(\w+)/g)].map(
        (m) => m[1] ?? '',
      );
      for (const name of named)
        expect({ name, at: position(name) > 0 }).toEqual({ name, at: true });
    }
  });
});
