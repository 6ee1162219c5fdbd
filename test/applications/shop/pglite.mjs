/** A shop on PGlite. All systems share one database, because it takes seconds to start. */
import { PGlite } from '@electric-sql/pglite';
import { liveBinding } from 'lockstep-consensus/live';
import { shopOptions, stockIn, VARIANT } from './shop.mjs';

async function sell(db, item) {
  const { rows } = await db.query('SELECT count FROM stock WHERE item = $1', [item]);
  if (rows[0].count === 0) return 'sold out';
  await db.query('UPDATE stock SET count = $1 WHERE item = $2', [rows[0].count - 1, item]);
  return 'sold';
}

function shopOn(db) {
  return {
    // PGlite runs one transaction at a time.
    sell: (item) => (VARIANT === 'racy' ? sell(db, item) : db.transaction((tx) => sell(tx, item))),
    async restock(item) {
      await db.query('UPDATE stock SET count = 2 WHERE item = $1', [item]);
      return 'restocked';
    },
  };
}

const db = new PGlite();
await db.exec('CREATE TABLE stock (item text PRIMARY KEY, count integer)');

export const binding = liveBinding({
  ...shopOptions,
  async create({ Item }, { wrap }) {
    await db.exec('TRUNCATE stock');
    await db.query('INSERT INTO stock SELECT unnest($1::text[]), 2', [Item]);
    return { db, shop: shopOn(wrap('db', db)) };
  },
  read: async () => stockIn((await db.query('SELECT * FROM stock')).rows),
});
