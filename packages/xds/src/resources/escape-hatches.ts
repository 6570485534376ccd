import { messageOf } from '@lictor/base';
import type { OpaqueConfig, Warn } from '@lictor/mesh/internal';
import { type MessageName, normalizeMessage, type ProtoMessage, schemaOf } from '../proto/index.ts';
import { wrapUnknownTypes } from '../proto/unknown-types.ts';

/**
 * Reads a setting whose value is a message of Envoy as JSON.
 * @throws Error that names the setting, when it is not such a message
 */
export function mustReadEscapeHatch<Name extends MessageName>(
  config: OpaqueConfig,
  key: string,
  type: Name,
): ProtoMessage<Name> | undefined {
  const text = config.text(key);
  if (text === undefined) return undefined;
  try {
    const { '@type': _type, ...fields } = JSON.parse(text) as Record<string, unknown>;
    return normalizeMessage(type, wrapUnknownTypes(schemaOf(type), fields));
  } catch (cause) {
    // The parser's message quotes the text, which may hold a key.
    const message = messageOf(cause);
    const reason = cause instanceof SyntaxError ? `malformed JSON${/ \(line \d+ column \d+\)/.exec(message)?.[0] ?? ''}` : message;
    throw new Error(`${key} is not a valid ${type}: ${reason}`);
  }
}

/** Ignores an unusable setting, which would otherwise hold back new intentions and certificates. */
export function readEscapeHatch<Name extends MessageName>(
  config: OpaqueConfig,
  key: string,
  type: Name,
  warn: Warn,
): ProtoMessage<Name> | undefined {
  try {
    return mustReadEscapeHatch(config, key, type);
  } catch (error) {
    warn(messageOf(error));
    return undefined;
  }
}
