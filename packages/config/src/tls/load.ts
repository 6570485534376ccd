import { loadTlsFiles, TlsFileError, type TlsMaterial } from '@lictor/pki/tls';
import { InputError, LictorError } from '@lictor/protocol/internal';
import type { BuiltConfig, TlsSettings } from '../built-config.ts';

/** The contents of the agent's TLS files. */
export interface AgentTls {
  readonly https: TlsMaterial;
  readonly internalRpc: TlsMaterial;
}

export interface TlsCheckContext {
  /** Describes an option with the place where it was written. */
  readonly describeOption: (key: string) => string;
  /** Receives problems with files that only another machine may have; when absent, they are errors. */
  readonly onMachineProblem?: ((problem: string) => void) | undefined;
}

export type TlsConfig = Pick<BuiltConfig, 'http' | 'internalRpcTls' | 'grpc'>;

/** Reads and checks all TLS files. @throws LictorError `invalid-argument` naming the file and the cause */
export function loadAgentTls({ http, internalRpcTls }: Omit<TlsConfig, 'grpc'>, nowMs: number): AgentTls {
  const load = (settings: TlsSettings, stanza: string): TlsMaterial => {
    const material = loadMaterial(settings, stanza, nowMs);
    // Without CAs Node would trust the public ones.
    if (settings.verifyIncoming && material.caPems.length === 0) {
      throw new LictorError('invalid-argument', `VerifyIncoming set but no CA certificates were provided (${stanza})`);
    }
    return material;
  };
  return { https: load(http, 'tls.https'), internalRpc: load(internalRpcTls, 'tls.internal_rpc') };
}

/**
 * Checks the files as `loadAgentTls` does.
 * @returns the warnings
 * @throws InputError naming the file, the cause and the option
 */
export function checkAgentTls(
  { http, internalRpcTls, grpc }: TlsConfig,
  nowMs: number,
  { describeOption, onMachineProblem }: TlsCheckContext,
): readonly string[] {
  const check = (settings: TlsSettings, stanza: string): readonly string[] => {
    try {
      return loadTlsFiles(settings, nowMs, settings).warnings;
    } catch (error) {
      if (!(error instanceof TlsFileError)) throw error;
      if (!error.isUnreadable || onMachineProblem === undefined) {
        const option = describeOption(`${stanza}.${optionOf(settings, error.file)}`);
        // Unusable gRPC files are only a warning, because the first release did not read them and started anyway.
        if (stanza === 'tls.grpc') return [`the gRPC port cannot use its TLS files: ${error.message} (${option})`];
        throw new InputError(`Failed to load TLS files: ${error.message} (${option})`);
      }
      onMachineProblem(error.message);
      return [];
    }
  };
  return [...new Set([...check(http, 'tls.https'), ...check(internalRpcTls, 'tls.internal_rpc'), ...check(grpc.tls, 'tls.grpc')])];
}

function optionOf({ caFile, certFile, keyFile }: TlsSettings, file: string): string {
  if (file === certFile) return 'cert_file';
  if (file === keyFile) return 'key_file';
  return file === caFile ? 'ca_file' : 'ca_path';
}

function loadMaterial(settings: TlsSettings, stanza: string, nowMs: number): TlsMaterial {
  try {
    return loadTlsFiles(settings, nowMs, settings).material;
  } catch (error) {
    if (!(error instanceof TlsFileError)) throw error;
    throw new LictorError('invalid-argument', `Failed to load TLS files: ${error.message} (${stanza})`, { cause: error });
  }
}
