/**
 * A template tag that encodes each value, so that a name stays one segment or parameter.
 * @throws Error for `.` and `..` as a segment. Browsers resolve them in any encoding, so the request would go to another path.
 */
export function path(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return parts.reduce((text, part, position) => {
    const value = String(values[position - 1]);
    if (text.endsWith('/') && /^\.\.?$/.test(value)) throw new Error(`A browser cannot address the name "${value}". Use the command line.`);
    return text + encodeURIComponent(value) + part;
  });
}

export function withParameter(target: string, name: string, value: string): string {
  return `${target}${target.includes('?') ? '&' : '?'}${name}=${encodeURIComponent(value)}`;
}

/** Splits a path into decoded segments. One with a broken escape stays as it is. */
export function segmentsOf(target: string, separator = '/'): string[] {
  return target.split(separator).map((segment) => {
    try {
      return decodeURIComponent(segment);
    } catch {
      return segment;
    }
  });
}
