import { expect, it } from 'vitest';
import { Clients } from '../../../../conformance/clusters/raft-kit/clients.ts';

it.each([
  ['submit c1= query r1=c1', 'linearizable'],
  ['submit c1= query r1=', 'violation'],
  ['submit query c1= r1=', 'linearizable'],
  ['submit query r1=c1 query r2=', 'violation'],
  ['query r1=c1 submit', 'violation'],
  ['submit submit c2= query r1=c1', 'linearizable'],
  ['submit c1= submit c2= query r1=c1', 'violation'],
  ['submit submit query r1=c1 query r2=c2 query r3=c1', 'violation'],
])('the requests and answers "%s" get the verdict %s', (history, verdict) => {
  const clients = new Clients();
  for (const [position, event] of history.split(' ').entries()) {
    const [id = '', value = ''] = event.split('=');
    if (id === 'submit' || id === 'query') clients.ask(id, position);
    else clients.hear({ id, value }, position);
  }
  expect(clients.verdict()).toBe(verdict);
});
