/** Writes the Secret that holds a KafkaUser's password or client certificate. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Signer } from '../core/cluster/certificate-authority.ts';
import type { KafkaResource } from '../core/cluster/resources.ts';
import { buildCaPolicy, DAY_MS } from '../core/cluster/spec/cluster-spec.ts';
import { InvalidResourceError } from '../core/conditions.ts';
import { SECRET } from '../core/kinds.ts';
import { type DataObject, isAnnotated, type StringMap } from '../core/objects.ts';
import { ownerOf } from '../core/ownership.ts';
import { secretData, secretText } from '../core/secrets.ts';
import { buildMetadata } from '../core/templates.ts';
import { checkPasswordSource } from '../core/user/privilege-checks.ts';
import type { UserResource } from '../core/user/resource.ts';
import { quoted } from '../core/workload/client.ts';
import type { ReconcileContext } from '../host/controller.ts';
import { removeAnnotations } from './child-resources.ts';
import { isInWindow } from './kafka/observe.ts';

const FORCE_RENEW = 'strimzi.io/force-renew';
/** Source: RFC 5280, ub-common-name. */
const MAX_NAME_LENGTH = 64;

/**
 * Writes the user's Secret. The password or certificate in the `existing` Secret is kept for as long as it is valid.
 * `signer` is the clients CA.
 *
 * @throws InvalidResourceError
 */
export async function writeUserSecret(
  user: UserResource,
  existing: DataObject | undefined,
  kafka: KafkaResource,
  signer: Signer,
  context: ReconcileContext,
): Promise<DataObject> {
  const { authentication, template } = user.spec!;
  const data =
    authentication!.type === 'tls'
      ? await certificateData(user, existing, kafka, signer, context)
      : await passwordData(user, existing, kafka, context);

  const metadata = buildMetadata(
    user.metadata.name,
    { 'app.kubernetes.io/name': 'strimzi-user-operator' },
    template?.secret,
  );
  const secret = await context.objects.apply(SECRET, { apiVersion: 'v1', kind: 'Secret', metadata, data }, user);
  if (existing !== undefined) await removeAnnotations(SECRET, existing, [FORCE_RENEW], context);
  return secret;
}

async function passwordData(
  { metadata, spec }: UserResource,
  existing: DataObject | undefined,
  kafka: KafkaResource,
  context: ReconcileContext,
): Promise<StringMap> {
  const given = spec?.authentication?.password;
  const password =
    given === undefined
      ? secretText(existing, 'password') || context.pki.password()
      : await readPassword(given.valueFrom.secretKeyRef, metadata.name, kafka, context);
  const jaas = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${metadata.name}" password=${quoted(password)};`;
  return secretData({ password, 'sasl.jaas.config': jaas });
}

async function readPassword(
  { name = '', key = '' } = {},
  user: string,
  kafka: KafkaResource,
  { objects, namespace }: ReconcileContext,
): Promise<string> {
  const source = name === '' ? undefined : await objects.fetch(SECRET, namespace, name);
  // The password is copied into the user's Secret. So reject a source Secret that holds the private key of a CA or a
  // node. Check the Secret's name as well as its owner, because a CA Secret that a user or Strimzi has created has no
  // owner annotation.
  if (source !== undefined && (ownerOf(source)?.kind === 'Kafka' || /-(cluster|clients)-ca$/.test(name)))
    throw new InvalidResourceError(`The Secret ${name} belongs to a Kafka. Put the password into one of your own.`);
  if (source !== undefined) checkPasswordSource(source, user, kafka);
  const password = secretText(source, key);
  if (!password)
    throw new InvalidResourceError(`The password needs the Secret ${name} with the key ${key}.`, 'MissingSecret');
  return password;
}

async function certificateData(
  user: UserResource,
  existing: DataObject | undefined,
  kafka: KafkaResource,
  signer: Signer,
  { pki, clock }: ReconcileContext,
): Promise<StringMap> {
  const { name } = user.metadata;
  if (name.length > MAX_NAME_LENGTH)
    throw new InvalidResourceError(`A user with a certificate needs a name of at most ${MAX_NAME_LENGTH} characters.`);

  const { validityMs, renewalMs } = buildCaPolicy({ ...kafka.spec?.clientsCa, ...user.spec?.authentication });
  const leftMs = expiryOf(existing, name, signer) - clock.nowMs();
  const isDue =
    leftMs < renewalMs && (leftMs < DAY_MS || isInWindow(kafka.spec?.maintenanceTimeWindows ?? [], clock.nowMs()));
  const ca = secretData({ 'ca.crt': signer.pem });
  if (!isDue && !isAnnotated(existing, FORCE_RENEW)) return { ...existing?.data, ...ca };

  const identity = await pki.issue(signer, { commonName: name, validityMs });
  // Keep the keystore password, because a client that reloads the keystore may still use the old one.
  const password = secretText(existing, 'user.password') || pki.password();
  const files = {
    'user.crt': identity.chain,
    'user.key': identity.key,
    'user.p12': pki.keyStore(name, identity, password),
    'user.password': password,
  };
  return { ...secretData(files), ...ca };
}

/**
 * Returns when the certificate in the Secret expires. Returns 0 if the Secret is incomplete, or the certificate does
 * not match the user, the private key or the signer.
 */
function expiryOf(secret: DataObject | undefined, name: string, signer: Signer): number {
  try {
    const certificate = new X509Certificate(secretText(secret, 'user.crt') ?? '');
    const isGood =
      secret?.data?.['user.p12'] !== undefined &&
      certificate.subject === `CN=${name}` &&
      certificate.verify(new X509Certificate(signer.pem).publicKey) &&
      certificate.checkPrivateKey(createPrivateKey(secretText(secret, 'user.key') ?? ''));
    return isGood ? certificate.validToDate.getTime() : 0;
  } catch {
    return 0;
  }
}
