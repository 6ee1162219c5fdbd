/**
 * The types that `lockstep codegen --live` writes. The generated file imports nothing, so it
 * describes its specification with a constant that fits `Spec`.
 */

export interface SpecTypes {
  /** The actions as the handlers get them. */
  readonly action: { readonly type: string };
  /** The names of all actions, including those that the checker gives to steps. */
  readonly actionName: string;
  readonly constants: object;
  /** The variables, as a trace gives them. */
  readonly state: object;
  /** The variables, in every form that `read` may return. */
  readonly read: object;
  /** Set if the actions have fields that only `actions` can supply. */
  readonly hasChoices?: true;
}

/** The constant `SPEC` of a generated file. */
export interface Spec<T extends SpecTypes> {
  /** The names of each action's parameters, in order. */
  readonly parameters: Readonly<Record<string, readonly string[]>>;
  /** Only the compiler reads this. */
  readonly types?: T;
}
