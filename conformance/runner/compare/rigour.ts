/**
 * How much a check does besides comparing code and specification. `light` is for models whose
 * project checks the rest in other runs. It leaves the properties and the audit to `check`, takes
 * smaller samples of equal states and of choices, and makes no walks beyond a constraint.
 */
export type Rigour = 'full' | 'light';
