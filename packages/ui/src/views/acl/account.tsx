import { messageOf } from '@lictor/base';
import type { AclToken } from '@lictor/protocol/internal';
import { useEffect, useRef, useState } from 'preact/hooks';
import { mayLeavePage } from '../../api/draft.ts';
import { useLive } from '../../api/live.ts';
import { beginOidcLogin, listOidcMethods, loginFailure, type OidcMethod, signOut } from '../../api/login.ts';
import { fetchAgent, inDatacenter } from '../../api/request.ts';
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

/** Tells why a sign-in or sign-out has failed, until the user is signed in. */
export function LoginFailure() {
  const isSignedIn = token.value !== '';
  useEffect(() => void (isSignedIn && (loginFailure.value = undefined)), [isSignedIn]);
  return isSignedIn || loginFailure.value === undefined ? null : <Notice tone="bad">{loginFailure.value}</Notice>;
}

function SignedIn() {
  const { status, value } = useLive<AclToken>('/v1/acl/token/self');
  const leave = (): void => {
    if (!mayLeavePage()) return;
    if (status === 403) setToken('');
    else void signOut(token.value, value);
  };
  return (
    <>
      {status === 403 ? (
        <Notice tone="bad">Your token has expired or was deleted.</Notice>
      ) : (
        <p class="muted">{value && describeToken(value)}</p>
      )}
      <button type="button" onClick={leave}>
        Sign out
      </button>
    </>
  );
}

function describeToken({ AuthMethod, Description, AccessorID }: AclToken): string {
  return AuthMethod ? `Signed in through ${AuthMethod}` : `Signed in as ${Description || AccessorID}`;
}

function SignIn({ onClose }: { onClose: () => void }) {
  const input = useRef<HTMLInputElement>(null);
  const signIn = async (): Promise<void> => {
    const secret = input.current?.value.trim() ?? '';
    await fetchAgent(inDatacenter('/v1/acl/token/self'), {}, secret);
    setToken(secret);
  };
  return (
    <Dialog title="Sign in" verb="Sign in" run={signIn} onClose={onClose}>
      <Field label="Secret ID of your token">{(id) => <input id={id} ref={input} type="password" autocomplete="off" required />}</Field>
      <p class="muted">
        It is kept until you sign out or close the last tab. Signing out destroys a token that came from a login, such as that of{' '}
        <code>lictor login</code>.
      </p>
      <Providers />
    </Dialog>
  );
}

function Providers() {
  const [methods, setMethods] = useState<readonly OidcMethod[]>([]);
  const [error, setError] = useState<string>();
  const fail = (failure: unknown): void => setError(messageOf(failure));
  useEffect(() => void listOidcMethods().then(setMethods, fail), []);
  if (methods.length === 0 && error === undefined) return null;
  return (
    <div class="stack providers">
      {methods.map(({ Name, DisplayName }) => (
        <button key={Name} type="button" onClick={() => void beginOidcLogin(Name).catch(fail)}>
          Sign in with {DisplayName || Name}
        </button>
      ))}
      {error !== undefined && <Notice tone="bad">Single sign-on is not possible: {error}</Notice>}
    </div>
  );
}
