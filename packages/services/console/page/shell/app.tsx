import { useEffect, useErrorBoundary, useRef } from 'preact/hooks';
import type { Session } from '../../src/api/common.ts';
import { events } from '../shared/api.ts';
import { Heading } from '../shared/layout.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { currentRoute, linkTo, useRoute } from '../shared/route.ts';
import { SessionContext, useCluster } from '../shared/session.ts';
import { Alert, Empty, WhenLoaded } from '../shared/states.tsx';
import { Toast } from '../shared/toast.tsx';
import { Login } from './login.tsx';
import { SECTIONS } from './sections.tsx';
import { Sidebar } from './sidebar.tsx';

/** The keyboard shortcut `/` focuses the current view's search box. */
function onKey(event: KeyboardEvent): void {
  if (event.key !== '/' || (event.target as Element).closest('input, textarea, select, dialog')) return;
  event.preventDefault();
  document.querySelector<HTMLElement>('main [type=search], main [name=text]')?.focus();
}

export function App() {
  const { cluster, path } = useRoute();
  const loaded = useLoaded<Session>('api/session', ONCE);
  const session = loaded.data;
  const first = session?.clusters[0]?.name;
  const main = useRef<HTMLElement>(null);
  const section = path[0] || 'overview';
  const view = JSON.stringify([cluster, section, section === 'security' || path[1]]);
  useEffect(() => {
    events.addEventListener('login', loaded.retry);
    addEventListener('keydown', onKey);
  }, []);

  useEffect(() => {
    if (cluster === '' && first !== undefined) location.replace(linkTo([], {}, first));
  }, [cluster, first]);
  useEffect(() => {
    scrollTo(0, 0);
    // If the clicked link is no longer on the page, the keyboard focus was lost. Move the focus to the new view.
    if (document.activeElement === document.body) main.current?.focus({ preventScroll: true });
  }, [view]);

  if (session === undefined)
    return (
      <main class="alone">
        <WhenLoaded loaded={loaded}>{() => null}</WhenLoaded>
      </main>
    );
  if (first === undefined) return <Login isOidc={session.login === 'oidc'} onLogin={loaded.retry} />;
  if (cluster === '') return null;

  return (
    <SessionContext.Provider value={session}>
      <Sidebar section={section} onLogout={loaded.retry} />
      <main ref={main} class="stack" tabIndex={-1}>
        <Content key={view} section={section} />
        <Toast />
      </main>
    </SessionContext.Provider>
  );
}

function Content({ section }: { readonly section: string }) {
  const [error, retry] = useErrorBoundary(reportError);
  const cluster = useCluster();
  const found = SECTIONS.find(({ name }) => name === section);
  const name = currentRoute().path[1];
  if (error)
    return (
      <Alert failure={{ message: `This view has failed: ${error}`, advice: 'Please report this.' }} retry={retry} />
    );

  if (cluster === undefined || found === undefined)
    return (
      <>
        <Heading title="Not found" />
        <Empty title="This address names no view of this console.">
          <a href="#/">Go to the overview</a>
        </Empty>
      </>
    );

  const { title, View, Item, needs } = found;
  if (needs !== undefined && !cluster[needs[0]])
    return (
      <>
        <Heading title={title} />
        <Empty title="The console does not know this service.">
          Set its property <code>{needs[1]}</code>. To try it, run <code>skarab dev --all --rebalancer</code>.
        </Empty>
      </>
    );

  return Item && name ? <Item name={name} /> : <View />;
}
