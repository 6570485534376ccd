import { LictorError } from '@lictor/protocol/internal';
import { handleMessage } from '../dns/handler.ts';
import type { GrpcService } from '../grpc/call.ts';
import type { GrpcApiDeps } from './deps.ts';
import { unary } from './methods.ts';

/** The resolver of the DNS port, with the caller's token. */
export function dnsService(deps: GrpcApiDeps): GrpcService {
  return {
    Query: unary('hashicorp.consul.dns.Query', async ({ msg = '', protocol }, { token, peer }) => {
      if (protocol !== 'PROTOCOL_TCP' && protocol !== 'PROTOCOL_UDP')
        throw new LictorError('invalid-argument', 'protocol must be TCP or UDP');
      const transport = protocol === 'PROTOCOL_TCP' ? 'tcp' : 'udp';
      const answer = await handleMessage({ ...deps, token: () => token }, { message: Buffer.from(msg, 'base64'), transport, peer });
      if (answer === undefined) throw new LictorError('invalid-argument', 'msg is not a DNS query');
      return { msg: answer.toString('base64') };
    }),
  };
}
