import { useState } from 'preact/hooks';
import { link, parameter, withParameters } from '../../api/location.ts';
import { CopyButton } from '../../components/copy.tsx';
import { Notice } from '../../components/values.tsx';

const MASK = '••••••••-••••-••••-••••-••••••••••••';

/** The address at which a token that was just created offers its secret. */
export function newTokenLink(accessor: string): string {
  return withParameters(link('acls', 'tokens', accessor), { created: 'true' });
}

/** Offers the secret of a token. It enters the page only on request, because others may see the screen. */
export function TokenSecret({ secret }: { secret: string }) {
  const [isRevealed, setRevealed] = useState(false);
  const isNew = parameter('created') !== '';
  return (
    <div class="secret">
      <Notice tone={isNew ? 'good' : 'plain'}>
        {isNew && <p role="status">The token is ready. Give this secret to its user, for example as CONSUL_HTTP_TOKEN.</p>}
        <div class="row">
          <code aria-hidden={!isRevealed}>{isRevealed ? secret : MASK}</code>
          <button type="button" onClick={() => setRevealed(!isRevealed)}>
            {isRevealed ? 'Hide secret' : 'Reveal secret'}
          </button>
          <CopyButton label="Copy secret" text={secret} />
        </div>
      </Notice>
    </div>
  );
}
