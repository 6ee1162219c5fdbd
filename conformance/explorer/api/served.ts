/** The contents of `hosted.json`, which `lockstep explore` puts beside the page. */
export interface Served {
  /** The URL of the hosted explorer. */
  readonly url?: string | undefined;
  /** The words that start Lockstep in the user's shell. */
  readonly command?: string | undefined;
  /** The user's specification or logs, with the fragment of their URL. */
  readonly opened?: { readonly title: string; readonly link: string } | undefined;
}
