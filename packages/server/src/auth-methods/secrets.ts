import { foldKey } from '@lictor/protocol/internal';
import { type MethodConfig, refuse } from './verifier.ts';

const HIDDEN = '<hidden>';
/** The settings that are secret, and the blocks that contain one, as `foldKey` spells them. */
const SECRET_KEYS = new Set(['serviceaccountjwt', 'oidcclientsecret', 'pemkey']);
const ENCLOSING_KEYS = new Set(['oidcclientassertion', 'privatekey']);

export function hideSecrets(config: MethodConfig): MethodConfig {
  return mapSecrets(config, (_key, value) => (value === '' ? value : HIDDEN));
}

/** Replaces `<hidden>` with the stored secret, so that a method can be read, edited and written back. */
export function restoreSecrets(config: MethodConfig, stored: MethodConfig): MethodConfig {
  const secrets = new Map<string, unknown>();
  mapSecrets(stored, (key, value) => secrets.set(foldKey(key), value));
  return mapSecrets(config, (key, value) =>
    value === HIDDEN ? secrets.get(foldKey(key)) || refuse(`${key} is ${HIDDEN}, but there is no stored secret to keep`) : value,
  );
}

function mapSecrets(config: object, replace: (key: string, value: unknown) => unknown): MethodConfig {
  const descend = (value: unknown): unknown => {
    // HCL writes a block as a list of objects.
    if (Array.isArray(value)) return value.map(descend);
    return typeof value === 'object' && value !== null ? mapSecrets(value, replace) : value;
  };
  return Object.fromEntries(
    Object.entries(config).map(([key, value]: [string, unknown]) => {
      if (SECRET_KEYS.has(foldKey(key))) return [key, replace(key, value)];
      return [key, ENCLOSING_KEYS.has(foldKey(key)) ? descend(value) : value];
    }),
  );
}
