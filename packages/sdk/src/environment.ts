import { readFileSync } from 'node:fs';
import { messageOf } from '@lictor/base';
import { decodeText, TextEncodingError } from '@lictor/protocol/internal';
import { parseAddress } from './address.ts';
import { type ClientConfig, createClient, type LictorClient } from './client.ts';
import { ConfigurationError } from './errors.ts';
import { codeOf } from './go-errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const TRUE = new Set(['1', 't', 'T', 'TRUE', 'true', 'True']);
const FALSE = new Set(['0', 'f', 'F', 'FALSE', 'false', 'False']);

/**
 * Creates a client from Consul's environment variables, which `configFromEnvironment` lists.
 * @param overrides Settings that replace those of the variables
 * @throws ConfigurationError
 */
export function clientFromEnvironment(environment: Environment = process.env, overrides: ClientConfig = {}): LictorClient {
  return createClient({
    ...configFromEnvironment(environment),
    ...(overrides.token !== undefined && { tokenSource: undefined }),
    ...overrides,
  });
}

/**
 * Reads CONSUL_HTTP_ADDR, _TOKEN, _TOKEN_FILE (which takes precedence over _TOKEN), _AUTH, _SSL, _SSL_VERIFY, CONSUL_CACERT, CONSUL_CAPATH,
 * CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY, CONSUL_TLS_SERVER_NAME, CONSUL_NAMESPACE and CONSUL_PARTITION.
 * @throws ConfigurationError that names an invalid variable, because guessing its meaning could send a token in clear text
 */
export function configFromEnvironment(environment: Environment): ClientConfig {
  const text = (name: string): string => environment[name] ?? '';
  const flag = (name: string): boolean | undefined => (text(name) === '' ? undefined : readFlag(name, text(name)));
  const token = text('CONSUL_HTTP_TOKEN_FILE') === '' ? '' : readTokenFile(text('CONSUL_HTTP_TOKEN_FILE'));
  const verify = flag('CONSUL_HTTP_SSL_VERIFY');
  return {
    address: readAddress(text('CONSUL_HTTP_ADDR')),
    ssl: flag('CONSUL_HTTP_SSL') ?? false,
    token: token || readToken(text('CONSUL_HTTP_TOKEN')),
    tokenSource: token === '' ? 'environment' : 'environment-file',
    basicAuth: basicAuth(text('CONSUL_HTTP_AUTH')),
    namespace: text('CONSUL_NAMESPACE'),
    partition: text('CONSUL_PARTITION'),
    tls: {
      caFile: text('CONSUL_CACERT'),
      caPath: text('CONSUL_CAPATH'),
      certFile: text('CONSUL_CLIENT_CERT'),
      keyFile: text('CONSUL_CLIENT_KEY'),
      serverName: text('CONSUL_TLS_SERVER_NAME'),
      ...(verify === undefined ? {} : { verify }),
    },
  };
}

function readFlag(name: string, text: string): boolean {
  const value = parseBool(text);
  if (value === undefined) throw new ConfigurationError(`${name} is ${JSON.stringify(text)}: expected true or false`);
  return value;
}

function readAddress(text: string): string {
  try {
    if (text !== '') parseAddress(text);
    return text;
  } catch (error) {
    throw new ConfigurationError(`CONSUL_HTTP_ADDR: ${messageOf(error)}`, { cause: error });
  }
}

/** Refuses a token with a line end, which files with CRLF leave and which no header can carry. The error does not contain the value. */
function readToken(text: string): string {
  if (/[^\x20-\x7e]/.test(text)) throw new ConfigurationError('CONSUL_HTTP_TOKEN holds a line end or another character that no token has');
  return text;
}

/** Reads a token from a file, without surrounding white space. @throws ConfigurationError */
export function readTokenFile(path: string): string {
  try {
    return decodeText(readFileSync(path)).trim();
  } catch (error) {
    if (error instanceof TextEncodingError)
      throw new ConfigurationError(`Error loading token file ${path}: ${error.message}`, { cause: error });
    const detail = codeOf(error) === 'ENOENT' ? `open ${path}: no such file or directory` : String(error);
    throw new ConfigurationError(`Error loading token file ${path} : ${detail}`, { cause: error });
  }
}

/** Parses the values that Go's strconv.ParseBool accepts; undefined for any other. */
export function parseBool(text: string): boolean | undefined {
  if (TRUE.has(text)) return true;
  return FALSE.has(text) ? false : undefined;
}

function basicAuth(text: string): string {
  return text === '' || text.includes(':') ? text : `${text}:`;
}
