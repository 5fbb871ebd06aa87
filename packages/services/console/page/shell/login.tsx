import { useState } from 'preact/hooks';
import { type RequestError, request, toRequestError } from '../shared/api.ts';
import { Field, valuesOf } from '../shared/fields.tsx';
import { queryText } from '../shared/route.ts';
import { Alert } from '../shared/states.tsx';
import { Brand } from './brand.tsx';

/** The login form. It leaves the URL unchanged, so that the user arrives at the requested view after logging in. */
export function Login({ isOidc, onLogin }: { readonly isOidc: boolean; onLogin(): void }) {
  const [failure, setFailure] = useState<RequestError>();
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    request('POST', 'api/session', valuesOf(event.currentTarget as HTMLFormElement)).then(onLogin, (error) =>
      setFailure(toRequestError(error)),
    );
  };

  return (
    <main class="alone">
      <form class="card stack" onSubmit={onSubmit}>
        <Brand />
        <h1>Log in</h1>
        {isOidc ? (
          <a class="button primary" href={`login${queryText({ return: location.hash })}`}>
            Continue with single sign-on
          </a>
        ) : (
          <>
            <p class="quiet">Use the name and password of your Kafka user. Its ACLs decide what you see.</p>
            <Field label="Name" name="username" autocomplete="username" isRequired />
            <Field label="Password" name="password" type="password" autocomplete="current-password" isRequired />
            {failure && <Alert failure={failure} />}
            <button type="submit" class="primary">
              Log in
            </button>
          </>
        )}
      </form>
    </main>
  );
}
