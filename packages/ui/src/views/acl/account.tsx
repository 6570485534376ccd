import type { AclToken } from '@lictor/protocol';
import { useRef, useState } from 'preact/hooks';
import { mayLeavePage } from '../../api/draft.ts';
import { useLive } from '../../api/live.ts';
import { askAgent, inDatacenter } from '../../api/request.ts';
import { setToken, token } from '../../api/session.ts';
import { Dialog } from '../../components/dialog.tsx';
import { Field } from '../../components/fields.tsx';
import { Notice } from '../../components/values.tsx';

/** Shows the token in use, with the buttons to sign in and out. */
export function Account() {
  const [isOpen, setOpen] = useState(false);
  if (token.value !== '') return <SignedIn />;
  return (
    <>
      <button type="button" class="primary" onClick={() => setOpen(mayLeavePage())}>
        Sign in
      </button>
      {isOpen && <SignIn onClose={() => setOpen(false)} />}
    </>
  );
}

function SignedIn() {
  const { status, value } = useLive<AclToken>('/v1/acl/token/self');
  return (
    <>
      {status === 403 ? (
        <Notice tone="bad">Your token has expired or was deleted.</Notice>
      ) : (
        <p class="muted">{value && `Signed in as ${value.Description || value.AccessorID}`}</p>
      )}
      <button type="button" onClick={() => mayLeavePage() && setToken('')}>
        Sign out
      </button>
    </>
  );
}

function SignIn({ onClose }: { onClose: () => void }) {
  const input = useRef<HTMLInputElement>(null);
  const signIn = async (): Promise<void> => {
    const secret = input.current?.value.trim() ?? '';
    await askAgent(inDatacenter('/v1/acl/token/self'), {}, secret);
    setToken(secret);
  };
  return (
    <Dialog title="Sign in" verb="Sign in" run={signIn} onClose={onClose}>
      <Field label="Secret ID of your token">{(id) => <input id={id} ref={input} type="password" autocomplete="off" required />}</Field>
      <p class="muted">
        It is kept until you sign out or close the last tab. <code>lictor login</code> gets a token from an auth method.
      </p>
    </Dialog>
  );
}
