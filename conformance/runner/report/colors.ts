/** Colours for terminals. */
import picocolors from 'picocolors';

type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

/** This type is shipped, so it must not refer to picocolors, which users do not install. */
export type Colors = Readonly<Record<Style, (text: string) => string>>;

export function colorsFor(enabled: boolean): Colors {
  return picocolors.createColors(enabled);
}
