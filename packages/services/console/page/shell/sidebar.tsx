import { useContext } from 'preact/hooks';
import type { Logout } from '../../src/api/common.ts';
import { request, toRequestError } from '../shared/api.ts';
import { ClusterName } from '../shared/cluster-name.tsx';
import { Icon } from '../shared/icon.tsx';
import { Badge } from '../shared/layout.tsx';
import { currentRoute, linkTo, navigate } from '../shared/route.ts';
import { SessionContext } from '../shared/session.ts';
import { notify } from '../shared/toast.tsx';
import { Brand } from './brand.tsx';
import { SECTIONS } from './sections.tsx';
import { ThemeSwitch } from './theme.tsx';

export function Sidebar({ section, onLogout }: { readonly section: string; onLogout(): void }) {
  const { clusters, user, login, isReadOnly, isViewer } = useContext(SessionContext);
  const { cluster } = currentRoute();
  const shown = clusters.find(({ name }) => name === cluster);
  const logOut = () =>
    request<Logout>('DELETE', 'api/session').then(
      ({ location: next }) => (next === undefined ? onLogout() : location.assign(next)),
      (error) => notify(toRequestError(error).message),
    );

  return (
    <header class={`sidebar ${shown?.isProduction ? 'production' : ''}`}>
      <button type="button" class="skip" onClick={() => document.querySelector('main')!.focus()}>
        Skip to the content
      </button>
      <Brand />
      {shown && <ClusterName />}
      {(clusters.length > 1 || !shown) && (
        <select
          class="cluster"
          aria-label="Cluster"
          value={cluster}
          onChange={({ currentTarget }) => navigate(linkTo([section], {}, currentTarget.value))}
        >
          {clusters.map(({ name }) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
        </select>
      )}
      <nav aria-label="Sections">
        {SECTIONS.map(({ name, title }) => (
          <a key={name} href={linkTo(name === 'overview' ? [] : [name])} aria-current={name === section && 'page'}>
            <Icon name={name} />
            {title}
          </a>
        ))}
      </nav>
      <div class="account">
        {isReadOnly && (
          <p class="read-only">
            <Badge>Read-only</Badge>{' '}
            <small>
              To make changes, {isViewer ? 'you need one of the groups in' : 'start the console with'}{' '}
              <code>{isViewer ? 'oidc.write.groups' : 'read.only=false'}</code>.
            </small>
          </p>
        )}
        {user !== undefined && <span class="user">{user}</span>}
        {login !== 'none' && (
          <button type="button" onClick={logOut}>
            Log out
          </button>
        )}
        <ThemeSwitch />
      </div>
    </header>
  );
}
