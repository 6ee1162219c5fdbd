/** Guards deleted from a specification: what each verdict takes, and that it is what a check of the changed text says. */
import { afterEach, describe, expect, it } from 'vitest';
import * as registry from '../../../conformance/bindings/mutants.ts';
import { checkModel, loadModel, type Model } from '../../../conformance/checker/index.ts';
import { deletionsText } from '../../../conformance/cli/print/mutation.ts';
import { selectDeletions } from '../../../conformance/mutation/deletions-node.ts';
import { NotOriginal } from '../../../conformance/mutation/forbidden-steps.ts';
import { withReasons } from '../../../conformance/mutation/select-node.ts';
import { type DeletedGuard, deletedGuards, judgeDeletions } from '../../../conformance/mutation/specification.ts';
import { type MutantReport, overall } from '../../../conformance/mutation/verdict.ts';
import { Folder } from '../cli/support.ts';

const folder = new Folder();
afterEach(() => folder.remove());

const TEXT = String.raw`---- MODULE Tiny ----
EXTENDS Integers, Sequences
VARIABLES n, log, extra, on
vars == <<n, log, extra, on>>
Low == n < 3
Ready == /\ Low
         /\ n # 7
Init == n = 0 /\ log = <<>> /\ extra = 0 /\ on = FALSE
Add ==
    /\ Ready
    /\ n' = n + 1
    /\ log' = Append(log, n)
    /\ UNCHANGED <<extra, on>>
Take ==
    /\ log # <<>>
    /\ n # 1
    /\ n' = Head(log)
    /\ log' = <<>>
    /\ UNCHANGED <<extra, on>>
Count ==
    /\ extra < 2
    /\ extra' = extra + 1
    /\ UNCHANGED <<n, log, on>>
Switch ==
    /\ ~on
    /\ on' = ~on
    /\ UNCHANGED <<n, log, extra>>
Rest ==
    /\ extra = 2
    /\ UNCHANGED vars
Next == Add \/ Take \/ Count \/ Switch \/ Rest
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
Bounded == ~Low => n = 3
Short == [][Len(log') <= 3]_vars
Settles == <>[]on
====
`;
const PROPERTIES = 'SPECIFICATION Spec\nINVARIANT Bounded\nPROPERTY Short\nCHECK_DEADLOCK FALSE\n';

function modelOf(text: string, config = PROPERTIES): Model {
  return loadModel({ path: 'Tiny.tla', text }, { path: 'Tiny.cfg', text: config }, () => undefined);
}

const quiet = { maxStates: 100, onProgress: () => {}, interrupted: () => false, onReport: () => {} };
const tiny = { name: 'tiny', load: async () => modelOf(TEXT) };
const guards = deletedGuards(modelOf(TEXT), 'Tiny');
const said = (reports: readonly MutantReport[]): readonly string[] =>
  reports.map(({ title, verdict, by, depth }) => `${title}: ${verdict}, ${by}${depth === undefined ? '' : `, ${depth}`}`);

describe('the guards of a specification', () => {
  it('are those of the actions, and of definitions that these call', () => {
    expect(guards.map(({ line, title }) => `${line} ${title}`)).toEqual([
      '6 Ready without Low',
      '7 Ready without n # 7',
      '15 Take without log # <<>>',
      '16 Take without n # 1',
      '21 Count without extra < 2',
      '25 Switch without ~on',
      '29 Rest without extra = 2',
    ]);
    expect(deletedGuards(modelOf(TEXT), 'iny')).toEqual([]);
  });

  it('keep their names when others change', () => {
    const changed = TEXT.replace('n # 7', 'n # 8').replace('Low ==', '\nLow ==');
    const ids = deletedGuards(modelOf(changed), 'Tiny').map(({ id }) => id);
    expect(ids.filter((id) => guards.some((guard) => guard.id === id))).toHaveLength(guards.length - 1);
  });
});

