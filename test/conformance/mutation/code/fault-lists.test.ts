/** The fault lists are consistent with the code, and a stale mutant is an error. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { clientMutants } from '../../../../conformance/bindings/client/mutants.ts';
import { multiPaxosMutants } from '../../../../conformance/bindings/multi-paxos/mutants.ts';
import { multiPaxosSnapshotsMutants } from '../../../../conformance/bindings/multi-paxos/mutants-snapshots.ts';
import { faultLists } from '../../../../conformance/bindings/mutants.ts';
import { paxosMutants } from '../../../../conformance/bindings/paxos/mutants.ts';
import {
  pullRaftMutants,
  pullRaftProperties,
} from '../../../../conformance/bindings/pull-raft/mutants.ts';
import { raftMutants, raftProperties } from '../../../../conformance/bindings/raft/mutants.ts';
import { storageMutants } from '../../../../conformance/bindings/storage/mutants.ts';
import { runMutants } from '../../../../conformance/mutation/code/run.ts';
import { readSources, writeCopy } from '../../../../conformance/mutation/code/sources.ts';
import { StaleMutant } from '../../../../conformance/mutation/edit.ts';
import { type Mutant, modelsFor } from '../../../../conformance/mutation/fault-list.ts';
import { MutationSetupError } from '../../../../conformance/mutation/verdict.ts';
import type { Plain } from '../../../../conformance/runner/compare/binding.ts';
import { logFile, pageStore, raftOnDisk } from '../../../../src/storage/index.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

const planted: Mutant = {
  id: 'T1',
  title: 'planted',
  why: 'for the test',
  breaks: 'nothing',
  file: 'src/paxos/actions.ts',
  in: 'Phase1a',
  find: 'x',
  replace: 'y',
};

/** Minimal constants for a model of Raft or pull-based Raft. */
function constantOf(name: string): Plain {
  if (name === 'PreVote' || name === 'NoOp') return false;
  return /^Max(Entries|Index|Configs|Appends|Refusals)$/.test(name) ? 0 : [];
}

describe.each(faultLists.map((c) => [c.protocol, c] as const))(
  'the mutants of %s',
  (_, faultList) => {
    it("mutant ids are unique within each protocol's list of mutants", () => {
      expect(new Set(faultList.mutants.map((m) => m.id)).size).toBe(faultList.mutants.length);
    });

    it("each protocol's list of mutants includes a harmless change as a control", () => {
      expect(faultList.mutants.some((m) => m.control === true)).toBe(true);
    });

    it("every model that a mutant refers to by name is in its protocol's list of models", () => {
      // The small model of Paxos is itself a default.
      expect(faultList.models.map((m) => m.size)).toContain('default');
      expect(
        faultList.models.filter(
          (m) => m.size === 'small' || (m.name === 'small' && m.size === 'default'),
        ),
      ).not.toEqual([]);
      const names = faultList.models.map((m) => m.name);
      expect(new Set(names).size).toBe(names.length);
      for (const { model } of faultList.mutants)
        if (model !== undefined) expect(names).toContain(model);
    });

    it('every specification and .cfg file that a list of mutants refers to exists', () => {
      const stories = faultList.mutants.flatMap(({ story }) =>
        story === undefined ? [] : [story.spec, story.config],
      );
      const configs = faultList.models.map((m) => join(dirname(faultList.spec), m.config));
      for (const file of [faultList.spec, ...configs, ...stories])
        expect({ file, isThere: existsSync(join(root, file)) }).toMatchObject({ isThere: true });
    });
  },
);

describe('the fault list of Paxos', () => {
  it('the Paxos mutants have the ids X1 to X12, and only X12 is marked as harmless', () => {
    expect(paxosMutants.mutants.map((m) => m.id)).toEqual(
      Array.from({ length: 12 }, (_, i) => `X${i + 1}`),
    );
    expect(paxosMutants.mutants.filter((m) => m.control === true).map((m) => m.id)).toEqual([
      'X12',
    ]);
  });
});

describe('the fault list of MultiPaxos', () => {
  it('the MultiPaxos mutants have the ids M1 to M23, and M12 is marked as harmless', () => {
    expect(multiPaxosMutants.mutants.map((m) => m.id)).toEqual(
      Array.from({ length: 23 }, (_, i) => `M${i + 1}`),
    );
    expect(multiPaxosMutants.mutants.filter((m) => m.control === true).map((m) => m.id)).toEqual([
      'M12',
    ]);
    for (const [n, mutant] of multiPaxosMutants.mutants.slice(0, 11).entries())
      expect(mutant.why).toContain(`(X${n + 1})`);
  });
});

describe('the fault list of MultiPaxos with snapshots', () => {
  it('the MultiPaxos snapshot mutants have the ids N1 to N7, and N7 is marked as harmless', () => {
    expect(multiPaxosSnapshotsMutants.mutants.map((m) => m.id)).toEqual(
      Array.from({ length: 7 }, (_, i) => `N${i + 1}`),
    );
    expect(
      multiPaxosSnapshotsMutants.mutants.filter((m) => m.control === true).map((m) => m.id),
    ).toEqual(['N7']);
  });
});

describe('the fault list of Raft', () => {
  it('the Raft mutants have the ids R1 to R56', () => {
    expect(raftMutants.mutants.map((m) => m.id)).toEqual(
      Array.from({ length: 56 }, (_, i) => `R${i + 1}`),
    );
  });

  it('each Raft bug names an existing property that it violates', () => {
    const { states, steps, enabled = {}, reachable = {} } = raftProperties(constantOf);
    const known = Object.keys({ ...states, ...steps, ...enabled, ...reachable });
    for (const { control, breaks } of raftMutants.mutants)
      if (control !== true) expect(known).toContain(breaks);
  });
});

