/** The handshake with servers of earlier releases, which a stand-in plays on real sockets. */
import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Connection } from '../../../../../src/node/server/tcp/connection.ts';
import { Dialer } from '../../../../../src/node/server/tcp/handshake.ts';
import { Peers } from '../../../../../src/node/server/tcp/peers.ts';

const HOST = '127.0.0.1';
const AGREED = { cluster: 'c' };
const TOO_OLD =
  'old runs Lockstep 0.5.0 or earlier, which is too old for new: upgrade every server to 0.6.0 before you install a later release';

/** The fields in which the hellos of the releases differ. */
const HELLOS = {
  '0.2.0': {},
  '0.5.0': { clusterId: '' },
  '0.6.0': { clusterId: '', flowControl: true },
};
const MESSAGES = [{ kind: 'protocol', group: 0, m: 'hello' }];

/** Starts the server `new`, and dials it as `old`. Sends a message after the last answer. */
async function dialAs(release: keyof typeof HELLOS) {
  const messages: unknown[] = [];
  const problems: string[] = [];
  const peers = new Peers({
    party: { self: 'new', store: 'n', joined: true, agreed: AGREED, clusterId: () => '' },
    others: {},
    directory: { text: () => '{}', merge: () => {} },
    meet: () => undefined,
    receive: (_, items) => messages.push(...items),
    broken: (_, why) => problems.push(why),
  });
  const socket = connect(await peers.listen({ host: HOST, port: 0 }), HOST);
  onTestFinished(() => peers.close());
  const closed = new Promise((done) => socket.on('close', done));
  const answer = await new Promise((resolve) => {
    const connection = new Connection(socket, {
      frame: (body) => {
        const said = JSON.parse(body.toString());
        if ('nonce' in said) return connection.send('{}');
        connection.send(JSON.stringify(MESSAGES));
        resolve(said);
      },
      closed: () => {},
    });
    const hello = { lockstep: 1, from: 'old', to: 'new', store: 'o', joined: true, keyed: false };
    connection.send(JSON.stringify({ ...hello, agreed: AGREED, ...HELLOS[release] }));
  });
  return { answer, closed, messages, problems };
}

it.each(['0.2.0', '0.5.0'] as const)(
  'a server refuses %s, and both sides learn the release to upgrade through',
  async (release) => {
    const { answer, closed, messages, problems } = await dialAs(release);
    expect(answer).toEqual({ refusal: TOO_OLD });
    await closed;
    expect([messages, problems]).toEqual([[], [TOO_OLD]]);
  },
);

it('a server sends 0.6.0 the welcome that it requires, and handles its messages', async () => {
  const { answer, messages } = await dialAs('0.6.0');
  expect(answer).toEqual({ welcome: true, flowControl: true });
  await expect.poll(() => messages).toEqual(MESSAGES);
});

it('the hello of a server has the fields that 0.6.0 requires', () => {
  const party = { self: 'new', store: 'n', joined: true, agreed: AGREED, clusterId: () => '' };
  expect(JSON.parse(new Dialer(party, 'old').hello)).toMatchObject(HELLOS['0.6.0']);
});
