/** Checks an edited copy of a protocol's code on a model from spec/. */

import { KeptProgram, withoutProperties } from '../../../../conformance/checker/index.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import {
  readSources,
  type Sources,
  writeCopy,
} from '../../../../conformance/mutation/code/sources.ts';
import type { Edit } from '../../../../conformance/mutation/edit.ts';
import type { FaultList } from '../../../../conformance/mutation/fault-list.ts';
import type { AnyBinding } from '../../../../conformance/runner/compare/binding.ts';
import type { LockstepResult } from '../../../../conformance/runner/compare/result.ts';
import { findSpec } from '../../../../conformance/runner/project/spec-files.ts';
import { root } from '../replay/missing-term.ts';
import { lockstep } from './at-once.ts';

/** Binds the code of the entry module at this URL. */
export type Bind = (url: string) => Promise<AnyBinding>;

export class Variants {
  private readonly faultList: FaultList;
  private readonly bind: Bind;
  private readonly changed: (config: string) => string;
  private readonly programs: Map<string, KeptProgram> = new Map();
  private sources: Sources | undefined;

  /** `changed` edits each model's configuration. */
  constructor(
    faultList: FaultList,
    bind: Bind,
    changed: (config: string) => string = (config) => config,
  ) {
    this.faultList = faultList;
    this.bind = bind;
    this.changed = changed;
  }

  /** Checks the unmodified code. */
  async intact(model: string): Promise<LockstepResult> {
    return this.check(new URL(`../../../../${this.faultList.entry}`, import.meta.url).href, model);
  }

  /** Checks the code with a change. */
  async with(edit: Edit, model: string): Promise<LockstepResult> {
    this.sources ??= await readSources(root, this.faultList);
    const copy = writeCopy(this.sources, { id: 'variant', title: '', ...edit });
    try {
      return await this.check(copy.url, model);
    } finally {
      copy.remove();
    }
  }

  /** Compiles a model such as `MCRaft_small` once, for all variants. */
  program(model: string): KeptProgram {
    const { spec: path } = this.faultList;
    const options = {
      config: `${path.replace(/[^/]*$/, '')}models/${model}.cfg`,
      library: ['spec/consensus'],
    };
    const { spec, config, read } = findSpec(root, path, options);
    const made =
      this.programs.get(model) ??
      new KeptProgram(
        withoutProperties(loadModel(spec, { ...config, text: this.changed(config.text) }, read)),
      );
    this.programs.set(model, made);
    return made;
  }

  private async check(url: string, model: string): Promise<LockstepResult> {
    const binding = await this.bind(url);
    const kept = this.program(model);
    return binding.open((typed) => kept.run((program) => lockstep(program, typed)));
  }
}
