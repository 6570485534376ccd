import { messageOf } from '@lictor/base';
import type { UiSettings } from '@lictor/protocol/internal';
import { render } from 'preact';
import { useErrorBoundary, useLayoutEffect, useRef } from 'preact/hooks';
import { outage, refresh } from './api/live.ts';
import { adoptAddress, dropTokenParameter, followLinks, link, route } from './api/location.ts';
import { finishOidcLogin, takeOidcCallback } from './api/login.ts';
import { fetchJson } from './api/request.ts';
import { followOtherTabs, settings, token } from './api/session.ts';
import { followTheme } from './api/theme.ts';
import { Confirmation } from './components/confirm.tsx';
import { Page } from './components/page.tsx';
import { Notice } from './components/values.tsx';
import { pageFor } from './routes.tsx';
import { Sidebar } from './sidebar.tsx';
import { LoginFailure } from './views/acl/account.tsx';
import { AuditBanner } from './views/intentions/audit.tsx';

function App() {
  const main = useRef<HTMLElement>(null);
  const address = link(...route.value);
  const shown = useRef(address);
  // A link loads no document, so the focus must move for a screen reader to tell that the page has changed.
  useLayoutEffect(() => {
    if (shown.current === address) return;
    shown.current = address;
    main.current?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [address]);
  return (
    <>
      <Sidebar />
      <main ref={main} tabIndex={-1}>
        {outage.value !== undefined && <Notice tone="bad">This page is out of date and tries to reconnect. {outage.value}</Notice>}
        <LoginFailure />
        {settings.value.ACLsEnabled && token.value === '' && <Notice>You are not signed in. What needs a token is hidden.</Notice>}
        <AuditBanner />
        <CurrentPage key={`${address} ${token.value}`} />
      </main>
    </>
  );
}

function CurrentPage() {
  const [error]: [unknown, unknown] = useErrorBoundary((thrown) => reportError(thrown));
  if (error)
    return (
      <Page title="This page cannot be shown">
        <Notice tone="bad">{messageOf(error)}</Notice>
      </Page>
    );
  return (
    <>
      {pageFor(route.value)}
      <Confirmation />
    </>
  );
}

try {
  const callback = takeOidcCallback();
  dropTokenParameter();
  followTheme();
  [settings.value] = await Promise.all([fetchJson<UiSettings>('api/settings'), followOtherTabs()]);
  if (callback !== undefined) await finishOidcLogin(callback);
  adoptAddress();
  followLinks();
  document.addEventListener('visibilitychange', refresh);
  render(<App />, document.body);
} catch (error) {
  document.body.textContent = `The web UI cannot start: ${messageOf(error)}`;
}
