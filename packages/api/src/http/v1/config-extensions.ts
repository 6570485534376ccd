import { parseConfigEntry } from '@lictor/mesh';
import { validateExtensions } from '@lictor/mesh/internal';
import type { ConfigEntry } from '@lictor/protocol';

/**
 * Servers check the arguments of extensions, but know nothing of Envoy's types. The agent loads those for an entry that has extensions.
 * @throws LictorError `rejected`
 */
export async function refuseUnknownEnvoyFields(input: Readonly<Record<string, unknown>>): Promise<void> {
  if (!Object.keys(input).some((key) => /^envoy_?extensions$/i.test(key))) return;
  let entry: ConfigEntry;
  try {
    entry = parseConfigEntry(input);
  } catch {
    // The server reports an entry that is malformed.
    return;
  }
  const { checkExtensionFields } = await import('@lictor/xds/internal');
  validateExtensions(entry, checkExtensionFields);
}
