const WIDTH = 100;

/** Lays out JSON documents, one on each line, with sorted fields so that diffs are small. */
export function laidOut(documents: string): string {
  return documents.replace(/.+/g, (line) => layout(JSON.parse(line), ''));
}

function layout(value: unknown, indent: string): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const inner = `${indent}  `;
  const [open, close] = Array.isArray(value) ? '[]' : '{}';
  const items = Array.isArray(value)
    ? value.map((item) => layout(item, inner))
    : Object.entries(value)
        .map(([name, item]) => `${JSON.stringify(name)}: ${layout(item, inner)}`)
        .sort();
  const line = `${open}${items.join(', ')}${close}`;
  if (indent.length + line.length <= WIDTH) return line;
  return `${open}\n${items.map((item) => `${inner}${item}`).join(',\n')}\n${indent}${close}`;
}
