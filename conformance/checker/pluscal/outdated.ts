/**
 * Tells whether a module's translation still belongs to its algorithm. TLC's checksums are not
 * enough, because old translations have none, and that of a fair algorithm ignores the algorithm.
 */
import { orUndefined, type Source } from '../common/errors.ts';
import { translatePlusCal, translationState } from './translate.ts';

/** The line that begins a translation, the translation, and the line that ends it. */
const TRANSLATION = /^(.*BEGIN[ \t]+TRANSLATION.*\r?\n)([\s\S]*?)(^.*END[ \t]+TRANSLATION)/m;
const ALGORITHM = /--(fair\s+)?algorithm\b/;
const FAIR_ALGORITHM = /--fair\s+algorithm\b/;
const ALGORITHM_CHECKSUM = /chksum\(pcal\)\s*=\s*"(\w*)"/;
const TRANSLATION_CHECKSUM = /chksum\(tla\)\s*=\s*"/;

/** Older translators write this action into `Next`. Both patterns match text without spaces. */
const TERMINATING =
  /Terminating==(pc="Done"|\/\\\\Aself\\inProcSet:pc\[self\]="Done")\/\\UNCHANGEDvars/;
const INLINE_TERMINATING =
  /\\\/\((pc="Done"|\(\\Aself\\inProcSet:pc\[self\]="Done"\))\/\\UNCHANGEDvars\)/;

/** The options that change a translation. The file has no record of those on the command line. */
const OPTIONS: readonly (readonly string[])[] = [
  [],
  ['-wf'],
  ['-sf'],
  ['-wfNext'],
  ['-nof'],
].flatMap((fairness) => [
  fairness,
  [...fairness, '-termination'],
  [...fairness, '-noDoneDisjunct'],
]);

/** Whether the module has a translation that its algorithm does not produce. */
export function isOutdated(source: Source): boolean {
  const module = moduleIn(source.text);
  if (!hasAlgorithm(source) || translationIn(module) === '') return false;

  const checksum = ALGORITHM_CHECKSUM.exec(module)?.[1];
  const isSigned =
    checksum !== undefined &&
    TRANSLATION_CHECKSUM.test(module) &&
    translationState(source.text).changed === undefined;
  if (isSigned && !FAIR_ALGORITHM.test(module)) return false;

  // Without checksums, an option could explain away fairness that the user has just deleted.
  return !(isSigned ? OPTIONS : [[]]).some((options) => {
    const fresh = orUndefined(() => translatePlusCal(source, ['-label', ...options]).text) ?? '';
    return (
      ALGORITHM_CHECKSUM.exec(fresh)?.[1] === checksum &&
      comparable(translationIn(fresh)) === comparable(translationIn(module))
    );
  });
}

/** A line comment that only mentions the keyword does not count. */
export function hasAlgorithm({ text }: Source): boolean {
  return ALGORITHM.test(text) && ALGORITHM.test(moduleIn(text).replace(/\\\*.*/g, ''));
}

/** The translation, or '' if there is none. */
export function translationIn(text: string): string {
  return TRANSLATION.exec(text)?.[2]?.trim() ?? '';
}

export function withoutTranslation(text: string): string {
  return text.replace(TRANSLATION, '$1$3');
}

/** Drops the text before and after the module. */
function moduleIn(text: string): string {
  const start = Math.max(0, text.search(/-{4,}\s*MODULE/));
  const [module = ''] = text.slice(start).split(/^\s*={4,}/m, 1);
  return module;
}

/**
 * Removes harmless differences between versions of the translator, such as layout, line numbers in
 * assertions and the order of variables.
 */
function comparable(translation: string): string {
  return translation
    .replace(/\\\*.*|\(\*.*?\*\)|line \d+, column \d+/g, '')
    .replace(/\b(\w+)' = \1$/gm, 'UNCHANGED $1')
    .replace(/(?<=VARIABLES\s|vars == <<|UNCHANGED <<)\s*\w+(\s*,\s*\w+)*/g, (names) =>
      names
        .trim()
        .split(/[\s,]+/)
        .sort()
        .join(),
    )
    .replace(/\s/g, '')
    .replace(TERMINATING, '')
    .replace(INLINE_TERMINATING, '\\/Terminating');
}
