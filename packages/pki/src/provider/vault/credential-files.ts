import { resolve, sep } from 'node:path';
import { Secret } from '@lictor/protocol/internal';
import { invalidConfig, PkiError } from '../../errors.ts';
import type { RawCaConfig } from '../config.ts';
import { KUBERNETES_TOKEN_FILE } from './auth-method.ts';
import { parseVaultCaConfig, type VaultCaConfig } from './config.ts';

/** What a server's configuration files say about the files that a login may read. */
export interface CredentialFileRules {
  /** The server's own `connect.ca_config`, whose files are allowed. */
  readonly caConfig: RawCaConfig;
  /** The folders of `connect.ca_credential_dirs`. */
  readonly folders: readonly string[];
}

/**
 * A login sends the content of its files to the configured address. The API can set both, so only files that the server itself names are
 * read (CVE-2026-2808).
 * @throws PkiError invalid-config
 */
export function checkCredentialFiles(config: VaultCaConfig, { caConfig, folders }: CredentialFileRules): void {
  const allowed = new Set([KUBERNETES_TOKEN_FILE, ...ownFilesOf(caConfig)].map((file) => resolve(file)));
  const isAllowed = (file: string): boolean => allowed.has(file) || folders.some((folder) => file.startsWith(resolve(folder) + sep));
  const refused = filesOf(config).find((file) => !isAllowed(resolve(file)));
  if (refused === undefined) return;
  throw invalidConfig(
    `AuthMethod may not read ${refused}: add its folder to connect.ca_credential_dirs in the configuration files of every server`,
  );
}

function ownFilesOf(caConfig: RawCaConfig): readonly string[] {
  try {
    return filesOf(parseVaultCaConfig(caConfig, {}));
  } catch (error) {
    // The server's files may configure another provider.
    if (error instanceof PkiError) return [];
    throw error;
  }
}

function filesOf({ credentials }: VaultCaConfig): readonly string[] {
  if (credentials instanceof Secret) return [];
  const { source } = credentials;
  switch (source.kind) {
    case 'given':
      return [];
    case 'jwt-file':
      return [source.file];
    case 'approle-files':
      return [source.roleIdFile, source.secretIdFile].filter((file) => file !== '');
    case 'aws':
      return [source.params['filename'] ?? '', source.params['web_identity_token_file'] ?? ''].filter((file) => file !== '');
  }
}
