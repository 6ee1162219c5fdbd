/**
 * A broken stand-in for `lockstep node`: each server keeps its keys in memory and replicates
 * nothing.
 */
import { createServer } from 'node:net';

const flag = (name) => process.argv[process.argv.indexOf(`--${name}`) + 1];
const store = new Map();
const bulk = (text) => (text === undefined ? '$-1\r\n' : `$${text.length}\r\n${text}\r\n`);

function answer([name, key, value, option]) {
  const before = store.get(key);
  switch (name) {
    case 'GET':
      return bulk(before);
    case 'EXISTS':
      return `:${store.has(key) ? 1 : 0}\r\n`;
    case 'SET':
      if (option === 'NX' && store.has(key)) return bulk(undefined);
      store.set(key, value);
      return '+OK\r\n';
    case 'CAS':
      if (before !== value) return ':0\r\n';
      store.set(key, option);
      return ':1\r\n';
    case 'GETDEL':
      store.delete(key);
      return bulk(before);
    case 'INCRBY':
      store.set(key, String(Number(before ?? 0) + Number(value)));
      return `:${store.get(key)}\r\n`;
    default:
      return bulk('group0:role=leader');
  }
}

createServer((socket) => {
  // Clients send one request at a time, and each fits in one packet.
  socket.on('data', (data) =>
    socket.write(answer(data.toString('latin1').match(/(?<=\$\d+\r\n)[^\r]*/g) ?? [])),
  );
  socket.on('error', () => {});
}).listen(Number(flag('resp-port')), '127.0.0.1');