describe('the fault list of pull-based Raft', () => {
  it('the pull-based Raft mutants have the ids P1 to P21, and P16 is marked as harmless', () => {
    expect(pullRaftMutants.mutants.map((m) => m.id)).toEqual(
      Array.from({ length: 21 }, (_, i) => `P${i + 1}`),
    );
    expect(pullRaftMutants.mutants.filter((m) => m.control === true).map((m) => m.id)).toEqual([
      'P16',
    ]);
  });

  it('each pull-based Raft bug but two names an existing property that it violates', () => {
    const { states, steps, enabled = {}, reachable = {} } = pullRaftProperties(constantOf);
    const known = Object.keys({ ...states, ...steps, ...enabled, ...reachable });
    const unnamed = pullRaftMutants.mutants.filter(
      ({ control, breaks }) => control !== true && !known.includes(breaks),
    );
    // P20 only stops progress, and P21 does harm only after a member has lost its disk.
    expect(unnamed.map(({ id, breaks }) => [id, breaks])).toEqual([
      ['P20', ''],
      ['P21', ''],
    ]);
  });
});

describe('the fault list of clients', () => {
  it('the client mutants have the ids C1 to C20, and C17 is marked as harmless', () => {
    expect(clientMutants.mutants.map((m) => m.id)).toEqual(
      Array.from({ length: 20 }, (_, i) => `C${i + 1}`),
    );
    expect(clientMutants.mutants.filter((m) => m.control === true).map((m) => m.id)).toEqual([
      'C17',
    ]);
  });
});

describe('the fault lists of storage', () => {
  const mutants = storageMutants.flatMap((c) => c.mutants);

  it('the storage mutants have the ids S1 to S16, and S9, S13 and S16 are marked as harmless', () => {
    const ids = mutants.map((m) => m.id).sort((a, b) => Number(a.slice(1)) - Number(b.slice(1)));
    expect(ids).toEqual(Array.from({ length: 16 }, (_, i) => `S${i + 1}`));
    expect(mutants.filter((m) => m.control === true).map((m) => m.id)).toEqual([
      'S9',
      'S13',
      'S16',
    ]);
  });

  it('each storage bug names an existing invariant that it violates', () => {
    const known = [logFile.invariants, pageStore.invariants, raftOnDisk.invariants].map((all) =>
      Object.keys(all),
    );
    const ofPart = storageMutants.map((c) =>
      c.mutants.filter((m) => m.control !== true).map((m) => m.breaks),
    );
    for (const [n, breaks] of ofPart.entries())
      expect(known[n]).toEqual(expect.arrayContaining([...breaks]));
  });
});

describe('the models of a mutant', () => {
  const usual = ['small', 'default'];
  it.each([
    ['the standard models by default', {}, usual],
    ['its own model first', { model: 'default' }, ['default', 'small']],
    [
      'its own model first, even if that model is large',
      { model: 'large' },
      ['large', 'small', 'default'],
    ],
    [
      'only its own model if it is a control',
      { model: 'large', control: true } as const,
      ['large'],
    ],
    ['the standard models if it is a control without a model', { control: true } as const, usual],
  ])(
    'a mutant is checked first on the model assigned to it, or on the default models if it has none (case: %s)',
    (_, changes, models) => {
      expect(modelsFor({ ...planted, ...changes }, usual)).toEqual(models);
    },
  );
});

describe('a run', () => {
  const run = async (mutant: Mutant): Promise<unknown> =>
    runMutants({
      protocol: 'paxos',
      sources: await readSources(root, paxosMutants),
      root,
      program: new URL('file:///nowhere/to/be/found.js'),
      models: () => ['small'],
      mutants: [...paxosMutants.mutants.slice(0, 1), mutant],
      signal: new AbortController().signal,
      onReport: () => expect.unreachable('a mutant ran'),
    });

  it.each([
    ['no longer matches the source', { ...planted, find: 'not there' }, StaleMutant],
    [
      'edits a file that the protocol does not use',
      { ...planted, file: 'src/system/lift.ts' },
      StaleMutant,
    ],
    [
      'has a syntax error',
      { ...planted, find: 'export function Phase1a(', replace: 'export function (' },
      MutationSetupError,
    ],
  ])(
    'mutation testing throws before it checks any model if a mutant is invalid (the mutant %s)',
    async (_, mutant, error) => {
      await expect(run(mutant)).rejects.toThrow(error);
    },
  );

  it('mutation testing reports a missing source file by name', async () => {
    await expect(
      readSources(root, { ...paxosMutants, entry: 'src/paxos/nothing.ts' }),
    ).rejects.toThrow(/Cannot read the source .*nothing\.ts/);
  });
});

describe('a copy', () => {
  it('a mutated copy of the sources can be imported and then removed', async () => {
    const [first] = paxosMutants.mutants;
    if (first === undefined) return expect.unreachable();
    const copy = writeCopy(await readSources(root, paxosMutants), first);
    // Looks only for this copy, because other tests make copies concurrently.
    const [folder = ''] = /^.*lockstep-mutant-[^/\\]+/.exec(fileURLToPath(copy.url)) ?? [];
    expect(existsSync(folder)).toBe(true);
    const opened = (await paxosMutants.subject(async () => import(copy.url))).open((s) => [
      s.mutant.protocol,
      s.mutant === s.original,
    ]);
    expect(opened).toEqual(['paxos', false]);
    copy.remove();
    expect(existsSync(folder)).toBe(false);
  });
});
