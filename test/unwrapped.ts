/** Joins the wrapped lines of a verdict, and removes the padding after its labels. */
export function unwrapped(text: string): string {
  return text.replace(/\n {2,}/g, ' ').replace(/ {2,}/g, ' ');
}
