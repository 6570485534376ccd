import { call, type Operation, operation } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { CopyButton } from '../../components/copy.tsx';
import { Notice } from '../../components/values.tsx';
import { splitList } from '../../text/format.ts';
import { formatCommand } from '../../text/shell.ts';

/** A peering token that was just generated. It goes to the clipboard on request, and never into the page or a command. */
export interface GeneratedToken {
  readonly peer: string;
  readonly secret: string;
}

const PEER_NAME = { label: 'Name of the peer', placeholder: 'what this cluster calls the other one', required: true };
const ADDRESSES = { label: 'Addresses to dial (optional)', placeholder: 'host:port of a load balancer, separated by commas' };
const PEERING_TOKEN = { label: 'Peering token', required: true, isSecret: true };

/** The first step of a peering, in the cluster that will be dialed. */
export function GenerateToken({ onGenerated }: { onGenerated: (token: GeneratedToken) => void }) {
  const generate = (name = '', addresses = ''): Operation => {
    const body = { PeerName: name.trim(), ServerExternalAddresses: splitList(addresses) };
    return {
      command: formatCommand('peering generate-token', {
        name: body.PeerName,
        'server-external-addresses': body.ServerExternalAddresses.join() || undefined,
      }),
      run: async () => {
        const { PeeringToken } = await call<{ readonly PeeringToken: string }>('POST', '/v1/peering/token', body);
        onGenerated({ peer: body.PeerName, secret: PeeringToken });
      },
    };
  };
  return (
    <Action
      needs={['peering']}
      verb="Generate token"
      title="Generate a peering token"
      effect="Another cluster can use the token once to peer with this one. Earlier tokens for the same name become invalid."
      {...generate()}
      input={{ fields: [PEER_NAME, ADDRESSES], apply: generate }}
    />
  );
}

export function TokenNotice({ peer, secret }: GeneratedToken) {
  return (
    <Notice>
      <div class="heading">
        <p role="status">
          The token for {peer} is ready. Copy it before you leave this page, and establish the peering with it in that cluster.
        </p>
        <CopyButton label="Copy token" text={secret} />
      </div>
    </Notice>
  );
}

/** The second step of a peering, in the cluster that dials. */
export function EstablishPeering() {
  return (
    <Action
      needs={['peering']}
      verb="Establish peering"
      title="Establish a peering"
      effect="This cluster dials the one that has generated the token. Each sees only the services that the other exports to it."
      {...establish()}
      input={{ fields: [PEER_NAME, PEERING_TOKEN], apply: establish }}
    />
  );
}

function establish(name = '', secret = ''): Operation {
  const body = { PeerName: name.trim(), PeeringToken: secret.trim() };
  const command = `${formatCommand('peering establish', { name: body.PeerName })} -peering-token="$PEERING_TOKEN"`;
  return operation('POST', '/v1/peering/establish', { body, command });
}
