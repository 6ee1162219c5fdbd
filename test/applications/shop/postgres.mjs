/** A shop on a real PostgreSQL, which the usual `PG` variables name. All systems share one pool. */
import { liveBinding } from 'lockstep-consensus/live';
import pg from 'pg';
import { shopOptions, stockIn, VARIANT } from './shop.mjs';

const SERIALIZATION_FAILURE = '40001';

async function inTransaction(pool, work) {
  const client = await pool.connect();
  try {
    await client.query(VARIANT === 'serializable' ? 'BEGIN ISOLATION LEVEL SERIALIZABLE' : 'BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    await client.query('ROLLBACK');
    if (error.code !== SERIALIZATION_FAILURE) throw error;
  } finally {
    client.release();
  }
  return inTransaction(pool, work);
}

function shopOn(pool) {
  const select = `SELECT count FROM stock WHERE item = $1${VARIANT === 'locking' ? ' FOR UPDATE' : ''}`;
  return {
    sell: (item) =>
      inTransaction(pool, async (client) => {
        const { rows } = await client.query(select, [item]);
        if (rows[0].count === 0) return 'sold out';
        await client.query('UPDATE stock SET count = $1 WHERE item = $2', [
          rows[0].count - 1,
          item,
        ]);
        return 'sold';
      }),
    async restock(item) {
      await pool.query('UPDATE stock SET count = 2 WHERE item = $1', [item]);
      return 'restocked';
    },
  };
}

const pool = new pg.Pool({ max: Number(process.env.CONNECTIONS ?? 10), allowExitOnIdle: true });
await pool.query('CREATE TABLE IF NOT EXISTS stock (item text PRIMARY KEY, count integer)');

export const binding = liveBinding({
  ...shopOptions,
  accept: { unawaited: ['sockets'] },
  async create({ Item }, { wrap }) {
    await pool.query('DELETE FROM stock');
    await pool.query('INSERT INTO stock SELECT unnest($1::text[]), 2', [Item]);
    return { shop: shopOn(wrap('pool', pool)) };
  },
  read: async () => stockIn((await pool.query('SELECT * FROM stock')).rows),
});
