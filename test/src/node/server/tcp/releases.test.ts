/** The handshake with servers of earlier releases, which a stand-in plays on real sockets. */
import { connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Connection } from '../../../../../src/node/server/tcp/connection.ts';
import { listen } from '../../../../../src/node/server/tcp/listen.ts';
import { Peers } from '../../../../../src/node/server/tcp/peers.ts';

const HOST = '127.0.0.1';
const AGREED = { cluster: 'c' };
const TOO_OLD =
  'old runs Lockstep 0.3.0 or earlier, which is too old for new: upgrade every server to 0.5.0 before you install a later release';

/** The fields in which the handshakes of the releases differ. */
const RELEASES = {
  '0.2.0': { hello: {}, welcome: {} },
  '0.3.0': { hello: { clusterId: '' }, welcome: { wantsDirectory: true } },
  '0.5.0': { hello: { clusterId: '' }, welcome: { wantsDirectory: true, flowControl: true } },
  current: {
    hello: { clusterId: '', flowControl: true },
    welcome: { wantsDirectory: true, flowControl: true },
  },
};

const messageOf = (m: string): string => JSON.stringify([{ kind: 'protocol', group: 0, m }]);

/** The server `new`, which has not dialled yet, and the stand-in `old`. */
async function beside(release: keyof typeof RELEASES) {
  const old = { release };
  const listener = createServer((socket) => {
    const replies = [
      { nonce: '00'.repeat(16) },
      { welcome: true, ...RELEASES[old.release].welcome },
    ];
    const connection = new Connection(socket, {
      frame: () => {
        const reply = replies.shift();
        if (reply !== undefined) connection.send(JSON.stringify(reply));
      },
      closed: () => {},
    });
  });
  const seen: { messages: unknown[]; directories: unknown[]; problems: string[] } = {
    messages: [],
    directories: [],
    problems: [],
  };
  const party = { self: 'new', store: 'n', joined: true, agreed: AGREED, clusterId: () => '' };
  const peers = new Peers({
    party,
    others: { old: { host: HOST, port: await listen(listener, HOST, 0, () => {}) } },
    directory: { text: () => '{}', merge: (_, data) => seen.directories.push(data) },
    meet: () => undefined,
    receive: (_, items) => seen.messages.push(...items),
    broken: (_, why) => seen.problems.push(why),
  });
  const port = await peers.listen({ host: HOST, port: 0 });
  onTestFinished(() => peers.close().then(() => void listener.close()));

  /** Dials `new`, and resolves with its last word in the handshake. */
  const dial = (): Promise<{ answer: unknown; connection: Connection; ended: Promise<void> }> =>
    new Promise((resolve) => {
      const socket = connect(port, HOST);
      const ended = new Promise<void>((done) => socket.on('close', () => done()));
      const connection = new Connection(socket, {
        frame: (body) => {
          const answer = JSON.parse(body.toString());
          if ('nonce' in answer) connection.send('{}');
          else resolve({ answer, connection, ended });
        },
        closed: () => {},
      });
      const hello = { lockstep: 1, from: 'old', to: 'new', store: 'o', joined: true, keyed: false };
      connection.send(JSON.stringify({ ...hello, agreed: AGREED, ...RELEASES[old.release].hello }));
    });

  /** A directory follows the message, and shows that the message was handled or dropped. */
  const send = async (connection: Connection, m: string): Promise<void> => {
    connection.sendAll([messageOf(m), JSON.stringify({ after: m })]);
    await expect.poll(() => seen.directories).toContainEqual({ after: m });
  };
  return { old, peers, party, seen, dial, send };
}

it.each(['0.2.0', '0.3.0'] as const)(
  'a server that dials %s reports the release to upgrade through, and does not connect',
  async (release) => {
    const { peers, party, seen } = await beside(release);
    peers.dial(party);
    await expect.poll(() => seen.problems).toContain(TOO_OLD);
    expect(peers.isThere('old')).toBe(false);
  },
);

it('the first start of a server fails beside 0.3.0', async () => {
  const { peers, party } = await beside('0.3.0');
  await expect(peers.ask({ ...party, joined: false })).rejects.toThrow(TOO_OLD);
});

it('a server refuses the hello of 0.2.0', async () => {
  const { dial } = await beside('0.2.0');
  expect((await dial()).answer).toEqual({ refusal: TOO_OLD });
});

it('a server handles no message of 0.3.0, and refuses it once it has dialled back', async () => {
  const { peers, party, seen, dial, send } = await beside('0.3.0');
  const { connection, ended } = await dial();
  await send(connection, 'early');
  peers.dial(party);
  await ended;
  expect((await dial()).answer).toEqual({ refusal: TOO_OLD });
  expect(seen.messages).toEqual([]);
});

it('a server handles the messages of 0.5.0 once it has dialled back', async () => {
  const { peers, party, seen, dial, send } = await beside('0.5.0');
  const { answer, connection } = await dial();
  expect(answer).toEqual({ welcome: true, wantsDirectory: true, flowControl: true });
  await send(connection, 'early');
  peers.dial(party);
  await expect.poll(() => peers.isThere('old')).toBe(true);
  await send(connection, 'late');
  expect([seen.messages, seen.problems]).toEqual([JSON.parse(messageOf('late')), []]);
});

it('a refused server is accepted after its upgrade to 0.5.0', async () => {
  const { old, peers, party, seen, dial, send } = await beside('0.3.0');
  peers.dial(party);
  await expect.poll(() => seen.problems).toContain(TOO_OLD);
  old.release = '0.5.0';
  await expect.poll(() => peers.isThere('old')).toBe(true);
  await send((await dial()).connection, 'upgraded');
  expect(seen.messages).toEqual(JSON.parse(messageOf('upgraded')));
});

it('a server handles the messages of the current release without dialling back', async () => {
  const { seen, dial, send } = await beside('current');
  await send((await dial()).connection, 'at once');
  expect(seen.messages).toEqual(JSON.parse(messageOf('at once')));
});
