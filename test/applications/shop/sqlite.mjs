/** A shop on better-sqlite3, whose methods are synchronous. Only the payment is awaited. */
import Database from 'better-sqlite3';
import { liveBinding } from 'lockstep-consensus/live';
import { shopOptions, stockIn, VARIANT } from './shop.mjs';

function shopOn(db, payments) {
  return {
    async sell(item) {
      const { count } = db.prepare('SELECT count FROM stock WHERE item = ?').get(item);
      if (count === 0) return 'sold out';
      await payments.authorize(item);
      if (VARIANT === 'racy') {
        db.prepare('UPDATE stock SET count = ? WHERE item = ?').run(count - 1, item);
        return 'sold';
      }
      const take = db.prepare('UPDATE stock SET count = count - 1 WHERE item = ? AND count > 0');
      return take.run(item).changes === 1 ? 'sold' : 'sold out';
    },
    async restock(item) {
      db.transaction(() => db.prepare('UPDATE stock SET count = 2 WHERE item = ?').run(item))();
      return 'restocked';
    },
  };
}

export const binding = liveBinding({
  ...shopOptions,
  create({ Item }, { wrap }) {
    const db = new Database(':memory:');
    db.exec('CREATE TABLE stock (item TEXT, count INTEGER)');
    for (const item of Item) db.prepare('INSERT INTO stock VALUES (?, 2)').run(item);
    const payments = wrap('payments', { authorize() {} });
    return { db, shop: shopOn(wrap('db', db, { sync: ['transaction'] }), payments) };
  },
  read: ({ db }) => stockIn(db.prepare('SELECT * FROM stock').all()),
  teardown: ({ db }) => db.close(),
});
