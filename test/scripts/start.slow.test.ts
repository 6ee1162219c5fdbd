/** The comparisons of `npm start` notice the deletion of any guard from the code. */

import { expect, onTestFinished, test } from 'vitest';
import { bindings, faultLists } from '../../conformance/bindings/index.ts';
import { writeCopy } from '../../conformance/mutation/code/sources.ts';
import { generateAll, mutatedCodeOf } from '../../conformance/mutation/code/survey.ts';
import { anyBinding } from '../../conformance/runner/index.ts';
import { packageRoot, selectWithWide } from '../../conformance/runner/index-node.ts';
import { builtInProject } from '../../conformance/runner/project/project.ts';
import { compare } from '../../conformance/workflows/conform/job.ts';
import { PROTOCOLS } from '../../scripts/start/plan.ts';

const root = packageRoot();
const task = { mode: 'exhaustive', maxStates: undefined } as const;
const job = { argument: '', cwd: root, colors: false, coverage: false, task };

test.each(PROTOCOLS)(
  'the models of $name notice each deleted guard',
  async ({ name, model, wide }) => {
    const faultList = faultLists.find(({ protocol }) => protocol === name) ?? expect.fail();
    const original = bindings.find(({ protocol }) => protocol === name);
    const { mutants, sources } = await generateAll(mutatedCodeOf(root, faultList));
    const guards = mutants.filter(
      ({ file, id }) =>
        /^src\/(basic\/|paxos\/actions)/.test(file) && /-no-(guard|operand)-/.test(id),
    );
    const isNoticed = async (edit: (typeof guards)[number]) => {
      const { url, remove } = writeCopy(sources, edit);
      onTestFinished(remove);
      const subject = await faultList.subject(() => import(url));
      const binding = subject.open(({ mutant }) =>
        anyBinding(Object.assign(mutant, { wide: original?.wide })),
      );
      const mutated = builtInProject([binding]);
      for (const asked of [wide, model]) {
        const [selected = expect.fail()] = selectWithWide(mutated, asked, task.mode);
        const { reports } = await compare(mutated, selected, job, { warn() {}, progress() {} });
        if (reports[0]?.result.verdict === 'divergent') return true;
      }
      return false;
    };

    const [first = expect.fail()] = guards;
    expect(await isNoticed({ ...first, replace: first.find }), 'the unchanged code').toBe(false);
    const missed = [];
    for (const guard of guards) if (!(await isNoticed(guard))) missed.push(guard.title);
    expect(missed).toEqual([]);
  },
);
