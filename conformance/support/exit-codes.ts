/**
 * The exit codes of verdicts and failures. `exitCodeOf` gives the codes for errors in a
 * specification.
 */
export const EXIT = {
  ok: 0,
  usage: 1,
  assumption: 10,
  deadlock: 11,
  safety: 12,
  liveness: 13,
  divergence: 20,
  incomplete: 21,
  /** A mutant survived. */
  survived: 22,
  /** A defect of this program (sysexits' EX_SOFTWARE). */
  internal: 70,
  /** TLC or Apalache failed. Both use this code for unexpected errors. */
  engine: 255,
} as const;
