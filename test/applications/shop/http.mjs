/**
 * A shop behind a server on the loopback interface. Its store is wrapped, and its requests real.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { liveBinding } from 'lockstep-consensus/live';
import { shopOptions, VARIANT } from './shop.mjs';

function serverOn(store) {
  const routes = {
    async sell(item) {
      const count = await store.get(item);
      if (count === 0) return 'sold out';
      await store.set(item, count - 1);
      return 'sold';
    },
    async restock(item) {
      await store.set(item, 2);
      return 'restocked';
    },
  };
  const queues = {};
  return createServer(async (request, response) => {
    const [, route, item] = request.url.split('/');
    const turn = VARIANT === 'racy' ? undefined : queues[item];
    queues[item] = Promise.resolve(turn).then(() => routes[route](item));
    response.end(await queues[item]);
  });
}

export const binding = liveBinding({
  ...shopOptions,
  accept: { unawaited: ['sockets'] },
  async create({ Item }, { wrap }) {
    const stock = new Map(Item.map((item) => [item, 2]));
    const store = { get: (item) => stock.get(item), set: (item, n) => void stock.set(item, n) };
    const server = serverOn(wrap('store', store));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const post = (route) => async (item) => {
      const address = `http://127.0.0.1:${server.address().port}/${route}/${item}`;
      return (await fetch(address, { method: 'POST' })).text();
    };
    return { stock, server, shop: { sell: post('sell'), restock: post('restock') } };
  },
  read: ({ stock }) => ({ stock }),
  teardown({ server }) {
    server.close();
    server.closeAllConnections();
  },
});
