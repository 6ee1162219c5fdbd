/** A report shows a large state in short lines, or only the acting server's part. */
import { expect, it } from 'vitest';
import { functionOf, Heap, sequenceOf } from '../../../../conformance/checker/index.ts';
import type { Divergence } from '../../../../conformance/runner/index.ts';
import { divergenceText } from '../../../../conformance/runner/report/text.ts';

/** The report of a step of s2, in a generated state with this many servers. */
function report(count: number, isBrief: boolean): string {
  const heap = new Heap();
  const servers = Array.from({ length: count }, (_, i) => heap.model(`s${i + 1}`));
  const logOf = (i: number): number => sequenceOf(heap, [heap.str(`entry of ${i + 1}`)]);
  const log = functionOf(heap, new Map(servers.map((server, i) => [server, logOf(i)])));
  const parameters = [heap.int(7), heap.model('s2')].map((value) => ({ name: 'p', value }));

  const divergence: Divergence = {
    kind: 'spec-only',
    message: 'the sides differ',
    path: [{ action: undefined, label: undefined, values: [log, heap.int(3)] }],
    mayBeUnreachable: true,
    step: { label: 'Append(7, s2)', action: { name: 'Append', parameters } },
    spec: [],
    code: [],
    codeState: undefined,
    source: undefined,
  };
  const places = { code: undefined, notes: [], shortest: false, isBrief };
  return divergenceText({ heap, variables: ['log', 'clock'] }, divergence, places);
}

it("a brief report has the actor's entries and the shared variables, and says so", () => {
  expect(report(9, true)).toContain(
    `(s2's part; --verbose shows all)\n  log[s2] = <<"entry of 2">>\n  clock   = 3`,
  );
});

it('a brief report has the whole state if it is short', () => {
  expect(report(2, true)).toContain('(s1 :> <<"entry of 1">> @@ s2 :> <<"entry of 2">>)');
});

it('a full report has a line for each server', () => {
  expect(report(9, false).match(/^.{10,12}s\d :> <<"entry of \d">> (@@|\))$/gm)).toHaveLength(9);
});
