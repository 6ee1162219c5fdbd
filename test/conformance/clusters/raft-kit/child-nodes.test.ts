/**
 * Nodes in a child process. The adapter writes raw JSON, because JavaScript cannot hold all of its
 * numbers.
 */
import { expect, onTestFinished, test } from 'vitest';
import { raftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import type { Nodes } from '../../../../conformance/clusters/raft-kit/nodes.ts';
import { finished } from '../../../../conformance/runner/index.ts';

/**
 * @param reply the adapter's answer to every request, in which REQUEST stands for the request as a
 *   string
 */
function nodesThatAnswer(reply: string): Nodes {
  const script = `require('node:readline').createInterface({ input: process.stdin })
    .on('line', (line) => console.log(process.argv[1].replace('REQUEST', JSON.stringify(line))))`;
  const nodes = raftBinding({
    command: [process.execPath, '-e', script, reply],
    timeout: 600,
  }).kit.start('.');
  onTestFinished(() => finished(nodes.close()));
  return nodes;
}

test('a message and its payload reach a node in another language with every digit of their 64-bit integers', async () => {
  const parts = String.raw`"message":[18446744073709551615,0.12345678901234566,"\":9007199254740993"],"payload":-9007199254740993`;
  const nodes = nodesThatAnswer(
    `{"lockstep":1,"kept":{"variables":{"request":REQUEST},"sent":[{"to":"n1",${parts}}]}}`,
  );
  const created = await finished(nodes.create('n1', ['n1', 'n2']));
  const message = 'error' in created ? expect.fail(created.error) : created.sent?.[0]?.message;
  const delivered = await finished(nodes.step('n1', { type: 'Deliver', from: 'n1', message }));
  expect(delivered).toMatchObject({ variables: { request: expect.stringContaining(parts) } });
});

test('an adapter library that is too old for the Raft kit is refused, with the command that updates it', async () => {
  const nodes = nodesThatAnswer('{"lockstep":1,"state":{"variables":{}},"next":[]}');
  await expect(finished(nodes.create('n1', ['n1', 'n2']))).rejects.toThrow(
    'Update its library with `lockstep init --language`',
  );
});

test("a failure of the library's transport is an error of the binding, and not of the step", async () => {
  const nodes = nodesThatAnswer('{"lockstep":1,"kept":{"bindingError":"cannot pickle"}}');
  await expect(finished(nodes.create('n1', ['n1', 'n2']))).rejects.toThrow(
    'the Raft was not judged: cannot pickle',
  );
});
