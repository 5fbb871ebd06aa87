/**
 * Which operation a caller needs for each call of the REST API, and on which subject.
 *
 * | calls | operation |
 * | --- | --- |
 * | `GET` and lookups (`POST`) below `/subjects/S` | Read |
 * | `POST /subjects/S/versions` | Write; with an `id`, also on the context of S |
 * | `POST /subjects/S/versions/V/tags` | Write and Read |
 * | `DELETE` below `/subjects/S`; the mode IMPORT, if it removes soft-deleted versions of S | Delete |
 * | `GET` below `/associations` | Read |
 * | changes of associations | Write; for a new one also on `TOPIC-key` or `TOPIC-value`; with a schema, also Read; Delete if the subject goes too |
 * | `GET` of `/config`, `/mode`, with and without a subject; `/compatibility/…` | ReadCompatibility |
 * | changes of `/config` and `/mode`, with and without a subject; `DELETE /contexts/C` | WriteCompatibility |
 *
 * Settings without a subject belong to the subject '', or to a context such as `:.staging:`. Lists contain the subjects
 * that the caller may read, and a schema is found by its ID if the caller may read one of its subjects. A schema in a
 * request may only reference subjects that the caller may read.
 */
import { RestError } from '../rest-error.ts';

export const SUBJECT_OPERATIONS = ['Read', 'Write', 'Delete', 'ReadCompatibility', 'WriteCompatibility'] as const;
export type SubjectOperation = (typeof SUBJECT_OPERATIONS)[number];

/** Returns whether the caller may perform the operation on the subject. */
export type SubjectAccess = (operation: SubjectOperation, subject: string) => boolean;

/** The members of `ApiCall` that the authorization checks use. */
interface SubjectCall {
  readonly access: SubjectAccess;
  readonly subject: string;
  readonly givenSubject: string;
}

export const fullAccess: SubjectAccess = () => true;

/** @throws RestError 40301 unless the caller may perform the operation of the endpoint. */
export function checkAccess(
  { method, path }: { readonly method: string; readonly path: string },
  call: SubjectCall,
): void {
  if (path === '/contexts/:context') checkOperation(call.access, 'WriteCompatibility', call.givenSubject);
  const [, area = '', rest = ''] =
    /^(?:\/contexts\/:context)?\/(subjects|config|mode|compatibility)(.*)$/.exec(path) ?? [];
  const isSetting = area === 'config' || area === 'mode';
  if (area === '' || (area === 'subjects' && rest === '')) return;
  // If the subject is an alias, a request for settings applies to the alias itself. All other requests apply to the
  // alias's target.
  const subject = isSetting ? call.givenSubject : call.subject;
  const operation = isSetting || area === 'compatibility' ? settingOperation(method) : subjectOperation(method, rest);
  checkOperation(call.access, operation, subject);
}

/** @throws RestError 40301 unless the caller may perform the operation on the subject. */
export function checkOperation(access: SubjectAccess, operation: SubjectOperation, subject: string): void {
  if (access(operation, subject)) return;
  const resource = subject === '' ? 'the global settings' : `Subject: ${subject}`;
  throw new RestError(40301, `User is denied operation ${operation} on ${resource}`);
}

/** POST counts as a read here, because it is only used for compatibility checks, which change nothing. */
function settingOperation(method: string): SubjectOperation {
  return method === 'GET' || method === 'POST' ? 'ReadCompatibility' : 'WriteCompatibility';
}

function subjectOperation(method: string, rest: string): SubjectOperation {
  if (method === 'DELETE') return 'Delete';
  return method === 'POST' && /\/(versions|tags)$/.test(rest) ? 'Write' : 'Read';
}
