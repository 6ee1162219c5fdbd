/** The known faults of older versions of Apalache. */

/** Why a version's verdicts cannot be trusted; undefined if they can. Apalache's change log lists the fixes under 0.58.3 and 0.59.0. */
export function unsoundness(version: string | undefined): string | undefined {
  const [number, minor] = /^0\.(\d+)\.\d+/.exec(version ?? '') ?? [];
  if (minor === undefined || Number(minor) >= 59) return undefined;
  return `Apalache ${number} can give a wrong verdict, because it treats some sets as empty when it folds over them. Use 0.59.0 or later`;
}
