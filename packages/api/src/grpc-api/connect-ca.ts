import { type CaRoots, LictorError, NO_TOKEN } from '@lictor/protocol/internal';
import type { ProtoMessage } from '@lictor/xds/internal';
import type { GrpcService } from '../grpc/call.ts';
import type { GrpcApiDeps } from './deps.ts';
import { requireToken, unary, watching } from './methods.ts';

/** Serves CA roots and signs leaves for proxies that make their own keys. */
export function connectCaService({ server, cache, permissions }: GrpcApiDeps): GrpcService {
  return {
    WatchRoots: watching('hashicorp.consul.connectca.WatchRoots', async (_request, call, send) => {
      await requireToken(call, permissions);
      let sent: CaRoots | undefined;
      // Roots are the same for every token, so all calls share one entry.
      cache.watch('ConnectCA.Roots', {}, { token: NO_TOKEN, signal: call.signal }, async ({ value, error }) => {
        if (value === undefined) call.fail(error);
        else if (value !== sent) await send(rootsMessage((sent = value)));
      });
    }),
    Sign: unary('hashicorp.consul.connectca.Sign', async ({ csr = '' }, { token, signal }) => {
      if (csr === '') throw new LictorError('invalid-argument', 'CSR is required');
      return { cert_pem: (await server.call('ConnectCA.Sign', { csr }, { token, signal })).value.CertPEM };
    }),
  };
}

function rootsMessage({ ActiveRootID, TrustDomain, Roots }: CaRoots): ProtoMessage<'hashicorp.consul.connectca.WatchRootsResponse'> {
  const roots = Roots.map((root) => ({
    id: root.ID,
    name: root.Name,
    serial_number: root.SerialNumber,
    signing_key_id: root.SigningKeyID,
    root_cert: root.RootCert,
    intermediate_certs: root.IntermediateCerts ?? [],
    active: root.Active,
    rotated_out_at: root.RotatedOutAt || undefined,
  }));
  return { active_root_id: ActiveRootID, trust_domain: TrustDomain, roots };
}
