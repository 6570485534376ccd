import type { XmlElement } from '@rgrove/parse-xml';
import { type CloudRequest, exchange } from '../http.ts';

/**
 * Sends a request of AWS's Query protocol, which STS and EC2 speak.
 * @returns the root element of the answer
 * @throws Error with the code of AWS's error. Its message is left out, because that of a wrong signature quotes the session token.
 */
export async function sendQuery(request: CloudRequest): Promise<XmlElement> {
  const [{ status, text }, { parseXml }] = await Promise.all([exchange(request), import('@rgrove/parse-xml')]);
  const { host } = request.url;
  if (status !== 200) throw new Error(`${host} answered with status ${status}: ${/<Code>([\w.]+)</.exec(text)?.[1] ?? 'unknown error'}`);
  try {
    const { root } = parseXml(text.trim());
    if (root !== null) return root;
  } catch {
    // The parser's error quotes the answer, which may contain credentials.
  }
  throw new Error(`the answer of ${host} is not XML`);
}

/** Returns the elements at a path of names below `parent`. */
export function elementsAt(parent: XmlElement, ...path: readonly string[]): XmlElement[] {
  return path.reduce(
    (elements, name) =>
      elements.flatMap(({ children }) => children.filter((node): node is XmlElement => 'children' in node && node.name === name)),
    [parent],
  );
}

/** Returns the text of the first element at a path, which is empty when there is none. */
export function textAt(parent: XmlElement, ...path: readonly string[]): string {
  return elementsAt(parent, ...path)[0]?.text ?? '';
}
