import { packageOf } from '../../conformance/support/index-node.ts';

/**
 * Replaces what differs between runs, hosts or releases.
 * @param top the temporary folder that contains the project
 * @param root the folder of this package
 */
export function masked(text: string, top: string, root: string): string {
  return text
    .replaceAll(top, '')
    .replaceAll(root, '/lockstep')
    .replaceAll(process.execPath, 'node')
    .replaceAll(packageOf().version, 'VERSION')
    .replace(/(?<=(\/tmp\/|")lockstep-)[a-zA-Z\d]{6}(?=[/"\s])/g, 'XXXXXX')
    .replace(/(?<=conform-)[\da-f]{8}(?=-\d+-of-)/g, 'HASH')
    .replace(/(?<="\w*seconds":)[\d.e-]+/gi, '"TIME"')
    .replace(/ +\b(\d+ min )?[\d.]+ s\b/g, '  TIME')
    .replace(/(?<=^model .*depth) +time$/gm, '  time');
}
