/**
 * This server and the others have committed different entries. The server must stop, because it
 * would otherwise overwrite its own.
 */
export class DivergedError extends Error {
  constructor(evidence: string) {
    super(
      `the history of this server has diverged from the cluster's: ${evidence}. This server's data directory may contain ` +
        'acknowledged writes that the others lack. Keep it, and see "Old copies of a data directory" in docs/operating.md',
    );
    this.name = 'DivergedError';
  }
}