describe('a deleted guard', () => {
  it('is noticed by a property or by an expression without value, or survives in one of four ways', async () => {
    const reports = await judgeDeletions(guards, { ...quiet, models: [tiny] });
    expect(said(reports)).toEqual([
      'Ready without Low: killed, Bounded, 4',
      'Ready without n # 7: survived, it is never the only false guard in any model',
      'Take without log # <<>>: killed, an evaluation error, 0',
      'Take without n # 1: survived, deleting it adds steps, but they violate no property',
      'Count without extra < 2: survived, deleting it adds steps, but they violate no property in the explored states',
      'Switch without ~on: survived, deleting it adds steps, but they violate no property',
      'Rest without extra = 2: survived, deleting it adds no new step',
    ]);
    expect(overall(reports)).toBe('survived');
  });

  it('says what a check says of the specification without its text', () => {
    for (const { guard, line } of guards.filter((g) => !g.guard.startsWith('extra <'))) {
      const lines = TEXT.split('\n').map((text, i) => (i === line - 1 ? text.replace(guard, 'TRUE') : text));
      const { verdict, property } = checkModel(modelOf(lines.join('\n')));
      const wanted: Readonly<Record<string, string>> = { Low: 'safety Bounded', 'log # <<>>': 'error undefined' };
      expect(`${verdict} ${property}`).toBe(wanted[guard] ?? 'ok undefined');
    }
  });

  it('may violate a temporal property, and is looked for in the next model until it does', async () => {
    const temporal = { name: 'temporal', load: async () => modelOf(TEXT, `${PROPERTIES}PROPERTY Settles\n`) };
    const wanted = guards.filter((guard) => guard.guard === '~on');
    const [report] = await judgeDeletions(wanted, { ...quiet, models: [tiny, temporal] });
    expect(report).toMatchObject({ verdict: 'killed', by: 'Settles', models: ['temporal'] });
  });

  it('is undecided where the run is interrupted', async () => {
    const reports = await judgeDeletions(guards, { ...quiet, models: [tiny], interrupted: () => true });
    expect(new Set(reports.map((r) => `${r.verdict} ${r.message}`))).toEqual(new Set(['incomplete interrupted; so far: no model uses it']));
  });

  it('says nothing of a specification that does not hold as it is', async () => {
    const wrong = { name: 'wrong', load: async () => modelOf(TEXT.replace("n' = n + 1", "n' = n + Head(log)")) };
    await expect(judgeDeletions(guards, { ...quiet, models: [wrong] })).rejects.toThrow(NotOriginal);
  });
});

describe('the list of guards that no property notices', () => {
  const known = (guard: string): readonly DeletedGuard[] => {
    const chosen = guards.filter((g) => g.guard === guard);
    return withReasons(chosen, [{ id: chosen[0]?.id ?? '', reason: 'So it seemed.' }], [], 'guards');
  };

  it('makes a survivor one that is known, and a guard that is noticed an error', async () => {
    const survivors = await judgeDeletions(known('n # 7'), { ...quiet, models: [tiny] });
    expect([survivors[0]?.verdict, overall(survivors)]).toEqual(['equivalent', 'ok']);
    const noticed = await judgeDeletions(known('Low'), { ...quiet, models: [tiny] });
    expect(overall(noticed)).toBe('false-alarm');
    const text = deletionsText('false-alarm', noticed, known('Low'), { colors: false, seconds: 1, command: '', json: false });
    expect(text).toMatch(/^killed .*Tiny.tla:6\n.*\n {2}by Bounded, .*So it seemed\./);
  });

  it('is out of date where a guard is gone', () => {
    expect(() => withReasons(guards, [{ id: 'Gone-00000', reason: 'It was there once.' }], [], 'guards')).toThrow(
      /out of date.* Gone-00000/,
    );
  });
});

describe('lockstep mutate --specification', () => {
  const run = (...more: readonly string[]) =>
    folder.run(['mutate', 'paxos', '--specification', '--model', 'small', '--workers', '1', ...more]);

  it('names the property that notices, and the place of who survives', async () => {
    const [selection] = await selectDeletions({ ...registry, protocol: 'paxos', model: 'small' });
    const idOf = (title: string): string => selection?.guards.find((g) => g.title === title)?.id ?? expect.unreachable(title);
    const killed = idOf('Phase1b without b > maxBal[a]');
    const idle = idOf('ReceivePromise without m.acc = a');
    const { out, code } = await run('--json', '--only', `${killed},${idle}`);
    expect(JSON.parse(out)).toMatchObject({
      mutants: [
        { id: killed, verdict: 'killed', violation: { property: 'MonotonicMaxBal', depth: 4 }, models: ['small'] },
        {
          id: idle,
          verdict: 'equivalent',
          by: 'deleting it adds no new step',
          file: 'spec/paxos/Paxos.tla',
          guard: 'm.acc = a',
        },
      ],
    });
    expect(code).toBe(0);
  });

  it('refuses a guard that is not there, and --generated', async () => {
    expect((await run('--only', 'Phase9-00000')).err).toMatch(/have no guard Phase9-00000/);
    expect((await run('--generated')).err).toMatch(/cannot be used together/);
  });
});
