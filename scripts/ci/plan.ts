/** The file plan.json, which scripts/ci-select.ts writes before the checks run. */
import type { Result } from './record.ts';

export interface Plan {
  /** The folder of the record, or '' if the run uses none. */
  readonly record: string;
  readonly tools: Readonly<Record<string, string>>;
  /** The mode and digest of each file. */
  readonly files: Readonly<Record<string, string>>;
  readonly units: readonly { readonly name: string; readonly digest: string; readonly reused: Result | undefined }[];
}
