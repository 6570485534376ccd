import { isObject } from '@lictor/base';

/** Formats JSON data as the attributes of an HCL file. */
export function formatHcl(fields: object, indent = ''): string {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([key, value]) => `${indent}${/^[A-Z]\w*$/.test(key) ? key : quote(key)} = ${formatValue(value, indent)}`)
    .join('\n');
}

function formatValue(value: unknown, indent: string): string {
  const inner = `${indent}  `;
  if (Array.isArray(value)) return `[\n${value.map((item) => `${inner}${formatValue(item, inner)},\n`).join('')}${indent}]`;
  if (isObject(value)) return `{\n${formatHcl(value, inner)}\n${indent}}`;
  return typeof value === 'string' ? quote(value) : JSON.stringify(value);
}

/** HCL reads quotes and escapes in another way after `${`. */
function quote(text: string): string {
  return JSON.stringify(text).replaceAll('${', '\\u0024{');
}
