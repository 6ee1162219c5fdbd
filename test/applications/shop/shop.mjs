/** What the bindings of the shop share. `VARIANT` selects how the code sells an item. */
export const VARIANT = process.env.VARIANT;

export const shopOptions = {
  spec: 'Shop.tla',
  returns: { variable: 'reply', initial: 'none' },
  handlers: {
    Sell: ({ shop }, { i }) => shop.sell(i),
    Restock: ({ shop }, { i }) => shop.restock(i),
  },
};

export const stockIn = (rows) => ({
  stock: Object.fromEntries(rows.map(({ item, count }) => [item, count])),
});
