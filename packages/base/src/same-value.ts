/** Structural equality of plain data. An absent field equals an undefined one; null and empty values differ, as in JSON. */
export function sameValue(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return Object.is(left, right);
  if (Array.isArray(left) || Array.isArray(right)) {
    if (!Array.isArray(left) || !Array.isArray(right) || left.length !== right.length) return false;
    return left.every((item, position) => sameValue(item, right[position]));
  }
  return sameFields(left, right);
}

/** Whether two objects have the same values in all fields but the ignored ones. */
export function sameFields(left: object, right: object, ignored?: readonly string[]): boolean {
  if (left === right) return true;
  const a = left as Readonly<Record<string, unknown>>;
  const b = right as Readonly<Record<string, unknown>>;
  let sharedCount = 0;
  for (const key of Object.keys(a)) {
    const isShared = Object.hasOwn(b, key);
    if (isShared) sharedCount++;
    if (ignored?.includes(key) !== true && !sameValue(a[key], isShared ? b[key] : undefined)) return false;
  }
  const keys = Object.keys(b);
  return (
    keys.length === sharedCount || keys.every((key) => b[key] === undefined || Object.hasOwn(a, key) || ignored?.includes(key) === true)
  );
}

/** Returns the same text for equal values, whatever the order of their keys. An absent field equals an undefined one. */
export function canonicalJson(value: unknown): string {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  const fields: string[] = [];
  for (const key of Object.keys(value).sort()) {
    const field = (value as Readonly<Record<string, unknown>>)[key];
    if (field !== undefined) fields.push(`${JSON.stringify(key)}:${canonicalJson(field)}`);
  }
  return `{${fields.join(',')}}`;
}
