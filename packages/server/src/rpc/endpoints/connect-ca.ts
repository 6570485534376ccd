import type { Authorizer } from '@lictor/mesh/internal';
import { trustDomainOf } from '@lictor/pki/internal';
import {
  type CaConfiguration,
  type CaConfigurationRequest,
  type CaRoot,
  type CaRoots,
  LictorError,
  rejected,
  type RpcValue,
} from '@lictor/protocol/internal';
import { readCaConfig, readCaRoots } from '../../connect-ca/roots.ts';
import type { StateReader } from '../../state/types.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoint, WriteEndpoints } from '../types.ts';

/** The part of `ConnectCa` that the endpoints use. It is null when `connect.enabled` is false. */
export interface CaOperations {
  publicConfig(config: CaConfiguration): CaConfiguration['Config'];
  configure(request: CaConfigurationRequest): Promise<number>;
  sign(csrPem: string, authorizer: Authorizer): Promise<{ readonly index: number; readonly value: RpcValue<'ConnectCA.Sign'> }>;
}

export function createConnectCaReads(ca: CaOperations | null) {
  return {
    'ConnectCA.Roots': (reader) => {
      requireEnabled(ca !== null);
      return readPublicRoots(reader);
    },
    'ConnectCA.ConfigurationGet': (reader) => {
      requireEnabled(ca !== null);
      const config = readCaConfig(reader);
      if (config === undefined) throw notInitialized();
      return { ...config, Config: ca.publicConfig(config) };
    },
  } satisfies ReadEndpoints;
}

export function createConnectCaWrites(ca: CaOperations | null) {
  const configure: WriteEndpoint<'ConnectCA.ConfigurationSet'> = async (request) => {
    requireEnabled(ca !== null);
    return { index: await ca.configure(request), value: undefined };
  };
  const sign: WriteEndpoint<'ConnectCA.Sign'> = async ({ csr }, context) => {
    requireEnabled(ca !== null);
    return ca.sign(csr, liveAuthorizerOf(context));
  };
  return { 'ConnectCA.ConfigurationSet': configure, 'ConnectCA.Sign': sign } satisfies WriteEndpoints;
}

/**
 * Returns an authorizer that resolves the caller's token anew for each check. Signing may wait for the CA, and the permissions can change
 * meanwhile.
 */
export function liveAuthorizerOf(caller: Pick<WriteContext, 'authorizer'>): Authorizer {
  return {
    get accessorId() {
      return caller.authorizer.accessorId;
    },
    allows: (...check) => caller.authorizer.allows(...check),
    allowsPrefix: (...check) => caller.authorizer.allowsPrefix(...check),
    allowsAny: (...check) => caller.authorizer.allowsAny(...check),
  };
}

/** @throws LictorError when the CA is not initialized yet */
export function readTrustDomain(reader: StateReader): string {
  const config = readCaConfig(reader);
  if (config === undefined) throw notInitialized();
  return trustDomainOf(config.ClusterID);
}

/** The roots as the API shows them. @throws LictorError when the CA is not initialized yet */
export function readPublicRoots(reader: StateReader): CaRoots {
  const rows = readCaRoots(reader);
  return {
    ActiveRootID: rows.find((row) => row.Active)?.ID ?? '',
    TrustDomain: readTrustDomain(reader),
    Roots: rows.map(toPublicRoot),
  };
}

/** Omits the time at which the root was rotated out, as Consul does. */
function toPublicRoot(row: CaRoot): CaRoot {
  const { RotatedOutAt, ...root } = row;
  return RotatedOutAt === undefined ? row : root;
}

/** @throws LictorError with Consul's message */
export function requireEnabled(isEnabled: boolean): asserts isEnabled {
  if (!isEnabled) throw rejected('Connect must be enabled in order to use this endpoint');
}

function notInitialized(): LictorError {
  return rejected('CA has not finished initializing');
}
