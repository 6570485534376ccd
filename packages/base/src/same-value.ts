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
