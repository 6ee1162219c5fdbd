/** Reads the specification's variables from a state of the code. */
import { type Model, TlaError } from '../../checker/index.ts';
import { isAnyPromise } from '../../support/index.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { requireOmitted } from '../compare/omitted.ts';
import { Shape, Shapes } from '../compare/shape.ts';
import { OMITTED, type Target } from './explainer.ts';
import type { Setting } from './setting.ts';
import { isObject, type System } from './system.ts';

export class Variables {
  readonly omit: readonly string[];
  private readonly setting: Setting;
  private readonly system: System;
  private readonly all: Shapes;
  /** An omitted variable has no shape. */
  private readonly variables: readonly { readonly name: string; readonly shape?: Shape }[];
  private isChecked = false;

  /** @throws BindingError */
  constructor(setting: Setting, system: System, omit: readonly string[]) {
    const model: Model = setting.program.model;
    const names = model.module.variables.map(({ name }) => name);
    const unknown = omit.find((name) => !names.includes(name));
    if (unknown !== undefined)
      throw setting.problem('omit', `omit lists ${unknownText(unknown, names)}`);

    this.omit = omit;
    this.setting = setting;
    this.system = system;
    this.all = new Shapes(model);
    this.variables = names.map((name) =>
      omit.includes(name) ? { name } : { name, shape: new Shape(this.all) },
    );
  }

  /** A value that was read before this has changed may have been read in the wrong way. */
  get version(): number {
    return this.all.version;
  }

  /** Notes the kinds of values in a state of the specification. */
  learn(values: readonly number[]): void {
    for (const [v, value] of values.entries()) this.variables[v]?.shape?.learn(value);
  }

  /** @throws TlaError if `read` returns other variables than it should */
  of(state: unknown): Target {
    const plain = this.system.read(state);
    if (!isObject(plain) || isAnyPromise(plain))
      throw this.setting.problem('read', 'read must return an object with the variables');

    if (!this.isChecked) this.check(plain);
    return this.variables.map(({ name, shape }) => {
      if (shape === undefined) return OMITTED;
      const value = plain[name];
      if (value === undefined && !(name in plain)) this.check(plain);
      return shape.convert(value);
    });
  }

  private check(plain: object): void {
    const names = this.variables.map(({ name }) => name);
    const returned = Object.keys(plain);
    const absent = names.filter((name) => !returned.includes(name));
    const unknown = returned.find((name) => !names.includes(name));
    if (unknown !== undefined)
      throw this.setting.problem(
        'read',
        `read returns ${unknownText(unknown, absent)}${this.system.readsState ? ' The binding has no `read`, so the whole state counts.' : ''}`,
      );
    if (absent.length === names.length) throw new TlaError('config', '`read` returns no variable');

    requireOmitted(this.omit, absent, returned);
    this.isChecked = true;
  }
}

function unknownText(name: string, candidates: readonly string[]): string {
  return `${name}, which is no variable of the specification${suggestion(name, candidates) || '.'}`;
}
