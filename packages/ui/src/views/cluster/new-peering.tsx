import { link, navigate } from '../../api/location.ts';
import { call, type Operation, send } from '../../api/request.ts';
import { Action } from '../../components/confirm.tsx';
import { CopyButton } from '../../components/copy.tsx';
import { Notice } from '../../components/values.tsx';
import { splitList } from '../../text/format.ts';
import { formatCommand } from '../../text/shell.ts';
import { checkAddresses, checkPeeringToken, checkPeerName, type KnownPeering, unwrapToken } from './peering-checks.ts';

/** A peering token that was just generated. It goes to the clipboard on request, and never into the page or a command. */
export interface GeneratedToken {
  readonly peer: string;
  readonly secret: string;
}

interface Props {
  readonly peerings: readonly KnownPeering[];
}

const PEER_NAME = { label: 'Name of the peer', placeholder: 'what this cluster calls the other one', required: true };
const ADDRESSES = {
  label: 'Addresses to dial (optional)',
  placeholder: 'host:port of a load balancer, separated by commas',
  check: checkAddresses,
};
const PEERING_TOKEN = { label: 'Peering token', required: true, isSecret: true };

/** The first step of a peering, in the cluster that will be dialed. */
export function GenerateToken({ peerings, onGenerated }: Props & { onGenerated: (token: GeneratedToken) => void }) {
  const peerName = { ...PEER_NAME, check: (text: string) => checkPeerName(text.trim(), 'generate', peerings) };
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
      input={{ fields: [peerName, ADDRESSES], apply: generate }}
    />
  );
}

export function TokenNotice({ peer, secret }: GeneratedToken) {
  return (
    <Notice tone="good">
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
export function EstablishPeering({ peerings }: Props) {
  const fields = [
    { ...PEER_NAME, check: (text: string) => checkPeerName(text.trim(), 'establish', peerings) },
    { ...PEERING_TOKEN, check: (text: string) => checkPeeringToken(text, peerings) },
  ];
  return (
    <Action
      needs={['peering']}
      verb="Establish peering"
      title="Establish a peering"
      effect="This cluster dials the one that has generated the token. Each sees only the services that the other exports to it."
      {...establish()}
      input={{ fields, apply: establish }}
    />
  );
}

/** Opens the peer's page afterwards, which follows the state of the peering. */
function establish(name = '', secret = ''): Operation {
  const body = { PeerName: name.trim(), PeeringToken: unwrapToken(secret) };
  const command = `${formatCommand('peering establish', { name: body.PeerName })} -peering-token="$PEERING_TOKEN"`;
  return { command, run: () => send('POST', '/v1/peering/establish', body).then(() => navigate(link('peers', body.PeerName))) };
}
